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
func (dp *deploys) runsUnprovenChange(n *node) bool {
	if dp.oldRulesCountEveryFailure() {
		return false
	}
	switch {
	case n.watch != nil, n.plannedRestart() != nil, dp.plans.hasSiblingWithChangedFile(n):
		return true
	case !dp.updates.isInRollout(n):
		return false
	case n.nextSpec != nil:
		return dp.updates.rollout.Phase == tree.RolloutReverting || n.waitsForSecret()
	}
	return n.isInterchangeable() && dp.extras.hasInstanceInRollout(n.parent)
}

// hasSiblingWithChangedFile reports whether n is an instance of a child whose restarts for a changed file are not
// finished. If n has started since the change, it runs with the new file although it has had no turn.
func (pl *plans) hasSiblingWithChangedFile(n *node) bool {
	return len(pl.planned) > 0 && n.isInterchangeable() && slices.ContainsFunc(n.parent.children, func(y *node) bool {
		return y.plannedRestart() != nil && y.plannedRestart().Cause.Kind == tree.CauseFiles
	})
}

// restartOnTrial restarts the worker n, which has failed with an unproven change. The back-off comes from n's history,
// since its restart window does not have these restarts. Failures from before the change do not lengthen it.
func (sv *supervision) restartOnTrial(n *node, cause tree.Cause) {
	before, earlier := sv.reservations.pruneWindow(n), 0
	for _, d := range sv.journal.appendHistory(n, nil) {
		switch {
		case d.Verdict != tree.VerdictRestart:
		case endsRetries(string(d.Cause.Kind)):
			earlier = 0
		case d.Cause.Kind == cause.Kind && d.Time+d.Delay >= sv.at.Time-before.Period:
			earlier += d.Times()
		}
	}
	delay := n.parent.policy.Backoff.Duration(earlier)
	if earlier >= before.Max {
		delay = max(delay, minTrialDelay)
	}
	delay, _ = sv.rateLimitDelay(n, delay)
	sv.journal.storeDecision(n, tree.Decision{
		Stamp: sv.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: sv.epoch, Node: n.life.Node, Cause: cause,
		Before: before, After: before, Delay: delay, Sentence: string(newMessage("restart.trial")),
	})
	n.life.Restarts++
	r := startOptions{stay: true, reason: n.startReason(cause, string(tree.CauseCrash))}
	if delay > 0 {
		r.notBefore = sv.at.Time + delay
	}
	sv.startNextLife(n, r)
}

// describeMissedDeadline says why n, which does not serve or has not finished, has failed its trial.
func (up *updates) describeMissedDeadline(n *node, p tree.UpdatePolicy) text {
	if n.life.Away && !up.needsNoTrial(n) {
		return newMessage("not-up.away", durationText(p.Deadline))
	}
	if up.startOrder.mustFinish(n) {
		return newMessage("order.unfinished", durationText(p.Deadline))
	}
	if r := n.life.Readiness; r != nil {
		return newMessage("not-ready", durationText(p.MinReady), durationText(p.Deadline), plainText(r.NotReady))
	}
	return newMessage("not-up", durationText(p.Deadline))
}

// blameLostNode returns why a lost node is to blame that n has reached its restart limit, or "" if none is, or if
// n's on_exhausted retries it anyway.
func (n *node) blameLostNode(env *stepEnv, before tree.Budget) text {
	if env.oldRulesCountEveryFailure() {
		return ""
	}
	if x := n.spec.OnExhausted; !n.isWorker() || x != nil && x.RetryAfter > 0 {
		return ""
	}
	if before.Used < before.Max {
		return newMessage("delayed.reserved")
	}
	for _, use := range n.spec.Program.Used() {
		if env.isLost != nil && env.isLost(use) {
			return newMessage("delayed.lost", text(use))
		}
	}
	return ""
}

// restartWhenAllowed restarts n as soon as enough restarts have left its window, and counts the restart at that time.
// So the limit holds, even if a disconnected node makes all the restarts that are reserved for it (P3).
func (sv *supervision) restartWhenAllowed(n *node, cause tree.Cause, before tree.Budget, elsewhere bool, why text) {
	n.backdateEarlyRestart(sv.at.Time)
	window, at := n.mutableWindow(), sv.at.Time+before.Period
	expiring := before.Used + before.Held - before.Max + 1
	if expiring <= before.Used {
		at = (*window)[expiring-1] + before.Period
	}
	at = sv.at.Time + max((at-sv.at.Time).Truncate(time.Second)+time.Second, n.parent.policy.Backoff.Duration(before.Used))
	*window = slices.Delete(*window, 0, min(expiring, before.Used))
	if before.Max > 0 {
		insertSorted(window, at)
	}
	n.countRestartInTally()
	sv.restartAfterExactDelay(n, cause, before, at-sv.at.Time, elsewhere, why)
}

// backdateEarlyRestart moves times in n's restart window that lie in the future to the present. n has just failed, so
// it has run: a move or an update has ended its wait early. In a shared window, such a time may belong to a sibling
// that still waits, so it stays.
func (n *node) backdateEarlyRestart(now time.Duration) {
	if n.parent.policy.Shared() {
		return
	}
	window := *n.mutableWindow()
	for i := range window {
		window[i] = min(window[i], now)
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
