package relay

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

// This file finds out which nodes this relay cannot reach. It pings the gate of a node that the leader suspects, that is lost
// but has kept runs, or that has not answered a client's question in time. Only a failed ping moves traffic, because the
// fault may be the leader's, or that of a single tunnel.
//
// An unreachable node gets no new clients. Its connections stay open unless it is lost, because it may only have paused.

const (
	// firstPingTimeout is short, because the node is probably dead and clients are waiting for it. Later pings get
	// gateAnswerTimeout, like any other question.
	firstPingTimeout = 400 * time.Millisecond
	// pingInterval is the least time from the beginning of one ping to that of the next.
	pingInterval = 500 * time.Millisecond
)

// nodeWatch is the state of the pings to one node. It is guarded by relay.mu.
type nodeWatch struct {
	stop context.CancelFunc
	// isListed is true if the leader has named the node. Otherwise the watch ends with the first answer.
	isListed bool
	isLost   bool
	// outage is nil unless the last ping has failed. It ends when the node answers again, or the watch ends.
	outage    context.Context
	endOutage context.CancelFunc
}

// outageOf returns nodeWatch.outage, which is nil unless the node is unreachable. The caller holds mu.
func (r *relay) outageOf(nodeID string) context.Context {
	if w := r.watches[nodeID]; w != nil {
		return w.outage
	}
	return nil
}

// isUnreachable reports whether a node has not answered its last ping. The caller holds mu.
func (r *relay) isUnreachable(nodeID string) bool { return r.outageOf(nodeID) != nil }

// watchListedNodes starts the pings to the suspect nodes and the nodes of kept runs. It stops those to the nodes that the leader
// has found to be alive again, or lost. The caller holds mu.
func (r *relay) watchListedNodes(absent *link.Absent) {
	isLost := make(map[string]bool) // of the listed nodes
	for _, id := range absent.Suspect {
		isLost[id] = false
	}
	for _, b := range absent.Kept {
		isLost[b.Node] = true
	}
	delete(isLost, r.node.ID)
	r.noteKeptGates(absent.Kept)
	for id, w := range r.watches { // order-free: each is stopped alone
		_, isListed := isLost[id]
		if !isListed && (w.isListed || slices.Contains(absent.Lost, id) || slices.Contains(absent.Gone, id)) {
			r.stopWatch(id)
		}
	}
	for id := range isLost { // order-free: each is watched alone
		w := r.watchNode(id, isLost[id])
		wasLost := w.isLost
		w.isListed, w.isLost = true, isLost[id]
		if w.isLost && !wasLost && w.outage != nil {
			r.resetPeer(id)
		}
	}
}

// noteKeptGates records the gates of kept runs, which need not be in any route. The caller holds mu.
func (r *relay) noteKeptGates(kept []link.Backend) {
	for _, b := range kept {
		if b.Node != r.node.ID && b.Gate != "" {
			r.setPeerGate(b.Node, b.Gate, false)
		}
	}
}

// watchNode starts the pings to a node, unless they have begun already. The caller holds mu.
func (r *relay) watchNode(nodeID string, isLost bool) *nodeWatch {
	if w := r.watches[nodeID]; w != nil {
		return w
	}
	firstLimit := firstPingTimeout
	if p := r.peers[nodeID]; p != nil && !isLost {
		// The pings get a new tunnel. In an old tunnel TCP would resend them with growing delays, and so hold up the open
		// connections for long after the node's return.
		p.drainTunnels()
		firstLimit += p.fastestDial
	}
	ctx, cancel := context.WithCancel(r.ctx)
	w := &nodeWatch{stop: cancel, isLost: isLost}
	r.watches[nodeID] = w
	r.wg.Go(func() { r.keepPinging(ctx, nodeID, firstLimit) })
	return w
}

// stopWatch stops the pings to a node, which then counts as reachable. The caller holds mu.
func (r *relay) stopWatch(nodeID string) {
	w := r.watches[nodeID]
	if p := r.peers[nodeID]; p != nil && w.outage != nil {
		p.startAfresh() // clients must not wait for a dial from the time of the outage
	}
	r.markReachable(w)
	w.stop()
	delete(r.watches, nodeID)
}

