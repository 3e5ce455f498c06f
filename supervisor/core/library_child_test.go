package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

const nestedLocalTree = `t rest_for_one
  a
  any supervisor one_for_one
    x
    y
  ordered supervisor rest_for_one
    u
    v`

func TestChildReportsItsPlaceInTheTree(t *testing.T) {
	l := startLocalDriver(t, "t\n  a\n  r replicas=2")
	for path, want := range map[string]string{"a": "true false", "r": "false false", "r/1": "true true"} {
		l.expectValues(path+" "+want, path, l.childAt(path).IsWorker(), l.childAt(path).IsReplica())
	}
	var visited []string
	l.Root().Walk(func(c *Child) { visited = append(visited, c.Path()) })
	l.expectValues("[t t/a t/r t/r/1 t/r/2] t/r", visited, l.Root().LastChild().Path())
}

func TestAddedChildComparesByItsPlaceAndNotByItsSlot(t *testing.T) {
	l := startLocalDriver(t, nestedLocalTree)
	l.mustStep(&LocalAdd{tree.Start{Path: "t/any"}, &tree.ChildSpec{ID: "z", RestartType: tree.Permanent, Program: LocalProgram}})
	inOrder := []string{"a", "any", "any/y", "any/z", "ordered", "ordered/u"}
	for i, earlier := range inOrder {
		for _, later := range inOrder[i+1:] {
			if a, b := l.childAt(earlier), l.childAt(later); a.Compare(b) >= 0 || b.Compare(a) <= 0 {
				t.Errorf("%s does not sort before %s", earlier, later)
			}
		}
	}
}

func TestChildWaitsOnlyForEarlierChildrenOfAnOrderedSupervisor(t *testing.T) {
	l := startLocalDriver(t, nestedLocalTree)
	for _, c := range []struct {
		child, other string
		want         bool
	}{
		{"any/x", "a", true},
		{"ordered/u", "any/y", true},
		{"ordered/v", "ordered/u", true},
		{"any/y", "any/x", false},
		{"ordered/u", "ordered/v", false},
		{"ordered/v", "ordered/v", false},
		{"ordered/v", "ordered", false},
	} {
		if got := l.childAt(c.child).WaitsFor(l.childAt(c.other)); got != c.want {
			t.Errorf("%s waits for %s: got %v, want %v", c.child, c.other, got, c.want)
		}
	}
	l.reportEvent(tree.EventStarted, "a")
	if l.childAt("any/x").WaitsFor(l.childAt("a")) {
		t.Error("any/x still waits although it has its order")
	}
}

func TestChildReportsTheStateOfItsLife(t *testing.T) {
	l := startLocalDriver(t, "t\n  a")
	a := l.childAt("a")
	expectState := func(want string) {
		t.Helper()
		l.expectValues(want, "settled", a.IsSettled(), "at rest", a.IsAtRest(), "stopping", a.IsStopping(), "retired", a.IsRetired())
	}
	expectState("settled false at rest false stopping false retired false")
	l.reportEvent(tree.EventStarted, "a")
	expectState("settled true at rest false stopping false retired false")
	l.retireChild("a")
	expectState("settled false at rest true stopping true retired true")
	l.reportEvent(tree.EventExited, "a")
	expectState("settled true at rest true stopping false retired true")
}

func TestChildIsPausedWithItsSupervisor(t *testing.T) {
	l := startLocalDriver(t, nestedLocalTree)
	l.mustStep(tree.Pause{Path: "t/any"})
	l.expectValues("true false", l.childAt("any/x").IsPaused(), l.childAt("a").IsPaused())
}

func TestWhichOneTimeWorkersAreStillNeeded(t *testing.T) {
	for name, c := range map[string]struct {
		life          life
		owesRun, want bool
	}{
		"it waits for its run":           {life{Phase: tree.PhaseStarting}, true, true},
		"its supervisor gave up first":   {life{Phase: tree.PhaseFailed}, true, true},
		"it was stopped before its run":  {life{Phase: tree.PhaseStopped}, true, false},
		"it has run and failed":          {life{Phase: tree.PhaseFailed}, false, false},
		"it has finished during a pause": {life{Phase: tree.PhaseFinished, Unheeded: true}, false, true},
	} {
		child := &Child{life: c.life}
		child.SetOwesRun(c.owesRun)
		if got := child.IsStillNeeded(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
