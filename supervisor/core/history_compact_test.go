package core

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestOpeningsTellWhatWasDecided: the history of a child in a process is the same whether
// its beginning is remembered in short or decision by decision.
func TestOpeningsTellWhatWasDecided(t *testing.T) {
	short, whole := newCompactAndFullTrees(tree.OneForOne, tree.RestartPolicy{MaxRestarts: 40, MaxSeconds: time.Hour, Scope: tree.ScopeSupervisor}, "quiet", "fails", "late", "stopped")
	index := uint64(0)
	step := func(in tree.Input) {
		t.Helper()
		index++
		stepBoth(t, short, whole, in, index)
	}
	up := func(path string) {
		t.Helper()
		step(tree.ChildEvent{Path: path, Epoch: short.nodes.byPath[path].life.Epoch, Type: tree.EventStarted, PID: 7})
	}
	step(tree.Start{Path: "shop"})
	up("shop/quiet")
	up("shop/fails")
	step(tree.Stop{Path: "shop/stopped", By: "ann"})
	step(tree.ChildEvent{Path: "shop/stopped", Epoch: short.nodes.byPath["shop/stopped"].life.Epoch, Type: tree.EventExited})
	step(tree.Start{Path: "shop/stopped"}) // again without a name
	up("shop/stopped")
	for range foldFrom/2 - 2 { // the full history would merge more
		step(tree.ChildEvent{Path: "shop/fails", Epoch: short.nodes.byPath["shop/fails"].life.Epoch, Type: tree.EventCrashed})
		up("shop/fails")
	}
	up("shop/late") // with a budget that others have spent from
	if o := short.journal.compactHistories[short.nodes.byPath["shop/quiet"].ord]; o.later != nil {
		t.Errorf("a child that only began remembers %d decisions as a whole", len(o.later.kept))
	}
}

// A tree in a cluster merges repeated decisions. The library's Why lists the newest ones, each by itself.
func TestCompactHistoryKeepsTheNewestDecisions(t *testing.T) {
	short, _ := newCompactAndFullTrees(tree.OneForOne, tree.RestartPolicy{MaxRestarts: 40, MaxSeconds: time.Hour}, "a")
	var all []tree.Decision
	step := func(in tree.Input) {
		t.Helper()
		index := short.at.Index + 1
		ds, err := short.Step(in, tree.Stamp{Index: index, Time: time.Duration(index)})
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range ds {
			if d.Path == "shop/a" {
				all = append(all, d.InWords())
			}
		}
		if got, want := short.History("shop/a"), lastN(all, HistoryLimit); !slices.Equal(got, want) {
			t.Fatalf("after %+v:\n%+v, not\n%+v", in, got, want)
		}
	}
	step(tree.Start{Path: "shop"})
	for range HistoryLimit + 4 {
		step(tree.ChildEvent{Path: "shop/a", Epoch: short.nodes.byPath["shop/a"].life.Epoch, Type: tree.EventStarted, PID: 7})
		step(tree.ChildEvent{Path: "shop/a", Epoch: short.nodes.byPath["shop/a"].life.Epoch, Type: tree.EventCrashed})
	}
}

// stepBoth gives an input to a tree with compact histories and to a tree with full histories. Both must
// return the same decisions, and have the same history and reason for each child.
func stepBoth(t *testing.T, short, whole *Tree, in tree.Input, index uint64) {
	t.Helper()
	at := tree.Stamp{Index: index, Time: time.Duration(index)}
	got, shortErr := short.Step(in, at)
	want, wholeErr := whole.Step(in, at)
	if shortErr != nil || wholeErr != nil || !slices.Equal(got, want) {
		t.Fatalf("%+v: got %+v, %v\nwant %+v, %v", in, got, shortErr, want, wholeErr)
	}
	for path, n := range short.nodes.byPath {
		if got, want := short.History(path), whole.History(path); !slices.Equal(got, want) {
			t.Fatalf("after %+v, %s:\n%+v, not\n%+v", in, path, got, want)
		}
		if got, want := short.journal.lastReason(n), whole.journal.lastReason(whole.nodes.byPath[path]); got != want {
			t.Fatalf("after %+v, %s has the reason %q, not %q", in, path, got, want)
		}
		if n.history != "" {
			t.Fatalf("after %+v, %s has a full history too", in, path)
		}
	}
	if got, want := short.Children(), whole.Children(); !slices.Equal(got, want) {
		t.Fatalf("after %+v, the children are\n%+v, not\n%+v", in, got, want)
	}
}

