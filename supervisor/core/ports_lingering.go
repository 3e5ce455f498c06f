package core

import (
	"path"
	"slices"
	"strconv"

	"github.com/selfware/selfware/tree"
)

// LingeringAddresses returns the addresses that the current spec has changed or removed, but that stay open
// during a rollout. An address lingers while a worker still runs a program that has it. If its port has only
// been renamed or renumbered, it lingers for the whole update, because its clients may be updated last.
//
// The numbers of the current spec take precedence, so At or Publish of a result may be 0. If the ID of a
// result is taken, its name has a suffix that begins with "@".
func (t *Tree) LingeringAddresses() []tree.Address {
	if !t.updates.rollout.isActive() {
		return nil
	}
	set := newAddressSet(t.nodes.addresses)
	t.nodes.root.walk(func(n *node) {
		if !n.isWorker() || n.nextSpec == nil {
			return
		}
		for _, p := range n.spec.Program.Ports {
			set.addLingering(n.addressOf(p))
		}
	})
	for _, n := range t.nodes.leavingNodes() {
		if n.life.Spared { // a migration may need it
			for _, p := range n.spec.Program.Ports {
				set.addLingering(n.addressOf(p))
			}
		}
	}
	for _, a := range t.FormerAddresses() {
		if successor := set.findSuccessor(a); successor != nil {
			if successor.Publish == 0 {
				a.Publish = 0
			}
			set.addLingering(a)
		}
	}
	return set.lingering
}

// addressOf returns the address that leads to a port of the worker n.
func (n *node) addressOf(p tree.Port) tree.Address {
	a := tree.Address{Path: n.path, Port: p, EachNode: n.home != ""}
	isInstance := n.spec.ID == ""
	instance, err := strconv.Atoi(path.Base(n.path))
	switch {
	case !isInstance:
	case p.Each && err == nil:
		if a.At != 0 {
			a.At += instance - 1
		}
		if a.Publish != 0 {
			a.Publish += instance - 1
		}
	default:
		a.Path = n.parent.path
	}
	return a
}

// addressSet collects the lingering addresses of a tree.
type addressSet struct {
	current   map[string][]*tree.Address // by path
	ids       map[string]bool
	numbers   tree.Numbers
	seen      map[tree.Address]bool
	lingering []tree.Address
}

func newAddressSet(current []tree.Address) *addressSet {
	s := &addressSet{
		current: make(map[string][]*tree.Address), ids: make(map[string]bool), numbers: make(tree.Numbers), seen: make(map[tree.Address]bool),
	}
	for i := range current {
		a := &current[i]
		s.current[a.Path] = append(s.current[a.Path], a)
		s.ids[a.ID()], s.seen[*a] = true, true
		s.numbers.Claim(a)
	}
	return s
}

// findSuccessor returns the current address that has the path of a, and its name or its number. It returns
// nil if there is none.
func (s *addressSet) findSuccessor(a tree.Address) *tree.Address {
	for _, b := range s.current[a.Path] {
		sharesNetwork := a.Protocol == b.Protocol || slices.Contains([]tree.Protocol{a.Protocol, b.Protocol}, tree.ProtocolBoth)
		if sharesNetwork && (b.Name == a.Name || b.HostPort() == a.HostPort()) {
			return b
		}
	}
	return nil
}

// addLingering adds the parts of a that no other address provides.
func (s *addressSet) addLingering(a tree.Address) {
	if s.seen[a] {
		return
	}
	s.seen[a] = true
	a.Listen = 0
	parts := []tree.Protocol{a.Protocol}
	if a.Protocol == tree.ProtocolBoth {
		parts = []tree.Protocol{"", tree.ProtocolUDP}
	}
	for _, protocol := range parts {
		a.Protocol = protocol
		s.addIfNeeded(a)
	}
}

// addIfNeeded adds an address with one network, without the numbers that are taken. A renamed port keeps its
// At, so that programs which use it by its previous name can still start.
func (s *addressSet) addIfNeeded(a tree.Address) {
	successor := s.findSuccessor(a)
	isRenamed := !s.ids[a.ID()] && successor != nil && successor.HostPort() == a.HostPort()
	if !isRenamed && s.isTaken(tree.Port{IP: a.IP, At: a.At, Protocol: a.Protocol}) {
		a.At = 0
	}
	if s.isTaken(tree.Port{Publish: a.Publish, Protocol: a.Protocol}) {
		a.Publish = 0
	}
	if a.At == 0 && a.Publish == 0 {
		return
	}
	for s.ids[a.ID()] {
		a.Name += "@old"
	}
	s.ids[a.ID()] = true
	s.numbers.Claim(&a)
	s.lingering = append(s.lingering, a)
}

// isTaken reports whether the one number that p has conflicts with an address in the set.
func (s *addressSet) isTaken(p tree.Port) bool {
	number := max(p.At, p.Publish)
	_, owner := tree.Numbers{number: slices.Clone(s.numbers[number])}.Claim(&tree.Address{Port: p})
	return owner != nil
}
