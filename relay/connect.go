package relay

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay/route"
)

// This file finds a program for a client. Of those that find none, one keeps asking, and the others wait for it.

const (
	// The first that waits asks every quickStep, and every slowStep when nothing has changed for quickTime.
	quickStep = time.Millisecond
	slowStep  = 20 * time.Millisecond
	quickTime = 3 * time.Second
	// For refusalTime its refusal holds for new clients too.
	refusalTime = 5 * time.Millisecond
	// An instance is tried last for so long after its gate has said no, or nothing.
	avoidRefused = 50 * time.Millisecond
	avoidSilent  = 5 * time.Second
	// checkTime bounds Request.Check.
	checkTime = 3 * time.Second
)

// arrive serves a new client. tried is called after its first attempt. Under mu.
func (r *relay) arrive(at *frontend, client end, from, to net.Addr, tried func()) {
	if !r.begin() {
		tried()
		client.cut()
		return
	}
	a := at.address
	q := question{Port: a.Name, Network: at.network, Published: at.published, From: addrOf(from), To: addrOf(to)}
	ctx, cancel := context.WithTimeout(a.ctx, cmp.Or(a.Hold, r.node.Hold))
	attempt := r.attempt
	if a.refused.network == q.Network && time.Now().Before(a.refused.until) {
		a.changed.fire() // the first asks in its place
		attempt = func(context.Context, *address, question) *flow { return nil }
	} else if a.held > 0 {
		attempt = r.attemptInTurn // new clients must not overtake those that have waited
	}
	r.wg.Go(func() {
		defer cancel()
		f := attempt(ctx, a, q)
		if tried(); f == nil {
			f = r.hold(ctx, a, q)
		}
		r.finish(f, client)
	})
}

// finish carries a connection that has begun, or resets it if no gate has let it in.
func (r *relay) finish(f *flow, client end) {
	if f == nil {
		client.cut()
		r.done()
		return
	}
	r.carry(f, client)
}

func addrOf(addr net.Addr) netip.AddrPort {
	if tcp, is := addr.(*net.TCPAddr); is {
		return netip.AddrPortFrom(tcp.AddrPort().Addr().Unmap(), uint16(tcp.Port))
	}
	return netip.AddrPort{}
}

// hold waits for a program; nil if there is none in time, or if too many wait.
func (r *relay) hold(ctx context.Context, a *address, q question) (f *flow) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if a.held >= MaxHeld || r.held >= MaxHeldInAll {
		return nil
	}
	a.held, r.held = a.held+1, r.held+1
	for f == nil && ctx.Err() == nil {
		f = r.takeTurn(ctx, a, q, &a.queue.idle)
	}
	a.held, r.held = a.held-1, r.held-1
	return f
}

// takeTurn waits in a line of the address's queue, and asks then. Under mu, which it releases meanwhile.
func (r *relay) takeTurn(ctx context.Context, a *address, q question, line *[]waiter) (f *flow) {
	t := a.queue.wait(ctx, line)
	defer a.queue.end(t)
	r.mu.Unlock()
	if t == keepsAsking {
		f = r.keepAsking(ctx, a, q)
	} else {
		f = r.attempt(ctx, a, q)
	}
	if r.mu.Lock(); t == keepsAsking && f != nil {
		a.refused, f.onAnswer = refusal{}, a.queue.open()
	}
	return f
}

func (r *relay) keepAsking(ctx context.Context, a *address, q question) *flow {
	var last, changed <-chan struct{}
	for since := time.Now(); ; last = changed {
		if r.locked(func() { changed = a.changed.next() }); changed != last {
			since = time.Now()
		}
		step := slowStep
		if q.Wait = time.Since(since) <= quickTime; q.Wait {
			step = quickStep
			r.locked(func() { a.refused = refusal{q.Network, time.Now().Add(waitTime + refusalTime)} })
		}
		if f := r.attempt(ctx, a, q); f != nil {
			return f
		}
		r.locked(func() { a.refused = refusal{q.Network, time.Now().Add(refusalTime)} })
		if !sleep(ctx, step, changed) {
			return nil
		}
	}
}

// attemptInTurn is attempt, after those for which there may be a program.
func (r *relay) attemptInTurn(ctx context.Context, a *address, q question) *flow {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.takeTurn(ctx, a, q, &a.queue.due)
}

// attempt asks each instance once, until one lets the connection in; nil if none does.
func (r *relay) attempt(ctx context.Context, a *address, q question) *flow {
	r.mu.Lock()
	defer r.mu.Unlock()
	left, _ := r.backends(a)
	for q.Wait = q.Wait && len(left) == 1; len(left) > 0 && ctx.Err() == nil; {
		i := r.table.Next(left, r.cfg.Clock(), r.rng.IntN)
		b := left[i]
		left = slices.Delete(left, i, i+1)
		r.table.Count(b.Path, +1)
		if f := r.ask(ctx, b, q); f != nil {
			if q.Check || believable(b, f) && r.admit(ctx, a, f) {
				return f
			}
			f.cut()
			r.forget(f)
		}
		r.table.Count(b.Path, -1)
	}
	return nil
}

// ask asks the gate of an instance. Under mu, which it releases meanwhile.
func (r *relay) ask(ctx context.Context, b link.Backend, q question) (f *flow) {
	q.Path, q.Floor = b.Path, r.table.Floor(b.Path)
	here, p, avoid := b.Node == r.node.ID, r.peers[b.Node], avoidRefused
	r.mu.Unlock()
	if began := time.Now(); here {
		f = r.enter(ctx, q)
	} else if p != nil {
		if f = r.askPeer(ctx, p, q); time.Since(began) >= askTime {
			avoid = avoidSilent
		}
	}
	if r.mu.Lock(); f == nil {
		r.table.Avoid(b.Path, r.cfg.Clock()+avoid)
	}
	return f
}

// believable is false if the gate of a worker node names another run than the leader has. With one from the
// future it could keep this node from all real ones.
func believable(b link.Backend, f *flow) bool { return !keys.IsWorker(f.node) || f.fence == tokenOf(b) }

// admit tells whether the client may hear the run that has let it in. Under mu, which it releases while
// connections to an older run end.
func (r *relay) admit(ctx context.Context, a *address, f *flow) bool {
	r.flows[f] = true
	r.raise(f.path, f.fence)
	for !f.broken {
		switch r.table.Enter(f.path, f.fence) {
		case route.Admit:
			f.hears, f.address = true, a
			a.open++
			return true
		case route.Refuse:
			return false
		}
		left := r.left.next()
		r.mu.Unlock()
		inTime := sleep(ctx, StaleTime, left)
		if r.mu.Lock(); !inTime {
			break
		}
	}
	return false
}

// check tells whether a client of an address would find a program that is ready. The program hears nothing of it.
func (r *relay) check(id string) bool {
	r.mu.Lock()
	a := r.addresses[id]
	if a == nil || r.retired {
		r.mu.Unlock()
		return false
	}
	ctx, cancel := context.WithTimeout(a.ctx, checkTime)
	defer cancel()
	q, changed := question{Port: a.Name, Network: a.Protocol.Networks()[0], Check: true}, a.changed.next()
	_, complete := r.backends(a)
	if r.mu.Unlock(); !complete {
		sleep(ctx, checkTime/3, changed)
	}
	f := r.attempt(ctx, a, q)
	if f != nil {
		r.locked(func() { r.table.Count(f.path, -1) })
	}
	return f != nil
}
