package main

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/selfware/selfware/keeper/watcher"
)

const (
	// agentGC is the agent's GOGC, unless that is set. Its heap is mostly state that stays.
	agentGC = 50
	// tendEvery is how often the agent looks how much it has allocated. With less than calmBytes since the last
	// look it is calm: heartbeats and gossip take that.
	tendEvery = 2 * time.Second
	calmBytes = 2 << 20
	// binaryAge is how often a calm agent gives back the pages of its binary.
	binaryAge = time.Minute
)

// tendMemory keeps the agent small until ctx ends. When its start or a burst of work is over, it gives back
// the heap that this has needed, which Go would do only over minutes, and the code.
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
		case now := <-look.C:
			metrics.Read(samples)
			heap, binary := w.due(now, samples[0].Value.Uint64(), samples[1].Value.Uint64())
			if heap {
				debug.FreeOSMemory()
			}
			if binary {
				watcher.GiveBack()
			}
		}
	}
}

// workload tells bursts of work from calm, by the bytes that are allocated.
type workload struct {
	allocated uint64    // until the last look
	inBursts  uint64    // since the heap was last given back
	binaryAt  time.Time // when the binary was
}

// due tells what to give back now. The heap is, only after as much work as has caused a collection or two anyway.
func (w *workload) due(now time.Time, allocated, live uint64) (heap, binary bool) {
	since := allocated - w.allocated
	if w.allocated = allocated; since >= calmBytes {
		w.inBursts += since
		return false, false
	}
	if heap = w.inBursts > live/2; heap {
		w.inBursts = 0
	}
	if binary = now.Sub(w.binaryAt) >= binaryAge; binary {
		w.binaryAt = now
	}
	return heap, binary
}
