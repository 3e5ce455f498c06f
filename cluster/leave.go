package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
)

// voteHandoverTimeout is how long a node that leaves waits for another one to take over its vote.
// While that waits for shipped files, the limit is fileHandoverTimeout.
const (
	voteHandoverTimeout = 8 * time.Second
	fileHandoverTimeout = 20 * time.Second
)

// Leave removes a node from the cluster permanently: another node takes over its vote, then its children
// move. key is the node's name or id. Leader only. The removed node must stop afterwards.
//
// If the node that leaves is the leader, it first transfers its leadership and returns ErrNotLeader:
// send the request to the next leader. If any node crashes meanwhile, either the old or the new voter
// has the vote, and the request can be repeated.
//
// A node that is the home of volumes is refused; see LeaveAndLose.
func (n *Node) Leave(ctx context.Context, key, request string) error {
	return n.LeaveAndLose(ctx, key, request, nil)
}

// LeaveAndLose is like Leave, and also removes the volumes of the node. lose must have the full names of exactly
// these volumes.
func (n *Node) LeaveAndLose(ctx context.Context, key, request string, lose []string) error {
	l := n.leading.Load()
	if l == nil {
		return n.notLeaderError()
	}
	node, err := n.findNode(key)
	if err != nil {
		return err
	}
	if node.State != fsm.NodeGone {
		if err := l.submitLeave(ctx, node, request, lose); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(n.Servers(), func(s raft.Server) bool { return string(s.ID) == node.ID }) {
		remove := func() error { return n.raft.RemoveServer(raft.ServerID(node.ID), 0, 10*time.Second).Error() }
		if err := l.changeServer(node.ID, false, remove); err != nil {
			return fmt.Errorf("%w: %s has left, but is still copying the log (%v)", ErrUncertain, node.Name, err)
		}
	}
	return nil
}

// submitLeave takes the vote from a node, and records that the node has left. It checks the node's volumes first, so
// that a request that is refused changes nothing.
func (l *leader) submitLeave(ctx context.Context, node *fsm.Node, request string, lose []string) (err error) {
	l.n.rep.m.View(func(v fsm.View) { err = v.CheckLeave(node, lose) })
	if err != nil {
		return err
	}
	if err := l.releaseVote(ctx, node); err != nil {
		return err
	}
	reason, by := textutil.NodeRemoved, callerOf(ctx)
	if by != "" {
		reason += " by " + by
	}
	_, err = l.n.Submit(ctx, fsm.Command{
		Type: fsm.TypeNodeLeft, Request: request, By: by, Lose: lose,
		Node: &fsm.NodeRef{ID: node.ID, Reason: reason, Leased: true, Apart: true},
	})
	return err
}

// releaseVote waits until other nodes have taken over the vote of a node that is to leave, and the
// leadership if that node is this one.
func (l *leader) releaseVote(ctx context.Context, node *fsm.Node) error {
	if !l.n.isVoter(node.ID) {
		return nil
	}
	if err := l.checkVoteReplaceable(node); err != nil {
		return err
	}
	l.voters.leaving.Store(node.ID, nil)
	defer l.voters.leaving.Delete(node.ID)
	self := node.ID == l.n.cfg.Self.ID
	awaitRelease := func(limit time.Duration) bool {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return l.n.pollUntil(ctx, func() bool {
			wait.Wake(l.voters.wake)
			if l.ctx.Err() != nil || !l.n.isVoter(node.ID) {
				return true
			}
			_, ok := l.n.chooseSuccessor("")
			return self && ok
		})
	}
	released := awaitRelease(voteHandoverTimeout) || l.whyVotersWait() != "" && awaitRelease(fileHandoverTimeout-voteHandoverTimeout)
	switch why := l.whyVotersWait(); {
	case !released && why != "":
		return fmt.Errorf("cannot let %s leave yet: %s; try again when they have been fetched", node.Name, why)
	case !released:
		return fmt.Errorf("cannot let %s leave: its vote is needed until another node has taken it over; see which nodes are down: selfware-node nodes", node.Name)
	case l.ctx.Err() != nil:
		return l.n.notLeaderError()
	case self:
		if err := l.n.transferLeadership(ctx, ""); err != nil {
			return fmt.Errorf("cannot let %s leave: it is the leader, and cannot hand over the leadership: %w", node.Name, err)
		}
		return l.n.notLeaderError()
	}
	return nil
}

// checkVoteReplaceable returns an error if a node has the only vote and no other node can take it over.
func (l *leader) checkVoteReplaceable(node *fsm.Node) error {
	if len(l.n.voters()) > 1 {
		return nil
	}
	var down []string
	for _, other := range l.nodes() {
		if other.ID == node.ID || other.State == fsm.NodeGone || other.Succeeded || other.Worker {
			continue
		}
		if _, ok := l.sessionInfos.Load(other.ID); ok {
			return nil
		}
		down = append(down, other.Name)
	}
	if len(down) == 0 {
		return fmt.Errorf("cannot let %s leave: it is the only voter and the last node, so the cluster and its trees would end with it; "+
			"if that is what you want, stop the node and delete its data dir", node.Name)
	}
	return fmt.Errorf("cannot let %s leave: it is the only voter, and no other node can take over, since none answers: %s", node.Name, strings.Join(down, ", "))
}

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

// goneList is the list of nodes that have left, as the leader last sent it.
type goneList struct {
	ids      []string
	lastLeft uint64 // fsm.View.LastLeft when ids was read
}

// announceDepartures notifies nodes that have left the cluster and ends their sessions. It sends the new
// list of departed nodes to all other nodes.
func (l *leader) announceDepartures() {
	if !l.refreshGoneNodes() {
		return
	}
	for id, c := range l.contacts { // order-free: each by itself
		switch {
		case c.session == nil:
		case slices.Contains(l.gone.ids, id):
			c.session.updateOutbox(func(o *outbox) { o.refused, o.left = "it has left the cluster", true })
		case c.admitted:
			c.session.updateOutbox(func(o *outbox) { o.gone = l.gone.ids })
		}
	}
}

// refreshGoneNodes updates l.gone from the replica, and reports whether it changed.
func (l *leader) refreshGoneNodes() bool {
	var at uint64
	l.n.rep.m.View(func(v fsm.View) { at = v.LastLeft() })
	if at == l.gone.lastLeft {
		return false
	}
	l.gone = goneList{ids: l.n.goneNodeIDs(), lastLeft: at}
	return true
}