// keepPinging keeps the watch of a node up to date until ctx ends.
func (r *relay) keepPinging(ctx context.Context, nodeID string, firstLimit time.Duration) {
	limit, cancel := context.WithTimeout(ctx, firstLimit)
	defer cancel()
	for ; ctx.Err() == nil; limit = ctx {
		next := time.Now().Add(pingInterval)
		p := r.peerToPing(nodeID)
		hasAnswered := p != nil && r.pingPeer(limit, p)
		r.mu.Lock()
		switch w := r.watches[nodeID]; {
		case ctx.Err() != nil:
		case hasAnswered:
			r.markReachable(w)
			if !w.isListed {
				r.stopWatch(nodeID)
			}
		case p != nil || w.isLost: // a suspect node with an unknown gate has had no ping that could fail
			r.markUnreachable(nodeID, w)
		}
		r.mu.Unlock()
		sleepOrWake(ctx, time.Until(next), nil)
	}
}

// peerToPing returns the peer for a node, or nil if its gate is not known.
func (r *relay) peerToPing(nodeID string) *peer {
	r.mu.Lock()
	defer r.mu.Unlock()
	if neighbor := r.known.Network.Neighbors[nodeID]; neighbor != nil && r.peers[nodeID] == nil && r.watches[nodeID] != nil {
		r.setPeerGate(nodeID, neighbor.Endpoint, false) // no route has named the gate, whose port the mesh prefers too
	}
	return r.peers[nodeID]
}

// pingPeer reports whether the gate of p answers in time.
func (r *relay) pingPeer(ctx context.Context, p *peer) bool {
	c := r.openChannelTo(ctx, p)
	return c != nil && pingGate(ctx, c)
}

// pingGate asks a question that names no run on a new channel, and closes the channel. It reports whether the gate answers in
// time. A relay that is full or retired resets the channel, which is an answer too.
func pingGate(ctx context.Context, c *channel) bool {
	ctx, cancel := context.WithTimeout(ctx, gateAnswerTimeout)
	defer cancel()
	context.AfterFunc(ctx, c.cut)
	_ = c.sendJSON(frameQuestion, question{Check: true}) // if this fails, the read fails too
	err := c.receiveJSON(new(answer))
	return err == nil || errors.Is(err, errAborted)
}

// markReachable ends the outage of a node, if it has one. The caller holds mu.
func (r *relay) markReachable(w *nodeWatch) {
	if w.outage != nil {
		w.endOutage()
		w.outage = nil
		r.reportChanged.fire()
	}
}

// markUnreachable is called after each failed ping. The caller holds mu.
func (r *relay) markUnreachable(nodeID string, w *nodeWatch) {
	if w.outage == nil {
		w.outage, w.endOutage = context.WithCancel(r.ctx)
		r.stopWaitingFor(nodeID)
		r.outageBegan.fire()
		r.reportChanged.fire()
	}
	if p := r.peers[nodeID]; w.isLost {
		r.resetPeer(nodeID)
	} else if p != nil {
		p.startAfresh()
	}
}

// stopWaitingFor makes the clients that wait for the gate of a node try other instances, and keeps further requests off the
// connections to that node. The caller holds mu.
func (r *relay) stopWaitingFor(nodeID string) {
	for t, node := range r.tunnels {
		if node == nodeID && t.serve == nil {
			t.cutUnanswered()
		}
	}
	for f := range r.flows {
		if f.leadsTo(nodeID) {
			f.outages.Add(1)
			f.endReuse()
		}
	}
}

// resetPeer resets all connections to a node, but remembers its gate. The caller holds mu.
func (r *relay) resetPeer(nodeID string) {
	if p := r.peers[nodeID]; p != nil {
		p.cancel()
		delete(r.peers, nodeID)
		r.setPeerGate(nodeID, p.gate, false)
	}
	r.cutMatchingFlows(func(f *flow) bool { return f.leadsTo(nodeID) })
}
