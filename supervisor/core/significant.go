package core

import "github.com/selfware/selfware/tree"

// This file ends a supervisor when its work is done (ChildSpec.Significant, AutoShutdown), which is when
// a significant child has ended by itself and for good. For its own supervisor, the ended supervisor is
// then a child that ended with reason shutdown, like a supervisor that gave up: it is restarted only if
// it is permanent. If the root ends like this, the tree is finished until a Start.

// endWorkerForGood handles a worker that ended by itself and is not restarted. During a pause its
// supervisor does not end yet: a significant child stays bound to the pause, even to the pause of its
// node, and its supervisor ends on resume.
func (sv *supervision) endWorkerForGood(n *node, v tree.Verdict, cause tree.Cause, sentence text) {
	paused, bound, phase := n.effectivePause() != nil, n.life.Bound, tree.PhaseFinished
	if v == tree.VerdictFail {
		phase = tree.PhaseFailed
	}
	sv.setIdlePhase(n, phase)
	if !paused {
		sv.recordFinalEnd(n, v, cause, sentence)
		return
	}
	if n.spec.Significant {
		l := n.life
		l.Unheeded, l.Bound = true, bound
		sv.setLife(n, l)
	}
	sv.journal.recordDecision(n, v, cause, sentence)
}

// recordFinalEnd records that n has ended by itself and for good. It also ends n's supervisor if
// auto_shutdown says so.
func (sv *supervision) recordFinalEnd(n *node, v tree.Verdict, cause tree.Cause, sentence text) {
	if !n.triggersAutoShutdown() {
		sv.journal.recordDecision(n, v, cause, sentence)
		return
	}
	sv.shutDownParent(n, cause, sentence)
}

// shutDownParent ends n's supervisor because n has ended.
func (sv *supervision) shutDownParent(n *node, cause tree.Cause, sentence text) {
	s := n.parent
	shuts, shut := "shuts", "shut"
	if s.autoShutdown == tree.AutoAll {
		shuts, shut = "shuts.last", "shut.last"
	}
	sv.journal.recordDecision(n, tree.VerdictShutdown, cause, newMessage(shuts, sentence, text(s.path), text(s.autoShutdown)))
	sv.autoShutDown(s, tree.Cause{Kind: tree.CauseShutdown, Path: n.path, Detail: string(newMessage(shut, text(n.path)))})
}

// triggersAutoShutdown reports whether n's supervisor must end with it.
func (n *node) triggersAutoShutdown() bool {
	s := n.parent
	if !n.spec.Significant {
		return false
	}
	switch s.autoShutdown {
	case tree.AutoAny:
		return true
	case tree.AutoAll:
		for _, c := range s.children {
			if c != n && !isGap(c) && c.spec.Significant && c.isRunningOrDue() {
				return false
			}
		}
		return true
	}
	return false
}

// isRunningOrDue reports whether n runs or is about to start. For a supervisor this is true until it has
// ended or was stopped as a whole.
func (n *node) isRunningOrDue() bool {
	if n.isWorker() {
		return !n.life.isAtRest()
	}
	return n.down == ""
}

// autoShutDown ends the supervisor s because of its significant children. For its own supervisor, s is a
// child that ended with reason shutdown, so s is restarted only if it is permanent.
func (sv *supervision) autoShutDown(s *node, cause tree.Cause) {
	switch {
	case s.parent == nil:
		sv.endSubtree(s, tree.PhaseFinished)
		sv.journal.recordDecision(s, tree.VerdictFinish, cause, newMessage("finishes"))
	case s.spec.RestartType == tree.Permanent:
		sv.handleFailure(s, cause, false)
	default:
		sv.endSubtree(s, tree.PhaseFinished)
		sv.recordFinalEnd(s, tree.VerdictFinish, cause, newMessage("finishes", text(s.spec.RestartType)))
	}
}
