package proxy

import (
	"runtime/metrics"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/https/share"
	"github.com/selfware/selfware/internal/https/site"
)

// This file keeps the relay below 1 GiB. Counts cannot do that: a connection takes from 20 KiB to many MiB, mostly inside
// net/http. So the proxy measures the memory of the process, and uses estimates only to choose who gives way.

const (
	// SoftMemoryLimit is for debug.SetMemoryLimit. Without it, garbage could take as much memory as the live data.
	SoftMemoryLimit = 800 << 20
	// When the live data exceeds maxLiveMemory, clients give way until about relievedMemory is left.
	maxLiveMemory  = 640 << 20
	relievedMemory = 560 << 20
	// Clients keep minClientMemory in any case, because other ports may be what takes the memory.
	minClientMemory = 32 << 20

	memoryCheckInterval = 10 * time.Millisecond
)

type memoryGuard struct {
	// measure returns the live memory, and the number of the garbage collection that has found it.
	measure func() (live, collection uint64)

	mu        sync.Mutex
	nextCheck time.Time
	// nextCollection is the first that can show the effect of the connections that were closed last.
	nextCollection uint64
}

func measureMemory() (live, collection uint64) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}, {Name: "/gc/cycles/total:gc-cycles"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64() + samples[1].Value.Uint64(), samples[2].Value.Uint64()
}

// IsShortOfMemory reports whether the relay is near the limit of its memory.
func (s *Server) IsShortOfMemory() bool {
	live, _ := s.limits.memory.measure()
	return live > relievedMemory
}

// checkMemory closes connections if the relay has too much live data. The reads and writes of clients call it, because a
// goroutine of its own would have to wait behind thousands of theirs.
func (l *limits) checkMemory(now time.Time) {
	g := &l.memory
	g.mu.Lock()
	defer g.mu.Unlock()
	if now.Before(g.nextCheck) {
		return
	}
	g.nextCheck = now.Add(memoryCheckInterval)
	live, collection := g.measure()
	if live <= maxLiveMemory || collection < g.nextCollection {
		return
	}
	g.nextCollection = collection + 2 // the next one may have begun already
	sizeOf := func(u share.User) int { return u.(*clientConn).estimateMemory() }
	if blame, hasShed := l.connections.Shed(1-relievedMemory/float64(live), minClientMemory, sizeOf); hasShed {
		l.recordBlame(site.LimitMemory, blame)
	}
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
