package core

import (
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file is about the pause of a node, for its maintenance. Everything that runs there, or
// would start there again, is paused and stays with the node until ResumeNode, even if the node
// is lost and comes back meanwhile.
//
// A child that is on its way to another node goes there. Children that were stopped, have finished or
// have failed belong to no node, and can start wherever there is room. The exception is a significant
// child that ended for good on the paused node: its supervisor ends on resume. An operator can take a
// child to another node with a Move. If both a path and its node are paused, the child waits for both
// resumes.

// onPauseNode pauses all lives that would continue on the node, and binds them to it. It leaves out
// lives that are on their way to another node, were stopped, or have ended for good.
func (is *inputs) onPauseNode(in tree.PauseNode) error {
	cause := tree.Cause{Kind: tree.CauseOperator, Path: in.Node, Detail: string(describeRequester(in.By, in.Why))}
	p := &tree.PauseStatus{Node: in.Node, By: in.By, Why: in.Why, Since: is.at.Time}
	for _, n := range is.hosts.workersOnHost(in.Node) {
		l := n.life
		if n.parent == nil || l.Phase == tree.PhaseStopping && !l.Stay {
			continue
		}
		already := n.effectivePause() != nil
		l.Bound = p
		is.setLife(n, l)
		is.journal.recordDecision(n, tree.VerdictPause, cause, newMessage("stays.paused"))
		if !already {
			is.cancelPendingStart(n, cause)
		}
	}
	return nil
}

func (is *inputs) onResumeNode(in tree.ResumeNode) error {
	cause := tree.Cause{Kind: tree.CauseResume, Path: in.Node, Detail: string(message.Asked(text(in.By), text(in.Why)))}
	var freed []*node
	for _, n := range is.nodes.root.workersInSubtree() {
		if l := n.life; l.Bound != nil && l.Bound.Node == in.Node {
			l.Bound = nil
			is.setLife(n, l)
			if !l.Unheeded { // otherwise it has ended
				is.journal.recordDecision(n, tree.VerdictResume, cause, newMessage("resumes.node"))
			}
			freed = append(freed, n)
		}
	}
	is.resumeWorkers(freed, cause, in.Draining)
	return nil
}
