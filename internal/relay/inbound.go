package relay

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/relay/proxy"
)

// This file serves the relays of other nodes.

// gate is the port to which other relays connect. It is guarded by relay.mu.
type gate struct {
	port int
	stop func() // nil if it does not listen
}

// closeGate stops accepting clients from other nodes, so that they go to the next relay. The caller
// holds mu.
func (r *relay) closeGate() {
	if r.gate.stop != nil {
		r.gate.stop()
	}
	for t := range r.tunnels {
		if t.serve != nil {
			t.drain()
		}
	}
}

// nodeIdentity returns the identity with which this node's relay authenticates. The caller holds mu.
func (r *relay) nodeIdentity() mux.Identity {
	return mux.Identity{ClusterID: r.node.Cluster, NodeID: r.node.ID, Key: r.node.Token}
}

// lookUpNodeKey implements mux.Known. It only finds nodes that have left the cluster. All other nodes
// are authenticated by their certificates.
func (r *relay) lookUpNodeKey(id string) (public []byte, left, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	left = r.hasLeftCluster(id)
	return nil, left, left
}

func (r *relay) hasLeftCluster(nodeID string) bool {
	return r.known.Absent != nil && slices.Contains(r.known.Absent.Gone, nodeID)
}

// setNode installs the keys of the node, and opens the gate if it is not open yet. The caller holds mu.
func (r *relay) setNode(n *Node) (err error) {
	k := mux.Keys{Certificate: n.Certificate, CA: n.CA, Token: n.Token}
	if len(n.Key) > 0 {
		if k.Node, err = keys.ParseNodeKey(n.Key); err != nil {
			return err
		}
	}
	if err := r.tls.SetKeys(k); err != nil {
		return err
	}
	r.node = n
	if r.gate.stop != nil || r.retired || r.openGate(n.Gate) == nil {
		return nil
	}
	if err := r.openGate(0); err != nil {
		return fmt.Errorf("cannot listen for other nodes on %s: %w", n.Bind, err)
	}
	return nil
}

func (r *relay) openGate(port int) error {
	socket, err := r.cfg.Network.Bind(netip.AddrPortFrom(r.node.Bind, uint16(port)), "")
	if err != nil {
		return err
	}
	lis, err := socket.Listen()
	if err != nil {
		socket.Close()
		return err
	}
	ctx, cancel := context.WithCancel(r.ctx)
	stop := func() { cancel(); lis.Close(); socket.Close() }
	m, err := mux.New(mux.Config{
		Listener: rawListener{lis}, Self: r.nodeIdentity(), TLS: &r.tls, Backlog: MaxHeld, MaxPerPeer: MaxConnections, MaxConns: 2 * MaxConnections,
	})
	if err != nil {
		stop()
		return err
	}
	r.gate = gate{port: int(addrPortOf(lis.Addr()).Port()), stop: stop}
	tunnels := m.Listener(mux.Relay)
	r.wg.Go(func() { _ = m.Run(ctx) }) // it fails only when lis is closed
	r.wg.Go(func() { r.acceptLoop(tunnels, r.serveTunnel) })
	r.reportChanged.fire()
	return nil
}

func (r *relay) serveTunnel(conn net.Conn) {
	node := conn.(*mux.Conn).Peer()
	t := newTunnel(r.ctx, conn, &r.grown, func(c *channel) { r.serveChannel(c, node) })
	r.mu.Lock()
	defer r.mu.Unlock()
	r.runTunnel(t, node)
	if r.retired || r.hasLeftCluster(node) {
		t.cut()
	}
}

// serveChannel serves a client of another node.
func (r *relay) serveChannel(c *channel, node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.retired || r.hasLeftCluster(node) || !r.acquireConnSlot() {
		c.cut()
		return
	}
	r.wg.Go(func() { r.forwardOrReset(r.answerQuestion(c, node), c) })
}

// answerQuestion reads and answers the question with which a channel begins. It returns nil if no data
// will follow.
func (r *relay) answerQuestion(c *channel, node string) *flow {
	var q question
	if c.receiveJSON(&q) != nil {
		return nil
	}
	var f *flow
	if q.Use == "" || q.Check || r.admitForwardedRequest(q) {
		f = r.connectLocal(r.ctx, q)
	}
	a := answer{Yes: f != nil}
	if a.Yes {
		a.Fence, a.Epoch = f.fence, f.epoch
		r.withLock(func() { f.node = node })
	}
	_ = c.sendJSON(frameData, a) // if this fails, the next read fails too
	if !a.Yes || q.Check {
		c.closeCleanly()
		return nil
	}
	if q.Use == proxy.OneRequest { // while the program reads nothing of an upload, neither direction would notice
		server := f.server
		c.onBroken(func() { time.AfterFunc(halfCloseTimeout, server.cut) })
	}
	return f
}
