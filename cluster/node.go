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

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftnet"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide"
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
	transport         *raftnet.Transport
	layer             *raftnet.Layer
	mux               *mux.Mux
	dialer            *mux.Dialer
	starts            *startTracker
	leadershipChanges chan bool
	raftConnClosed    chan struct{} // capacity 1: wakes watchForLeaderCrash
	shipping          shipping      // may be nil

	// leading is set while this node leads and has caught up with its log.
	leading atomic.Pointer[leader]
	// restoring is 1 while a snapshot is being restored here. No lease is renewed meanwhile.
	restoring atomic.Int32
	reloading sync.Mutex // see changeRaftConfig
	// commitSlot is a lock (capacity 1). It is held while an entry is being committed, and by a transfer
	// of leadership, which keeps new entries from starting.
	commitSlot chan struct{}
	// localSessions receives the session that this node opens with itself while it leads.
	localSessions chan net.Conn
	// leaderHint is the leader's address from the last redirect. nextPeer chooses which node to dial if
	// there is no hint.
	leaderHint atomic.Pointer[string]
	nextPeer   atomic.Uint32
	// lastSessionAddr is the address of the leader that last gave this node its orders; see nextKnownPeer.
	lastSessionAddr atomic.Pointer[string]
	// hasDialTimedOut is set if a dial has timed out since that session; see sessionDialTimeout.
	hasDialTimedOut atomic.Bool
	// session is this node's session with the leader, set once it has received its orders.
	session atomic.Pointer[uplink]
	// lastLeader is the last other leader that this node had contact with, and lastLeaderAt is the time
	// of that contact.
	lastLeaderMu sync.Mutex
	lastLeader   string
	lastLeaderAt time.Time

	// lastDifference describes how this replica last differed from the majority. It is nil if the
	// replica never differed.
	lastDifference atomic.Pointer[string]
	lastKnown      lastKnownCache // for LastKnown
	// leaderlessChecks counts the checks for a recovered cluster since this node last knew a leader.
	leaderlessChecks atomic.Int64

	done chan struct{} // closed when Run ends
	// left is closed when this node must stop permanently; departure says why.
	left      chan struct{}
	leftOnce  sync.Once
	departure Departure
	// acceptedOnce: see Config.Accepted.
	acceptedOnce sync.Once
	wg           sync.WaitGroup
	verifyCalls  verifyCalls
	// stateKeys caches each keys.StateKey that this node has decrypted, by version. For ephemeral, see
	// lock.go.
	stateKeys sync.Map
	ephemeral *keys.NodeKey
	// sealSlot is a lock (capacity 1). It is held while a new state key is being committed, or a secret
	// that is encrypted with the current key.
	sealSlot chan struct{}
	// goneNodes holds the ids of nodes that have left, according to the replica or the leader.
	goneNodes sync.Map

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
		cfg.Clock = linux.BootTime
	}
	n := &Node{
		cfg: cfg, times: decide.TimesOf(cfg.Profile), log: cfg.Logger, rep: newReplica(cfg.Fatal),
		// Raft blocks on a full NotifyCh (nomad#6977), so followLeadershipChanges always reads it.
		leadershipChanges: make(chan bool, 16), localSessions: make(chan net.Conn, 4), done: make(chan struct{}), left: make(chan struct{}),
		commitSlot: make(chan struct{}, 1), sealSlot: make(chan struct{}, 1), raftConnClosed: make(chan struct{}, 1),
	}
	if keys.IsWorker(cfg.Self.ID) {
		n.nextPeer.Store(uint32(bootNumber(cfg.Self.Boot) % fsm.MaxNodes)) // otherwise all worker nodes would dial the same voter first
	}
	n.rep.applied, n.rep.store = cfg.Applied, cfg.Store
	start, err := ownStart(cfg.Self, cfg.Store)
	if err != nil {
		return nil, err
	}
	if cfg.Keys != nil {
		if n.ephemeral, err = keys.NewNodeKey(); err != nil {
			return nil, err
		}
	}
	n.starts = newStartTracker(n.rep.m, cfg.Gossip)
	self := mux.Identity{ClusterID: cfg.ClusterID, NodeID: cfg.Self.ID, Key: cfg.Key, Start: start}
	n.dialer = &mux.Dialer{Dial: cfg.Dial, Self: self, Starts: n.starts, TLS: cfg.TLS, Probe: cfg.Probe, Answer: n.answerVoter}
	if n.mux, err = mux.New(mux.Config{Listener: cfg.Listener, Backlog: mux.NodeBacklog, Self: self, Starts: n.starts, TLS: cfg.TLS, Logger: cfg.Logger}); err != nil {
		return nil, err
	}
	if cfg.TLS != nil {
		cfg.TLS.SetKnown(n.lookUpNodeKey)
	}
	// The mux serves a purpose from the first call of Listener. Call it here, before Run, so that no
	// early connection is refused.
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
	c.TrailingLogs, c.SnapshotThreshold, c.SnapshotInterval = logTail, snapshotEvery, snapshotInterval
	if k := n.cfg.SnapshotEvery; k > 0 {
		c.TrailingLogs, c.SnapshotThreshold, c.SnapshotInterval = k, k, 2*time.Second
	}
	c.NoLegacyTelemetry, c.ShutdownOnRemove = true, false
	c.NotifyCh = n.leadershipChanges
	c.Logger = raftnet.Logger(n.log.With("part", "raft"))

	n.layer = raftnet.NewLayer(raftnet.LayerConfig{
		Listener: n.mux.Listener(mux.Raft),
		Dial: func(ctx context.Context, node, addr string) (net.Conn, error) {
			return n.dialNode(ctx, node, addr, mux.Raft)
		},
		Check:     n.checkRaftPeer,
		Closed:    func() { wait.Wake(n.raftConnClosed) },
		Advertise: n.cfg.Self.Address,
	})
	n.transport = raftnet.New(raftnet.Config{
		Layer: n.layer, Timeout: 10 * time.Second, Provider: addressBook{n}, Logger: n.log.With("part", "raftnet"),
		HeartbeatGap: c.HeartbeatTimeout / 5, // raft pauses for between a tenth and a fifth of the timeout
	})
	store, snaps := n.cfg.Store, n.cfg.Store.Snapshots()
	if n.cfg.Bootstrap {
		if err := bootstrapIfEmpty(c, store, snaps, n.transport, n.cfg.Self.Address); err != nil {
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

// bootstrapIfEmpty makes this node the only voter of a new cluster, unless it has state already.
func bootstrapIfEmpty(c *raft.Config, store interface {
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
	n.wg.Go(func() { n.watchForLeaderCrash(ctx) })
	n.wg.Go(func() { n.watchForRecovery(ctx) })
	n.wg.Go(func() { n.runCompaction(ctx) })
	n.wg.Go(func() { n.runRepairs(ctx) })
	n.wg.Go(func() { n.answerProbes(ctx) })
	n.wg.Go(func() { n.watchGoneNodes(ctx) })
	n.followLeadershipChanges(ctx)
	n.transferOnShutdown()
	n.verifyCalls.closeAndWait()
	err := n.transport.Shutdown(n.raft)
	closePort()
	close(n.done)
	n.wg.Wait()
	n.cfg.Store.NoteCommitted(n.raft.AppliedIndex())
	return errors.Join(<-failed, err)
}

// answerProbes accepts short connections. They come from a node that checks whether this process runs, from a
// joining node that checks whether it can be reached, or from a voter that asks about its leader.
func (n *Node) answerProbes(ctx context.Context) {
	lis := n.mux.Listener(mux.Join)
	for {
		conn, err := lis.Accept()
		if err != nil {
			return
		}
		if keys.IsWorker(conn.(*mux.Conn).Peer()) {
			conn.Close() // a worker node may test the handshake, but not request a dial-back
			continue
		}
		n.wg.Go(func() { n.dialer.DialBack(ctx, conn, string(n.cfg.Profile), n.nodeListJSON) })
	}
}

// nodeListJSON lists the nodes for a node that wants to join (package knock). That node cannot use the
// API, since it has only the join token.
func (n *Node) nodeListJSON() string {
	type node struct{ ID, Name, Address, Status string }
	all := []node{}
	n.rep.m.View(func(v fsm.View) {
		for _, known := range v.Nodes() {
			all = append(all, node{known.ID, known.Name, known.Address, string(known.State)})
		}
	})
	text, _ := json.Marshal(all) // only strings, so it cannot fail
	return string(text)
}

// followLeadershipChanges runs runLeaderTerm whenever this node leads. Raft reports every change. A new
// term starts only after the work of the previous term has ended.
func (n *Node) followLeadershipChanges(ctx context.Context) {
	stop := func() {}
	defer func() { stop() }()
	for {
		select {
		case leads := <-n.leadershipChanges:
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
		n.runLeaderTerm(ctx)
	})
	return func() {
		cancel()
		<-done
	}
}

// watchLeader records the last contact with a leader. If this node becomes the leader, it counts the old
// leader's silence from then, not from its own election. watchLeader also closes the session with an old
// leader once raft knows a new one, since a paused leader does not close it.
func (n *Node) watchLeader(ctx context.Context) {
	tick := time.NewTicker(n.times.Tick)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			n.adjustElectionTimeout()
			n.layer.CheckAll(n.checkNotCopy)
			if _, id := n.raft.LeaderWithID(); id != "" && string(id) != n.cfg.Self.ID {
				n.lastLeaderMu.Lock()
				n.lastLeader, n.lastLeaderAt = string(id), n.raft.LastContact()
				n.lastLeaderMu.Unlock()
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

// Now returns the cluster time. Only the leader knows the exact value; other nodes return the time of
// the last applied entry.
func (n *Node) Now() time.Duration {
	if l := n.leading.Load(); l != nil {
		return l.clusterTime()
	}
	return n.stateClock()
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
	if known := n.addressOf(string(sid)); known != "" {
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

// Left returns a channel that is closed once this node is no longer in the cluster. The node must then
// stop permanently.
func (n *Node) Left() <-chan struct{} { return n.left }

// Departure says why a node is not in its cluster any more.
type Departure struct {
	Why string
	// Copy: its data dir is a copy, and the original runs.
	Copy bool
	// Recovered: the cluster was recovered without this node, whose own log is intact.
	Recovered bool
	// Through is the address of a member through which the machine can join again as a new node.
	Through string
}

// Departure says why this node must stop, once Left is closed.
func (n *Node) Departure() Departure { return n.departure }

// markDeparted records why this node must stop, and closes the channel that Left returns.
func (n *Node) markDeparted(why Departure) {
	n.leftOnce.Do(func() {
		n.departure = why
		close(n.left)
	})
}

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

// selfIsVoter reports whether this node is a voter in its own raft configuration.
func (n *Node) selfIsVoter() bool { return n.isVoter(n.cfg.Self.ID) }

func (n *Node) isVoter(id string) bool {
	return slices.ContainsFunc(n.voters(), func(s raft.Server) bool { return string(s.ID) == id })
}

// HTTP is the listener for API requests that other nodes forward.
func (n *Node) HTTP() net.Listener { return n.mux.Listener(mux.HTTP) }

// DialHTTP connects to another node to forward an API request. A request that a worker node forwards is
// treated as coming from an unauthenticated client.
func (n *Node) DialHTTP(ctx context.Context, node, addr string) (net.Conn, error) {
	if keys.IsWorker(n.cfg.Self.ID) {
		return n.dialNode(ctx, node, addr, mux.API)
	}
	return n.dialNode(ctx, node, addr, mux.HTTP)
}

// addressBook is raft's ServerAddressProvider. Addresses may change, ids may not.
type addressBook struct{ n *Node }

// ServerAddr returns the current address of a server.
func (b addressBook) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	if addr := b.n.addressOf(string(id)); addr != "" {
		return raft.ServerAddress(addr), nil
	}
	return "", fmt.Errorf("cannot find the address of node %s", id)
}

// findNode returns the node with the given name or id from this node's replica.
func (n *Node) findNode(key string) (node *fsm.Node, err error) {
	n.rep.m.View(func(v fsm.View) { node, err = v.Node(key) })
	return node, err
}

// changeRaftConfig changes raft's reloadable settings. It holds a lock, because several goroutines each
// change a different setting.
func (n *Node) changeRaftConfig(change func(c *raft.ReloadableConfig)) error {
	n.reloading.Lock()
	defer n.reloading.Unlock()
	was := n.raft.ReloadableConfig()
	now := was
	change(&now)
	if now == was {
		return nil
	}
	return n.raft.ReloadConfig(now)
}

// Func is a function that runs as a child of the cluster. Life is its connection to the
// supervisor during one run.
type (
	Func = function.Func
	Life = function.Life
)
