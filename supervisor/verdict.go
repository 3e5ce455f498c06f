package supervisor

import "github.com/selfware/selfware/tree"

// This file is about exit requests and exit rules. A child may know best what should follow from
// its end. It can ask for it before (Word of the event; for a process, package runner reads
// X_SELFWARE=), or end with a code or signal that has a rule (ExitRules). The first of these that
// applies decides:
//
//  1. If the end was ordered, the child's wishes do not count.
//  2. If the node caused the end (not up in time, unhealthy, fenced) or found it to be fatal,
//     neither the exit request nor the exit code counts.
//  3. The exit request.
//  4. The exit rules.
//  5. The restart type.
//
// What can follow:
//
//   - finish: the child is finished, like a transient child with a normal exit. fail: it has
//     failed, like a temporary child. Both hold for any restart type, and nothing is charged. A
//     finished child comes back when its group restarts, a failed one does not. Both come back
//     when their supervisor restarts as a whole, when an operator starts them, and when an Edit
//     changes their program or their exit rules or makes them permanent.
//   - move: a crash, which is charged, and the next life starts on another node. A temporary
//     child has no next life.
//   - escalate: like a fatal failure.
//
// A disconnected node does not answer these ends; it reports them when there is a leader.
//
// A running child may ask to be moved (EventAsked). It did not fail, so nothing is charged, and
// it moves alone, as if an operator had moved it. So that no child moves for ever, this works
// once in the period of its supervisor's policy, counted in cluster time. Otherwise the child
// stays, and `why` says so. A life asks once; repeats are stale.
//
// An Edit of exit rules restarts nothing. It reaches a disconnected node when that is back.

// onAsked handles the request of a running child to be moved.
func (t *Tree) onAsked(n *node, ev tree.ChildEvent, fit bool) error {
	if ev.Word == tree.VerdictRestart && len(n.spec.Program.WatchFiles) > 0 {
		return t.onFilesChanged(n, ev, fit)
	}
	l := n.life
	if l.Phase == tree.PhaseStopping || l.Asked || !fit || n.job != nil {
		return tree.ErrStale
	}
	if ev.Word != tree.VerdictMove {
		return refuse("asks.word", text(n.path), outside(ev.Word))
	}
	if n.home != "" {
		return refuse("asks.each", text(n.path))
	}
	l.Asked = true
	t.become(n, l)
	cause := tree.Cause{Kind: tree.CauseWord, Path: n.path, Detail: string(ev.Said())}
	if p := n.paused(); p != nil {
		t.decide(n, tree.VerdictStay, cause, say("asks.paused", p.Text()))
		return nil
	}
	period := n.parent.policy.MaxSeconds
	if n.restarts().askedUntil > 0 && t.at.Time <= n.restarts().askedUntil {
		t.decide(n, tree.VerdictStay, cause, say("asks.again", span(period)))
		return nil
	}
	n.editRestarts().askedUntil = t.at.Time + period
	t.renew(n, renewal{avoid: []string{l.Node}, start: "move"})
	t.decideOn(n, l.Node, tree.VerdictMove, cause, say("asks"))
	return nil
}
