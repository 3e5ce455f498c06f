package netmap

import (
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// tasksPrefix, followed by the name of a child, leads to all its running instances, as in Docker Swarm.
const tasksPrefix = "tasks."

// Names answers the queries of containers. It is an index of a Directory, and is never modified.
type Names struct {
	directory *Directory
	clients   map[netip.Addr]*Container
	byName    map[nameInTree][]*nameEntry
	byAddr    map[netip.Addr]ownedName
}

type nameInTree struct{ tree, name string }

// ownedName is a name with the path of its child or instance.
type ownedName struct{ owner, name string }

// nameEntry is one meaning of a name. Children of different supervisors may have the same name.
type nameEntry struct {
	owner string // the path of a child or an instance
	addrs []netip.Addr
}

// NewNames indexes a directory.
func NewNames(d *Directory) *Names {
	n := &Names{directory: d, clients: make(map[netip.Addr]*Container), byName: make(map[nameInTree][]*nameEntry), byAddr: make(map[netip.Addr]ownedName)}
	for i := range d.Local {
		n.clients[d.Local[i].Addr] = &d.Local[i]
	}
	for _, owner := range slices.Sorted(maps.Keys(d.Services)) {
		n.entryFor(ServiceName(owner), owner).addrs = []netip.Addr{d.Services[owner]}
		n.entryFor(tasksPrefix+ServiceName(owner), owner)
		n.byAddr[d.Services[owner]] = ownedName{owner, ServiceName(owner)}
	}
	instances := d.allInstances()
	slices.SortStableFunc(instances, func(a, b Instance) int { return rankOf(b) - rankOf(a) })
	for _, i := range instances {
		name := HostName(i.Path, i.OfMany)
		n.byAddr[i.Addr] = ownedName{i.Path, name}
		if slices.Contains(d.NamedPools, i.Child()) {
			continue
		}
		if own := n.entryFor(name, i.Path); own.addrs == nil {
			own.addrs = []netip.Addr{i.Addr}
		}
		if tasks := n.entryFor(tasksPrefix+path.Base(i.Child()), i.Child()); i.Running {
			tasks.addrs = append(tasks.addrs, i.Addr)
		}
	}
	return n
}

// rankOf orders the addresses of a name, of which most clients try the first. Even one instance has two addresses for a moment
// when it moves.
func rankOf(i Instance) int {
	switch {
	case !i.Running:
		return 0
	case i.Unreachable:
		return 1
	}
	return 2
}

func (n *Names) entryFor(name, owner string) *nameEntry {
	key := nameInTree{tree.TreeName(owner), strings.ToLower(name)}
	for _, e := range n.byName[key] {
		if e.owner == owner {
			return e
		}
	}
	e := &nameEntry{owner: owner}
	n.byName[key] = append(n.byName[key], e)
	return e
}

// LookUp returns the addresses that a name has for the container at client. isOurs is false if the machine's name servers
// must answer. The name has no dot at its end.
func (n *Names) LookUp(client netip.Addr, name string) (addrs []netip.Addr, isOurs bool) {
	c := n.clients[client]
	if c == nil {
		return nil, false
	}
	if strings.EqualFold(name, HostName(c.Path, c.OfMany)) {
		return []netip.Addr{c.Addr}, true
	}
	for _, alias := range slices.Sorted(maps.Keys(c.Hosts)) {
		if ip := n.resolveAlias(c, c.Hosts[alias]); ip.IsValid() && strings.EqualFold(name, alias) {
			return []netip.Addr{ip}, true
		}
	}
	entries := n.byName[nameInTree{c.Tree(), strings.ToLower(name)}]
	for above := path.Dir(c.Path); above != "." && len(entries) > 0; above = path.Dir(above) {
		for _, e := range entries {
			if strings.HasPrefix(e.owner, above+"/") && !n.directory.Networks.Hides(c.Path, e.owner) {
				return e.addrs, true
			}
		}
	}
	return nil, false
}

// resolveAlias returns the address for a value of Container.Hosts, or the zero Addr.
func (n *Names) resolveAlias(c *Container, target string) netip.Addr {
	if ip, err := netip.ParseAddr(target); err == nil {
		return ip
	}
	if target == c.Path {
		return c.Addr
	}
	if n.directory.Networks.Hides(c.Path, target) {
		return netip.Addr{}
	}
	return n.directory.Services[target]
}

// MayForward reports whether the queries of the container at client may go to the machine's name servers. A query can carry data,
// so those of a container with only internal networks may not.
func (n *Names) MayForward(client netip.Addr) bool {
	c := n.clients[client]
	return c == nil || !n.directory.Networks.IsInternal(c.Path)
}

// NameOf returns the name that an address has for the container at client, or "". isOurs is false if the machine's name
// servers must answer.
func (n *Names) NameOf(client, addr netip.Addr) (name string, isOurs bool) {
	c, known := n.clients[client], n.byAddr[addr]
	if c != nil && tree.TreeName(known.owner) == c.Tree() && !n.directory.Networks.Hides(c.Path, known.owner) {
		return known.name, true
	}
	return "", n.directory.Range.Contains(addr) || fixedRange.Contains(addr) || NamedRange.Contains(addr)
}
