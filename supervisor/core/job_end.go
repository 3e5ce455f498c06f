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
func (sv *supervision) onRunEnd(n *node, ev tree.ChildEvent) bool {
	if ev.Unfit {
		return false
	}
	j, l, e := n.job, n.life, n.classifyEnd(&ev)
	n.recordAttempt(&sv.stepEnv)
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
		sv.endRun(n, tree.RunSucceeded, e.cause)
	case j.Attempt.Result == tree.RunTimedOut && l.isOnSchedule():
		e.cause.Detail = string(j.Attempt.Reason)
		sv.retryOrEndRun(n, tree.RunTimedOut, e.cause, nil)
	case l.Phase == tree.PhaseStopping:
		return false
	case ev.Fatal || e.verdict == tree.VerdictFail || e.verdict == tree.VerdictEscalate:
		sv.endRun(n, tree.RunFailed, e.cause)
	case e.verdict == tree.VerdictMove:
		sv.retryOrEndRun(n, tree.RunFailed, e.cause, []string{l.Node})
	default:
		sv.retryOrEndRun(n, tree.RunFailed, e.cause, nil)
	}
	return true
}

// onRunLost handles an attempt that was lost with its node, or with the node's lease.
func (sv *supervision) onRunLost(n *node, cause tree.Cause) {
	n.recordAttempt(&sv.stepEnv)
	cause.Detail = string(newMessage("job.lost", text(cause.Detail)))
	lost := n.job.Attempt
	sv.retryOrEndRun(n, tree.RunFailed, cause, nil)
	sv.makeUpSkippedRun(n, lost)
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
func (sv *supervision) retryOrEndRun(n *node, result tree.RunStatus, cause tree.Cause, avoid []string) {
	if !n.mayRetryRun(&sv.stepEnv) {
		sv.endRun(n, result, cause)
		return
	}
	host, b := n.life.Node, n.restartBudget()
	n.life.Restarts++
	if n.effectivePause() != nil {
		sv.recordWaitForResume(n, host, false, cause, newMessage("ended-on"))
		return
	}
	delay, _ := sv.rateLimitDelay(n, n.parent.policy.Backoff.Duration(n.life.Restarts-1))
	next := sv.nextLife(n.life, startOptions{avoid: avoid, notBefore: sv.at.Time + delay, reason: n.startReason(cause, string(tree.CauseCrash))})
	next.Exclusive = n.needsLease()
	sv.setLife(n, next)
	sv.journal.storeDecision(n, tree.Decision{
		Stamp: sv.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: sv.epoch, Node: host, Cause: cause, Before: b, After: b, Delay: delay,
		Sentence: string(newMessage("job.repeats", numberText(n.job.Run.Number), numberText(next.Restarts), numberText(b.Max))),
	})
}

// endRun sets the result of a run whose last attempt has ended.
func (sv *supervision) endRun(n *node, result tree.RunStatus, cause tree.Cause) {
	l, number := n.life, numberText(n.job.Run.Number)
	n.job.Attempt.Result, n.job.Attempt.Reason = result, text(cause.Detail)
	if l.isOnSchedule() {
		l.Then = tree.PhaseScheduled
	}
	sv.setIdlePhase(n, l.Then)
	if result == tree.RunSucceeded {
		sv.journal.recordDecisionOn(n, l.Node, tree.VerdictFinish, cause, newMessage("job.succeeded", number))
		return
	}
	sv.journal.recordDecisionOn(n, l.Node, tree.VerdictFail, cause, newMessage("job.failed", number))
}

// stopRun orders the run in progress to end, with a result.
func (sv *supervision) stopRun(n *node, result tree.RunStatus, cause tree.Cause) {
	number, reason := numberText(n.job.Run.Number), describeInterruption(cause)
	n.job.Attempt.Result, n.job.Attempt.Reason = result, reason
	sv.stopLife(n, tree.PhaseScheduled, startOptions{})
	sv.journal.recordDecision(n, tree.VerdictStop, cause, newMessage("job.stops", number, reason))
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
func (sv *supervision) cancelUnstartedRuns(n *node, reason text, matches func(tree.JobRun) bool) {
	n.cancelQueuedRuns(&sv.stepEnv, reason, matches)
	if j, l := n.job, &n.life; j.Run != nil && matches(*j.Run) && !l.isActive() && !l.isAtRest() {
		sv.stopRun(n, tree.RunCancelled, tree.Cause{Kind: tree.CauseSchedule, Detail: string(reason)})
	}
}
