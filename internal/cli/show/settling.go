package show

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// maxListedChildren limits the children that are listed as crashed, or as not running.
const maxListedChildren = 3

// restoredStartWait is how long the report of a rollback waits for workers that are still starting.
const restoredStartWait = 5 * time.Second

// settlingTree is what a Wait knows about one tree. Its times come from the clock of this process.
type settlingTree struct {
	*Wait
	began     time.Time
	tree      apitype.TreeStatus
	workers   map[string]apitype.ChildStatus // without stand-ins and scheduled jobs, which come and go
	lastNode  map[string]string              // where each worker last ran, according to the events
	lastEpoch map[string]tree.Epoch          // the last run of each worker, according to the events
	noticed   map[string]bool                // workers whose trouble was printed
	rollout   string                         // the state of the update that was printed last
	printedUp bool                           // the notice that all children are up was printed

	upSince time.Time              // zero while something is not up
	waited  bool                   // some child was not up at an earlier poll
	crashed time.Time              // when the last crash became known
	runs    map[string]*runHistory // by path

	servingSince map[namedRun]time.Time // of the named instances that serve
	awaitedPool  string                 // a named pool in which no instance has stayed up yet

	lastMigration string    // that the update waited for when it was last in progress
	revertedAt    time.Time // when a finished rollback was first seen

	hasExplainedMemory bool // a wait for memory was printed

	lastCrash    childFailure
	gaveUp       childFailure // the first crash after which a worker or its supervisor gave up
	failedUpdate childFailure // the failure that halted the update or rolled it back
}

// updateStatus records the tree's current status, and prints what has changed.
func (t *settlingTree) updateStatus(now apitype.TreeStatus) {
	t.printEstimate(now)
	t.printProgress(now)
	workers := make(map[string]apitype.ChildStatus)
	t.updateNamedPools(now)
	up, renewed := now.Status != "" && !isRolling(now.Rollout) && !isRolledBack(now.Rollout), false
	for _, ch := range now.Children {
		if ch.Supervisor || ch.Named || ch.StandIn || ch.Job != nil || waitsBehindCanary(now, ch) {
			continue
		}
		workers[ch.Path] = ch
		up = up && isSteady(ch)
		before := t.workers[ch.Path]
		renewed = renewed || ch.Status == tree.PhaseRunning && ch.Epoch != before.Epoch
		if h := t.runs[ch.Path]; h != nil && (ch.Epoch != before.Epoch || !isSteady(before)) {
			h.upSince = time.Now()
		}
	}
	t.tree, t.workers = now, workers
	switch {
	case !up:
		t.upSince, t.waited = time.Time{}, true
	case renewed || t.upSince.IsZero():
		t.upSince = time.Now()
	}
}

// waitsBehindCanary reports whether a child keeps the previous revision until an operator resumes the
// update. Its state then says nothing about the new revision.
func waitsBehindCanary(t apitype.TreeStatus, ch apitype.ChildStatus) bool {
	return isAtCanary(t.Rollout) && ch.Turn == tree.TurnWaits
}

// isUnready reports whether a child runs but fails its readiness check.
func isUnready(ch apitype.ChildStatus) bool {
	return ch.Status == tree.PhaseRunning && ch.NotReady != ""
}

// isUnconfirmed reports whether a child counts as running on a node that does not answer. A paused child does not matter,
// because a change leaves it alone, and its node may be off for maintenance.
func isUnconfirmed(ch apitype.ChildStatus) bool {
	return ch.Status == tree.PhaseRunning && ch.Unreachable && ch.Paused == nil
}

// restingPhases are the phases in which a child is not about to start or stop.
var restingPhases = []tree.Phase{tree.PhaseRunning, tree.PhaseFinished, tree.PhaseStopped, tree.PhaseFailed, tree.PhaseAway, tree.PhasePaused}

// isSteady reports whether a child is ready, or will stay as it is until somebody acts.
func isSteady(ch apitype.ChildStatus) bool {
	return !isUnready(ch) && !isUnconfirmed(ch) && slices.Contains(restingPhases, ch.Status)
}

