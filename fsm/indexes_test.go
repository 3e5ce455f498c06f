package fsm

import (
	"maps"
	"reflect"
	"slices"

	"github.com/selfware/selfware/tree"
)

// checkIndexes: they equal what a walk over the whole state finds.
func checkIndexes(f failer, m *Machine) {
	f.Helper()
	s, v := &m.s, View{s: &m.s}
	if want := newRoster(s.nodes); len(s.nodes) > 0 && !reflect.DeepEqual(m.Roster(), want) {
		f.Fatalf("index %d: the roster is %+v, want %+v", s.index, m.Roster(), want)
	}
	names := slices.Sorted(maps.Keys(s.trees))
	if !slices.Equal(v.TreeNames(), names) {
		f.Fatalf("index %d: the trees are %v, want %v", s.index, v.TreeNames(), names)
	}
	if names = slices.DeleteFunc(names, func(name string) bool { return !hasTimer(s.trees[name]) }); !slices.Equal(v.Timed(), names) {
		f.Fatalf("index %d: timed trees are %v, want %v", s.index, v.Timed(), names)
	}
	var queue []tree.Ref
	for path, epoch := range s.pending {
		queue = append(queue, tree.Ref{Path: path, Epoch: epoch})
	}
	if slices.SortFunc(queue, QueueOrder); !slices.Equal(v.Queue(), queue) {
		f.Fatalf("index %d: the queue is %v, want %v", s.index, v.Queue(), queue)
	}
	where, leased := make(map[string]string), v.AllLeased()
	for _, t := range s.trees {
		t.EachPlaced(func(path, host string) { where[path] = host })
	}
	if !maps.Equal(where, v.Where()) {
		f.Fatalf("index %d: the trees have placed %v, want %v", s.index, where, v.Where())
	}
	for id := range s.nodes {
		if leased[id] != v.Leased(id) {
			f.Fatalf("index %d: leased are %v, which is wrong for %s", s.index, leased, id)
		}
	}
}
