package core

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

var allNodes = []string{"n1", "n2", "n3", "n4"}

// TestProperties: whatever a tree goes through, step's checks and the ones below
// hold after each input, and once the faults stop it comes to run.
func TestProperties(t *testing.T) {
	var levels []*reach.Counter
	for level := range release.Level + 1 {
		levels = append(levels, reach.NewCounter(t, fmt.Sprint("trees at level ", level)))
	}
	reach.Check(t, func(rt *rapid.T) {
		w := newWalk(rt, drawSpec(rt))
		if rapid.IntRange(0, 3).Draw(rt, "upgraded") > 0 {
			w.level = drawLevel(rt, w.level)
		}
		levels[w.level].Add(1)
		for range rapid.IntRange(1, 80).Draw(rt, "steps") {
			w.random(rt)
		}
		w.heal()
	}, levels...)
}

// overByWord: the last thing that happened to n is that it ended for good, by its exit request or
// its exit rules. Commands of operators about pauses and resets do not change that.
func overByWord(n *node) bool {
	if x := n.spec.OnExhausted; x != nil && x.RetryAfter == 0 && n.life.Phase == tree.PhaseFailed {
		return true
	}
	for _, d := range slices.Backward(n.history.toStateFormat(n.path)) {
		switch d.Verdict {
		case tree.VerdictPause, tree.VerdictResume, tree.VerdictReset:
			continue
		}
		return d.Cause.Kind == tree.CauseWord && (d.Verdict == tree.VerdictFinish || d.Verdict == tree.VerdictFail)
	}
	return false
}

// walk is a random walk of a tree. It knows what an operator stopped.
type walk struct {
	*rig
	stopped map[string]bool
	given   map[tree.Ref]tree.Action
	after   neighbours
}

func newWalk(f failer, spec tree.Spec) *walk {
	r, err := newRig(f, spec)
	if err != nil {
		f.Fatalf("%v", err)
	}
	r.finishesMigrations = true
	w := &walk{rig: r, stopped: make(map[string]bool), given: make(map[tree.Ref]tree.Action)}
	w.after.told = make(map[string]tree.Dependency)
	w.try(tree.Start{Path: spec.Name})
	return w
}

// random does one thing: most often what is ordered, else whatever may happen.
func (w *walk) random(rt *rapid.T) {
	switch rapid.IntRange(0, 11).Draw(rt, "do") {
	case 0:
		w.now += timeSteps.Draw(rt, "pause")
		w.refresh()
		if rapid.IntRange(0, 3).Draw(rt, "raise") == 0 {
			w.level = max(w.level, rapid.IntRange(1, release.Level).Draw(rt, "level"))
			w.tree.SetLevel(w.level)
		}
	case 10:
		w.drawReturn(rt)
	case 11:
		w.significantEnds(rt)
	case 1, 2, 3, 4:
		w.obey(allNodes)
		w.checkGroups()
		w.checkStopped()
	default:
		in := w.drawInput(rt)
		if err := w.try(in); err == nil && rapid.Bool().Draw(rt, "again") {
			w.again(in)
		}
	}
}

// try gives an input, and follows what it means for what is stopped.
func (w *walk) try(in tree.Input) error {
	w.Helper()
	wasDown := make(map[string]bool)
	for path, n := range w.tree.nodes.byPath {
		wasDown[path] = n.isWorker() || n.down != ""
	}
	before, lives := leased(w.tree), w.presentLives()
	ds, err := w.step(in)
	if err == nil {
		w.follow(in, wasDown)
		w.checkAfter(in, ds, lives)
		w.checkLeft(before, in, ds)
	}
	w.checkGroups()
	w.checkStopped()
	return err
}

// mustTry gives an input that the tree cannot refuse.
func (w *walk) mustTry(in tree.Input) {
	w.Helper()
	if err := w.try(in); err != nil {
		w.Fatalf("%+v: %v", in, err)
	}
}

// checkFenced: no exclusive life that may have had a process is left on the node. A life that
// could start there only now is another matter.
func (w *walk) checkFenced(before map[tree.Ref]string, in tree.NodeLost) {
	w.Helper()
	for ref, host := range leased(w.tree) {
		if host == in.Node && before[ref] != "" {
			w.Fatalf("%v may still run on %s after %+v", ref, host, in)
		}
	}
}

