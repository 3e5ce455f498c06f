package api

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

type rebalanceInput struct {
	Written
	Body Rebalance
}

func (s *Server) addRebalanceRoute() {
	route := newOperation(http.MethodPost, "rebalance", "/v1/rebalance", "children", "Spread instances that share a node over other nodes")
	addRoute(s, write, access.Operate, route, s.rebalance)
}

func (s *Server) rebalance(ctx context.Context, in *rebalanceInput) (*answer[Rebalanced], error) {
	var moves []decide.Rebalance
	var err error
	result := Rebalanced{Moves: []Move{}}
	result.Index = s.readState(func(p *stateReader) {
		moves, err = listRebalances(p.v, cmp.Or(in.Body.Path, requestInfoOf(ctx).rights.Tree))
		for _, m := range moves {
			result.Moves = append(result.Moves, Move{Path: m.Path, From: p.names.nameOf(m.From), To: p.names.nameOf(m.To)})
		}
	})
	count := textutil.Count(len(moves), "instance", "instances")
	switch {
	case err != nil:
		return nil, err
	case len(moves) == 0:
		result.Message = "nothing to rebalance: no instance can move to a healthy node that has at least two fewer instances of its child"
	case in.Body.DryRun:
		result.Message, moves = "dry run, nothing was changed: "+count+" would move", nil
	default:
		result.Message = "rebalance is accepted: " + count + " will move"
	}
	for _, cmd := range rebalanceCommands(moves) { // each names the runs that it moves, so a repetition does no harm
		cmd.By = in.recordedAuthor(ctx)
		r, err := s.cfg.Cluster.Submit(ctx, cmd)
		if err != nil {
			return nil, err
		}
		result.Index = r.Index
	}
	return &answer[Rebalanced]{result.Index, result}, nil
}

// listRebalances checks a path, and returns the moves for it. The path of an instance stands for its child.
func listRebalances(v fsm.View, path string) ([]decide.Rebalance, error) {
	if err := requireLevel2(v, "rebalance"); err != nil {
		return nil, err
	}
	if path == "" {
		return decide.ListRebalances(v, ""), nil
	}
	t := v.Tree(tree.TreeName(path))
	if t == nil {
		return nil, notFound("there is no tree %q", tree.TreeName(path))
	}
	child, found := t.Find(path)
	if !found {
		return nil, notFound("there is no child %q", path)
	}
	return decide.ListRebalances(v, child.Pool()), nil
}

// maxMovesPerCommand limits the size of a log entry.
const maxMovesPerCommand = 512

// rebalanceCommands returns the commands for the moves. Moves between the same two nodes share a command.
func rebalanceCommands(moves []decide.Rebalance) (cmds []fsm.Command) {
	for _, m := range moves {
		at := slices.IndexFunc(cmds, func(c fsm.Command) bool {
			return c.Evict.Node == m.From && c.Evict.To == m.To && len(c.Evict.Lives) < maxMovesPerCommand
		})
		if at < 0 {
			cmds = append(cmds, m.Command())
		} else {
			cmds[at].Evict.Lives = append(cmds[at].Evict.Lives, m.Ref)
		}
	}
	return cmds
}
