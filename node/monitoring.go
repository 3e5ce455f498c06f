package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/childreport"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/notify"
	"github.com/selfware/selfware/usage"
)

var processStart = time.Now()

// figures are what a node counts of itself.
type figures struct {
	diskWrites metrics.Histogram
	connects   atomic.Int64
}

// monitoring is what the API needs for usage, metrics and notifications.
func (n *Node) monitoring() api.Monitoring {
	meter := usage.NewMeter(n.runs)
	n.cluster.ObserveLogWrites(func(took time.Duration) {
		meter.Writes.Observe(took)
		n.figures.diskWrites.Observe(took)
	})
	return api.Monitoring{Usage: meter.Read, Metrics: n.writeMetrics, NotifyKeys: n.cluster}
}

// runs lists the children that have processes; the functions of an embedded node have none.
func (n *Node) runs() (runs []usage.Run) {
	if n.runner == nil {
		return nil
	}
	for _, p := range n.runner.Live() {
		if p.PID != 0 {
			runs = append(runs, childreport.FromProcess(p).Run)
		}
	}
	return runs
}

// connect opens a connection of the agent, and counts it.
func (n *Node) connect(ctx context.Context) (link.Link, error) {
	l, err := n.cluster.Connect(ctx)
	if err == nil {
		n.figures.connects.Add(1)
	}
	return l, err
}

func (n *Node) writeMetrics(w *metrics.Writer) {
	writeProcess(w)
	if keeper, ok := usage.OfProcess(os.Getppid()); ok && n.keeper != nil {
		w.Put(metrics.KeeperResident, float64(keeper.Resident))
	}
	for i, check := range ownChecks(n.dir) {
		name, _, _ := strings.Cut(check.Name(), " ")
		w.Put(metrics.MachineState, float64(levelOf(n.health.monitors[i].Status())), name)
	}
	w.Histogram(metrics.Commit, n.cluster.CommitTimes())
	w.Histogram(metrics.DiskWrite, &n.figures.diskWrites)
	syncs, bytes := n.cluster.LogWritten()
	w.Put(metrics.LogSyncs, float64(syncs))
	w.Put(metrics.LogBytes, float64(bytes))
	w.Put(metrics.Reconnects, float64(max(0, n.figures.connects.Load()-1)))
	if g, takesPart := n.gossip.(*gossip.Gossip); takesPart {
		w.Put(metrics.GossipScore, float64(g.Score()))
	}
}

func writeProcess(w *metrics.Writer) {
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

// notify posts problems, while that is the duty of this node.
func (n *Node) notify(ctx context.Context) error {
	file := filepath.Join(n.dir, "notified")
	saved, _ := os.ReadFile(file) // most nodes never have one
	return n.api.RunNotifier(ctx, notify.Open(string(saved), func(text string) error { return writeFile(file, []byte(text), 0o600) }))
}
