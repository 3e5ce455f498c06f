package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/process/usage"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
)

// apiNode is the node as its API sees it. It implements api.LocalNode, which describes the methods.
type apiNode struct {
	node  *Node
	meter *usage.Meter
}

// newAPINode also starts to measure the writes to the raft log.
func (n *Node) newAPINode() apiNode {
	meter := usage.NewMeter(n.listUsageRuns)
	n.cluster.ObserveLogWrites(func(took time.Duration) {
		meter.Writes.Observe(took)
		n.metrics.diskWrites.Observe(took)
	})
	return apiNode{n, meter}
}

func (a apiNode) Peers() []api.RaftServer       { return a.node.raftServers() }
func (a apiNode) MoreHosts() []string           { return readAPINames(a.node.dir) }
func (a apiNode) Certificate() *tls.Certificate { return a.node.keys.API() }
func (a apiNode) HasKeys() bool                 { return a.node.keys.hasClusterKeys() }
func (a apiNode) Live() []runner.Process        { return a.node.listProcesses() }

func (a apiNode) Suspects() map[string]string {
	states := make(map[string]string)
	for _, m := range a.node.gossip.Members() {
		if m.State != gossip.Alive {
			states[m.NodeID] = string(m.State)
		}
	}
	return states
}

func (a apiNode) LastKnown() api.LastKnown {
	k := api.LastKnown{Alive: map[string]bool{a.node.self.ID: true}}
	for _, m := range a.node.gossip.Members() {
		if m.State == gossip.Alive {
			k.Alive[m.NodeID] = true
		}
	}
	k.Machine, k.AsOf = a.node.cluster.LastKnown()
	return k
}

func (a apiNode) Logs(ctx context.Context, name string, opt logs.Options, emit func(logs.Line) error) error {
	if a.node.host != nil {
		return fmt.Errorf("%w: it is a function, so its output is in the log of the program that runs it", logs.ErrNone)
	}
	return a.node.runner.Logs(ctx, name, opt, emit)
}

func (a apiNode) LogNames(ctx context.Context, top string) ([]string, error) {
	if a.node.host != nil {
		return nil, nil // functions have no logs of their own
	}
	return a.node.runner.LogNames(ctx, top)
}

func (a apiNode) Reload(ctx context.Context, path string) (string, error) {
	if a.node.host != nil {
		return "", errors.New("its node runs no processes")
	}
	return a.node.runner.Reload(ctx, path)
}

func (a apiNode) Exec(ctx context.Context, child tree.Ref, command execstream.Command) (execstream.Process, error) {
	return a.node.execInChild(ctx, child, command)
}

func (a apiNode) Usage() *nodereport.Sample {
	sample := *a.meter.Read()
	if a.node.ports != nil {
		sample.Machine.RelayFault = a.node.ports.RelayFault()
	}
	return &sample
}

func (a apiNode) Network() netmap.Faults {
	if a.node.host != nil {
		return netmap.Faults{} // an embedded node has no containers
	}
	return a.node.runner.ContainerNetwork().Status().Faults()
}

func (a apiNode) Disks() diskreport.NodeDisks    { return a.node.reportDisks() }
func (a apiNode) Notices() []notice.Notice       { return a.node.listNotices() }
func (a apiNode) WriteMetrics(w *metrics.Writer) { a.node.writeMetrics(w) }

func (a apiNode) MirrorReport(node string, mirrorID uint64) (steps.Report, bool) {
	return a.node.mirrors.exchange.Report(node, mirrorID)
}

func (a apiNode) MirrorImages(node string) []steps.Report {
	return a.node.mirrors.exchange.LastReports(node)
}

func (a apiNode) RepairMirror(ctx context.Context, volume string) (string, error) {
	return a.node.mirrors.local.Repair(ctx, volume)
}

func (a apiNode) CheckRepair(volume string) error { return a.node.mirrors.local.CheckRepair(volume) }

func (a apiNode) Examine(ctx context.Context) doctor.Report      { return a.node.runDoctorChecks(ctx) }
func (a apiNode) Details(ctx context.Context) doctor.NodeDetails { return a.node.bundleDetails(ctx) }
func (a apiNode) TryContainer(ctx context.Context) doctor.Report { return a.node.tryContainer(ctx) }
func (a apiNode) ExamineOutside() doctor.Report                  { return a.node.examineOutside() }
