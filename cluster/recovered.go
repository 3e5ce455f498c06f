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

// How nodes learn that their cluster was recovered without them (Recover). The recovered cluster
// has another id, so each connection with it is refused. The refusal names that id, and then the
// node stops for good: what it has belongs to a past that does not count any more.
//
// The nodes that were left behind may be a majority among themselves. So every node that does not
// know a leader asks all nodes that it ever knew, from its start on: the answer is there before raft
// can elect anybody.

// lookPause is the time between two rounds in which a node without a leader looks for a recovered
// cluster.
const lookPause = 5 * time.Second

// maxAsked limits the nodes that are asked in a round.
const maxAsked = 64

// dial opens a connection to a node, or to whichever one is at addr if node is empty.
func (n *Node) dial(ctx context.Context, node, addr string, p mux.Purpose) (net.Conn, error) {
	conn, err := n.dialer.DialNode(ctx, node, addr, p)
	if other := new(mux.ClusterError); errors.As(err, &other) && mux.Supersedes(other.Theirs, n.cfg.ClusterID) {
		n.onRecovered(ctx, addr, other.Theirs)
	}
	return conn, err
}

// onRecovered stops this node if a node of the recovered cluster is at addr. The refusal that named
// the cluster proves nothing, but who completes a handshake has the cluster's key.
func (n *Node) onRecovered(ctx context.Context, addr, clusterID string) {
	d := mux.Dialer{Dial: n.cfg.Dial, Self: mux.Identity{ClusterID: clusterID, NodeID: n.cfg.Self.ID, Key: n.cfg.Key}, TLS: n.cfg.TLS}
	conn, err := d.DialPurpose(ctx, addr, mux.Join)
	if err != nil {
		n.log.Warn("a node says that the cluster was recovered without this one, and does not prove it", "address", addr, "why", err)
		return
	}
	conn.Close()
	if c := conn.(*mux.Conn); keys.IsWorker(c.Peer()) {
		return // it has no state that could have been recovered
	}
	n.leave(Departure{Why: fmt.Sprintf("the cluster was recovered without this node, and goes on at %s", addr), Through: addr})
}

// lookForRecovered asks for a recovered cluster as long as this node knows no leader.
func (n *Node) lookForRecovered(ctx context.Context) {
	if keys.IsWorker(n.cfg.Self.ID) {
		return // it elects nobody, and its search for a leader dials the same nodes
	}
	tick := time.NewTicker(lookPause)
	defer tick.Stop()
	for {
		if _, addr := n.Leader(); addr == "" {
			n.askAll(ctx)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// askAll connects to all nodes that this one knows. The handshake is enough.
func (n *Node) askAll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, lookPause)
	defer cancel()
	var wg sync.WaitGroup
	for _, addr := range n.knownAddresses() {
		wg.Go(func() {
			if conn, err := n.dial(ctx, "", addr, mux.Join); err == nil {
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
	return all[:min(len(all), maxAsked)]
}
