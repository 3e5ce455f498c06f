package supervisor

import (
	"runtime/debug"
	"sync"
	"time"
)

// deliveryQueue passes items to user code that may be slow, panic or never return: a function, a log
// handler, or the reader of a channel. A separate goroutine delivers the items one at a time, in order.
// That goroutine ends when the queue is empty, so an unused queue costs nothing.
type deliveryQueue[T any] struct {
	deliver func(T)
	// onPanic is called when deliver has panicked. The next item is still delivered.
	onPanic func(*PanicError)

	mu        sync.Mutex
	waiting   []T
	delivered int           // the number of items delivered so far
	idle      chan struct{} // closed when the queue becomes empty; nil while it is empty
	onEmpty   func()        // called when the queue becomes empty
}

// put adds an item and returns true, unless limit items are queued already. A limit of 0 means no limit.
// put never blocks.
func (o *deliveryQueue[T]) put(item T, limit int) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if limit > 0 && len(o.waiting) >= limit {
		return false
	}
	o.waiting = append(o.waiting, item)
	if o.idle == nil {
		o.idle = make(chan struct{})
		o.startGoroutine()
	}
	return true
}

func (o *deliveryQueue[T]) startGoroutine() { go o.run() }

// run delivers the items. If deliver ends the goroutine with runtime.Goexit, a new goroutine continues.
func (o *deliveryQueue[T]) run() {
	empty := false
	defer func() {
		if !empty {
			o.startGoroutine()
		}
	}()
	for o.deliverNext() {
	}
	empty = true
}

// deliverNext delivers one item. It returns false if the queue was empty.
func (o *deliveryQueue[T]) deliverNext() (delivered bool) {
	o.mu.Lock()
	if len(o.waiting) == 0 {
		idle, then := o.idle, o.onEmpty
		o.waiting, o.idle, o.onEmpty = nil, nil, nil
		o.mu.Unlock()
		close(idle)
		if then != nil {
			then()
		}
		return false
	}
	item := o.waiting[0]
	o.waiting = o.waiting[1:]
	o.mu.Unlock()
	delivered = true // even if deliver panics
	defer func() {
		o.mu.Lock()
		o.delivered++
		o.mu.Unlock()
		if v := recover(); v != nil {
			o.onPanic(&PanicError{Value: v, Stack: debug.Stack()})
		}
	}()
	o.deliver(item)
	return delivered
}

// isBacklogged reports whether at least limit items are queued. If so, onEmpty is called once when the
// queue becomes empty.
func (o *deliveryQueue[T]) isBacklogged(limit int, onEmpty func()) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.waiting) < limit {
		return false
	}
	o.onEmpty = onEmpty
	return true
}

// readProgress returns the number of delivered items, and the channel that is closed when the queue
// becomes empty. The channel is nil if the queue is empty.
func (o *deliveryQueue[T]) readProgress() (int, <-chan struct{}) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.delivered, o.idle
}

// flush waits until the queue is empty. It gives up and returns false if no item is delivered for
// stallTimeout. With 0 it waits forever.
func (o *deliveryQueue[T]) flush(stallTimeout time.Duration) bool {
	for {
		before, idle := o.readProgress()
		if idle == nil {
			return true
		}
		if stallTimeout == 0 {
			<-idle
			continue
		}
		alarm := time.NewTimer(stallTimeout)
		select {
		case <-idle:
			alarm.Stop()
		case <-alarm.C:
			if now, _ := o.readProgress(); now == before {
				return false
			}
		}
	}
}
