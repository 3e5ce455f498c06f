package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file applies the strategies and restart limits: it restarts, starts and stops groups, and escalates.

// handleFailure handles the failure of a child. Within the restart limit, it counts a restart, and
// restarts the group or moves the child. Beyond the limit, the supervisor gives up, unless the child has
// on_exhausted.
//
// If n is a worker, its old life has already ended. If n is a supervisor, its workers may still run.
// elsewhere says that the next life must start on another node.
func (sv *supervision) handleFailure(n *node, cause tree.Cause, elsewhere bool) {
	before := sv.reservations.pruneWindow(n)
	if sv.retries.continuesRetries(n, n.longestRetryDelay()) || before.Spent() {
		if why := n.blameLostNode(&sv.stepEnv, before); why != "" {
			sv.restartWhenAllowed(n, cause, before, elsewhere, why)
		} else {
			sv.applyOnExhausted(n, cause, before, elsewhere)
		}
		return
	}
	insertSorted(n.mutableWindow(), sv.at.Time)
	n.countRestartInTally()
	sv.restartAfterDelay(n, cause, before, n.parent.policy.Backoff.Duration(before.Used), elsewhere, "")
}

// restartAfterDelay restarts n and its group after a delay, or moves n. before is n's restart window
// before the failure. If the restart is not counted, uncountedReason says why. The pace may shorten the delay.
func (sv *supervision) restartAfterDelay(n *node, cause tree.Cause, before tree.Budget, delay time.Duration, elsewhere bool, uncountedReason text) {
	delay, why := sv.rateLimitDelay(n, delay)
	sv.restartAfterExactDelay(n, cause, before, delay, elsewhere, cmp.Or(uncountedReason, why))
}

// restartAfterExactDelay is like restartAfterDelay, but leaves the delay as it is. why explains it, and may be empty.
func (sv *supervision) restartAfterExactDelay(n *node, cause tree.Cause, before tree.Budget, delay time.Duration, elsewhere bool, why text) {
	d := tree.Decision{
		Stamp: sv.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: sv.epoch, Node: n.life.Node,
		Cause: cause, Before: before, After: n.restartBudget(), Delay: delay,
	}
	elsewhere = elsewhere && n.home == "" // an each_node instance cannot move
	r := startOptions{stay: true, reason: string(tree.CauseCrash)}
	if cause.Kind == tree.CauseShutdown {
		r.reason = string(tree.CauseShutdown)
	}
	if d.Delay > 0 {
		r.notBefore = sv.at.Time + d.Delay
	}
	if n.isWorker() && n.life.Node != "" && (n.countCrashOnNode(before) || elsewhere) && sv.nowhere == nil {
		d.Verdict = tree.VerdictMove
		r.stay, r.avoid, r.reason = false, []string{n.life.Node}, "move"
	}
	r.reason = n.startReason(cause, r.reason)
	d.Sentence = string(describeRestartOrMove(n, &d, elsewhere, why))
	sv.journal.storeDecision(n, d)
	sv.restartGroup(n, r)
}

// describeRestartOrMove returns the message for the restart or move of n. It runs for each failure, so
// the message leaves out what the fields of d already say.
func describeRestartOrMove(n *node, d *tree.Decision, elsewhere bool, delayReason text) text {
	with := text("")
	if n.hasSiblings() {
		switch n.parent.strategy {
		case tree.OneForAll:
			with = newMessage("with.all")
		case tree.RestForOne:
			with = newMessage("with.later")
		}
	}
	switch {
	case d.Verdict != tree.VerdictMove:
		return newMessage("restart", with, delayReason)
	case elsewhere:
		return newMessage("move", with, delayReason)
	}
	return newMessage("move-after", with, delayReason, numberText(n.spec.MoveAfter))
}

// pruneWindow drops the restarts that are older than the period, and returns the state of n's window.
// The boundary is inclusive: a restart that is exactly one period old still counts
// (supervisor:in_period/2 in OTP).
func (rs *reservations) pruneWindow(n *node) tree.Budget {
	from := rs.at.Time - n.parent.policy.MaxSeconds
	charges := n.mutableWindow()
	i := 0
	for i < len(*charges) && (*charges)[i] < from {
		i++
	}
	*charges = slices.Delete(*charges, 0, i)
	rs.dropExpiredReservations(n)
	return n.restartBudget()
}

// restartBudget returns n's restart limit and how much of it is used, as of the last pruneWindow. The
// root has no limit, and gets the zero value.
func (n *node) restartBudget() tree.Budget {
	if n.parent == nil || n.spec == nil {
		return tree.Budget{}
	}
	b := tree.Budget{Used: len(n.restartWindow()), Max: n.parent.policy.MaxRestarts, Period: n.parent.policy.MaxSeconds}
	if n.spec.MaxRestarts != nil {
		b.Max = *n.spec.MaxRestarts
	}
	for _, l := range n.readRestartState().loans {
		b.Held += l.Share
	}
	return b
}

