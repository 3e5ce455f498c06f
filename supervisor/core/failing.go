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

// recordFailing fills in next.Failing and next.Down. Call it before next replaces the rollout. base is the spec that the workers
// ran before.
func (dp *deploys) recordFailing(next *rollout, base *tree.Spec) {
	if dp.oldRulesLackFailing() {
		dp.recordServed(next)
		return
	}
	outline := dp.pools.currentShape().Outline(*base)
	next.ListsFailing = true
	next.Failing = dp.listWorkers(func(n *node) bool { return dp.failsWith(outline, n) })
	next.Down = dp.listWorkers(func(n *node) bool {
		isDown := n.job == nil && !n.life.isServing() && !n.life.hasFinished()
		return dp.judgeWith(outline, n, isDown, dp.updates.rollout.listsAsDown(n))
	})
}

// listWorkers returns the sorted paths of the workers that pass a test. If all instances of a child pass it, the list has the
// child instead, which also covers instances that are added later.
func (dp *deploys) listWorkers(test func(*node) bool) (paths []string) {
	dp.nodes.root.walk(func(child *node) {
		if child.instanceParentPath() != "" || !child.isWorker() && (child.spec == nil || !child.spec.Many()) {
			return
		}
		workers := slices.DeleteFunc(child.workersInSubtree(), func(n *node) bool { return dp.extras.isExtra(n) || n.life.isStoppedByOperator() })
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
func (dp *deploys) failsWith(outline tree.Spec, n *node) bool {
	return dp.judgeWith(outline, n, dp.isFailing(n), dp.wasFailing(n))
}

// judgeWith returns what is observed now if the worker n has its program in an outline, or the one that it keeps. If it has another program by now, only
// what the current rollout has recorded can tell. The same holds while it tries a new secret or file for others: no rollback takes
// that change back, so a rollback that went on without n would spread it.
func (dp *deploys) judgeWith(outline tree.Spec, n *node, observed, recorded bool) bool {
	triesForOthers := func() bool {
		return n.isOnTrial() && slices.ContainsFunc(dp.nodes.root.workersInSubtree(), (*node).waitsForUntriedChange)
	}
	hasItsProgram := func() bool { return dp.hasSameWorker(outline, n.pathInSpec(), n.spec) || dp.updates.keepsItsProgram(n) }
	if recorded != observed && (!hasItsProgram() || triesForOthers()) {
		return recorded
	}
	return observed
}

// wasFailing reports whether the worker n was failing before the current rollout.
func (dp *deploys) wasFailing(n *node) bool {
	if dp.updates.oldRulesBeganRollout() {
		return dp.wasFailingByOldRules(n)
	}
	return dp.updates.rollout != nil && isListed(dp.updates.rollout.Failing, n)
}

// listsAsDown reports whether the worker n did not serve when the rollout began. r may be nil.
func (r *rollout) listsAsDown(n *node) bool { return r != nil && isListed(r.Down, n) }

// forgetIfRecovered is called before n gets its turn. If n works by then, the update answers for its child.
func (ur *updater) forgetIfRecovered(n *node) {
	r := ur.updates.rollout
	if r.Base != nil && ur.wasFailing(n) && ur.nodes.isSteady(n) && !ur.failsWith(ur.pools.currentShape().Outline(*r.Base), n) {
		r.Failing = slices.DeleteFunc(slices.Clone(r.Failing), func(path string) bool { return path == n.path || path == n.pathInSpec() })
	}
}

// isFailing reports whether there is evidence that the worker n does not work. One crash, a slow start and a lost node are no
// such evidence.
func (dp *deploys) isFailing(n *node) bool {
	l := &n.life
	switch {
	case n.job != nil, l.isStoppedByOperator(), l.hasFinished(), dp.nodes.isSteady(n):
		return false
	case l.Phase == tree.PhaseFailed, n.heldStart() == heldFirstStart:
		return true
	case dp.compose.IsProject && dp.compose.FirstDeploy == firstDeployUnfinished && !dp.compose.hasWorked(n, 0):
		return true
	case l.Phase == tree.PhasePending && l.Last == "" && !l.Away && dp.at.Time >= l.Since+placementWait:
		return true // no node has ever had room for it
	}
	return dp.nodes.staysUnready(n) || dp.keepsFailing(n)
}

// staysUnready reports whether a process of the worker n has not been ready for too long, and n has not served since. A start may
// take until the Deadline of an update.
func (ni *nodeIndex) staysUnready(n *node) bool {
	if ni.oldRulesLackFailing() {
		return false
	}
	switch l := &n.life; {
	case l.WasUnready || l.isServing() || !l.isStartingOrRunning() || !l.Spawned:
		return l.WasUnready
	case l.Phase == tree.PhaseRunning && (l.hasServed() || l.Last == ""):
		return ni.at.Time >= l.Readiness.Since+tree.DefaultMinReady
	}
	_, policy := ni.plannedPolicy(n, tree.CauseUpdate)
	return ni.at.Time >= max(n.life.Since, n.life.NotBefore)+policy.Deadline
}

// isSteady reports whether the worker n has served for long enough to end all doubts about it.
func (ni *nodeIndex) isSteady(n *node) bool {
	return n.life.isServing() && ni.at.Time >= ni.steadyAt(n)
}

// steadyAt returns when the worker n, which serves, becomes steady.
func (ni *nodeIndex) steadyAt(n *node) time.Duration {
	_, policy := ni.plannedPolicy(n, tree.CauseUpdate)
	return n.life.servingSince() + max(policy.MinReady, tree.DefaultMinReady)
}

// hasServed reports whether the life is running, and is or has been ready.
func (l *life) hasServed() bool {
	return l.isServing() || l.Phase == tree.PhaseRunning && l.Readiness.Since > l.Since
}

// keepsFailing reports whether the history of n ends with two failures of its present program, or with a rollout that has
// not cured it. A long run ends such a series.
func (dp *deploys) keepsFailing(n *node) bool {
	var failures int
	var runEnded time.Duration // the end of the run that followed the decision; 0 if it has not served yet
	if n.life.hasServed() {
		runEnded = dp.at.Time
	}
	for _, d := range slices.Backward(dp.journal.appendHistory(n, nil)) {
		if !slices.Contains([]tree.Verdict{tree.VerdictRestart, tree.VerdictMove, tree.VerdictUpdate}, d.Verdict) {
			continue
		}
		switch {
		case runEnded > d.Time+d.Delay+crashSeriesGap:
			return false
		case d.Verdict == tree.VerdictUpdate: // see leaveBehind
			return true
		case d.Cause.Kind == tree.CauseUpdate, d.Cause.Kind == tree.CauseRevert:
			return dp.wasFailing(n)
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
