package cluster

import (
	"context"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wait"
)

// Nodes that have left the cluster are shut out. Package mux refuses their new connections. Their open
// connections are closed as soon as this node learns that they have left, from its replica or from the
// leader.

const (
	// maxGone limits the list of departed nodes that the leader sends to other nodes. The list has the
	// most recent departures.
	maxGone = 1000
	// departureCloseDelay is how long the leader keeps the connections of a node that has left. It needs
	// one connection to notify the node, and may need another to answer the request to leave.
	departureCloseDelay = time.Second
)

// lookUpNodeKey returns a node's public key, and whether the node has left. Package mux calls it during
// handshakes.
func (n *Node) lookUpNodeKey(id string) (public []byte, left, found bool) {
	if rec := n.rep.m.Roster().Node(id); rec != nil {
		public, left, found = rec.Key, rec.State == fsm.NodeGone, true
	}
	if _, gone := n.goneNodes.Load(id); gone {
		return public, true, true
	}
	return public, left, found
}

// goneNodeIDs returns the ids of the nodes that have left most recently, at most maxGone.
func (n *Node) goneNodeIDs() (ids []string) {
	n.rep.m.View(func(v fsm.View) { ids = v.Gone(maxGone) })
	return ids
}

// disconnectGoneNodes records that the given nodes have left, and closes their connections.
func (n *Node) disconnectGoneNodes(ids []string) {
	for _, id := range ids {
		if _, known := n.goneNodes.LoadOrStore(id, true); !known && id != n.cfg.Self.ID {
			n.mux.CloseNode(id)
		}
	}
}

// watchGoneNodes closes the connections of nodes when the replica shows that they have left. It runs
// until ctx ends.
func (n *Node) watchGoneNodes(ctx context.Context) {
	var last uint64
	for {
		var now uint64
		n.rep.m.View(func(v fsm.View) { now = v.LastLeft() })
		if now != last {
			last = now
			if n.Leads() {
				wait.Sleep(ctx, departureCloseDelay)
			}
			n.disconnectGoneNodes(n.goneNodeIDs())
		}
		select {
		case <-n.rep.rosterChanged:
		case <-ctx.Done():
			return
		}
	}
}
