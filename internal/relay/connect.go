package relay

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/proxy"
	"github.com/selfware/selfware/internal/relay/route"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// This file finds a program for a client. If several clients find no program, one of them keeps retrying
// and the others wait for its result.

const (
	// The first waiting client retries every fastRetryInterval. When nothing has changed for
	// fastRetryPeriod, it retries every slowRetryInterval.
	fastRetryInterval = time.Millisecond
	slowRetryInterval = 20 * time.Millisecond
	fastRetryPeriod   = 3 * time.Second
	// When many programs start at once, the retries of their clients would take the processor that the programs need. So a
	// pause lasts at least retrySpacing for each other client that pauses, up to crowdedRetryInterval.
	retrySpacing         = 2 * time.Millisecond
	crowdedRetryInterval = 100 * time.Millisecond
	// refusalTime is how long a failed retry also counts for new clients.
	refusalTime = 5 * time.Millisecond
	// An instance is tried last for avoidAfterRefusal after its gate has not accepted a client.
	avoidAfterRefusal = 50 * time.Millisecond
	// checkTime bounds Request.Check.
	checkTime = 3 * time.Second
)

// serveClient starts to serve a new client. It calls tried after the client's first attempt. The caller
// holds mu.
func (r *relay) serveClient(at *frontend, client endpoint, from, to net.Addr, tried func()) {
	if !r.containers.admitsClient(at, from) || !r.acquireConnSlot() {
		tried()
		client.cut()
		return
	}
	a := at.address
	q := a.newQuestion(at.network)
	q.Published, q.Direct = at.published, a.Each && !at.published || a.OnceListening && !a.WasReady
	q.From, q.To = addrPortOf(from), addrPortOf(to)
	ctx, cancel := context.WithTimeout(a.ctx, cmp.Or(a.Hold, r.node.Hold))
	attempt := r.tryBackends
	switch {
	case r.passesToOtherNodes(a, q): // it must not queue behind clients that wait for this node's instance
	case a.refused.network == q.Network && time.Now().Before(a.refused.until):
		a.changed.fire() // the first waiting client retries instead of this one
		attempt = func(context.Context, *address, question) *flow { return nil }
	case a.held > 0:
		attempt = r.tryBackendsInTurn // new clients must not overtake those that have waited
	}
	mayPassUnready, passesUnready, wanted := a.OnceListening && !q.Direct, a.passesUnready, a.ctx
	var container *containerClient
	if at.isInRouter() {
		container = &containerClient{addr: q.From.Addr(), port: new(a.Address.Address), to: at.addr}
	}
	r.wg.Go(func() {
		defer cancel()
		f := attempt(ctx, a, q)
		if f == nil && mayPassUnready && passesUnready {
			f = r.connectUnready(ctx, a, q)
		} else if passesUnready {
			r.withLock(func() { a.passesUnready = false })
		}
		tried()
		if f == nil {
			f = r.waitForProgram(ctx, a, q)
		}
		if f == nil && mayPassUnready && ctx.Err() != nil {
			f = r.connectUnready(wanted, a, q)
		}
		if f == nil && ctx.Err() != nil {
			f = r.waitForUpdate(wanted, a, q, mayPassUnready)
		}
		if f != nil && container != nil {
			r.watchContainerClient(f, container)
		}
		r.forwardOrReset(f, client)
	})
}

// waitForUpdate repeats the hold of a client for as long as an update replaces the program, up to tree.MaxHold in all. It is
// called when the first hold has ended.
func (r *relay) waitForUpdate(ctx context.Context, a *address, q question, mayPassUnready bool) (f *flow) {
	var hold time.Duration
	var isUpdating bool
	r.withLock(func() { hold, isUpdating = cmp.Or(a.Hold, r.node.Hold), a.Updating })
	ctx, cancel := context.WithTimeout(ctx, tree.MaxHold-hold)
	defer cancel()
	for f == nil && isUpdating && ctx.Err() == nil {
		round, endRound := context.WithTimeout(ctx, max(hold, time.Second))
		f = r.waitForProgram(round, a, q)
		hasExpired := round.Err() != nil
		endRound()
		if f != nil || !hasExpired { // it is connected, or too many clients wait
			return f
		}
		if mayPassUnready {
			f = r.connectUnready(ctx, a, q)
		}
		r.withLock(func() { isUpdating = a.Updating })
	}
	return f
}

