package supervisor

import "github.com/selfware/selfware/tree"

// This file is about children that cannot be kept running: a worker whose budget is spent, and a
// supervisor that gives up because of a child below. By default the failure escalates (giveUp).
// With on_exhausted (ChildSpec.OnExhausted) it stays with the child:
//
//   - Without RetryAfter, the child has failed for good, as if never_restart_on had named its
//     end. A supervisor stops all its children first. The siblings go on, whatever the strategy,
//     and what starts after it does not wait. If it is significant, that is an end that counts.
//     Trees that come after it stop and wait. It stays down when its group restarts. It starts
//     again with its supervisor as a whole, when an operator starts it, or when an Edit changes
//     its program or this rule, for a supervisor anything at or below it.
//   - With RetryAfter, it is a restart with a longer wait: on the same node, unless it is time to
//     move, and together with the siblings that the strategy names. They wait with it. Nothing is
//     charged, so no window is exceeded; what is older than the window then no longer counts. If
//     the budget is still spent at the next failure, the same follows again.
//
// A failure that is fatal makes the supervisor above give up all the same. Then that one's rule
// counts.

// exhausted does what on_exhausted of n says. before is its budget.
func (t *Tree) exhausted(n *node, cause tree.Cause, before tree.Budget, elsewhere bool) {
	switch x := n.spec.OnExhausted; {
	case x == nil:
		t.giveUp(n, cause, before)
		return
	case x.RetryAfter > 0:
		t.restart(n, cause, before, x.RetryAfter, elsewhere, say("exhausted.retries"))
		return
	}
	budget := say("exhausted.budget")
	if cause.Kind == tree.CauseEscalation { // that of a child below is spent
		budget = ""
	}
	if n.worker() {
		t.conclude(n, tree.VerdictFail, cause, say("exhausted", budget))
		return
	}
	t.endAll(n, tree.PhaseFailed)
	t.endedForGood(n, tree.VerdictFail, cause, say("exhausted", budget))
}

// gaveUp reports whether n is down for good because of its on_exhausted.
func (n *node) gaveUp() bool {
	return n.down == tree.PhaseFailed && n.spec.OnExhausted != nil && n.spec.OnExhausted.RetryAfter == 0
}

// startMended starts the supervisors that had given up and that the Edit changed.
func (e *edit) startMended() {
	for _, s := range e.mended {
		if s.down == tree.PhaseFailed && !s.belowDown() { // otherwise it started with one above, or will
			e.t.restartSupervisor(s, renewal{stay: true, start: string(e.cause.Kind)}, e.cause)
		}
	}
}
