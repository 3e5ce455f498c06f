package core

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
)

// findInSpec returns the node at a path that an operator named. It refuses a child that is leaving the
// tree.
func (t *Tree) findInSpec(path string) (*node, error) {
	n, err := t.findNode(path)
	if err == nil && (n.retired || n.parent == nil && n != t.root) {
		return nil, refusalError("leaving", text(path))
	}
	return n, err
}

// findBelowRunningSupervisors is like findInSpec, but also refuses if a supervisor above the child is
// down, or if the tree is being deleted.
func (t *Tree) findBelowRunningSupervisors(path string) (*node, error) {
	n, err := t.findInSpec(path)
	if err != nil {
		return nil, err
	}
	if t.deleting {
		return nil, refusalError("deleting", text(t.spec.Name))
	}
	for s := n.parent; s != nil; s = s.parent {
		if s.down != "" {
			return nil, refusalError("supervisor-down", text(s.path), text(s.down))
		}
	}
	return n, nil
}

// findStartable is like findBelowRunningSupervisors, but also refuses a paused child.
func (t *Tree) findStartable(path string) (*node, error) {
	n, err := t.findBelowRunningSupervisors(path)
	if err == nil {
		err = n.refuseIfPaused()
	}
	return n, err
}

// onStart starts the children at and below a path that do not run. A supervisor that had failed or was
// stopped starts as new, with empty restart windows. In a supervisor that runs, the stopped and failed
// children start.
func (t *Tree) onStart(in tree.Start) error {
	n, err := t.findStartable(in.Path)
	if err != nil {
		return err
	}
	cause := startCause(in.By)
	switch {
	case cause.Kind == tree.CauseRetry && (n.parent != nil || !t.failed):
		return tree.ErrStale // somebody has started or stopped the tree since
	case n.isWorker():
		t.startWorker(n, cause)
		return nil
	case n.parent == nil:
		t.failed = false
	}
	t.startSubtree(n, false, cause)
	return nil
}