// connectUnready connects to an instance that listens, whatever its health checks say. If that works, later clients do not
// wait either, because two children whose checks need each other could otherwise wait for ever.
func (r *relay) connectUnready(ctx context.Context, a *address, q question) *flow {
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	q.Direct = true
	f := r.tryBackends(ctx, a, q)
	r.withLock(func() { a.passesUnready = f != nil })
	return f
}

// forwardOrReset forwards a counted connection. If f is nil, no gate has admitted the client, and it is
// reset.
func (r *relay) forwardOrReset(f *flow, client endpoint) {
	if f == nil {
		client.cut()
		r.releaseConnSlot()
		return
	}
	r.startForwarding(f, client)
}

// ipAddr is a net.Addr of TCP or UDP.
type ipAddr interface{ AddrPort() netip.AddrPort }

var _, _ ipAddr = (*net.TCPAddr)(nil), (*net.UDPAddr)(nil)

func addrPortOf(addr net.Addr) netip.AddrPort {
	if ip, is := addr.(ipAddr); is {
		return netip.AddrPortFrom(ip.AddrPort().Addr().Unmap(), ip.AddrPort().Port())
	}
	return netip.AddrPort{}
}

// waitForProgram holds a client until it is connected to a program. It returns nil if ctx ends first, or
// if too many clients wait.
func (r *relay) waitForProgram(ctx context.Context, a *address, q question) (f *flow) {
	r.mu.Lock()
	defer r.mu.Unlock()
	heldInAll := &r.held
	if q.Use != "" { // sites that are down must not keep the clients of other ports from waiting
		heldInAll = &r.sites.held
	}
	if a.held >= MaxHeld || *heldInAll >= MaxHeldInAll {
		return nil
	}
	a.held++
	*heldInAll++
	for f == nil && ctx.Err() == nil {
		f = r.waitAndConnect(ctx, a, q, &a.queue.idle)
	}
	a.held--
	*heldInAll--
	return f
}

// waitAndConnect waits for a turn in one line of the address's queue, and then tries to connect. The
// caller holds mu, which is released meanwhile.
func (r *relay) waitAndConnect(ctx context.Context, a *address, q question, line *[]waiter) (f *flow) {
	t := a.queue.waitForTurn(ctx, line)
	defer a.queue.endTurn(t)
	r.mu.Unlock()
	if t == keepsAsking {
		f = r.retryUntilConnected(ctx, a, q)
	} else {
		f = r.tryBackends(ctx, a, q)
	}
	r.mu.Lock()
	if t == keepsAsking && f != nil {
		a.refused = refusal{}
		f.onAnswer = a.queue.releaseWaiters()
	}
	return f
}

func (r *relay) retryUntilConnected(ctx context.Context, a *address, q question) *flow {
	var last, changed <-chan struct{}
	for since := time.Now(); ; last = changed {
		r.withLock(func() { changed = a.changed.nextFiring() })
		if changed != last {
			since = time.Now()
		}
		step := slowRetryInterval
		q.Wait = time.Since(since) <= fastRetryPeriod
		if q.Wait {
			step = fastRetryInterval
			r.withLock(func() { a.refused = refusal{q.Network, time.Now().Add(maxGateWait + refusalTime)} })
		}
		if f := r.tryBackends(ctx, a, q); f != nil {
			return f
		}
		r.withLock(func() { a.refused = refusal{q.Network, time.Now().Add(refusalTime)} })
		if !r.pauseBeforeRetry(ctx, step, crowdedRetryInterval, changed) {
			return nil
		}
	}
}

// pauseBeforeRetry waits for a time from shortest to longest, which grows with the number of clients that pause, or until
// wake is closed. It returns false if ctx has ended.
func (r *relay) pauseBeforeRetry(ctx context.Context, shortest, longest time.Duration, wake <-chan struct{}) bool {
	others := r.pausing.Add(1) - 1
	defer r.pausing.Add(-1)
	return sleepOrWake(ctx, min(max(shortest, time.Duration(others)*retrySpacing), longest), wake)
}

// tryBackendsInTurn calls tryBackends after the waiting clients that have already been released.
func (r *relay) tryBackendsInTurn(ctx context.Context, a *address, q question) *flow {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.waitAndConnect(ctx, a, q, &a.queue.due)
}

