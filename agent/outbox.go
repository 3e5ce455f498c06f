package agent

import (
	"slices"
	"time"

	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/tree"
)

// maxUnacked is the number of events in the outbox from which on the agent starts nothing new.
// Events of running children are still added, at most four for each.
const maxUnacked = 1 << 16

// outbox has the events that the leader has not acknowledged, in order. Their numbers grow. If an
// event is dropped, its number is missing.
type outbox struct {
	items []item
	last  uint64 // the last number that was used
	acked uint64
	sent  int // how many of items were sent in this session
}

// item is one event. If it has times, it is sent with their ages.
type item struct {
	tree.ChildEvent
	seq   uint64
	times []time.Time
}

// add adds e, and returns its number.
func (o *outbox) add(e tree.ChildEvent) (seq uint64) { return o.addAt(e, nil) }

// addAt is add for an event that tells how long ago some things happened.
func (o *outbox) addAt(e tree.ChildEvent, times []time.Time) (seq uint64) {
	o.last++
	o.items = append(o.items, item{e, o.last, slices.Clone(times)})
	if len(o.items) == maxUnacked {
		metrics.LimitUnacked.Reached()
	}
	return o.last
}

// drop removes all events of a life, because a newer event replaces them.
func (o *outbox) drop(ref tree.Ref) {
	kept, sent := o.items[:0], 0
	for i, it := range o.items {
		if it.Path == ref.Path && it.Epoch == ref.Epoch {
			continue
		}
		if kept = append(kept, it); i < o.sent {
			sent++
		}
	}
	clear(o.items[len(kept):])
	o.items, o.sent = kept, sent
}

// ack removes the events up to seq, and returns them. If seq is too high, it means all.
func (o *outbox) ack(seq uint64) []tree.ChildEvent {
	if seq = min(seq, o.last); seq <= o.acked {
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

// rewind makes the next session send everything again.
func (o *outbox) rewind() {
	o.sent = 0
}

// take returns copies of the next events to send, at most limit, and the number of the last one.
func (o *outbox) take(limit int, now time.Time) (events []tree.ChildEvent, seq uint64) {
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

// unsent is how many events were not sent in this session.
func (o *outbox) unsent() int { return len(o.items) - o.sent }

// drained tells whether everything was sent in this session.
func (o *outbox) drained() bool { return o.sent == len(o.items) }

func (o *outbox) full() bool { return len(o.items) >= maxUnacked }
