package relay

import (
	"context"
	"slices"
	"sync"
	"time"
)

// This file orders the clients that wait at an address. One client keeps retrying. Once it is connected,
// the others follow in growing batches, oldest first. If all were released at once, the oldest would get
// their answers no sooner than the youngest.

const (
	// The other clients wait until the first client has an answer, but for at most headStart.
	headStart = 5 * time.Millisecond
	// Batches double in size from firstBatch to maxReleased. The pause before each batch lets answers
	// reach their clients.
	firstBatch = 4
	batchPause = time.Millisecond
)

// turn says what a waiting client may do next.
type turn int

const (
	givesUp turn = iota
	asksOnce
	keepsAsking
)

// waiter is the channel on which a waiting client receives its turn. Its capacity is 1.
type waiter chan turn

// queue holds the clients that wait at one address. It is guarded by its lock, which is relay.mu.
type queue struct {
	lock sync.Locker
	// idle clients have found no program. due clients are released to try again, since there may be a
	// program now.
	idle, due []waiter
	asking    bool // a client has the turn keepsAsking
	trying    int  // how many clients have the turn asksOnce
	// pause runs until the next batch, and is nil if there is no backlog. batch is the size of the
	// current batch, and left is how many clients it may still release.
	pause       *time.Timer
	batch, left int
}

// waitForTurn joins line, which is idle or due, and releases the lock while it waits. The caller must
// call endTurn afterwards.
func (q *queue) waitForTurn(ctx context.Context, line *[]waiter) turn {
	w := make(waiter, 1)
	*line = append(*line, w)
	q.grantTurns()
	q.lock.Unlock()
	select {
	case t := <-w:
		q.lock.Lock()
		return t
	case <-ctx.Done():
	}
	q.lock.Lock()
	if len(w) > 0 {
		return <-w
	}
	self := func(other waiter) bool { return other == w }
	q.idle, q.due = slices.DeleteFunc(q.idle, self), slices.DeleteFunc(q.due, self)
	return givesUp
}

// endTurn passes the turn on to the next waiting client.
func (q *queue) endTurn(t turn) {
	switch t {
	case keepsAsking:
		q.asking = false
	case asksOnce:
		q.trying--
		if q.pause != nil && q.batch > 0 && q.left == 0 {
			q.pause.Reset(batchPause)
		}
	}
	q.grantTurns()
}

func (q *queue) grantTurns() {
	if !q.asking && len(q.idle) > 0 {
		q.idle[0] <- keepsAsking
		q.idle = q.idle[1:]
		q.asking = true
	}
	for len(q.due) > 0 && q.trying < maxReleased && (q.pause == nil || q.left > 0) {
		q.due[0] <- asksOnce
		q.due = q.due[1:]
		q.trying++
		q.left--
	}
}

// releaseWaiters begins to release the waiting clients in batches. The retrying client calls it once it
// is connected. When that client gets an answer, it must call answered without holding the lock.
func (q *queue) releaseWaiters() (answered func()) {
	q.due = append(q.idle, q.due...)
	q.idle = nil
	q.batch, q.left = 0, 0
	if q.pause == nil {
		q.pause = time.AfterFunc(headStart, q.releaseNextBatch)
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

func (q *queue) releaseNextBatch() {
	q.lock.Lock()
	defer q.lock.Unlock()
	if len(q.due) == 0 || q.pause == nil {
		q.pause = nil
		return
	}
	q.batch = min(max(firstBatch, 2*q.batch), maxReleased)
	q.left = q.batch
	q.pause.Reset(batchPause)
	q.grantTurns()
}
