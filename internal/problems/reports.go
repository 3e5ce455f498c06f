package problems

import (
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// listenTolerance is how long a worker may be up before it must listen on its ports. Its startup check
// may pass a moment earlier.
const listenTolerance = 5 * time.Second

// storeTolerance is how long a start may wait for its files or volumes before that is a problem.
const storeTolerance = 10 * time.Second

// Reports holds information that is not in the replicated state. Nodes are given by id. The zero value
// reports no problems, which suits a simulated or a past state.
type Reports struct {
	// Tree, if set, is the only tree that the reader may see.
	Tree string
	// Leader is the node that leads, if that is known. NoLeader is true if the reporting node finds no
	// leader.
	Leader   string
	NoLeader bool
	// Profile is the profile of the reporting node. The state does not tell patient from cloud.
	Profile string
	// Age is the time since the last contact with a leader.
	Age    time.Duration
	Voters []string
	// Silent holds the nodes that the reporting node cannot reach, whether or not they are declared
	// lost. To ask about a node, use IsSuspect.
	Silent map[string]bool
	// Heard holds the nodes of Silent that only gossip cannot reach. They still answer the leader, which is the reporting node.
	Heard map[string]bool
	// Gossiping holds the nodes that gossip considers alive.
	Gossiping map[string]bool
	// Undecided is why nothing is decided, if no majority of the replicas has the same state.
	Undecided string
	// Differed describes the last difference of a node's replica from the majority's.
	Differed map[string]string
	Nodes    map[string]NodeReport
	Stores   view.StoreReport
	// Sleep has the runs that have been asleep on each node, sorted by path. Only Overview.Sentence depends on it.
	Sleep map[string][]nodereport.Sleep
}

// NodeReport is what only a node itself measures.
type NodeReport struct {
	// IsMissing is set if the node was asked, and has not answered.
	IsMissing bool
	// DiskP99 is the 99th percentile of its recent writes to the raft log.
	DiskP99 time.Duration
	// Pressure is the share of the time for which tasks have been waiting for the resource PressureOn,
	// over several minutes.
	Pressure   float64
	PressureOn string
	// RelayFault is why the node serves no ports.
	RelayFault string
	// Disks has its full disks.
	Disks diskreport.NodeDisks
	// Network has the faults of its containers' network.
	Network netmap.Faults
	// Notices has its other problems.
	Notices []notice.Notice
	// Traffic has the requests that it has accepted for each URL.
	Traffic []site.Traffic
	// Children only needs to include the children with limits, and those that no longer serve.
	Children []nodereport.ChildUsage
	// At is when Children was measured, by the clock of the node.
	At time.Time
}

// childReport is what a node has reported about a child, with the time of the report by the node's clock.
type childReport struct {
	nodereport.ChildUsage
	at time.Time
}

// ageOf returns how long ago a time in the report was when the node made the report.
func (r childReport) ageOf(t time.Time) time.Duration { return max(0, r.at.Sub(t)) }

// checkWaitForStore reports a worker whose start has waited for its files or volumes for some time. It returns nil for
// other workers. The node's report may be about the previous run.
func (w *treeWalk) checkWaitForStore(c core.Inspected) *finding {
	r := w.childReports[c.Path()]
	since := max(c.Since(), w.now-r.ageOf(r.Started))
	if r.Waiting == "" || c.Phase() != tree.PhaseStarting || c.Spawned() || w.now-since < storeTolerance {
		return nil
	}
	severity := w.severityByAge(since, waitTolerance, view.Watch, view.Act)
	f := w.addFinding(view.WaitsForStore, c.Pool(), severity, since, func(f *finding) {
		f.Path, f.Node, f.Cause = c.Pool(), c.Node(), r.Waiting
		f.singular, f.plural = "waits for its files or volumes", "wait for their files or volumes"
		f.addRemedies(seeWhyRemedy(c.Path()), commandRemedy("Check the stores of the nodes", "doctor"))
	})
	f.raiseSeverity(severity)
	return f.addSubject(c.Path())
}

// checkReadiness reports a worker that is running but is no longer ready, or does not listen on one of
// its ports. Nothing restarts it, and it gets no connections.
func (w *treeWalk) checkReadiness(c core.Inspected) {
	if f := w.checkUnhealthy(c); f != nil {
		f.Affects = append(f.Affects, c.Path())
		return
	}
	why, is := w.whyNotServing(c)
	if !is || why.notReady == "" && w.now-c.Since() < listenTolerance {
		return
	}
	kind, r := view.NotReady, w.childReports[c.Path()]
	if why.notReady == "" {
		kind = view.PortClosed
	}
	f := w.addFinding(kind, c.Pool(), view.Watch, w.lastReadyTime(c), func(f *finding) {
		f.Path, f.Node, f.Cause = c.Pool(), c.Node(), "the readiness check of "+c.Path()+" fails: "+why.notReady
		f.singular, f.plural = "runs, but is not ready", "run, but are not ready"
		if kind == view.PortClosed {
			f.Cause = c.Path() + " does not listen on its port " + r.ClosedPort + " of localhost"
			f.singular, f.plural = "runs, but does not accept connections", "run, but do not accept connections"
		} else {
			f.Culprit = c.Path()
		}
		f.addRemedies(seeLogsRemedy(c.Path()))
		if kind == view.PortClosed && !r.HasListened {
			f.Cause += "; it may still be starting"
		} else {
			f.addRemedies(actionRemedy("Restart "+c.Path(), "restart", c.Path()))
		}
		tolerance := waitTolerance
		if kind == view.NotReady && w.isOutOfService(c) {
			tolerance, f.singular, f.Headline = outageTolerance, "", describeOutage(c)
		}
		f.raiseSeverity(w.severityByAge(w.lastReadyTimeInPool(c.Pool()), tolerance, view.Watch, view.Act))
		w.blameUsedChild(c, f)
	})
	f.addSubject(c.Path()).Affects = append(f.Affects, c.Path())
}

// serviceFault says why a running worker gets no connections.
type serviceFault struct {
	notReady string        // why its readiness check fails; "" if a port is closed instead
	since    time.Duration // in cluster time
}

// whyNotServing returns why a running worker gets no connections. It returns false if the
// worker serves. The replicated state is preferred, because it is also known without the node's answer.
func (w *treeWalk) whyNotServing(c core.Inspected) (serviceFault, bool) {
	if reason, since := c.NotReady(); reason != "" {
		return serviceFault{reason, since}, true
	}
	var fault serviceFault
	switch r := w.childReports[c.Path()]; {
	case r.NoLongerReady() && r.NotReady != "":
		fault = serviceFault{r.NotReady, w.now - r.ageOf(r.ReadyUntil)}
	case !r.NoLongerReady() && r.ClosedPort != "":
		fault.since = w.now - r.ageOf(r.ClosedSince)
	default:
		return serviceFault{since: w.now}, false
	}
	return fault, !w.liveness.isAboutEarlierRun(c)
}

// lastReadyTime returns when a running worker was last ready. The node's report may be about the
// previous run.
func (w *treeWalk) lastReadyTime(c core.Inspected) time.Duration {
	why, _ := w.whyNotServing(c)
	return max(c.Since(), why.since)
}

func (w *treeWalk) lastReadyTimeInPool(pool string) (last time.Duration) {
	all, _ := w.t.Find(pool)
	for c := range all.All() {
		if c.Worker() && c.Phase() == tree.PhaseRunning && w.absent[c.Node()] == nil {
			last = max(last, w.lastReadyTime(c))
		}
	}
	return last
}
