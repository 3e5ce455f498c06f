package supervisor

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Entry is an entry of a supervisor's log: an event, or a decision that followed from one.
type Entry struct {
	Time time.Time
	// Event is what happened to a child, or nil for a decision. Its field Ordered says that the child
	// had been asked to stop, so that its end is not a failure.
	Event *ChildEvent
	// Err, for an event, is what the component returned; a *PanicError has the stack. It is ErrStale for
	// an event from Handle.Send that is not about a current life.
	Err error
	// Decision is what was decided, and why; nil for an event.
	Decision *Decision
	// Dropped is how many entries before this one were dropped because the channel was full.
	Dropped int
}

// String returns the entry as one line, without the time.
func (e Entry) String() string {
	lost := ""
	if e.Dropped > 0 {
		lost = fmt.Sprintf("(%d entries were dropped) ", e.Dropped)
	}
	switch {
	case e.Decision != nil:
		return fmt.Sprintf("%s%s: %s", lost, e.Decision.Verdict, e.Decision.Sentence)
	case e.Event == nil:
		return lost
	}
	what := fmt.Sprintf("%s%s %s", lost, e.Event.Path, e.Event.Type)
	if e.Event.Reason != "" {
		what += " " + string(e.Event.Reason)
	}
	if e.Event.Detail != "" {
		what += ": " + e.Event.Detail
	}
	if e.Err == ErrStale {
		what += " (stale)"
	}
	return what
}

// childPath returns the child that the entry is about.
func (e Entry) childPath() string {
	if e.Decision != nil {
		return e.Decision.Path
	}
	return e.Event.Path
}

// WithLog sends events and decisions to a channel while the supervisor runs. The supervisor never waits
// for a reader: entries that do not fit are dropped and counted (Entry.Dropped). Use WithEvents if no
// entry may be lost.
//
// For an unbuffered channel, up to 1,000 entries are queued. When the supervisor has ended, the
// queued entries are dropped once nobody has received one for a second. The supervisor does not close
// the channel; you may close it after Handle.Wait. Only the channel of the outermost supervisor is used.
func (b *Builder) WithLog(log chan<- Entry) *Builder {
	b.log = log
	return b
}

// WithEvents adds a function that is called with every entry, in order and one at a time. It gets every
// event and every decision about a child of this supervisor, even if this supervisor is nested in
// another. No entry is lost.
//
// The function runs in a separate goroutine. It may call the methods of a Handle, except for Wait, Stop
// and Ready. If it is slow, the supervisor continues; but once 1,000 entries are queued, no
// component starts until the function has caught up. Handle.Wait returns after the function has handled
// the last entry. If the function panics, the panic is logged, and the function is called with the next
// entry.
func (b *Builder) WithEvents(f func(Entry)) *Builder {
	b.listeners = append(b.listeners, listener{handle: f})
	return b
}

// entryLimit is how many entries may wait for a function of WithEvents, or for the reader of a
// channel without a buffer.
const entryLimit = 1000

// listener is a function that gets the entries about a child and everything below it.
type listener struct {
	below  string // path of the child, without the name of the outermost supervisor; "" is all
	handle func(Entry)
}

// nestedUnder returns the listener as seen from the parent supervisor, in which the listener's own
// supervisor is the child id.
func (n listener) nestedUnder(id string) listener {
	if n.below != "" {
		id += "/" + n.below
	}
	return listener{id, n.handle}
}

// wantsEntry reports whether e is about a child that the listener follows. rootName is the name of the
// outermost supervisor.
func (n listener) wantsEntry(e Entry, rootName string) bool {
	if n.below == "" {
		return true
	}
	rest, ok := strings.CutPrefix(e.childPath(), rootName+"/"+n.below)
	return ok && (rest == "" || rest[0] == '/')
}

// flushTimeout is how long an ending supervisor waits for a log reader that makes no progress.
const flushTimeout = time.Second

