package fsm

import (
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// MaxNodePause is the longest pause of a node, counted from the last request for it. So children
// do not wait for ever if somebody forgets the pause.
const MaxNodePause = 7 * 24 * time.Hour

// NodePause says that an operator works on a node. Nothing starts there, and its children stay
// with it, even while it is down (tree.PauseNode).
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
		return Result{Err: refuse("long-reason", num(len(in.Why)), num(tree.MaxWhy))}
	case in.For == 0:
		return s.resumeNode(n, in, by)
	case in.For < 0 || in.For > MaxNodePause:
		return Result{Err: refuse("node.pause.long", span(MaxNodePause), span(in.For))}
	case n.State == NodeGone:
		return Result{Err: refuse("node.pause.left", outside(n.Name))}
	}
	next := *n
	next.Paused = &NodePause{By: by, Why: in.Why, Since: s.clock, Until: s.clock + in.For}
	if n.Paused != nil {
		next.Paused.Since = n.Paused.Since
	}
	s.putNode(&next)
	s.nodesChanged = true
	s.recordNode(&next, "node.paused", span(in.For), message.Asked(outside(by), outside(in.Why)))
	if n.Paused != nil {
		return Result{}
	}
	ds := s.tellNodes()
	return Result{Decisions: append(ds, s.eachTree(tree.PauseNode{Node: n.ID, By: by, Why: in.Why})...)}
}

func (s *state) resumeNode(n *Node, in *PauseNode, by string) Result {
	switch {
	case in.Due && (n.Paused == nil || s.clock < n.Paused.Until):
		return Result{Err: tree.ErrStale} // somebody has resumed it, or extended the pause
	case n.Paused == nil:
		return Result{Err: refuse("node.pause.not", outside(n.Name))}
	}
	who, why := outside(by), outside(in.Why)
	if in.Due {
		who, why = say("by-cluster"), say("pause.over")
	}
	next := *n
	s.putNode(&next)
	return Result{Decisions: s.endPause(&next, who, why)}
}

// endPause starts what waited for the node, there or elsewhere. It changes n, so n must not be
// shared.
func (s *state) endPause(n *Node, by, why text) []tree.Decision {
	if n.Paused == nil {
		return nil
	}
	n.Paused = nil
	s.nodesChanged = true
	s.recordNode(n, "node.resumed", message.Asked(by, why))
	ds := s.tellNodes()
	return append(ds, s.eachTree(tree.ResumeNode{Node: n.ID, By: string(by), Why: string(why), Draining: s.draining()})...)
}
