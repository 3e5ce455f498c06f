package main

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// agentGC is the agent's GOGC, unless that is set. Its heap is mostly state that stays.
	agentGC = 50
	// tendEvery is how often the agent looks how much it has allocated. With less than calmBytes since the last
	// look it is calm: heartbeats and gossip take that.
	tendEvery = 2 * time.Second
	calmBytes = 2 << 20
)

// tendMemory keeps the agent small until ctx ends. When its start or a burst of work is over, it gives back
// the heap that this has needed, which Go would do only over minutes.
func tendMemory(ctx context.Context) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(agentGC)
	}
	look := time.NewTicker(tendEvery)
	defer look.Stop()
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	var w workload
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

// workload tells bursts of work from calm, by the bytes that are allocated.
type workload struct {
	allocated uint64 // until the last look
	inBursts  uint64 // since the heap was last given back
}

// shouldFreeHeap reports whether to return unused heap to the kernel now. That is worth it once a burst
// is over, and only after as much work as has caused a collection or two anyway.
func (w *workload) shouldFreeHeap(allocated, live uint64) bool {
	since := allocated - w.allocated
	w.allocated = allocated
	if since >= calmBytes {
		w.inBursts += since
		return false
	}
	if w.inBursts <= live/2 {
		return false
	}
	w.inBursts = 0
	return true
}