// countCrashOnNode counts a crash on n's current node, and reports whether n must move. A crash
// continues a series if the window still has an earlier restart.
func (n *node) countCrashOnNode(before tree.Budget) (mustMove bool) {
	if before.Used == 0 && n.latestRetry() == nil {
		n.life.Crashes = 0
	}
	n.life.Crashes++
	return n.spec.MoveAfter > 0 && n.life.Crashes >= n.spec.MoveAfter
}

// restartGroup restarts n and the siblings that the strategy of its supervisor names.
func (sv *supervision) restartGroup(n *node, r startOptions) {
	cause := tree.Cause{Kind: tree.CauseGroup, Path: n.path}
	sibling := startOptions{stay: true, reason: string(tree.CauseGroup), notBefore: r.notBefore}
	for _, y := range n.listRestartGroup() {
		switch {
		case y != n:
			sv.restartInGroup(y, false, sibling, cause)
		case n.isWorker():
			n.life.Restarts++
			sv.startNextLife(n, r)
		default:
			why := tree.CauseEscalation
			if r.reason == string(tree.CauseShutdown) {
				why = tree.CauseShutdown
			}
			sv.restartSupervisor(n, startOptions{stay: true, reason: string(why), notBefore: r.notBefore}, tree.Cause{Kind: why, Path: n.path})
		}
	}
}

// listRestartGroup returns the children of n's supervisor that restart when n fails, in start order. They include n.
func (n *node) listRestartGroup() []*node {
	s, pos := n.parent, n.pos
	switch {
	case s.strategy == tree.OneForAll:
		return s.withoutGaps(s.children)
	case s.strategy == tree.RestForOne:
		return s.withoutGaps(s.children[pos:])
	case n.isNamed():
		pos = s.searchInstance(n.path)
	}
	return s.children[pos : pos+1]
}

// restartInGroup restarts y as part of its group. parentRestarts says that y's supervisor restarts as a
// whole: then temporary children start again too, and restart windows are emptied. A child that an
// operator stopped stays stopped (P11; OTP would start it).
func (sv *supervision) restartInGroup(y *node, parentRestarts bool, r startOptions, cause tree.Cause) {
	if y.effectivePause() != nil {
		sv.skipPausedInRestart(y, parentRestarts, cause)
		return
	}
	if parentRestarts {
		sv.reservations.setReservedRestarts(y, nil)
		sv.retries.setRetry(y, nil)
		if r := y.restarts; r != nil {
			r.window, r.shared, r.tallies = nil, nil, nil
		}
		sv.changes.markChanged(y)
	}
	if !y.isWorker() {
		sv.restartSupervisorInGroup(y, parentRestarts, r, cause)
		return
	}
	switch {
	case y.life.isStoppedByOperator():
		sv.joinStopsToBatch(y)
	case y.life.Skipped:
		sv.keepSkipped(y, cause)
	case y.life.Epoch == sv.epoch, y.life.isRestarting() && y.life.Next == sv.epoch: // it already starts in this batch
	case y.job != nil:
		sv.restartJob(y, r, cause)
	case y.spec.RestartType == tree.Temporary && !parentRestarts && !y.owesRun:
		sv.endTemporaryWorker(y, cause)
	case y.life.Phase == tree.PhaseFailed && !parentRestarts: // it stays failed
	default:
		y.life.Restarts++
		sv.startNextLife(y, r)
		sv.journal.recordDecision(y, tree.VerdictRestart, cause, newMessage("restarts.group"))
	}
}

// endTemporaryWorker stops a temporary child whose group restarts (OTP removes it).
func (sv *supervision) endTemporaryWorker(y *node, cause tree.Cause) {
	switch l := y.life; {
	case l.Phase == tree.PhaseFinished, l.Phase == tree.PhaseFailed:
		return
	case l.Phase == tree.PhaseStopping && l.Then == tree.PhaseFinished:
		sv.joinStopsToBatch(y) // this was decided before
		return
	}
	sv.stopLife(y, tree.PhaseFinished, startOptions{})
	sv.journal.recordDecision(y, tree.VerdictStop, cause, newMessage("stops.temporary"))
}

func (sv *supervision) restartSupervisorInGroup(y *node, parentRestarts bool, r startOptions, cause tree.Cause) {
	temporary := y.spec.RestartType == tree.Temporary && !parentRestarts
	switch {
	case y.down == tree.PhaseStopped, y.down != "" && temporary, y.hasGivenUp() && !parentRestarts:
		sv.joinStopsToBatch(y)
	case temporary:
		sv.endTemporarySupervisor(y, tree.PhaseFinished, cause)
	default:
		sv.restartSupervisor(y, r, cause)
	}
}