// ShortStatus describes in a few words a worker that a command waits for.
func ShortStatus(ch apitype.ChildStatus) string {
	switch {
	case ch.Unreachable:
		return "its node " + ch.Node + " does not answer"
	case isUnready(ch):
		return "not ready"
	case ch.WaitsForMemory:
		return "waits for free memory on " + ch.Node
	}
	return string(ch.Status)
}

// recordEvent records where workers run, and why they fail.
func (t *settlingTree) recordEvent(e apitype.Event) {
	d := e.Decision
	if d == nil || tree.TreeName(e.Path) != t.tree.Name {
		return
	}
	if e.Node != "" {
		t.lastNode[e.Path] = e.Node
	}
	if d.Epoch != 0 {
		t.lastEpoch[e.Path] = d.Epoch
	}
	blamesWorker := strings.HasPrefix(d.Cause.Path, t.tree.Name+"/")
	if d.Verdict == tree.VerdictUpdate && e.Index >= t.Index && blamesWorker { // a rollback may follow a halt
		t.failedUpdate = childFailure{path: d.Cause.Path, node: t.lastNode[d.Cause.Path], cause: d.Cause.Detail, epoch: t.lastEpoch[d.Cause.Path]}
	}
	t.recordIfCrash(e)
	t.recordRun(e)
}

// recordIfCrash records an event if it is a crash. A crash from just before the change counts too,
// unless the change replaced that child: applying the same file again does not fix a crash loop.
func (t *settlingTree) recordIfCrash(e apitype.Event) {
	d, before := e.Decision, e.Index < t.Index
	ch, worker := t.workers[e.Path]
	if !worker || d == nil || !isCrash(d) {
		return
	}
	if before && (t.startedSinceChange(ch) || time.Since(e.At) > t.Stable+d.Delay) {
		return
	}
	t.crashed, t.lastCrash = time.Now(), childFailure{path: e.Path, node: t.lastNode[e.Path], cause: d.Cause.Detail}
	retriesLater := d.Before.Period > 0 && d.Before.Spent() && d.Delay > 0
	givesUp := d.Verdict == tree.VerdictEscalate || d.Verdict == tree.VerdictFail || retriesLater
	// An update judges its own children, and one that waits for its turn fails with the previous revision.
	if !before && ch.Turn == "" && t.gaveUp.path == "" && givesUp {
		t.gaveUp = t.lastCrash
	}
}

// isCrash reports whether a decision is about a worker that exited although it should run.
func isCrash(d *tree.Decision) bool {
	switch d.Verdict {
	case tree.VerdictEscalate, tree.VerdictFail:
		return true
	case tree.VerdictRestart, tree.VerdictMove:
		kinds := []tree.CauseKind{tree.CauseCrash, tree.CauseExit, tree.CauseOOM, tree.CauseUnhealthy}
		return d.After.Used > d.Before.Used || slices.Contains(kinds, d.Cause.Kind)
	}
	return false
}

func (t *settlingTree) startedSinceChange(ch apitype.ChildStatus) bool {
	return tree.Epoch(ch.Epoch).Index() >= t.Index
}

// hasChildWithStatus reports whether any child, other than a scheduled job, has this status.
func (t *settlingTree) hasChildWithStatus(status tree.Phase) bool {
	return slices.ContainsFunc(t.tree.Children, func(ch apitype.ChildStatus) bool { return ch.Job == nil && !ch.Named && ch.Status == status })
}

// hasStartingWorker reports whether a worker is not up yet. A worker that waits to restart after a crash does not count.
func (t *settlingTree) hasStartingWorker() bool {
	return slices.ContainsFunc(t.countInstances().down, func(ch apitype.ChildStatus) bool { return !isSteady(ch) && ch.Status != tree.PhaseBackoff })
}

// isStable reports whether all children have been up for long enough, or no running child is in doubt.
func (t *settlingTree) isStable() bool {
	for _, ch := range t.workers {
		if ch.Status == tree.PhaseRunning && (t.startedSinceChange(ch) || t.waited || !t.crashed.IsZero()) {
			return min(time.Since(t.upSince), time.Since(t.crashed)) >= t.Stable
		}
	}
	return true
}

