package keeper

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// heapSlack: garbage is collected when the heap is larger than twice what is in use, plus this.
	heapSlack = 8 << 20
	// idleSlack: an idle keeper gives memory back when it has allocated this much since it last did.
	idleSlack = 256 << 10
	// idleTime is how long the main thread must have had no work for that. It looks again after heapAge.
	idleTime = 2 * time.Second
	heapAge  = time.Minute
)

// heap collects garbage in place of Go's runtime. A collection must stop all threads. The main
// thread forks with system calls that the runtime does not know of. If a file system hangs at an
// exec, the runtime would wait for the main thread, with all others already stopped, also the one
// that kills at deadlines. So only the main thread collects garbage, between two forks.
type heap struct {
	sample [1]metrics.Sample
	used   uint64 // after the last collection
	spare  bool   // that has freed memory which is not given back
}

// own switches off the runtime's own garbage collection.
func (h *heap) own() {
	// At least one processor must be left for the other threads while the main thread forks. After
	// this call the runtime does not change the number any more, which would stop all threads too.
	runtime.GOMAXPROCS(max(2, runtime.GOMAXPROCS(0)))
	debug.SetGCPercent(-1)
	h.sample[0].Name = "/memory/classes/heap/objects:bytes"
}

func (h *heap) size() uint64 {
	metrics.Read(h.sample[:])
	return h.sample[0].Value.Uint64()
}

// collect collects garbage if there is much, and reports whether it did.
func (h *heap) collect() bool {
	if h.size() < 2*h.used+heapSlack {
		return false
	}
	h.run(runtime.GC)
	h.spare = true
	return true
}

// run collects with gc. If Go's own collection were off meanwhile, it would expect a huge heap, and ask for
// some MiB of huge pages.
func (h *heap) run(gc func()) {
	debug.SetGCPercent(100)
	gc()
	debug.SetGCPercent(-1)
	h.used = h.size()
}

// shrink gives the memory of garbage back to the kernel, if that is worth it.
func (h *heap) shrink() {
	if h.spare || h.size() >= h.used+h.used/8+idleSlack {
		h.run(debug.FreeOSMemory)
		h.spare = false
	}
}

// rest makes an idle keeper small, and returns when to call it again.
func (k *Keeper) rest() time.Duration {
	if time.Since(k.worked) < idleTime {
		return idleTime
	}
	k.heap.shrink()
	k.relockMemory()
	k.worked = time.Time{}
	return heapAge
}
