package api

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

type rebalanceInput struct {
	Written
	Body apitype.Rebalance
}

func (s *Server) rebalance(ctx context.Context, in *rebalanceInput) (*answer[apitype.Rebalanced], error) {
	var moves []decide.Rebalance
	var err error
	result := apitype.Rebalanced{Moves: []apitype.Move{}}
	result.Index = s.readState(func(p *stateReader) {
		var path string
		if path, err = findRebalancePath(p.v, cmp.Or(in.Body.Path, requestInfoOf(ctx).rights.Tree)); err != nil {
			return
		}
		instances, withDowntime := decide.ListAllRebalances(p.v, path)
		moves = instances
		if in.Body.All {
			moves = slices.Concat(instances, withDowntime)
			for _, stay := range decide.ListStays(p.v, path, moves) {
				result.Stays = append(result.Stays, apitype.Stay(stay))
			}
		}
		result.Message = describeRebalance(in.Body, len(instances), withDowntime, len(result.Stays) > 0)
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
		r, err := s.cluster.Submit(ctx, cmd)
		if err != nil {
			return nil, err
		}
		result.Index = r.Index
	}
	return &answer[apitype.Rebalanced]{result.Index, result}, nil
}

// describeRebalance returns the answer to a request, given how many instances can move without downtime, and the other moves.
func describeRebalance(ask apitype.Rebalance, instances int, withDowntime []decide.Rebalance, hasStays bool) string {
	const downtime = "stops first, and is down until it has started on its new node"
	var moving []string
	if instances > 0 {
		moving = append(moving, textutil.Count(instances, "instance", "instances"))
	}
	note := ""
	switch counts, subject := countMovesWithDowntime(withDowntime); {
	case len(counts) > 0 && ask.All:
		moving, note = append(moving, counts...), "; "+subject+" "+downtime
	case len(counts) > 0:
		note = "; add --all to move " + textutil.AndList(counts) + " (each " + downtime + ")"
	case instances == 0 && ask.All:
		note = ", and no single worker to a node with at least two fewer children"
	}
	switch {
	case len(moving) == 0 && hasStays:
		return "no child can move, although a healthy node has at least two fewer children than another"
	case len(moving) == 0:
		return "nothing to rebalance: no instance can move to a healthy node that has at least two fewer instances of its child" + note
	case ask.DryRun:
		return "dry run, nothing was changed: " + textutil.AndList(moving) + " would move" + note
	}
	return "rebalance is accepted: " + textutil.AndList(moving) + " will move" + note
}

// countMovesWithDowntime returns a phrase for each kind of worker that moves, and a subject that stands for any of them.
func countMovesWithDowntime(moves []decide.Rebalance) (counts []string, subject string) {
	singles := len(slices.DeleteFunc(slices.Clone(moves), func(m decide.Rebalance) bool { return m.Sharing > 1 }))
	var kinds []string
	if instances := len(moves) - singles; instances > 0 {
		counts = append(counts, textutil.Count(instances, "exclusive or named instance", "exclusive or named instances"))
		kinds = append(kinds, "an exclusive or named instance")
	}
	if singles > 0 {
		counts, kinds = append(counts, textutil.Count(singles, "single worker", "single workers")), append(kinds, "a single worker")
	}
	return counts, strings.Join(kinds, " or ")
}

// findRebalancePath checks a path, which may be empty. The path of an instance stands for its child.
func findRebalancePath(v fsm.View, path string) (string, error) {
	if path == "" {
		return "", nil
	}
	t := v.Tree(tree.TreeName(path))
	if t == nil {
		return "", notFound("there is no tree %q", tree.TreeName(path))
	}
	child, found := t.Find(path)
	if !found {
		return "", notFound("there is no child %q", path)
	}
	return child.Pool(), nil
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
