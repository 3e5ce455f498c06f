package cluster

import (
	"context"
	"time"

	"github.com/selfware/selfware/fsm"
)

// This file shuts out nodes that have left the cluster. Package mux refuses them, and their open
// connections are closed as soon as this node knows it: from its replica, or else from the leader.

const (
	// maxGone is how many of them the leader names to others, the last ones.
	maxGone = 1000
	// farewell is how long the leader keeps the connections of such a node. Over one it tells the node,
	// and over another it may have to answer the request to leave.
	farewell = time.Second
)

// vouch says for package mux what the state knows of a node.
func (n *Node) vouch(id string) (public []byte, left, found bool) {
	if rec := n.rep.m.Roster().Node(id); rec != nil {
		public, left, found = rec.Key, rec.State == fsm.NodeGone, true
	}
	if _, gone := n.expelled.Load(id); gone {
		return public, true, true
	}
	return public, left, found
}

// gone returns the ids of the nodes that have left, the last ones of them.
func (n *Node) gone() (ids []string) {
	n.rep.m.View(func(v fsm.View) { ids = v.Gone(maxGone) })
	return ids
}

// expel closes the connections of nodes that have left.
func (n *Node) expel(ids []string) {
	for _, id := range ids {
		if _, known := n.expelled.LoadOrStore(id, true); !known && id != n.cfg.Self.ID {
			n.mux.CloseNode(id)
		}
	}
}

// closeGone does so when the replica says that they have left.
func (n *Node) closeGone(ctx context.Context) {
	var last uint64
	for {
		var now uint64
		n.rep.m.View(func(v fsm.View) { now = v.LastLeft() })
		if now != last {
			last = now
			if n.Leads() {
				sleep(ctx, farewell)
			}
			n.expel(n.gone())
		}
		select {
		case <-n.rep.newNodes:
		case <-ctx.Done():
			return
		}
	}
}