// eventLog passes entries to the channel of WithLog and to the functions of WithEvents.
type eventLog struct {
	name      string // of the supervisor
	out       chan<- Entry
	dropped   int
	listeners []listener

	listenerQueue deliveryQueue[listenerCall] // for the listeners
	channelQueue  deliveryQueue[Entry]        // for a channel without a buffer
	closed        chan struct{}               // closed when nothing more may be sent to the channel
}

// listenerCall is one call of a listener.
type listenerCall struct {
	listener
	Entry
}

func newEventLog(s *Supervisor, panicked func(*PanicError)) *eventLog {
	b := &eventLog{name: s.spec.Name, out: s.log, listeners: slices.Clone(s.listeners)}
	b.listenerQueue.onPanic = panicked
	b.listenerQueue.deliver = func(c listenerCall) { c.handle(c.Entry) }
	if b.out != nil && cap(b.out) == 0 {
		b.closed = make(chan struct{})
		b.channelQueue.onPanic = panicked // somebody has closed the channel
		b.channelQueue.deliver = func(e Entry) {
			select {
			case b.out <- e:
			case <-b.closed:
			}
		}
	}
	return b
}

// addListeners adds listeners whose paths are relative to the supervisor at the full path parent.
func (b *eventLog) addListeners(parent string, more []listener) {
	_, below, isNested := strings.Cut(parent, "/")
	for _, n := range more {
		if isNested {
			n = n.nestedUnder(below)
		}
		b.listeners = append(b.listeners, n)
	}
}

// removeListeners removes the listeners of the supervisors at and below a full path. They still get the entries
// that are queued.
func (b *eventLog) removeListeners(path string) {
	_, below, _ := strings.Cut(path, "/")
	b.listeners = slices.DeleteFunc(b.listeners, func(n listener) bool { return strings.HasPrefix(n.below+"/", below+"/") })
}

func (b *eventLog) hasReaders() bool { return b.out != nil || len(b.listeners) > 0 }

func (b *eventLog) logEvent(ev ChildEvent, err error) {
	if b.hasReaders() {
		seen := ev // a copy, so that the event is on the heap only if it is logged
		b.writeEntry(Entry{Event: &seen, Err: err})
	}
}

func (b *eventLog) logDecision(d *Decision) {
	if b.hasReaders() {
		worded := d.InWords()
		b.writeEntry(Entry{Decision: &worded})
	}
}

func (b *eventLog) writeEntry(e Entry) {
	e.Time = time.Now()
	for _, n := range b.listeners {
		if n.wantsEntry(e, b.name) {
			b.listenerQueue.put(listenerCall{n, e}, 0) // the queue is bounded, since no component starts while it is long
		}
	}
	if b.out == nil {
		return
	}
	e.Dropped = b.dropped
	if b.trySend(e) {
		b.dropped = 0
	} else {
		b.dropped++
	}
}

// trySend passes an entry to the channel if there is room.
func (b *eventLog) trySend(e Entry) bool {
	if b.closed != nil {
		return b.channelQueue.put(e, entryLimit)
	}
	select {
	case b.out <- e:
		return true
	default:
		return false
	}
}

// isBacklogged reports whether so many entries are queued for the listeners that no component may start.
// If so, caughtUp is called when the queue is empty.
func (b *eventLog) isBacklogged(caughtUp func()) bool {
	return len(b.listeners) > 0 && b.listenerQueue.isBacklogged(entryLimit, caughtUp)
}

// close waits until all entries have been read. It calls onSlow if the listeners make no progress for
// DefaultGrace.
func (b *eventLog) close(onSlow func()) {
	if !b.listenerQueue.flush(DefaultGrace) {
		onSlow()
		b.listenerQueue.flush(0)
	}
	if b.closed != nil {
		b.channelQueue.flush(flushTimeout)
		close(b.closed)
		b.channelQueue.flush(0) // what is left is dropped at once
	}
}
