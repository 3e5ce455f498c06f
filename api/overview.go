package api

import (
	"context"
	"net/http"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/childreport"
	"github.com/selfware/selfware/view"
)

const (
	// problemsPath is the one read that is answered from the node's own replica by default.
	problemsPath = "/v1/problems"
	// overviewAge is how long a list of problems is used again.
	overviewAge = 250 * time.Millisecond
	// nodeWait is how long a list waits for what it asks of other nodes. What is late is in the next one.
	nodeWait = 200 * time.Millisecond
	// leastWrites is how many writes it takes to call a disk slow.
	leastWrites = 10
)

// overviews are the lists that were computed last, by the tree that their readers are kept to.
type overviews struct {
	mu     sync.Mutex
	at     time.Time
	byTree map[string]view.Overview
	output outputCache
}

type problemsInput struct {
	Fresh bool `query:"fresh" doc:"Ask the leader, as other reads do by default. Without it the node answers at once from its own copy of the state, also without a quorum."`
}

type dryRunInput struct {
	Asked
	Body view.Action
}

func (s *Server) overviewRoutes() {
	add(s, read, access.View, get("problems", problemsPath, "cluster", "What is wrong, why, and what to do about it"), s.getProblems)
	add(s, read, access.Operate, op(http.MethodPost, "dry-run", "/v1/dry-run", "children", "What an action would stop and start; nothing is done"), s.dryRun)
}

func (s *Server) getProblems(ctx context.Context, in *problemsInput) (*answer[view.Overview], error) {
	if err := s.fresh(ctx, Asked{Stale: !in.Fresh}); err != nil {
		return nil, err
	}
	if in.Fresh {
		s.awaitUsage(ctx)
		s.overviews.mu.Lock()
		s.overviews.at = time.Time{}
		s.overviews.mu.Unlock()
	}
	o := s.Overview(ctx, visitOf(ctx).rights)
	return &answer[view.Overview]{o.Index, o}, nil
}

// Overview returns the list of problems from this node's replica, as a reader with these rights may see
// it: of one tree or all, and with the output of programs from the role operate on. It is computed when it
// is asked for, at most four times a second. Do not change the result, and do not call it within a View.
func (s *Server) Overview(ctx context.Context, rights access.Rights) view.Overview {
	o := s.overview(rights.Tree, s.Usage(ctx, false, nodeWait))
	o.Problems = slices.Clone(o.Problems)
	if rights.Role >= access.Operate {
		s.addOutput(ctx, o.Problems)
		return o
	}
	for i := range o.Problems {
		o.Problems[i].Cause = withoutOutput(o.Problems[i].Cause)
	}
	return o
}

func (s *Server) overview(only string, figures []NodeUsage) view.Overview {
	c := &s.overviews
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.at) >= overviewAge {
		c.at, c.byTree = time.Now(), make(map[string]view.Overview)
	}
	o, ok := c.byTree[only]
	if !ok {
		k := s.known(Asked{Stale: true})
		r, now := s.reports(k), s.ClusterTime()
		r.Tree, r.Nodes = only, nodeReports(figures)
		s.machine(k).View(func(v fsm.View) {
			if k != nil { // it may be ahead of the replica
				now = max(now, v.Clock()+r.Age)
			}
			o = view.Summarize(v, r, now)
		})
		c.byTree[only] = o
	}
	return o
}

// ClusterTime returns the cluster time. A node that does not lead counts on from the last entry.
func (s *Server) ClusterTime() time.Duration {
	now := s.now()
	if !s.cfg.Cluster.Leads() {
		entry, _ := s.cfg.Ages()
		now += entry
	}
	return now
}

// reports collects what this node knows besides the state.
func (s *Server) reports(k *known) view.Reports {
	f := s.gather()
	r := view.Reports{Leader: f.leader, NoLeader: f.leader == "", Undecided: f.halted, Differed: f.differed, Silent: make(map[string]bool)}
	for id := range f.suspects {
		r.Silent[id] = id != f.leader
	}
	for _, id := range s.cfg.Unheard() {
		r.Silent[id] = true
	}
	for _, id := range sortedKeys(f.peers) {
		if f.peers[id].Voter {
			r.Voters = append(r.Voters, id)
			r.Silent[id] = r.Silent[id] || k != nil && !k.Alive[id]
		}
	}
	_, r.Age = s.cfg.Ages()
	if k != nil && r.Age == 0 && !k.AsOf.IsZero() {
		r.Age = max(0, time.Since(k.AsOf))
	}
	return r
}

func nodeReports(figures []NodeUsage) map[string]view.NodeReport {
	all := make(map[string]view.NodeReport, len(figures))
	for _, u := range figures {
		var r view.NodeReport
		if u.Machine.DiskWrites >= leastWrites {
			r.DiskP99 = time.Duration(u.Machine.DiskP99 * float64(time.Second))
		}
		for _, c := range u.Children {
			r.Children = append(r.Children, childreport.ForView(c, u.At))
		}
		all[u.ID] = r
	}
	return all
}

func (s *Server) dryRun(ctx context.Context, in *dryRunInput) (*answer[view.Preview], error) {
	if err := s.fresh(ctx, in.Asked); err != nil {
		return nil, err
	}
	p, err := s.DryRun(ctx, visitOf(ctx).rights, in.Body)
	if err != nil {
		return nil, err
	}
	return &answer[view.Preview]{s.index(), p}, nil
}

// DryRun is view.DryRun on this node's replica, for a caller with these rights. It copies the whole
// state, so only one runs at a time. Its errors are a *Problem.
func (s *Server) DryRun(ctx context.Context, rights access.Rights, a view.Action) (view.Preview, error) {
	var asks any = &PathInput{Path: a.Target}
	if a.OnNode() {
		asks = &nodeInput{Node: a.Target}
	}
	if err := s.within(rights, asks); err != nil {
		return view.Preview{}, err
	}
	done, err := s.capacity.hashing.wait(ctx)
	if err != nil {
		return view.Preview{}, newProblem(http.StatusServiceUnavailable, CodeBusy, "other dry runs take too long; retry in a moment")
	}
	defer done()
	p, err := view.DryRun(s.machine(s.known(Asked{Stale: true})), a, rights.Tree, s.ClusterTime())
	if err != nil {
		return p, s.problem(err)
	}
	return p, nil
}

// schemaName tells a problem of the cluster from that of a request, in the OpenAPI document.
func schemaName(t reflect.Type, hint string) string {
	if t == reflect.TypeFor[view.Problem]() {
		return "ClusterProblem"
	}
	return huma.DefaultSchemaNamer(t, hint)
}
