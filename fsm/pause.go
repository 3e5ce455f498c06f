package fsm

import (
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// MaxNodePause is the longest pause of a node, counted from the last request for it. The limit keeps
// children from waiting for ever if somebody forgets the pause.
const MaxNodePause = 7 * 24 * time.Hour

// NodePause says that an operator is working on a node. Nothing starts on the node, and its children
// stay assigned to it, even while it is down (tree.PauseNode).
type NodePause struct {
	By    string        `cbor:"1,keyasint,omitempty"`
	Why   string        `cbor:"2,keyasint,omitempty"`
	Since time.Duration `cbor:"3,keyasint"` // cluster time
	Until time.Duration `cbor:"4,keyasint"` // cluster time
}

// pauseNode begins or ends the pause of a node. A repeated request sets a new end.
func (s *state) pauseNode(in *PauseNode, by string) Result {
	n, err := s.findNode(in.Node)
	switch {
	case err != nil:
		return Result{Err: err}
	case len(in.Why) > tree.MaxWhy:
		return Result{Err: refusalError("long-reason", numberText(len(in.Why)), numberText(tree.MaxWhy))}
	case in.For == 0:
		return s.resumeNode(n, in, by)
	case in.For < 0 || in.For > MaxNodePause:
		return Result{Err: refusalError("node.pause.long", durationText(MaxNodePause), durationText(in.For))}
	case n.State == NodeGone:
		return Result{Err: refusalError("node.pause.left", plainText(n.Name))}
	}
	next := *n
	next.Paused = &NodePause{By: by, Why: in.Why, Since: s.clock, Until: s.clock + in.For}
	if n.Paused != nil {
		next.Paused.Since = n.Paused.Since
	}
	s.putNode(&next)
	s.nodesChanged = true
	s.appendNodeRecord(&next, "node.paused", durationText(in.For), message.Asked(plainText(by), plainText(in.Why)))
	if n.Paused != nil {
		return Result{}
	}
	ds := s.sendMembersToTrees()
	return Result{Decisions: append(ds, s.stepAllTrees(tree.PauseNode{Node: n.ID, By: by, Why: in.Why})...)}
}

func (s *state) resumeNode(n *Node, in *PauseNode, by string) Result {
	switch {
	case in.Due && (n.Paused == nil || s.clock < n.Paused.Until):
		return Result{Err: tree.ErrStale} // somebody has resumed it, or extended the pause
	case n.Paused == nil:
		return Result{Err: refusalError("node.pause.not", plainText(n.Name))}
	}
	who, why := plainText(by), plainText(in.Why)
	if in.Due {
		who, why = newMessage("by-cluster"), newMessage("pause.over")
	}
	next := *n
	s.putNode(&next)
	return Result{Decisions: s.endPause(&next, who, why)}
}

// endPause ends the pause of n and starts the children that waited for it, on n or elsewhere. It changes
// n, so n must not be shared.
func (s *state) endPause(n *Node, by, why text) []tree.Decision {
	if n.Paused == nil {
		return nil
	}
	n.Paused = nil
	s.nodesChanged = true
	s.appendNodeRecord(n, "node.resumed", message.Asked(by, why))
	ds := s.sendMembersToTrees()
	return append(ds, s.stepAllTrees(tree.ResumeNode{Node: n.ID, By: string(by), Why: string(why), Draining: s.drainingNodeIDs()})...)
}