// checkLeft: nothing is left on a lost node, but for exclusive lives while its lease
// may hold; what is left on a drained one is about
// to leave, and neither was charged to anyone.
func (w *walk) checkLeft(before map[tree.Ref]string, in tree.Input, ds []tree.Decision) {
	w.Helper()
	var on []string
	lost, leased := false, false
	switch in := in.(type) {
	case tree.NodeLost:
		if in.Fenced {
			w.checkFenced(before, in)
			break
		}
		if lost, leased = !in.Restarted && len(in.Keep) == 0, in.Leased; lost {
			on = w.tree.On(in.Node)
		}
	case tree.Drain:
		on = w.tree.On(in.Node)
	default:
		return
	}
	for _, path := range on {
		l := &w.tree.nodes.nodeWithLife(path).life
		if leased && l.Exclusive && l.mayHaveProcess() {
			continue // until the lease has run out
		}
		if !lost && w.tree.nodes.nodeWithLife(path).effectivePause() != nil {
			continue // a drain moves nothing that is paused
		}
		if n := w.tree.nodes.nodeWithLife(path); !lost && w.level >= admissionLevel && (n.waitsToMove() || w.tree.waitsForEvict(n, false)) {
			continue // until its turn
		}
		if leaves := l.Phase == tree.PhaseStopping && !(l.Then == tree.PhasePending && l.Stay); lost || !leaves {
			w.Fatalf("%s is %s there after %+v", path, l.Phase, in)
		}
	}
	for _, d := range ds {
		if d.Before != d.After || d.Verdict == tree.VerdictEscalate {
			w.Fatalf("%+v was charged to %s", in, d.Path)
		}
	}
}

// again: an event or an assignment that was taken is stale when it is repeated,
// or the child has left the tree.
func (w *walk) again(in tree.Input) {
	w.Helper()
	switch in.(type) {
	case tree.ChildEvent, tree.LastWord, tree.Assign:
		if err := w.try(in); !errors.Is(err, tree.ErrStale) && !errors.Is(err, tree.ErrUnknown) {
			w.Fatalf("%+v was taken twice (P7): %v", in, err)
		}
	}
}

func (w *walk) follow(in tree.Input, wasDown map[string]bool) {
	switch in := in.(type) {
	case tree.Stop:
		for path, n := range w.tree.nodes.byPath {
			if n.isWorker() && n.parent != nil && underPath(path, in.Path) {
				w.stopped[path] = true
			}
		}
	case tree.Start:
		if in.By != tree.RetryBy {
			w.forget(in.Path)
		}
	case tree.Restart:
		if wasDown[in.Path] {
			w.forget(in.Path)
		}
	}
}

func (w *walk) forget(top string) {
	for path := range w.stopped {
		if underPath(path, top) {
			delete(w.stopped, path)
		}
	}
}

// checkStopped: what an operator stopped stays stopped (P11), unless it leaves the tree.
func (w *walk) checkStopped() {
	w.Helper()
	for path := range w.stopped {
		switch n := w.tree.nodes.byPath[path]; {
		case n == nil || n.parent == nil: // many an input may take an edit back
			delete(w.stopped, path)
		case !n.life.isStoppedByOperator():
			w.Fatalf("%s was stopped and is %s, then %q (P11)", path, n.life.Phase, n.life.Then)
		}
	}
}

// checkGroups: an order is given when the order of the group allows it, neither before nor after
// (P4). The rule is written out here over the whole tree.
func (w *walk) checkGroups() {
	w.Helper()
	given := make(map[tree.Ref]tree.Action)
	for _, n := range everyone(w.tree) { // those that leave included
		ref, l := tree.Ref{Path: n.path, Epoch: n.life.Epoch}, &n.life
		switch {
		case l.Phase == tree.PhaseStarting && l.Released:
			// its disconnected node restarted it, which needs no order
			if given[ref] = tree.Run; w.given[ref] != tree.Run && l.Alone == 0 && !(turnToStart(n) && w.freeToStart(n)) {
				w.Fatalf("%s may start before its turn", n.path)
			}
		case l.Phase == tree.PhaseStarting && turnToStart(n) && w.freeToStart(n):
			w.Fatalf("%s waits to start for nothing", n.path)
		case l.Phase == tree.PhaseStopping && l.Halted:
			if given[ref] = tree.Halt; w.given[ref] != tree.Halt && !(turnToStop(n) && w.freeOf(n, l.Next)) {
				w.Fatalf("%s is to stop before its turn", n.path)
			}
		case l.Spared && len(w.migrations.running) > 0:
		case l.Phase == tree.PhaseStopping && turnToStop(n) && w.freeOf(n, l.Next):
			w.Fatalf("%s waits to stop for nothing", n.path)
		}
	}
	w.given = given
}

