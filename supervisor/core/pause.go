package core

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about the pause of a path: a worker, a supervisor or the tree. It lasts from a Pause to
// the Resume. During the pause:
//
//   - Processes below the path keep running. No life starts or moves there, no restart is counted, and
//     no supervisor there gives up. If a life ends, because its process exits or its node or lease is
//     lost, the child waits for the resume. Final ends stay final: a transient child that exited
//     normally is finished, a temporary child that ended is not restarted, and the exit requests finish
//     and fail apply. An exit request to move applies on resume. An exit request to escalate is treated
//     as an ordinary end. A running child that asks to be moved stays.
//   - No health check ends a life (Order.Paused). After the resume, each check has its whole time again.
//   - A start that was ordered and is not confirmed yet continues, since the node may already have
//     carried it out. A start that waits for its back-off, its update or a node is cancelled. Stops that
//     are under way continue, but the starts that were to follow them wait.
//   - Group restarts from outside skip the path: its children neither stop nor start with their
//     siblings, and nobody waits for them. A child that would have started again with the group, such as
//     a finished transient child, starts on resume. If a supervisor above gives up or is stopped,
//     everything at and below the path ends too. If that supervisor starts again, the paused children
//     start on resume.
//   - Stop, Delete, Reset and another Pause below the path are allowed. Start, Restart and Move at or
//     below the path are refused, since they start lives. On a supervisor above, they skip the path.
//     Drain leaves the paused processes where they are.
//   - An Edit is allowed. A child that it changes keeps its previous spec until its life ends or the
//     path is resumed. On resume it starts with the new spec, even if it had ended for good before or
//     after the Edit. New children start on resume too. A child that the Edit removes stops and leaves.
//     A rollout does not update paused children, and continues on resume.
//   - If a significant child ends for good, its supervisor ends on resume, provided that auto_shutdown
//     still calls for it then. A paused tree does not restart with the trees that it comes after. While
//     children of the tree wait for the resume, it is not up for trees that come after it.
//   - on_exhausted: a failed tree whose root is paused does not start again before the resume.
//   - Exclusive lives end and are fenced as always, but no new life follows before the resume (P13). If
//     a node is lost and its lease may still be valid, it keeps its exclusive lives, and continues to
//     run them when it is back.
//   - No restarts are delegated to nodes (LocalBudget). A disconnected node learns of the pause late.
//     Until then it may make the restarts that were delegated earlier. They are counted when it reports
//     them, and reserved if the child has left the node in the meantime. Points 3 and 4 in disconnected.go
//     still hold: the log treats the end of a paused life as an end after which it does not restart the
//     child on the same node.
//
// A Resume starts the children that should run, in start order, with one decision each. These starts do
// not count as restarts. Each child gets its previous node if that still fits. If the life of a child
// ended during the pause, the siblings that the strategy names restart too, once per supervisor, as
// after the loss of a node. A child that an Edit changed starts with its new spec. Children on a node
// that is being drained leave it. Pauses further below the path remain.

// resumeCommand returns the command that ends a pause.
func resumeCommand(p *tree.PauseStatus) string {
	if p.Node != "" {
		return "selfware-node resume-node " + p.Node
	}
	return "selfware-node resume " + p.Path
}

// effectivePause returns the pause that applies to n, or nil. That is the nearest pause at or above n's
// path, or else the pause of n's node.
func (n *node) effectivePause() *tree.PauseStatus {
	if p := n.nearestPathPause(); p != nil {
		return p
	}
	return n.life.Bound
}

func (n *node) nearestPathPause() *tree.PauseStatus {
	for x := n; x != nil; x = x.parent {
		if x.pause != nil {
			return x.pause
		}
	}
	return nil
}

// refuseIfPaused refuses a command that would start lives where a pause forbids it.
func (n *node) refuseIfPaused() error {
	if p := n.effectivePause(); p != nil {
		return refusalError("paused.start", p.Text(), text(resumeCommand(p)))
	}
	return nil
}

