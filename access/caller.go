package access

import (
	"errors"
	"net/netip"
	"time"
)

// Caller describes the sender of a request, as far as the receiving node can tell.
type Caller struct {
	// Account is the local account that opened the connection. It is empty unless the connection is
	// known to come from the node's own machine.
	Account string `json:"account,omitempty"`
	// Root is true if the request came over a unix socket of the node, which only root, the node's own
	// account and the socket's group may open.
	Root bool `json:"root,omitempty"`
	// Address is the source address of the connection.
	Address netip.Addr `json:"address,omitzero"`
	// Passed is true if a proxy forwarded the request, so that the real sender is unknown.
	Passed bool `json:"passed,omitempty"`
	// Clear is true if the request came over a network without encryption.
	Clear bool `json:"clear,omitempty"`
	// Credential is the hash of the credential in the request, or nil if the request has none.
	Credential []byte `json:"credential,omitempty"`
}

// Rights are what a caller may do.
type Rights struct {
	Role Role `json:"role"`
	// Tree, if set, restricts the rights to that tree. As, if set, is the user that the tree's programs
	// must run as.
	Tree string `json:"tree,omitempty"`
	As   string `json:"as,omitempty"`
	// Name is the name of the grant or of the local account. It is empty if the caller is not
	// identified.
	Name string `json:"name,omitempty"`
	// Granted is true if the rights come from a grant, which can expire or be revoked.
	Granted bool `json:"granted,omitempty"`
}

// Errors that Of returns for a credential.
var (
	ErrUnknown = errors.New("the credential is unknown, expired or revoked")
	ErrClear   = errors.New("the credential was sent without encryption")
)

// Of returns the rights of a caller at the cluster time now. If the caller sends a credential,
// only the credential counts, even if it gives fewer rights than the caller would
// have without it. When Of returns ErrClear, Rights.Name names the holder of the credential.
func Of(grants []Grant, c Caller, now time.Duration) (Rights, error) {
	found := func(is func(*Grant) bool) *Grant {
		for i := range grants {
			if g := &grants[i]; !g.Ended(now) && is(g) {
				return g
			}
		}
		return nil
	}
	if c.Credential != nil {
		g := found(func(g *Grant) bool { return Same(g.Hash, c.Credential) })
		switch {
		case g == nil:
			return Rights{}, ErrUnknown
		case c.Clear:
			return Rights{Name: g.Name}, ErrClear
		}
		return g.toRights(), nil
	}
	switch {
	case c.Passed:
	case c.Root:
		return Rights{Role: Admin, Name: c.Account}, nil
	case c.Account != "":
		if g := found(func(g *Grant) bool { return g.Local && g.Name == c.Account }); g != nil {
			return g.toRights(), nil
		}
		return Rights{Role: View, Name: c.Account}, nil
	default:
		if g := found(func(g *Grant) bool { return g.covers(c.Address) }); g != nil {
			return g.toRights(), nil
		}
	}
	return Rights{}, nil
}

func (g *Grant) toRights() Rights {
	return Rights{Role: g.Role, Tree: g.Tree, As: g.As, Name: g.Name, Granted: true}
}

// Record returns the name under which a request is recorded. That is the verified name of the caller,
// followed in parentheses by the name that the caller claims, if the two differ. Without a verified name
// it is the claimed name.
func (r Rights) Record(claimed string) string {
	switch {
	case r.Name == "":
		return claimed
	case claimed == "" || claimed == r.Name:
		return r.Name
	}
	return r.Name + " (" + claimed + ")"
}
