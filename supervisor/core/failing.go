package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// An update answers for the workers that worked before it. This file records the others: those that are *failing* with the
// revision that a rollback would restore. left_behind.go lets the update go on without them, and accepted.go decides which
// revision that is.

// trials judges workers in an update: which were failing before it, and whose failure counts.
type trials struct {
	*basics
	named      *namedPools
	plans      *plans
	otherTrees *otherTrees
	startOrder *startOrder
	extras     *extraInstances
	updates    *updates
	compose    *composeProject
	pools      *pools
	waits      *deployWaits
}

// crashSeriesGap is the longest run between two crashes that belong to one series.
const crashSeriesGap = time.Minute

// recordFailing fills in next.Failing and next.Down. Call it before next replaces the rollout. base is the spec that the workers
// ran before.
func (tr *trials) recordFailing(next *rollout, base *tree.Spec) {
	if tr.oldRulesLackFailing() {
		tr.recordServed(next)
		return
	}
	outline := tr.pools.currentShape().Outline(*base)
	next.ListsFailing = true
	next.Failing = tr.listWorkers(func(n *node) bool { return tr.failsWith(outline, n) })
	next.Down = tr.listWorkers(func(n *node) bool {
		isDown := n.job == nil && !n.life.isServing() && !n.life.hasFinished()
		return tr.judgeWith(outline, n, isDown, tr.updates.rollout.listsAsDown(n))
	})
}

// listWorkers returns the sorted paths of the workers that pass a test. If all instances of a child pass it, the list has the
// child instead, which also covers instances that are added later.
func (tr *trials) listWorkers(test func(*node) bool) (paths []string) {
	tr.nodes.root.walk(func(child *node) {
		if child.instanceParentPath() != "" || !child.isWorker() && (child.spec == nil || !child.spec.Many()) {
			return
		}
		workers := slices.DeleteFunc(child.workersInSubtree(), func(n *node) bool { return tr.extras.isExtra(n) || n.life.isStoppedByOperator() })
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
func (tr *trials) failsWith(outline tree.Spec, n *node) bool {
	return tr.judgeWith(outline, n, tr.isFailing(n), tr.wasFailing(n))
}

// judgeWith returns what is observed now if the worker n has its program in an outline, or the one that it keeps. If it has another program by now, only
// what the current rollout has recorded can tell. The same holds while it tries a new secret or file for others: no rollback takes
// that change back, so a rollback that went on without n would spread it.
func (tr *trials) judgeWith(outline tree.Spec, n *node, observed, recorded bool) bool {
	triesForOthers := func() bool {
		return n.isOnTrial() && slices.ContainsFunc(tr.nodes.root.workersInSubtree(), (*node).waitsForUntriedChange)
	}
	hasItsProgram := func() bool { return tr.hasSameWorker(outline, n.pathInSpec(), n.spec) || tr.updates.keepsItsProgram(n) }
	if recorded != observed && (!hasItsProgram() || triesForOthers()) {
		return recorded
	}
	return observed
}

// wasFailing reports whether the worker n was failing before the current rollout.
func (tr *trials) wasFailing(n *node) bool {
	if tr.updates.oldRulesBeganRollout() {
		return tr.wasFailingByOldRules(n)
	}
	return tr.updates.rollout != nil && isListed(tr.updates.rollout.Failing, n)
}

// listsAsDown reports whether the worker n did not serve when the rollout began. r may be nil.
func (r *rollout) listsAsDown(n *node) bool { return r != nil && isListed(r.Down, n) }

// forgetIfRecovered is called before n gets its turn. If n works by then, the update answers for its child.
func (ur *updater) forgetIfRecovered(n *node) {
	r := ur.updates.rollout
	if r.Base != nil && ur.trials.wasFailing(n) && ur.nodes.isSteady(n) && !ur.trials.failsWith(ur.pools.currentShape().Outline(*r.Base), n) {
		r.Failing = slices.DeleteFunc(slices.Clone(r.Failing), func(path string) bool { return path == n.path || path == n.pathInSpec() })
	}
}

// isFailing reports whether there is evidence that the worker n does not work. One crash, a slow start and a lost node are no
// such evidence.
func (tr *trials) isFailing(n *node) bool {
	l := &n.life
	switch {
	case n.job != nil, l.isStoppedByOperator(), l.hasFinished(), tr.nodes.isSteady(n):
		return false
	case l.Phase == tree.PhaseFailed, n.heldStart() == heldFirstStart:
		return true
	case tr.compose.IsProject && tr.compose.FirstDeploy == firstDeployUnfinished && !tr.compose.hasWorked(n, 0):
		return true
	case l.Phase == tree.PhasePending && l.Last == "" && !l.Away && tr.at.Time >= l.Since+placementWait:
		return true // no node has ever had room for it
	}
	return tr.nodes.staysUnready(n) || tr.keepsFailing(n)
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
func (tr *trials) keepsFailing(n *node) bool {
	var failures int
	var runEnded time.Duration // the end of the run that followed the decision; 0 if it has not served yet
	if n.life.hasServed() {
		runEnded = tr.at.Time
	}
	for _, d := range slices.Backward(tr.journal.appendHistory(n, nil)) {
		if !slices.Contains([]tree.Verdict{tree.VerdictRestart, tree.VerdictMove, tree.VerdictUpdate}, d.Verdict) {
			continue
		}
		switch {
		case runEnded > d.Time+d.Delay+crashSeriesGap:
			return false
		case d.Verdict == tree.VerdictUpdate: // see leaveBehind
			return true
		case d.Cause.Kind == tree.CauseUpdate, d.Cause.Kind == tree.CauseRevert:
			return tr.wasFailing(n)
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
