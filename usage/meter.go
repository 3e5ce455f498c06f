package usage

import (
	"cmp"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// A sample is reused for minAge, or for restFactor times the processor time that it took.
	minAge     = 2 * time.Second
	restFactor = 125
	// settleTime is how long a new process may take to enter its cgroup and to set its last limit.
	settleTime = 10 * time.Second
)

// Meter measures one node. It is safe for concurrent use.
type Meter struct {
	// Writes must be told of the writes to the raft log.
	Writes Writes

	runs func() []Run

	mu      sync.Mutex
	files   files
	last    *Sample
	cgroups []string // of last.Children; "" = none
	ticks   ticks
	expires time.Time
}

// NewMeter returns a meter for the children that runs lists.
func NewMeter(runs func() []Run) *Meter {
	m := &Meter{runs: runs, last: new(Sample)}
	m.ticks = m.files.ticks()
	return m
}

// Read returns a recent sample.
func (m *Meter) Read() *Sample {
	m.mu.Lock()
	defer m.mu.Unlock()
	if now := time.Now(); !now.Before(m.expires) {
		cost := cpuTime(func() { m.measure(now) })
		m.expires = time.Now().Add(max(minAge, restFactor*cost))
	}
	return m.last
}

func cpuTime(work func()) time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &before) // every Linux has this clock
	work()
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &after)
	return time.Duration(after.Nano() - before.Nano())
}

func (m *Meter) measure(now time.Time) {
	runs, pass := newest(m.runs()), newPass(&m.files)
	next := &Sample{At: now, Machine: m.machine(now), Children: make([]ChildUsage, 0, len(runs))}
	cgroups := make([]string, 0, len(runs))
	for _, r := range runs {
		c, cgroup, since := m.previous(r)
		if since.Sub(r.Started) < settleTime {
			cgroup = pass.cgroupOf(r.PID)
			pass.limits(&c, cgroup)
		}
		before := c.CPUSeconds
		if pass.child(&c, r.PID, cgroup); c.Processes == 0 {
			continue // it has just ended
		}
		// In /proc the time of an orphan is lost with it, but a counter must not fall.
		c.CPUSeconds = max(c.CPUSeconds, before)
		c.copyFacts(r)
		c.CPU = (c.CPUSeconds - before) / max(now.Sub(since).Seconds(), 0.1)
		c.MemoryPeak = max(c.MemoryPeak, c.Memory)
		next.Children, cgroups = append(next.Children, c), append(cgroups, cgroup)
	}
	m.last, m.cgroups = next, cgroups
}

// previous returns the last figures of a run, and their time: its start, if it was never read.
func (m *Meter) previous(r Run) (c ChildUsage, cgroup string, at time.Time) {
	i, found := slices.BinarySearchFunc(m.last.Children, r.Path, func(c ChildUsage, path string) int { return cmp.Compare(c.Path, path) })
	if found && m.last.Children[i].Started.Equal(r.Started) {
		return m.last.Children[i], m.cgroups[i], m.last.At
	}
	return ChildUsage{Path: r.Path, Started: r.Started}, "", r.Started
}

// newest sorts by path. Of a child that runs twice while it is replaced, it keeps the later run.
func newest(runs []Run) []Run {
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Or(cmp.Compare(a.Path, b.Path), b.Started.Compare(a.Started)) })
	return slices.CompactFunc(runs, func(a, b Run) bool { return a.Path == b.Path })
}
