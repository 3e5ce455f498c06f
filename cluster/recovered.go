package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/keys"
)

// How nodes learn that their cluster was recovered without them (see Recover). The recovered cluster has
// a new id, so it refuses every connection from an old node. The refusal names the new id, and the old
// node then stops permanently, because its state has been superseded.
//
// The nodes that were left behind may be a majority among themselves. So a node that knows no leader
// dials all nodes that it has ever known, beginning as soon as it starts. The refusal then arrives
// before raft can elect a leader.

// recoveryCheckInterval is how often a node without a leader checks for a recovered cluster.
const recoveryCheckInterval = 5 * time.Second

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

// stopIfRecovered stops this node if a node of the recovered cluster is at addr. The refusal that named
// the cluster is not authenticated, so it checks with a full handshake, which needs the cluster's key.
func (n *Node) stopIfRecovered(ctx context.Context, addr, clusterID string) {
	d := mux.Dialer{Dial: n.cfg.Dial, Self: mux.Identity{ClusterID: clusterID, NodeID: n.cfg.Self.ID, Key: n.cfg.Key}, TLS: n.cfg.TLS}
	conn, err := d.DialPurpose(ctx, addr, mux.Join)
	if err != nil {
		n.log.Warn("a node says that the cluster was recovered without this one, and does not prove it", "address", addr, "why", err)
		return
	}
	conn.Close()
	if c := conn.(*mux.Conn); keys.IsWorker(c.Peer()) {
		return // a worker node has no state that could have been recovered
	}
	n.markDeparted(Departure{Why: fmt.Sprintf("the cluster was recovered without this node, and goes on at %s", addr), Through: addr})
}

// watchForRecovery checks for a recovered cluster whenever this node knows no leader, until ctx ends.
func (n *Node) watchForRecovery(ctx context.Context) {
	if keys.IsWorker(n.cfg.Self.ID) {
		return // a worker node does not vote, and its search for a leader dials the same nodes
	}
	tick := time.NewTicker(recoveryCheckInterval)
	defer tick.Stop()
	for {
		if _, addr := n.Leader(); addr == "" {
			n.dialKnownNodes(ctx)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// dialKnownNodes performs a handshake with every known node, which reveals a recovered cluster.
func (n *Node) dialKnownNodes(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, recoveryCheckInterval)
	defer cancel()
	var wg sync.WaitGroup
	for _, addr := range n.knownAddresses() {
		wg.Go(func() {
			if conn, err := n.dialNode(ctx, "", addr, mux.Join); err == nil {
				conn.Close()
			}
		})
	}
	wg.Wait()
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
	all = slices.DeleteFunc(slices.Compact(all), func(a string) bool { return a == "" || a == n.cfg.Self.Address })
	return all[:min(len(all), maxRecoveryDials)]
}
