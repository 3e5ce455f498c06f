package vswitch

import (
	"container/heap"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// delayQueue sends packets when they are due. One goroutine sends all of them, so that they leave in the
// order of their due times.
type delayQueue struct {
	mu      sync.Mutex
	queue   packetHeap
	lastSeq uint64
	wake    chan struct{}
	done    chan struct{}
	once    sync.Once
}

type delayedPacket struct {
	due    time.Time
	seq    uint64
	send   func([]byte)
	packet []byte
}

type packetHeap []delayedPacket

func (q packetHeap) Len() int { return len(q) }
func (q packetHeap) Less(i, j int) bool {
	if q[i].due.Equal(q[j].due) {
		return q[i].seq < q[j].seq
	}
	return q[i].due.Before(q[j].due)
}
func (q packetHeap) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *packetHeap) Push(x any)   { *q = append(*q, x.(delayedPacket)) }
func (q *packetHeap) Pop() any {
	last := len(*q) - 1
	w := (*q)[last]
	(*q)[last] = delayedPacket{}
	*q = (*q)[:last]
	return w
}

func newDelayQueue() *delayQueue {
	return &delayQueue{wake: make(chan struct{}, 1), done: make(chan struct{})}
}

func (d *delayQueue) schedule(due time.Time, send func([]byte), packet []byte) {
	d.mu.Lock()
	d.lastSeq++
	first := len(d.queue) == 0 || due.Before(d.queue[0].due)
	heap.Push(&d.queue, delayedPacket{due, d.lastSeq, send, packet})
	d.mu.Unlock()
	if first {
		wait.Wake(d.wake)
	}
}

func (d *delayQueue) run() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		w, untilDue := d.popDue(time.Now())
		if w.send != nil {
			w.send(w.packet)
			continue
		}
		timer.Reset(untilDue)
		select {
		case <-timer.C:
		case <-d.wake:
		case <-d.done:
			return
		}
	}
}

// popDue removes and returns a packet that is due. If there is none, it returns how long to wait.
func (d *delayQueue) popDue(now time.Time) (delayedPacket, time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.queue) == 0 {
		return delayedPacket{}, time.Hour
	}
	if untilDue := d.queue[0].due.Sub(now); untilDue > 0 {
		return delayedPacket{}, untilDue
	}
	return heap.Pop(&d.queue).(delayedPacket), 0
}

func (d *delayQueue) close() { d.once.Do(func() { close(d.done) }) }
