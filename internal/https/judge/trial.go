package judge

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/https/site"
	"github.com/selfware/selfware/tree"
)

// A trial sends probesAtFirst requests with each of its first two samples. While they find errors, it sends
// probesWhenInDoubt with each further sample, up to maxProbes in all.
const (
	probesAtFirst     = 10
	probesWhenInDoubt = 20
	maxProbes         = 400
)

// update is the state of the update of one tree.
type update struct {
	*Judge
	baseline *baseline
	reports  map[string]*site.Report // of the previous sample
	trials   map[trialKey]*trial
}

// trialKey identifies a trial. since changes when an operator resumes a halted update.
type trialKey struct {
	worker tree.Ref
	since  time.Duration
}

// trialState is what the replicated state says about a trial.
type trialState struct {
	trialKey
	child  string
	policy tree.UpdatePolicy
}

// trial has the answers since an updated worker began to serve.
type trial struct {
	trialState
	began       time.Time
	samples     int
	comparisons map[comparisonKey]*comparison
}

type comparisonKey struct {
	// url is empty for all answers of the worker to users.
	url              string
	isProbe, isFixed bool
}

func (u *update) lookAtTrials(ctx context.Context, state *treeState) {
	reports, previous := u.relays.Traffic(ctx, state.name), u.trials
	grown := growthBetween(u.reports, reports)
	u.reports, u.trials = reports, make(map[trialKey]*trial)
	var judging sync.WaitGroup
	for _, in := range state.trials {
		t, counted := previous[in.trialKey], grown
		if t == nil { // the growth includes answers from before the worker served
			t, counted = &trial{trialState: in, began: time.Now(), comparisons: make(map[comparisonKey]*comparison)}, growth{}
		}
		u.trials[in.trialKey] = t
		judging.Go(func() {
			u.takeSample(ctx, t, state, counted)
			if failure := t.findFailure(state); failure != nil {
				// If this fails, the next sample repeats it, unless the trial is over.
				_, _ = u.cluster.Submit(ctx, fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Fail: failure}})
			}
		})
	}
	judging.Wait()
}

func (t *trial) ownRoutes(state *treeState) []site.Route {
	return slices.DeleteFunc(slices.Clone(state.routes), func(r site.Route) bool { return r.Child() != t.child })
}

func (u *update) takeSample(ctx context.Context, t *trial, state *treeState, grown growth) {
	t.samples++
	own, peers := t.ownRoutes(state), findPeers(state.workers[t.child])
	run := site.Run{Path: t.worker.Path, Epoch: uint64(t.worker.Epoch)}
	switch {
	case len(own) > 0 && len(peers) > 0:
		var reference site.Counts
		for _, peer := range peers {
			reference = reference.Plus(grown.runs[site.Run{Path: peer.Path, Epoch: uint64(peer.Epoch)}])
		}
		t.comparisonFor(comparisonKey{}).addSample(sample{grown.runs[run], reference}, false)
		u.sendProbes(ctx, t, own, t.worker.Path, peers[t.samples%len(peers)].Path)
	case u.baseline.lacksChildIn(state): // the errors may have another cause
		maps.DeleteFunc(t.comparisons, func(key comparisonKey, _ *comparison) bool { return key.isFixed })
	case len(own) > 0:
		var reference site.Counts
		for _, r := range own {
			reference = reference.Plus(u.baseline.users[r.Key()])
		}
		t.comparisonFor(comparisonKey{isFixed: true}).addSample(sample{grown.runs[run], reference}, true)
		u.sendProbes(ctx, t, own, t.worker.Path, "")
	default:
		for _, r := range state.routes {
			t.comparisonFor(comparisonKey{url: r.Key(), isFixed: true}).addSample(sample{grown.urls[r.Key()], u.baseline.users[r.Key()]}, true)
		}
		u.sendProbes(ctx, t, state.routes, "", "")
	}
}

// findPeers returns the instances that wait for their update, or else those that have passed their trial.
func findPeers(instances []tree.Status) (peers []tree.Status) {
	for _, turn := range []tree.Turn{tree.TurnWaits, ""} {
		peers = slices.DeleteFunc(slices.Clone(instances), func(st tree.Status) bool { return st.Turn != turn })
		if len(peers) > 0 {
			break
		}
	}
	return peers
}

// lacksChildIn reports whether a child that served before the update still exists, and does not serve now.
func (b *baseline) lacksChildIn(state *treeState) bool {
	for child, workers := range state.workers {
		if b.serving[child] && len(workers) == 0 {
			return true
		}
	}
	return false
}

func (t *trial) comparisonFor(key comparisonKey) *comparison {
	if t.comparisons[key] == nil {
		t.comparisons[key] = new(comparison)
	}
	return t.comparisons[key]
}

// sendProbes requests the routes from instance, or from any instance if that is empty. The reference is peer, or the baseline if
// peer is empty.
func (u *update) sendProbes(ctx context.Context, t *trial, routes []site.Route, instance, peer string) {
	var probing sync.WaitGroup
	for _, r := range firstRoutesOf(routes) {
		c := t.comparisonFor(comparisonKey{url: r.Key(), isProbe: true, isFixed: peer == ""})
		probe := site.Probe{Key: r.Key(), Instance: instance, Requests: probesAtFirst}
		switch sent := c.total.updated.Requests; {
		case c.latest.updated.Errors > 0 && sent < maxProbes:
			probe.Requests = probesWhenInDoubt
		case sent >= 2*probesAtFirst:
			continue
		}
		probing.Go(func() {
			s := sample{u.relays.Probe(ctx, probe), u.baseline.probes[probe.Key]}
			if peer != "" { // asked second, so that a database that fails in between cannot speak against the update
				probe.Instance = peer
				s.reference = u.relays.Probe(ctx, probe)
			}
			c.addSample(s, peer == "")
		})
	}
	probing.Wait()
}

// findFailure returns the verdict if the worker has failed its trial, and otherwise nil.
func (t *trial) findFailure(state *treeState) *tree.FailUpdate {
	if time.Since(t.began) < min(t.policy.MinReady/2, maxWarmUp) {
		return nil
	}
	for key, c := range t.comparisons {
		if !c.isClearlyWorse(float64(cmp.Or(t.policy.MaxErrors, tree.DefaultMaxErrors)) / 100) {
			continue
		}
		failure := &tree.FailUpdate{
			Ref: t.worker, Errors: int(c.total.updated.Errors), Requests: int(c.total.updated.Requests), Usual: int(math.Round(100 * c.total.reference.ErrorShare())),
		}
		if len(t.ownRoutes(state)) == 0 {
			failure.URL = key.url
		}
		return failure
	}
	return nil
}
