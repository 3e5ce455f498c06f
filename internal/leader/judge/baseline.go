package judge

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide/verdict"
	"github.com/selfware/selfware/tree"
)

// This file measures sites before their update.

// maxProbedURLs limits the URLs of a tree that the cluster requests.
const maxProbedURLs = 32

// MeasureBaselines measures the sites of trees that are about to be updated to these specs, which are by name. The result is
// for fsm.Command.Baselines.
func (j *Judge) MeasureBaselines(ctx context.Context, next map[string]tree.Spec) []site.Baseline {
	var states []*treeState
	j.cluster.Machine().View(func(v fsm.View) {
		for _, name := range slices.Sorted(maps.Keys(next)) {
			if t := v.Tree(name); t != nil && len(t.Routes()) > 0 && isCheckWanted(next[name]) {
				states = append(states, readTree(t, 0))
			}
		}
	})
	if len(states) == 0 {
		return nil
	}
	all := make([]site.Baseline, len(states))
	var measuring sync.WaitGroup
	for i, state := range states {
		measuring.Go(func() { all[i] = *j.measureBaseline(ctx, state) })
	}
	measuring.Wait()
	return all
}

// isCheckWanted reports whether any update policy of a tree checks answers.
func isCheckWanted(s tree.Spec) bool {
	checks := func(p *tree.UpdatePolicy) bool { return p != nil && p.MaxErrors != tree.NoErrorLimit }
	var checksBelow func(tree.ChildSpec) bool
	checksBelow = func(c tree.ChildSpec) bool {
		return checks(c.Update) || c.Supervisor != nil && checks(c.Supervisor.Update) || slices.ContainsFunc(c.Children, checksBelow)
	}
	return checks(s.Update) || slices.ContainsFunc(s.Children, checksBelow)
}

func (j *Judge) measureBaseline(ctx context.Context, state *treeState) *site.Baseline {
	if state.stored.HasAnswers() { // an unfinished update keeps its baseline
		return state.stored
	}
	b := &site.Baseline{Tree: state.name, Down: state.listDownChildren()}
	replies := make([]site.Reply, min(len(state.Routes), maxProbedURLs))
	var probing sync.WaitGroup
	for i := range replies {
		if r := state.Routes[i]; !slices.Contains(b.Down, r.Child()) {
			probing.Go(func() { replies[i] = j.probeBeforeUpdate(ctx, r.Key()) })
		}
	}
	b.Pages = verdict.SummarizePages(state.Workers, state.allRoutes, j.relays.Traffic(ctx, state.name))
	probing.Wait()
	for i, reply := range replies {
		if r := state.Routes[i]; reply.Status != 0 && reply.IsEvidence() {
			b.URLs = append(b.URLs, site.AnsweringURL{Key: r.Key(), Address: r.Address, Status: reply.Status})
		}
	}
	return b
}

func (j *Judge) probeBeforeUpdate(ctx context.Context, key string) site.Reply {
	ctx, cancel := context.WithTimeout(ctx, verdict.BaselinePatience)
	defer cancel()
	probe := site.Probe{Key: key, Patience: verdict.BaselinePatience}
	reply := j.relays.Probe(ctx, probe)
	if verdict.ShouldAskAgain(reply) {
		wait.Sleep(ctx, verdict.ProbeInterval)
		return j.relays.Probe(ctx, probe)
	}
	return reply
}
