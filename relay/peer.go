package relay

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/link"
)

const (
	// askTime is how long the gate of another node may take to answer.
	askTime = 2 * time.Second
	// maxTunnels lead to one node, so that several processors can encrypt, and short requests pass long streams.
	maxTunnels = 4
	// crowded is the load of tunnels at which another is opened.
	crowded = 16
	// redialTime is how long those that there are must do after that has failed.
	redialTime = time.Second
)

// peer is the relay of another node. It changes under relay.mu.
type peer struct {
	id, gate string
	// ctx ends when the node is lost.
	ctx     context.Context
	cancel  context.CancelFunc
	tunnels []*tunnel
	dialing chan struct{} // closed at the end of the dial that is under way; nil if none is
	failed  time.Time     // of the last dial that did
}

// meet notes where the gate of a node is. With warm, a tunnel is opened at once. Under mu.
func (r *relay) meet(id, gate string, warm bool) {
	old := r.peers[id]
	if old != nil && old.gate == gate {
		return
	}
	p := &peer{id: id, gate: gate}
	if r.peers[id] = p; old != nil {
		p.ctx, p.cancel = old.ctx, old.cancel
		old.drain()
	} else {
		p.ctx, p.cancel = context.WithCancel(r.ctx)
	}
	if warm && !r.retired {
		r.dial(p)
	}
}

// setAbsent resets the connections to nodes that are lost, and all with those that have left. Under mu.
func (r *relay) setAbsent(absent *link.Absent) {
	gone := make(map[string]bool)
	for i, id := range slices.Concat(absent.Lost, absent.Gone) {
		if gone[id] = i >= len(absent.Lost); r.peers[id] != nil {
			r.peers[id].cancel()
			delete(r.peers, id)
		}
	}
	r.cutAll(func(f *flow) bool {
		left, lost := gone[f.node]
		return left || lost && f.run == nil
	})
	for t, node := range r.tunnels {
		if gone[node] {
			t.cut()
		}
	}
}

// askPeer asks the gate of another node; nil unless it says yes.
func (r *relay) askPeer(ctx context.Context, p *peer, q question) *flow {
	f, stale := r.askOnce(ctx, p, q)
	if stale { // most likely another relay runs there now
		f, _ = r.askOnce(ctx, p, q)
	}
	return f
}

func (r *relay) askOnce(ctx context.Context, p *peer, q question) (f *flow, stale bool) {
	c := r.channelTo(ctx, p)
	if c == nil {
		return nil, false
	}
	limit := askTime
	if deadline, has := ctx.Deadline(); has {
		limit = min(limit, time.Until(deadline))
	}
	late := time.AfterFunc(limit, c.cut)
	var a answer
	failed := c.send(frameQuestion, q) != nil || c.receive(&a) != nil
	if inTime := late.Stop(); failed || !inTime {
		if c.cut(); !inTime && limit == askTime || c.t.ctx.Err() != nil {
			r.locked(func() { p.distrust(c.t) })
		}
		return nil, inTime
	}
	if !a.Yes || q.Check {
		c.release()
	}
	if !a.Yes {
		return nil, false
	}
	return &flow{server: c, path: q.Path, fence: a.Fence, node: p.id}, false
}

// distrust follows the failure of a tunnel. A firewall, or a machine that has booted, has forgotten the others too.
func (p *peer) distrust(t *tunnel) {
	if slices.Contains(p.tunnels, t) {
		p.drain()
	}
}

// drain has new clients use new tunnels.
func (p *peer) drain() {
	for _, t := range p.tunnels {
		t.drain()
	}
	p.tunnels = nil
}

// channelTo opens one; nil if the relay cannot be reached. A client waits for a handshake only if there is no tunnel.
func (r *relay) channelTo(ctx context.Context, p *peer) *channel {
	r.mu.Lock()
	defer r.mu.Unlock()
	t, load := p.leastLoaded()
	if t == nil || load >= crowded && len(p.tunnels) < maxTunnels && time.Since(p.failed) > redialTime {
		r.dial(p)
	}
	if dialled := p.dialing; t == nil {
		r.mu.Unlock()
		sleep(ctx, mux.DefaultHandshakeTimeout, dialled)
		r.mu.Lock()
		if t, _ = p.leastLoaded(); t == nil {
			return nil
		}
	}
	return t.open()
}

// leastLoaded also forgets the tunnels that take no more channels.
func (p *peer) leastLoaded() (best *tunnel, least int) {
	p.tunnels = slices.DeleteFunc(p.tunnels, func(t *tunnel) bool {
		load, usable := t.load()
		if usable && (best == nil || load < least) {
			best, least = t, load
		}
		return !usable
	})
	return best, least
}

// dial begins to open a tunnel, unless one is being opened. Under mu.
func (r *relay) dial(p *peer) {
	if p.dialing != nil {
		return
	}
	p.dialing = make(chan struct{})
	from := r.node.Bind
	dialer := mux.Dialer{Self: r.identity(), TLS: &r.tls, Dial: func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := r.cfg.Network.Dial(ctx, from, addr)
		return raw(conn), err
	}}
	r.wg.Go(func() {
		conn, err := dialer.DialNode(p.ctx, p.id, p.gate, mux.Relay)
		r.mu.Lock()
		defer r.mu.Unlock()
		close(p.dialing)
		if p.dialing = nil; err != nil {
			p.failed = time.Now()
			return
		}
		t := newTunnel(p.ctx, conn, &r.grown, nil)
		p.tunnels = append(p.tunnels, t)
		if r.runTunnel(t, p.id); r.peers[p.id] != p {
			p.drain()
		}
	})
}

// runTunnel runs one to or from a node. Under mu.
func (r *relay) runTunnel(t *tunnel, node string) {
	r.tunnels[t] = node
	r.quitIfIdle()
	r.wg.Go(func() {
		t.run()
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.tunnels, t)
		r.quitIfIdle()
	})
}
