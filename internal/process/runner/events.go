package runner

import (
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// flushTime is how long the reader has to take the last events after Run has ended.
const flushTime = time.Second

// eventQueue passes events to one reader, in order. The writer never waits. The queue needs no limit,
// because each process has few events and the system limits the number of processes.
type eventQueue struct {
	out  chan Event
	wake chan struct{}

	mu      sync.Mutex
	pending []Event // in order; the first event stays here until it has been sent to out
	closed  bool
}

func newEventQueue() *eventQueue {
	return &eventQueue{out: make(chan Event, 256), wake: make(chan struct{}, 1)}
}

// put adds e to the queue. If nothing is pending, e is sent to out directly, because a detour through
// run would delay every restart.
func (q *eventQueue) put(e Event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return // the exit of a process that Run no longer waited for
	}
	if len(q.pending) == 0 {
		select {
		case q.out <- e:
			return
		default:
		}
	}
	q.pending = append(q.pending, e)
	wait.Wake(q.wake)
}

func (q *eventQueue) peekFirst() (Event, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.pending) == 0 {
		return Event{}, false
	}
	return q.pending[0], true
}

func (q *eventQueue) dropFirst() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pending = q.pending[1:]
	if len(q.pending) == 0 {
		q.pending = nil // free the array, which may have grown large
	}
}

// run sends pending events to out. After stop is closed, the reader has flushTime to take the rest. Then
// out is closed.
func (q *eventQueue) run(stop <-chan struct{}) {
	defer q.close()
	var late <-chan time.Time
	for {
		e, ok := q.peekFirst()
		switch {
		case ok:
			select {
			case q.out <- e:
				q.dropFirst()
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

// Events is an event queue for process tables other than Runner. Put never waits, and C must have only
// one reader.
type Events struct{ q *eventQueue }

// NewEvents returns an empty queue.
func NewEvents() *Events { return &Events{q: newEventQueue()} }

// Put adds an event.
func (e *Events) Put(ev Event) { e.q.put(ev) }

// C returns the channel that delivers the events. It is closed when Run returns.
func (e *Events) C() <-chan Event { return e.q.out }

// Run delivers the events that did not fit into C at once, until stop is closed. Then the reader has one
// second to take the rest.
func (e *Events) Run(stop <-chan struct{}) { e.q.run(stop) }

// emitEvent fills in the key, pid and time of e, and delivers it according to the kind of p. Under mu.
func (r *Runner) emitEvent(p *proc, e Event) {
	e.Key, e.PID, e.At = p.key, p.pid, time.Now()
	switch p.kind {
	case kindChild:
		r.events.put(e)
	case kindService:
		r.onServiceEvent(e)
	case kindProbe:
		if p.output.exec != nil {
			p.output.exec.recordEnd(e)
		}
		if p.end.report != nil {
			p.end.report <- e
		}
	case kindHook: // finishProc passes the last event to onHookCommandEnd
	}
}
