package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftnet"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/decide"
)

// Recover makes a node the only voter of its cluster. Use it when the majority is lost permanently. The
// node must not be running.
//
// Entries that were not committed yet become committed, and entries that only the lost nodes had are
// gone. Recover raises the generation, so that no epoch is ever used twice. Exclusive children start
// only after every lease that the lost leader may have renewed has expired. Every other node must join
// again with an empty data dir.
//
// profile is the node's profile, which may be newer than the node's log.
func Recover(store *raftstore.Store, id, addr string, profile gossip.Profile) error {
	m := &recoveryReplica{replica: newReplica(func(error) {}), times: decide.TimesOf(profile)}
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(id)
	c.Logger = raftnet.Logger(nil)
	_, trans := raft.NewInmemTransport(raft.ServerAddress(addr))
	only := raft.Configuration{Servers: []raft.Server{{ID: c.LocalID, Address: raft.ServerAddress(addr)}}}
	err := raft.RecoverCluster(c, m, store, store, store.Snapshots(), trans, only)
	if err = errors.Join(err, m.failed); err != nil {
		return fmt.Errorf("cannot recover the cluster: %w", err)
	}
	return nil
}

// recoveryReplica is a temporary replica. It replays the log and raises the generation in the snapshot
// that RecoverCluster writes.
type recoveryReplica struct {
	*replica
	times  decide.Times
	failed error
}

// Apply implements raft.FSM. A state that differs from what the lost majority had is no reason
// to stop: it is the only one left.
func (r *recoveryReplica) Apply(l *raft.Log) any {
	if _, err := r.m.Apply(l.Index, l.Data); err != nil && !errors.As(err, new(*fsm.Diverged)) {
		r.failed = errors.Join(r.failed, err)
	}
	return nil
}

// Snapshot implements raft.FSM.
func (r *recoveryReplica) Snapshot() (raft.FSMSnapshot, error) {
	if r.failed != nil {
		return nil, r.failed
	}
	var wait time.Duration
	r.m.View(func(v fsm.View) { wait = longestLease(v, r.times) })
	r.m.Raise(wait)
	return r.captureSnapshot()
}

// How nodes learn that their cluster was recovered without them (see Recover). The recovered cluster has
// a new id, so it refuses every connection from an old node. The refusal names the new id, and the old
// node then stops, because its state has been superseded. Package node records that, and refuses to start the node again.
//
// The nodes that were left behind may be a majority among themselves. So a node that knows no leader
// dials all nodes that it has ever known, beginning as soon as it starts. The refusal then arrives
// before raft can elect a leader. If the survivor cannot be reached then, they form a second cluster, in which
// it is a lost node and may lose its vote. So voters that have a leader keep dialing the lost nodes.

// recoveryCheckInterval is how often a node checks for a recovered cluster.
const recoveryCheckInterval = 5 * time.Second

// sparePatience is how long a node that keeps no log must be without a leader before a recovered cluster can stop it.
const sparePatience = 30 * time.Second

// maxRecoveryDials limits the nodes that are dialed in one check.
const maxRecoveryDials = 64

// dialNode opens a connection to a node, or to any node at addr if node is empty. It also notices if
// that node belongs to a recovered cluster.
func (n *Node) dialNode(ctx context.Context, node, addr string, p mux.Purpose) (net.Conn, error) {
	conn, err := n.dialer.DialNode(ctx, node, addr, p)
	if other := new(mux.ClusterError); errors.As(err, &other) && mux.Supersedes(other.Theirs, n.cfg.ClusterID) {
		n.stopIfRecovered(ctx, addr, other.Theirs)
	}
	return conn, err
}

// stopIfRecovered stops this node if a node of the recovered cluster is at addr. The refusal that named the cluster is not
// authenticated, so it checks with the handshake of a session. The recovered cluster allows that even after it has removed
// this node, and the join token is not enough to answer it.
func (n *Node) stopIfRecovered(ctx context.Context, addr, clusterID string) {
	d := mux.Dialer{Dial: n.cfg.Dial, Self: mux.Identity{ClusterID: clusterID, NodeID: n.cfg.Self.ID, Key: n.cfg.Key}, TLS: n.cfg.TLS}
	conn, err := d.DialPurpose(ctx, addr, mux.Session)
	if err == nil {
		conn.Close()
		err = n.checkSurvivor(conn.(*mux.Conn))
	}
	if err != nil {
		n.log.Warn("a node says that the cluster was recovered without this one, and does not prove it", "address", addr, "why", err)
		return
	}
	why := fmt.Sprintf("the cluster was recovered without this node, and goes on at %s", addr)
	n.markDeparted(Departure{Why: why, Recovered: true, Through: addr})
}

