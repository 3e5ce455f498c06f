package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/link"
)

// startSession begins a session, in which all unacknowledged events are sent again.
func (a *Agent) startSession(ctx context.Context) {
	a.out.markAllUnsent()
	a.ses = newSession(ctx, a.cfg.Dial, time.Now())
}

// onSessionEvent handles an event from the session.
func (a *Agent) onSessionEvent(m sessionEvent) {
	s := a.ses
	switch {
	case m.ended != nil:
		a.onSessionEnded(m.ended)
	case s.isClosing():
		// What arrives after close does not count.
	case m.opened:
		s.open, s.received = true, time.Now()
	case m.wrote:
		s.writing = false
	case m.down != nil:
		s.received = time.Now()
		a.onLeaderMessage(m.down)
	}
}

// onSessionEnded decides when to dial again.
func (a *Agent) onSessionEnded(why error) {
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
		pause := refusedPause
		// When all nodes get a new profile at once, the first may still meet the previous leader. The lease of its adopted
		// children would not outlast the pause.
		if a.lease.state == leaseUnknown && a.shared.needed.Load() && now.Sub(a.lastSettled) < refusedPause {
			pause = a.nextRedialPause()
		}
		a.redialAt = now.Add(pause)
		a.log.Error("session refused", "why", why, "next_try", pause)
		return
	case errors.Is(why, errChanged):
		a.redialAt = now
	case errors.Is(why, errRedirected) && now.Sub(a.lastImmediateRedial) >= a.cfg.Redial:
		a.redialAt, a.lastImmediateRedial = now, now
	default:
		a.redialAt = now.Add(a.nextRedialPause())
	}
	a.log.Info("session ended", "why", why, "next_try", a.redialAt.Sub(now))
}

// nextRedialPause returns the pause before the next dial, and counts the attempt. The pause grows from
// Redial to redialMax. A random part is subtracted, because all nodes lose the leader at the same time
// and should not dial at the same time.
func (a *Agent) nextRedialPause() time.Duration {
	d := min(a.cfg.Redial<<min(a.tries, 10), max(redialMax, a.cfg.Redial))
	a.tries++
	return d - time.Duration(a.rng.Int64N(int64(d)/2+1))
}

// onLeaderMessage handles a message from the leader. Its orders are ignored if they are older than those
// seen before.
func (a *Agent) onLeaderMessage(d *link.Down) {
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
		a.onAck(d.Ack)
	}
	if d.Grant != 0 {
		a.onLeaseGranted(time.Duration(d.Grant))
	}
	if d.Term >= a.seen.term {
		a.cfg.Ports.Learn(d)
	}
	at := logPosition{d.Term, d.Index}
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
func (a *Agent) applyOrders(d *link.Down, at logPosition) {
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
	a.updateStopSettings(d.Orders)
	a.updateLogAges(d.Orders)
	a.updateSites(d.Orders)
	a.updatePauses(d.Orders)
	a.updateWaitingStarts(d.Orders)
	kept, exclusive := a.table.ordersWithDigests(d.Kept)
	exclusive = exclusive || slices.ContainsFunc(d.Orders, func(o link.Order) bool { return o.Exclusive })
	a.lease.wanted = exclusive || !d.Full && a.lease.wanted
	if d.Full {
		a.ses.settled, a.tries, a.disconnected = true, 0, false
		a.waitingStarts = nil
		a.table.replaceOrders(d.Orders, now, kept...)
		a.table.storeSecrets(d)
		a.reportReadinessAgain()
		return
	}
	for _, ref := range d.Drop {
		a.table.dropOrder(ref)
	}
	for _, o := range d.Orders {
		a.table.putOrder(o, now)
	}
	a.table.storeSecrets(d)
}

// sendByeAndClose sends Bye if there is a session, for at most byeTimeout, and waits until the session
// has ended.
func (a *Agent) sendByeAndClose() {
	s := a.ses
	if s == nil {
		return
	}
	late := time.NewTimer(byeTimeout)
	defer late.Stop()
	for done := a.trySendBye(); ; done = a.trySendBye() {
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

// closeWithoutBye ends the session without sending Bye, and waits until it has ended.
func (a *Agent) closeWithoutBye() {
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

// trySendBye sends Bye if the writer is idle. done is true if there is nothing more to wait for.
func (a *Agent) trySendBye() (done bool) {
	s := a.ses
	switch {
	case !s.open || s.byeSent && !s.writing:
		return true
	case !s.writing && !s.isClosing():
		s.byeSent = true
		up := link.Up{Bye: true, Returns: a.returns.Load(), Holds: len(a.cfg.Runner.Live()) > 0}
		up.Events, up.Seq = a.out.takeUnsent(link.MaxEvents, time.Now())
		s.send(up)
	}
	return false
}

// Introduce sends the current labels of the node to the leader. It may be called at any time.
func (a *Agent) Introduce() {
	wait.Wake(a.introduce)
}

// nodeDescription returns the description of the node, with its current labels.
func (a *Agent) nodeDescription() link.Node {
	n := a.cfg.Node
	if a.cfg.Labels != nil {
		n.Labels = a.cfg.Labels()
	}
	return n
}

// restartSession ends the session so that a new one begins, because only the first message of a session
// describes the node.
func (a *Agent) restartSession() {
	if a.ses != nil && a.ses.helloSent { // otherwise the description is not sent yet
		a.ses.close(errChanged)
	}
}

// listLivesForHello returns the lives of this agent, and those that the previous agent has left waiting. The leader
// then repeats the orders of the waiting lives instead of treating them as lost.
func (a *Agent) listLivesForHello() []link.Life {
	lives := a.table.listLives()
	for _, key := range a.waitingStarts {
		ref, ok := ParseKey(key)
		if e := a.table.children[ref.Path]; ok && (e == nil || e.findLife(ref.Epoch) == nil) {
			lives = append(lives, link.Life{Ref: ref})
		}
	}
	return lives
}
