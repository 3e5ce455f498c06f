package grantterms

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Terms are the flags of `access add`. The fields are those of apitype.Grant, so each type converts to the other.
type Terms struct {
	Role  string
	Tree  string
	As    string
	Hosts string // separated by commas
	Local bool
	From  string
	For   string // for time.ParseDuration
	Print bool
}

// CheckTree returns an error if no tree can have the name to which a new grant is limited. The name may be empty.
// access.Grant.Validate does not check it, because the log may have such grants.
func CheckTree(name string) error {
	if name == "" || tree.ValidID(name) {
		return nil
	}
	return fmt.Errorf("no tree can have the name %q: a name has 1 to 64 letters, digits, '-', '_' and '.'; "+
		"a grant is for one whole tree and takes no pattern, so add a grant for each tree", textutil.Shorten(name, 80))
}

// UserPlaceholder stands for the value of --as in a command, where an admin must choose the user.
const UserPlaceholder = "USER"

const day = 24 * time.Hour

// assumedLifetime is used for a grant that expires, but is too old to have stored its lifetime.
const assumedLifetime = 90 * day

// Of returns the terms that create a grant like g, with the same lifetime.
func Of(g access.Grant) Terms {
	isLogin := g.IsLogin || g.Invitation != nil || g.Idle > 0
	t := Terms{
		Role: g.Role.String(), Tree: g.Tree, As: g.As, Hosts: strings.Join(g.Hosts, ","),
		Local: g.Local, From: g.From, Print: g.Hash != nil && !isLogin,
	}
	if g.Until > 0 {
		t.For = roundLifetime(cmp.Or(g.Lifetime, assumedLifetime)).String()
	}
	return t
}

// roundLifetime returns the duration that was asked for. The stored lifetime is shorter, by the time that the request
// took to reach the log.
func roundLifetime(stored time.Duration) time.Duration {
	unit := time.Second
	if stored > 10*time.Minute {
		unit = time.Minute
	}
	return max(stored.Round(unit), time.Second)
}

// Command returns the command that grants the terms to name. It has the placeholder USER if NeedsUser is true.
func (t Terms) Command(name string) string {
	flags := []string{"--role=" + t.Role}
	addFlag := func(flag, value string) {
		if value != "" {
			flags = append(flags, flag+"="+value)
		}
	}
	if t.NeedsUser() {
		t.As = UserPlaceholder
	}
	addFlag("--tree", t.Tree)
	addFlag("--as", t.As)
	for _, host := range t.listHosts() {
		addFlag("--url", host)
	}
	addFlag("--from", t.From)
	if t.Local {
		flags = append(flags, "--local")
	}
	if t.For != "" {
		addFlag("--for", formatLifetime(t.lifetime()))
	}
	if t.Print {
		flags = append(flags, "--print")
	}
	return cmdline.FormatWithFlags("access add", []string{name}, flags...)
}

// NeedsUser reports whether an admin must still choose the user that the tree's programs run as.
func (t Terms) NeedsUser() bool { return t.Role == access.Admin.String() && t.Tree != "" && t.As == "" }

// WithHosts returns the terms with more host names.
func (t Terms) WithHosts(hosts ...string) Terms {
	t.Hosts = strings.Join(append(t.listHosts(), hosts...), ",")
	return t
}

// KeepLimits returns the terms with those limits of old for which they have no value. It returns the terms unchanged if they
// leave out no limit. A limit with another value, such as a longer lifetime, is not left out.
func (t Terms) KeepLimits(old Terms) Terms {
	role, _ := access.ParseRole(t.Role) // a node has accepted the role
	if t.Tree == "" && role == access.Admin {
		t.Hosts = cmp.Or(t.Hosts, old.Hosts)
	}
	t.Tree, t.For = cmp.Or(t.Tree, old.Tree), cmp.Or(t.For, old.For)
	if role >= access.Operate { // the role view starts no program
		t.As = cmp.Or(t.As, old.As)
	}
	return t
}

func (t Terms) listHosts() []string {
	return strings.FieldsFunc(strings.ToLower(t.Hosts), func(r rune) bool { return r == ',' })
}

// lifetime returns 0 if the terms have no fixed expiry.
func (t Terms) lifetime() time.Duration {
	d, _ := time.ParseDuration(t.For) // a node has written or accepted For
	return d
}

