package problems

import (
	"cmp"
	"fmt"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/netmap"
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
}

// NodeReport is what only a node itself measures.
type NodeReport struct {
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
	Children []ChildReport
}

// ChildReport is a running child with its limits and its readiness.
type ChildReport struct {
	Path                    string
	Memory, MemoryLimit     int64 // bytes
	Processes, ProcessLimit int64
	// NotEnforced says which of its limits the node does not enforce, and why.
	NotEnforced string
	// NotReady is why its readiness check fails, after it has passed in this run.
	NotReady string
	// NotReadyYet is why its readiness check fails, if it has not passed in this run.
	NotReadyYet string
	// ClosedPort is a TCP port on which it does not listen, although it is up.
	ClosedPort string
	// HasListened, with ClosedPort, says that the node has seen it listen earlier in this run.
	HasListened bool
	// NotReadyFor is for how long NotReady or ClosedPort has been set.
	NotReadyFor time.Duration
	// Waiting is why its start waits for its files or volumes, and WaitingFor is for how long it has waited.
	Waiting    string
	WaitingFor time.Duration
}

// hasNotListenedYet reports whether the program may still be preparing its files. A restart can ruin a new database.
func (c ChildReport) hasNotListenedYet() bool { return c.ClosedPort != "" && !c.HasListened }

// addChildReport finds the problems in what a node reports about one of its children. A child that is
// not ready is only recorded here; treeWalk.checkReadiness reports it.
func (s *survey) addChildReport(n *fsm.Node, c ChildReport) {
	s.checkLimits(n, c)
	if c.NotReady != "" || c.ClosedPort != "" {
		s.unready[c.Path] = c
	}
	if c.NotReadyYet != "" {
		s.notReadyYet[c.Path] = c.NotReadyYet
	}
	if c.Waiting != "" {
		s.waiting[c.Path] = c
	}
}

// checkWaitForStore reports a worker whose start has waited for its files or volumes for some time. It returns nil for
// other workers. The node's report may be about the previous run.
func (w *treeWalk) checkWaitForStore(c core.Inspected) *finding {
	r, waits := w.waiting[c.Path()]
	since := max(c.Since(), w.now-r.WaitingFor)
	if !waits || c.Phase() != tree.PhaseStarting || c.Spawned() || w.now-since < storeTolerance {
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

func (s *survey) checkLimits(n *fsm.Node, c ChildReport) {
	if c.NotEnforced != "" {
		f := s.addFinding(view.LimitNotEnforced, n.ID, view.Watch, 0, func(f *finding) {
			f.Node, f.Cause = n.ID, c.Path+": "+c.NotEnforced
			f.addRemedies(commandRemedy("See what is missing: run this on "+n.Name, "doctor"))
		})
		f.Affects = append(f.Affects, c.Path)
		f.Headline = n.Name + " does not enforce the limits of " + textutil.LargeCount(len(f.Affects), "child", "children")
	}
	var of, uses string
	switch {
	case c.MemoryLimit > 0 && c.Memory*100/c.MemoryLimit >= nearLimit:
		of, uses = "memory", fmt.Sprintf("%d of %d MiB, and is killed if it uses more", c.Memory>>20, c.MemoryLimit>>20)
	case c.ProcessLimit > 0 && c.Processes*100/c.ProcessLimit >= nearLimit:
		of, uses = "processes", fmt.Sprintf("%d of %d processes and threads", c.Processes, c.ProcessLimit)
	default:
		return
	}
	name := tree.TreeName(c.Path)
	pool := cmp.Or(s.v.Tree(name).Kin(c.Path), c.Path)
	f := s.addFinding(view.NearLimit, pool, view.Watch, 0, func(f *finding) {
		f.Path, f.Node, f.Cause = pool, n.ID, c.Path+" uses "+uses
		f.singular, f.plural = "is near its limit of "+of, "are near their limit of "+of
		f.addRemedies(editTreeRemedy("Raise limits."+of, name))
		child, _ := s.v.Tree(name).Child(c.Path)
		if child.Phase != tree.PhaseStarting && c.NotReadyYet == "" && !c.hasNotListenedYet() {
			f.addRemedies(actionRemedy("Restart "+c.Path, "restart", c.Path))
		}
	})
	f.addSubject(c.Path).Affects = append(f.Affects, c.Path)
}

// checkReadiness reports a worker that is running but is no longer ready, or does not listen on one of
// its ports. Nothing restarts it, and it gets no connections.
func (w *treeWalk) checkReadiness(c core.Inspected) {
	if f := w.checkUnhealthy(c); f != nil {
		f.Affects = append(f.Affects, c.Path())
		return
	}
	r, is := w.whyNotServing(c)
	if !is || r.NotReady == "" && w.now-c.Since() < listenTolerance {
		return
	}
	kind := view.NotReady
	if r.NotReady == "" {
		kind = view.PortClosed
	}
	f := w.addFinding(kind, c.Pool(), view.Watch, w.lastReadyTime(c), func(f *finding) {
		f.Path, f.Node, f.Cause = c.Pool(), c.Node(), "the readiness check of "+c.Path()+" fails: "+r.NotReady
		f.singular, f.plural = "runs, but is not ready", "run, but are not ready"
		if kind == view.PortClosed {
			f.Cause = c.Path() + " does not listen on its port " + r.ClosedPort + " of localhost"
			f.singular, f.plural = "runs, but does not accept connections", "run, but do not accept connections"
		} else {
			f.Culprit = c.Path()
		}
		f.addRemedies(seeLogsRemedy(c.Path()))
		if r.hasNotListenedYet() {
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

// whyNotServing returns the report of a running worker that gets no connections. It returns false if the
// worker serves. The replicated state is preferred, because it is also known without the node's answer.
func (w *treeWalk) whyNotServing(c core.Inspected) (ChildReport, bool) {
	if reason, since := c.NotReady(); reason != "" {
		return ChildReport{NotReady: reason, NotReadyFor: w.now - since}, true
	}
	r, is := w.unready[c.Path()]
	return r, is && !w.liveness.isAboutEarlierRun(c)
}

// lastReadyTime returns when a running worker was last ready. The node's report may be about the
// previous run.
func (w *treeWalk) lastReadyTime(c core.Inspected) time.Duration {
	r, _ := w.whyNotServing(c)
	return max(c.Since(), w.now-r.NotReadyFor)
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
