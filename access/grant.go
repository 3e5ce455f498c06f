package access

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
)

// Role is a level of access. Each role includes the rights of all lower roles.
type Role uint8

// The roles. Their numbers are stored, and must not change.
const (
	// None may ask whether a node is healthy, for its version, and for epochs.
	None Role = iota
	// View may see the state of nodes and trees, events, and reasons.
	View
	// Operate may also read logs and tree files, and start, stop, restart and move.
	Operate
	// Admin may do everything.
	Admin
)

var roleNames = [...]string{None: "none", View: "view", Operate: "operate", Admin: "admin"}

func (r Role) String() string {
	if int(r) < len(roleNames) {
		return roleNames[r]
	}
	return fmt.Sprintf("role(%d)", uint8(r))
}

// ParseRole parses the name of a role that can be granted: view, operate or admin.
func ParseRole(name string) (Role, error) {
	for r := View; int(r) < len(roleNames); r++ {
		if roleNames[r] == name {
			return r, nil
		}
	}
	return None, fmt.Errorf("unknown role %q: use view, operate or admin", name)
}

// MarshalText returns the name of the role.
func (r Role) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText parses the name of a role, including "none".
func (r *Role) UnmarshalText(text []byte) (err error) {
	if string(text) == roleNames[None] {
		*r = None
		return nil
	}
	*r, err = ParseRole(string(text))
	return err
}

// Grant gives a person or program access to the API. Its times are cluster times, which stand still
// while the cluster has no leader. A time of 0 means never.
type Grant struct {
	Name string `cbor:"1,keyasint" json:"name"`
	Role Role   `cbor:"2,keyasint" json:"role"`
	// Tree restricts the grant to one tree. Applying a tree runs programs, so As names the user that
	// every program in that tree's file must run as.
	Tree string `cbor:"3,keyasint,omitempty" json:"tree,omitempty"`
	As   string `cbor:"4,keyasint,omitempty" json:"as,omitempty"`
	// Hash is the hash of the credential.
	Hash []byte `cbor:"5,keyasint,omitempty" json:"-"`
	// Invitation is the hash of the secret in a login token. It can be exchanged for a credential once,
	// until the time Invited.
	Invitation []byte        `cbor:"6,keyasint,omitempty" json:"-"`
	Invited    time.Duration `cbor:"7,keyasint,omitempty" json:"-"`
	// Local is true if the local account called Name needs no credential on the machines of the nodes.
	Local bool `cbor:"8,keyasint,omitempty" json:"local,omitempty"`
	// From is an address or a network whose requests need no credential. Such a grant has at most the
	// role View.
	From string `cbor:"9,keyasint,omitempty" json:"from,omitempty"`
	// Until is when the grant expires. Idle is how long it stays valid without being used. Used is the
	// time of its last use, accurate to a day.
	Until time.Duration `cbor:"10,keyasint,omitempty" json:"-"`
	Idle  time.Duration `cbor:"11,keyasint,omitempty" json:"-"`
	Used  time.Duration `cbor:"12,keyasint,omitempty" json:"-"`
	// By names who created the grant.
	By string `cbor:"13,keyasint,omitempty" json:"by,omitempty"`
	// Hosts lists the host names that an admin of one tree may add to it. "*.example.com" stands for all names below example.com.
	Hosts []string `cbor:"90,keyasint,omitempty" json:"hosts,omitempty" level:"3" key:"access add --url"`
	// Unused is true for a grant with Until that has not been used yet.
	Unused bool `cbor:"91,keyasint,omitempty" json:"-" level:"5"`
	// Lifetime is the time from the creation of the grant to Until. It is 0 for a grant that was created below level 5.
	Lifetime time.Duration `cbor:"92,keyasint,omitempty" json:"-" level:"5"`
	// IsLogin is true if the credential comes from a login token. It is false for a grant that was created below level 7.
	IsLogin bool `cbor:"93,keyasint,omitempty" json:"-" level:"7"`
}

// maxNameLength limits the names of people and programs.
const maxNameLength = 64

// Validate reports what is wrong with a new grant.
func (g *Grant) Validate() error {
	var errs []error
	bad := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	bad(!isValidName(g.Name), "%q is no name for somebody: it must have 1 to %d letters, digits, or any of -_.@", g.Name, maxNameLength)
	bad(g.Role < View || g.Role > Admin, "unknown role %d", g.Role)
	bad(g.As != "" && g.Tree == "", "a user for programs (as) needs a tree")
	bad(g.Role == Admin && g.Tree != "" && g.As == "", "an admin of one tree needs the user that its programs run as: add --as USER")
	if g.From != "" {
		_, err := parseAddrOrPrefix(g.From)
		bad(err != nil, "%q is no address and no network", g.From)
		bad(g.Role > View, "an address may view at most: others can use it, too")
	}
	bad(len(g.Hosts) > 0 && (g.Role != Admin || g.Tree == ""), "host names (url) are only for an admin of one tree")
	bad(len(g.Hosts) > site.MaxListed, "at most %d host names can be granted", site.MaxListed)
	for _, name := range g.Hosts {
		host, err := site.ParseHost(name)
		bad(err != nil || host != name, "%q is not a host name in lower case, such as shop.example.com or *.example.com", name)
	}
	bad(g.Until < 0 || g.Idle < 0 || g.Used < 0 || g.Invited < 0, "times must not be negative")
	return errors.Join(errs...)
}

func isValidName(name string) bool {
	return name != "" && len(name) <= maxNameLength && !strings.ContainsFunc(name, func(r rune) bool {
		return !textutil.IsAlphanumeric(r) && !strings.ContainsRune("-_.@", r)
	})
}

func parseAddrOrPrefix(text string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(text); err == nil {
		return a.Prefix(a.BitLen())
	}
	return netip.ParsePrefix(text)
}

// covers reports whether the grant applies to requests from the given address.
func (g *Grant) covers(from netip.Addr) bool {
	if g.From == "" {
		return false
	}
	net, err := parseAddrOrPrefix(g.From)
	return err == nil && net.Contains(from.Unmap())
}

// End returns when the grant expires if it is not used again, or 0 if it never expires.
func (g *Grant) End() time.Duration {
	if idle := g.Used + g.Idle; g.Idle > 0 && (g.Until == 0 || idle < g.Until) {
		return idle
	}
	return g.Until
}

// Ended reports whether the grant has expired at the cluster time now.
func (g *Grant) Ended(now time.Duration) bool { return g.End() > 0 && now >= g.End() }

// Hash returns the SHA-256 of a credential or an invitation, which is what the replicated state stores.
func Hash(word string) []byte {
	sum := sha256.Sum256([]byte(word))
	return sum[:]
}

// Same compares two hashes in constant time. An empty hash never matches, not even another empty hash.
func Same(a, b []byte) bool { return len(a) == sha256.Size && subtle.ConstantTimeCompare(a, b) == 1 }
