package fsm

import (
	"cmp"
	"maps"
	"slices"
)

// Roster holds the records of all nodes as of one entry. It is immutable: an entry that changes a node's
// record creates a new Roster. Callers must not change what its methods return.
type Roster struct {
	byID   map[string]*Node
	sorted []*Node
	down   []*Node
	alive  int
}

func newRoster(nodes map[string]*Node) *Roster {
	r := &Roster{byID: maps.Clone(nodes)}
	r.sorted = slices.SortedFunc(maps.Values(nodes), func(a, b *Node) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	for _, n := range r.sorted {
		switch n.State {
		case NodeAlive:
			r.alive++
		case NodeDown:
			r.down = append(r.down, n)
		}
	}
	return r
}

// Roster returns the nodes as of the last entry. Unlike View it never waits, so heartbeats and handshakes
// can use it while a large entry is applied or a large state is read.
func (m *Machine) Roster() *Roster {
	if r := m.roster.Load(); r != nil {
		return r
	}
	return new(Roster)
}

// Roster returns the nodes. The result stays valid after the View has ended.
func (v View) Roster() *Roster {
	if r := v.s.indexes.roster; r != nil {
		return r
	}
	return newRoster(v.s.nodes)
}

// Node returns a node by id; nil if there is none.
func (r *Roster) Node(id string) *Node { return r.byID[id] }

// All returns all nodes, sorted by name.
func (r *Roster) All() []*Node { return r.sorted }

// Lost returns the lost nodes, sorted by name.
func (r *Roster) Lost() []*Node { return r.down }

// Alive returns the number of nodes that are alive.
func (r *Roster) Alive() int { return r.alive }

// putNode adds or replaces the record of a node. A record must not change after the entry that
// created it.
func (s *state) putNode(n *Node) {
	s.nodes[n.ID] = n
	s.indexes.roster = nil
}

func (s *state) dropNode(id string) {
	delete(s.nodes, id)
	s.indexes.roster = nil
}
