package core

import "github.com/selfware/selfware/tree"

// This file is about children that cannot be kept running: a worker that has reached its restart limit,
// and a supervisor that gives up because of a child below it. By default the failure escalates (giveUp).
// With on_exhausted (ChildSpec.OnExhausted) it does not:
//
//   - Without RetryAfter, the child has failed for good, as if never_restart_on had listed its exit. A
//     supervisor first stops all its children. The siblings keep running, whatever the strategy, and
//     later siblings do not wait for the child. If the child is significant, its end counts for
//     auto_shutdown. Trees that come after it stop and wait. It stays down when its group restarts. It
//     starts again when its supervisor restarts as a whole, when an operator starts it, or when an Edit
//     changes its program or this rule. For a supervisor, any change at or below it is enough.
//   - With RetryAfter, the child restarts after a longer wait. It stays on the same node, unless it is
//     due to move. The siblings that the strategy names wait and restart with it. This restart is not
//     counted, so no limit is exceeded, and older restarts leave the window as usual. If the limit is
//     still reached at the next failure, the same happens again. With RetryMax the wait grows (retry.go).
//
// A fatal failure still makes the supervisor above give up. Then the on_exhausted of that supervisor
// applies.

// applyOnExhausted handles a child that cannot be kept running, as its on_exhausted says. before is its
// restart window before the failure.
func (sv *supervision) applyOnExhausted(n *node, cause tree.Cause, before tree.Budget, elsewhere bool) {
	switch x := n.spec.OnExhausted; {
	case x == nil:
		sv.giveUp(n, cause, before)
		return
	case x.RetryAfter > 0 && n.isRetryingAt(sv.at.Time, x.RetryMax) && n.latestRetry().isEarly():
		sv.restartAfterExactDelay(n, cause, before, sv.retries.planRetry(n, x.RetryAfter, x.RetryMax), elsewhere, newMessage("exhausted.early"))
		return
	case x.RetryAfter > 0:
		why := newMessage("exhausted.retries")
		if n.isRetryingAt(sv.at.Time, x.RetryMax) {
			why = newMessage("exhausted.again")
		}
		sv.restartAfterDelay(n, cause, before, sv.retries.planRetry(n, x.RetryAfter, x.RetryMax), elsewhere, why)
		return
	}
	budget := newMessage("exhausted.budget")
	if cause.Kind == tree.CauseEscalation { // a child below n has reached its limit, not n itself
		budget = ""
	}
	if n.isWorker() {
		sv.endWorkerForGood(n, tree.VerdictFail, cause, newMessage("exhausted", budget))
		return
	}
	sv.endSubtree(n, tree.PhaseFailed)
	sv.recordFinalEnd(n, tree.VerdictFail, cause, newMessage("exhausted", budget))
}

// hasGivenUp reports whether the supervisor n is down for good because of its on_exhausted.
func (n *node) hasGivenUp() bool {
	return n.down == tree.PhaseFailed && n.spec.OnExhausted != nil && n.spec.OnExhausted.RetryAfter == 0
}

// withoutRetryMax returns a copy of c in which no child has a RetryMax. Another RetryMax is no reason to start a child that
// has ended for good, because it changes only the delays of retries.
func (env *stepEnv) withoutRetryMax(c *tree.ChildSpec) *tree.ChildSpec {
	if env.oldRulesStartForRetryMax() {
		return c
	}
	rest := *c
	if c.OnExhausted != nil {
		rest.OnExhausted = shallowCopy(c.OnExhausted)
		rest.OnExhausted.RetryMax = 0
	}
	rest.Children = nil
	for i := range c.Children {
		rest.Children = append(rest.Children, *env.withoutRetryMax(&c.Children[i]))
	}
	return &rest
}

// startFixedSupervisors starts the supervisors that had given up and that the Edit changed.
func (e *edit) startFixedSupervisors() {
	for _, s := range e.fixedSupervisors {
		if s.down == tree.PhaseFailed && !s.hasDownAncestor() { // otherwise it starts, or has started, with a supervisor above
			e.restartSupervisor(s, startOptions{stay: true, reason: string(e.cause.Kind)}, e.cause)
		}
	}
}
