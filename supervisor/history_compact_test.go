package supervisor

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestOpeningsTellWhatWasDecided: the history of a child in a process is the same whether
// its beginning is remembered in short or decision by decision.
func TestOpeningsTellWhatWasDecided(t *testing.T) {
	idle := ComponentFunc(func(context.Context) error { return nil })
	sup, err := New("shop").WithRestartPolicy(tree.RestartPolicy{MaxRestarts: 40, MaxSeconds: time.Hour, Scope: tree.ScopeSupervisor}).
		AddChild("quiet", idle).AddChild("fails", idle).AddChild("late", idle).AddChild("stopped", idle).Build()
	if err != nil {
		t.Fatal(err)
	}
	short, whole := newLocalTree(sup), newLocalTree(sup)
	whole.compactHistories = nil
	index := uint64(0)
	step := func(in tree.Input) {
		t.Helper()
		index++
		for _, core := range []*Tree{short, whole} {
			if _, err := core.Step(in, tree.Stamp{Index: index, Time: time.Duration(index)}); err != nil {
				t.Fatalf("%+v: %v", in, err)
			}
		}
		for path := range whole.byPath {
			if got, want := short.History(path), whole.History(path); !slices.Equal(got, want) {
				t.Fatalf("after %+v, %s:\n%+v, not\n%+v", in, path, got, want)
			}
		}
	}
	up := func(path string) {
		t.Helper()
		step(tree.ChildEvent{Path: path, Epoch: short.byPath[path].life.Epoch, Type: tree.EventStarted, PID: 7})
	}
	step(tree.Start{Path: "shop"})
	up("shop/quiet")
	up("shop/fails")
	step(tree.Stop{Path: "shop/stopped", By: "ann"})
	step(tree.ChildEvent{Path: "shop/stopped", Epoch: short.byPath["shop/stopped"].life.Epoch, Type: tree.EventExited})
	step(tree.Start{Path: "shop/stopped"}) // again without a name
	up("shop/stopped")
	for range HistoryLimit { // more than is remembered
		step(tree.ChildEvent{Path: "shop/fails", Epoch: short.byPath["shop/fails"].life.Epoch, Type: tree.EventCrashed})
		up("shop/fails")
	}
	up("shop/late") // with a budget that others have spent from
	if o := short.compactHistories[short.byPath["shop/quiet"].ord]; o.later != nil {
		t.Errorf("a child that only began remembers %d decisions as a whole", len(o.later.kept))
	}
}
