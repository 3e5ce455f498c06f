package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/base/lineage"
	"github.com/selfware/selfware/internal/base/ownnode"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/usage"
	"github.com/selfware/selfware/internal/process/waitlist"
	"github.com/selfware/selfware/internal/relay/control"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/storage/diskusage"
	"github.com/selfware/selfware/internal/storage/store/host"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// Config configures Open.
type Config struct {
	// Logger receives the node's log. If it is nil, the log is discarded.
	Logger  *slog.Logger
	Version string
	// Keeper is the connection to the keeper. Required, except for an embedded node (Start).
	Keeper *runner.Keeper
	host   *embedHost // set for an embedded node
	// Shared is the path of a second unix socket for the API, which members of SharedGroup may use. Its
	// folder must exist, and also gets the socket for logins through SSH. If Shared is empty, there is neither.
	Shared string
	// Fatal is called when the node must not keep running. The default logs the error and exits with
	// code 1.
	Fatal func(error)
}

// Node is a whole node. Open it, then Run it.
type Node struct {
	dir      string
	settings Settings
	log      *slog.Logger
	self     link.Node
	boot     bootRecord
	lineage  lineage.Lineage // includes this start
	accepted atomic.Bool     // the cluster has accepted this start
	// followsAgent is true if another agent has already run under this keeper.
	followsAgent bool
	// systemdStopTime is how long systemd lets the children take to stop, as a time.Duration. It is 0 if
	// unknown.
	systemdStopTime atomic.Int64

	tls      mux.TLS
	keys     *keyring
	store    *raftstore.Store
	gossip   membership
	cluster  *cluster.Node
	keeper   *runner.Keeper // nil for an embedded node, which has no runner either
	runner   *runner.Runner
	host     *embedHost // nil unless the node is embedded
	table    agent.Processes
	ports    *control.Controller // nil for an embedded node
	agent    *agent.Agent
	health   *healthWatcher
	disks    *diskusage.Watcher
	metrics  nodeMetrics
	stopping atomic.Bool // the node is stopping together with its children
	api      *api.Server

	waitingStarts []string // the keys of the starts that the previous agent has left waiting

	commands  volumeCommands
	storeHost *host.Host // of the shipped files and volumes
	shipping  *leader.Coordinator
	mirrors   mirrorParts
	// imagesCheckedAt is when the leader last asked what the node lacks to run images, or nil.
	imagesCheckedAt atomic.Pointer[time.Time]

	peers *peerList
	// removalMu orders the changes of removedFile.
	removalMu sync.Mutex

	clusterPort  net.Listener
	storePort    net.Listener // the connections to the store that arrive on clusterPort
	apiListeners []net.Listener
	closers      []func() error
}

