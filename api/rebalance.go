package api

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

type rebalanceInput struct {
	Written
	Body apitype.Rebalance
}

func (s *Server) addRebalanceRoute() {
	route := newOperation(http.MethodPost, "rebalance", "/v1/rebalance", "children", "Spread instances that share a node over other nodes")
	addRoute(s, write, access.Operate, route, s.rebalance)
}

func (s *Server) rebalance(ctx context.Context, in *rebalanceInput) (*answer[apitype.Rebalanced], error) {
	var moves []decide.Rebalance
	var err error
	result := apitype.Rebalanced{Moves: []apitype.Move{}}
	result.Index = s.readState(func(p *stateReader) {
		var singles []decide.Rebalance
		moves, singles, err = listRebalances(p.v, cmp.Or(in.Body.Path, requestInfoOf(ctx).rights.Tree))
		result.Message = describeRebalance(in.Body, len(moves), len(singles))
		if in.Body.All {
			moves = append(moves, singles...)
		}
		for _, m := range moves {
			result.Moves = append(result.Moves, apitype.Move{Path: m.Path, From: p.names.nameOf(m.From), To: p.names.nameOf(m.To)})
		}
	})
	if err != nil {
		return nil, err
	}
	if in.Body.DryRun {
		moves = nil
	}
	for _, cmd := range rebalanceCommands(moves) { // each names the runs that it moves, so a repetition does no harm
		cmd.By = in.recordedAuthor(ctx)
		cmd.Evict.Why += "; asked by " + cmd.By // the decisions quote only the reason
		r, err := s.cfg.Cluster.Submit(ctx, cmd)
		if err != nil {
			return nil, err
		}
		result.Index = r.Index
	}
	return &answer[apitype.Rebalanced]{result.Index, result}, nil
}

// describeRebalance returns the answer to a request, given how many instances and single workers can move.
func describeRebalance(ask apitype.Rebalance, instances, singles int) string {
	const downtime = "stops first, and is down until it has started on its new node"
	var moving []string
	if instances > 0 {
		moving = append(moving, textutil.Count(instances, "instance", "instances"))
	}
	note := ""
	switch count := textutil.Count(singles, "single worker", "single workers"); {
	case singles > 0 && ask.All:
		moving, note = append(moving, count), "; a single worker "+downtime
	case singles > 0:
		note = "; add --all to move " + count + " (each " + downtime + ")"
	case instances == 0 && ask.All:
		note = ", and no single worker to a node with at least two fewer children"
	}
	switch {
	case len(moving) == 0:
		return "nothing to rebalance: no instance can move to a healthy node that has at least two fewer instances of its child" + note
	case ask.DryRun:
		return "dry run, nothing was changed: " + textutil.AndList(moving) + " would move" + note
	}
	return "rebalance is accepted: " + textutil.AndList(moving) + " will move" + note
}

// listRebalances checks a path, and returns the moves for it. The path of an instance stands for its child.
func listRebalances(v fsm.View, path string) (instances, singles []decide.Rebalance, err error) {
	if path != "" {
		t := v.Tree(tree.TreeName(path))
		if t == nil {
			return nil, nil, notFound("there is no tree %q", tree.TreeName(path))
		}
		child, found := t.Find(path)
		if !found {
			return nil, nil, notFound("there is no child %q", path)
		}
		path = child.Pool()
	}
	instances, singles = decide.ListAllRebalances(v, path)
	return instances, singles, nil
}

// maxMovesPerCommand limits the size of a log entry.
const maxMovesPerCommand = 512

// rebalanceCommands returns the commands for the moves. Moves with the same nodes and reason share a command.
func rebalanceCommands(moves []decide.Rebalance) (cmds []fsm.Command) {
	for _, m := range moves {
		own := m.Command()
		at := slices.IndexFunc(cmds, func(c fsm.Command) bool {
			return c.Evict.Node == m.From && c.Evict.To == m.To && c.Evict.Why == own.Evict.Why && len(c.Evict.Lives) < maxMovesPerCommand
		})
		if at < 0 {
			cmds = append(cmds, own)
		} else {
			cmds[at].Evict.Lives = append(cmds[at].Evict.Lives, m.Ref)
		}
	}
	return cmds
}
