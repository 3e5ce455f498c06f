package fsm

import (
	"cmp"
	"maps"
	"slices"
)

// Roster has the records of all nodes as of one entry. It never changes: an entry that changes a record
// makes a new one. Do not change what it returns.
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

// Roster returns the nodes. It stays valid after the View.
func (v View) Roster() *Roster {
	if r := v.s.indexes.roster; r != nil {
		return r
	}
	return newRoster(v.s.nodes)
}

// Node returns a node by id; nil if there is none.
func (r *Roster) Node(id string) *Node { return r.byID[id] }

// All returns all nodes, by name.
func (r *Roster) All() []*Node { return r.sorted }

// Lost returns those that are lost, by name.
func (r *Roster) Lost() []*Node { return r.down }

// Alive counts those that are alive.
func (r *Roster) Alive() int { return r.alive }

// putNode adds or replaces the record of a node. A record does not change after the entry that made it.
func (s *state) putNode(n *Node) { s.nodes[n.ID], s.indexes.roster = n, nil }

func (s *state) dropNode(id string) {
	delete(s.nodes, id)
	s.indexes.roster = nil
}
