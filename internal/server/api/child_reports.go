package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/process/runner"
)

// This file serves what children report about themselves, and the results of their health
// checks. These are not replicated: they may change many times a second, and no decision
// depends on them. The node that runs a child keeps its last report and is asked for it.

type saysInput struct {
	Asked
	Path string `query:"path" maxLength:"8192" doc:"Path of a worker. The default is all workers on the node" example:"shop/web/api"`
	Node string `query:"node" maxLength:"256" doc:"Node to ask, by name or id. The default is the node where the worker runs"`
}

func (s *Server) getChildReports(ctx context.Context, in *saysInput) (*answer[[]apitype.Says], error) {
	if !requestInfoOf(ctx).here {
		if err := s.ensureFresh(ctx, in.Asked); err != nil {
			return nil, err
		}
		n, err := s.findReportingNode(in.Path, in.Node)
		switch {
		case err != nil:
			return nil, err
		case n == nil:
			return &answer[[]apitype.Says]{s.replicaIndex(), []apitype.Says{}}, nil
		case n.ID != s.cfg.Self.ID:
			return nil, redirectToNode(ctx, "the child", n)
		}
	}
	list := []apitype.Says{}
	for _, p := range s.node.Live() {
		says := saysOf(p, s.cfg.Self.Name)
		hasText := says != apitype.Says{Path: says.Path, Node: says.Node, PID: says.PID}
		if (in.Path == "" || says.Path == in.Path) && in.mayShow(says.Path) && hasText {
			list = append(list, says)
		}
	}
	return &answer[[]apitype.Says]{s.replicaIndex(), list}, nil
}

// saysOf returns the texts that /v1/says shows for a process or a function of this node.
func saysOf(p runner.Process, node string) apitype.Says {
	return apitype.Says{
		Path: p.Name, Node: node, PID: p.PID, Status: p.Status, NotReady: p.NotReady, NotEnforced: p.NotEnforced,
		Health: apitype.ChildHealth(p.Health), Severity: apitype.FailureSeverity(p.Severity),
		Reason: p.Reason, Hooks: p.Hooks, Waiting: cmp.Or(p.Waiting, p.StartupFailure),
	}
}

// findReportingNode returns the node to ask for reports: the requested node, or else the node that runs
// the worker at path. It returns nil if the worker is not running.
func (s *Server) findReportingNode(path, requestedNode string) (n *fsm.Node, err error) {
	s.readState(func(p *stateReader) {
		key := requestedNode
		switch {
		case path != "":
			t, st, fault := p.findChild(path)
			if err = fault; err == nil && st.Supervisor {
				err = badRequest("%s is a supervisor, and reports nothing; name one of its workers: %s", path, formatFirstWorkers(t, path))
			}
			if err != nil {
				return
			}
			key = cmp.Or(key, st.Node)
		case key == "":
			err = badRequest("name a worker (path), or a node")
			return
		}
		if key == "" {
			return
		}
		if n, err = p.v.Node(key); err != nil {
			err = notFound("there is no node %q", requestedNode)
			return
		}
		if n.State != fsm.NodeAlive {
			err = newProblem(http.StatusBadGateway, apitype.CodeUnreachable, fmt.Sprintf("cannot ask node %s: it %s", n.Name, describeNodeState(n.State)))
		}
	})
	return n, err
}