// newCompactAndFullTrees returns two in-process trees with the given workers. Only the first has compact histories.
func newCompactAndFullTrees(strategy tree.Strategy, policy tree.RestartPolicy, ids ...string) (short, whole *Tree) {
	spec := tree.Spec{Name: "shop", Strategy: strategy, RestartPolicy: policy}
	children := func(yield func(string, *tree.ChildSpec) bool) {
		for _, id := range ids {
			if !yield(id, &tree.ChildSpec{ID: id, RestartType: tree.Permanent, Program: LocalProgram}) {
				return
			}
		}
	}
	short, whole = NewLocal(spec, len(ids), children).Tree, NewLocal(spec, len(ids), children).Tree
	whole.journal.compactHistories = nil
	return short, whole
}

// TestSecondStartIsRecorded starts b twice with no other decision in between: the tree fails while b still
// waits for a.
func TestSecondStartIsRecorded(t *testing.T) {
	short, whole := newCompactAndFullTrees(tree.RestForOne, tree.RestartPolicy{MaxRestarts: 0, MaxSeconds: time.Hour}, "a", "b")
	stepBoth(t, short, whole, tree.Start{Path: "shop"}, 1)
	stepBoth(t, short, whole, tree.ChildEvent{Path: "shop/a", Epoch: short.nodes.byPath["shop/a"].life.Epoch, Type: tree.EventCrashed}, 2)
	stepBoth(t, short, whole, tree.Start{Path: "shop"}, 3)
	if ds := short.History("shop/b"); len(ds) != 2 {
		t.Errorf("the history of b is %+v", ds)
	}
}

// TestEqualDecisionsShareTemplate checks that equal crashes of different children need one template.
func TestEqualDecisionsShareTemplate(t *testing.T) {
	short, whole := newCompactAndFullTrees(tree.OneForOne, tree.RestartPolicy{MaxRestarts: 5, MaxSeconds: time.Hour}, "a", "b")
	stepBoth(t, short, whole, tree.Start{Path: "shop"}, 1)
	for i, c := range []struct{ path, detail string }{{"shop/a", "disk full"}, {"shop/b", "disk full"}, {"shop/a", "bad file"}, {"shop/a", "disk full"}} {
		stepBoth(t, short, whole, tree.ChildEvent{Path: c.path, Epoch: short.nodes.byPath[c.path].life.Epoch, Type: tree.EventCrashed, Detail: c.detail}, uint64(2+i))
	}
	if len(short.journal.templates) != 2 {
		t.Errorf("%d templates, want one for each of the two causes", len(short.journal.templates))
	}
}

// TestInProcessTree checks the rules that only a tree in one process has: its events carry their child,
// it has no index of nodes, and it can return only the decisions about the root.
func TestInProcessTree(t *testing.T) {
	core, _ := newCompactAndFullTrees(tree.OneForOne, tree.RestartPolicy{MaxRestarts: 0, MaxSeconds: time.Hour}, "a", "b")
	core.journal.rootDecisionsOnly = true
	if ds, err := core.Step(tree.Start{Path: "shop"}, tree.Stamp{Index: 1}); err != nil || len(ds) > 0 {
		t.Fatalf("the start: %+v, %v", ds, err)
	}
	if on := core.On(LocalNode); !slices.Equal(on, []string{"shop/a", "shop/b"}) {
		t.Errorf("on its node: %q", on)
	}
	a := core.nodes.byPath["shop/a"]
	ds, err := core.Step(&LocalEvent{tree.ChildEvent{Epoch: a.life.Epoch, Type: tree.EventCrashed}, (*Child)(a)}, tree.Stamp{Index: 2})
	if err != nil || len(ds) != 1 || ds[0].Path != "shop" || ds[0].Verdict != tree.VerdictFail {
		t.Errorf("the crash: %+v, %v", ds, err)
	}
}
