package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftnet"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/metrics"
)

// Node is this machine's part of the cluster: its replica of the state, its vote, and the
// leader's work while it leads. Create it with New, then call Run.
type Node struct {
	cfg   Config
	times decide.Times
	log   *slog.Logger
	rep   *replica
	raft  *raft.Raft
	// transport knows which servers have recently answered raft's requests.
	transport *raftnet.Transport
	layer     *raftnet.Layer
	mux       *mux.Mux
	dialer    *mux.Dialer
	starts    *starts
	notify    chan bool

	// leading is set while this node leads and has caught up with its log.
	leading atomic.Pointer[leader]
	// restoring is 1 while a snapshot is being restored here. No lease is renewed meanwhile.
	restoring atomic.Int32
	reloading sync.Mutex // see reload
	// entry is full while an entry is being committed, or while a transfer of leadership keeps
	// new ones from starting.
	entry chan struct{}
	// inbox receives the session that this node opens with itself while it leads.
	inbox chan net.Conn
	// hint is the leader that another node named. turn chooses which node to ask if there is no
	// hint.
	hint atomic.Pointer[string]
	turn atomic.Uint32
	// session is this node's session with the leader, set once it has received its orders.
	session atomic.Pointer[uplink]
	// heardLeader is the last leader that this node heard, heardAt when.
	heardMu     sync.Mutex
	heardLeader string
	heardAt     time.Time

	// differed describes the last difference of this replica; nil: there never was one.
	differed atomic.Pointer[string]
	known    knownState // for LastKnown

	over chan struct{} // closed when Run ends
	// left is closed when this node must stop for good; departure says why.
	left      chan struct{}
	leftOnce  sync.Once
	departure Departure
	// acceptedOnce: see Config.Accepted.
	acceptedOnce sync.Once
	wg           sync.WaitGroup
	asking       asking
	// stateKeys are the keys.StateKey that this node has opened, by version. ephemeral: see lock.go.
	stateKeys sync.Map
	ephemeral *keys.NodeKey
	// sealing is full while a new state key is being committed, or a secret that is encrypted with the present one.
	sealing chan struct{}
	// expelled has the ids of nodes that have left, as the leader says.
	expelled sync.Map

	commitTimes metrics.Histogram
}

// New opens raft on the store and the cluster port. Raft starts at once, everything else with
// Run.
func New(cfg Config) (*Node, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Clock == nil {
		cfg.Clock = bootTime
	}
	n := &Node{
		cfg: cfg, times: decide.TimesOf(cfg.Profile), log: cfg.Logger, rep: newReplica(cfg.Fatal),
		// Raft blocks on a full NotifyCh (nomad#6977); roles always reads it.
		notify: make(chan bool, 16), inbox: make(chan net.Conn, 4), over: make(chan struct{}), left: make(chan struct{}),
		entry: make(chan struct{}, 1), sealing: make(chan struct{}, 1),
	}
	if keys.IsWorker(cfg.Self.ID) {
		n.turn.Store(uint32(bootNumber(cfg.Self.Boot) % fsm.MaxNodes)) // or all would ask the same voter first
	}
	n.rep.applied, n.rep.store = cfg.Applied, cfg.Store
	start, err := startOf(cfg.Self, cfg.Store)
	if err != nil {
		return nil, err
	}
	if cfg.Keys != nil {
		if n.ephemeral, err = keys.NewNodeKey(); err != nil {
			return nil, err
		}
	}
	n.starts = newStarts(n.rep.m, cfg.Gossip)
	self := mux.Identity{ClusterID: cfg.ClusterID, NodeID: cfg.Self.ID, Key: cfg.Key, Start: start}
	n.dialer = &mux.Dialer{Dial: cfg.Dial, Self: self, Starts: n.starts, TLS: cfg.TLS, Probe: cfg.Probe}
	if n.mux, err = mux.New(mux.Config{Listener: cfg.Listener, Backlog: mux.NodeBacklog, Self: self, Starts: n.starts, TLS: cfg.TLS, Logger: cfg.Logger}); err != nil {
		return nil, err
	}
	if cfg.TLS != nil {
		cfg.TLS.SetKnown(n.vouch)
	}
	// A purpose is served from the first call of Listener. So call it here, before Run, to
	// refuse nobody who dials early.
	for _, p := range []mux.Purpose{mux.Session, mux.HTTP, mux.Join} {
		n.mux.Listener(p)
	}
	if err := n.openRaft(); err != nil {
		return nil, err
	}
	return n, nil
}

