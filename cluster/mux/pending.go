package mux

import (
	"net"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
)

// How long this side waits for the peer of a handshake while other handshakes need its slot.
const (
	// firstMessageWait is short, because a node sends as soon as it is connected.
	firstMessageWait = 200 * time.Millisecond
	// nextMessageWait covers a round trip to a distant node.
	nextMessageWait = 500 * time.Millisecond
)

// pendingHandshakes holds the connections with an unfinished handshake, oldest first.
type pendingHandshakes struct {
	perIP int

	mu      sync.Mutex
	queue   []*handshake
	evicted uint64
}

// handshake is one entry of pendingHandshakes.
type handshake struct {
	conn net.Conn
	ip   string
	// due is when the peer's next message must have arrived, if other handshakes need the slot. It is
	// zero while this side computes or waits for a processor. The handshake is not evicted then.
	due time.Time
}

// add admits a connection. If there are too many from its address, it evicts the one of them that is due
// first.
func (p *pendingHandshakes) add(conn net.Conn) *handshake {
	h := &handshake{conn: conn, ip: remoteIP(conn), due: time.Now().Add(firstMessageWait)}
	p.mu.Lock()
	defer p.mu.Unlock()
	same := 0
	for _, q := range p.queue {
		same += boolToInt(q.ip == h.ip)
	}
	if same >= p.perIP {
		p.evictFirstDue(func(q *handshake) bool { return q.ip == h.ip })
	}
	p.queue = append(p.queue, h)
	return h
}

// evictOverdue closes the most overdue handshake, if there is one. It returns how long to wait before
// calling it again.
func (p *pendingHandshakes) evictOverdue() (wait time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if p.evictFirstDue(func(q *handshake) bool { return !q.due.After(now) }) {
		return firstMessageWait // its slot will be free in a moment
	}
	wait = firstMessageWait
	for _, q := range p.queue {
		if !q.due.IsZero() {
			wait = min(wait, q.due.Sub(now))
		}
	}
	return wait
}

// evictFirstDue closes the handshake that is due first among those for which match is true. It reports
// whether there was one.
func (p *pendingHandshakes) evictFirstDue(match func(*handshake) bool) bool {
	first := -1
	for i, q := range p.queue {
		if !q.due.IsZero() && match(q) && (first < 0 || q.due.Before(p.queue[first].due)) {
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

// markComputing records that this side is computing for h, which protects h from eviction.
func (p *pendingHandshakes) markComputing(h *handshake) { p.setDue(h, time.Time{}) }

// markWaiting records that this side waits for the peer of h again.
func (p *pendingHandshakes) markWaiting(h *handshake) { p.setDue(h, time.Now().Add(nextMessageWait)) }

func (p *pendingHandshakes) setDue(h *handshake, due time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	h.due = due
}

// remove removes a finished handshake. It returns false if the handshake was evicted before.
func (p *pendingHandshakes) remove(h *handshake) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(p.queue, h)
	if i < 0 {
		return false
	}
	p.queue = slices.Delete(p.queue, i, i+1)
	return true
}

// closeAll closes all connections, so that their handshakes end.
func (p *pendingHandshakes) closeAll() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, h := range p.queue {
		h.conn.Close()
	}
}

func (p *pendingHandshakes) counts() (now int, evicted uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.queue), p.evicted
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func remoteIP(c net.Conn) string {
	addr := c.RemoteAddr().String()
	if host, _, err := net.SplitHostPort(addr); err == nil {
		return host
	}
	return addr
}