// Open loads the data dir, opens the ports and creates all parts of the node. If it fails, it releases
// everything again.
func Open(dir string, c Config) (*Node, error) {
	s, err := Load(dir)
	if err != nil {
		return nil, err
	}
	if retired := Retired(dir); retired != nil {
		return nil, retired
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Fatal == nil {
		c.Fatal = func(err error) {
			c.Logger.Error("the node must stop", "why", err)
			if c.Keeper != nil {
				c.Keeper.LastWord(err) // the keeper passes it on to the user who is upgrading to this version
			}
			os.Exit(1)
		}
	}
	n := &Node{dir: dir, settings: s, keeper: c.Keeper, host: c.host, log: c.Logger.With("node", s.Name)}
	n.followsAgent = c.Keeper != nil && c.Keeper.HasStored(clusterPortName)
	n.peers = loadPeerList(dir, n.log)
	if err := n.checkVersionsBeforeStart(); err != nil {
		return nil, err
	}
	if err := n.openParts(dir, c); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *Node) openParts(dir string, c Config) error {
	token, err := n.loadIdentity(dir, c.Version)
	if err != nil {
		return err
	}
	// The ports come before the runner, which kills processes that an earlier start has left
	// behind. If the ports are taken, this data dir may be a copy, and the processes may belong to
	// the original node.
	if err := n.openListeners(); err != nil {
		return err
	}
	n.storeHost = n.newStoreHost()
	if err := n.openChildTable(dir, c); err != nil {
		return err
	}
	n.store, err = raftstore.Open(raftstore.Config{
		Dir: filepath.Join(dir, "raft"), Deadline: decide.TimesOf(n.settings.Profile).Stall,
		Logger: n.log.With("part", "raftstore"),
	})
	if err != nil {
		return err
	}
	n.closers = append(n.closers, n.store.Close)
	// Count the start only once the raft log exists: a counted start without a log means that the log
	// was lost.
	if err := n.recordStart(dir); err != nil {
		return err
	}
	if err := n.openGossip(token); err != nil {
		return err
	}
	if err := n.openCluster(dir, token, c.Fatal); err != nil {
		return err
	}
	if n.health, err = newHealthWatcher(machineChecks(dir), n.log); err != nil {
		return err
	}
	n.disks = n.newDiskWatcher()
	if err := n.openAgent(); err != nil {
		return err
	}
	return n.openAPI(dir, c)
}

// openChildTable creates the table of running children: processes or, on an embedded node, functions.
func (n *Node) openChildTable(dir string, c Config) (err error) {
	if n.host != nil {
		n.table, err = n.host.openFunctionTable(n, c.Fatal)
		return err
	}
	n.waitingStarts = waitlist.Take(n.keeper.Stored(waitlist.Name))
	n.runner, err = runner.New(runner.Config{Dir: dir, Keeper: n.keeper, Store: n.storeHost, Logger: n.log.With("part", "runner")})
	if err != nil {
		return err
	}
	n.table = agent.Adapter(n.runner)
	return nil
}

// loadIdentity loads the node's keys and fills in n.self and n.boot. It returns the join token.
func (n *Node) loadIdentity(dir, version string) (t mux.Token, err error) {
	if t, err = n.readAndCheckToken(dir); err != nil {
		return t, err
	}
	if n.keys, err = openKeyring(dir, t, &n.tls, n.log); err != nil {
		return t, err
	}
	last, err := readLastBoot(dir)
	if err != nil {
		return t, err
	}
	host, err := n.settings.advertisedIP()
	if err != nil {
		return t, err
	}
	n.warnIfAdvertiseDiffers(host)
	start := bootRecord{
		seq: last.seq + 1, addr: n.settings.addrAtPortOffset(host, 1), notJoined: !n.settings.Bootstrap && (last.seq == 0 || last.notJoined),
	}
	if err := n.checkNotCopied(last, start, t); err != nil {
		return t, err
	}
	n.boot = start
	s := n.settings
	cpu, memory := machineCapacity(s)
	n.self = link.Node{
		ID: s.ID, Name: s.Name, Boot: randomHex(8), BootSeq: start.seq,
		Address: start.addr, API: s.addrAtPortOffset(host, 2), Gossip: s.addrAtPortOffset(host, 0),
		Labels: s.Labels, CPU: cpu, Memory: memory, Profile: string(s.Profile), Version: version,
	}
	return t, nil
}

func (n *Node) readAndCheckToken(dir string) (mux.Token, error) {
	t, err := readToken(dir)
	if err == nil && t.ClusterID != n.settings.ClusterID {
		return t, fmt.Errorf("cannot use %s: its token belongs to cluster %s, but its settings belong to %s", dir, t.ClusterID, n.settings.ClusterID)
	}
	return t, err
}

// checkNotCopied returns an error if the node's last start still runs at another address. That happens
// when a data dir is copied. Two processes with one id could vote twice.
func (n *Node) checkNotCopied(last, now bootRecord, t mux.Token) error {
	if last.addr == "" || last.addr == now.addr {
		return nil // if the last start still runs at the same address, listening will fail
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	d := mux.Dialer{Self: mux.Identity{ClusterID: t.ClusterID, NodeID: n.settings.ID, Key: t.Key}, Dial: n.dialFromBindAddress, TLS: &n.tls}
	conn, err := d.DialNode(ctx, n.settings.ID, last.addr, mux.Join)
	if err != nil {
		return nil // nobody answers, or another node does
	}
	conn.Close()
	return fmt.Errorf("cannot start node %s at %s: it is already running at %s; was its data dir copied? Each node needs its own data dir, created by join", n.settings.Name, now.addr, last.addr)
}

func (n *Node) openGossip(t mux.Token) error {
	if n.settings.Worker() {
		n.gossip = noGossip{}
		return nil
	}
	host, _, _ := net.SplitHostPort(n.self.Gossip)
	g, err := gossip.New(gossip.Config{
		NodeID: n.self.ID, BootID: n.self.Boot, BootSeq: n.self.BootSeq,
		ClusterID: t.ClusterID, Key: deriveGossipKey(t),
		BindAddr: n.settings.Bind, BindPort: n.settings.Port, AdvertiseAddr: host, AdvertisePort: n.settings.Port,
		Meta:    gossip.Meta{Name: n.self.Name, ClusterAddr: n.self.Address, APIAddr: n.self.API, Version: n.self.Version, Lineage: n.lineage},
		Profile: n.settings.Profile, Seeds: n.gossipSeeds, Logger: n.log.With("part", "gossip"),
	})
	if err != nil {
		return err
	}
	n.gossip, n.closers = g, append(n.closers, func() error { g.Shutdown(); return nil })
	return n.keys.attachGossip(g)
}

// deriveGossipKey derives the gossip key from the key in a join token. Gossip needs its own key, since
// the cluster port uses the token's key directly.
func deriveGossipKey(t mux.Token) []byte {
	key := sha256.Sum256(append([]byte("selfware gossip "), t.Key...))
	return key[:]
}

// gossipSeeds returns the gossip addresses from the peers file, the settings and the replicated state.
// Any of them may be outdated, but hardly all of them.
func (n *Node) gossipSeeds() []string {
	seeds := append(n.peers.collectAddresses(func(p peer) string { return p.Gossip }), n.settings.Seeds...)
	if n.cluster == nil {
		return seeds
	}
	n.cluster.Machine().View(func(v fsm.View) {
		for _, other := range v.Nodes() {
			if other.ID != n.self.ID && other.Gossip != "" && other.State != fsm.NodeGone {
				seeds = append(seeds, other.Gossip)
			}
		}
	})
	return seeds
}

func (n *Node) openCluster(dir string, t mux.Token, fatal func(error)) error {
	hold, err := readHeldLevel(dir)
	if err != nil {
		return err
	}
	cfg := cluster.Config{
		Self: n.self, ClusterID: t.ClusterID, Key: t.Key, Profile: n.settings.Profile,
		Bootstrap: n.settings.Bootstrap, Store: n.store, Listener: n.host.wrapListener(n.clusterPort), Dial: n.dialFromBindAddress, Gossip: n.gossip,
		TLS: &n.tls, Keys: n.keys, State: n.fetchLeaderSnapshot, Hold: hold, Fatal: fatal, Logger: n.log,
		RecoveryCode: readRecoveryCode(), Lineage: n.lineage, Known: n.knownClusterAddrs, NoteServers: n.peers.replaceAll, Probe: n.probeJoiningMachine,
		Accepted: func() { n.onAccepted(dir, fatal) }, CheckVersions: n.checkVersions,
	}
	if n.cluster, err = cluster.New(cfg); err != nil {
		return err
	}
	n.openShipping()
	n.openMirrors()
	return nil
}

// bindDialer returns a dialer whose source is the node's bind address. On a machine with several networks
// or nodes, routes and firewall rules depend on the source address.
func (n *Node) bindDialer() *net.Dialer {
	var d net.Dialer
	if ip := net.ParseIP(n.settings.Bind); !ip.IsUnspecified() {
		d.LocalAddr = &net.TCPAddr{IP: ip}
	}
	return &d
}

func (n *Node) dialFromBindAddress(ctx context.Context, addr string) (net.Conn, error) {
	return n.host.wrapConn(n.bindDialer().DialContext(ctx, "tcp", addr))
}

func (n *Node) openAgent() (err error) {
	times := decide.TimesOf(n.settings.Profile)
	cfg := agent.Config{
		Node: n.self, Labels: n.labelsFunc(), Runner: n.table, Ports: n.openRelayController(), Folders: n.storeHost.FoldersOf, Placed: n.isPlacedHere, Dial: n.connectToLeader,
		Silence: times.Hush(), Alone: times.Alone, Lease: agent.Lease{Renew: times.Renew, Soft: times.Soft, Fence: times.Fence},
		Reported: readReportedStarts(n.dir), WaitingStarts: n.waitingStarts,
		Seed: n.self.BootSeq, End: n.stopAllChildren, Health: n.health.out, Logger: n.log.With("part", "agent"),
	}
	if n.runner != nil {
		cfg.KeeperChecks, cfg.AnswerKeeper = n.runner.KeeperChecks(), n.runner.AnswerKeeper
		cfg.MeasureMemory = func(pids []int) agent.Memory { return agent.Memory(usage.MeasureMemory(pids)) }
		cfg.CheckProgram = func(p *tree.Program) error { return storeNode{n}.CanStart(context.Background(), p) }
	}
	if n.agent, err = agent.New(cfg); err != nil {
		return err
	}
	n.resendLabelsOnRegister()
	return nil
}

func (n *Node) openAPI(dir string, c Config) error {
	if err := n.listenOnUnixSocket(Socket(dir), 0o600); err != nil {
		return err
	}
	if n.host != nil {
		remove := ownnode.Add(n.self.API, Socket(dir))
		n.closers = append(n.closers, func() error { remove(); return nil })
	}
	n.listenOnSharedSocket(c.Shared)
	n.listenForTunnels(c.Shared)
	host, _ := os.Hostname()
	var err error
	n.api, err = api.New(n.cluster, n.newAPINode(), n.shipping, api.Config{
		Self: n.self, Worker: n.settings.Worker(), Relay: n.relayForAPI(), Socket: Socket(dir), Version: c.Version,
		Hosts: []string{host, n.settings.Advertise}, Logger: n.log.With("part", "api"),
	})
	return err
}

// raftServers returns the raft configuration for the API.
func (n *Node) raftServers() []api.RaftServer {
	var peers []api.RaftServer
	progress := n.cluster.Progress()
	for _, s := range n.cluster.Servers() {
		peer := api.RaftServer{ID: string(s.ID), Address: string(s.Address), Voter: s.Suffrage == raft.Voter}
		if p, known := progress[peer.ID]; known {
			peer.Progress = &p
		}
		peers = append(peers, peer)
	}
	return peers
}

func (n *Node) close() error {
	var errs []error
	for i := len(n.closers) - 1; i >= 0; i-- {
		if err := n.closers[i](); err != nil && !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// Self describes the node as others see it.
func (n *Node) Self() link.Node { return n.self }
