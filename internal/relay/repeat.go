package relay

import (
	"context"
	"time"

	"github.com/selfware/selfware/internal/relay/proxy"
)

// This file finds a second connection for a request whose node has become unreachable. The request keeps its first connection,
// so the search has no time limit, and the request does not count as held.

// stallTimeout is how long a tunnel to a node that has returned may take to carry a ping.
const stallTimeout = time.Second

// HasSeenOutage implements proxy.Conn.
func (c *requestConn) HasSeenOutage() bool { return c.f.outages.Load() > 0 }

// AwaitAlternative implements proxy.Conn.
func (c *requestConn) AwaitAlternative(ctx context.Context) proxy.Conn {
	first, isRemote := c.f.server.(*channel)
	if !isRemote {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := c.r
	r.mu.Lock()
	defer context.AfterFunc(c.f.address.ctx, cancel)()
	f := r.awaitAlternative(ctx, c.f, first.t, c.f.address.newRequestQuestion(c.route, proxy.ManyRequests))
	r.mu.Unlock()
	if f == nil {
		return nil
	}
	return r.newRequestConn(f, c.route)
}

// awaitAlternative returns a second flow for the request on first, which uses the tunnel t. It returns nil when ctx ends. The
// caller holds mu, which is released meanwhile.
func (r *relay) awaitAlternative(ctx context.Context, first *flow, t *tunnel, q question) (f *flow) {
	for checked := int32(0); f == nil && ctx.Err() == nil; {
		switch outage := r.outageOf(first.node); {
		case outage != nil:
			f = r.connectDuring(ctx, outage, first.address, q)
		case checked < first.outages.Load():
			// The node is back. The request stays where it is, unless TCP's growing delays still hold up its tunnel.
			checked = first.outages.Load()
			if r.isStalled(ctx, t) {
				f = r.connectDuring(ctx, r.ctx, first.address, q)
			}
		default:
			began := r.outageBegan.nextFiring()
			r.mu.Unlock()
			select {
			case <-began:
			case <-ctx.Done():
			}
			r.mu.Lock()
		}
	}
	return f
}

// connectDuring waits in the queue of an address until an instance accepts a repeated request. It returns nil when ctx or
// period ends. The caller holds mu, which is released meanwhile.
func (r *relay) connectDuring(ctx, period context.Context, a *address, q question) (f *flow) {
	during, cancel := context.WithCancel(period) // so it ends under mu, before the node that has returned can be asked
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	for line := &a.queue.due; f == nil && during.Err() == nil; line = &a.queue.idle {
		f = r.waitAndConnect(during, a, q, line)
	}
	return f
}

// isStalled reports whether a ping through a tunnel fails. The caller holds mu, which is released meanwhile.
func (r *relay) isStalled(ctx context.Context, t *tunnel) bool {
	r.mu.Unlock()
	defer r.mu.Lock()
	ctx, cancel := context.WithTimeout(ctx, stallTimeout)
	defer cancel()
	return !pingGate(ctx, t.openChannelEvenIfDraining())
}
