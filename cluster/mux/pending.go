package mux

import (
	"net"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/metrics"
)

// How long a handshake may keep this side waiting if others need its place.
const (
	// firstWord: a node speaks as soon as it is connected.
	firstWord = 200 * time.Millisecond
	// nextWord covers the way to a distant node and back.
	nextWord = 500 * time.Millisecond
)

// pending holds the connections with an unfinished handshake, oldest first.
type pending struct {
	perIP int

	mu      sync.Mutex
	queue   []*handshake
	evicted uint64
}

// handshake is one entry of pending.
type handshake struct {
	conn net.Conn
	ip   string
	// due is when it must have said the next thing if others need its place. Zero: this side computes
	// for it, or it waits for a processor; it is not closed then.
	due time.Time
}

// add admits a connection. If there are too many from its address, it closes the one of those that is
// due first.
func (p *pending) add(conn net.Conn) *handshake {
	h := &handshake{conn: conn, ip: ipOf(conn), due: time.Now().Add(firstWord)}
	p.mu.Lock()
	defer p.mu.Unlock()
	same := 0
	for _, q := range p.queue {
		same += count(q.ip == h.ip)
	}
	if same >= p.perIP {
		p.evict(func(q *handshake) bool { return q.ip == h.ip })
	}
	p.queue = append(p.queue, h)
	return h
}

// giveWay closes the handshake that is overdue longest. wait is until another one may have to go.
func (p *pending) giveWay() (wait time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if p.evict(func(q *handshake) bool { return !q.due.After(now) }) {
		return firstWord // its place is free in a moment
	}
	wait = firstWord
	for _, q := range p.queue {
		if !q.due.IsZero() {
			wait = min(wait, q.due.Sub(now))
		}
	}
	return wait
}

// evict closes the handshake that is due first among those that may go, if there is one.
func (p *pending) evict(may func(*handshake) bool) bool {
	first := -1
	for i, q := range p.queue {
		if !q.due.IsZero() && may(q) && (first < 0 || q.due.Before(p.queue[first].due)) {
			first = i
		}
	}
	if first < 0 {
		return false
	}
	p.queue[first].conn.Close()
	p.queue = slices.Delete(p.queue, first, first+1)
	p.evicted++
	metrics.LimitHandshakes.Reached()
	return true
}

// computes notes that this side computes for h, and answers that it waits for h again.
func (p *pending) computes(h *handshake) { p.expect(h, time.Time{}) }

func (p *pending) answers(h *handshake) { p.expect(h, time.Now().Add(nextWord)) }

func (p *pending) expect(h *handshake, due time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	h.due = due
}

// remove removes a finished handshake; false if it was closed before.
func (p *pending) remove(h *handshake) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(p.queue, h)
	if i < 0 {
		return false
	}
	p.queue = slices.Delete(p.queue, i, i+1)
	return true
}

// cut closes all connections, so that their handshakes end.
func (p *pending) cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, h := range p.queue {
		h.conn.Close()
	}
}

func (p *pending) counts() (now int, evicted uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.queue), p.evicted
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

func ipOf(c net.Conn) string {
	addr := c.RemoteAddr().String()
	if host, _, err := net.SplitHostPort(addr); err == nil {
		return host
	}
	return addr
}
