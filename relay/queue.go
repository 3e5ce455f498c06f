package relay

import (
	"context"
	"slices"
	"sync"
	"time"
)

// This file keeps the clients that wait at an address in order. One keeps asking. When it has got through, the
// others follow in growing batches, the oldest first. If all went at once, the oldest would get their answers
// only with the youngest.

const (
	// The others wait until the first has an answer, for headStart at most.
	headStart = 5 * time.Millisecond
	// Batches double from firstBatch to maxReleased. In the pause before each, answers get to their clients.
	firstBatch = 4
	batchPause = time.Millisecond
)

// turn is what a client that has waited may do.
type turn int

const (
	givesUp turn = iota
	asksOnce
	keepsAsking
)

// waiter gets one turn. Its capacity is 1.
type waiter chan turn

// queue is used under its lock, which is relay.mu.
type queue struct {
	lock sync.Locker
	// idle clients have found no program. due are those for which there may be one.
	idle, due []waiter
	asking    bool // one has keepsAsking
	trying    int  // so many have asksOnce
	// pause runs until the next batch; nil if there is no backlog. Of the present batch, left may still go.
	pause       *time.Timer
	batch, left int
}

// wait joins idle or due, and releases the lock meanwhile. end must follow.
func (q *queue) wait(ctx context.Context, line *[]waiter) turn {
	w := make(waiter, 1)
	*line = append(*line, w)
	q.dispatch()
	q.lock.Unlock()
	select {
	case t := <-w:
		q.lock.Lock()
		return t
	case <-ctx.Done():
	}
	if q.lock.Lock(); len(w) > 0 {
		return <-w
	}
	self := func(other waiter) bool { return other == w }
	q.idle, q.due = slices.DeleteFunc(q.idle, self), slices.DeleteFunc(q.due, self)
	return givesUp
}

// end passes a turn on.
func (q *queue) end(t turn) {
	switch t {
	case keepsAsking:
		q.asking = false
	case asksOnce:
		if q.trying--; q.pause != nil && q.batch > 0 && q.left == 0 {
			q.pause.Reset(batchPause)
		}
	}
	q.dispatch()
}

func (q *queue) dispatch() {
	if !q.asking && len(q.idle) > 0 {
		q.idle[0] <- keepsAsking
		q.idle, q.asking = q.idle[1:], true
	}
	for len(q.due) > 0 && q.trying < maxReleased && (q.pause == nil || q.left > 0) {
		q.due[0] <- asksOnce
		q.due, q.trying, q.left = q.due[1:], q.trying+1, q.left-1
	}
}

// open is called by the client that has kept asking, when it has got through. It calls answered, without the
// lock, when it has an answer.
func (q *queue) open() (answered func()) {
	q.idle, q.due = nil, append(q.idle, q.due...)
	if q.batch, q.left = 0, 0; q.pause == nil {
		q.pause = time.AfterFunc(headStart, q.nextBatch)
	}
	q.pause.Reset(headStart)
	return sync.OnceFunc(func() {
		q.lock.Lock()
		defer q.lock.Unlock()
		if q.pause != nil && q.batch == 0 {
			q.pause.Reset(batchPause)
		}
	})
}

func (q *queue) nextBatch() {
	q.lock.Lock()
	defer q.lock.Unlock()
	if len(q.due) == 0 || q.pause == nil {
		q.pause = nil
		return
	}
	q.batch = min(max(firstBatch, 2*q.batch), maxReleased)
	q.left = q.batch
	q.pause.Reset(batchPause)
	q.dispatch()
}
