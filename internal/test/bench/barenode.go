package bench

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/internal/decide"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/selfware/selfware/gossip"
)

// Ports of a bare node.
const (
	bareGossipPort = 7400
	bareRaftPort   = 7401
	bareRPCPort    = 7402
)

// entrySize is the size in bytes of a typical small event in the log of a real node.
const entrySize = 200

// Requests to a bare node. Each request and each answer is one byte.
const (
	askWrite = 'w' // commit an entry; the answer is 1 on success
	askAlive = 'a' // the answer is the number of members that are considered alive
)

// bareConfig is the configuration of a bare node.
type bareConfig struct {
	Dir     string
	Hosts   []string
	Self    int
	Profile gossip.Profile
}

// bareNode runs only the libraries that a real node uses: hashicorp/raft on bolt, and memberlist. It has
// the same timeouts as a real node, but runs no selfware code.
type bareNode struct {
	cfg     bareConfig
	raft    *raft.Raft
	members *memberlist.Memberlist
}

// runBareNode runs a bare node until its stdin is closed.
func runBareNode(cfg bareConfig) error {
	n := &bareNode{cfg: cfg}
	if err := n.openRaft(); err != nil {
		return err
	}
	if err := n.openGossip(); err != nil {
		return err
	}
	lis, err := net.Listen("tcp", n.peerAddr(n.cfg.Self, bareRPCPort))
	if err != nil {
		return err
	}
	var accepting sync.WaitGroup
	defer accepting.Wait()
	defer lis.Close()
	accepting.Go(func() { n.acceptConns(lis) })
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

func (n *bareNode) peerAddr(i, port int) string {
	return fmt.Sprintf("%s:%d", n.cfg.Hosts[i], port)
}

func (n *bareNode) openRaft() error {
	t := decide.TimesOf(n.cfg.Profile)
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.cfg.Hosts[n.cfg.Self])
	c.HeartbeatTimeout, c.ElectionTimeout = t.Heartbeat, t.Election
	c.LeaderLeaseTimeout, c.CommitTimeout = t.Lease, t.Commit
	c.LogOutput, c.NoLegacyTelemetry = io.Discard, true
	store, err := raftboltdb.New(raftboltdb.Options{
		Path:        filepath.Join(n.cfg.Dir, "bare.db"),
		BoltOptions: &bbolt.Options{Timeout: time.Second, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType},
	})
	if err != nil {
		return fmt.Errorf("cannot open a bare log: %w", err)
	}
	logs, err := raft.NewLogCache(512, store)
	if err != nil {
		return err
	}
	trans, err := raft.NewTCPTransport(n.peerAddr(n.cfg.Self, bareRaftPort), nil, 3, 10*time.Second, io.Discard)
	if err != nil {
		return fmt.Errorf("cannot open a bare transport: %w", err)
	}
	snaps := raft.NewInmemSnapshotStore()
	var all raft.Configuration
	for i, host := range n.cfg.Hosts {
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(host), Address: raft.ServerAddress(n.peerAddr(i, bareRaftPort))})
	}
	if err := raft.BootstrapCluster(c, logs, store, snaps, trans, all); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return fmt.Errorf("cannot begin a bare cluster: %w", err)
	}
	n.raft, err = raft.NewRaft(c, emptyFSM{}, logs, store, snaps, trans)
	return err
}

func (n *bareNode) openGossip() error {
	t := gossip.Timing(n.cfg.Profile)
	c := memberlist.DefaultLANConfig()
	c.Name, c.BindAddr, c.BindPort, c.AdvertisePort = fmt.Sprintf("%s-%d", n.cfg.Hosts[n.cfg.Self], os.Getpid()), n.cfg.Hosts[n.cfg.Self], bareGossipPort, bareGossipPort
	c.ProbeInterval, c.ProbeTimeout, c.SuspicionMult = t.ProbeInterval, t.ProbeTimeout, t.SuspicionMult
	c.GossipInterval, c.TCPTimeout, c.PushPullInterval = t.GossipInterval, t.TCPTimeout, t.PushPull
	c.LogOutput = io.Discard
	var err error
	if n.members, err = memberlist.Create(c); err != nil {
		return fmt.Errorf("cannot begin bare gossip: %w", err)
	}
	var others []string
	for i := range n.cfg.Hosts {
		others = append(others, n.peerAddr(i, bareGossipPort))
	}
	_, err = n.members.Join(others)
	return err
}

func (n *bareNode) acceptConns(lis net.Listener) {
	for {
		conn, err := lis.Accept()
		if err != nil {
			return
		}
		go n.serveConn(conn) // ends with the connection
	}
}

func (n *bareNode) serveConn(conn net.Conn) {
	defer conn.Close()
	var op [1]byte
	for {
		if _, err := io.ReadFull(conn, op[:]); err != nil {
			return
		}
		answer := byte(0)
		switch op[0] {
		case askWrite:
			if n.raft.Apply(make([]byte, entrySize), 5*time.Second).Error() == nil {
				answer = 1
			}
		case askAlive:
			answer = byte(n.members.NumMembers())
		}
		if _, err := conn.Write([]byte{answer}); err != nil {
			return
		}
	}
}

// emptyFSM is a raft.FSM without any state.
type emptyFSM struct{}

// Apply does nothing.
func (emptyFSM) Apply(*raft.Log) any { return nil }

// Snapshot has nothing to keep.
func (emptyFSM) Snapshot() (raft.FSMSnapshot, error) { return emptyFSM{}, nil }

// Restore has nothing to read.
func (emptyFSM) Restore(r io.ReadCloser) error { return r.Close() }

// Persist writes nothing.
func (emptyFSM) Persist(sink raft.SnapshotSink) error { return sink.Close() }

// Release has nothing to release.
func (emptyFSM) Release() {}
