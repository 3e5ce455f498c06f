package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// Transfer hands leadership to the voter with the name or id to. If to is empty, it chooses the most
// advanced voter that answers. It returns within an election timeout whatever the other node does, and
// no entry waits longer than that. Leader only.
func (n *Node) Transfer(ctx context.Context, to string) error {
	if n.leading.Load() == nil {
		return n.notLeaderError()
	}
	successor, err := n.findOtherVoter(to)
	if err == nil {
		err = n.transferLeadership(ctx, successor)
	}
	if err != nil {
		return fmt.Errorf("cannot hand leadership to %s: %w", cmp.Or(to, "another voter"), err)
	}
	return nil
}

// findOtherVoter finds another voter by its name or id. An empty key gives an empty id.
func (n *Node) findOtherVoter(key string) (raft.ServerID, error) {
	if key == "" {
		return "", nil
	}
	node, err := n.findNode(key)
	if err != nil {
		return "", err
	}
	if node.ID == n.cfg.Self.ID {
		return "", errors.New("it is already the leader")
	}
	for _, s := range n.voters() {
		if string(s.ID) == node.ID {
			return s.ID, nil
		}
	}
	return "", errors.New("it is not a voter")
}

// transferOnShutdown transfers leadership on shutdown, so that the others need not wait for a timeout.
func (n *Node) transferOnShutdown() {
	if n.raft.State() != raft.Leader || len(n.voters()) < 2 {
		return
	}
	if err := n.transferLeadership(context.Background(), ""); err != nil {
		n.log.Warn("leadership was not handed over", "why", err)
	}
}

// transferLeadership asks the voter to, or the best voter if to is empty, to start an election. All
// other voters then vote for it.
//
// Raft's own transfer is not used. It refuses entries until the other node has answered, and
// after a second transfer to a server that does not answer it may refuse them for ever
// (raft#696). This one leaves nothing behind when it fails.
func (n *Node) transferLeadership(ctx context.Context, to raft.ServerID) error {
	ctx, cancel := context.WithTimeout(ctx, n.times.Election)
	defer cancel()
	var successor raft.Server
	if !n.pollUntil(ctx, func() (ok bool) { successor, ok = n.chooseSuccessor(to); return ok }) {
		return errors.New("it does not answer; see which nodes are healthy: selfware-node status")
	}
	select {
	case n.commitSlot <- struct{}{}: // the new leader needs all entries, so no new one may start now
		defer func() { <-n.commitSlot }()
	case <-ctx.Done():
		return errors.New("an entry is still on its way to a majority; try again")
	}
	if !n.pollUntil(ctx, func() bool { return n.transport.Follower(successor.ID).Match >= n.raft.LastIndex() }) {
		return errors.New("its log is behind; try again when it has caught up")
	}
	ctx, refuse := context.WithCancelCause(ctx)
	defer refuse(nil)
	n.wg.Go(func() {
		req := raft.TimeoutNowRequest{ProtocolVersion: raft.ProtocolVersionMax}
		if err := n.transport.TimeoutNow(successor.ID, successor.Address, &req, new(raft.TimeoutNowResponse)); err != nil {
			refuse(err)
		}
	})
	if !n.pollUntil(ctx, func() bool { return n.raft.State() != raft.Leader }) {
		return fmt.Errorf("%w: it was asked and may still take over (%v); see who leads: selfware-node status", ErrUncertain, context.Cause(ctx))
	}
	return nil
}

// chooseSuccessor returns the most advanced voter that has answered recently in this term. If to is not
// empty, only that voter is considered.
func (n *Node) chooseSuccessor(to raft.ServerID) (successor raft.Server, ok bool) {
	term, lately := n.raft.CurrentTerm(), time.Now().Add(-2*n.times.Heartbeat)
	best := uint64(0)
	for _, s := range n.voters() {
		if to != "" && s.ID != to || !n.transport.FollowedSince(s.ID, term, lately) {
			continue
		}
		if match := n.transport.Follower(s.ID).Match; !ok || match > best {
			successor, best, ok = s, match, true
		}
	}
	return successor, ok
}

// pollUntil polls cond until it is true or ctx ends, and returns its last result.
func (n *Node) pollUntil(ctx context.Context, cond func() bool) bool {
	look := time.NewTicker(n.times.Election / 50)
	defer look.Stop()
	for !cond() {
		select {
		case <-look.C:
		case <-ctx.Done():
			return cond()
		}
	}
	return true
}
