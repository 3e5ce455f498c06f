//go:build linux && !clientonly

package daemon

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// agentGCPercent is the agent's GOGC, unless that variable is set. The agent's heap is mostly
	// long-lived state.
	agentGCPercent = 50
	// heapCheckInterval is how often the agent checks how much it has allocated. With less than
	// idleAllocBytes since the last check, the agent counts as idle: heartbeats and gossip allocate that
	// much.
	heapCheckInterval = 2 * time.Second
	idleAllocBytes    = 2 << 20
)

// freeHeapWhenIdle keeps the agent small until ctx ends. After the agent's start or a burst of work, it
// returns the unused heap to the kernel. The Go runtime would take minutes to do that.
func freeHeapWhenIdle(ctx context.Context) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(agentGCPercent)
	}
	look := time.NewTicker(heapCheckInterval)
	defer look.Stop()
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	var w allocTracker
	for {
		select {
		case <-ctx.Done():
			return
		case <-look.C:
			metrics.Read(samples)
			due := w.shouldFreeHeap(samples[0].Value.Uint64(), samples[1].Value.Uint64())
			if due {
				debug.FreeOSMemory()
			}
		}
	}
}

// allocTracker distinguishes bursts of work from idle time by the number of bytes allocated.
type allocTracker struct {
	allocated uint64 // total bytes at the last check
	inBursts  uint64 // bytes allocated in bursts since the heap was last freed
}

// shouldFreeHeap reports whether to return unused heap to the kernel now. That is worthwhile once a
// burst is over, and only if the bursts allocated enough to cause a collection or two anyway.
func (w *allocTracker) shouldFreeHeap(allocated, live uint64) bool {
	since := allocated - w.allocated
	w.allocated = allocated
	if since >= idleAllocBytes {
		w.inBursts += since
		return false
	}
	if w.inBursts <= live/2 {
		return false
	}
	w.inBursts = 0
	return true
}
