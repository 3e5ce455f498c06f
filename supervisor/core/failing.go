package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// An update answers for the workers that worked before it. This file records the others: those that are *failing* with the
// revision that a rollback would restore. left_behind.go lets the update go on without them, and accepted.go decides which
// revision that is.

// crashSeriesGap is the longest run between two crashes that belong to one series.
const crashSeriesGap = time.Minute

// recordFailing fills in next.Failing and next.Down. Call it before next replaces t.rollout. base is the spec that the workers
// ran before.
func (t *Tree) recordFailing(next *rollout, base *tree.Spec) {
	if t.oldRulesLackFailing() {
		t.recordServed(next)
		return
	}
	outline := t.currentShape().Outline(*base)
	next.ListsFailing = true
	next.Failing = t.listWorkers(func(n *node) bool { return t.failsWith(outline, n) })
	next.Down = t.listWorkers(func(n *node) bool {
		isDown := n.job == nil && !n.life.isServing() && !n.life.hasFinished()
		return t.judgeWith(outline, n, isDown, t.rollout.listsAsDown(n))
	})
}

// listWorkers returns the sorted paths of the workers that pass a test. If all instances of a child pass it, the list has the
// child instead, which also covers instances that are added later.
func (t *Tree) listWorkers(test func(*node) bool) (paths []string) {
	t.root.walk(func(child *node) {
		if child.instanceParentPath() != "" || !child.isWorker() && (child.spec == nil || !child.spec.Many()) {
			return
		}
		workers := slices.DeleteFunc(child.workersInSubtree(), func(n *node) bool { return t.isExtra(n) || n.life.isStoppedByOperator() })
		listed := slices.DeleteFunc(slices.Clone(workers), func(n *node) bool { return !test(n) })
		if len(listed) > 0 && len(listed) == len(workers) {
			listed = []*node{child}
		}
		for _, n := range listed {
			paths = append(paths, n.path)
		}
	})
	slices.Sort(paths)
	return paths
}

// isListed reports whether a result of listWorkers has the worker n.
func isListed(paths []string, n *node) bool {
	_, hasWorker := slices.BinarySearch(paths, n.path)
	_, hasChild := slices.BinarySearch(paths, n.pathInSpec())
	return hasWorker || hasChild
}

// failsWith reports whether the worker n fails with its program in an outline.
func (t *Tree) failsWith(outline tree.Spec, n *node) bool {
	return t.judgeWith(outline, n, t.isFailing(n), t.wasFailing(n))
}

// judgeWith returns what is observed now if the worker n has its program in an outline. If it has another program by now, only
// what the current rollout has recorded can tell. The same holds while it tries a new secret or file for others: no rollback takes
// that change back, so a rollback that went on without n would spread it.
func (t *Tree) judgeWith(outline tree.Spec, n *node, observed, recorded bool) bool {
	triesForOthers := func() bool {
		return n.isOnTrial() && slices.ContainsFunc(t.root.workersInSubtree(), (*node).waitsForUntriedChange)
	}
	if recorded != observed && (!t.hasSameWorker(outline, n.pathInSpec(), n.spec) || triesForOthers()) {
		return recorded
	}
	return observed
}

// wasFailing reports whether the worker n was failing before the current rollout.
func (t *Tree) wasFailing(n *node) bool {
	if t.oldRulesBeganRollout() {
		return t.wasFailingByOldRules(n)
	}
	return t.rollout != nil && isListed(t.rollout.Failing, n)
}

// listsAsDown reports whether the worker n did not serve when the rollout began. r may be nil.
func (r *rollout) listsAsDown(n *node) bool { return r != nil && isListed(r.Down, n) }

// forgetIfRecovered is called before n gets its turn. If n works by then, the update answers for its child.
func (t *Tree) forgetIfRecovered(n *node) {
	r := t.rollout
	if r.Base != nil && t.wasFailing(n) && t.isSteady(n) && !t.failsWith(t.currentShape().Outline(*r.Base), n) {
		r.Failing = slices.DeleteFunc(slices.Clone(r.Failing), func(path string) bool { return path == n.path || path == n.pathInSpec() })
	}
}

