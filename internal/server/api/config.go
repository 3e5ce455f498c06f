package api

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/execstream"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/model/link"
	"github.com/selfware/selfware/internal/model/mirror/steps"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/tree"
)

// Cluster is the part of package cluster that the API uses; *cluster.Node implements it.
type Cluster interface {
	// Machine returns this node's replica. Watch returns a channel that is closed when the replica next
	// changes.
	Machine() *fsm.Machine
	Watch() <-chan struct{}
	// Leader returns the leader, as far as this node knows. Leads is true if this node leads
	// and serves requests.
	Leader() (id, addr string)
	Leads() bool
	Term() uint64

	Submit(ctx context.Context, cmd fsm.Command) (fsm.Result, error)
	Verify(ctx context.Context) error
	Transfer(ctx context.Context, to string) error
	Leave(ctx context.Context, node, request string) error
	SaveSnapshot(ctx context.Context) ([]byte, error)
	RestoreSnapshot(ctx context.Context, data []byte) error

	// HTTP returns the listener for requests that other nodes forward, and DialHTTP connects to that
	// listener on another node. Both ends have proven that they belong to this cluster.
	HTTP() net.Listener
	DialHTTP(ctx context.Context, node, addr string) (net.Conn, error)
}

// LogReader reads the output of this node's children; *runner.Runner implements it.
type LogReader interface {
	Logs(ctx context.Context, name string, opt logs.Options, emit func(logs.Line) error) error
}

// RaftServer is one server of raft's configuration.
type RaftServer struct {
	ID, Address string
	Voter       bool
	// Progress is how much of the log the server has copied, or nil if this node does not know.
	Progress *cluster.Progress
}

// Config is the configuration of a Server.
type Config struct {
	Cluster Cluster
	Logs    LogReader
	// Live lists the processes that this node runs. Nil means that there are none.
	Live func() []runner.Process
	// Reload reloads a worker on this node and describes what was done. Nil means that no worker can be
	// reloaded.
	Reload func(ctx context.Context, path string) (string, error)
	// Exec starts a command in the environment of a worker on this node. Nil means that no command can run.
	Exec func(ctx context.Context, worker tree.Ref, command execstream.Command) (execstream.Process, error)
	Monitoring
	// Shipping distributes files and moves volumes. If it is nil, this node can do neither.
	Shipping *leader.Coordinator
	// MirrorReport returns what a node has reported about the image of a mirror. It may be nil.
	MirrorReport func(node string, mirrorID uint64) (steps.Report, bool)
	// MirrorImages returns the images that a node has last reported, however long ago. It may be nil.
	MirrorImages func(node string) []steps.Report
	// RepairMirror repairs the file system of a mirrored volume on this node, and says what it has done. It may be nil.
	RepairMirror func(ctx context.Context, volume string) (string, error)
	// CheckRepair returns an error unless RepairMirror could save the image first. It may be nil.
	CheckRepair func(volume string) error
	// Relay is nil if this node serves no ports.
	Relay Relay
	// Doctor is nil if this node cannot check its machine.
	Doctor *Doctor
	// Self is this node.
	Self link.Node
	// Socket is the path of the unix socket in the node's data dir. Refusals name it.
	Socket string
	// Peers lists raft's configuration as this node knows it. Required.
	Peers func() []RaftServer
	// Suspects returns the nodes that gossip does not consider alive. It maps the node id to a short
	// state, such as "dead". Nil means that there are none.
	Suspects func() map[string]string
	// LastKnown returns the state that stale reads show while no leader is known. If it is nil, they
	// show the replica.
	LastKnown func() LastKnown
	// Now returns the cluster time on the leader. If it is nil, the time of the last log entry is used.
	Now func() time.Duration
	// Unheard returns the ids of the nodes that this node, as leader, has no contact with. Nil means
	// that there are none.
	Unheard func() []string
	// Ages returns the time since the last log entry, and since the last contact with a leader. If it is
	// nil, both are 0.
	Ages func() (entry, leader time.Duration)
	// SetSecret encrypts the new value of a secret and submits it with a command; *cluster.Node has such
	// a method. If it is nil, this node cannot set secrets.
	SetSecret func(ctx context.Context, cmd fsm.Command, name string, value []byte) (fsm.Result, error)
	// SetSecrets is like SetSecret, for several secrets in one command.
	SetSecrets func(ctx context.Context, cmd fsm.Command, values map[string][]byte) (fsm.Result, error)
	// EncryptValues replaces the values that a tree file asks to encrypt; *cluster.Node has such a method. It may be nil.
	EncryptValues func(ctx context.Context, file *tree.Spec) ([]fsm.SecretChange, error)
	// RestoreWithSecrets restores the state of another cluster together with its encrypted values;
	// *cluster.Node has such a method. It may be nil.
	RestoreWithSecrets func(ctx context.Context, state []byte, secrets map[string][]byte, notifyURL string) error
	// Levels provides information about upgrades of the cluster. It may be nil.
	Levels Levels
	// Keys changes the keys of the cluster. Nil means that the cluster has no keys.
	Keys Keys
	// Workers enrolls worker nodes; if it is nil, none can join. Worker is true if this node is itself a
	// worker node.
	Workers Workers
	Worker  bool
	// Differed describes, by node id, the last time that a replica differed from the majority. Nil means
	// that no replica ever differed.
	Differed func() map[string]string
	// WentBack returns the ids of the lost nodes whose data dirs have gone back in time. Nil means that there are none.
	WentBack func() []string
	// NoMajority returns an error while no decisions are made because the replicas differ. Nil means
	// that this never happens.
	NoMajority func() error
	// CallerRunsJudge means that the caller runs Server.JudgeUpdates. Otherwise Server.Run does.
	CallerRunsJudge bool
	// Version is the version of the program.
	Version string
	// Hosts are further names by which browsers and other clients may call this node, besides
	// IP addresses, localhost and the node's own name.
	Hosts []string
	// MoreHosts returns additional names. It is called when a name is not in Hosts, and may be nil.
	MoreHosts func() []string
	// Certificate returns the certificate for TLS clients, followed by the CA certificate, which
	// identifies the cluster. If it is nil or returns nil, TLS clients are refused. Clients without TLS
	// use the same port.
	Certificate func() *tls.Certificate
	// HasKeys reports whether this node has the keys of its cluster. Nil means false.
	HasKeys func() bool
	// HoldFor is how long a request waits for a leader; 0 is 10 s.
	HoldFor time.Duration
	// MaxStreams limits the number of open streams of events and logs; 0 is 256. Administrators and
	// other callers each have this many.
	MaxStreams int
	// Logger may be nil: then nothing is logged.
	Logger *slog.Logger
}