// tryBackends asks each instance once, until one accepts the connection. It returns nil if none does.
func (r *relay) tryBackends(ctx context.Context, a *address, q question) *flow {
	r.mu.Lock()
	defer r.mu.Unlock()
	left, _ := r.backendsOf(a, q)
	if q.admits != nil {
		left = slices.DeleteFunc(left, func(b link.Backend) bool { return !q.admits(b) })
	}
	for q.Wait = q.Wait && len(left) == 1; len(left) > 0 && ctx.Err() == nil; {
		i := r.table.Next(left, r.cfg.Clock(), r.rng.IntN)
		b := left[i]
		left = slices.Delete(left, i, i+1)
		r.table.Count(b.Path, +1)
		if f := r.askGate(ctx, b, q); f != nil {
			if q.Check || hasTrustedToken(b, f) && r.admitFlow(ctx, a, f) {
				return f
			}
			f.cut()
			r.removeFlow(f)
		}
		r.table.Count(b.Path, -1)
	}
	return nil
}

// askGate asks the gate of an instance for a connection. It returns nil unless the gate accepts. The
// caller holds mu, which is released meanwhile.
func (r *relay) askGate(ctx context.Context, b link.Backend, q question) (f *flow) {
	q.Path, q.Floor = b.Path, r.table.Floor(b.Path)
	here := b.Node == r.node.ID
	p, isUnreachable := r.peers[b.Node], r.isUnreachable(b.Node)
	r.mu.Unlock()
	began := time.Now()
	if here {
		f = r.connectLocal(ctx, q)
	} else if p != nil && !isUnreachable {
		f = r.askPeer(ctx, p, q)
	}
	r.mu.Lock()
	if f != nil {
		return f
	}
	r.table.Avoid(b.Path, r.cfg.Clock()+avoidAfterRefusal)
	if r.peers[b.Node] != nil && time.Since(began) >= gateAnswerTimeout {
		r.watchNode(b.Node, false)
	}
	return nil
}

// hasTrustedToken returns false if the gate of a worker node names a different run than the leader's
// route does. With a token from the future, a worker node could lock this node out of all real runs.
func hasTrustedToken(b link.Backend, f *flow) bool {
	return !keys.IsWorker(f.node) || f.fence == fenceTokenOf(b)
}

// admitFlow reports whether the client may receive data from the run whose gate has accepted it. The
// caller holds mu, which is released while connections to an older run end.
func (r *relay) admitFlow(ctx context.Context, a *address, f *flow) bool {
	r.flows[f] = true
	r.noteExclusiveRun(f.path, f.fence)
	for !f.broken {
		switch r.table.Enter(f.path, f.fence) {
		case route.Admit:
			f.admitted, f.address = true, a
			a.open++
			return true
		case route.Refuse:
			return false
		}
		left := r.flowLeft.nextFiring()
		r.mu.Unlock()
		inTime := sleepOrWake(ctx, StaleTime, left)
		r.mu.Lock()
		if !inTime {
			break
		}
	}
	return false
}

// hasReadyProgram reports whether a client of an address would find a program that is ready. It does not
// connect to the program. It also returns false if load balancers should stop using this node.
func (r *relay) hasReadyProgram(addressID string) bool {
	r.mu.Lock()
	a := r.findAddress(addressID)
	isSite := a != nil && a.HasURL && a.Publish == 0 && a.instance == nil // no load balancer checks a single name
	lacksSite := isSite && !r.servesURLsOf(a.id)
	if a == nil || r.retired || a.UnhealthyWhenDrained && r.isDrained() || lacksSite {
		r.mu.Unlock()
		return false
	}
	ctx, cancel := context.WithTimeout(a.ctx, checkTime)
	defer cancel()
	q := a.newQuestion(a.Protocol.Networks()[0])
	q.Check, q.Published = true, a.Publish != 0
	if isSite {
		q.Use, q.Route = proxy.OneRequest, r.findSiteRoute(func(to site.Route) bool { return to.Address == a.id })
	}
	changed := a.changed.nextFiring()
	_, complete := r.backendsOf(a, q)
	r.mu.Unlock()
	if !complete {
		sleepOrWake(ctx, checkTime/3, changed)
	}
	f := r.tryBackends(ctx, a, q)
	if f != nil {
		r.withLock(func() { r.table.Count(f.path, -1) })
	}
	return f != nil
}
