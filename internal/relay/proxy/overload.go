package proxy

import (
	"runtime"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/share"
)

// This file keeps the relay responsive and below 1 GiB. Counts cannot do that: a connection takes from 20 KiB to many MiB,
// mostly inside net/http. So the proxy measures the process, and uses estimates only to choose who gives way.

const (
	// SoftMemoryLimit is for debug.SetMemoryLimit. Without it, garbage could take as much memory as the live data.
	SoftMemoryLimit = 768 << 20
	// When more than maxUsedMemory is in use, clients give way until about relievedMemory is left.
	maxUsedMemory  = 600 << 20
	relievedMemory = 500 << 20
	// Garbage beyond maxGarbage counts as in use, because the collector does not keep up then.
	maxGarbage = 200 << 20
	// Clients keep minClientMemory in any case, because other ports may be what takes the memory.
	minClientMemory = 32 << 20

	// While more than maxRunnable goroutines wait for a processor, only readsPerRound reads of clients go on each time that
	// all of those have run. Otherwise a flood could delay other ports, the lease and the heartbeats for seconds.
	maxRunnable   = 256
	readsPerRound = 4

	measureInterval = 5 * time.Millisecond
	// releaseTime is how long closed connections get to release their memory, before it is measured again.
	releaseTime = 100 * time.Millisecond
)

// load describes the process of the relay.
type load struct{ memory, runnable uint64 }

type overloadGuard struct {
	measure func() load
	turns   chan struct{} // capacity readsPerRound

	mu       sync.Mutex
	measured time.Time
	load     load
	// relieved is set while memory is being freed, and is closed afterwards.
	relieved chan struct{}
}

func measureLoad() load {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"},
		{Name: "/sched/goroutines/runnable:goroutines"},
	}
	metrics.Read(samples)
	live, withGarbage, stacks := samples[0].Value.Uint64(), samples[1].Value.Uint64(), samples[2].Value.Uint64()
	return load{memory: max(live+maxGarbage, withGarbage) - maxGarbage + stacks, runnable: samples[3].Value.Uint64()}
}

// IsShortOfMemory reports whether the relay is near the limit of its memory.
func (s *Server) IsShortOfMemory() bool { return s.limits.overload.measure().memory > maxUsedMemory }

// checkLoad closes connections if the relay uses too much memory. The reads and writes of clients call it, because a
// goroutine of its own would have to wait behind thousands of theirs.
func (l *limits) checkLoad(now time.Time) (isCrowded bool, relieved <-chan struct{}) {
	g := &l.overload
	g.mu.Lock()
	defer g.mu.Unlock()
	if now.Sub(g.measured) >= measureInterval {
		g.measured = now
		g.load = g.measure()
		if g.load.memory > maxUsedMemory && g.relieved == nil {
			l.freeMemory()
		}
	}
	return g.load.runnable > maxRunnable, g.relieved
}

// freeMemory closes connections, and then collects their memory in the background. The caller holds overloadGuard.mu.
func (l *limits) freeMemory() {
	g := &l.overload
	sizeOf := func(u share.User) int { return u.(*clientConn).estimateMemory() }
	blame, hasShed := l.connections.Shed(1-relievedMemory/float64(g.load.memory), minClientMemory, sizeOf)
	if !hasShed {
		return
	}
	l.recordBlame(site.LimitMemory, blame)
	g.relieved = make(chan struct{})
	time.AfterFunc(releaseTime, func() {
		runtime.GC()
		g.mu.Lock()
		defer g.mu.Unlock()
		close(g.relieved)
		g.relieved = nil
		g.measured = time.Time{}
	})
}

// waitWhileOverloaded holds back what a client has sent, until the relay can take more work or the connection is closed.
func (c *clientConn) waitWhileOverloaded() {
	turns := c.limits.overload.turns
	isCrowded, relieved := c.limits.checkLoad(time.Now())
	if !isCrowded && relieved == nil && len(turns) < cap(turns) {
		return
	}
	select {
	case turns <- struct{}{}:
		defer func() { <-turns }()
	case <-c.closed.Done():
		return
	}
	if _, relieved := c.limits.checkLoad(time.Now()); relieved != nil {
		<-relieved
	}
	runtime.Gosched()
}

// estimateMemory assumes that the requests since the connection was last idle are unfinished, and that their bytes fill the
// buffers. net/http keeps a request in memory after its handler has returned, until the client has taken the answer.
func (c *clientConn) estimateMemory() int {
	const perConnection, perRequest, maxUnsent = 32 << 10, 64 << 10, 128 << 10
	if c.isHijacked.Load() {
		return perConnection + perRequest
	}
	requests := min(c.sinceIdle.requests.Load(), maxHTTP2Streams)
	return int(perConnection + requests*perRequest + min(c.sinceIdle.received.Load(), uploadWindow) + min(c.sinceIdle.sent.Load(), maxUnsent))
}
