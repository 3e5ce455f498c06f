package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// handleFailure handles the failure of a child. Within the restart limit, it counts a restart, and
// restarts the group or moves the child. Beyond the limit, the supervisor gives up, unless the child has
// on_exhausted.
//
// If n is a worker, its old life has already ended. If n is a supervisor, its workers may still run.
// elsewhere says that the next life must start on another node.
func (t *Tree) handleFailure(n *node, cause tree.Cause, elsewhere bool) {
	before := t.pruneWindow(n)
	if t.continuesRetries(n, n.longestRetryDelay()) || before.Spent() {
		if why := t.blameLostNode(n, before); why != "" {
			t.restartWhenAllowed(n, cause, before, elsewhere, why)
		} else {
			t.applyOnExhausted(n, cause, before, elsewhere)
		}
		return
	}
	insertSorted(n.mutableWindow(), t.at.Time)
	n.countRestartInTally()
	t.restartAfterDelay(n, cause, before, n.parent.policy.Backoff.Duration(before.Used), elsewhere, "")
}

// restartAfterDelay restarts n and its group after a delay, or moves n. before is n's restart window
// before the failure. If the restart is not counted, uncountedReason says why. The pace may shorten the delay.
func (t *Tree) restartAfterDelay(n *node, cause tree.Cause, before tree.Budget, delay time.Duration, elsewhere bool, uncountedReason text) {
	delay, why := t.rateLimitDelay(n, delay)
	t.restartAfterExactDelay(n, cause, before, delay, elsewhere, cmp.Or(uncountedReason, why))
}

// restartAfterExactDelay is like restartAfterDelay, but leaves the delay as it is. why explains it, and may be empty.
func (t *Tree) restartAfterExactDelay(n *node, cause tree.Cause, before tree.Budget, delay time.Duration, elsewhere bool, why text) {
	d := tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: t.epoch, Node: n.life.Node,
		Cause: cause, Before: before, After: n.restartBudget(), Delay: delay,
	}
	elsewhere = elsewhere && n.home == "" // an each_node instance cannot move
	r := startOptions{stay: true, reason: string(tree.CauseCrash)}
	if cause.Kind == tree.CauseShutdown {
		r.reason = string(tree.CauseShutdown)
	}
	if d.Delay > 0 {
		r.notBefore = t.at.Time + d.Delay
	}
	if n.isWorker() && n.life.Node != "" && (t.countCrashOnNode(n, before) || elsewhere) && t.nowhere == nil {
		d.Verdict = tree.VerdictMove
		r.stay, r.avoid, r.reason = false, []string{n.life.Node}, "move"
	}
	r.reason = n.startReason(cause, r.reason)
	d.Sentence = string(describeRestartOrMove(n, &d, elsewhere, why))
	t.storeDecision(n, d)
	t.restartGroup(n, r)
}

// SetPace lets p change the delay before each restart in later Steps. With nil, the back-off of the
// restart policy applies unchanged.
func (t *Tree) SetPace(p tree.Pace) { t.pace = p }

