package clock

import (
	"fmt"
	"os"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pageSize is the size of the file.
const pageSize = 4096

// pageLayout is the content of the page. It must match labClock in runtimeSource.
type pageLayout struct {
	slot  uint32 // 0: no skew; 1 or 2: the number of the active slot
	_     uint32
	reads uint64
	slots [2]slot
}

// slot holds one skew. Times are in nanoseconds, and the monotonic clock shows real + mono +
// (real-base)*rate/1e6.
type slot struct{ wall, base, mono, rate int64 }

// Fault describes how the clocks are skewed.
type Fault struct {
	Wall time.Duration // added to the time of day
	Mono time.Duration // added to the monotonic and boot time clocks
	Rate int64         // how much faster those two clocks run, in parts per million
}

// rateChangeMargin is added to the monotonic clock whenever its rate changes. Without it, the time
// between computing a skew and storing it could make the clock go back.
const rateChangeMargin = int64(time.Millisecond)

// Page is a shared file that controls the clocks of all processes that map it. Only one goroutine may
// call Set.
type Page struct {
	mem    []byte
	layout *pageLayout
}

// Open creates or opens a page.
func Open(path string) (*Page, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o666)
	if err == nil {
		defer f.Close()
		err = f.Truncate(pageSize)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot make a clock: %w", err)
	}
	mem, err := unix.Mmap(int(f.Fd()), 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, fmt.Errorf("cannot map a clock: %w", err)
	}
	return &Page{mem: mem, layout: (*pageLayout)(unsafe.Pointer(&mem[0]))}, nil
}

// monotonicNow returns the true time of CLOCK_MONOTONIC, in nanoseconds.
func monotonicNow() int64 {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts) // fails for unknown clocks only
	return ts.Nano()
}

// Set replaces the current skew with f. What Mono and Rate have added so far stays, because a monotonic
// clock must not go back. So Mono is added once, and a zero Fault leaves the monotonic clock ahead.
func (p *Page) Set(f Fault) {
	p.setFaultAt(f, monotonicNow())
}

func (p *Page) setFaultAt(f Fault, now int64) {
	old := slot{}
	active := atomic.LoadUint32(&p.layout.slot)
	if active != 0 {
		old = p.layout.slots[active-1]
	}
	ahead := old.mono + accumulatedDrift(old, now)
	next := slot{wall: int64(f.Wall), base: now, mono: ahead + int64(f.Mono), rate: f.Rate}
	if old.rate != f.Rate {
		next.mono += rateChangeMargin
	}
	if next == (slot{base: now}) && active == 0 {
		return
	}
	use := active%2 + 1 // the slot that nobody reads
	p.layout.slots[use-1] = next
	atomic.StoreUint32(&p.layout.slot, use)
}

// accumulatedDrift returns the nanoseconds that the rate of s has added until now.
func accumulatedDrift(s slot, now int64) int64 { return (now - s.base) / 1000 * s.rate / 1000 }

// Ahead returns how far the skewed monotonic clock is ahead of the true one.
func (p *Page) Ahead() time.Duration {
	active := atomic.LoadUint32(&p.layout.slot)
	if active == 0 {
		return 0
	}
	s := p.layout.slots[active-1]
	return time.Duration(s.mono + accumulatedDrift(s, monotonicNow()))
}

// Reads returns how often a skewed clock was read.
func (p *Page) Reads() uint64 { return atomic.LoadUint64(&p.layout.reads) }

// Close unmaps the page. Processes that use it keep their current skew.
func (p *Page) Close() error { return unix.Munmap(p.mem) }
