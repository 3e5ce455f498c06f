package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/leader/notify"
	"github.com/selfware/selfware/internal/process/usage"
	"github.com/selfware/selfware/internal/wire/link"
)

var processStart = time.Now()

// nodeMetrics holds the metrics that the node collects about itself.
type nodeMetrics struct {
	diskWrites metrics.Histogram
	connects   atomic.Int64
}

// listUsageRuns lists the children that have a process, or wait for their files or volumes. The functions
// of an embedded node do neither.
func (n *Node) listUsageRuns() (runs []usage.Run) {
	if n.runner == nil {
		return nil
	}
	for _, p := range n.runner.Live() {
		if p.PID == 0 && p.Waiting == "" {
			continue
		}
		run := usage.Run{Path: p.Name, PID: p.PID, Started: p.Since, ChildFacts: p.ChildFacts}
		if p.Waiting != "" {
			run.Started = p.WaitingSince
		}
		if n.ports != nil {
			run.ClosedPort = n.ports.ClosedPort(run.Path)
			run.HasListened = run.ClosedPort != "" && n.ports.HasListened(run.Path)
		}
		runs = append(runs, run)
	}
	return runs
}

// connectToLeader opens the agent's connection to the leader, and counts it for the metrics.
func (n *Node) connectToLeader(ctx context.Context) (link.Link, error) {
	l, err := n.cluster.Connect(ctx)
	if err == nil {
		n.metrics.connects.Add(1)
	}
	return l, err
}

func (n *Node) writeMetrics(w *metrics.Writer) {
	writeProcessMetrics(w)
	if keeper, ok := usage.OfProcess(os.Getppid()); ok && n.keeper != nil {
		w.Put(metrics.KeeperResident, float64(keeper.Resident))
	}
	for i, check := range machineChecks(n.dir) {
		name, _, _ := strings.Cut(check.Name(), " ")
		w.Put(metrics.MachineState, float64(toHealthLevel(n.health.monitors[i].Status())), name)
	}
	w.Histogram(metrics.Commit, n.cluster.CommitTimes())
	w.Histogram(metrics.DiskWrite, &n.metrics.diskWrites)
	syncs, bytes := n.cluster.LogWritten()
	w.Put(metrics.LogSyncs, float64(syncs))
	w.Put(metrics.LogBytes, float64(bytes))
	w.Put(metrics.Reconnects, float64(max(0, n.metrics.connects.Load()-1)))
	if g, takesPart := n.gossip.(*gossip.Gossip); takesPart {
		w.Put(metrics.GossipScore, float64(g.Score()))
	}
}

func writeProcessMetrics(w *metrics.Writer) {
	w.Put(metrics.ProcessStart, float64(processStart.Unix()))
	if p, ok := usage.OfProcess(os.Getpid()); ok {
		w.Put(metrics.ProcessCPU, p.CPUSeconds)
		w.Put(metrics.ProcessResident, float64(p.Resident))
		w.Put(metrics.ProcessVirtual, float64(p.Virtual))
		w.Put(metrics.ProcessThreads, float64(p.Threads))
	}
	const fds = "/proc/self/fd"
	if info, err := os.Stat(fds); err == nil && info.Size() > 0 { // from Linux 6.2 on
		w.Put(metrics.ProcessOpenFDs, float64(info.Size()))
	} else if all, err := os.ReadDir(fds); err == nil {
		w.Put(metrics.ProcessOpenFDs, float64(len(all)))
	}
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) == nil {
		w.Put(metrics.ProcessMaxFDs, float64(limit.Cur))
	}
}

// runNotifier posts notifications about problems whenever this node is responsible for them.
func (n *Node) runNotifier(ctx context.Context) error {
	file := filepath.Join(n.dir, "notified")
	saved, _ := os.ReadFile(file) // most nodes have no such file
	return n.api.RunNotifier(ctx, notify.Open(string(saved), func(text string) error { return writeFileAtomic(file, []byte(text), 0o600) }))
}