// startSubtree starts the children at and below n that do not run. asNew says that a supervisor above
// starts as new. A retry (retry_after) does not start children that an operator stopped.
func (t *Tree) startSubtree(n *node, asNew bool, cause tree.Cause) {
	if n.retired || cause.Kind == tree.CauseRetry && (n.down == tree.PhaseStopped || n.isWorker() && n.life.isStoppedByOperator()) {
		t.joinStopsToBatch(n)
		return
	}
	if n.isWorker() {
		if asNew {
			n.clearRestartWindows()
			t.setRetry(n, nil)
			t.invalidateDigest(n)
		}
		phase := n.life.phaseAfterStop()
		switch starts := asNew || phase == tree.PhaseStopped || phase == tree.PhaseFailed || t.waitsForRetry(n); {
		case starts && n.life.Skipped:
			t.keepSkipped(n, cause)
		case starts:
			t.startWorker(n, cause)
		}
		return
	}
	if n.down != "" {
		n.clearRestartWindows()
		n.down, asNew = "", true
	}
	if asNew || cause.Kind == tree.CauseInitial {
		n.startedIn = t.epoch
		t.unblockAll()
	}
	t.markChanged(n)
	for _, c := range n.withoutGaps(n.children) {
		t.startSubtree(c, asNew, cause)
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

func (t *Tree) startWorker(n *node, cause tree.Cause) {
	switch l := n.life; {
	case n.job != nil:
		t.startJob(n, cause)
		return
	case cause.Kind == tree.CauseOperator && t.waitsForRetry(n): // the operator does not want to wait
	case l.Phase == tree.PhasePending, l.Phase == tree.PhaseStarting, l.Phase == tree.PhaseRunning, l.isRestarting():
		return // it runs, or is about to
	}
	if n.effectivePause() != nil {
		t.postponeStart(n, cause)
		return
	}
	t.startNextLife(n, startOptions{stay: true, reason: string(cause.Kind)})
	if cause.Kind != tree.CauseInitial || !t.recordFirstStartCompactly(n, tree.VerdictStart) {
		t.recordDecision(n, tree.VerdictStart, cause, newMessage("starts"))
	}
}

// onStop ends every life at and below the path. They stay stopped until a Start.
func (t *Tree) onStop(in tree.Stop) error {
	if n := t.byPath[in.Path]; n != nil && n.parent == nil && (n.life.Spared || n.life.Stranded) {
		t.setSpared(n, false)
		t.recordDecision(n, tree.VerdictStop, operatorCause(in.By), newMessage("stops"))
		return nil
	}
	n, err := t.findInSpec(in.Path)
	if err != nil {
		return err
	}
	if t.deleting {
		return refusalError("deleting", text(t.spec.Name))
	}
	if n.parent == nil {
		t.failed = false
	}
	t.stopSubtree(n, operatorCause(in.By))
	return nil
}

func (t *Tree) stopSubtree(n *node, cause tree.Cause) {
	for _, x := range slices.Concat(n.workersInSubtree(), t.leavingNodes()) {
		if x.isAtOrBelow(n.path) {
			t.setSpared(x, false)
		}
	}
	t.stopNodes(n, cause)
}

// stopNodes stops n and everything below it until a Start.
func (t *Tree) stopNodes(n *node, cause tree.Cause) {
	var stopped []*node
	n.walk(func(x *node) {
		if !x.isWorker() {
			x.down = tree.PhaseStopped
			t.markChanged(x)
			return
		}
		if x.life.phaseAfterStop() == tree.PhaseStopped {
			return
		}
		if x.life.isRestarting() || x.life.Phase == tree.PhaseStopping && x.life.Then == tree.PhasePaused {
			t.setPhaseAfterStop(x, tree.PhaseStopped, startOptions{})
		} else {
			t.stopLife(x, tree.PhaseStopped, startOptions{})
		}
		t.recordDecision(x, tree.VerdictStop, cause, newMessage("stops"))
		stopped = append(stopped, x)
	})
	t.orderStops(stopped)
}

// onDelete stops the tree for good.
func (t *Tree) onDelete(in tree.Delete) error {
	t.failed, t.deleting = false, true
	t.stopAllLingering()
	t.stopSubtree(t.root, operatorCause(in.By))
	return nil
}

// onRestart restarts one worker (restart_child in OTP), or everything below a supervisor. With in.Group
// it also restarts the siblings that the strategy names. These restarts do not count.
func (t *Tree) onRestart(in tree.Restart) error {
	if n := t.byPath[in.Path]; n != nil && n.parent == nil && (n.life.Spared || n.life.Stranded) {
		return t.onStop(tree.Stop{Path: in.Path, By: in.By}) // the spec has no next run for it
	}
	n, err := t.findStartable(in.Path)
	if err != nil {
		return err
	}
	cause := tree.Cause{Kind: tree.CauseOperator, Path: in.Path, Detail: string(plainText(in.By))}
	if workers := t.workersToRestartInTurns(n, in); len(workers) > 0 {
		t.planRestarts(workers, cause)
		return nil
	}
	switch {
	case n.life.Phase == tree.PhaseScheduled:
		return refusalError("job.idle", text(n.path))
	case n.job.hasRunInProgress() && !n.life.mayHaveProcess():
		t.stopRun(n, tree.RunCancelled, cause)
	case n.job != nil:
		t.restartJob(n, startOptions{stay: true, reason: string(tree.CauseOperator)}, cause)
	case n.down != "" || n.isWorker() && !n.life.isActive() && n.life.isSettled():
		err = t.onStart(tree.Start{Path: in.Path, By: in.By})
	case n.isWorker():
		t.interruptSpared(n)
		if !n.life.isRestarting() { // otherwise it already restarts, and its group waits for it
			t.startNextLife(n, startOptions{stay: true, reason: string(tree.CauseOperator)})
		}
		t.recordDecision(n, tree.VerdictRestart, cause, newMessage("restarts"))
	default:
		t.restartSupervisor(n, startOptions{stay: true, reason: string(tree.CauseOperator)}, cause)
	}
	if err == nil && in.Group {
		t.restartSiblings(n)
	}
	return err
}

// workersToRestartInTurns returns the workers of a rolling restart of n, or nothing if the restart is not a rolling
// one. A rolling restart leaves out jobs, and workers that are stopped, finished or paused.
func (t *Tree) workersToRestartInTurns(n *node, in tree.Restart) []*node {
	if in.Group || in.AtOnce || !in.Rolling && !t.takesTurnsByDefault(n) {
		return nil
	}
	return slices.DeleteFunc(n.workersInSubtree(), func(w *node) bool {
		isIdle := !w.shouldServe() && w.life.Phase != tree.PhaseFailed && w.life.Kept == nil
		return w.job != nil || w.isUpdateBlocked() || t.isExtra(w) || isIdle
	})
}

// takesTurnsByDefault reports whether an operator's restart or move of n handles its workers in turns.
func (t *Tree) takesTurnsByDefault(n *node) bool {
	if t.oldRulesLackTurns() {
		return false
	}
	return t.spec.HasServiceRules() && !n.isWorker() &&
		slices.ContainsFunc(n.workersInSubtree(), func(w *node) bool { return w.instanceParentPath() != "" })
}

// restartSiblings restarts the siblings that a crash of n would restart.
func (t *Tree) restartSiblings(n *node) {
	for _, y := range n.groupSiblings() {
		t.restartInGroup(y, false, startOptions{stay: true, reason: string(tree.CauseGroup)}, tree.Cause{Kind: tree.CauseGroup, Path: n.path})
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
	n := t.byPath[path]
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
func (t *Tree) onMove(in tree.Move) error {
	n, err := t.findBelowRunningSupervisors(in.Path)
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
		return t.moveJob(n, in)
	}
	all := n.workersInSubtree()
	if !slices.ContainsFunc(all, func(x *node) bool { return x.canMoveTo(in.To) }) {
		return refusalError("move.none", text(in.Path))
	}
	inTurns := !in.Group && t.takesTurnsByDefault(n)
	var waiting []*node
	for _, x := range all {
		switch {
		case !x.canMoveTo(in.To):
		case inTurns && x.life.isServing() && x.effectivePause() == nil:
			waiting = append(waiting, x)
		default:
			t.moveWorker(x, in.To, operatorCause(in.By))
		}
	}
	if len(waiting) > 0 {
		t.planMoves(waiting, in.To, operatorCause(in.By))
	}
	if in.Group {
		t.restartSiblings(n)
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
func (t *Tree) moveWorker(n *node, to string, cause tree.Cause) {
	r := startOptions{reason: "move", only: to}
	if to == "" { // avoid must not be nil, or startNextLife would keep the target of an earlier Move
		r.avoid = slices.DeleteFunc([]string{cmp.Or(n.life.Node, n.life.Last)}, func(s string) bool { return s == "" })
	}
	if n.life.isRestarting() {
		t.setPhaseAfterStop(n, tree.PhasePending, r)
	} else {
		t.startNextLife(n, r)
	}
	t.recordDecision(n, tree.VerdictMove, cause, newMessage("moves"))
}
