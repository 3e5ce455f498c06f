package access

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"
)

// Role is what somebody may do. Each role may do all that those before it may.
type Role uint8

// The roles. Their numbers are a format.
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

var roles = [...]string{None: "none", View: "view", Operate: "operate", Admin: "admin"}

func (r Role) String() string {
	if int(r) < len(roles) {
		return roles[r]
	}
	return fmt.Sprintf("role(%d)", uint8(r))
}

// ParseRole reads the name of a role that somebody can be given.
func ParseRole(name string) (Role, error) {
	for r := View; int(r) < len(roles); r++ {
		if roles[r] == name {
			return r, nil
		}
	}
	return None, fmt.Errorf("unknown role %q: use view, operate or admin", name)
}

// MarshalText is for JSON.
func (r Role) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText is for JSON.
func (r *Role) UnmarshalText(text []byte) (err error) {
	if string(text) == roles[None] {
		*r = None
		return nil
	}
	*r, err = ParseRole(string(text))
	return err
}

// Grant lets somebody use the API. Times are cluster times, which stand still while the cluster has
// no leader; 0 is never.
type Grant struct {
	Name string `cbor:"1,keyasint" json:"name"`
	Role Role   `cbor:"2,keyasint" json:"role"`
	// Tree restricts the grant to one tree. Whoever may apply that one runs programs: As is the user
	// that every program of its file must have then.
	Tree string `cbor:"3,keyasint,omitempty" json:"tree,omitempty"`
	As   string `cbor:"4,keyasint,omitempty" json:"as,omitempty"`
	// Hash is that of the credential.
	Hash []byte `cbor:"5,keyasint,omitempty" json:"-"`
	// Invitation is the hash of the word that can be turned into a credential, once, until Invited.
	Invitation []byte        `cbor:"6,keyasint,omitempty" json:"-"`
	Invited    time.Duration `cbor:"7,keyasint,omitempty" json:"-"`
	// Local: the account of this name on the machines of the nodes needs no credential there.
	Local bool `cbor:"8,keyasint,omitempty" json:"local,omitempty"`
	// From is an address, or a network, whose requests need no credential. They may View at most.
	From string `cbor:"9,keyasint,omitempty" json:"from,omitempty"`
	// Until is when the grant ends. Idle is how long it lasts without use; Used is its last use,
	// to the day.
	Until time.Duration `cbor:"10,keyasint,omitempty" json:"-"`
	Idle  time.Duration `cbor:"11,keyasint,omitempty" json:"-"`
	Used  time.Duration `cbor:"12,keyasint,omitempty" json:"-"`
	// By is who made the grant.
	By string `cbor:"13,keyasint,omitempty" json:"by,omitempty"`
}

// maxName bounds the names of people and programs.
const maxName = 64

// Validate reports what is wrong with a new grant.
func (g *Grant) Validate() error {
	var errs []error
	bad := func(wrong bool, format string, args ...any) {
		if wrong {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	bad(!goodName(g.Name), "%q is no name for somebody: it must have 1 to %d letters, digits, or any of -_.@", g.Name, maxName)
	bad(g.Role < View || g.Role > Admin, "unknown role %d", g.Role)
	bad(g.As != "" && g.Tree == "", "a user for programs (as) needs a tree")
	bad(g.Role == Admin && g.Tree != "" && g.As == "", "an admin of one tree needs the user that its programs run as: add --as USER")
	if g.From != "" {
		_, err := network(g.From)
		bad(err != nil, "%q is no address and no network", g.From)
		bad(g.Role > View, "an address may view at most: others can use it, too")
	}
	bad(g.Until < 0 || g.Idle < 0 || g.Used < 0 || g.Invited < 0, "times must not be negative")
	return errors.Join(errs...)
}

func goodName(name string) bool {
	return name != "" && len(name) <= maxName && !strings.ContainsFunc(name, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_.@", r))
	})
}

func network(text string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(text); err == nil {
		return a.Prefix(a.BitLen())
	}
	return netip.ParsePrefix(text)
}

// Covers tells whether the grant is for requests from this address.
func (g *Grant) Covers(from netip.Addr) bool {
	if g.From == "" {
		return false
	}
	net, err := network(g.From)
	return err == nil && net.Contains(from.Unmap())
}

// End is when the grant ends if it is not used before; 0: never.
func (g *Grant) End() time.Duration {
	if idle := g.Used + g.Idle; g.Idle > 0 && (g.Until == 0 || idle < g.Until) {
		return idle
	}
	return g.Until
}

// Ended tells whether the grant holds no more at a cluster time.
func (g *Grant) Ended(now time.Duration) bool { return g.End() > 0 && now >= g.End() }

// Hash is what the state has of a credential or an invitation.
func Hash(word string) []byte {
	sum := sha256.Sum256([]byte(word))
	return sum[:]
}

// Same compares two hashes in constant time. Nothing is the same as no hash.
func Same(a, b []byte) bool { return len(a) == sha256.Size && subtle.ConstantTimeCompare(a, b) == 1 }
