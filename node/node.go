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
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/agent"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/link/lineage"
	"github.com/selfware/selfware/relay/control"
	"github.com/selfware/selfware/runner"
)

// Config is for Open.
type Config struct {
	// Logger may be nil: discard.
	Logger  *slog.Logger
	Version string
	// Keeper is the connection to the keeper. Required, except for an embedded node (Start).
	Keeper *runner.Keeper
	host   *host // of an embedded node
	// Shared is the path of a second unix socket for the API, which members of SharedGroup may use.
	// Its folder exists. Empty: there is none.
	Shared string
	// Fatal is called when the node must not go on. Nil: it logs, and exits with 1.
	Fatal func(error)
}

// Node is a whole node. Open it, then Run it.
type Node struct {
	dir      string
	settings Settings
	log      *slog.Logger
	self     link.Node
	start    boot
	lineage  lineage.Lineage // with this start
	accepted atomic.Bool     // the cluster has accepted this start
	// systemdWaits is how long children may take to end, as far as systemd decides that; 0: unknown.
	systemdWaits atomic.Int64

	tls     mux.TLS
	keys    *keyring
	store   *raftstore.Store
	gossip  membership
	cluster *cluster.Node
	keeper  *runner.Keeper // nil if it is embedded, and then there is no runner
	runner  *runner.Runner
	host    *host // nil if it is not embedded
	table   agent.Processes
	ports   *control.Controller // nil if it is embedded
	agent   *agent.Agent
	health  *watch
	figures figures
	stops   atomic.Bool // and its children with it
	api     *api.Server

	others *peers

	clusterPort  net.Listener
	apiListeners []net.Listener
	closers      []func() error
}

