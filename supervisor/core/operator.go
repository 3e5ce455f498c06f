package core

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file handles the commands that start, stop, restart, move, reset and delete children.

// onStart starts the children at and below a path that do not run. A supervisor that had failed or was
// stopped starts as new, with empty restart windows. In a supervisor that runs, the stopped and failed
// children start.
func (is *inputs) onStart(in tree.Start) error {
	n, err := is.nodes.findStartable(in.Path)
	if err != nil {
		return err
	}
	cause := startCause(in.By)
	switch {
	case cause.Kind == tree.CauseRetry && (n.parent != nil || !is.nodes.failed):
		return tree.ErrStale // somebody has started or stopped the tree since
	case n.isWorker():
		is.startWorker(n, cause)
		return nil
	case n.parent == nil:
		is.nodes.failed = false
	}
	is.startSubtree(n, false, cause)
	return nil
}

// startSubtree starts the children at and below n that do not run. asNew says that a supervisor above
// starts as new. A retry (retry_after) does not start children that an operator stopped.
func (sv *supervision) startSubtree(n *node, asNew bool, cause tree.Cause) {
	if n.retired || cause.Kind == tree.CauseRetry && (n.down == tree.PhaseStopped || n.isWorker() && n.life.isStoppedByOperator()) {
		sv.joinStopsToBatch(n)
		return
	}
	if n.isWorker() {
		if asNew {
			n.clearRestartWindows()
			sv.retries.setRetry(n, nil)
			sv.changes.invalidateDigest(n)
		}
		phase := n.life.phaseAfterStop()
		switch starts := asNew || phase == tree.PhaseStopped || phase == tree.PhaseFailed || sv.retries.waitsForRetry(n); {
		case starts && n.life.Skipped:
			sv.keepSkipped(n, cause)
		case starts:
			sv.startWorker(n, cause)
		}
		return
	}
	if n.down != "" {
		n.clearRestartWindows()
		n.down, asNew = "", true
	}
	if asNew || cause.Kind == tree.CauseInitial {
		n.startedIn = sv.epoch
		sv.queue.unblockAll()
	}
	sv.changes.markChanged(n)
	for _, c := range n.withoutGaps(n.children) {
		sv.startSubtree(c, asNew, cause)
	}
}

func startCause(by string) tree.Cause {
	switch by {
	case "":
		return tree.Cause{Kind: tree.CauseInitial}
	case tree.RetryBy:
		return tree.Cause{Kind: tree.CauseRetry, Detail: string(newMessage("retry"))}
	}
	return operatorCause(by)
}

func (sv *supervision) startWorker(n *node, cause tree.Cause) {
	switch l := n.life; {
	case n.job != nil:
		sv.startJob(n, cause)
		return
	case cause.Kind == tree.CauseOperator && sv.retries.waitsForRetry(n): // the operator does not want to wait
	case l.Phase == tree.PhasePending, l.Phase == tree.PhaseStarting, l.Phase == tree.PhaseRunning, l.isRestarting():
		return // it runs, or is about to
	}
	if n.effectivePause() != nil {
		sv.postponeStart(n, cause)
		return
	}
	sv.startNextLife(n, startOptions{stay: true, reason: string(cause.Kind)})
	if cause.Kind != tree.CauseInitial || !sv.journal.recordFirstStartCompactly(n, tree.VerdictStart) {
		sv.journal.recordDecision(n, tree.VerdictStart, cause, newMessage("starts"))
	}
}

// onStop ends every life at and below the path. They stay stopped until a Start.
func (is *inputs) onStop(in tree.Stop) error {
	if n := is.nodes.byPath[in.Path]; n != nil && n.parent == nil && (n.life.Spared || n.life.Stranded) {
		is.compose.setSpared(n, false)
		is.journal.recordDecision(n, tree.VerdictStop, operatorCause(in.By), newMessage("stops"))
		return nil
	}
	n, err := is.nodes.findInSpec(in.Path)
	if err != nil {
		return err
	}
	if is.nodes.deleting {
		return refusalError("deleting", text(is.nodes.spec.Name))
	}
	if n.parent == nil {
		is.nodes.failed = false
	}
	is.stopSubtree(n, operatorCause(in.By))
	return nil
}

