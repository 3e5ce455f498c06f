package judge

import (
	"context"
	"maps"
	"net/http"
	"path"
	"slices"
	"sync"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide/verdict"
	"github.com/selfware/selfware/tree"
)

// This file measures sites before their update.

const (
	// maxProbedURLs limits the URLs of a tree that the cluster requests.
	maxProbedURLs = 32
	// maxProbedNames limits the instances of named pools that get such a request. Each pool has at least one.
	maxProbedNames = 64
	// maxProbedSleepers replaces it for a pool with idle, because the request wakes an instance.
	maxProbedSleepers = 2
)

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
	probed := state.listProbedURLs()
	replies := make([]site.Reply, len(probed))
	var probing sync.WaitGroup
	for i, u := range probed {
		probing.Go(func() { replies[i] = j.probeBeforeUpdate(ctx, u.Key, u.instance) })
	}
	reports := j.relays.Traffic(ctx, state.name)
	b.Pages = verdict.SummarizePages(state.Workers, state.allRoutes, reports)
	probing.Wait()
	for i, reply := range replies {
		u := probed[i]
		if u.canSleep && reply.Status == 0 && !reply.HasFailed() { // it is still waking, which must not switch the check off
			reply.Status = http.StatusNotFound
		}
		if reply.Status != 0 && reply.IsEvidence() {
			b.URLs = append(b.URLs, site.AnsweringURL{Key: u.Key, Address: u.Address, Status: reply.Status})
		}
	}
	b.URLs = verdict.AddFailingNames(b.URLs, state.State, reports)
	return b
}

// probedURL is a URL that the cluster requests before an update. instance is set for the URL of a named pool.
type probedURL struct {
	site.AnsweringURL
	instance string
	canSleep bool
}

// listProbedURLs returns the first URL of each port that serves. The instances of a named pool have different data, so their
// answers may differ, and the first few of them are asked.
func (s *treeState) listProbedURLs() (all []probedURL) {
	names := 0
	for _, r := range s.Routes[:min(len(s.Routes), maxProbedURLs)] {
		if _, isDown := s.down[r.Child()]; isDown {
			continue
		}
		if !r.Named {
			all = append(all, probedURL{Key: r.Key(), Address: r.Address, canSleep: s.canSleep[r.Child()]})
			continue
		}
		left := max(1, maxProbedNames-names)
		if s.canSleep[r.Child()] {
			left = min(left, maxProbedSleepers)
		}
		for _, w := range s.Workers {
			if w.Child == r.Child() && left > 0 {
				all = append(all, probedURL{Key: r.Key(), Address: r.AddressFor(path.Base(w.Path)), instance: w.Path, canSleep: s.canSleep[w.Child]})
				left, names = left-1, names+1
			}
		}
	}
	return all
}

func (j *Judge) probeBeforeUpdate(ctx context.Context, key, instance string) site.Reply {
	ctx, cancel := context.WithTimeout(ctx, verdict.BaselinePatience)
	defer cancel()
	probe := site.Probe{Key: key, Instance: instance, Patience: verdict.BaselinePatience}
	reply := j.relays.Probe(ctx, probe)
	if verdict.ShouldAskAgain(reply) {
		wait.Sleep(ctx, verdict.ProbeInterval)
		return j.relays.Probe(ctx, probe)
	}
	return reply
}