// mayStillRollBack reports whether an update is halted, while a service that has served is still on trial. r may be nil.
func mayStillRollBack(r *apitype.Rollout) bool {
	return isHalted(r) && r.Migration == "" && r.Until != nil
}

// checkSettled reports whether the tree has settled, or returns the reason why it will not.
func (t *settlingTree) checkSettled(timedOut bool) (bool, error) {
	if err := t.permanentFailure(timedOut); err != nil {
		return false, err
	}
	up, stable, unrecovered := !t.upSince.IsZero() && t.awaitedPool == "", t.Stable, t.findUnrecovered(timedOut)
	if unrecovered != nil {
		stable = unrecovered.needs
	}
	switch {
	case mayStillRollBack(t.tree.Rollout):
		if timedOut {
			return false, t.updateError()
		}
	case up && t.tree.Status == tree.TreeDegraded && !isAtCanary(t.tree.Rollout) && (t.hasChildWithStatus(tree.PhasePaused) || t.hasChildWithStatus(tree.PhaseAway)):
		return false, fmt.Errorf("tree %s is degraded, because not all of its children can run:%s\n%s", t.tree.Name, Unsettled(t.tree), t.formatResult(""))
	case up && unrecovered == nil && (t.isStable() || timedOut && time.Since(t.crashed) >= t.Stable):
		return t.checkMigrations(timedOut)
	case timedOut:
		headline := fmt.Sprintf("timed out after %v waiting for tree %s", time.Since(t.began).Round(time.Second), t.tree.Name)
		if up {
			headline += fmt.Sprintf(" to run for %v without a crash", stable)
		}
		if unrecovered != nil {
			t.lastCrash = unrecovered.lastCrash
		}
		return false, t.timeoutError(headline)
	case up && !t.printedUp && t.Style.Person:
		t.printedUp = true
		fmt.Fprintf(t.W, "  %s is up; checking that nothing crashes for %v\n", Clean(t.tree.Name), stable)
	}
	return false, nil
}

// permanentFailure returns an error if waiting longer cannot help. An update that is in progress handles
// failures itself.
func (t *settlingTree) permanentFailure(timedOut bool) error {
	r := t.tree.Rollout
	isReverted := isRolledBack(r)
	if isReverted && t.revertedAt.IsZero() {
		t.revertedAt = time.Now()
	}
	hasWaitedForStarts := timedOut || !t.hasStartingWorker() || time.Since(t.revertedAt) > restoredStartWait
	switch {
	case mayStillRollBack(r):
		return nil
	case isHalted(r) && !r.Canary || isReverted && hasWaitedForStarts:
		return t.updateError()
	case (isRolling(r) || isReverted) && t.tree.Status != tree.TreeFailed:
		return nil
	case t.firstFailedPath() != "" || t.gaveUp.path != "":
		return t.gaveUpError()
	}
	return nil
}

// printSettled prints the verdict on a tree that has settled. The first few instances that are down get a row with the reason.
func (t *settlingTree) printSettled() {
	down, width := t.countInstances().down, pathColumnWidth(t.tree)
	for _, ch := range down[:min(len(down), maxListedChildren)] {
		printChildRow(t.W, ch, width, t.Style)
	}
	name, took := t.tree.Name, time.Since(t.began).Round(10*time.Millisecond)
	if r := t.tree.Rollout; isAtCanary(r) {
		fmt.Fprintf(t.W, "the canary of %s is up (after %v); the update is waiting, with %s left; %s\n",
			Clean(name), took, textutil.Count(r.Total-r.Done, "instance", "instances"), t.describeInstances())
		fmt.Fprintf(t.W, "  to continue:  %s\n  to roll back: %s\n", cmdline.Format("rollout resume", name), cmdline.Format("rollout revert", name))
		return
	}
	status := t.Style.colorize(colorOf(t.tree.Status), string(t.tree.Status))
	fmt.Fprintf(t.W, "tree %s is %s (after %v): %s%s\n", Clean(name), status, took, t.describeInstances(), describePausedChildren(t.tree))
}