// isFailing reports whether there is evidence that the worker n does not work. One crash, a slow start and a lost node are no
// such evidence.
func (t *Tree) isFailing(n *node) bool {
	l := &n.life
	switch {
	case n.job != nil, l.isStoppedByOperator(), l.hasFinished(), t.isSteady(n):
		return false
	case l.Phase == tree.PhaseFailed, n.heldStart() == heldFirstStart:
		return true
	case t.compose.IsProject && t.compose.FirstDeploy == firstDeployUnfinished && !t.hasWorked(n, 0):
		return true
	case l.Phase == tree.PhasePending && l.Last == "" && !l.Away && t.at.Time >= l.Since+placementWait:
		return true // no node has ever had room for it
	}
	return t.staysUnready(n) || t.keepsFailing(n)
}

// staysUnready reports whether a process of the worker n has not been ready for too long, and n has not served since. A start may
// take until the Deadline of an update.
func (t *Tree) staysUnready(n *node) bool {
	if t.oldRulesLackFailing() {
		return false
	}
	switch l := &n.life; {
	case l.WasUnready || l.isServing() || !l.isStartingOrRunning() || !l.Spawned:
		return l.WasUnready
	case l.Phase == tree.PhaseRunning && (l.hasServed() || l.Last == ""):
		return t.at.Time >= l.Readiness.Since+tree.DefaultMinReady
	}
	_, policy := t.plannedPolicy(n, tree.CauseUpdate)
	return t.at.Time >= max(n.life.Since, n.life.NotBefore)+policy.Deadline
}

// isSteady reports whether the worker n has served for long enough to end all doubts about it.
func (t *Tree) isSteady(n *node) bool { return n.life.isServing() && t.at.Time >= t.steadyAt(n) }

// steadyAt returns when the worker n, which serves, becomes steady.
func (t *Tree) steadyAt(n *node) time.Duration {
	_, policy := t.plannedPolicy(n, tree.CauseUpdate)
	return n.life.servingSince() + max(policy.MinReady, tree.DefaultMinReady)
}

// hasServed reports whether the life is running, and is or has been ready.
func (l *life) hasServed() bool {
	return l.isServing() || l.Phase == tree.PhaseRunning && l.Readiness.Since > l.Since
}

// keepsFailing reports whether the history of n ends with two failures of its present program, or with a rollout that has
// not cured it. A long run ends such a series.
func (t *Tree) keepsFailing(n *node) bool {
	var failures int
	var runEnded time.Duration // the end of the run that followed the decision; 0 if it has not served yet
	if n.life.hasServed() {
		runEnded = t.at.Time
	}
	for _, d := range slices.Backward(t.appendHistory(n, nil)) {
		if !slices.Contains([]tree.Verdict{tree.VerdictRestart, tree.VerdictMove, tree.VerdictUpdate}, d.Verdict) {
			continue
		}
		switch {
		case runEnded > d.Time+d.Delay+crashSeriesGap:
			return false
		case d.Verdict == tree.VerdictUpdate: // see leaveBehind
			return true
		case d.Cause.Kind == tree.CauseUpdate, d.Cause.Kind == tree.CauseRevert:
			return t.wasFailing(n)
		case followsFailure(&d):
			failures += d.Times()
		}
		if failures > 1 {
			return true
		}
		runEnded = d.FirstTime()
	}
	return false
}

// followsFailure reports whether a restart is due to a failure of the worker or of its group. Some programs exit with code 0 by
// design, so that counts only beyond the restart limit.
func followsFailure(d *tree.Decision) bool {
	switch d.Cause.Kind {
	case tree.CauseCrash, tree.CauseOOM, tree.CauseUnhealthy, tree.CauseGroup, tree.CauseEscalation:
		return true
	}
	return d.Cause.Kind == tree.CauseExit && d.Before.Spent()
}
