package core

import "github.com/selfware/selfware/tree"

// This file is about exit requests and exit rules. A child may know best what should follow from its
// end. It can send an exit request before it ends (ChildEvent.Word; for a process, package runner reads
// X_SELFWARE=). Or it can exit with a code or signal that has a rule (ExitRules). The first of these
// that applies decides:
//
//  1. If the child was ordered to stop, its request and its rules are ignored.
//  2. If the node caused the end (not up in time, unhealthy, fenced) or found it to be fatal, the exit
//     request and the exit code are ignored.
//  3. The exit request.
//  4. The exit rules.
//  5. The restart type.
//
// The possible results are:
//
//   - finish: the child is finished, like a transient child with a normal exit.
//   - fail: the child has failed, like a temporary child.
//   - move: the end is a crash that counts as a restart, and the next life starts on another node. A
//     temporary child has no next life.
//   - escalate: the end is treated as a fatal failure.
//
// finish and fail apply to any restart type, and no restart is counted. A finished child starts again
// when its group restarts, but a failed child does not. Both start again when their supervisor restarts
// as a whole, when an operator starts them, and when an Edit changes their program or their exit rules
// or makes them permanent.
//
// A disconnected node does not restart a child after these ends. It reports them when there is a leader.
//
// A running child may ask to be moved (EventAsked). It has not failed, so the move does not count as a
// restart, and no sibling restarts, as if an operator had moved it. To keep a child from moving forever,
// the request is granted once per period of its supervisor's policy, in cluster time. Otherwise the
// child stays, and `why` says so. Each life can ask once; repeated requests are stale.
//
// An Edit of exit rules restarts nothing. A disconnected node gets the new rules when it is back.

// onChildRequest handles the request of a running child to be moved, or to be restarted because a watched file
// has changed.
func (is *inputs) onChildRequest(n *node, ev tree.ChildEvent, nodeUsable bool) error {
	if ev.Word == tree.VerdictRestart && len(n.spec.Program.WatchFiles) > 0 {
		return is.onFilesChanged(n, ev, nodeUsable)
	}
	l := n.life
	if l.Phase == tree.PhaseStopping || l.Asked || !nodeUsable || n.job != nil {
		return tree.ErrStale
	}
	if ev.Word != tree.VerdictMove {
		return refusalError("asks.word", text(n.path), plainText(ev.Word))
	}
	if n.home != "" {
		return refusalError("asks.each", text(n.path))
	}
	l.Asked = true
	is.setLife(n, l)
	cause := tree.Cause{Kind: tree.CauseWord, Path: n.path, Detail: string(ev.Said())}
	if p := n.effectivePause(); p != nil {
		is.journal.recordDecision(n, tree.VerdictStay, cause, newMessage("asks.paused", p.Text()))
		return nil
	}
	period := n.parent.policy.MaxSeconds
	if n.readRestartState().askedUntil > 0 && is.at.Time <= n.readRestartState().askedUntil {
		is.journal.recordDecision(n, tree.VerdictStay, cause, newMessage("asks.again", durationText(period)))
		return nil
	}
	n.mutableRestartState().askedUntil = is.at.Time + period
	is.startNextLife(n, startOptions{avoid: []string{l.Node}, reason: "move"})
	is.journal.recordDecisionOn(n, l.Node, tree.VerdictMove, cause, newMessage("asks"))
	return nil
}