// formatLifetime writes a duration as people write it for --for, such as 90d, 8h or 1h30m.
func formatLifetime(d time.Duration) string {
	const maxDays = 1<<16 - 1 // --for takes no more
	switch {
	case d%day == 0 && d/day <= maxDays:
		return fmt.Sprintf("%dd", d/day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return strings.TrimSuffix(d.String(), "0s")
	}
	return d.String()
}

// ListLostLimits returns a clause for each limit of old that next does not have. Each clause can follow the name of the grant.
func ListLostLimits(old, next Terms) (lost []string) {
	addIf := func(isLost bool, format string, args ...any) {
		if isLost {
			lost = append(lost, fmt.Sprintf(format, args...))
		}
	}
	oldRole, _ := access.ParseRole(old.Role) // a node has accepted both roles
	nextRole, _ := access.ParseRole(next.Role)
	addIf(nextRole > oldRole, "was limited to the role %s, and now has the role %s", old.Role, next.Role)
	addIf(old.Tree != "" && next.Tree == "", "was limited to the tree %s, and now has the whole cluster", old.Tree)
	addIf(old.Tree != "" && next.Tree != "" && next.Tree != old.Tree, "was limited to the tree %s, and now has the tree %s", old.Tree, next.Tree)
	if nextRole >= access.Operate { // the role view starts no program
		addIf(old.As != "" && next.As == "", "could run programs only as %s, and now as any user", old.As)
		addIf(old.As != "" && next.As != "" && next.As != old.As, "could run programs only as %s, and now as %s", old.As, next.As)
	}
	oldHosts := old.listHosts()
	newHosts := slices.DeleteFunc(next.listHosts(), func(host string) bool { return site.IsGranted(oldHosts, host) })
	addIf(len(oldHosts) > 0 && next.Tree == "" && nextRole == access.Admin, "could add URLs only for %s, and now for any host", textutil.AndList(oldHosts))
	addIf(old.Tree != "" && len(newHosts) > 0, "could not add URLs for %s, and now can", textutil.AndList(newHosts))
	addIf(old.From != "" && !isWithin(next.From, old.From), "had access only from %s, and now from %s", old.From, cmp.Or(next.From, "any address"))
	addIf(old.Local && !old.Print && (!next.Local || next.Print), "had access only on the machines of the nodes, and now from others too")
	addIf(old.needsCredential() && next.From != "", "needed a credential, and now needs none from %s", next.From)
	addIf(old.needsCredential() && next.Local, "needed a credential, and now needs none on the machines of the nodes")
	if clause := describeLostExpiry(old, next); clause != "" {
		lost = append(lost, clause)
	}
	return lost
}

func (t Terms) needsCredential() bool { return !t.Local && t.From == "" }

// expiresWhenUnused reports whether the terms are those of a login without a fixed expiry.
func (t Terms) expiresWhenUnused() bool { return t.needsCredential() && !t.Print && t.For == "" }

// describeLostExpiry returns "" unless next lasts longer than old.
func describeLostExpiry(old, next Terms) string {
	was, is := old.lifetime(), next.lifetime()
	switch {
	case was > 0 && next.expiresWhenUnused():
		return "was limited to " + formatLifetime(was) + ", and now expires only when it is not used"
	case was > 0 && is == 0:
		return "was limited to " + formatLifetime(was) + ", and now never expires"
	case was > 0 && roundLifetime(is) > roundLifetime(was):
		return "was limited to " + formatLifetime(was) + ", and now expires after " + formatLifetime(is)
	case old.expiresWhenUnused() && is == 0 && !next.expiresWhenUnused():
		return "had an expiry, and now never expires"
	}
	return ""
}

// isWithin reports whether the address or network inner is a part of outer.
func isWithin(inner, outer string) bool {
	a, b := parseNetwork(inner), parseNetwork(outer)
	return b.Contains(a.Addr()) && a.Bits() >= b.Bits()
}

// parseNetwork parses an address or a network. For any other text, it returns a network that contains nothing.
func parseNetwork(text string) netip.Prefix {
	if addr, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(addr, addr.BitLen())
	}
	network, _ := netip.ParsePrefix(text)
	return network
}
