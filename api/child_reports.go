package api

import (
	"context"
	"fmt"
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/childreport"
)

// This file serves what children report about themselves, and the results of their health
// checks. These are not replicated: they may change many times a second, and no decision
// depends on them. The node that runs a child keeps its last report and is asked for it.

// Says is the last report of a running child, and the result of its health checks.
type Says struct {
	Path string `json:"path" example:"shop/web/api"`
	Node string `json:"node"` // its name
	PID  int    `json:"pid"`
	// Status is its last STATUS= (sd_notify(3)), as valid UTF-8 of at most about 256 bytes.
	Status string `json:"status,omitempty" example:"412 requests, 3 waiting" doc:"Its last STATUS= (sd_notify(3))"`
	// NotReady is why its readiness check fails.
	NotReady string `json:"not_ready,omitempty" doc:"Why its readiness check fails"`
	// NotEnforced says which of its limits its node does not enforce, and why.
	NotEnforced string `json:"not_enforced,omitempty" doc:"Which of its limits its node does not enforce, and why"`
	// Health is the last result of its liveness check, or Unhealthy for a function that should
	// have returned; absent if there is neither.
	Health   string `json:"health,omitempty" enum:"Healthy,Degraded,Unhealthy" doc:"Result of its liveness check. A function that was told to end and does not return is Unhealthy too"`
	Severity string `json:"severity,omitempty" enum:"Warning,Critical,Fatal" doc:"Of Unhealthy"`
	Reason   string `json:"reason,omitempty" doc:"Why it is not Healthy"`
	// Hooks says which hook runs, and why the last reload has failed.
	Hooks string `json:"hooks,omitempty" doc:"Which hook runs, and why the last reload has failed"`
}

func (s *Server) saysRoutes() {
	route := get("says", "/v1/says", "children", "Status texts and health of workers, from the node where they run")
	route.Description = "Of one worker, or of all on a node that report a status or have a liveness check. " +
		"Empty if it does not run, or reports nothing. This is not replicated: if the node cannot be reached, the answer is an error."
	add(s, read, access.View, route, s.says)
}

type saysInput struct {
	Asked
	Path string `query:"path" maxLength:"8192" doc:"Path of a worker; all of the node if absent" example:"shop/web/api"`
	Node string `query:"node" maxLength:"256" doc:"Node to ask, by name or id; where the worker runs if absent"`
}

func (s *Server) says(ctx context.Context, in *saysInput) (*answer[[]Says], error) {
	if !visitOf(ctx).here {
		if err := s.fresh(ctx, in.Asked); err != nil {
			return nil, err
		}
		n, err := s.speaker(in.Path, in.Node)
		switch {
		case err != nil:
			return nil, err
		case n == nil:
			return &answer[[]Says]{s.index(), []Says{}}, nil
		case n.ID != s.cfg.Self.ID:
			return nil, elsewhereOn(ctx, "the child", n)
		}
	}
	list := []Says{}
	for _, p := range s.cfg.Live() {
		r := childreport.FromProcess(p)
		if (in.Path == "" || r.Path == in.Path) && in.shows(r.Path) && r.HasText() {
			list = append(list, saysOf(r, s.cfg.Self.Name))
		}
	}
	return &answer[[]Says]{s.index(), list}, nil
}

// saysOf returns a report in the form of the API.
func saysOf(r childreport.Report, node string) Says {
	return Says{
		Path: r.Path, Node: node, PID: r.PID, Status: r.Status, NotReady: r.NotReady, NotEnforced: r.NotEnforced,
		Health: r.Health, Severity: r.Severity, Reason: r.Reason, Hooks: r.Hooks,
	}
}

// speaker returns the node to ask: the one given, or that of the worker; nil if the worker does
// not run.
func (s *Server) speaker(path, asked string) (n *fsm.Node, err error) {
	s.picture(func(p *picture) {
		key := asked
		switch {
		case path != "":
			t, st, fault := p.find(path)
			if err = fault; err == nil && st.Supervisor {
				err = badRequest("%s is a supervisor, and reports nothing; name one of its workers: %s", path, workersOf(t, path))
			}
			if err != nil {
				return
			}
			if key == "" {
				key = st.Node
			}
		case key == "":
			err = badRequest("name a worker (path), or a node")
			return
		}
		if key == "" {
			return
		}
		if n, err = p.v.Node(key); err != nil {
			err = notFound("there is no node %q", asked)
			return
		}
		if n.State != fsm.NodeAlive {
			err = newProblem(http.StatusBadGateway, CodeUnreachable, fmt.Sprintf("cannot ask node %s: it is %s", n.Name, n.State))
		}
	})
	return n, err
}
