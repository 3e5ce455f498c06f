package relay

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/keys"
)

// This file serves the relays of other nodes.

// gate is the port on which they arrive. It changes under relay.mu.
type gate struct {
	port int
	stop func() // nil if it does not listen
}

// closeGate sends new clients of other nodes to the next relay. Under mu.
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

// identity is that of the node. Under mu.
func (r *relay) identity() mux.Identity {
	return mux.Identity{ClusterID: r.node.Cluster, NodeID: r.node.ID, Key: r.node.Token}
}

// vouch is a mux.Known. For all nodes that have not left, their certificates speak.
func (r *relay) vouch(id string) (public []byte, left, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	left = r.hasLeft(id)
	return nil, left, left
}

func (r *relay) hasLeft(id string) bool {
	return r.known.Absent != nil && slices.Contains(r.known.Absent.Gone, id)
}

// setNode takes the keys of the node, and opens the gate the first time. Under mu.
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
	if r.node = n; r.gate.stop != nil || r.retired || r.openGate(n.Gate) == nil {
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
		Listener: rawListener{lis}, Self: r.identity(), TLS: &r.tls, Backlog: MaxHeld, MaxPerPeer: MaxConnections, MaxConns: 2 * MaxConnections,
	})
	if err != nil {
		stop()
		return err
	}
	r.gate = gate{port: int(addrOf(lis.Addr()).Port()), stop: stop}
	tunnels := m.Listener(mux.Relay)
	r.wg.Go(func() { _ = m.Run(ctx) }) // it fails only when lis is closed
	r.wg.Go(func() { r.accept(tunnels, r.serveTunnel) })
	r.news.fire()
	return nil
}

func (r *relay) serveTunnel(conn net.Conn) {
	node := conn.(*mux.Conn).Peer()
	t := newTunnel(r.ctx, conn, &r.grown, func(c *channel) { r.serveChannel(c, node) })
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.runTunnel(t, node); r.retired || r.hasLeft(node) {
		t.cut()
	}
}

// serveChannel serves a client of another node.
func (r *relay) serveChannel(c *channel, node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.retired || r.hasLeft(node) || !r.begin() {
		c.cut()
		return
	}
	r.wg.Go(func() { r.finish(r.answer(c, node), c) })
}

// answer answers the question that a channel begins with; nil if nothing follows.
func (r *relay) answer(c *channel, node string) *flow {
	var q question
	if c.receive(&q) != nil {
		return nil
	}
	f := r.enter(r.ctx, q)
	a := answer{Yes: f != nil}
	if a.Yes {
		a.Fence = f.fence
		r.locked(func() { f.node = node })
	}
	_ = c.send(frameData, a) // the next read fails as well
	if !a.Yes || q.Check {
		c.release()
		return nil
	}
	return f
}