func (t *Tree) rateLimitDelay(n *node, delay time.Duration) (time.Duration, text) {
	if t.pace == nil {
		return delay, ""
	}
	delay, why := t.pace(n.path, t.epoch, delay)
	return delay, text(why)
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
func (t *Tree) pruneWindow(n *node) tree.Budget {
	from := t.at.Time - n.parent.policy.MaxSeconds
	charges := n.mutableWindow()
	i := 0
	for i < len(*charges) && (*charges)[i] < from {
		i++
	}
	*charges = slices.Delete(*charges, 0, i)
	t.dropExpiredReservations(n)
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
func (t *Tree) countCrashOnNode(n *node, before tree.Budget) (mustMove bool) {
	if before.Used == 0 && n.latestRetry() == nil {
		n.life.Crashes = 0
	}
	n.life.Crashes++
	return n.spec.MoveAfter > 0 && n.life.Crashes >= n.spec.MoveAfter
}

// restartGroup restarts n and the siblings that the strategy of its supervisor names.
func (t *Tree) restartGroup(n *node, r startOptions) {
	cause := tree.Cause{Kind: tree.CauseGroup, Path: n.path}
	sibling := startOptions{stay: true, reason: string(tree.CauseGroup), notBefore: r.notBefore}
	for _, y := range n.listRestartGroup() {
		switch {
		case y != n:
			t.restartInGroup(y, false, sibling, cause)
		case n.isWorker():
			n.life.Restarts++
			t.startNextLife(n, r)
		default:
			why := tree.CauseEscalation
			if r.reason == string(tree.CauseShutdown) {
				why = tree.CauseShutdown
			}
			t.restartSupervisor(n, startOptions{stay: true, reason: string(why), notBefore: r.notBefore}, tree.Cause{Kind: why, Path: n.path})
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
func (t *Tree) restartInGroup(y *node, parentRestarts bool, r startOptions, cause tree.Cause) {
	if y.effectivePause() != nil {
		t.skipPausedInRestart(y, parentRestarts, cause)
		return
	}
	if parentRestarts {
		t.setReservedRestarts(y, nil)
		t.setRetry(y, nil)
		if r := y.restarts; r != nil {
			r.window, r.shared, r.tallies = nil, nil, nil
		}
		t.markChanged(y)
	}
	if !y.isWorker() {
		t.restartSupervisorInGroup(y, parentRestarts, r, cause)
		return
	}
	switch {
	case y.life.isStoppedByOperator():
		t.joinStopsToBatch(y)
	case y.life.Skipped:
		t.keepSkipped(y, cause)
	case y.life.Epoch == t.epoch, y.life.isRestarting() && y.life.Next == t.epoch: // it already starts in this batch
	case y.job != nil:
		t.restartJob(y, r, cause)
	case y.spec.RestartType == tree.Temporary && !parentRestarts && !y.owesRun:
		t.endTemporaryWorker(y, cause)
	case y.life.Phase == tree.PhaseFailed && !parentRestarts: // it stays failed
	default:
		y.life.Restarts++
		t.startNextLife(y, r)
		t.recordDecision(y, tree.VerdictRestart, cause, newMessage("restarts.group"))
	}
}

// endTemporaryWorker stops a temporary child whose group restarts (OTP removes it).
func (t *Tree) endTemporaryWorker(y *node, cause tree.Cause) {
	switch l := y.life; {
	case l.Phase == tree.PhaseFinished, l.Phase == tree.PhaseFailed:
		return
	case l.Phase == tree.PhaseStopping && l.Then == tree.PhaseFinished:
		t.joinStopsToBatch(y) // this was decided before
		return
	}
	t.stopLife(y, tree.PhaseFinished, startOptions{})
	t.recordDecision(y, tree.VerdictStop, cause, newMessage("stops.temporary"))
}

func (t *Tree) restartSupervisorInGroup(y *node, parentRestarts bool, r startOptions, cause tree.Cause) {
	temporary := y.spec.RestartType == tree.Temporary && !parentRestarts
	switch {
	case y.down == tree.PhaseStopped, y.down != "" && temporary, y.hasGivenUp() && !parentRestarts:
		t.joinStopsToBatch(y)
	case temporary:
		t.endTemporarySupervisor(y, tree.PhaseFinished, cause)
	default:
		t.restartSupervisor(y, r, cause)
	}
}

// joinStopsToBatch moves the stops that are under way at and below y into the current batch. The group
// then waits for these stops, even if no new life follows them.
func (t *Tree) joinStopsToBatch(y *node) {
	for _, n := range y.workersInSubtree() {
		if n.life.Phase == tree.PhaseStopping {
			t.stopLife(n, n.life.Then, startOptions{})
		}
	}
}

// restartSupervisor starts all children of s, as a new supervisor process would.
func (t *Tree) restartSupervisor(s *node, r startOptions, cause tree.Cause) {
	own := s.mutableRestartState()
	s.down, s.startedIn, own.begun, own.shared = "", t.epoch, t.epoch, nil
	t.unblockAll()
	t.markChanged(s)
	for _, c := range s.withoutGaps(s.children) {
		t.restartInGroup(c, true, r, cause)
	}
}

// giveUp handles a failure of n that exceeds its restart limit or is fatal. n's supervisor stops its
// children, and fails as a child of its own supervisor. It ends with reason shutdown, which is a normal
// end, so only a permanent supervisor is restarted (as in OTP). A named instance stays down instead.
func (t *Tree) giveUp(n *node, cause tree.Cause, before tree.Budget) {
	if n.isNamed() {
		t.endWorkerForGood(n, tree.VerdictFail, cause, newMessage("names.failed"))
		return
	}
	s := n.parent
	gives, gave := "gives-up", "gave-up"
	if cause.Kind == tree.CauseFatal {
		gives, gave = "gives-up.fatal", "gave-up.fatal"
	}
	t.storeDecision(n, tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: tree.VerdictEscalate, Epoch: n.life.Epoch, Node: n.life.Node,
		Cause: cause, Before: before, After: before, Sentence: string(newMessage(gives, text(s.path))),
	})
	if n.isWorker() {
		t.setIdlePhase(n, tree.PhaseFailed)
	}
	up := tree.Cause{Kind: tree.CauseEscalation, Path: n.path, Detail: string(newMessage(gave, text(n.path), text(cause.Detail)))}
	switch {
	case s.parent == nil:
		t.failTree(up)
	case s.spec.OnExhausted != nil:
		t.applyOnExhausted(s, up, t.pruneWindow(s), false)
	case s.spec.RestartType != tree.Permanent:
		t.endSubtree(s, tree.PhaseFailed)
		t.recordFinalEnd(s, tree.VerdictFail, up, describeNotRestarted(s))
	default:
		t.handleFailure(s, up, false)
	}
}

// endTemporarySupervisor ends a temporary supervisor whose group restarts, and all children below it.
func (t *Tree) endTemporarySupervisor(s *node, phase tree.Phase, cause tree.Cause) {
	t.endSubtree(s, phase)
	t.recordDecision(s, tree.VerdictFail, cause, describeNotRestarted(s))
}

func describeNotRestarted(s *node) text { return newMessage("ends", text(s.spec.RestartType)) }

// failTree stops everything: there is no supervisor left to escalate to.
func (t *Tree) failTree(cause tree.Cause) {
	t.failed, t.failedAt = true, t.at.Time
	t.endSubtree(t.root, tree.PhaseFailed)
	again := text("")
	if t.spec.RetryAfter > 0 {
		again = durationText(t.planRetry(t.root, t.spec.RetryAfter, t.spec.RetryMax))
	}
	t.recordDecision(t.root, tree.VerdictFail, cause, newMessage("tree-failed", again))
}

// endSubtree ends every life at and below s that runs or is about to start, and leaves it in the phase
// then. Children that have already ended for good or were stopped, or are stopping for that reason, keep
// their state.
func (t *Tree) endSubtree(s *node, then tree.Phase) {
	s.walk(func(n *node) {
		if !n.isWorker() {
			if n.down != tree.PhaseStopped {
				n.down = then
			}
			t.markChanged(n)
			return
		}
		switch l := n.life; {
		case l.Phase == tree.PhasePaused:
			t.setIdlePhase(n, then)
		case n.job != nil && l.isOnSchedule():
			t.stopLife(n, then, startOptions{})
		case l.isSettled() && !l.mayHaveProcess() && !l.Away:
		case l.Phase == tree.PhaseStopping && l.Then != tree.PhasePending && l.Then != tree.PhasePaused: // treat it like a life that has ended
			t.joinStopsToBatch(n)
		default:
			t.stopLife(n, then, startOptions{})
		}
	})
}
