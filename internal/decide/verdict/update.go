package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

const (
	// LookInterval is the pause between two calls of Update.Look.
	LookInterval = 280 * time.Millisecond
	// Errors are ignored in the first half of min_ready, but at most for maxWarmUp.
	maxWarmUp = 5 * time.Second
	// passLead is how long before the end of min_ready a worker can pass, so that the update does not wait for the verdict.
	passLead = 2 * LookInterval
	// maxDoubt is how long a trial is prolonged for failures that chance may explain. It ends deadlineLead before the deadline.
	maxDoubt     = 30 * time.Second
	deadlineLead = 3 * time.Second
)

// State describes a tree during its update.
type State struct {
	// Routes has one route for each port with a URL.
	Routes []site.Route
	// Workers has the workers with ports that serve.
	Workers []Worker
	Trials  []Trial
	// Missing is a child that was not down before the update and is down now, which may explain failures. StaysDown is true if
	// waiting cannot help, because that child is stopped or waits for its own update.
	Missing   string
	StaysDown bool
}

// Worker is a worker that serves. Child is its path without the number of the instance.
type Worker struct {
	site.Run
	Child string
	Turn  tree.Turn
}

// Trial describes an updated worker that can still fail its update.
type Trial struct {
	Worker
	Policy tree.UpdatePolicy
	// Since identifies the trial among those of the same run.
	Since time.Duration
	// Age is how long the worker has served, and TimeLeft the time until its deadline. Only their first values are used.
	Age, TimeLeft time.Duration
	// IsAwaited is true if the update waits until the worker has passed.
	IsAwaited bool
}

// Actions is what the caller of Look must do. Look repeats a verdict until the State shows its effect.
type Actions struct {
	Requests []Request
	Passes   []tree.PassUpdate
	Failure  *tree.FailUpdate
}

// Update holds the evidence about the update of one tree.
type Update struct {
	baseline *site.Baseline
	state    State
	now      time.Duration
	trials   []*trial
	// trialsByRun, workers, peers and failingNames are computed from the state at each look.
	trialsByRun  map[site.Run]*trial
	workers      map[site.Run]*Worker
	peers        map[peersKey][]Worker
	failingNames map[string]bool

	counters counters
	visits   map[visitsKey]*visits
	probes   map[probesKey]*pairedProbes
	// nextProbe has the earliest time at which a request may be repeated. The trials of workers behind a site share it.
	nextProbe map[site.Probe]time.Duration
	queued    []Request
}

// peersKey names the instances of a child that have the same turn.
type peersKey struct {
	child string
	turn  tree.Turn
}

type trial struct {
	Trial
	// Answers count from warmAt on. The worker can pass from passAt on, and from doubtEnd on even if there is doubt.
	warmAt, passAt, doubtEnd time.Duration
	// lastCall is the time for a verdict that must come before the deadline.
	lastCall time.Duration
	// isBehind is true if the worker has no URL of its own, and is judged by all URLs of its tree.
	isBehind bool
	targets  []*target
	// answers counts the good answers, and errors the failed requests of the worker's own visitors.
	answers, errors int64
}

// finding is what one piece of evidence says about a trial. The zero value lets the worker pass.
type finding struct {
	lacksAnswers, isInDoubt bool
	failure                 *tree.FailUpdate
}

func (f *finding) addFinding(other finding) {
	*f = finding{f.lacksAnswers || other.lacksAnswers, f.isInDoubt || other.isInDoubt, cmp.Or(f.failure, other.failure)}
}

// NewUpdate returns an Update without evidence.
func NewUpdate(baseline *site.Baseline) *Update {
	return &Update{
		baseline: baseline, counters: newCounters(),
		visits: make(map[visitsKey]*visits), probes: make(map[probesKey]*pairedProbes), nextProbe: make(map[site.Probe]time.Duration),
	}
}

