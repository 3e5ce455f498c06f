package control

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/container/netmap"
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/tree"
)

// This file restricts the containers that version 0.4 has started. That version has not recorded what they use, so it is taken
// from their orders. Their ports may have been renamed since, so they reach all declared ports of the children that they use.

// noteAdoptedUses records the children that an order uses, if its child has a container without an Access. The caller holds mu.
func (n *containerNetwork) noteAdoptedUses(path string, p *tree.Program) {
	if !slices.ContainsFunc(n.local, func(c netmap.Container) bool { return c.Path == path && c.Addr.IsValid() && c.Access == nil }) {
		return
	}
	if n.adoptedUses[path] == nil {
		n.adoptedUses[path] = make(map[string]bool)
	}
	for _, use := range p.Used() {
		child, _, _ := strings.Cut(use, ":")
		n.adoptedUses[path][child] = true
	}
	n.isStale = true
	wait.Wake(n.wake)
}

// containersWithAccess returns the node's containers. Those that lack an Access get it from their orders, once these have
// arrived. The caller holds mu.
func (c *Controller) containersWithAccess() []netmap.Container {
	all := slices.Clone(c.network.local)
	for i := range all {
		used := c.network.adoptedUses[all[i].Path]
		if all[i].Access != nil || used == nil {
			continue
		}
		access := new(netmap.Access)
		for _, a := range c.known.Addresses.List {
			if used[a.Path] {
				access.Addresses = append(access.Addresses, netip.AddrPortFrom(c.services[a.Path], uint16(a.ServicePort())).String())
			}
		}
		slices.Sort(access.Addresses)
		all[i].Access = access
	}
	return all
}