func (n *Node) openRaft() error {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.cfg.Self.ID)
	c.HeartbeatTimeout, c.ElectionTimeout = n.times.Heartbeat, n.times.Election
	c.LeaderLeaseTimeout, c.CommitTimeout = n.times.Lease, n.times.Commit
	c.TrailingLogs, c.SnapshotThreshold, c.SnapshotInterval = logTail, snapshotEvery, snapshotPause
	if k := n.cfg.SnapshotEvery; k > 0 {
		c.TrailingLogs, c.SnapshotThreshold, c.SnapshotInterval = k, k, 2*time.Second
	}
	c.NoLegacyTelemetry, c.ShutdownOnRemove = true, false
	c.NotifyCh = n.notify
	c.Logger = raftnet.Logger(n.log.With("part", "raft"))

	n.layer = raftnet.NewLayer(raftnet.LayerConfig{
		Listener: n.mux.Listener(mux.Raft),
		Dial: func(ctx context.Context, node, addr string) (net.Conn, error) {
			return n.dial(ctx, node, addr, mux.Raft)
		},
		Check:     n.trueStart,
		Advertise: n.cfg.Self.Address,
	})
	n.transport = raftnet.New(raftnet.Config{
		Layer: n.layer, Timeout: 10 * time.Second, Provider: addressBook{n}, Logger: n.log.With("part", "raftnet"),
	})
	store, snaps := n.cfg.Store, n.cfg.Store.Snapshots()
	if n.cfg.Bootstrap {
		if err := bootstrap(c, store, snaps, n.transport, n.cfg.Self.Address); err != nil {
			return err
		}
	}
	var err error
	n.raft, err = raft.NewRaft(c, n.rep, store, store, snaps, limitedTransport{n.transport})
	if err != nil {
		return fmt.Errorf("cannot start raft: %w", err)
	}
	n.transport.Serve(n.raft)
	return nil
}

// bootstrap makes this node the only voter of a new cluster, unless it has state already.
func bootstrap(c *raft.Config, store interface {
	raft.LogStore
	raft.StableStore
}, snaps raft.SnapshotStore, trans raft.Transport, addr string) error {
	has, err := raft.HasExistingState(store, store, snaps)
	if err != nil || has {
		return err
	}
	first := raft.Configuration{Servers: []raft.Server{{ID: c.LocalID, Address: raft.ServerAddress(addr)}}}
	if err := raft.BootstrapCluster(c, store, store, snaps, trans, first); err != nil {
		return fmt.Errorf("cannot create a cluster: %w", err)
	}
	return nil
}

// Run serves until ctx ends or the cluster port fails, then shuts raft down. A leader first
// transfers its leadership, so that the others need not wait for a timeout.
func (n *Node) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// The port stays open a little longer, since the transfer needs it.
	port, closePort := context.WithCancel(context.WithoutCancel(ctx))
	defer closePort()
	failed := make(chan error, 1)
	n.wg.Go(func() {
		failed <- n.mux.Run(port)
		cancel()
	})
	n.wg.Go(func() { n.acceptSessions(ctx) })
	n.wg.Go(func() { n.watchLeader(ctx) })
	n.wg.Go(func() { n.lookForRecovered(ctx) })
	n.wg.Go(func() { n.compact(ctx) })
	n.wg.Go(func() { n.repairs(ctx) })
	n.wg.Go(func() { n.answerProbes(ctx) })
	n.wg.Go(func() { n.closeGone(ctx) })
	n.roles(ctx)
	n.handOver()
	n.asking.end()
	err := n.transport.Shutdown(n.raft)
	closePort()
	close(n.over)
	n.wg.Wait()
	n.cfg.Store.NoteCommitted(n.raft.AppliedIndex())
	return errors.Join(<-failed, err)
}

// answerProbes accepts connections that test the handshake: from a leader that wants to know whether
// this process runs, or from a node that wants to join and asks whether it can be reached.
func (n *Node) answerProbes(ctx context.Context) {
	lis := n.mux.Listener(mux.Join)
	for {
		conn, err := lis.Accept()
		if err != nil {
			return
		}
		if keys.IsWorker(conn.(*mux.Conn).Peer()) {
			conn.Close() // it may test the handshake, and ask nothing
			continue
		}
		n.wg.Go(func() { n.dialer.DialBack(ctx, conn, string(n.cfg.Profile), n.nodeList) })
	}
}

// nodeList lists the nodes for one that wants to join (package knock), in JSON. The API would not tell it,
// since it has nothing but the token.
func (n *Node) nodeList() string {
	type node struct{ ID, Name, Address, Status string }
	all := []node{}
	n.rep.m.View(func(v fsm.View) {
		for _, known := range v.Nodes() {
			all = append(all, node{known.ID, known.Name, known.Address, string(known.State)})
		}
	})
	text, _ := json.Marshal(all) // strings alone: it cannot fail
	return string(text)
}

// roles runs lead whenever this node leads. Raft reports every change. A new term starts only
// after the work of the previous one has ended.
func (n *Node) roles(ctx context.Context) {
	stop := func() {}
	defer func() { stop() }()
	for {
		select {
		case leads := <-n.notify:
			stop()
			stop = func() {}
			if leads {
				stop = n.startLeading(ctx)
			}
		case <-ctx.Done():
			return
		}
	}
}

func (n *Node) startLeading(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	n.wg.Go(func() {
		defer close(done)
		n.lead(ctx)
	})
	return func() {
		cancel()
		<-done
	}
}