// checkSurvivor returns an error unless the node at the other end of c may speak for the cluster. A removed machine may
// not. But it still has its certificate, and anybody can run recover on it.
//
// So a node that keeps the log requires a member, with the key that is in the log. It is not enough to refuse the nodes that
// have left, because their records are dropped when their names are used again. A voter whose log is older than the
// survivor's joining is not stopped. But such voters have no majority, because a majority has stored that joining.
//
// Other nodes cannot form a second cluster. A worker node dials only the servers that its leader has last named. A spare
// node first gives its own cluster time to answer.
func (n *Node) checkSurvivor(c *mux.Conn) error {
	switch {
	case keys.IsWorker(c.Peer()):
		return errors.New("it is a worker node, which has no state that could have been recovered")
	case keys.IsWorker(n.cfg.Self.ID):
		return nil
	}
	roster, err := n.rosterInLog()
	if err != nil {
		return fmt.Errorf("cannot read the members from the log: %w", err)
	}
	record := roster.Node(c.Peer())
	isSpare := !slices.ContainsFunc(n.Servers(), func(s raft.Server) bool { return string(s.ID) == n.cfg.Self.ID })
	switch {
	case record != nil && (record.State == fsm.NodeGone || record.Succeeded):
		return fmt.Errorf("%s was removed from the cluster", record.Name)
	case isSpare && time.Duration(n.leaderlessChecks.Load())*recoveryCheckInterval <= sparePatience:
		return errors.New("this node keeps no log, and its own cluster may still answer")
	case isSpare:
		return nil
	case record == nil:
		return fmt.Errorf("%s is not a member of the cluster that this node knows", c.Peer())
	case len(n.cfg.TLS.Keys().CA) > 0 && !bytes.Equal(record.Key, c.Key()):
		return fmt.Errorf("it does not have the key of %s", record.Name)
	}
	return nil
}

// rosterInLog returns the nodes as this node's whole log has them. After a restart the replica is older than the log, until
// it has applied the entry that admits this start. The last entry counts even if it is not known to be committed, since it
// may be the removal of a node.
func (n *Node) rosterInLog() (*fsm.Roster, error) {
	roster := n.rep.m.Roster()
	if own := roster.Node(n.cfg.Self.ID); own != nil && own.Boot == n.cfg.Self.Boot {
		return roster, nil
	}
	m, err := n.lastKnown.stateBefore(n.raft.LastIndex()+1, n.rep.rebuildFromLog)
	if err != nil {
		return nil, err
	}
	return m.Roster(), nil
}

// watchForRecovery checks for a recovered cluster until ctx ends.
func (n *Node) watchForRecovery(ctx context.Context) {
	if keys.IsWorker(n.cfg.Self.ID) {
		return // a worker node does not vote, and its search for a leader dials the same nodes
	}
	tick := time.NewTicker(recoveryCheckInterval)
	defer tick.Stop()
	for {
		if _, addr := n.Leader(); addr == "" {
			n.leaderlessChecks.Add(1)
			n.dialAll(ctx, n.knownAddresses())
		} else {
			n.leaderlessChecks.Store(0)
			n.dialAll(ctx, n.lostAddresses())
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// dialAll performs a handshake with the node at each address, which reveals a recovered cluster.
func (n *Node) dialAll(ctx context.Context, addrs []string) {
	ctx, cancel := context.WithTimeout(ctx, recoveryCheckInterval)
	defer cancel()
	var wg sync.WaitGroup
	for _, addr := range addrs[:min(len(addrs), maxRecoveryDials)] {
		wg.Go(func() {
			if conn, err := n.dialNode(ctx, "", addr, mux.Join); err == nil {
				conn.Close()
			}
		})
	}
	wg.Wait()
}

// lostAddresses returns the cluster addresses of the lost nodes that could be the survivor of a recovery. It returns none
// unless this node votes, since the voters are enough to end a second cluster.
func (n *Node) lostAddresses() (addrs []string) {
	lost := n.rep.m.Roster().Lost()
	if len(lost) == 0 || !n.selfIsVoter() {
		return nil
	}
	for _, other := range lost {
		if !other.Worker && !other.Succeeded && other.ID != n.cfg.Self.ID {
			addrs = append(addrs, other.Address)
		}
	}
	return addrs
}

// knownAddresses returns the cluster addresses of other nodes from raft, gossip and earlier starts.
func (n *Node) knownAddresses() []string {
	var all []string
	for _, s := range n.Servers() {
		all = append(all, string(s.Address))
	}
	for _, m := range n.cfg.Gossip.Members() {
		all = append(all, m.ClusterAddr)
	}
	if n.cfg.Known != nil {
		all = append(all, n.cfg.Known()...)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(a string) bool { return a == "" || a == n.cfg.Self.Address })
}
