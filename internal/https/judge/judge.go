package judge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/https/site"
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

const (
	// lookInterval is the pause between two samples.
	lookInterval = 400 * time.Millisecond
	// A verdict waits for half of min_ready, but at most for maxWarmUp.
	maxWarmUp = 5 * time.Second
	// baselineAge is how long a baseline waits for its update to begin.
	baselineAge = time.Minute
	// maxTrials limits the workers of a tree that are judged at the same time, and maxProbedURLs the URLs that are probed for each.
	maxTrials     = 4
	maxProbedURLs = 4
)

// Cluster is the part of *cluster.Node that a Judge uses.
type Cluster interface {
	Leads() bool
	Machine() *fsm.Machine
	Watch() <-chan struct{}
	Submit(context.Context, fsm.Command) (fsm.Result, error)
}

// Relays reaches the relays of the cluster.
type Relays interface {
	// Traffic returns the reports about a tree of the nodes that answer in time, by node.
	Traffic(ctx context.Context, treeName string) map[string]*site.Report
	// Probe sends requests through the relay of this node.
	Probe(context.Context, site.Probe) site.Counts
}

// Judge watches the updates of trees with URLs.
type Judge struct {
	cluster Cluster
	relays  Relays
	updates map[string]*update // by tree; only the goroutine of Run uses the map

	mu        sync.Mutex
	baselines map[string]*baseline // by tree
}

// baseline describes a tree just before its update. It is never modified.
type baseline struct {
	at            time.Time
	users, probes map[string]site.Counts // by site.URL.Key
	serving       map[string]bool        // the children that had a serving worker
}

// treeState is what the judge reads from the replicated state about a tree.
type treeState struct {
	name string
	// routes has no redirects.
	routes []site.Route
	// workers has the serving workers of every child, by the path of the child. Jobs are left out.
	workers map[string][]tree.Status
	trials  []trialState
}

// New returns a Judge. Run starts it.
func New(cluster Cluster, relays Relays) *Judge {
	return &Judge{cluster: cluster, relays: relays, updates: make(map[string]*update), baselines: make(map[string]*baseline)}
}

// Run judges updates until ctx ends.
func (j *Judge) Run(ctx context.Context) {
	for ctx.Err() == nil {
		changed := j.cluster.Watch()
		isUpdating := j.lookAtUpdates(ctx)
		wait.Sleep(ctx, lookInterval)
		if !isUpdating {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
}

// RecordBaseline measures a tree's sites. Call it just before a change that may update the tree.
func (j *Judge) RecordBaseline(ctx context.Context, treeName string) {
	var state *treeState
	j.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(treeName); t != nil && len(t.Routes()) > 0 && isCheckWanted(t.Spec()) {
			state = readTree(t)
		}
	})
	if state != nil {
		j.measureBaseline(ctx, state)
	}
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

func (j *Judge) measureBaseline(ctx context.Context, state *treeState) *baseline {
	b := &baseline{at: time.Now(), users: make(map[string]site.Counts), probes: make(map[string]site.Counts), serving: make(map[string]bool)}
	for child, workers := range state.workers {
		b.serving[child] = len(workers) > 0
	}
	probed := firstRoutesOf(state.routes)
	results := make([]site.Counts, len(probed))
	var probing sync.WaitGroup
	for i, r := range probed {
		probing.Go(func() { results[i] = j.relays.Probe(ctx, site.Probe{Key: r.Key(), Requests: probesWhenInDoubt}) })
	}
	recent, latest := make(map[string]site.Counts), make(map[string]site.Counts)
	for _, report := range j.relays.Traffic(ctx, state.name) {
		for _, u := range report.URLs {
			recent[u.Key], latest[u.Key] = recent[u.Key].Plus(u.Recent.Counts), latest[u.Key].Plus(u.Latest)
		}
	}
	for key, counts := range recent {
		b.users[key] = counts
		if latest[key].Errors >= minReference && latest[key].ErrorShare() > counts.ErrorShare() { // the site has only just begun to fail
			b.users[key] = latest[key]
		}
	}
	probing.Wait()
	for i, r := range probed {
		b.probes[r.Key()] = results[i]
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.baselines[state.name] = b
	return b
}

// firstRoutesOf returns the routes to probe: the first of each port.
func firstRoutesOf(routes []site.Route) []site.Route {
	first := slices.CompactFunc(slices.Clone(routes), func(a, b site.Route) bool { return a.Address == b.Address })
	return first[:min(len(first), maxProbedURLs)]
}

func readTree(t *supervisor.Tree) *treeState {
	state := &treeState{name: t.Name(), workers: make(map[string][]tree.Status)}
	state.routes = slices.DeleteFunc(slices.Clone(t.Routes()), func(r site.Route) bool { return r.RedirectTo != "" })
	t.EachStatus(func(st tree.Status, _ supervisor.Reason) {
		if _, isJob := t.Job(st.Path); st.Supervisor || isJob {
			return
		}
		child := cmp.Or(t.Kin(st.Path), st.Path)
		workers := state.workers[child]
		if st.Phase == tree.PhaseRunning && st.NotReady == "" {
			workers = append(workers, st)
		}
		state.workers[child] = workers
	})
	t.EachTrial(func(worker tree.Ref, since time.Duration, policy tree.UpdatePolicy) {
		// A worker without ports gets no requests, not even through another child.
		if policy.MaxErrors != tree.NoErrorLimit && len(t.Program(worker.Path).Ports) > 0 && len(state.trials) < maxTrials {
			state.trials = append(state.trials, trialState{trialKey{worker, since}, cmp.Or(t.Kin(worker.Path), worker.Path), policy})
		}
	})
	return state
}

// lookAtUpdates takes one sample of each update, and reports whether there are any.
func (j *Judge) lookAtUpdates(ctx context.Context) (isUpdating bool) {
	states, unfinished := j.readUpdatingTrees()
	j.mu.Lock()
	maps.DeleteFunc(j.baselines, func(name string, b *baseline) bool { return !unfinished[name] && time.Since(b.at) > baselineAge })
	baselines := maps.Clone(j.baselines)
	j.mu.Unlock()
	previous := j.updates
	j.updates = make(map[string]*update)
	var looking sync.WaitGroup
	for _, state := range states {
		u := cmp.Or(previous[state.name], &update{Judge: j})
		j.updates[state.name] = u
		looking.Go(func() {
			u.baseline = baselines[state.name]
			if u.baseline == nil {
				u.baseline = j.measureBaseline(ctx, state)
			}
			u.lookAtTrials(ctx, state)
		})
	}
	looking.Wait()
	return len(states) > 0
}

// readUpdatingTrees returns the trees with URLs that have workers on trial, and the names of all whose update is unfinished.
func (j *Judge) readUpdatingTrees() (states []*treeState, unfinished map[string]bool) {
	if !j.cluster.Leads() {
		return nil, nil
	}
	unfinished = make(map[string]bool)
	j.cluster.Machine().View(func(v fsm.View) {
		for _, r := range slices.CompactFunc(v.Routes(), func(a, b site.Route) bool { return a.Tree() == b.Tree() }) {
			t := v.Tree(r.Tree())
			rollout, _ := t.Rollout()
			unfinished[r.Tree()] = rollout.Phase == tree.RolloutUpdating || rollout.Phase == tree.RolloutHalted
			if rollout.Phase != tree.RolloutUpdating {
				continue
			}
			if state := readTree(t); len(state.trials) > 0 {
				states = append(states, state)
			}
		}
	})
	return states, unfinished
}
