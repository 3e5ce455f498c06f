package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/metrics"
)

// dial begins a session, in which all events are sent again.
func (a *Agent) dial(ctx context.Context) {
	a.out.rewind()
	a.ses = newSession(ctx, a.cfg.Dial, time.Now())
}

// onSession handles a message of the session.
func (a *Agent) onSession(m inbound) {
	s := a.ses
	switch {
	case m.ended != nil:
		a.onEnded(m.ended)
	case s.closing():
		// What arrives after close does not count.
	case m.opened:
		s.open, s.received = true, time.Now()
	case m.wrote:
		s.writing = false
	case m.down != nil:
		s.received = time.Now()
		a.onDown(m.down)
	}
}

// onEnded decides when to dial again.
func (a *Agent) onEnded(why error) {
	if a.ses.why != nil {
		why = a.ses.why
	}
	now := time.Now()
	if a.ses.settled {
		a.lastSettled = now
	}
	a.ses = nil
	var no refusal
	switch {
	case errors.As(why, &no):
		a.redialAt = now.Add(refusedPause)
		a.log.Error("session refused", "why", why, "next_try", refusedPause)
		return
	case errors.Is(why, errChanged):
		a.redialAt = now
	case errors.Is(why, errRedirected) && now.Sub(a.freeAt) >= a.cfg.Redial:
		a.redialAt, a.freeAt = now, now
	default:
		a.redialAt = now.Add(a.pause())
	}
	a.log.Info("session ended", "why", why, "next_try", a.redialAt.Sub(now))
}

// pause returns the pause before the next dial. It grows from Redial to redialMax. A random part is
// subtracted, because all nodes lose the leader at the same time and should not dial at the same
// time.
func (a *Agent) pause() time.Duration {
	d := min(a.cfg.Redial<<min(a.tries, 10), max(redialMax, a.cfg.Redial))
	a.tries++
	return d - time.Duration(a.rng.Int64N(int64(d)/2+1))
}

// onDown handles a message of the leader. Its orders are ignored if they are older than those that
// were seen before.
func (a *Agent) onDown(d *link.Down) {
	s := a.ses
	switch {
	case d.Refused != "":
		s.close(refusal(d.Refused))
		return
	case d.Redirect:
		s.close(errRedirected)
		return
	}
	if d.Ping != 0 {
		s.pong = d.Ping
	}
	if d.Ack != 0 {
		a.acked(d.Ack)
	}
	if d.Grant != 0 {
		a.granted(time.Duration(d.Grant))
	}
	if d.Term >= a.seen.term {
		a.cfg.Ports.Learn(d)
	}
	at := position{d.Term, d.Index}
	switch {
	case !s.settled && d.Full && d.Term < a.seen.term:
		s.close(errDeposed)
	case !s.settled && d.Full:
		a.applyOrders(d, at)
	case s.settled && !at.before(a.seen):
		a.applyOrders(d, at)
	}
}

// applyOrders updates the table with the orders of d.
func (a *Agent) applyOrders(d *link.Down, at position) {
	n := len(d.Orders) + len(d.Kept)
	if !d.Full {
		n += a.table.orders
	}
	if n > maxOrders {
		metrics.LimitOrders.Reached()
		a.ses.close(fmt.Errorf("cannot take %d orders: the limit is %d", n, maxOrders))
		return
	}
	now := time.Now()
	a.seen = at
	a.setStops(d.Orders)
	kept, exclusive := a.table.kept(d.Kept)
	exclusive = exclusive || slices.ContainsFunc(d.Orders, func(o link.Order) bool { return o.Exclusive })
	a.lease.wanted = exclusive || !d.Full && a.lease.wanted
	if d.Full {
		a.ses.settled, a.tries, a.disconnected = true, 0, false
		a.table.replace(d.Orders, now, kept...)
		a.table.takeSecrets(d)
		return
	}
	for _, ref := range d.Drop {
		a.table.drop(ref)
	}
	for _, o := range d.Orders {
		a.table.put(o, now)
	}
	a.table.takeSecrets(d)
}

// leave sends Bye if there is a session, for at most byeTime, and waits until the session has
// ended.
func (a *Agent) leave() {
	s := a.ses
	if s == nil {
		return
	}
	late := time.NewTimer(byeTime)
	defer late.Stop()
	for done := a.sayBye(); ; done = a.sayBye() {
		if done {
			s.close(errDone)
		}
		select {
		case m := <-s.in:
			if m.ended != nil {
				return
			}
			s.writing = s.writing && !m.wrote
		case <-late.C:
			s.close(errDone)
		}
	}
}

// hangUp ends the session without a word.
func (a *Agent) hangUp() {
	if a.ses == nil {
		return
	}
	a.ses.close(errDone)
	for m := range a.ses.in {
		if m.ended != nil {
			return
		}
	}
}

// sayBye sends Bye when the writer is idle. done tells that there is nothing more to wait for.
func (a *Agent) sayBye() (done bool) {
	s := a.ses
	switch {
	case !s.open || s.byeSent && !s.writing:
		return true
	case !s.writing && !s.closing():
		s.byeSent = true
		up := link.Up{Bye: true, Returns: a.returns.Load(), Holds: len(a.cfg.Runner.Live()) > 0}
		up.Events, up.Seq = a.out.take(link.MaxEvents, time.Now())
		s.send(up)
	}
	return false
}
