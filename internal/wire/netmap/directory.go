package netmap

import (
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
)

// Container is a container of this node. It has no Addr yet while it starts, and never has one if it is OnMachine.
type Container struct {
	Instance
	// Hosts maps further names to IP addresses, or to the paths of children.
	Hosts map[string]string `json:",omitempty"`
	// Access is nil if the container has no Addr yet, or is OnMachine.
	Access *Access `json:",omitempty"`
	// OnMachine is true if the container has `network: host`. It then needs the service addresses of its trees there.
	OnMachine bool `json:",omitempty"`
}

// TreesInReach returns the container's own tree, and the trees to which its further names lead.
func (c *Container) TreesInReach() []string {
	trees := []string{c.Tree()}
	for _, target := range ChildrenOfOtherTrees(c.Tree(), c.Hosts) {
		trees = append(trees, tree.TreeName(target))
	}
	return trees
}

// Directory has all that a node knows about names and addresses. A value is never modified once it is shared.
type Directory struct {
	Range netip.Prefix
	// Services has the addresses in ServiceRange, by the path of the child.
	Services map[string]netip.Addr
	// NamedPools has the paths of the named pools. The address of one of their containers may go to another instance later,
	// so no name leads to it.
	NamedPools []string
	Networks   Networks
	Local      []Container
	Remote     []Instance
}

// allInstances returns the containers that have an address, with those of this node first.
func (d *Directory) allInstances() (all []Instance) {
	for _, c := range d.Local {
		if c.Addr.IsValid() {
			all = append(all, c.Instance)
		}
	}
	return append(all, d.Remote...)
}

// Targets returns, for each service address, the instance that gets the connections to undeclared ports. It prefers a ready
// instance to a running instance, then a reachable instance, and then an instance of this node. A ready instance wins even if it
// is unreachable, because a client can wait for its node, while a program that is still starting refuses the client.
func (d *Directory) Targets() map[netip.Addr]netip.Addr {
	best := make(map[netip.Addr]Instance)
	for _, i := range d.allInstances() {
		for _, owner := range []string{i.Child(), i.Path} {
			service, has := d.Services[owner]
			if other, found := best[service]; has && (!found || i.isBetterThan(other)) {
				best[service] = i
			}
		}
	}
	targets := make(map[netip.Addr]netip.Addr, len(best))
	for service, i := range best { // order-free: a copy
		targets[service] = i.Addr
	}
	return targets
}

func (i *Instance) isBetterThan(other Instance) bool {
	switch {
	case i.Ready != other.Ready:
		return i.Ready
	case i.Running != other.Running:
		return i.Running
	}
	return other.Unreachable && !i.Unreachable
}

// HostName returns the name of a child for the other children of its tree: its id, such as db. An instance has its
// number too, such as db-2.
func HostName(childPath string, isInstance bool) string {
	if isInstance {
		return path.Base(path.Dir(childPath)) + "-" + path.Base(childPath)
	}
	return path.Base(childPath)
}

// ServiceName returns the host name for the path of a service address, which may name a numbered instance.
func ServiceName(servicePath string) string {
	_, notNumber := strconv.Atoi(path.Base(servicePath))
	return HostName(servicePath, notNumber == nil && strings.Count(servicePath, "/") > 1)
}

// ClientAddress returns the address at which clients reach a port. A port without At has only the name of its child.
// For a named pool, it returns the pattern of the addresses at which containers reach its instances.
func ClientAddress(a *tree.Address) string {
	switch {
	case a.IsOfPool():
		return "NAME." + PoolDomain(a)
	case a.Pool != "":
		return path.Base(a.Path) + "." + PoolDomain(a)
	case a.At == 0 && a.Inside != 0:
		return ServiceName(a.Path) + a.HostPort()
	}
	return a.HostPort()
}

// RelayView is what a relay needs to serve the containers of its node.
type RelayView struct {
	// Version differs after each change. The relay reports the version that it serves.
	Version   uint64
	Directory Directory
	// RouterID names the node's router, and RouterLink says where the relay can open it. Both are empty without a router.
	RouterID, RouterLink string
	// MachineTrees names the trees whose service addresses are needed outside the router too. It is sorted.
	MachineTrees []string
}

// IsOnMachine reports whether the service address of a child is needed outside the router.
func (v *RelayView) IsOnMachine(childPath string) bool {
	_, found := slices.BinarySearch(v.MachineTrees, tree.TreeName(childPath))
	return found
}

// HasSameSockets reports whether two views need the same sockets. other may be nil.
func (v *RelayView) HasSameSockets(other *RelayView) bool {
	return other != nil && v.RouterID == other.RouterID && slices.Equal(v.MachineTrees, other.MachineTrees)
}

// Served is a relay's answer to a RelayView.
type Served struct {
	Version    uint64
	Containers []netip.Addr
}

// AsServed returns the answer of a relay that serves v.
func (v *RelayView) AsServed() Served {
	served := Served{Version: v.Version}
	for _, c := range v.Directory.Local {
		if c.Addr.IsValid() && v.RouterID != "" {
			served.Containers = append(served.Containers, c.Addr)
		}
	}
	return served
}