// Look adds the reports of the relays, which are by node, and judges all trials. now may count from any fixed moment.
func (u *Update) Look(now time.Duration, state State, reports map[string]*site.Report) (do Actions) {
	previousLook := u.now
	if u.state.Missing != "" && state.Missing == "" {
		u.forgetFailedProbes()
	}
	u.now, u.state = now, state
	u.indexState()
	u.updateTrials()
	u.addVisits(u.counters.addReports(reports), previousLook)
	var blamed *trial
	for _, t := range u.trials {
		found := u.judgeProbes(t)
		found.addFinding(u.judgeVisits(t))
		switch {
		case found.failure != nil:
			if blamed == nil || t.errors > blamed.errors { // the trials of a child share its visitors' errors
				blamed, do.Failure = t, found.failure
			}
		case !t.IsAwaited || now < t.passAt:
		case len(t.targets) == 0, !found.lacksAnswers && (!found.isInDoubt || now >= t.doubtEnd):
			do.Passes = append(do.Passes, tree.PassUpdate{Ref: t.workerRef(), Answers: int(t.answers)})
			u.markWorkingPages(t)
		}
	}
	do.Requests, u.queued = u.queued, nil
	return do
}

func (u *Update) indexState() {
	u.workers, u.peers = indexWorkers(u.state.Workers), make(map[peersKey][]Worker)
	u.failingNames = listFailingNames(u.baseline, u.state.Routes)
	for _, w := range u.state.Workers {
		if key := (peersKey{w.Child, w.Turn}); !u.failingNames[w.Path] {
			u.peers[key] = append(u.peers[key], w)
		}
	}
}

func (u *Update) updateTrials() {
	previous := u.trialsByRun
	u.trials, u.trialsByRun = nil, make(map[site.Run]*trial)
	for _, in := range u.state.Trials {
		t := previous[in.Run]
		if t == nil || t.Since != in.Since {
			t = u.beginTrial(in)
		}
		t.IsAwaited = in.IsAwaited
		u.trials, u.trialsByRun[in.Run] = append(u.trials, t), t
	}
}

// beginTrial starts to watch a worker. If that has served for a while, as after an election, it is still watched for as
// long as its warm-up took.
func (u *Update) beginTrial(in Trial) *trial {
	began, warmUp := u.now-in.Age, min(in.Policy.MinReady/2, maxWarmUp)
	t := &trial{Trial: in, warmAt: max(u.now, began+warmUp)}
	t.passAt = max(began+in.Policy.MinReady, t.warmAt+warmUp) - passLead
	t.lastCall = u.now + in.TimeLeft - deadlineLead
	t.doubtEnd = min(t.passAt+maxDoubt, t.lastCall)
	t.passAt = min(t.passAt, t.doubtEnd)
	t.isBehind = !slices.ContainsFunc(u.state.Routes, func(r site.Route) bool { return r.Child() == in.Child })
	for _, r := range u.state.Routes {
		switch status := findStatusBefore(u.baseline, &r); {
		case status == 0 || !t.isJudgedBy(r.Child()):
		case r.Named:
			u.addTargetOfName(t, r)
		default:
			t.addTarget(r.Key(), "", status)
		}
	}
	return t
}

func (t *trial) isJudgedBy(child string) bool { return t.isBehind || t.Child == child }

func (t *trial) workerRef() tree.Ref { return tree.Ref{Path: t.Path, Epoch: tree.Epoch(t.Epoch)} }

func (t *trial) errorLimit() float64 {
	return float64(cmp.Or(t.Policy.MaxErrors, tree.DefaultMaxErrors)) / 100
}

// toleratesErrors reports whether the operator has raised max_errors.
func (t *trial) toleratesErrors() bool { return t.Policy.MaxErrors > tree.DefaultMaxErrors }

func (t *trial) failWith(fault site.Fault, url string, updated, reference site.Counts) finding {
	failure := &tree.FailUpdate{
		Ref: t.workerRef(), Fault: fault, Errors: int(updated.Errors), Requests: int(updated.Requests), Usual: int(100*reference.ErrorShare() + 0.5),
	}
	if t.isBehind {
		failure.URL = url
	}
	return finding{failure: failure}
}

// findPeers returns the other instances that wait for their update, or else those that have passed their trial.
func (u *Update) findPeers(t *trial) (peers []Worker, areOld bool) {
	for _, turn := range []tree.Turn{tree.TurnWaits, ""} {
		if peers := u.peers[peersKey{t.Child, turn}]; len(peers) > 0 && !t.isBehind {
			return peers, turn == tree.TurnWaits
		}
	}
	return nil, false
}

// hasOtherCause reports whether failures may be due to another child, while no other instance could show that.
func (u *Update) hasOtherCause(t *trial) bool {
	peers, _ := u.findPeers(t)
	return u.state.Missing != "" && len(peers) == 0
}