func (is *inputs) onPause(in tree.Pause) error {
	n, err := is.nodes.findInSpec(in.Path)
	if err != nil {
		return err
	}
	if err := is.nodes.validateOperatorChange(in.Why); err != nil {
		return err
	}
	if n.pause != nil {
		return refusalError("paused.already", n.pause.Text())
	}
	already := n.effectivePause() != nil
	n.pause = &tree.PauseStatus{Path: n.path, By: in.By, Why: in.Why, Since: is.at.Time}
	cause := tree.Cause{Kind: tree.CauseOperator, Path: n.path, Detail: string(describeRequester(in.By, in.Why))}
	is.journal.recordDecision(n, tree.VerdictPause, cause, newMessage("pauses"))
	n.walk(func(x *node) {
		is.changes.markChanged(x)
		if x.isWorker() && !already {
			is.cancelPendingStart(x, cause)
		}
	})
	return nil
}

// cancelPendingStart cancels a start of x that is not under way yet. A start that the node may already
// have carried out continues.
func (is *inputs) cancelPendingStart(x *node, cause tree.Cause) {
	switch l := x.life; {
	case l.Kept != nil:
		is.setWaitingPhase(x, l)
		return
	case l.Phase == tree.PhasePending, l.Phase == tree.PhaseStarting && !l.Released:
		is.waitForResume(x, l.Owed)
	case l.Phase == tree.PhaseStarting && !l.Spawned && l.NotBefore > is.at.Time:
		is.stopLife(x, tree.PhasePaused, startOptions{})
	case l.isRestarting():
		is.setPhaseAfterStop(x, tree.PhasePaused, startOptions{stay: l.Stay, only: l.Only, avoid: l.Avoid, reason: l.Start})
	default:
		return
	}
	is.journal.recordDecision(x, tree.VerdictWait, cause, newMessage("suspended"))
}

// waitForResume makes n, which has no process, wait for the resume. endedInPause says that its last life
// ended during the pause; its group then restarts with it on resume.
func (sv *supervision) waitForResume(n *node, endedInPause bool) {
	sv.setIdlePhase(n, tree.PhasePaused)
	l := n.life
	l.Owed = endedInPause
	sv.setLife(n, l)
}

// onEndWhilePaused handles the end of a life during a pause, if another life must follow. That life
// starts on resume, and does not count as a restart. The node may not know of the pause and may restart
// the child itself, so the delegated restarts are reserved. If restartDue is false, the child has ended
// for good, and starts again only because it has a new spec.
func (is *inputs) onEndWhilePaused(n *node, ev tree.ChildEvent, cause tree.Cause, requested tree.Verdict, restartDue bool) {
	host := n.life.Node
	if restartDue && !ev.Ordered {
		is.reservations.reserveRestarts(n, host, false)
	}
	if l := n.life; requested == tree.VerdictMove {
		l.Avoid = []string{host}
		is.setLife(n, l)
	}
	is.recordWaitForResume(n, host, restartDue, cause, newMessage("ended-on"))
}

// recordWaitForResume makes n, whose life is over, wait for the resume, and records why.
func (sv *supervision) recordWaitForResume(n *node, host string, endedInPause bool, cause tree.Cause, what text) {
	sv.waitForResume(n, endedInPause)
	sv.journal.recordDecisionOn(n, host, tree.VerdictWait, cause, newMessage("awaits-resume", what, n.effectivePause().Text()))
}

// onLostWhilePaused handles a paused life that was lost with its node or its lease.
func (sv *supervision) onLostWhilePaused(n *node, cause tree.Cause) {
	if n.job != nil {
		sv.onRunLost(n, cause)
		return
	}
	host, owed := n.life.Node, n.spec.RestartType != tree.Temporary
	if owed || sv.updates.hasPostponedSpec(n) {
		sv.recordWaitForResume(n, host, owed, cause, newMessage("lost"))
		return
	}
	sv.setIdlePhase(n, tree.PhaseFailed)
	sv.journal.recordDecisionOn(n, host, tree.VerdictFail, cause, newMessage("lost.temporary"))
}

// postponeStart delays a start of n until the resume. The start comes from an operator, an Edit, or a
// supervisor above that starts.
func (sv *supervision) postponeStart(n *node, cause tree.Cause) {
	switch l := n.life; {
	case n.job != nil:
		sv.startJob(n, cause)
		return
	case l.Phase == tree.PhasePaused, l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused:
		return
	case l.Phase == tree.PhaseStopping:
		sv.stopLife(n, tree.PhasePaused, startOptions{})
	default:
		sv.waitForResume(n, false)
	}
	sv.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("postponed", n.effectivePause().Text()))
}

