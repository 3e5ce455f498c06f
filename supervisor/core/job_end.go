package core

import (
	"cmp"

	"github.com/selfware/selfware/tree"
)

// This file ends the runs of a job. A failure is not added to any restart window: a window would let a
// slow job fail forever, and the job could use up a limit that it shares with its siblings. Instead each
// run may be retried max_restarts times.

// onRunEnd handles the end of an attempt. It returns false if the rules for all workers apply instead:
// the attempt was stopped, or its node could not start it.
func (js *jobs) onRunEnd(n *node, ev tree.ChildEvent) bool {
	if ev.Unfit {
		return false
	}
	j, l, e := n.job, n.life, n.classifyEnd(&ev)
	n.recordAttempt(&js.stepEnv)
	j.Run.Signal = ev.Signal
	if ev.Reason == tree.ExitNormal || ev.Reason == tree.ExitError {
		j.Run.Code = &ev.Code
	}
	// A program that is asked to stop may well exit with 0, but has not done its work.
	succeeded := !ev.Ordered && (e.verdict == tree.VerdictFinish || e.verdict == "" && e.cause.Kind == tree.CauseExit && !ev.Fatal)
	if ev.OOM == "" {
		e.cause.Kind = tree.CauseExit // CauseCrash would count against the node's circuit breaker
	}
	switch {
	case succeeded:
		js.endRun(n, tree.RunSucceeded, e.cause)
	case j.Attempt.Result == tree.RunTimedOut && l.isOnSchedule():
		e.cause.Detail = string(j.Attempt.Reason)
		js.retryOrEndRun(n, tree.RunTimedOut, e.cause, nil)
	case l.Phase == tree.PhaseStopping:
		return false
	case ev.Fatal || e.verdict == tree.VerdictFail || e.verdict == tree.VerdictEscalate:
		js.endRun(n, tree.RunFailed, e.cause)
	case e.verdict == tree.VerdictMove:
		js.retryOrEndRun(n, tree.RunFailed, e.cause, []string{l.Node})
	default:
		js.retryOrEndRun(n, tree.RunFailed, e.cause, nil)
	}
	return true
}

// onRunLost handles an attempt that was lost with its node, or with the node's lease.
func (js *jobs) onRunLost(n *node, cause tree.Cause) {
	n.recordAttempt(&js.stepEnv)
	cause.Detail = string(newMessage("job.lost", text(cause.Detail)))
	lost := n.job.Attempt
	js.retryOrEndRun(n, tree.RunFailed, cause, nil)
	js.makeUpSkippedRun(n, lost)
}

// mayRetryRun reports whether the run may have another attempt. A run that was restored from a snapshot
// may not, since it may have succeeded after the snapshot. Neither may a run whose arguments were meant
// for a different program.
func (n *node) mayRetryRun(env *stepEnv) bool {
	j := n.job
	return n.spec.RestartType != tree.Temporary && n.life.Restarts < n.restartBudget().Max &&
		j.Run.Generation == env.at.Generation && (len(j.Run.Args) == 0 || j.Attempt.Program == nil)
}

// retryOrEndRun handles a failed attempt. It retries the run after the back-off if that is allowed, and
// otherwise ends the run with the given result.
func (js *jobs) retryOrEndRun(n *node, result tree.RunStatus, cause tree.Cause, avoid []string) {
	if !n.mayRetryRun(&js.stepEnv) {
		js.endRun(n, result, cause)
		return
	}
	host, b := n.life.Node, n.restartBudget()
	n.life.Restarts++
	if n.effectivePause() != nil {
		js.lives.recordWaitForResume(n, host, false, cause, newMessage("ended-on"))
		return
	}
	delay, _ := js.rateLimitDelay(n, n.parent.policy.Backoff.Duration(n.life.Restarts-1))
	next := js.nextLife(n.life, startOptions{avoid: avoid, notBefore: js.at.Time + delay, reason: n.startReason(cause, string(tree.CauseCrash))})
	next.Exclusive = n.needsLease()
	js.lives.setLife(n, next)
	js.journal.storeDecision(n, tree.Decision{
		Stamp: js.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: js.epoch, Node: host, Cause: cause, Before: b, After: b, Delay: delay,
		Sentence: string(newMessage("job.repeats", numberText(n.job.Run.Number), numberText(next.Restarts), numberText(b.Max))),
	})
}

// endRun sets the result of a run whose last attempt has ended.
func (js *jobs) endRun(n *node, result tree.RunStatus, cause tree.Cause) {
	l, number := n.life, numberText(n.job.Run.Number)
	n.job.Attempt.Result, n.job.Attempt.Reason = result, text(cause.Detail)
	if l.isOnSchedule() {
		l.Then = tree.PhaseScheduled
	}
	js.lives.setIdlePhase(n, l.Then)
	if result == tree.RunSucceeded {
		js.journal.recordDecisionOn(n, l.Node, tree.VerdictFinish, cause, newMessage("job.succeeded", number))
		return
	}
	js.journal.recordDecisionOn(n, l.Node, tree.VerdictFail, cause, newMessage("job.failed", number))
}

// stopRun orders the run in progress to end, with a result.
func (js *jobs) stopRun(n *node, result tree.RunStatus, cause tree.Cause) {
	number, reason := numberText(n.job.Run.Number), describeInterruption(cause)
	n.job.Attempt.Result, n.job.Attempt.Reason = result, reason
	js.lives.stopLife(n, tree.PhaseScheduled, startOptions{})
	js.journal.recordDecision(n, tree.VerdictStop, cause, newMessage("job.stops", number, reason))
}

// describeInterruption says why an attempt is stopped.
func describeInterruption(cause tree.Cause) text {
	if cause.Kind == tree.CauseSchedule || cause.Kind == tree.CauseOperator {
		return cause.Because()
	}
	return newMessage("job.group", cmp.Or(text(cause.Path), cause.Because()))
}

// cancelUnstartedRuns cancels the runs that are queued or wait for their next attempt, if matches
// returns true for them.
func (js *jobs) cancelUnstartedRuns(n *node, reason text, matches func(tree.JobRun) bool) {
	n.cancelQueuedRuns(&js.stepEnv, reason, matches)
	if j, l := n.job, &n.life; j.Run != nil && matches(*j.Run) && !l.isActive() && !l.isAtRest() {
		js.stopRun(n, tree.RunCancelled, tree.Cause{Kind: tree.CauseSchedule, Detail: string(reason)})
	}
}
