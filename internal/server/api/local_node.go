package api

import (
	"context"
	"crypto/tls"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
)

// LocalNode is what the API needs from the node that it runs in, besides the Cluster.
type LocalNode interface {
	// Peers lists raft's configuration as this node knows it.
	Peers() []RaftServer
	// Suspects returns the nodes that gossip does not consider alive. It maps the node id to a short
	// state, such as "dead".
	Suspects() map[string]string
	// LastKnown returns the state that stale reads show while no leader is known.
	LastKnown() LastKnown

	// MoreHosts returns further names of this node. It is called when a name is not in Config.Hosts.
	MoreHosts() []string
	// Certificate returns the certificate for TLS clients, followed by the CA certificate, which
	// identifies the cluster. While it returns nil, TLS clients are refused. Clients without TLS
	// use the same port.
	Certificate() *tls.Certificate
	// HasKeys reports whether this node has the keys of its cluster.
	HasKeys() bool

	Children
	Monitoring
	Mirrors
	Doctor
}

// RaftServer is one server of raft's configuration.
type RaftServer struct {
	ID, Address string
	Voter       bool
	// Progress is how much of the log the server has copied, or nil if this node does not know.
	Progress *cluster.Progress
}

// Children is the part of LocalNode for the children that run on this node.
type Children interface {
	// Live lists the processes that this node runs.
	Live() []runner.Process
	// Logs reads the output of a child, and LogNames lists the logs at or below a path.
	Logs(ctx context.Context, name string, opt logs.Options, emit func(logs.Line) error) error
	LogNames(ctx context.Context, top string) ([]string, error)
	// Reload reloads a worker and describes what was done.
	Reload(ctx context.Context, path string) (string, error)
	// Exec starts a command in the environment of a worker.
	Exec(ctx context.Context, worker tree.Ref, command execstream.Command) (execstream.Process, error)
}

// Monitoring is the part of LocalNode for usage, problems and metrics.
type Monitoring interface {
	// Usage measures this node and its children.
	Usage() *nodereport.Sample
	// Disks reports the full disks of this node.
	Disks() diskreport.NodeDisks
	// Network reports the faults of the network of this node's containers.
	Network() netmap.Faults
	// Notices lists the other problems that only this node knows.
	Notices() []notice.Notice
	// WriteMetrics writes the metrics of this node that the API does not know itself.
	WriteMetrics(*metrics.Writer)
}

// Mirrors is the part of LocalNode for mirrored volumes.
type Mirrors interface {
	// MirrorReport returns what a node has reported about the image of a mirror.
	MirrorReport(node string, mirrorID uint64) (steps.Report, bool)
	// MirrorImages returns the images that a node has last reported, however long ago.
	MirrorImages(node string) []steps.Report
	// RepairMirror repairs the file system of a mirrored volume on this node, and says what it has done.
	RepairMirror(ctx context.Context, volume string) (string, error)
	// CheckRepair returns an error unless RepairMirror could save the image first.
	CheckRepair(volume string) error
}

// Doctor is the part of LocalNode that checks this node and its machine.
type Doctor interface {
	// Examine returns this node's report for `doctor`, and Details its part of `bundle`.
	Examine(context.Context) doctor.Report
	Details(context.Context) doctor.NodeDetails
	// TryContainer starts a container, and reports only on that.
	TryContainer(context.Context) doctor.Report
	// ExamineOutside reports only on traffic from and to the internet.
	ExamineOutside() doctor.Report
}
