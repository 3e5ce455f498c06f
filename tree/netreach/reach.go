package netreach

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// Membership is what one revision lets the containers of a worker reach. Rollouts store it.
type Membership struct {
	// Shared has the sorted names of the worker's networks that are not isolated.
	Shared []string `json:"shared,omitempty"`
	// IsInternal is true if all its networks are internal.
	IsInternal bool `json:"internal,omitempty"`
	// Uses has the sorted ports of its own tree that it uses, such as shop/db:main.
	Uses []string `json:"uses,omitempty"`
	// IsNamed is true for a named pool of a tree with tree.Spec.HasLevel9Rules. AcrossNames then has those of Shared that
	// have tree.Network.AcrossNames.
	IsNamed     bool     `json:"named,omitempty"`
	AcrossNames []string `json:"across_names,omitempty"`
}

// SharesNetworkWith reports whether the containers of two workers reach each other.
func (m Membership) SharesNetworkWith(other Membership) bool {
	return slices.ContainsFunc(m.Shared, func(name string) bool { return slices.Contains(other.Shared, name) })
}

// ConnectsAllWith reports whether every container of a worker reaches every container of another, whatever their names are.
func (m Membership) ConnectsAllWith(other Membership) bool {
	if m.IsNamed && other.IsNamed {
		m.Shared = m.AcrossNames
	}
	return m.SharesNetworkWith(other)
}

func (m Membership) equals(other Membership) bool {
	hasSameNetworks := slices.Equal(m.Shared, other.Shared) && slices.Equal(m.AcrossNames, other.AcrossNames)
	return hasSameNetworks && m.IsInternal == other.IsInternal && m.IsNamed == other.IsNamed && slices.Equal(m.Uses, other.Uses)
}

// Memberships has the Membership of each worker of one revision, by its path. Instances have no entries of their own.
type Memberships map[string]Membership

// Equal reports whether two revisions have the same workers on the same networks.
func (all Memberships) Equal(other Memberships) bool {
	return maps.EqualFunc(all, other, Membership.equals)
}

// Find returns the Membership of the worker or the instance at a path.
func (all Memberships) Find(workerPath string) (m Membership, found bool) {
	m, found = all[workerPath]
	if !found {
		m, found = all[path.Dir(workerPath)]
	}
	return m, found
}

// SeparatesContainers reports whether the tree may keep a container from anything: it has networks, or a named pool of containers.
func SeparatesContainers(s *tree.Spec) bool {
	separates := len(s.Networks) > 0
	if !separates && s.HasLevel9Rules {
		s.EachWorker(func(_ string, c *tree.ChildSpec) {
			separates = separates || c.IsNamedPool() && c.Program.HasOwnNetwork()
		})
	}
	return separates
}

// MembershipsOf returns the networks of all workers.
func MembershipsOf(s *tree.Spec) Memberships {
	firstPorts := make(map[string]string)
	s.EachProgram(func(workerPath string, p *tree.Program) {
		if len(p.Ports) > 0 {
			firstPorts[workerPath] = p.Ports[0].Name
		}
	})
	all := make(Memberships)
	s.EachWorker(func(workerPath string, c *tree.ChildSpec) {
		m := MembershipOf(s, c)
		for _, use := range c.Program.Uses { // order-free: sorted below
			if tree.TreeName(use) != s.Name {
				continue
			}
			if !strings.Contains(use, ":") {
				use += ":" + cmp.Or(firstPorts[use], firstPorts[path.Dir(use)])
			}
			m.Uses = append(m.Uses, use)
		}
		slices.Sort(m.Uses)
		all[workerPath] = m
	})
	return all
}

// MembershipOf returns the Membership of a worker, without Uses. The worker may be from an earlier revision. A network that
// the tree no longer has counts as internal, so that a removed worker gains nothing while it stops.
func MembershipOf(s *tree.Spec, c *tree.ChildSpec) Membership {
	names := c.Networks
	if len(names) == 0 {
		names = []string{tree.DefaultNetwork}
	}
	m := Membership{IsInternal: c.Program.HasOwnNetwork(), IsNamed: s.HasLevel9Rules && c.IsNamedPool()}
	for _, name := range names {
		network, isDeclared := s.Networks[name]
		if !network.Internal && (isDeclared || name == tree.DefaultNetwork) {
			m.IsInternal = false
		}
		if network.Isolated {
			continue
		}
		m.Shared = append(m.Shared, name)
		if m.IsNamed && network.AcrossNames {
			m.AcrossNames = append(m.AcrossNames, name)
		}
	}
	return m
}

// Reach has the Memberships of the revisions that are in force, with the current revision first. It allows whatever one of them
// allows. The empty Reach belongs to a tree that separates no containers, and allows everything.
type Reach []Memberships

// Equal reports whether two values have the same revisions.
func (r Reach) Equal(other Reach) bool { return slices.EqualFunc(r, other, Memberships.Equal) }

// Connects reports whether two workers or instances of the tree share a network. Two named instances also need the same name, or
// a network with tree.Network.AcrossNames (P44).
func (r Reach) Connects(client, server string) bool {
	if path.Base(client) == path.Base(server) {
		return r.anyAllows(client, server, Membership.SharesNetworkWith)
	}
	return r.ConnectsClasses(client, server)
}

// ConnectsClasses reports whether Connects is true for all that have the class of client and the class of server. See ClassOf.
func (r Reach) ConnectsClasses(client, server string) bool {
	return r.anyAllows(client, server, Membership.ConnectsAllWith)
}

func (r Reach) anyAllows(client, server string, allows func(client, server Membership) bool) bool {
	return len(r) == 0 || slices.ContainsFunc(r, func(all Memberships) bool {
		a, _ := all.Find(client)
		b, _ := all.Find(server)
		return allows(a, b)
	})
}

// LeadsOutside reports whether a worker or an instance has a network that is not internal.
func (r Reach) LeadsOutside(client string) bool {
	return len(r) == 0 || slices.ContainsFunc(r, func(all Memberships) bool {
		m, found := all.Find(client)
		return found && !m.IsInternal
	})
}

// HasUse reports whether a worker or an instance names a port of its own tree in tree.Program.Uses. In another named pool, a named
// instance uses only the instance that has its own name.
func (r Reach) HasUse(client string, a *tree.Address) bool {
	name, _, _ := strings.Cut(a.Name, "@") // a lingering address may have a suffix
	return slices.ContainsFunc(r, func(all Memberships) bool {
		m, _ := all.Find(client)
		if m.IsNamed && a.Pool != "" && a.Pool != path.Dir(client) && path.Base(a.Path) != path.Base(client) {
			return false
		}
		return slices.Contains(m.Uses, a.Path+":"+name) || slices.Contains(m.Uses, a.Pool+":"+name)
	})
}

// ClassOf returns a text that two workers or instances have in common only if ConnectsClasses treats them alike.
func (r Reach) ClassOf(workerPath string) (class string) {
	for _, all := range r {
		m, _ := all.Find(workerPath)
		class += strings.Join(m.Shared, ",")
		if m.IsNamed {
			class += "/named"
		}
		class += ";"
	}
	return class
}
