package relay

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/model/link"
)

// This file is about lost nodes that have kept runs. The leader cannot reach such a node, but this relay may. So the relay
// pings the node's gate. While the gate does not answer, the node is treated like any other lost node.

const (
	// firstPingTimeout is short, because the node is probably dead and clients are waiting for it. Later pings get
	// gateAnswerTimeout.
	firstPingTimeout = 400 * time.Millisecond
	pingInterval     = 500 * time.Millisecond
)

// nodeWatch is the result of the pings to one node. It is guarded by relay.mu.
type nodeWatch struct {
	stop          context.CancelFunc
	isUnreachable bool
}

// isUnreachable reports whether a lost node with kept runs has not answered its last ping. The caller holds mu.
func (r *relay) isUnreachable(nodeID string) bool {
	return r.watches[nodeID] != nil && r.watches[nodeID].isUnreachable
}

// watchKeptNodes starts and stops the pings, so that exactly the nodes of the given runs get them. The caller holds mu.
func (r *relay) watchKeptNodes(kept []link.Backend) {
	former := r.watches
	r.watches = make(map[string]*nodeWatch)
	for _, b := range kept {
		if b.Node == r.node.ID || r.watches[b.Node] != nil || r.retired {
			continue
		}
		if b.Gate != "" {
			r.setPeerGate(b.Node, b.Gate, false)
		} else if neighbor := r.known.Network.Neighbors[b.Node]; neighbor != nil && r.peers[b.Node] == nil {
			r.setPeerGate(b.Node, neighbor.Endpoint, false) // a new leader does not know the gate, whose port the mesh prefers too
		}
		w := former[b.Node]
		delete(former, b.Node)
		if w == nil {
			ctx, cancel := context.WithCancel(r.ctx)
			w = &nodeWatch{stop: cancel}
			r.wg.Go(func() { r.keepPinging(ctx, b.Node, w) })
		}
		r.watches[b.Node] = w
	}
	for id, w := range former { // order-free: each is stopped alone
		w.stop()
		if w.isUnreachable {
			r.resetPeer(id) // clients must not wait for a dial from the time of the outage
			r.reportChanged.fire()
		}
	}
}

// keepPinging keeps w up to date until ctx ends.
func (r *relay) keepPinging(ctx context.Context, nodeID string, w *nodeWatch) {
	for limit := firstPingTimeout; ctx.Err() == nil; limit = gateAnswerTimeout {
		var p *peer
		r.withLock(func() { p = r.peers[nodeID] })
		isUnreachable := p == nil || !r.pingGate(ctx, p, limit)
		r.mu.Lock()
		if isUnreachable && ctx.Err() == nil {
			r.resetPeer(nodeID)
		}
		if isUnreachable != w.isUnreachable {
			w.isUnreachable = isUnreachable
			r.reportChanged.fire()
		}
		r.mu.Unlock()
		sleepOrWake(ctx, pingInterval, nil)
	}
}

// pingGate reports whether the gate of p answers in time. The question names no run, so the answer is always no.
func (r *relay) pingGate(ctx context.Context, p *peer, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	c := r.openChannelTo(ctx, p)
	if c == nil {
		return false
	}
	context.AfterFunc(ctx, c.cut)
	return c.sendJSON(frameQuestion, question{Check: true}) == nil && c.receiveJSON(new(answer)) == nil
}

// resetPeer resets all connections to a node, but remembers its gate. The caller holds mu.
func (r *relay) resetPeer(nodeID string) {
	if p := r.peers[nodeID]; p != nil {
		p.cancel()
		delete(r.peers, nodeID)
		r.setPeerGate(nodeID, p.gate, false)
	}
	r.cutMatchingFlows(func(f *flow) bool { return f.node == nodeID && f.run == nil })
}
