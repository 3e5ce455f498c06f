package keeper

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// Garbage is collected when the heap is larger than twice the live data plus heapSlack.
	heapSlack = 8 << 20
	// An idle keeper returns memory to the kernel when it has allocated idleSlack since it last did
	// that.
	idleSlack = 256 << 10
	// The keeper is idle when the main thread has had no work for idleTime. While it stays idle, it
	// checks its heap every idleRecheckInterval.
	idleTime            = 2 * time.Second
	idleRecheckInterval = time.Minute
)

// heap collects garbage in place of Go's runtime. A collection must stop all threads, but the main
// thread forks with system calls that the runtime does not know about. If a file system hung during an
// exec, the runtime would wait for the main thread with all other threads already stopped, including the
// thread that kills at deadlines. So only the main thread collects garbage, between two forks.
type heap struct {
	sample [1]metrics.Sample
	used   uint64 // heap size after the last collection
	spare  bool   // a collection has freed memory that is not returned to the kernel yet
}

// disableRuntimeGC switches off the runtime's own garbage collection.
func (h *heap) disableRuntimeGC() {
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

// collectIfLarge collects garbage if there is a lot of it, and reports whether it did.
func (h *heap) collectIfLarge() bool {
	if h.size() < 2*h.used+heapSlack {
		return false
	}
	h.runGC(runtime.GC)
	h.spare = true
	return true
}

// runGC calls gc with Go's own collector switched on. If the collector stayed off, the runtime would
// expect a huge heap and ask for several MiB of huge pages.
func (h *heap) runGC(gc func()) {
	debug.SetGCPercent(100)
	gc()
	debug.SetGCPercent(-1)
	h.used = h.size()
}

// returnFreeMemory returns the memory of garbage to the kernel, if there is enough to be worth it.
func (h *heap) returnFreeMemory() {
	if h.spare || h.size() >= h.used+h.used/8+idleSlack {
		h.runGC(debug.FreeOSMemory)
		h.spare = false
	}
}

// shrinkIfIdle reduces the memory of an idle keeper. It returns how long to wait before the next call.
func (k *Keeper) shrinkIfIdle() time.Duration {
	if time.Since(k.lastWork) < idleTime {
		return idleTime
	}
	k.heap.returnFreeMemory()
	k.relockMemory()
	k.lastWork = time.Time{}
	return idleRecheckInterval
}
