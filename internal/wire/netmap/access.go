package netmap

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file decides which declared ports a container reaches.

// Access is what the `uses` of a container open in other trees. It is fixed when the container starts, like its variables, so
// an update of either tree does not cut a running container off. The keeper stores it, so the field names must not change.
type Access struct {
	// Addresses has service addresses with their ports, such as 198.18.0.7:5432, and values of PoolDomain. It is sorted.
	Addresses []string `json:",omitempty"`
}

// NewAccess returns the Access of a container. uses is tree.Program.Uses, and values has the values of those variables.
func NewAccess(childPath string, uses map[string]string, values tree.Variables) *Access {
	access := new(Access)
	for name, use := range uses { // order-free: sorted below
		if tree.TreeName(use) != tree.TreeName(childPath) {
			access.Addresses = append(access.Addresses, values[name])
		}
	}
	slices.Sort(access.Addresses)
	return access
}

// ChildrenOfOtherTrees returns the values of tree.Container.Hosts that name a child outside the given tree. They are sorted.
func ChildrenOfOtherTrees(treeName string, hosts map[string]string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Values(hosts)), func(target string) bool {
		_, err := netip.ParseAddr(target)
		return err == nil || target == tree.HostGateway || tree.TreeName(target) == treeName
	})
}

// AccessKey returns a text that differs between two containers of a child if they reach different ports. access may be nil.
func AccessKey(childPath string, access *Access, hosts map[string]string) string {
	targets := ChildrenOfOtherTrees(tree.TreeName(childPath), hosts)
	if access != nil {
		targets = append(targets, access.Addresses...)
	}
	return strings.Join(targets, " ")
}

// MayConnect reports whether the container at client may connect to the port a, which has the service address to.
func (d *Directory) MayConnect(client netip.Addr, a *tree.Address, to netip.AddrPort) bool {
	c := d.findLocal(client)
	if c == nil {
		return a.Publish != 0
	}
	isOpen := a.Publish != 0 || c.Tree() == tree.TreeName(a.Path) || c.namesPort(a, to)
	return isOpen && !d.keepsApart(c, a, to)
}

// KeepsApart reports whether the networks of the container at client keep it from a port. The arguments are those of MayConnect.
func (d *Directory) KeepsApart(client netip.Addr, a *tree.Address, to netip.AddrPort) bool {
	c := d.findLocal(client)
	return c != nil && d.keepsApart(c, a, to)
}

func (d *Directory) keepsApart(c *Container, a *tree.Address, to netip.AddrPort) bool {
	if c.Tree() != tree.TreeName(a.Path) {
		return d.Networks.IsInternal(c.Path) && !c.namesPort(a, to)
	}
	return d.Networks.Hides(c.Path, a.Path) && !d.Networks[c.Tree()].HasUse(c.Path, a)
}

// findLocal returns the container of this node that has an address, or nil.
func (d *Directory) findLocal(addr netip.Addr) *Container {
	if i := slices.IndexFunc(d.Local, func(c Container) bool { return c.Addr == addr }); i >= 0 {
		return &d.Local[i]
	}
	return nil
}

// namesPort reports whether the container has a port of another tree in its uses or its hosts.
func (c *Container) namesPort(a *tree.Address, to netip.AddrPort) bool {
	child, value := a.Path, to.String()
	if a.Pool != "" {
		child, value = a.Pool, PoolDomain(a)
	}
	isUsed := c.Access != nil && slices.Contains(c.Access.Addresses, value)
	return isUsed || slices.Contains(ChildrenOfOtherTrees(c.Tree(), c.Hosts), child)
}
