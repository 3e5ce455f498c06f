package api

import (
	"context"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/fsm"
)

// This file serves what `doctor` and `bundle` ask of each node. With stale=true it needs no leader.

const (
	maxExaminations = 8 // at once
	maxRefusedHosts = 4
)

// Doctor looks at this node and its machine.
type Doctor struct {
	Examine func(context.Context) doctor.Report
	Details func(context.Context) doctor.NodeDetails
}

// examinations is what a Server keeps for these routes.
type examinations struct {
	running atomic.Int32

	mu      sync.Mutex
	refused []string // the last host names that the API was called by, and does not know
}

// OfNode is the input of a read that a certain node answers.
type OfNode struct {
	Asked
	Node string `path:"node" maxLength:"256" doc:"Name or id of the node"`
}

type detailsInput struct {
	OfNode
	Brief bool `query:"brief" doc:"Only the metrics"`
}

func (s *Server) doctorRoutes() {
	add(s, read, access.Operate, get("doctor", "/v1/nodes/{node}/doctor", "nodes", "Have a node check its machine and probe the ports of the others"), s.examine)
	add(s, read, access.Admin, get("details", "/v1/nodes/{node}/details", "nodes", "Log, goroutines, limits and metrics of a node"), s.details)
}

// onNode answers with the result of do on the node that is meant. That may be lost: it is tried all the same.
func onNode[T any](ctx context.Context, s *Server, in OfNode, do func() T) (*answer[T], error) {
	if !visitOf(ctx).here {
		n, err := look(ctx, s, in.Asked, func(p *picture) (fsm.Node, error) {
			n, err := p.v.Node(in.Node)
			if err != nil {
				return fsm.Node{}, notFound("there is no node %q", in.Node)
			}
			return *n, nil
		})
		if err != nil {
			return nil, err
		} else if n.Body.ID != s.cfg.Self.ID {
			return nil, elsewhereOn(ctx, "the answer", &n.Body)
		}
	}
	if s.cfg.Doctor == nil {
		return nil, notFound("this node cannot look at its machine")
	}
	defer s.examinations.running.Add(-1)
	if s.examinations.running.Add(1) > maxExaminations {
		return nil, newProblem(http.StatusServiceUnavailable, CodeBusy, "too many others examine this node; retry in a moment")
	}
	return &answer[T]{s.index(), do()}, nil
}

func (s *Server) examine(ctx context.Context, in *OfNode) (*answer[doctor.Report], error) {
	return onNode(ctx, s, *in, func() doctor.Report {
		r := s.cfg.Doctor.Examine(ctx)
		r.Findings = append(r.Findings, s.refusedHosts()...)
		return r
	})
}

func (s *Server) details(ctx context.Context, in *detailsInput) (*answer[doctor.NodeDetails], error) {
	return onNode(ctx, s, in.OfNode, func() (d doctor.NodeDetails) {
		if !in.Brief {
			d = s.cfg.Doctor.Details(ctx)
		}
		d.Metrics = string(new(Scraped).page(s.writeNode).Body)
		return d
	})
}

var hostName = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]*$`)

// noteRefused remembers a host. Anybody may have sent it, and it will stand in a command.
func (e *examinations) noteRefused(host string) {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if host = strings.ToLower(host); len(host) > 253 || !hostName.MatchString(host) {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if !slices.Contains(e.refused, host) {
		e.refused = append(e.refused[max(0, len(e.refused)+1-maxRefusedHosts):], strings.Clone(host))
	}
}

func (s *Server) refusedHosts() (all []doctor.Finding) {
	s.examinations.mu.Lock()
	defer s.examinations.mu.Unlock()
	for _, host := range s.examinations.refused {
		if !s.knownHost(host) {
			all = append(all, doctor.Found(doctor.Watch, "API names", "somebody has called it %s, and was refused", host).
				Mend("if that name is yours, add the line %s to the file api-names in its data dir", host))
		}
	}
	if all == nil {
		return []doctor.Finding{doctor.Found(doctor.OK, "API names", "none was refused")}
	}
	return all
}