// watchLeader records when a leader was last heard: if this node becomes the leader, it counts
// the old leader's silence from then, not from its own election. It also ends the session with
// an old leader once raft knows a new one, since a leader that is paused does not close it.
func (n *Node) watchLeader(ctx context.Context) {
	tick := time.NewTicker(n.times.Tick)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			n.waitForVotes()
			n.layer.CheckAll(n.noCopy)
			if _, id := n.raft.LeaderWithID(); id != "" && string(id) != n.cfg.Self.ID {
				n.heardMu.Lock()
				n.heardLeader, n.heardAt = string(id), n.raft.LastContact()
				n.heardMu.Unlock()
				if u := n.session.Load(); u != nil && u.to.id != string(id) && n.raft.CurrentTerm() > u.term.Load() {
					u.Close()
				}
			}
		case <-ctx.Done():
			return
		}
	}
}

// Machine is this node's replica of the state. It may lag behind.
func (n *Node) Machine() *fsm.Machine { return n.rep.m }

// Now returns the cluster time. Only the leader knows it; on other nodes it is that of the last entry.
func (n *Node) Now() time.Duration {
	if l := n.leading.Load(); l != nil {
		return l.now()
	}
	return n.clock()
}

// Watch returns a channel that is closed at the next change of the replica.
func (n *Node) Watch() <-chan struct{} { return n.rep.Watch() }

// peer is another node.
type peer struct{ id, addr string }

// Leader returns the leader's id and address as far as this node knows: from raft or, on a node
// without a vote, from its session. Both are empty if it knows none.
func (n *Node) Leader() (id, addr string) {
	a, sid := n.raft.LeaderWithID()
	if sid == "" {
		if u := n.session.Load(); u != nil {
			return u.to.id, u.to.addr
		}
		return "", ""
	}
	if known := n.address(string(sid)); known != "" {
		return string(sid), known
	}
	return string(sid), string(a)
}

// Leads is true while this node leads and serves requests.
func (n *Node) Leads() bool { return n.leading.Load() != nil }

// Serves returns the term in which this node leads and serves requests; ok is false if it does
// not.
func (n *Node) Serves() (term uint64, ok bool) {
	if l := n.leading.Load(); l != nil {
		return l.term, true
	}
	return 0, false
}

// Left is closed once this node is not in the cluster any more: it must stop, for good.
func (n *Node) Left() <-chan struct{} { return n.left }

// Departure says why a node is not in its cluster any more.
type Departure struct {
	Why string
	// Copy: its data dir is a copy, and the original runs.
	Copy bool
	// Through is the address of a node through which a new one can join.
	Through string
}

// Departure says why this node must stop, once Left is closed.
func (n *Node) Departure() Departure { return n.departure }

// leave closes Left.
func (n *Node) leave(why Departure) {
	n.leftOnce.Do(func() {
		n.departure = why
		close(n.left)
	})
}

// Term is the present raft term.
func (n *Node) Term() uint64 { return n.raft.CurrentTerm() }

// Members returns the members that gossip knows.
func (n *Node) Members() []gossip.Member { return n.cfg.Gossip.Members() }

// Servers returns raft's configuration as this node knows it.
func (n *Node) Servers() []raft.Server {
	f := n.raft.GetConfiguration()
	if f.Error() != nil {
		return nil
	}
	return f.Configuration().Servers
}

func (n *Node) voters() []raft.Server {
	var voters []raft.Server
	for _, s := range n.Servers() {
		if s.Suffrage == raft.Voter {
			voters = append(voters, s)
		}
	}
	return voters
}

// votes is true if this node's raft believes that it is a voter.
func (n *Node) votes() bool { return n.isVoter(n.cfg.Self.ID) }

func (n *Node) isVoter(id string) bool {
	return slices.ContainsFunc(n.voters(), func(s raft.Server) bool { return string(s.ID) == id })
}

// Stats returns raft's own counters, for people to read.
func (n *Node) Stats() map[string]string { return n.raft.Stats() }

// HTTP is the listener for API requests that other nodes forward.
func (n *Node) HTTP() net.Listener { return n.mux.Listener(mux.HTTP) }

// DialHTTP connects to another node to forward an API request. What a worker node sends there counts as
// that of a stranger.
func (n *Node) DialHTTP(ctx context.Context, node, addr string) (net.Conn, error) {
	if keys.IsWorker(n.cfg.Self.ID) {
		return n.dial(ctx, node, addr, mux.API)
	}
	return n.dial(ctx, node, addr, mux.HTTP)
}

// addressBook is raft's ServerAddressProvider. Addresses may change, ids may not.
type addressBook struct{ n *Node }

// ServerAddr returns the present address of a server.
func (b addressBook) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	if addr := b.n.address(string(id)); addr != "" {
		return raft.ServerAddress(addr), nil
	}
	return "", fmt.Errorf("cannot find the address of node %s", id)
}
