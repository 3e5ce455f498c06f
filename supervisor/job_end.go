package supervisor

import (
	"cmp"

	"github.com/selfware/selfware/tree"
)

// This file ends the runs of a job. A failure is charged to no window, which would let a slow job fail
// for ever, and could spend the budget of its siblings. Instead each run has max_restarts repeats.

// onRunEnd handles the end of an attempt. It reports false if the rules for all workers apply: the
// attempt was stopped, or its node could not start it.
func (t *Tree) onRunEnd(n *node, ev tree.ChildEvent) bool {
	if ev.Unfit {
		return false
	}
	j, l, e := n.job, n.life, n.endingOf(&ev)
	t.noteAttempt(n)
	if j.Run.Signal = ev.Signal; ev.Reason == tree.ExitNormal || ev.Reason == tree.ExitError {
		j.Run.Code = &ev.Code
	}
	// A program that is asked to stop may well exit with 0, but has not done its work.
	succeeded := !ev.Ordered && (e.said == tree.VerdictFinish || e.said == "" && e.cause.Kind == tree.CauseExit && !ev.Fatal)
	if ev.OOM == "" {
		e.cause.Kind = tree.CauseExit // a crash would count against the node
	}
	switch {
	case succeeded:
		t.endRun(n, tree.RunSucceeded, e.cause)
	case j.Attempt.Result == tree.RunTimedOut && l.onSchedule():
		e.cause.Detail = string(j.Attempt.Reason)
		t.attemptFailed(n, tree.RunTimedOut, e.cause, nil)
	case l.Phase == tree.PhaseStopping:
		return false
	case ev.Fatal || e.said == tree.VerdictFail || e.said == tree.VerdictEscalate:
		t.endRun(n, tree.RunFailed, e.cause)
	case e.said == tree.VerdictMove:
		t.attemptFailed(n, tree.RunFailed, e.cause, []string{l.Node})
	default:
		t.attemptFailed(n, tree.RunFailed, e.cause, nil)
	}
	return true
}

// runLost handles an attempt that has gone with its node, or with the lease of that.
func (t *Tree) runLost(n *node, cause tree.Cause) {
	t.noteAttempt(n)
	cause.Detail = string(say("job.lost", text(cause.Detail)))
	t.attemptFailed(n, tree.RunFailed, cause, nil)
}

// mayRepeat reports whether the run may have another attempt. It may not if it comes from a snapshot,
// since it may have succeeded afterwards, or if its arguments were meant for another program.
func (t *Tree) mayRepeat(n *node) bool {
	j := n.job
	return n.spec.RestartType != tree.Temporary && n.life.Restarts < n.budget().Max &&
		j.Run.Generation == t.at.Generation && (len(j.Run.Args) == 0 || j.Attempt.Program == nil)
}

// attemptFailed repeats a run whose life is over after the back-off, or ends it with a result.
func (t *Tree) attemptFailed(n *node, result tree.RunStatus, cause tree.Cause, avoid []string) {
	if !t.mayRepeat(n) {
		t.endRun(n, result, cause)
		return
	}
	host, b := n.life.Node, n.budget()
	n.life.Restarts++
	if n.paused() != nil {
		t.resumeLater(n, host, false, cause, say("ended-on"))
		return
	}
	delay, _ := t.paced(n, n.parent.policy.Backoff.Duration(n.life.Restarts-1))
	next := t.due(n.life, renewal{avoid: avoid, notBefore: t.at.Time + delay, start: n.startReason(cause, string(tree.CauseCrash))})
	next.Exclusive = n.exclusive
	t.become(n, next)
	t.record(n, tree.Decision{
		Stamp: t.at, Path: n.path, Verdict: tree.VerdictRestart, Epoch: t.epoch, Node: host, Cause: cause, Before: b, After: b, Delay: delay,
		Sentence: string(say("job.repeats", num(n.job.Run.Number), num(next.Restarts), num(b.Max))),
	})
}

// endRun gives a run whose life is over its result.
func (t *Tree) endRun(n *node, result tree.RunStatus, cause tree.Cause) {
	l, number := n.life, num(n.job.Run.Number)
	n.job.Attempt.Result, n.job.Attempt.Reason = result, text(cause.Detail)
	if l.onSchedule() {
		l.Then = tree.PhaseScheduled
	}
	t.rest(n, l.Then)
	if result == tree.RunSucceeded {
		t.decideOn(n, l.Node, tree.VerdictFinish, cause, say("job.succeeded", number))
		return
	}
	t.decideOn(n, l.Node, tree.VerdictFail, cause, say("job.failed", number))
}

// stopRun orders the run in progress to end, with a result.
func (t *Tree) stopRun(n *node, result tree.RunStatus, cause tree.Cause) {
	number, reason := num(n.job.Run.Number), interruption(cause)
	n.job.Attempt.Result, n.job.Attempt.Reason = result, reason
	t.end(n, tree.PhaseScheduled, renewal{})
	t.decide(n, tree.VerdictStop, cause, say("job.stops", number, reason))
}

// interruption says why an attempt is stopped.
func interruption(cause tree.Cause) text {
	if cause.Kind == tree.CauseSchedule || cause.Kind == tree.CauseOperator {
		return cause.Because()
	}
	return say("job.group", cmp.Or(text(cause.Path), cause.Because()))
}

// dropUnstarted cancels some of the runs that have an attempt ahead of them.
func (t *Tree) dropUnstarted(n *node, reason text, meant func(tree.JobRun) bool) {
	t.dropQueued(n, reason, meant)
	if j, l := n.job, &n.life; j.Run != nil && meant(*j.Run) && !l.lasts() && !l.atRest() {
		t.stopRun(n, tree.RunCancelled, tree.Cause{Kind: tree.CauseSchedule, Detail: string(reason)})
	}
}
