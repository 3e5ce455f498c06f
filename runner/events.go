package runner

import (
	"sync"
	"time"
)

// flushTime is how long the reader has to take the last events after Run has ended.
const flushTime = time.Second

// eventQueue passes events to one reader, in order. The writer never waits. There are few
// events for each process, and the system limits processes.
type eventQueue struct {
	out  chan Event
	wake chan struct{}

	mu      sync.Mutex
	pending []Event // in order; the first one stays until out has taken it
	closed  bool
}

func newEventQueue() *eventQueue {
	return &eventQueue{out: make(chan Event, 256), wake: make(chan struct{}, 1)}
}

// put adds e. If nothing is pending it goes into out at once: a detour through run would add
// latency to every restart.
func (q *eventQueue) put(e Event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return // a process has ended for which Run did not wait any more
	}
	if len(q.pending) == 0 {
		select {
		case q.out <- e:
			return
		default:
		}
	}
	q.pending = append(q.pending, e)
	poke(q.wake)
}

func (q *eventQueue) head() (Event, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.pending) == 0 {
		return Event{}, false
	}
	return q.pending[0], true
}

func (q *eventQueue) pop() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.pending = q.pending[1:]; len(q.pending) == 0 {
		q.pending = nil // it may have grown large
	}
}

// run moves pending events into out. After stop the reader has flushTime to take the rest; then out
// is closed.
func (q *eventQueue) run(stop <-chan struct{}) {
	defer q.close()
	var late <-chan time.Time
	for {
		e, ok := q.head()
		switch {
		case ok:
			select {
			case q.out <- e:
				q.pop()
			case <-stop:
				late, stop = time.After(flushTime), nil
			case <-late:
				return
			}
		case stop == nil:
			return
		default:
			select {
			case <-q.wake:
			case <-stop:
				late, stop = time.After(flushTime), nil
			}
		}
	}
}

func (q *eventQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	close(q.out)
}

// poke wakes the receiver of c, a channel of capacity 1. One value is enough: it only means "look
// again".
func poke(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Events is a queue of events for process tables other than Runner. Put never waits, and C is for
// one reader.
type Events struct{ q *eventQueue }

// NewEvents gives an empty queue.
func NewEvents() *Events { return &Events{q: newEventQueue()} }

// Put adds an event.
func (e *Events) Put(ev Event) { e.q.put(ev) }

// C is the channel of the reader. It is closed when Run ends.
func (e *Events) C() <-chan Event { return e.q.out }

// Run passes on what did not fit into C at once, until stop is closed. Then the reader has a second
// to take the rest.
func (e *Events) Run(stop <-chan struct{}) { e.q.run(stop) }

// emit fills in what all events of p have in common, and queues e. Under mu.
func (r *Runner) emit(p *proc, e Event) {
	e.Key, e.PID, e.At = p.key, p.pid, time.Now()
	switch p.kind {
	case kindChild:
		r.events.put(e)
	case kindService:
		r.onServiceEvent(e)
	case kindProbe:
		if p.end.report != nil {
			p.end.report <- e
		}
	case kindHook: // finish passes its end to onCommandEnd
	}
}
