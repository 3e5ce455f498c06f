package cluster

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
)

// TestLastKnownAfterARestartAlone: a survivor that was restarted knows the trees that the cluster
// had, but not what it wanted itself after the others were gone.
func TestLastKnownAfterARestartAlone(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.whole()
		if _, err := apply(n, statetest.Shop("a"), ""); err != nil {
			t.Fatal(err)
		}
		if m, _ := n.LastKnown(); m != n.Machine() {
			t.Error("a node that was not restarted reads its log")
		}
		applied := time.Now()
		l.later(10 * time.Second)
		l.ends["n2"]()
		l.ends["n3"]()
		late := statetest.Shop("a")
		late.Name = "late"
		if _, err := apply(n, late, ""); !errors.Is(err, ErrUncertain) {
			t.Fatalf("apply without a majority: %v", err)
		}
		l.ends["n1"]()
		l.later(time.Hour)
		n = l.node("n1")
		l.later(10 * time.Second)
		if id, _ := n.Leader(); id != "" || n.hasChild("shop/a") {
			t.Fatalf("%q leads, or the replica has the tree: this test shows nothing", id)
		}
		m, asOf := n.LastKnown()
		m.View(func(v fsm.View) {
			if names := v.TreeNames(); !slices.Equal(names, []string{"shop"}) {
				t.Errorf("trees %q", names)
			}
		})
		if asOf.Before(applied.Add(-time.Second)) || asOf.After(applied.Add(time.Minute)) {
			t.Errorf("as of %v, and the tree was applied at %v", asOf, applied)
		}
		if again, _ := n.LastKnown(); again != m {
			t.Error("the log is read twice")
		}
		l.later(2 * lastKnownTTL)
		if n.lastKnown.m != nil {
			t.Error("the second state stays in memory")
		}
	})
}
