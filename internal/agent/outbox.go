package agent

import (
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/tree"
)

// With maxUnacked events in the outbox, the agent starts nothing new. Events of running children are
// still added: at most four for each child, and changes of readiness while there is a session.
const maxUnacked = 1 << 16

// outbox holds the events that the leader has not acknowledged, in order. Their sequence numbers
// increase, with gaps where events were dropped.
type outbox struct {
	items []outboxItem
	last  uint64 // the last number that was used
	acked uint64
	sent  int // how many of items were sent in this session
}

// outboxItem is one event. If it has times, their ages are sent with the event.
type outboxItem struct {
	tree.ChildEvent
	seq   uint64
	times []time.Time
}

// add adds e, and returns its sequence number.
func (o *outbox) add(e tree.ChildEvent) (seq uint64) { return o.addWithTimes(e, nil) }

// addWithTimes is like add, for an event that reports how long ago the given times were.
func (o *outbox) addWithTimes(e tree.ChildEvent, times []time.Time) (seq uint64) {
	o.last++
	o.items = append(o.items, outboxItem{e, o.last, slices.Clone(times)})
	if len(o.items) == maxUnacked {
		metrics.LimitUnacked.Reached()
	}
	return o.last
}

// dropEventsOf removes all events of a life, because a newer event replaces them.
func (o *outbox) dropEventsOf(ref tree.Ref) {
	kept, sent := o.items[:0], 0
	for i, it := range o.items {
		if it.Path == ref.Path && it.Epoch == ref.Epoch {
			continue
		}
		kept = append(kept, it)
		if i < o.sent {
			sent++
		}
	}
	clear(o.items[len(kept):])
	o.items, o.sent = kept, sent
}

// acknowledgeUpTo removes the events up to seq, and returns them. A seq that is too high means all
// events.
func (o *outbox) acknowledgeUpTo(seq uint64) []tree.ChildEvent {
	seq = min(seq, o.last)
	if seq <= o.acked {
		return nil
	}
	o.acked = seq
	var gone []tree.ChildEvent
	for len(gone) < len(o.items) && o.items[len(gone)].seq <= seq {
		gone = append(gone, o.items[len(gone)].ChildEvent)
	}
	n := len(gone)
	clear(o.items[:n])
	o.items, o.sent = o.items[n:], max(0, o.sent-n)
	if len(o.items) == 0 {
		o.items = nil // it may have grown large
	}
	return gone
}

// markAllUnsent makes the next session send everything again.
func (o *outbox) markAllUnsent() {
	o.sent = 0
}

// takeUnsent returns copies of at most limit unsent events and the sequence number of the last, and
// marks them as sent.
func (o *outbox) takeUnsent(limit int, now time.Time) (events []tree.ChildEvent, seq uint64) {
	n := min(limit, len(o.items)-o.sent)
	if n <= 0 {
		return nil, 0
	}
	events = make([]tree.ChildEvent, n)
	for i := range events {
		it := &o.items[o.sent+i]
		events[i], seq = it.ChildEvent, it.seq
		for _, at := range it.times {
			events[i].Ages = append(events[i].Ages, now.Sub(at))
		}
	}
	o.sent += n
	return events, seq
}

// unsentCount returns how many events were not sent in this session.
func (o *outbox) unsentCount() int { return len(o.items) - o.sent }

// isAllSent reports whether all events were sent in this session.
func (o *outbox) isAllSent() bool { return o.sent == len(o.items) }

func (o *outbox) isFull() bool { return len(o.items) >= maxUnacked }