// Limits of a Server, besides Config.MaxStreams.
const (
	maxRequests = 512       // simultaneous requests of administrators, without streams; see shares.go for other callers
	maxBody     = 5 << 20   // request body, except for a snapshot; a tree file has at most 4 MiB
	maxBodies   = 512 << 20 // total of all request bodies of administrators at once
	maxHeader   = 64 << 10
	maxConns    = 4096 // per kind of listener
	maxKey      = 128  // length of an idempotency key
)

// Timeouts of a Server.
const (
	headerTimeout  = 5 * time.Second
	bodyTimeout    = 30 * time.Second
	answerTimeout  = 30 * time.Second // in addition to HoldFor
	restoreTimeout = 90 * time.Second
	writeTimeout   = 15 * time.Second // for the client of a stream to read one piece
	discardTimeout = 5 * time.Second  // for the body of a refused request
	idleTimeout    = 60 * time.Second
)

// Validate reports what is missing.
func (c Config) Validate() error {
	var errs []error
	need := func(ok bool, what string) {
		if !ok {
			errs = append(errs, fmt.Errorf("cannot make an API without %s", what))
		}
	}
	need(c.Cluster != nil, "a cluster")
	need(c.Logs != nil, "a reader of logs")
	need(c.Peers != nil, "a way to list raft's peers")
	need(c.Self.ID != "" && c.Self.Name != "", "id and name of the node")
	if c.HoldFor < 0 || c.MaxStreams < 0 {
		errs = append(errs, errors.New("cannot make an API with a negative limit"))
	}
	return errors.Join(errs...)
}

// setDefaults fills in what is optional, so that the server can call these functions without a check.
//
// Reload, LastKnown, Certificate and Usage stay nil, as do Doctor and the interfaces: without them the server takes
// another path, which no default value can stand for.
func (c *Config) setDefaults() {
	c.HoldFor = cmp.Or(c.HoldFor, 10*time.Second)
	c.MaxStreams = cmp.Or(c.MaxStreams, 256)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	defaultToZero(&c.Live)
	defaultToZero(&c.Suspects)
	defaultToZero(&c.Now)
	defaultToZero(&c.Unheard)
	defaultToZero(&c.Differed)
	defaultToZero(&c.WentBack)
	defaultToZero(&c.NoMajority)
	defaultToZero(&c.MoreHosts)
	defaultToZero(&c.HasKeys)
	if c.Ages == nil {
		c.Ages = func() (entry, leader time.Duration) { return 0, 0 }
	}
	if c.Metrics == nil {
		c.Metrics = func(*metrics.Writer) {}
	}
	if c.Exec == nil {
		c.Exec = func(context.Context, tree.Ref, execstream.Command) (execstream.Process, error) {
			return nil, errors.New("its node runs no processes")
		}
	}
	if c.SetSecret == nil {
		c.SetSecret = func(context.Context, fsm.Command, string, []byte) (fsm.Result, error) {
			return fsm.Result{}, badRequest("this node cannot encrypt secrets")
		}
	}
}

// defaultToZero replaces a nil function with a function that returns the zero value.
func defaultToZero[T any](f *func() T) {
	if *f == nil {
		*f = func() (zero T) { return zero }
	}
}
