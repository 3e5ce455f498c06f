package api

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

type pauseNodeInput struct {
	Written
	Node string `path:"node" maxLength:"256" doc:"Node, by name or id"`
	Body apitype.PauseNode
}

type resumeNodeInput struct {
	Written
	Node string `path:"node" maxLength:"256" doc:"Node, by name or id"`
	Body apitype.ResumeNode
}

func (s *Server) pauseNode(ctx context.Context, in *pauseNodeInput) (*answer[apitype.Done], error) {
	long, err := action.ParseFor(in.Body.For)
	if err != nil {
		return nil, badRequest("%v", err)
	}
	a := view.Action{Operation: "pause-node", Target: in.Node, For: in.Body.For, Why: in.Body.Why}
	return s.submitAction(ctx, in.Written, a, func(r fsm.Result) string {
		return fmt.Sprintf("node %s is paused for %v%s", in.Node, long, describeAffectedChildren(r, tree.VerdictPause, "stay with it"))
	})
}

func (s *Server) resumeNode(ctx context.Context, in *resumeNodeInput) (*answer[apitype.Done], error) {
	a := view.Action{Operation: "resume-node", Target: in.Node, Why: in.Body.Why}
	return s.submitAction(ctx, in.Written, a, func(r fsm.Result) string {
		return "node " + in.Node + " is resumed" + describeAffectedChildren(r, tree.VerdictResume, "waited for it or ran on there")
	})
}

// describeAffectedChildren returns a clause that counts the decisions with a verdict, or "" if there are
// none.
func describeAffectedChildren(r fsm.Result, v tree.Verdict, what string) string {
	n := 0
	for i := range r.Decisions {
		if r.Decisions[i].Verdict == v {
			n++
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; children that %s: %d", what, n)
}

// nodePause returns the pause of a node, or nil if the node is not paused.
func (p *stateReader) nodePause(n *fsm.Node) *apitype.Paused {
	if n.Paused == nil {
		return nil
	}
	until := p.wallTime(n.Paused.Until)
	return &apitype.Paused{Node: n.Name, By: n.Paused.By, Why: n.Paused.Why, Since: p.wallTime(n.Paused.Since), Until: &until}
}

type leavingInput struct {
	Asked
	Node string `path:"node" maxLength:"256" doc:"Node, by name or id"`
}

func (s *Server) previewDrain(ctx context.Context, in *leavingInput) (*answer[[]apitype.Leaving], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) ([]apitype.Leaving, error) { return p.childrenMovedByDrain(in.Node) })
}

func (p *stateReader) childrenMovedByDrain(nameOrID string) ([]apitype.Leaving, error) {
	n, err := p.v.Node(nameOrID)
	if err != nil {
		return nil, notFound("there is no node %q", nameOrID)
	}
	all := []apitype.Leaving{}
	for _, l := range decide.Leavers(p.v, n.ID) {
		if !p.mayShow(l.Path) {
			continue
		}
		c, found := p.v.Tree(tree.TreeName(l.Path)).Find(l.Path)
		one := apitype.Leaving{Path: l.Path, Nowhere: p.names.replaceIDs(l.Nowhere), Stays: l.Stays, HasVolumes: len(p.v.VolumesByPath()[l.Path]) > 0}
		one.Pinned = found && c.Spec().Stays && (c.Spec().IsPinned() || !one.HasVolumes)
		all = append(all, one)
	}
	return all, nil
}

// describeNodeState returns the words that follow the name of a node in a sentence, such as "is lost".
func describeNodeState(state fsm.NodeState) string {
	if state == fsm.NodeGone {
		return "has left the cluster"
	}
	return "is " + string(state)
}
