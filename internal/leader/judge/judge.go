package judge

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide/verdict"
	"github.com/selfware/selfware/tree"
)

// A wave of a named pool can have thousands of trials at once.
const (
	maxParallelProbes = 256
	maxParallelPasses = 64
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
	// Probe sends a request through the relay of this node, which need not listen.
	Probe(context.Context, site.Probe) site.Reply
}

// Judge watches the updates of trees with URLs.
type Judge struct {
	cluster     Cluster
	relays      Relays
	clusterTime func() time.Duration
	began       time.Time
	updates     map[string]*update // by tree; only the goroutine of Run uses the map
	probing     sync.WaitGroup
}

// update is the update of one tree to one revision, with one set of secrets.
type update struct {
	version  treeVersion
	baseline *site.Baseline
	// probeSlots has a value for each request that is in progress.
	probeSlots chan struct{}

	mu       sync.Mutex
	evidence *verdict.Update // nil before the first trial
}

// New returns a Judge. Run starts it.
func New(cluster Cluster, relays Relays, clusterTime func() time.Duration) *Judge {
	return &Judge{cluster: cluster, relays: relays, clusterTime: clusterTime, began: time.Now()}
}

// Run judges updates until ctx ends.
func (j *Judge) Run(ctx context.Context) {
	defer j.probing.Wait()
	for ctx.Err() == nil {
		changed := j.cluster.Watch()
		hasTrials := j.lookAtUpdates(ctx)
		wait.Sleep(ctx, verdict.LookInterval)
		if !hasTrials {
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
}

// lookAtUpdates judges all trials once, and reports whether there are any.
func (j *Judge) lookAtUpdates(ctx context.Context) (hasTrials bool) {
	previous := j.updates
	j.updates = make(map[string]*update)
	var looking sync.WaitGroup
	for _, state := range j.readUpdatingTrees() {
		u := previous[state.name]
		if u == nil || u.version != state.version {
			u = &update{version: state.version, baseline: state.stored, probeSlots: make(chan struct{}, maxParallelProbes)}
		}
		j.updates[state.name] = u
		if len(state.Trials) > 0 {
			hasTrials = true
			looking.Go(func() { j.lookAtTrials(ctx, u, state) })
		}
	}
	looking.Wait()
	return hasTrials
}

// readUpdatingTrees returns the trees with URLs whose update is unfinished and is to be checked.
func (j *Judge) readUpdatingTrees() (states []*treeState) {
	if !j.cluster.Leads() {
		return nil
	}
	now := j.clusterTime()
	j.cluster.Machine().View(func(v fsm.View) {
		for _, r := range slices.CompactFunc(v.Routes(), func(a, b site.Route) bool { return a.Tree() == b.Tree() }) {
			t := v.Tree(r.Tree())
			rollout, _ := t.Rollout()
			isSkipped := t.Baseline() != nil && t.Baseline().Skip
			if !isSkipped && (rollout.Phase == tree.RolloutUpdating || rollout.Phase == tree.RolloutHalted) {
				states = append(states, readTree(t, now))
			}
		}
	})
	return states
}

func (j *Judge) lookAtTrials(ctx context.Context, u *update, state *treeState) {
	if u.baseline == nil {
		u.baseline = j.measureBaseline(ctx, state)
	}
	reports := j.relays.Traffic(ctx, state.name)
	u.mu.Lock()
	if u.evidence == nil {
		u.evidence = verdict.NewUpdate(u.baseline)
	}
	do := u.evidence.Look(time.Since(j.began), state.comparedWith(u.baseline), reports)
	u.mu.Unlock()
	for _, request := range do.Requests {
		j.probing.Go(func() {
			u.probeSlots <- struct{}{}
			reply := j.relays.Probe(ctx, request.Probe)
			<-u.probeSlots
			u.mu.Lock()
			defer u.mu.Unlock()
			u.evidence.AddReply(request, reply)
		})
	}
	// An earlier revision may well lack pages, or have a page that was fixed since.
	if do.Failure != nil && (!state.isRollback || do.Failure.Fault == "") {
		j.submitVerdict(ctx, &fsm.SitesChange{Fail: do.Failure})
		return
	}
	for passes := range slices.Chunk(do.Passes, maxParallelPasses) {
		var submitting sync.WaitGroup
		for _, pass := range passes {
			submitting.Go(func() { j.submitVerdict(ctx, &fsm.SitesChange{Pass: &pass}) })
		}
		submitting.Wait()
	}
}

func (j *Judge) submitVerdict(ctx context.Context, change *fsm.SitesChange) {
	// If this fails, the next look repeats it, unless the trial is over.
	_, _ = j.cluster.Submit(ctx, fsm.Command{Type: fsm.TypeSites, Sites: change})
}
