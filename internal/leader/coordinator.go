package leader

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/store"
	nodelink "github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// Cluster is the part of package cluster that a Coordinator uses; *cluster.Node implements it.
type Cluster interface {
	Machine() *fsm.Machine
	Watch() <-chan struct{}
	Servers() []raft.Server
	Verify(ctx context.Context) error
	Submit(ctx context.Context, cmd fsm.Command) (fsm.Result, error)
}

// Config is the configuration of a Coordinator.
type Config struct {
	// NodeID is the id of this node. ClusterID is the id that the stores write into their stamps.
	NodeID, ClusterID string
	Cluster           Cluster
	// Local reaches this node's store. The Coordinator does not close it.
	Local *store.Client
	// Dial connects to the store of another node.
	Dial   func(ctx context.Context, peer plan.Peer) (net.Conn, error)
	Unseal Unsealer
	// Log may be nil.
	Log *slog.Logger
}

// Unsealer decrypts secrets; see cluster.Node.UnsealSecrets.
type Unsealer func([]fsm.Sealed) ([]nodelink.Secret, error)

// Coordinator directs the stores of all nodes while this node leads. Pass it to cluster.Node.SetShipping, which runs it
// in each term. Methods that need the leader fail with cluster.ErrNotLeader on other nodes.
type Coordinator struct {
	cfg     Config
	current atomic.Pointer[term] // nil while this node does not lead
}

// New returns a Coordinator. It starts nothing.
func New(cfg Config) *Coordinator {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	return &Coordinator{cfg: cfg}
}

// BeginTerm is called when this node has become the leader. The function that it returns does the work of the term, and
// returns after ctx has ended.
func (c *Coordinator) BeginTerm(ctx context.Context, number uint64) (run func()) {
	t := newTerm(ctx, c, number)
	c.current.Store(t)
	return func() {
		t.run()
		c.current.CompareAndSwap(t, nil)
	}
}

// NoteChangedPaths is called with the paths that each log entry of this leader has changed. It does not block.
func (c *Coordinator) NoteChangedPaths(paths []string) {
	if t := c.current.Load(); t != nil && t.scanner.changed.add(paths) {
		wait.Wake(t.wake)
	}
}

// HasFiles implements decide.FileIndex. It does not block, and returns false for a node that has not reported yet.
func (c *Coordinator) HasFiles(node, treeName string, files []tree.Files) bool {
	t := c.current.Load()
	return t != nil && t.statusOf(node).hasFiles(treeName, files)
}

// WhyNoImage returns why a node cannot run an image, with or without a network of its own. It returns "" if the node can,
// or has not reported yet, if the cluster has no images, and on a node that does not lead. It does not block, and may be
// called in a View.
func (c *Coordinator) WhyNoImage(node string, ownNetwork bool) string {
	t := c.current.Load()
	if t == nil {
		return ""
	}
	return t.statusOf(node).whyNoImage(ownNetwork)
}

// WhyNoStore returns why a node cannot open its store. It returns "" if no reason is known, and on a node that does not
// lead. It does not block, and may be called in a View.
func (c *Coordinator) WhyNoStore(node string) string {
	t := c.current.Load()
	if t == nil {
		return ""
	}
	return t.statusOf(node).whyUnusable()
}

// IsStoreFull reports whether a node has a store, and has reported that it has no room. It is false on a node that does not
// lead. It does not block, and may be called in a View.
func (c *Coordinator) IsStoreFull(node string) bool {
	t := c.current.Load()
	if t == nil {
		return false
	}
	report := t.statusOf(node).report
	return report != nil && !report.Empty && report.Free == 0 // an empty store is not asked again, so its figure may be old
}

// Local returns the client of this node's store, which receives the uploads while this node leads.
func (c *Coordinator) Local() *store.Client {
	if t := c.current.Load(); t != nil {
		t.noteLocalUse()
	}
	return c.cfg.Local
}

// WhileLocalAnswers returns a context for calls to Local, which have no time limit of their own. It ends with ctx, or when
// the store has not answered the leader's plans for a while. The caller must end ctx after the calls.
func (c *Coordinator) WhileLocalAnswers(ctx context.Context) context.Context {
	t := c.current.Load()
	if t == nil {
		return ctx
	}
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		_, err := t.awaitSituation(ctx, func(s *situation) bool { return s.store(s.self).hangs() })
		if err == nil {
			cancel(errLocalHangs)
		}
	}()
	return ctx
}

var errLocalHangs = errors.New("its store does not answer; check its disk, or make another node the leader with `selfware-node raft transfer`")

// Client returns a client for the store of a node, given its id or name. The caller should close it.
func (c *Coordinator) Client(node string) (*store.Client, error) {
	var found *fsm.Node
	var err error
	c.cfg.Cluster.Machine().View(func(v fsm.View) { found, err = v.Node(node) })
	if err != nil {
		return nil, err
	}
	return c.clientFor(found.ID), nil
}

// clientFor returns a client that dials the current address of a node.
func (c *Coordinator) clientFor(id string) *store.Client {
	if id == c.cfg.NodeID {
		return c.cfg.Local
	}
	return store.NewClient(func(ctx context.Context) (net.Conn, error) {
		n := c.cfg.Cluster.Machine().Roster().Node(id)
		if n == nil {
			return nil, fmt.Errorf("the node %s is no longer in the cluster", id)
		}
		return c.cfg.Dial(ctx, peerOf(n))
	})
}

// closeClient closes a client that clientFor has returned, unless it is the local one.
func (c *Coordinator) closeClient(client *store.Client) {
	if client != c.cfg.Local {
		client.Close()
	}
}

// leadingTerm returns the current term, or the reason why this node cannot coordinate now.
func (c *Coordinator) leadingTerm() (*term, error) {
	t := c.current.Load()
	if t == nil || t.ctx.Err() != nil {
		return nil, cluster.ErrNotLeader
	}
	return t, nil
}

func peerOf(n *fsm.Node) plan.Peer {
	return plan.Peer{ID: n.ID, Name: n.Name, Address: n.Address, Worker: n.Worker}
}

// refusalf returns an error of the kind tree.ErrRefused.
func refusalf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", tree.ErrRefused, fmt.Sprintf(format, args...))
}
