package agent

import (
	"slices"
	"time"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// A log entry costs the cluster more than a fork costs the node. So while many children start, the events
// that only confirm a start are collected. Any other event goes at once, and takes them along.

const (
	// burstFrom is how many other starts must be under way for a confirmation to wait.
	burstFrom = 8
	// burstDelay is how long it waits at most.
	burstDelay = 100 * time.Millisecond
)

// stepwise are the reasons for a start after which the next step, or a person, waits for the child.
var stepwise = []tree.CauseKind{tree.CauseUpdate, tree.CauseRevert, tree.CauseFiles, tree.CauseKind(tree.VerdictMove), tree.CauseDrain, tree.CauseOperator}

// burst is what the agent knows of its starts as a whole.
type burst struct {
	underWay int       // launched, and neither up nor ended
	held     int       // confirmations that were added since events were last sent
	until    time.Time // when these must go; zero if there are none
}

// count notes whether the start of l is under way.
func (b *burst) count(l *life, underWay bool) {
	switch {
	case underWay && !l.underWay:
		b.underWay++
	case !underWay && l.underWay:
		b.underWay--
	}
	l.underWay = underWay
}

// awaited tells whether something goes on only when the leader knows that the child is up.
func awaited(o *link.Order) bool {
	return o.Awaited || slices.Contains(stepwise, tree.CauseKind(o.StartReason)) || o.Program != nil && len(o.Program.Ports) > 0
}

// confirm reports that a child is spawned or up.
func (a *Agent) confirm(e *entry, event tree.ChildEvent) {
	a.out.add(event)
	b := &a.burst
	if o := e.order(event.Epoch); o == nil || o.awaited || b.held == 0 && b.underWay < burstFrom {
		return
	}
	if b.held++; b.held == 1 {
		b.until = time.Now().Add(burstDelay)
	}
}

// dueEvents takes from the outbox what is to be sent now.
func (a *Agent) dueEvents() (events []tree.ChildEvent, seq uint64) {
	b := &a.burst
	if b.held == a.out.unsent() && b.held < link.MaxEvents && b.underWay > 0 && a.ses.obeyedSent {
		return nil, 0
	}
	b.release()
	return a.out.take(link.MaxEvents, time.Now())
}

// expire lets the confirmations go if their time has come.
func (b *burst) expire(now time.Time) {
	if !now.Before(b.until) {
		b.release()
	}
}

func (b *burst) release() { b.held, b.until = 0, time.Time{} }