// turnToStart: in each supervisor above that orders its children, those before it are settled,
// and nothing of the same batch is ending below another child. In a supervisor that restarted
// with this batch, nothing is ending at all.
func turnToStart(n *node) bool {
	for x := n; x.parent != nil; x = x.parent {
		s, e := x.parent, n.life.Epoch
		for i, y := range s.children {
			for _, w := range y.workersInSubtree() {
				ends := w.life.Phase == tree.PhaseStopping && w.life.Next == e
				ordered := s.strategy != tree.OneForOne && y != x
				if ends && (ordered || s.readRestartState().begun == e) || ordered && i < x.pos && !w.life.isSettled() {
					return false
				}
			}
		}
	}
	return true
}

// turnToStop: in each supervisor above that orders its children, nothing ends
// below a later child. A worker that lingers waits for its instances.
func turnToStop(n *node) bool {
	if n.life.Lingers {
		return false
	}
	for x := n; x.parent != nil; x = x.parent {
		if x.parent.strategy == tree.OneForOne {
			continue
		}
		for _, y := range x.parent.children[x.pos+1:] {
			for _, w := range y.workersInSubtree() {
				if w.life.Phase == tree.PhaseStopping {
					return false
				}
			}
		}
	}
	return true
}

// heal: no more faults. In a bounded number of steps, every permanent child of a
// supervisor that is neither failed nor stopped runs, and nothing is left to do.
func (w *walk) heal() {
	w.Helper()
	w.settleKept(func() bool { return false })
	for _, node := range slices.Sorted(maps.Keys(w.lost)) {
		if w.lost[node] {
			w.mustTry(tree.NodeLost{Node: node, Reason: "its lease has run out"})
		}
	}
	if _, err := w.step(tree.Nodes{Members: cluster(allNodes...)}); err != nil && !errors.Is(err, tree.ErrStale) {
		w.Fatalf("%v", err)
	}
	w.checkGroups()
	w.goOn()
	for _, c := range w.tree.Children() {
		if c.NotReady != "" {
			w.mustTry(tree.ChildEvent{Path: c.Path, Epoch: c.Epoch, Type: tree.EventStarted, Restarts: w.alone(c.Path)})
		}
	}
	if w.tree.nodes.failed {
		w.mustTry(tree.Start{Path: w.tree.Name(), By: "ann"})
	}
	bound := 10*len(w.tree.nodes.byPath) + 20
	if w.tree.updates.rollout.isProgressing() || len(w.tree.plans.planned) > 0 {
		bound += 20 * len(w.tree.nodes.byPath) // there, and back
	}
	for did := true; did; bound-- {
		w.allWell()
		if bound == 0 {
			w.Fatalf("the tree does not settle (P5): %+v", w.tree.Children())
		}
		did, _ = w.obey(allNodes)
		w.checkGroups()
	}
	w.refresh()
	for path, n := range w.tree.nodes.byPath {
		l := &n.life
		switch {
		case !n.isWorker():
		case (n.hasHeldStart() || w.tree.holdsBackMigration(n)) && w.tree.updates.rollout.isActive() && !w.tree.updates.rollout.isProgressing(): // until an operator resumes it
		case !l.isSettled():
			w.Fatalf("%s is left %s (P5)", path, l.Phase)
		case l.isStoppedByOperator() || n.parent.down != "":
		case n.spec.RestartType == tree.Permanent && l.Phase != tree.PhaseRunning && !overByWord(n):
			w.Fatalf("%s is permanent and left %s (P5)", path, l.Phase)
		}
		if moves := w.tree.updates.rollout.isProgressing(); n.watch != nil && moves && !n.isUpdateBlocked() || n.nextSpec != nil && moves && !n.isUpdateBlocked() {
			w.Fatalf("%s is left in a rollout that is %s", path, w.tree.updates.rollout.Phase)
		}
	}
}