// joinStopsToBatch moves the stops that are under way at and below y into the current batch. The group
// then waits for these stops, even if no new life follows them.
func (sv *supervision) joinStopsToBatch(y *node) {
	for _, n := range y.workersInSubtree() {
		if n.life.Phase == tree.PhaseStopping {
			sv.stopLife(n, n.life.Then, startOptions{})
		}
	}
}

// restartSupervisor starts all children of s, as a new supervisor process would.
func (sv *supervision) restartSupervisor(s *node, r startOptions, cause tree.Cause) {
	own := s.mutableRestartState()
	s.down, s.startedIn, own.begun, own.shared = "", sv.epoch, sv.epoch, nil
	sv.queue.unblockAll()
	sv.changes.markChanged(s)
	for _, c := range s.withoutGaps(s.children) {
		sv.restartInGroup(c, true, r, cause)
	}
}

// giveUp handles a failure of n that exceeds its restart limit or is fatal. n's supervisor stops its
// children, and fails as a child of its own supervisor. It ends with reason shutdown, which is a normal
// end, so only a permanent supervisor is restarted (as in OTP). A named instance stays down instead.
func (sv *supervision) giveUp(n *node, cause tree.Cause, before tree.Budget) {
	if n.isNamed() {
		sv.endWorkerForGood(n, tree.VerdictFail, cause, newMessage("names.failed"))
		return
	}
	s := n.parent
	gives, gave := "gives-up", "gave-up"
	if cause.Kind == tree.CauseFatal {
		gives, gave = "gives-up.fatal", "gave-up.fatal"
	}
	sv.journal.storeDecision(n, tree.Decision{
		Stamp: sv.at, Path: n.path, Verdict: tree.VerdictEscalate, Epoch: n.life.Epoch, Node: n.life.Node,
		Cause: cause, Before: before, After: before, Sentence: string(newMessage(gives, text(s.path))),
	})
	if n.isWorker() {
		sv.setIdlePhase(n, tree.PhaseFailed)
	}
	up := tree.Cause{Kind: tree.CauseEscalation, Path: n.path, Detail: string(newMessage(gave, text(n.path), text(cause.Detail)))}
	switch {
	case s.parent == nil:
		sv.failTree(up)
	case s.spec.OnExhausted != nil:
		sv.applyOnExhausted(s, up, sv.reservations.pruneWindow(s), false)
	case s.spec.RestartType != tree.Permanent:
		sv.endSubtree(s, tree.PhaseFailed)
		sv.recordFinalEnd(s, tree.VerdictFail, up, describeNotRestarted(s))
	default:
		sv.handleFailure(s, up, false)
	}
}

// endTemporarySupervisor ends a temporary supervisor whose group restarts, and all children below it.
func (sv *supervision) endTemporarySupervisor(s *node, phase tree.Phase, cause tree.Cause) {
	sv.endSubtree(s, phase)
	sv.journal.recordDecision(s, tree.VerdictFail, cause, describeNotRestarted(s))
}

func describeNotRestarted(s *node) text { return newMessage("ends", text(s.spec.RestartType)) }

// failTree stops everything: there is no supervisor left to escalate to.
func (sv *supervision) failTree(cause tree.Cause) {
	sv.nodes.failed, sv.nodes.failedAt = true, sv.at.Time
	sv.endSubtree(sv.nodes.root, tree.PhaseFailed)
	again := text("")
	if sv.nodes.spec.RetryAfter > 0 {
		again = durationText(sv.retries.planRetry(sv.nodes.root, sv.nodes.spec.RetryAfter, sv.nodes.spec.RetryMax))
	}
	sv.journal.recordDecision(sv.nodes.root, tree.VerdictFail, cause, newMessage("tree-failed", again))
}

// endSubtree ends every life at and below s that runs or is about to start, and leaves it in the phase
// then. Children that have already ended for good or were stopped, or are stopping for that reason, keep
// their state.
func (sv *supervision) endSubtree(s *node, then tree.Phase) {
	s.walk(func(n *node) {
		if !n.isWorker() {
			if n.down != tree.PhaseStopped {
				n.down = then
			}
			sv.changes.markChanged(n)
			return
		}
		switch l := n.life; {
		case l.Phase == tree.PhasePaused:
			sv.setIdlePhase(n, then)
		case n.job != nil && l.isOnSchedule():
			sv.stopLife(n, then, startOptions{})
		case l.isSettled() && !l.mayHaveProcess() && !l.Away:
		case l.Phase == tree.PhaseStopping && l.Then != tree.PhasePending && l.Then != tree.PhasePaused: // treat it like a life that has ended
			sv.joinStopsToBatch(n)
		default:
			sv.stopLife(n, then, startOptions{})
		}
	})
}
