package fsm

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// indexes let the leader look at what is due without a walk over all nodes, trees or children. They are
// derived, and brought up to date at the end of each entry, at the cost of what it has changed.
type indexes struct {
	roster *Roster  // nil from the change of a node to the end of its entry
	names  []string // of all trees, sorted
	timed  []string // of those for which something becomes due by time, sorted
	// stepped is the log index of each tree's last input.
	stepped map[string]uint64
	queue   []tree.Ref // state.pending, by QueueOrder
	// roomAt is the last log index after which a child may fit that did not before.
	roomAt uint64

	// What the present entry has touched.
	trees []string
	refs  []tree.Ref
}

// QueueOrder is the order in which runs get a node: the oldest decision first.
func QueueOrder(a, b tree.Ref) int {
	return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Path, b.Path))
}

// publish ends each change of the state, under the lock.
func (m *Machine) publish() {
	s, x := &m.s, &m.s.indexes
	if x.roster == nil {
		x.roster, x.roomAt = newRoster(s.nodes), s.index
	}
	m.roster.Store(x.roster)
	if x.stepped == nil {
		x.stepped = make(map[string]uint64)
	}
	slices.Sort(x.trees)
	for _, name := range slices.Compact(x.trees) {
		t := s.trees[name]
		x.names, x.timed = listed(x.names, name, t != nil), listed(x.timed, name, t != nil && timed(t))
		if x.stepped[name] = s.index; t == nil {
			delete(x.stepped, name)
		}
	}
	x.requeue(s.pending)
	x.trees, x.refs = nil, nil
}

func timed(t *supervisor.Tree) bool {
	for range t.Jobs() {
		return true
	}
	_, retries := t.RetryAt()
	_, advances := t.NextAt()
	return retries || advances
}

// listed returns a sorted list with or without a name.
func listed(list []string, name string, with bool) []string {
	switch i, has := slices.BinarySearch(list, name); {
	case with && !has:
		return slices.Insert(list, i, name)
	case has && !with:
		return slices.Delete(list, i, i+1)
	}
	return list
}

// noteTree notes that a tree had an input.
func (x *indexes) noteTree(name string) {
	if n := len(x.trees); n == 0 || x.trees[n-1] != name {
		x.trees = append(x.trees, name)
	}
}

// noteCommand notes that a command may bring what a child waits for, such as a secret or a port. The
// frequent ones do so only by way of notePath.
func (s *state) noteCommand(c *Command) {
	if c.Type != TypeEvents && c.Type != TypeAssign && c.Type != TypeChecksum {
		s.indexes.roomAt = s.index
	}
}

// notePath notes whether a path that has changed waits for a node. freed: it had a node, and has left it.
func (s *state) notePath(t *supervisor.Tree, path string, freed bool) {
	x := &s.indexes
	if epoch, waited := s.pending[path]; waited {
		delete(s.pending, path)
		x.refs = append(x.refs, tree.Ref{Path: path, Epoch: epoch})
	}
	r, waits := t.Request(path)
	if waits {
		s.pending[path] = r.Epoch
		x.refs = append(x.refs, r.Ref)
	}
	if waits || freed {
		x.roomAt = s.index
	}
}

// requeue replaces the part of the queue that x.refs span.
func (x *indexes) requeue(pending map[string]tree.Epoch) {
	if len(pending) == 0 {
		x.queue = nil
	}
	if len(pending) == 0 || len(x.refs) == 0 {
		return
	}
	slices.SortFunc(x.refs, QueueOrder)
	from, _ := slices.BinarySearchFunc(x.queue, x.refs[0], QueueOrder)
	var part []tree.Ref
	rest := x.queue[from:]
	for _, ref := range slices.Compact(x.refs) {
		i, had := slices.BinarySearchFunc(rest, ref, QueueOrder)
		if part, rest = append(part, rest[:i]...), rest[i:]; had {
			rest = rest[1:]
		}
		if epoch, waits := pending[ref.Path]; waits && epoch == ref.Epoch {
			part = append(part, ref)
		}
	}
	x.queue = slices.Replace(x.queue, from, len(x.queue)-len(rest), part...)
}

// Queue returns the runs that need a node, by QueueOrder. Do not change it.
func (v View) Queue() []tree.Ref { return v.s.indexes.queue }

// RoomAt returns the log index of the last entry after which a child may find a node that found none before.
func (v View) RoomAt() uint64 { return v.s.indexes.roomAt }

// Timed returns the names of the trees that have jobs, a rollout under way or a retry to come, sorted. Do
// not change it.
func (v View) Timed() []string { return v.s.indexes.timed }

// ChangedSince returns the names of the trees that may have changed after a log index, sorted.
func (v View) ChangedSince(index uint64) (names []string) {
	for _, name := range v.s.indexes.names {
		if v.s.indexes.stepped[name] > index {
			names = append(names, name)
		}
	}
	return names
}
