package core

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about workers that a rollback does not run again. The usual one is a migration: a
// rollback does not restore the data, so the previous migration may refuse the newer schema, and the children that start
// after it would wait forever.
//
//   - A rollback skips a worker that had finished in the revision that it restores, even if its newer program has
//     failed or still runs. The worker gets the restored spec at once, and is finished.
//   - It does not skip a worker that was running in that revision, even if its newer program has exited normally.
//   - If neither is known, it skips a worker that has finished and has not been up since.
//
// A skipped worker stays finished when its group or supervisor starts again, and when a secret changes. It runs when an
// operator starts it by its own path, or when an Edit gives it another program.

// Skipped lists the workers that a rollback has skipped and that have not run since, in start order.
func (t *Tree) Skipped() (paths []string) {
	t.nodes.root.walk(func(n *node) {
		if n.life.Skipped {
			paths = append(paths, n.path)
		}
	})
	return paths
}

// hasFinished reports whether the worker has finished, or counts as finished because a rollback has skipped it.
func (l *life) hasFinished() bool { return l.Phase == tree.PhaseFinished || l.Skipped }

// pathInSpec returns the path of the worker n in the tree file, which all instances of a child share.
func (n *node) pathInSpec() string { return cmp.Or(n.instanceParentPath(), n.path) }

// canFinish reports whether n is a worker whose spec lets it finish.
func (n *node) canFinish() bool {
	return n.isWorker() && n.job == nil && (n.spec.RestartType != tree.Permanent || n.spec.Exits != nil)
}

// collectFinished returns Version.Finished for the current revision.
func (cp *composeProject) collectFinished() map[string]bool {
	finished, updatesSpec := make(map[string]bool), !cp.updates.rollout.onlySecretsChanged()
	for _, n := range cp.nodes.root.workersInSubtree() {
		path := n.pathInSpec()
		_, known := finished[path]
		switch {
		case !n.canFinish() && !n.life.hasFinished():
		case cp.hasPostponedSkip(n), cp.hasMigrated(n):
			finished[path] = true
		case updatesSpec && n.nextSpec != nil: // it has not run this revision
			finished[path] = false
		case n.life.hasFinished():
			finished[path] = finished[path] || !known
		case n.life.Phase == tree.PhaseRunning, updatesSpec && n.watch != nil:
			finished[path] = false
		}
	}
	if len(finished) == 0 {
		return nil
	}
	return finished
}

// restoredRevision returns the revision that a rollback restores. The result is empty if that revision is no longer
// kept, and nil if the rollback skips no workers. Call it before the rollback saves the current revision.
func (rv *revisions) restoredRevision(number int) *Version {
	if rv.oldRulesLackSkips() {
		return nil
	}
	if v := rv.findVersion(number); v != nil {
		return v
	}
	return &Version{}
}

// isSkippedByRollback reports whether a rollback to the revision restored skips n, which already has its spec from there.
func (cp *composeProject) isSkippedByRollback(n *node, restored *Version) bool {
	switch {
	case !n.isWorker(), n.job != nil, n.isNamed():
		return false
	case n.spec.Significant: // its supervisor would never end
		return false
	case n.life.Phase == tree.PhaseRunning && n.watch == nil && !cp.startOrder.mustFinish(n): // it has become a service
		return false
	}
	if finished, known := restored.Finished[n.pathInSpec()]; known {
		return finished
	}
	return n.canFinish() && (n.life.hasFinished() || cp.journal.hasFinishedSinceLastUp(n))
}

// hasFinishedSinceLastUp reports whether n's history has a life that finished, and no later life that came up.
func (jn *journal) hasFinishedSinceLastUp(n *node) bool {
	for _, d := range slices.Backward(jn.appendHistory(n, nil)) {
		if d.Verdict == tree.VerdictFinish || d.Verdict == tree.VerdictUp {
			return d.Verdict == tree.VerdictFinish
		}
	}
	return false
}

