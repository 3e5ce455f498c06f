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
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/fsm"
)

// This file serves the requests that `doctor` and `bundle` send to each node. With stale=true they need
// no leader.

const (
	maxExaminations = 8 // at once
	maxRefusedHosts = 4
	// containerTrialTimeout replaces answerTimeout for a request that starts a container.
	containerTrialTimeout = 150 * time.Second
)

// examinations is the part of Server that the doctor routes use.
type examinations struct {
	running atomic.Int32

	mu      sync.Mutex
	refused []string // the most recent unknown host names in requests
}

// OfNode is the input of a read that one specific node answers.
type OfNode struct {
	Asked
	Node string `path:"node" maxLength:"256" doc:"Name or id of the node"`
}

type doctorInput struct {
	OfNode
	Container bool `query:"container" doc:"Instead of the other checks, start a container with a network and remove it again. This may take two minutes."`
	Outside   bool `query:"outside" doc:"Only check whether the addresses and routes of the machine keep published ports or containers from the internet"`
}

// isContainerTrial reports whether a request has doctorInput.Container.
func isContainerTrial(r *http.Request) bool {
	return strings.HasSuffix(r.URL.Path, "/doctor") && r.URL.Query().Get("container") == "true"
}

type detailsInput struct {
	OfNode
	Brief bool `query:"brief" doc:"Only the metrics"`
}

// answerOnNode answers with the result of do if this is the requested node, and otherwise redirects the
// request there. It tries even a node that is marked as lost.
func answerOnNode[T any](ctx context.Context, s *Server, in OfNode, do func() T) (*answer[T], error) {
	if !requestInfoOf(ctx).here {
		n, err := s.answerRead(ctx, in.Asked, func(p *stateReader) (fsm.Node, error) {
			n, err := p.v.Node(in.Node)
			if err != nil {
				return fsm.Node{}, notFound("there is no node %q", in.Node)
			}
			return *n, nil
		})
		if err != nil {
			return nil, err
		} else if n.Body.ID != s.cfg.Self.ID {
			return nil, redirectToNode(ctx, "the answer", &n.Body)
		}
	}
	defer s.examinations.running.Add(-1)
	if s.examinations.running.Add(1) > maxExaminations {
		return nil, newProblem(http.StatusServiceUnavailable, apitype.CodeBusy, "too many checks of this node are running; retry in a moment")
	}
	return &answer[T]{s.replicaIndex(), do()}, nil
}

func (s *Server) getDoctorReport(ctx context.Context, in *doctorInput) (*answer[doctor.Report], error) {
	return answerOnNode(ctx, s, in.OfNode, func() doctor.Report {
		if in.Container {
			return s.node.TryContainer(ctx)
		}
		if in.Outside {
			return s.node.ExamineOutside()
		}
		r := s.node.Examine(ctx)
		r.Findings = append(r.Findings, s.refusedHostFindings()...)
		return r
	})
}

func (s *Server) getNodeDetails(ctx context.Context, in *detailsInput) (*answer[doctor.NodeDetails], error) {
	return answerOnNode(ctx, s, in.OfNode, func() (d doctor.NodeDetails) {
		if !in.Brief {
			d = s.node.Details(ctx)
		}
		d.Metrics = string(new(Scraped).renderPage(s.monitoring.writeOwnMetrics).Body)
		return d
	})
}

var hostName = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]*$`)

// recordRefusedHost remembers the host name of a refused request. It ignores invalid names, because
// anyone can send one and it is later shown in a suggested command.
func (e *examinations) recordRefusedHost(host string) {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.ToLower(host)
	if len(host) > 253 || !hostName.MatchString(host) {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if !slices.Contains(e.refused, host) {
		e.refused = append(e.refused[max(0, len(e.refused)+1-maxRefusedHosts):], strings.Clone(host))
	}
}

func (s *Server) refusedHostFindings() (all []doctor.Finding) {
	s.examinations.mu.Lock()
	defer s.examinations.mu.Unlock()
	for _, host := range s.examinations.refused {
		if !s.isKnownHost(host) {
			all = append(all, doctor.Found(doctor.Watch, "API names", "somebody has called it %s, and was refused", host).
				Mend("if that name is yours, add the line %s to the file api-names in its data dir", host))
		}
	}
	if all == nil {
		return []doctor.Finding{doctor.Found(doctor.OK, "API names", "none was refused")}
	}
	return all
}
