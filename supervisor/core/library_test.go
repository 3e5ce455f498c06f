package core

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// localDriver steps a Local as package supervisor does. Its methods take paths below the root t.
type localDriver struct {
	Local
	t *testing.T
}

// startLocalDriver builds a Local with NewLocal, and starts it. No worker is up yet.
func startLocalDriver(t *testing.T, text string) localDriver {
	t.Helper()
	spec, err := parseSpec(text)
	if err != nil {
		t.Fatal(err)
	}
	children := tree.Shape{}.Outline(spec).Children
	l := localDriver{t: t, Local: NewLocal(spec, spec.Size(), func(yield func(string, *tree.ChildSpec) bool) {
		for i := range children {
			if !yield(children[i].ID, &children[i]) {
				return
			}
		}
	})}
	l.mustStep(tree.Start{Path: "t"})
	return l
}

func (l localDriver) mustStep(in tree.Input) []tree.Decision {
	l.t.Helper()
	decisions, err := l.Step(in, tree.Stamp{Index: l.at.Index + 1})
	if err != nil {
		l.t.Fatalf("%+v: %v", in, err)
	}
	return decisions
}

func (l localDriver) childAt(path string) *Child { return l.Lookup("t/" + path) }

// reportEvent reports an event for each of the workers, and returns the decisions.
func (l localDriver) reportEvent(event tree.EventType, paths ...string) (decisions []tree.Decision) {
	l.t.Helper()
	for _, path := range paths {
		c := l.childAt(path)
		ev := tree.ChildEvent{Path: c.Path(), Epoch: c.Epoch(), Type: event, Ordered: c.Action() == tree.Halt}
		decisions = append(decisions, l.mustStep(&LocalEvent{ev, c})...)
	}
	return decisions
}

func (l localDriver) retireChild(path string) {
	l.t.Helper()
	l.mustStep(LocalRetire{tree.Stop{Path: "t/" + path}})
}

// removeWorker retires a worker, lets it exit, and drops it.
func (l localDriver) removeWorker(path string) {
	l.t.Helper()
	l.retireChild(path)
	l.reportEvent(tree.EventExited, path)
	l.mustStep(&LocalDrop{tree.Stop{Path: "t/" + path}})
}

func (l localDriver) expectValues(want string, values ...any) {
	l.t.Helper()
	if got := strings.TrimSuffix(fmt.Sprintln(values...), "\n"); got != want {
		l.t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestLocalCanLeaveOutDecisionsAboutChildren(t *testing.T) {
	for only, want := range map[bool]string{false: "1 2", true: "0 2"} {
		l := startLocalDriver(t, "t\n  a")
		l.SetRootDecisionsOnly(only)
		returned := l.reportEvent(tree.EventCrashed, "a")
		l.expectValues(want, len(returned), len(l.History("t/a")))
	}
}

func TestLocalYieldsEachChangeOnce(t *testing.T) {
	l := startLocalDriver(t, "t\n  a\n  b")
	l.expectValues("true", l.HasChanged())
	changed := slices.Collect(l.TakeChanged())
	l.expectValues("true true false", slices.Contains(changed, l.childAt("a")), slices.Contains(changed, l.childAt("b")), l.HasChanged())
}

func TestLoopOverLocalChangesCanEndEarly(t *testing.T) {
	l, calls := startLocalDriver(t, "t\n  a\n  b"), 0
	l.TakeChanged()(func(*Child) bool {
		calls++
		return false
	})
	l.expectValues("1", calls)
}

func TestLocalIsSettledWhileOnlyRetiredWorkersStop(t *testing.T) {
	l := startLocalDriver(t, "t\n  a\n  b")
	l.expectValues("false", l.IsSettled())
	l.reportEvent(tree.EventStarted, "a", "b")
	l.expectValues("true", l.IsSettled())
	l.retireChild("a")
	l.expectValues("true", l.IsSettled())
	l.reportEvent(tree.EventExited, "a")
	l.mustStep(tree.Stop{Path: "t/b"})
	l.expectValues("false", l.IsSettled())
}

func TestLocalBatchIsStoppingUntilItsLastWorkerExits(t *testing.T) {
	l := startLocalDriver(t, "t\n  a\n  b")
	l.mustStep(tree.Stop{Path: "t"})
	epoch := l.childAt("a").StoppedIn()
	l.reportEvent(tree.EventExited, "a")
	l.expectValues("true", l.IsBatchStopping(epoch))
	l.reportEvent(tree.EventExited, "b")
	l.expectValues("false", l.IsBatchStopping(epoch))
}
