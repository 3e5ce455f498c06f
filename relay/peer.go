package relay

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/link"
)

const (
	// askTime is how long the gate of another node may take to answer.
	askTime = 2 * time.Second
	// Of the tunnels to one node that carry nothing, maxIdle are kept while they are needed, and minIdle for good.
	minIdle = 2
	maxIdle = 256
	// Beyond fewDials at a time, a client first waits for a tunnel to become free, for dialPatience. In a crowd of
	// short connections that is sooner than a handshake for each.
	fewDials     = 2
	dialPatience = 20 * time.Millisecond
	// It waits dialPace longer for each client before it, and maxPatience at most. Otherwise a relay that has
	// fallen behind would make a handshake for each, and fall further behind.
	dialPace    = 4 * time.Millisecond
	maxPatience = time.Second
)

// peer is the relay of another node.
type peer struct {
	id, gate string
	dialer   mux.Dialer
	// ctx ends when the node is lost.
	ctx     context.Context
	cancel  context.CancelFunc
	idle    chan *tunnel
	dialing chan struct{} // a token for each of fewDials
	waiting atomic.Int64  // clients that have no tunnel yet
	emptied atomic.Bool   // idle was empty since the last trim
}

// meet notes where the gate of a node is. With warm, a tunnel is opened at once. Under mu.
func (r *relay) meet(id, gate string, warm bool) {
	old, from := r.peers[id], r.node.Bind
	if old != nil && old.gate == gate {
		return
	}
	p := &peer{id: id, gate: gate, idle: make(chan *tunnel, maxIdle), dialing: make(chan struct{}, fewDials)}
	p.dialer = mux.Dialer{Self: r.identity(), TLS: &r.tls, Dial: func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := r.cfg.Network.Dial(ctx, from, addr)
		return raw(conn), err
	}}
	if r.peers[id] = p; old != nil {
		p.ctx, p.cancel, p.idle = old.ctx, old.cancel, old.idle
	} else {
		p.ctx, p.cancel = context.WithCancel(r.ctx)
	}
	if warm && !r.retired {
		r.wg.Go(func() {
			if t := p.dial(p.ctx); t != nil {
				p.keep(t)
			}
		})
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
	for t, node := range r.gate.idle {
		if gone[node] {
			t.cut()
		}
	}
}

// ask asks the gate; nil unless it says yes.
func (p *peer) ask(ctx context.Context, q question) *flow {
	f, stale := p.askOnce(ctx, q)
	if stale { // most likely another relay runs there now
		p.closeIdle(maxIdle)
		f, _ = p.askOnce(ctx, q)
	}
	return f
}

func (p *peer) askOnce(ctx context.Context, q question) (f *flow, stale bool) {
	t := p.tunnel(ctx)
	if t == nil {
		return nil, false
	}
	limit := askTime
	if deadline, has := ctx.Deadline(); has {
		limit = min(limit, time.Until(deadline))
	}
	late := time.AfterFunc(limit, t.cut)
	var a answer
	failed := t.send(q) != nil || t.receive(&a) != nil
	if inTime := late.Stop(); failed || !inTime {
		if t.cut(); limit == askTime {
			p.closeIdle(maxIdle) // a firewall may have forgotten them all
		}
		return nil, inTime
	}
	if !a.Yes || q.Check {
		p.keep(t)
	}
	if !a.Yes {
		return nil, false
	}
	return &flow{server: t, path: q.Path, fence: a.Fence, node: p.id}, false
}

// tunnel returns one that is free; nil if the relay cannot be reached.
func (p *peer) tunnel(ctx context.Context) *tunnel {
	select {
	case t := <-p.idle:
		return t
	default:
		p.emptied.Store(true)
	}
	ctx, cancel := context.WithTimeout(ctx, mux.DefaultHandshakeTimeout) // the wait is part of it
	defer cancel()
	before := time.Duration(p.waiting.Add(1) - 1)
	defer p.waiting.Add(-1)
	select {
	case t := <-p.idle:
		return t
	case p.dialing <- struct{}{}:
		defer func() { <-p.dialing }()
	case <-time.After(min(dialPatience+before*dialPace, maxPatience)):
	}
	return p.dial(ctx)
}

func (p *peer) dial(ctx context.Context) *tunnel {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	conn, err := p.dialer.DialNode(ctx, p.id, p.gate, mux.Relay)
	if err != nil {
		return nil
	}
	return newTunnel(p.ctx, conn, p)
}

func (p *peer) keep(t *tunnel) {
	select {
	case p.idle <- t:
	default:
		t.cut()
	}
}

// trim closes a few of the tunnels that are not needed.
func (p *peer) trim() {
	if spare := len(p.idle) - minIdle; !p.emptied.Swap(false) && spare > 0 {
		p.closeIdle(1 + spare/16)
	}
}

func (p *peer) closeIdle(most int) {
	for range most {
		select {
		case t := <-p.idle:
			t.cut()
		default:
			return
		}
	}
}
