package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/lineage"
	"github.com/selfware/selfware/internal/wire/link"
)

// Gossip is the part of package gossip that the cluster uses.
type Gossip interface {
	Members() []gossip.Member // shared; callers must not modify it
	Changed() <-chan struct{}
}

// Config is the configuration of a Node.
type Config struct {
	// Self describes this node to the leader: ids, boot, addresses, capacity.
	Self link.Node
	// ClusterID and Key come from the join token.
	ClusterID string
	Key       []byte
	// Profile chooses the timeouts; empty means lan.
	Profile gossip.Profile
	// Bootstrap makes this node the first voter of a new cluster, if its store is empty.
	// Exactly one node of a cluster may ever start with it.
	Bootstrap bool

	// Lineage lists the starts of this node's data dir. It is the zero value if starts are not recorded.
	Lineage lineage.Lineage
	// Accepted, if set, is called once, when the cluster has accepted this start of the node.
	Accepted func()

	// Keys holds this node's keys. It is nil only in simulations and tests. The node then receives no keys,
	// and so cannot lead a cluster that has keys.
	Keys Keyring
	// RecoveryCode, if set, opens the keys of the cluster when they are locked.
	RecoveryCode string

	// Known returns the cluster addresses of the nodes that this node knew in earlier starts. May be
	// nil.
	Known func() []string
	// NoteServers is called on a worker node with the addresses of the servers, by id. Known must return
	// these addresses afterwards. May be nil.
	NoteServers func(map[string]string)
	// Probe is passed to mux.Dialer. May be nil.
	Probe mux.Probe

	Store *raftstore.Store
	// Listener is the cluster port. The node closes it.
	Listener net.Listener
	// Dial opens plain connections to the cluster ports of other nodes. Nil means TCP.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// TLS encrypts the connections between nodes. It may be nil only if Keys is nil.
	TLS    *mux.TLS
	Gossip Gossip

	// State fetches the whole state from the leader, in the form that SaveSnapshot returns. A replica
	// that differs from the majority replaces its state with the result. If State is nil, the replica is
	// not repaired.
	State func(ctx context.Context, leader, addr string) ([]byte, error)

	// SnapshotEvery is the number of entries between two snapshots, and the number kept behind
	// a snapshot; 0 means 8,192, and 10,240 kept. Only simulations set it, to a low value.
	SnapshotEvery uint64
	// ChecksumEvery is the number of entries after which replicas compare themselves; 0 means
	// 2,048. Only simulations set it, to a low value.
	ChecksumEvery uint64

	// Applied, if set, is called for each entry right after this replica has applied it. Only
	// simulations set it.
	Applied func(index, term uint64, data []byte)

	// Level is the newest level of the replicated state that this node claims to support. Nil means
	// fsm.MaxLevel. Only simulations set it, to the level of the previous release.
	Level *int
	// RaiseAfter is how long all nodes must have supported a higher level before the leader raises the
	// level automatically; 0 means an hour. Only simulations set it, to a low value.
	RaiseAfter time.Duration
	// Hold asks the leader to keep the level below this value until FinishUpgrade is called. 0 means no
	// hold.
	Hold int

	// CheckVersions returns an error if a node that is too old for this version answers at one of these
	// API addresses. It may be nil.
	CheckVersions func(ctx context.Context, apiAddrs []string) error

	// Clock returns the time since the machine booted, including suspension. Cluster time and
	// leases are measured with it. Nil means CLOCK_BOOTTIME.
	Clock func() time.Duration

	// Fatal is called when the node cannot continue, because this build cannot apply an entry or a
	// snapshot. It should exit the process. Required.
	Fatal func(error)
	// Logger may be nil: then nothing is logged.
	Logger *slog.Logger
}

// Validate returns an error that names each required field that is missing.
func (c Config) Validate() error {
	var errs []error
	need := func(ok bool, what string) {
		if !ok {
			errs = append(errs, fmt.Errorf("cannot make a cluster node without %s", what))
		}
	}
	need(c.Self.ID != "" && c.Self.Name != "" && c.Self.Boot != "", "id, name and boot of the node")
	need(c.Self.Address != "", "a cluster address")
	need(c.ClusterID != "" && len(c.Key) == 32, "a cluster id and a key of 32 bytes")
	need(c.Store != nil, "a store")
	need(c.Listener != nil, "a listener")
	need(c.TLS != nil || c.Keys == nil, "TLS")
	need(c.Gossip != nil, "gossip")
	need(c.Fatal != nil, "a way to stop")
	return errors.Join(errs...)
}