func (sv *supervision) stopSubtree(n *node, cause tree.Cause) {
	for _, x := range slices.Concat(n.workersInSubtree(), sv.nodes.leavingNodes()) {
		if x.isAtOrBelow(n.path) {
			sv.compose.setSpared(x, false)
		}
	}
	sv.stopNodes(n, cause)
}

// stopNodes stops n and everything below it until a Start.
func (sv *supervision) stopNodes(n *node, cause tree.Cause) {
	var stopped []*node
	n.walk(func(x *node) {
		if !x.isWorker() {
			x.down = tree.PhaseStopped
			sv.changes.markChanged(x)
			return
		}
		if x.life.phaseAfterStop() == tree.PhaseStopped {
			return
		}
		if x.life.isRestarting() || x.life.Phase == tree.PhaseStopping && x.life.Then == tree.PhasePaused {
			sv.setPhaseAfterStop(x, tree.PhaseStopped, startOptions{})
		} else {
			sv.stopLife(x, tree.PhaseStopped, startOptions{})
		}
		sv.journal.recordDecision(x, tree.VerdictStop, cause, newMessage("stops"))
		stopped = append(stopped, x)
	})
	sv.orderStops(stopped)
}

// onDelete stops the tree for good.
func (is *inputs) onDelete(in tree.Delete) error {
	is.nodes.failed, is.nodes.deleting = false, true
	is.stopAllLingering()
	is.stopSubtree(is.nodes.root, operatorCause(in.By))
	return nil
}

// onRestart restarts one worker (restart_child in OTP), or everything below a supervisor. With in.Group
// it also restarts the siblings that the strategy names. These restarts do not count.
func (is *inputs) onRestart(in tree.Restart) error {
	if n := is.nodes.byPath[in.Path]; n != nil && n.parent == nil && (n.life.Spared || n.life.Stranded) {
		return is.onStop(tree.Stop{Path: in.Path, By: in.By}) // the spec has no next run for it
	}
	n, err := is.nodes.findStartable(in.Path)
	if err != nil {
		return err
	}
	cause := tree.Cause{Kind: tree.CauseOperator, Path: in.Path, Detail: string(plainText(in.By))}
	if workers := is.workersToRestartInTurns(n, in); len(workers) > 0 {
		is.planRestarts(workers, cause)
		return nil
	}
	switch {
	case n.life.Phase == tree.PhaseScheduled:
		return refusalError("job.idle", text(n.path))
	case n.job.hasRunInProgress() && !n.life.mayHaveProcess():
		is.stopRun(n, tree.RunCancelled, cause)
	case n.job != nil:
		is.restartJob(n, startOptions{stay: true, reason: string(tree.CauseOperator)}, cause)
	case n.down != "" || n.isWorker() && !n.life.isActive() && n.life.isSettled():
		err = is.onStart(tree.Start{Path: in.Path, By: in.By})
	case n.isWorker():
		is.compose.interruptSpared(n)
		if !n.life.isRestarting() { // otherwise it already restarts, and its group waits for it
			is.startNextLife(n, startOptions{stay: true, reason: string(tree.CauseOperator)})
		}
		is.journal.recordDecision(n, tree.VerdictRestart, cause, newMessage("restarts"))
	default:
		is.restartSupervisor(n, startOptions{stay: true, reason: string(tree.CauseOperator)}, cause)
	}
	if err == nil && in.Group {
		is.restartSiblings(n)
	}
	return err
}

// workersToRestartInTurns returns the workers of a rolling restart of n, or nothing if the restart is not a rolling
// one. A rolling restart leaves out jobs, and workers that are stopped, finished or paused.
func (is *inputs) workersToRestartInTurns(n *node, in tree.Restart) []*node {
	if in.Group || in.AtOnce || !in.Rolling && !is.takesTurnsByDefault(n) {
		return nil
	}
	return slices.DeleteFunc(n.workersInSubtree(), func(w *node) bool {
		isIdle := !w.shouldServe() && w.life.Phase != tree.PhaseFailed && w.life.Kept == nil
		return w.job != nil || w.isUpdateBlocked() || is.extras.isExtra(w) || isIdle
	})
}

