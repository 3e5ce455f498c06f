package view

import (
	"cmp"
	"fmt"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// Reports is what the replicated state does not know. Nodes are given by id. The zero value has
// nothing to complain of, which suits a simulated or a past state.
type Reports struct {
	// Tree, if set, is the only tree that the reader may see.
	Tree string
	// Leader is the node that leads, if that is known. NoLeader: the reporting node finds none.
	Leader   string
	NoLeader bool
	// Age is the time since the last word from a leader.
	Age    time.Duration
	Voters []string
	// Silent are the nodes that do not answer the reporting one, lost or not.
	Silent map[string]bool
	// Undecided is why nothing is decided, if no majority of the replicas has the same state.
	Undecided string
	// Differed describes the last difference of a node's replica from the majority's.
	Differed map[string]string
	Nodes    map[string]NodeReport
}

// NodeReport is what only a node itself measures.
type NodeReport struct {
	// DiskP99 is the 99th percentile of its recent writes to the raft log.
	DiskP99 time.Duration
	// Children need only have those with limits, and those that are no longer ready.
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
	NotReady    string
	NotReadyFor time.Duration
}

// addChildReport lists the problems that follow from what a node reports about one of its children. A child that
// is not ready is only noted here, and listed by walk.readiness.
func (s *survey) addChildReport(n *fsm.Node, c ChildReport) {
	s.limits(n, c)
	if c.NotReady != "" {
		s.unready[c.Path] = c
	}
}

func (s *survey) limits(n *fsm.Node, c ChildReport) {
	if c.NotEnforced != "" {
		f := s.find(LimitNotEnforced, n.ID, Watch, 0, func(f *finding) {
			f.Node, f.Cause = n.ID, c.Path+": "+c.NotEnforced
			f.advise(advise("See what it lacks, on "+n.Name, "doctor"))
		})
		f.Affects = append(f.Affects, c.Path)
		f.Headline = n.Name + " does not enforce the limits of " + count(len(f.Affects), "child", "children")
	}
	var of, uses string
	switch {
	case c.MemoryLimit > 0 && c.Memory*100/c.MemoryLimit >= nearLimit:
		of, uses = "memory", fmt.Sprintf("%d of %d MiB, and is killed beyond that", c.Memory>>20, c.MemoryLimit>>20)
	case c.ProcessLimit > 0 && c.Processes*100/c.ProcessLimit >= nearLimit:
		of, uses = "processes", fmt.Sprintf("%d of %d processes and threads", c.Processes, c.ProcessLimit)
	default:
		return
	}
	name := tree.TreeName(c.Path)
	pool := cmp.Or(s.v.Tree(name).Kin(c.Path), c.Path)
	f := s.find(NearLimit, pool, Watch, 0, func(f *finding) {
		f.Path, f.Node, f.Cause = pool, n.ID, c.Path+" uses "+uses
		f.does, f.do = "is near its limit of "+of, "are near their limit of "+of
		f.advise(editTree("Raise limits."+of, name), offer("Restart "+c.Path, "restart", c.Path))
	})
	f.has(c.Path).Affects = append(f.Affects, c.Path)
}

// readiness lists a worker that runs and is no longer ready. Nothing restarts it, and its ports take no connections.
func (w *walk) readiness(c supervisor.Inspected) {
	r, is := w.unready[c.Path()]
	if !is {
		return
	}
	f := w.find(NotReady, c.Pool(), Watch, w.readyUntil(c), func(f *finding) {
		f.Path, f.Node, f.Cause = c.Pool(), c.Node(), "the readiness check of "+c.Path()+" fails: "+r.NotReady
		f.does, f.do = "runs, but is not ready", "run, but are not ready"
		f.advise(seeLogs(c.Path()), offer("Restart "+c.Path(), "restart", c.Path()))
		f.raise(w.after(w.anyReadyUntil(c.Pool()), patience, Watch, Act))
	})
	f.has(c.Path()).Affects = append(f.Affects, c.Path())
}

// readyUntil returns when a running worker was last ready. A report may be of the run before.
func (w *walk) readyUntil(c supervisor.Inspected) time.Duration {
	return max(c.Since(), w.now-w.unready[c.Path()].NotReadyFor)
}

func (w *walk) anyReadyUntil(pool string) (last time.Duration) {
	all, _ := w.t.Find(pool)
	for c := range all.All() {
		if c.Worker() && c.Phase() == tree.PhaseRunning {
			last = max(last, w.readyUntil(c))
		}
	}
	return last
}