// skipPausedInRestart handles the paused child y when its group restarts, or a supervisor above starts
// again. Running workers keep running, and workers that would have started again with the others start
// on resume.
func (sv *supervision) skipPausedInRestart(y *node, parentRestarts bool, cause tree.Cause) {
	stays := (y.spec.RestartType == tree.Temporary || y.hasGivenUp()) && !parentRestarts
	switch {
	case y.isWorker():
		l := y.life
		over := l.phaseAfterStop()
		if !stays && !l.Skipped && (over == tree.PhaseFinished || over == tree.PhaseFailed && parentRestarts) {
			sv.postponeStart(y, cause)
		}
	case y.down != "" && y.down != tree.PhaseStopped && !stays:
		y.down = ""
		sv.changes.markChanged(y)
		for _, c := range y.withoutGaps(y.children) {
			sv.skipPausedInRestart(c, true, cause)
		}
	}
	sv.joinStopsToBatch(y)
}

// keepSpecUntilResume lets a paused child that an Edit changed keep its previous spec until the resume.
// A child without a process gets the new spec at once, and starts on resume even if it had ended for
// good.
func (ur *updater) keepSpecUntilResume(n *node, was former, cause tree.Cause) {
	if !n.life.isActive() {
		ur.postponeStart(n, cause)
		return
	}
	n.keepPreviousSpec(was)
	n.watch = nil // if it was being updated by a rollout, it needs another update
	ur.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("keeps.paused", n.effectivePause().Text()))
}

// hasPostponedSpec reports whether n still has its previous spec because of a pause.
func (up *updates) hasPostponedSpec(n *node) bool {
	return n.nextSpec != nil && n.parent != nil && !up.isInRollout(n)
}

// applyPostponedSpec gives n the new spec that a pause has delayed. It reports whether there was such a
// spec, and whether n's node also fits the new spec.
func (up *updates) applyPostponedSpec(n *node) (changed, fits bool) {
	if !up.hasPostponedSpec(n) {
		return false, true
	}
	fits = up.keepsNodeInUpdate(n, n.nextSpec)
	n.takeNextSpec()
	up.changes.markChanged(n)
	return true, fits
}

func (is *inputs) onResume(in tree.Resume) error {
	n, err := is.nodes.findInSpec(in.Path)
	if err != nil {
		return err
	}
	if err := is.nodes.validateOperatorChange(in.Why); err != nil {
		return err
	}
	p := n.effectivePause()
	switch {
	case p == nil:
		return refusalError("paused.not", text(n.path))
	case n.pause == nil:
		return refusalError("paused.above", p.Text())
	}
	n.pause = nil
	cause := tree.Cause{Kind: tree.CauseResume, Path: n.path, Detail: string(describeRequester(in.By, in.Why))}
	is.journal.recordDecision(n, tree.VerdictResume, cause, n.describeResume(is.at.Time, p))
	n.walk(func(x *node) { is.changes.markChanged(x) })
	is.resumeWorkers(n.workersInSubtree(), cause, in.Draining)
	return nil
}

func (n *node) describeResume(now time.Duration, was *tree.PauseStatus) text {
	after := durationText(now - was.Since)
	if p := n.effectivePause(); p != nil {
		return newMessage("resumes", after, p.Text())
	}
	var still []string
	n.walk(func(x *node) {
		if x.pause != nil {
			still = append(still, x.path)
		}
	})
	return newMessage("resumes", after, "", text(strings.Join(still, ", ")))
}

// resumption is the state of a Resume while it is being carried out.
type resumption struct {
	*inputs
	cause    tree.Cause
	resumed  map[*node]bool // workers to which no pause applies any more
	draining []string
}

// resumeWorkers starts the workers that waited for the end of a pause, unless another pause applies to
// them.
func (is *inputs) resumeWorkers(workers []*node, cause tree.Cause, draining []string) {
	w := resumption{inputs: is, cause: cause, resumed: make(map[*node]bool), draining: draining}
	workers = slices.DeleteFunc(workers, func(n *node) bool { return n.effectivePause() != nil })
	for _, n := range workers {
		w.resumed[n] = true
		if n.life.isActive() {
			is.otherTrees.markStarted() // otherwise restartWithDependency would skip the tree again
		}
	}
	w.startWorkers(workers)
}