// takesTurnsByDefault reports whether an operator's restart or move of n handles its workers in turns.
func (is *inputs) takesTurnsByDefault(n *node) bool {
	if is.oldRulesLackTurns() {
		return false
	}
	return is.nodes.spec.HasServiceRules() && !n.isWorker() &&
		slices.ContainsFunc(n.workersInSubtree(), func(w *node) bool { return w.instanceParentPath() != "" })
}

// restartSiblings restarts the siblings that a crash of n would restart.
func (sv *supervision) restartSiblings(n *node) {
	for _, y := range n.groupSiblings() {
		sv.restartInGroup(y, false, startOptions{stay: true, reason: string(tree.CauseGroup)}, tree.Cause{Kind: tree.CauseGroup, Path: n.path})
	}
}

// groupSiblings returns the siblings that restart with n under the strategy of its supervisor.
func (n *node) groupSiblings() []*node {
	if n.parent == nil || n.job != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.listRestartGroup()), func(y *node) bool { return y == n })
}

// Siblings lists the siblings that a crash of a child would restart with it now.
func (t *Tree) Siblings(path string) (paths []string) {
	n := t.nodes.byPath[path]
	if n == nil {
		return nil
	}
	for _, y := range n.groupSiblings() {
		if y.isRunningOrDue() && y.spec.RestartType != tree.Temporary && y.effectivePause() == nil {
			paths = append(paths, y.path)
		}
	}
	return paths
}

// onMove moves a worker, or every worker below a supervisor, to another node.
func (is *inputs) onMove(in tree.Move) error {
	n, err := is.nodes.findBelowRunningSupervisors(in.Path)
	if err != nil {
		return err
	}
	if n.nearestPathPause() != nil { // a child may move off a paused node, but not while its path is paused
		return n.refuseIfPaused()
	}
	if n.home != "" || n.spec != nil && n.spec.EachNode {
		return refusalError("move.each", text(in.Path))
	}
	if n.job != nil {
		return is.moveJob(n, in)
	}
	all := n.workersInSubtree()
	if !slices.ContainsFunc(all, func(x *node) bool { return x.canMoveTo(in.To) }) {
		return refusalError("move.none", text(in.Path))
	}
	inTurns := !in.Group && is.takesTurnsByDefault(n)
	var waiting []*node
	for _, x := range all {
		switch {
		case !x.canMoveTo(in.To):
		case inTurns && x.life.isServing() && x.effectivePause() == nil:
			waiting = append(waiting, x)
		default:
			is.moveWorker(x, in.To, operatorCause(in.By))
		}
	}
	if len(waiting) > 0 {
		is.planMoves(waiting, in.To, operatorCause(in.By))
	}
	if in.Group {
		is.restartSiblings(n)
	}
	return nil
}

// canMoveTo reports whether the worker n can move to a node. "" means any node but its current one. A worker
// with volumes moves only with an Evict.
func (n *node) canMoveTo(to string) bool {
	isMovable := n.home == "" && n.job == nil && !n.hasVolumes()
	isThereAlready := to != "" && n.life.Node == to
	return isMovable && !isThereAlready && !n.life.isAtRest() && n.nearestPathPause() == nil
}

// moveWorker moves a worker to a node. "" means any node but its current one.
func (sv *supervision) moveWorker(n *node, to string, cause tree.Cause) {
	r := startOptions{reason: "move", only: to}
	if to == "" { // avoid must not be nil, or startNextLife would keep the target of an earlier Move
		r.avoid = slices.DeleteFunc([]string{cmp.Or(n.life.Node, n.life.Last)}, func(s string) bool { return s == "" })
	}
	if n.life.isRestarting() {
		sv.setPhaseAfterStop(n, tree.PhasePending, r)
	} else {
		sv.startNextLife(n, r)
	}
	sv.journal.recordDecision(n, tree.VerdictMove, cause, newMessage("moves"))
}
