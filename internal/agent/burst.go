package agent

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// A log entry costs the cluster more than a fork costs the node. So while many children start, the
// events that only confirm a start are collected. Any other event is sent at once, together with the
// collected events.

const (
	// burstThreshold is how many other starts must be in progress for a confirmation to be delayed.
	burstThreshold = 8
	// burstDelay is the longest time for which a confirmation is delayed.
	burstDelay = 100 * time.Millisecond
)

// stepwiseCauses are the start reasons after which a next step, or a person, waits for the child.
var stepwiseCauses = []tree.CauseKind{tree.CauseUpdate, tree.CauseRevert, tree.CauseFiles, tree.CauseKind(tree.VerdictMove), tree.CauseDrain, tree.CauseOperator}

// burst tracks the starts in progress and their delayed confirmations.
type burst struct {
	underWay int       // launched, and neither up nor ended
	held     int       // confirmations that were added since events were last sent
	until    time.Time // when the held confirmations must be sent; zero if there are none
}

// trackStart records whether the start of l is in progress.
func (b *burst) trackStart(l *life, underWay bool) {
	switch {
	case underWay && !l.underWay:
		b.underWay++
	case !underWay && l.underWay:
		b.underWay--
	}
	l.underWay = underWay
}

// isAwaited reports whether something else can continue only once the leader knows that the child is up.
func isAwaited(o *link.Order) bool {
	return o.Awaited || slices.Contains(stepwiseCauses, tree.CauseKind(o.StartReason)) || o.Program != nil && len(o.Program.Ports) > 0
}

// confirmStart reports that a child is spawned or up. During a burst, the report is delayed.
func (a *Agent) confirmStart(e *entry, event tree.ChildEvent) {
	a.out.add(event)
	b := &a.burst
	if o := e.findOrder(event.Epoch); o == nil || o.awaited || b.held == 0 && b.underWay < burstThreshold {
		return
	}
	b.held++
	if b.held == 1 {
		b.until = time.Now().Add(burstDelay)
	}
}

// takeDueEvents takes the events that must be sent now from the outbox.
func (a *Agent) takeDueEvents() (events []tree.ChildEvent, seq uint64) {
	b := &a.burst
	if b.held == a.out.unsentCount() && b.held < link.MaxEvents && b.underWay > 0 && a.ses.obeyedSent {
		return nil, 0
	}
	b.releaseHeld()
	return a.out.takeUnsent(link.MaxEvents, time.Now())
}

// releaseIfDue releases the held confirmations if their delay is over.
func (b *burst) releaseIfDue(now time.Time) {
	if !now.Before(b.until) {
		b.releaseHeld()
	}
}

func (b *burst) releaseHeld() { b.held, b.until = 0, time.Time{} }