// skipFinished takes the workers that a rollback skips out of the edit.
func (e *edit) skipFinished(restored *Version) {
	e.addUnfinishedMigrations(restored)
	skipped := make(map[*node]bool)
	for _, c := range e.changed {
		if !e.compose.isSkippedByRollback(c.n, restored) {
			e.setSkipped(c.n, false)
			continue
		}
		if e.compose.postponeSkip(c.n) {
			continue
		}
		if l := &c.n.life; c.n == e.failed && c.stay && l.Phase == tree.PhasePending && l.Node != "" {
			e.reservations.reserveRestarts(c.n, l.Node, false) // the node may restart the child itself
		}
		skipped[c.n] = true
		e.skipWorker(c.n, c.n.life.isStoppedByOperator())
	}
	for _, n := range e.added {
		if e.compose.isSkippedByRollback(n, restored) {
			skipped[n] = true
			e.skipWorker(n, false)
		}
	}
	e.changed = slices.DeleteFunc(e.changed, func(c change) bool { return skipped[c.n] })
	e.added = slices.DeleteFunc(e.added, func(n *node) bool { return skipped[n] })
}

// addUnfinishedMigrations makes a rollback also skip the migrations that already have the restored program, and that
// the update was running again.
func (e *edit) addUnfinishedMigrations(restored *Version) {
	for _, n := range e.touched {
		isDue := e.compose.hasDeployRules() && e.startOrder.mustFinish(n) && n.watch != nil && n.shouldServe()
		isListed := func(c change) bool { return c.n == n }
		if isDue && e.compose.isSkippedByRollback(n, restored) && !slices.ContainsFunc(e.changed, isListed) {
			previous := former{n.spec.Program, n.spec.Placement, n.exclusive, e.revisionBefore}
			e.changed = append(e.changed, change{n: n, stay: true, previous: previous})
		}
	}
}

// skipWorker ends n's life and marks n as skipped. A worker that an operator has stopped stays stopped.
func (e *edit) skipWorker(n *node, isStopped bool) {
	then := tree.PhaseFinished
	if isStopped || e.staysStopped(n) || n.parent.down == tree.PhaseStopped {
		then = tree.PhaseStopped
	}
	n.watch = nil
	e.retries.setRetry(n, nil)
	e.startOrder.setHeldStart(n, "")
	e.stopLife(n, then, startOptions{})
	e.setSkipped(n, true)
	e.journal.recordDecision(n, tree.VerdictFinish, e.cause, newMessage("skipped", text(n.path)))
}

// reviewSkipped handles the skipped workers that an edit other than a rollback changes. Those that keep their program
// are taken out of the edit. The others stay skipped until they get their new program.
func (e *edit) reviewSkipped(wasFailed bool) {
	e.changed = slices.DeleteFunc(e.changed, func(c change) bool {
		return c.n.life.Skipped && !c.immediate && e.sameProgramExceptSecrets(c.previous.Program, c.n.spec.Program)
	})
	for _, c := range e.changed {
		waits := c.waited && e.onlyInstancesChange() || !c.n.life.isStoppedByOperator() && e.waitsForRollout(c.n)
		if c.immediate || wasFailed || !waits {
			e.setSkipped(c.n, false)
		}
	}
}

func (env *stepEnv) sameProgramExceptSecrets(before, after *tree.Program) bool {
	rest := *after
	rest.SecretVersion = before.SecretVersion
	return env.sameProgram(before, &rest)
}

func (sv *supervision) setSkipped(n *node, skipped bool) {
	if n.life.Skipped != skipped {
		n.life.Skipped = skipped
		sv.changes.markChanged(n)
	}
}

// keepSkipped leaves the skipped worker n finished, although its group or supervisor starts.
func (sv *supervision) keepSkipped(n *node, cause tree.Cause) {
	sv.stopLife(n, tree.PhaseFinished, startOptions{})
	sv.journal.recordDecision(n, tree.VerdictFinish, cause, newMessage("skipped.still", text(n.path)))
}