func (w *resumption) startWorkers(workers []*node) {
	for _, n := range workers {
		w.applyPostponedShutdown(n)
	}
	var owed, rest, ending []*node
	for _, n := range workers {
		changed, fits := w.updates.applyPostponedSpec(n)
		switch l := n.life; {
		case changed:
			w.startNextLife(n, startOptions{stay: fits, reason: string(tree.CauseUpdate)})
			w.journal.recordDecision(n, tree.VerdictRestart, w.cause, newMessage("changed.paused"))
		case l.Kept != nil:
			w.setWaitingPhase(n, l)
		case l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused:
			ending = append(ending, n)
		case l.Phase == tree.PhasePaused && l.Owed:
			owed = append(owed, n)
		case l.Phase == tree.PhasePaused:
			rest = append(rest, n)
		}
	}
	w.restartGroups(owed)
	for _, n := range ending {
		if l := n.life; l.Phase == tree.PhaseStopping && l.Then == tree.PhasePaused { // no group has restarted it
			w.setPhaseAfterStop(n, tree.PhasePending, startOptions{stay: l.Stay, only: l.Only, avoid: l.Avoid, reason: string(tree.CauseResume)})
			w.journal.recordDecision(n, tree.VerdictStart, w.cause, newMessage("starts.resumed"))
		}
	}
	for _, n := range rest {
		w.startPaused(n)
	}
	for _, host := range w.draining {
		w.moveOffDrainingNode(host)
	}
}

// applyPostponedShutdown ends n's supervisor if it would have ended with n but for the pause.
func (w *resumption) applyPostponedShutdown(n *node) {
	if !n.life.Unheeded {
		return
	}
	l := n.life
	l.Unheeded = false
	w.setLife(n, l)
	if n.parent.down == "" && n.triggersAutoShutdown() {
		w.shutDownParent(n, w.cause, newMessage("ended.paused"))
	}
}

// startPaused starts a child that waits for the resume, unless its group has already restarted it.
func (w *resumption) startPaused(n *node) {
	if l := n.life; l.Phase == tree.PhasePaused {
		w.startNextLife(n, startOptions{only: l.Only, avoid: l.Avoid, reason: string(tree.CauseResume)})
		w.journal.recordDecision(n, tree.VerdictStart, w.cause, newMessage("starts.resumed"))
	}
}

// restartGroups starts the children whose life ended during the pause. Each supervisor applies its
// strategy once, as after the loss of a node.
func (w *resumption) restartGroups(endedInPause []*node) {
	among, of := make(map[*node]bool), make(map[*node][]*node)
	for _, n := range endedInPause {
		among[n] = true
		of[n.parent] = append(of[n.parent], n)
	}
	for _, s := range slices.SortedFunc(maps.Keys(of), compareStartOrder) {
		members := of[s]
		cause := tree.Cause{Kind: tree.CauseGroup, Path: members[0].path}
		if s.strategy.Ordered() {
			members = members[0].listRestartGroup()
		}
		for _, y := range members {
			switch {
			case among[y]:
				w.startPaused(y)
			case !w.isRenewedInThisStep(y):
				w.restartInGroup(y, false, startOptions{stay: true, reason: string(tree.CauseGroup)}, cause)
			}
		}
	}
}

// moveOffDrainingNode moves the children that the pause kept on a node that is being drained.
func (w *resumption) moveOffDrainingNode(host string) {
	r := startOptions{reason: string(tree.CauseDrain)}
	var leaving []*node
	for _, n := range w.hosts.workersOnHost(host) {
		switch l := n.life; {
		case !w.resumed[n], w.waitsForEvict(n, false):
		case l.Phase == tree.PhaseStopping:
			l.Stay = false
			w.setLife(n, l)
		case w.isRenewedInThisStep(n):
			w.startNextLife(n, r)
		default:
			leaving = append(leaving, n)
		}
	}
	cause := tree.Cause{Kind: tree.CauseDrain, Path: host, Detail: string(newMessage("draining"))}
	w.planDrain(leaving, cause)
}
