package control

import (
	"net/netip"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/network/netns"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// This file gives children the addresses at which containers reach them. A node has such addresses only once it has been
// asked to run a container. The relay remembers them for the next agent.

// Services returns the address of each child that has ports or an image, for containers. The result must not be changed.
func (c *Controller) Services() netns.Services {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.services
}

// Networks implements agent.Ports.
func (c *Controller) Networks() netmap.Networks {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known.Addresses.Networks
}

// enableServices makes the relay serve containers from now on. The caller holds mu.
func (c *Controller) enableServices() {
	if c.services == nil {
		c.services = make(netns.Services)
		c.updateServices()
		c.listedAt = time.Now()
		c.wakeAgentAfterRelayTimeout()
	}
}

// updateServices adapts the addresses for containers to the current ports, if they are enabled. The caller holds mu.
func (c *Controller) updateServices() {
	if c.services == nil || c.known.Addresses.Sum == "" && !c.fromLeader {
		return
	}
	paths := slices.Clone(c.known.Addresses.Containers)
	for _, a := range c.known.Addresses.List {
		if a.HasServiceAddress() {
			paths = append(paths, a.Path)
		}
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { return slices.Contains(c.known.Addresses.NamedPools, path) })
	c.network.isStale = true
	wait.Wake(c.network.wake)
	c.services = c.services.For(c.node.Cluster, paths)
	c.queueUpdate(func(s *session) { s.next.Services = &relay.Services{ByPath: c.services} })
}

// addressFor returns the address at which a program reaches a. The caller holds mu.
func (c *Controller) addressFor(p *tree.Program, a *link.Address) (string, error) {
	if a.IsOfPool() {
		return c.poolVariable(p, a)
	}
	if ip, has := c.services[a.Path]; has && p.HasOwnNetwork() {
		return netip.AddrPortFrom(ip, uint16(a.ServicePort())).String(), nil
	}
	return a.HostPort(), nil
}