// Open takes the data dir and the ports, and makes all parts. After an error, everything is free
// again.
func Open(dir string, c Config) (*Node, error) {
	s, err := Load(dir)
	if err != nil {
		return nil, err
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Fatal == nil {
		c.Fatal = func(err error) {
			c.Logger.Error("the node must stop", "why", err)
			if c.Keeper != nil {
				c.Keeper.LastWord(err) // who upgrades to this version is told
			}
			os.Exit(1)
		}
	}
	removePoison(dir, c.Logger)
	n := &Node{dir: dir, settings: s, keeper: c.Keeper, host: c.host, log: c.Logger.With("node", s.Name)}
	if err := n.open(dir, c); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *Node) open(dir string, c Config) error {
	token, err := n.identify(dir, c.Version)
	if err != nil {
		return err
	}
	// The ports come before the runner, which kills processes that an earlier start has left
	// behind. If the ports are taken, this data dir may be a copy, and the processes may belong to
	// the original node.
	if err := n.listen(); err != nil {
		return err
	}
	if err := n.openTable(dir, c); err != nil {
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
	// Not before there is a raft log: a start without one means that the log was lost.
	if err := n.countStart(dir); err != nil {
		return err
	}
	n.others = openPeers(dir, n.log)
	if err := n.openGossip(token); err != nil {
		return err
	}
	if err := n.openCluster(dir, token, c.Fatal); err != nil {
		return err
	}
	if n.health, err = newWatch(ownChecks(dir), n.log); err != nil {
		return err
	}
	if err := n.openAgent(); err != nil {
		return err
	}
	return n.openAPI(dir, c)
}

// openTable makes the table of children: processes, or functions of this program.
func (n *Node) openTable(dir string, c Config) (err error) {
	if n.host != nil {
		n.table, err = n.host.open(n, c.Fatal)
		return err
	}
	n.runner, err = runner.New(runner.Config{Dir: dir, Keeper: n.keeper, Logger: n.log.With("part", "runner")})
	if err != nil {
		return err
	}
	n.table = agent.Adapter(n.runner)
	return nil
}

// identify fills in n.self and n.start.
func (n *Node) identify(dir, version string) (t mux.Token, err error) {
	if t, err = n.token(dir); err != nil {
		return t, err
	}
	if n.keys, err = openKeyring(dir, t, &n.tls, n.log); err != nil {
		return t, err
	}
	last, err := lastBoot(dir)
	if err != nil {
		return t, err
	}
	host, err := n.settings.advertised()
	if err != nil {
		return t, err
	}
	n.warnOfName(host)
	start := boot{
		seq: last.seq + 1, addr: n.settings.addr(host, 1), apart: !n.settings.Bootstrap && (last.seq == 0 || last.apart),
	}
	if err := n.checkCopy(last, start, t); err != nil {
		return t, err
	}
	n.start = start
	s := n.settings
	cpu, memory := capacity(s)
	n.self = link.Node{
		ID: s.ID, Name: s.Name, Boot: randomHex(8), BootSeq: start.seq,
		Address: start.addr, API: s.addr(host, 2), Gossip: s.addr(host, 0),
		Labels: s.Labels, CPU: cpu, Memory: memory, Profile: string(s.Profile), Version: version,
	}
	return t, nil
}

func (n *Node) token(dir string) (mux.Token, error) {
	text, err := Token(dir)
	if err != nil {
		return mux.Token{}, err
	}
	t, err := mux.ParseToken(text)
	switch {
	case err != nil:
		return t, fmt.Errorf("%s: %w", filepath.Join(dir, "token"), err)
	case t.ClusterID != n.settings.ClusterID:
		return t, fmt.Errorf("cannot use %s: its token is of cluster %s, its settings of %s", dir, t.ClusterID, n.settings.ClusterID)
	}
	return t, nil
}

// checkCopy returns an error if the node's last start still runs at another address. That happens
// when a data dir is copied. Two processes with one id could vote twice.
func (n *Node) checkCopy(last, now boot, t mux.Token) error {
	if last.addr == "" || last.addr == now.addr {
		return nil // if it runs at the same address, the port is taken
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	d := mux.Dialer{Self: mux.Identity{ClusterID: t.ClusterID, NodeID: n.settings.ID, Key: t.Key}, Dial: n.dial, TLS: &n.tls}
	conn, err := d.DialNode(ctx, n.settings.ID, last.addr, mux.Join)
	if err != nil {
		return nil // nobody answers, or another node does
	}
	conn.Close()
	return fmt.Errorf("cannot start node %s at %s: it runs at %s; was its data dir copied? Each node needs one of its own, made by join", n.settings.Name, now.addr, last.addr)
}

func (n *Node) openGossip(t mux.Token) error {
	if n.settings.Worker() {
		n.gossip = noGossip{}
		return nil
	}
	host, _, _ := net.SplitHostPort(n.self.Gossip)
	g, err := gossip.New(gossip.Config{
		NodeID: n.self.ID, BootID: n.self.Boot, BootSeq: n.self.BootSeq,
		ClusterID: t.ClusterID, Key: gossipKey(t),
		BindAddr: n.settings.Bind, BindPort: n.settings.Port, AdvertiseAddr: host, AdvertisePort: n.settings.Port,
		Meta:    gossip.Meta{Name: n.self.Name, ClusterAddr: n.self.Address, APIAddr: n.self.API, Version: n.self.Version, Lineage: n.lineage},
		Profile: n.settings.Profile, Seeds: n.seeds, Logger: n.log.With("part", "gossip"),
	})
	if err != nil {
		return err
	}
	n.gossip, n.closers = g, append(n.closers, func() error { g.Shutdown(); return nil })
	return n.keys.join(g)
}

// gossipKey derives the key of gossip from that in a join token, since the cluster port uses the latter
// itself.
func gossipKey(t mux.Token) []byte {
	key := sha256.Sum256(append([]byte("selfware gossip "), t.Key...))
	return key[:]
}

// seeds returns the addresses in the settings, those of nodes that this one knew, and those of all
// nodes in the replicated state. Any may be outdated, hardly all.
func (n *Node) seeds() []string {
	seeds := append(n.others.addresses(func(p peer) string { return p.Gossip }), n.settings.Seeds...)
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
	hold, err := heldLevel(dir)
	if err != nil {
		return err
	}
	cfg := cluster.Config{
		Self: n.self, ClusterID: t.ClusterID, Key: t.Key, Profile: n.settings.Profile,
		Bootstrap: n.settings.Bootstrap, Store: n.store, Listener: n.host.port(n.clusterPort), Dial: n.dial, Gossip: n.gossip,
		State: n.stateOf, Functions: n.functions(), Hold: hold, Fatal: fatal, Logger: n.log,
		RecoveryCode: recoveryCode(), Lineage: n.lineage, Known: n.known, NoteServers: n.others.replace, Probe: n.callBack,
		Accepted: func() { n.onAccepted(dir, fatal) },
	}
	if err := n.encrypt(&cfg); err != nil {
		return err
	}
	n.cluster, err = cluster.New(cfg)
	return err
}

// dial opens a connection from the node's own address. On a machine with several networks or nodes,
// routes and firewall rules depend on it.
func (n *Node) dial(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	if ip := net.ParseIP(n.settings.Bind); !ip.IsUnspecified() {
		d.LocalAddr = &net.TCPAddr{IP: ip}
	}
	return n.host.conn(d.DialContext(ctx, "tcp", addr))
}

func (n *Node) openAgent() (err error) {
	times := decide.TimesOf(n.settings.Profile)
	n.agent, err = agent.New(agent.Config{
		Node: n.self, Labels: n.labels(), Runner: n.table, Ports: n.openPorts(), Placed: n.placed, Dial: n.connect,
		Silence: times.Hush(), Alone: times.Alone, Lease: agent.Lease{Renew: times.Renew, Soft: times.Soft, Fence: times.Fence},
		Reported: readReported(n.dir), Seed: n.self.BootSeq, End: n.endChildren, Health: n.health.out, Logger: n.log.With("part", "agent"),
	})
	if err != nil {
		return err
	}
	n.introduceFunctions()
	return nil
}

func (n *Node) openAPI(dir string, c Config) error {
	if err := n.serveAt(Socket(dir), 0o600); err != nil {
		return err
	}
	n.share(c.Shared)
	host, _ := os.Hostname()
	var err error
	n.api, err = api.New(api.Config{
		Doctor:  &api.Doctor{Examine: n.examine, Details: n.details},
		Cluster: n.cluster, Levels: n.cluster, Keys: n.cluster, SetSecret: n.cluster.SetSecret, Logs: n.logs(), Live: n.live(), Self: n.self, Peers: n.peers, Suspects: n.suspects,
		LastKnown: n.lastKnown, Ages: n.cluster.Ages, Unheard: n.cluster.Unheard, Differed: n.cluster.Differed, NoMajority: n.cluster.NoMajority, Reload: n.reload(), Relay: n.relay(),
		Certificate: n.keys.API, HasKeys: n.keys.inForce, Workers: n.cluster, Worker: n.settings.Worker(), Hosts: []string{host, n.settings.Advertise},
		MoreHosts: func() []string { return apiNames(dir) },
		Version:   c.Version, Logger: n.log.With("part", "api"), Now: n.cluster.Now, Monitoring: n.monitoring(),
	})
	return err
}

// peers returns the configuration of raft for the API.
func (n *Node) peers() []api.RaftServer {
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

// suspects returns the nodes that gossip does not see as alive, with their states.
func (n *Node) suspects() map[string]string {
	words := make(map[string]string)
	for _, m := range n.gossip.Members() {
		if m.State != gossip.Alive {
			words[m.NodeID] = string(m.State)
		}
	}
	return words
}

// lastKnown is what the API shows while no leader is known.
func (n *Node) lastKnown() api.LastKnown {
	k := api.LastKnown{Alive: map[string]bool{n.self.ID: true}}
	for _, m := range n.gossip.Members() {
		if m.State == gossip.Alive {
			k.Alive[m.NodeID] = true
		}
	}
	k.Machine, k.AsOf = n.cluster.LastKnown()
	return k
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
