package fsm

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// indexes let the leader find what is due without walking all nodes, trees or children. They are derived
// data. They are updated at the end of each entry, at a cost proportional to what the entry changed.
type indexes struct {
	roster *Roster  // nil between a change of a node and the end of that entry
	names  []string // names of all trees, sorted
	timed  []string // names of the trees that have a timer, sorted
	// unheard has the ids of the nodes for which IsUnheard is true. The trees share it, so it is replaced, never modified.
	unheard map[string]bool
	// lastInputAt is the log index of each tree's last input.
	lastInputAt map[string]uint64
	queue       []tree.Ref // state.pending, sorted by QueueOrder
	// roomAt is the last log index after which a child that did not fit before may fit.
	roomAt uint64

	// The trees and lives that the current entry has touched.
	touchedTrees []string
	touchedRefs  []tree.Ref
}

// QueueOrder is the order in which runs get a node: the oldest decision first.
func QueueOrder(a, b tree.Ref) int {
	return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Path, b.Path))
}

// updateIndexes updates the indexes and publishes the roster. It must end every change of the state. The
// caller holds the lock.
func (m *Machine) updateIndexes() {
	s, x := &m.s, &m.s.indexes
	if x.roster == nil {
		x.roster, x.roomAt = newRoster(s.nodes), s.index
		s.updateUnheard()
	}
	m.roster.Store(x.roster)
	if x.lastInputAt == nil {
		x.lastInputAt = make(map[string]uint64)
	}
	slices.Sort(x.touchedTrees)
	for _, name := range slices.Compact(x.touchedTrees) {
		t := s.trees[name]
		if t != nil {
			t.SetUnheard(x.unheard)
		}
		x.names, x.timed = setSortedMember(x.names, name, t != nil), setSortedMember(x.timed, name, t != nil && hasTimer(t))
		x.lastInputAt[name] = s.index
		if t == nil {
			delete(x.lastInputAt, name)
		}
	}
	x.updateQueue(s.pending)
	s.dropSettledUsers()
	x.touchedTrees, x.touchedRefs = nil, nil
}

func hasTimer(t *core.Tree) bool {
	for range t.Jobs() {
		return true
	}
	_, retries := t.RetryAt()
	_, advances := t.NextAt()
	return retries || advances
}

// setSortedMember adds name to a sorted list if present is true, and removes it otherwise.
func setSortedMember(list []string, name string, present bool) []string {
	switch i, has := slices.BinarySearch(list, name); {
	case present && !has:
		return slices.Insert(list, i, name)
	case has && !present:
		return slices.Delete(list, i, i+1)
	}
	return list
}

// markTreeTouched records that a tree has received an input.
func (x *indexes) markTreeTouched(treeName string) {
	if n := len(x.touchedTrees); n == 0 || x.touchedTrees[n-1] != treeName {
		x.touchedTrees = append(x.touchedTrees, treeName)
	}
}

// updateRoomAt records that a command may provide something that a child waits for, such as a secret or
// a port. The frequent commands can do that only through updatePending.
func (s *state) updateRoomAt(c *Command) {
	if c.Type != TypeEvents && c.Type != TypeAssign && c.Type != TypeChecksum {
		s.indexes.roomAt = s.index
	}
}

// updatePending records whether a changed path waits for a node. freed is true if the child had a node
// and has left it.
func (s *state) updatePending(t *core.Tree, path string, freed bool) {
	x := &s.indexes
	if epoch, waited := s.pending[path]; waited {
		delete(s.pending, path)
		x.touchedRefs = append(x.touchedRefs, tree.Ref{Path: path, Epoch: epoch})
	}
	r, waits := t.Request(path)
	if waits {
		s.pending[path] = r.Epoch
		x.touchedRefs = append(x.touchedRefs, r.Ref)
	}
	if waits || freed {
		x.roomAt = s.index
	}
}

// updateQueue rebuilds the part of the queue that x.touchedRefs spans.
func (x *indexes) updateQueue(pending map[string]tree.Epoch) {
	if len(pending) == 0 {
		x.queue = nil
	}
	if len(pending) == 0 || len(x.touchedRefs) == 0 {
		return
	}
	slices.SortFunc(x.touchedRefs, QueueOrder)
	from, _ := slices.BinarySearchFunc(x.queue, x.touchedRefs[0], QueueOrder)
	var part []tree.Ref
	rest := x.queue[from:]
	for _, ref := range slices.Compact(x.touchedRefs) {
		i, had := slices.BinarySearchFunc(rest, ref, QueueOrder)
		part = append(part, rest[:i]...)
		rest = rest[i:]
		if had {
			rest = rest[1:]
		}
		if epoch, waits := pending[ref.Path]; waits && epoch == ref.Epoch {
			part = append(part, ref)
		}
	}
	x.queue = slices.Replace(x.queue, from, len(x.queue)-len(rest), part...)
}

// Queue returns the runs that need a node, sorted by QueueOrder. The caller must not change the result.
func (v View) Queue() []tree.Ref { return v.s.indexes.queue }

// RoomAt returns the log index of the last entry after which a child that did not fit on any node may
// fit.
func (v View) RoomAt() uint64 { return v.s.indexes.roomAt }

// Timed returns the names of the trees that have jobs, a rollout under way or a pending retry, sorted.
// The caller must not change the result.
func (v View) Timed() []string { return v.s.indexes.timed }

// ChangedSince returns the names of the trees that may have changed after a log index, sorted.
func (v View) ChangedSince(index uint64) (names []string) {
	for _, name := range v.s.indexes.names {
		if v.s.indexes.lastInputAt[name] > index {
			names = append(names, name)
		}
	}
	return names
}
