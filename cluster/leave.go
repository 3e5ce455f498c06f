package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wait"
)

// voteHandoverTimeout is how long a node that leaves waits for another one to take over its vote.
const voteHandoverTimeout = 8 * time.Second

// Leave removes a node from the cluster permanently: another node takes over its vote, then its children
// move. key is the node's name or id. Leader only. The removed node must stop afterwards.
//
// If the node that leaves is the leader, it first transfers its leadership and returns ErrNotLeader:
// send the request to the next leader. If any node crashes meanwhile, either the old or the new voter
// has the vote, and the request can be repeated.
func (n *Node) Leave(ctx context.Context, key, request string) error {
	l := n.leading.Load()
	if l == nil {
		return n.notLeaderError()
	}
	node, err := n.findNode(key)
	if err != nil {
		return err
	}
	if node.State != fsm.NodeGone {
		if err := l.releaseVote(ctx, node); err != nil {
			return err
		}
		reason := "asked to leave"
		if by := callerOf(ctx); by != "" {
			reason += " by " + by
		}
		if _, err := n.Submit(ctx, fsm.Command{
			Type: fsm.TypeNodeLeft, Request: request, Node: &fsm.NodeRef{ID: node.ID, Reason: reason, Leased: true, Apart: true},
		}); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(n.Servers(), func(s raft.Server) bool { return string(s.ID) == node.ID }) {
		if err := n.raft.RemoveServer(raft.ServerID(node.ID), 0, 10*time.Second).Error(); err != nil {
			return fmt.Errorf("%w: %s has left, but is still copying the log (%v)", ErrUncertain, node.Name, err)
		}
	}
	return nil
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
	ctx, cancel := context.WithTimeout(ctx, voteHandoverTimeout)
	defer cancel()
	self := node.ID == l.n.cfg.Self.ID
	released := l.n.pollUntil(ctx, func() bool {
		wait.Wake(l.voters.wake)
		if l.ctx.Err() != nil || !l.n.isVoter(node.ID) {
			return true
		}
		_, ok := l.n.chooseSuccessor("")
		return self && ok
	})
	switch {
	case !released:
		return fmt.Errorf("cannot let %s leave: its vote is needed until another node has taken it over; see which nodes are down: selfware-node nodes", node.Name)
	case l.ctx.Err() != nil:
		return l.n.notLeaderError()
	case self:
		if err := l.n.transferLeadership(ctx, ""); err != nil {
			return fmt.Errorf("cannot let %s leave: it leads, and cannot hand that over: %w", node.Name, err)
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
