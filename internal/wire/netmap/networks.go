package netmap

import (
	"encoding/binary"
	"maps"
	"net/netip"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/netreach"
)

// This file applies the networks of trees to containers and their addresses (P42).

// Networks has the netreach.Reach of each tree that separates its containers, by its name. A value is never modified once it is shared.
type Networks map[string]netreach.Reach

// Equal reports whether two values say the same.
func (n Networks) Equal(other Networks) bool { return maps.EqualFunc(n, other, netreach.Reach.Equal) }

// Hides reports whether the container with the path client must not resolve or reach server, because they belong to one tree
// and no network connects them. server is the path of a child or an instance.
func (n Networks) Hides(client, server string) bool {
	name := tree.TreeName(client)
	return client != server && name == tree.TreeName(server) && !n[name].Connects(client, server)
}

// IsInternal reports whether the container with this path must reach nothing outside its tree.
func (n Networks) IsInternal(client string) bool {
	return !n[tree.TreeName(client)].LeadsOutside(client)
}

// Separation is Networks in the form that a router needs. Containers with the same networks form a class, so its size does not
// grow with the square of their number. The names of a pool have one class too, so instances with the same name reach each
// other only at declared ports, which the relay serves.
type Separation struct {
	// Classes has the class of each container whose tree has networks. The number of a class is its lowest address, so the start
	// or stop of a container leaves the other classes and the links between them as they are.
	Classes map[netip.Addr]uint32
	// Links has the pairs of classes in which the first reaches the second. A class need not reach itself. The same classes
	// give the same order.
	Links [][2]uint32
	// Internal has the containers that reach nothing outside.
	Internal []netip.Addr
}

// Separate returns the Separation of containers, which are given as their paths by address.
func (n Networks) Separate(containers map[netip.Addr]string) Separation {
	s := Separation{Classes: make(map[netip.Addr]uint32)}
	type class struct {
		number  uint32
		example string // the path of one of its containers
	}
	numbers := make(map[[2]string]uint32) // by tree and netreach.Reach.ClassOf
	classes := make(map[string][]class)   // by tree
	for _, addr := range slices.SortedFunc(maps.Keys(containers), netip.Addr.Compare) {
		path := containers[addr]
		name := tree.TreeName(path)
		if len(n[name]) == 0 {
			continue
		}
		key := [2]string{name, n[name].ClassOf(path)}
		if numbers[key] == 0 {
			numbers[key] = binary.BigEndian.Uint32(addr.AsSlice())
			classes[name] = append(classes[name], class{numbers[key], path})
		}
		s.Classes[addr] = numbers[key]
		if n.IsInternal(path) {
			s.Internal = append(s.Internal, addr)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(classes)) {
		reach := n[name]
		for _, from := range classes[name] {
			for _, to := range classes[name] {
				if reach.ConnectsClasses(from.example, to.example) {
					s.Links = append(s.Links, [2]uint32{from.number, to.number})
				}
			}
		}
	}
	return s
}
