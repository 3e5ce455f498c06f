package core

import (
	"errors"
	"testing"

	"github.com/selfware/selfware/tree"
)

// placedWorker makes a tree of one child, and returns the order of its first worker.
func placedWorker(t *testing.T, above *tree.UpdatePolicy, c tree.ChildSpec) (*Tree, tree.Order) {
	t.Helper()
	c.ID, c.RestartType = "a", tree.Permanent
	sup, err := NewTree(tree.Spec{Name: "t", Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(), Update: above, Children: []tree.ChildSpec{c}})
	if err != nil {
		t.Fatal(err)
	}
	sup.SetLevel(1)
	if _, err := sup.Step(tree.Start{Path: "t"}, tree.Stamp{Index: 1}); err != nil {
		t.Fatal(err)
	}
	first := sup.Unplaced()[0]
	if _, err := sup.Step(tree.Assign{Path: first.Path, Epoch: first.Epoch, Node: "n1"}, tree.Stamp{Index: 2}); err != nil {
		t.Fatal(err)
	}
	return sup, sup.Orders("n1")[0]
}

func TestNearestHowCounts(t *testing.T) {
	how := func(h tree.UpdateHow) *tree.UpdatePolicy { return &tree.UpdatePolicy{Parallel: 1, Deadline: 1, How: h} }
	program := &tree.Program{Argv: []string{"x"}, Reload: &tree.Reload{Signal: "SIGHUP"}, WatchFiles: []string{"conf"}}
	for i, c := range []struct {
		above, own *tree.UpdatePolicy
		replicas   int
		reloads    bool
	}{
		{nil, nil, 0, false},
		{nil, how("reload"), 0, true},
		{nil, how("reload"), 2, true},
		{how("reload"), nil, 0, true},
		{how("reload"), how(""), 2, true},
		{how("reload"), how("restart"), 0, false},
		{how("reload"), how("restart"), 2, false},
	} {
		if _, o := placedWorker(t, c.above, tree.ChildSpec{Program: program, Update: c.own, Replicas: c.replicas}); o.Reloads != c.reloads {
			t.Errorf("case %d: Reloads is %v", i, o.Reloads)
		}
	}
}

// TestPIDComesAfterHook: a life is spawned when before_start runs, and gets its pid later, once.
func TestPIDComesAfterHook(t *testing.T) {
	sup, o := placedWorker(t, nil, tree.ChildSpec{Program: &tree.Program{Argv: []string{"x"}, BeforeStart: []tree.Hook{{Argv: []string{"y"}}}}})
	for i, pid := range []int{0, 0, 7, 7} {
		_, err := sup.Step(tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventSpawned, PID: pid}, tree.Stamp{Index: uint64(3 + i)})
		if got := sup.nodes.byPath[o.Path].life; errors.Is(err, tree.ErrStale) != (i%2 == 1) || !got.Spawned || got.PID != pid {
			t.Errorf("event %d: %v, and %+v", i, err, got)
		}
	}
}

// TestSpawnedOnceWithoutHook checks that a second report is stale if the program has no before_start.
func TestSpawnedOnceWithoutHook(t *testing.T) {
	sup, o := placedWorker(t, nil, tree.ChildSpec{Program: &tree.Program{Argv: []string{"x"}}})
	for i, want := range []error{nil, tree.ErrStale} {
		if _, err := sup.Step(tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventSpawned, PID: 7 * i}, tree.Stamp{Index: uint64(3 + i)}); !errors.Is(err, want) {
			t.Errorf("event %d: got %v, want %v", i, err, want)
		}
	}
}

// TestReloadNeedsFilesAndReload checks that how: reload has no effect on a program that watches no files,
// or cannot reload.
func TestReloadNeedsFilesAndReload(t *testing.T) {
	policy := &tree.UpdatePolicy{Parallel: 1, Deadline: 1, How: tree.UpdateByReload}
	for _, program := range []*tree.Program{
		{Argv: []string{"x"}, Reload: &tree.Reload{Signal: "SIGHUP"}}, {Argv: []string{"x"}, WatchFiles: []string{"conf"}},
	} {
		if _, o := placedWorker(t, policy, tree.ChildSpec{Program: program}); o.Reloads {
			t.Errorf("%+v reloads", program)
		}
	}
}
