package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about failures that must not make a supervisor give up, because the child is not to
// blame for them or because giving up would stop workers that still serve:
//
//   - A worker fails with a change that is being rolled out. It restarts without its siblings for as long as it takes,
//     and the restarts do not count.
//   - A child reaches its restart limit only because restarts are reserved for a disconnected node, or while a child
//     that it uses is down with its node. Its restart waits until the limit allows it.

// minTrialDelay is the shortest delay before a worker on trial restarts, once it has failed as often as its restart
// limit allows. It keeps these restarts from becoming a busy loop.
const minTrialDelay = 5 * time.Second

// runsUnprovenChange reports whether n runs a change that is being rolled out, or gets one with its next process.
func (t *Tree) runsUnprovenChange(n *node) bool {
	if t.oldRulesCountEveryFailure() {
		return false
	}
	switch {
	case n.watch != nil, n.plannedRestart() != nil, t.hasSiblingWithChangedFile(n):
		return true
	case !t.isInRollout(n):
		return false
	case n.nextSpec != nil:
		return t.rollout.Phase == tree.RolloutReverting || n.waitsForSecret()
	}
	return n.hasStandIns() && t.hasInstanceInRollout(n.parent)
}

// hasSiblingWithChangedFile reports whether n is an instance of a child whose restarts for a changed file are not
// finished. If n has started since the change, it runs with the new file although it has had no turn.
func (t *Tree) hasSiblingWithChangedFile(n *node) bool {
	return len(t.planned) > 0 && n.hasStandIns() && slices.ContainsFunc(n.parent.children, func(y *node) bool {
		return y.plannedRestart() != nil && y.plannedRestart().Cause.Kind == tree.CauseFiles
	})
}

// restartOnTrial restarts the worker n, which has failed with an unproven change. The back-off comes from n's history,
// since its restart window does not have these restarts. Failures from before the change do not lengthen it.
func (t *Tree) restartOnTrial(n *node, cause tree.Cause) {
	before, earlier := t.pruneWindow(n), 0
	for _, d := range t.appendHistory(n, nil) {
		switch {
		case d.Verdict != tree.VerdictRestart:
		case endsRetries(string(d.Cause.Kind)):
			earlier = 0
		case d.Cause.Kind == cause.Kind && d.Time+d.Delay >= t.at.Time-before.Period:
			earlier += d.Times()
		}
	}
	delay := n.parent.policy.Backoff.Duration(earlier)
	if earlier >= before.Max {
		delay = max(delay, minTrialDelay)
	}
	delay, _ = t.rateLimitDelay(n, delay)
	t.storeDecision(n, tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: t.epoch, Node: n.life.Node, Cause: cause,
		Before: before, After: before, Delay: delay, Sentence: string(newMessage("restart.trial")),
	})
	n.life.Restarts++
	r := startOptions{stay: true, reason: n.startReason(cause, string(tree.CauseCrash))}
	if delay > 0 {
		r.notBefore = t.at.Time + delay
	}
	t.startNextLife(n, r)
}

// describeMissedDeadline says why n, which does not serve or has not finished, has failed its trial.
func (t *Tree) describeMissedDeadline(n *node, p tree.UpdatePolicy) text {
	if n.life.Away && !t.needsNoTrial(n) {
		return newMessage("not-up.away", durationText(p.Deadline))
	}
	if t.mustFinish(n) {
		return newMessage("order.unfinished", durationText(p.Deadline))
	}
	if r := n.life.Readiness; r != nil {
		return newMessage("not-ready", durationText(p.MinReady), durationText(p.Deadline), plainText(r.NotReady))
	}
	return newMessage("not-up", durationText(p.Deadline))
}

// SetLostCheck gives later Steps a function that reports whether the child behind an address is down because its node
// was lost. The result must depend only on replicated data.
func (t *Tree) SetLostCheck(isLost func(use string) bool) { t.isLost = isLost }

// blameLostNode returns why a lost node is to blame that n has reached its restart limit, or "" if none is, or if
// n's on_exhausted retries it anyway.
func (t *Tree) blameLostNode(n *node, before tree.Budget) text {
	if t.oldRulesCountEveryFailure() {
		return ""
	}
	if x := n.spec.OnExhausted; !n.isWorker() || x != nil && x.RetryAfter > 0 {
		return ""
	}
	if before.Used < before.Max {
		return newMessage("delayed.reserved")
	}
	for _, use := range n.spec.Program.Used() {
		if t.isLost != nil && t.isLost(use) {
			return newMessage("delayed.lost", text(use))
		}
	}
	return ""
}

// restartWhenAllowed restarts n as soon as enough restarts have left its window, and counts the restart at that time.
// So the limit holds, even if a disconnected node makes all the restarts that are reserved for it (P3).
func (t *Tree) restartWhenAllowed(n *node, cause tree.Cause, before tree.Budget, elsewhere bool, why text) {
	t.backdateEarlyRestart(n)
	window, at := n.mutableWindow(), t.at.Time+before.Period
	expiring := before.Used + before.Held - before.Max + 1
	if expiring <= before.Used {
		at = (*window)[expiring-1] + before.Period
	}
	at = t.at.Time + max((at-t.at.Time).Truncate(time.Second)+time.Second, n.parent.policy.Backoff.Duration(before.Used))
	*window = slices.Delete(*window, 0, min(expiring, before.Used))
	if before.Max > 0 {
		insertSorted(window, at)
	}
	n.countRestartInTally()
	t.restartAfterExactDelay(n, cause, before, at-t.at.Time, elsewhere, why)
}

// backdateEarlyRestart moves times in n's restart window that lie in the future to the present. n has just failed, so
// it has run: a move or an update has ended its wait early. In a shared window, such a time may belong to a sibling
// that still waits, so it stays.
func (t *Tree) backdateEarlyRestart(n *node) {
	if n.parent.policy.Shared() {
		return
	}
	window := *n.mutableWindow()
	for i := range window {
		window[i] = min(window[i], t.at.Time)
	}
}

// insertSorted adds a time to a restart window.
func insertSorted(window *[]time.Duration, at time.Duration) {
	i := len(*window)
	for i > 0 && (*window)[i-1] > at {
		i--
	}
	*window = slices.Insert(*window, i, at)
}
