package usage

import (
	"cmp"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/nodereport"
)

const (
	// A sample is reused for minAge, or for restFactor times the processor time that it took.
	minAge     = 2 * time.Second
	restFactor = 125
	// settleTime is how long a new process may take to enter its cgroup and to set its last limit.
	settleTime = 10 * time.Second
)

// Run is a child that runs, or that waits for its files or volumes.
type Run struct {
	Path    string
	PID     int
	Started time.Time // when its process was forked, or when its wait began
	// The meter adds ChildFacts to its figures, and sets ClosedSince. A run that waits keeps only Waiting, because
	// the other facts are about a process.
	nodereport.ChildFacts
}

// Meter measures one node. It is safe for concurrent use.
type Meter struct {
	// Writes measures the disk. Call its Observe after each write to the raft log.
	Writes Writes

	runs    func() []Run
	created time.Time

	mu      sync.Mutex
	files   fileReader
	last    *nodereport.Sample
	cgroups []string // parallel to last.Children; "" if a child has none
	ticks   cpuTicks
	expires time.Time
}

// NewMeter returns a meter for the children that runs lists.
func NewMeter(runs func() []Run) *Meter {
	m := &Meter{runs: runs, created: time.Now(), last: new(nodereport.Sample)}
	m.ticks = m.files.readCPUTicks()
	return m
}

// Read returns a recent sample.
func (m *Meter) Read() *nodereport.Sample {
	m.mu.Lock()
	defer m.mu.Unlock()
	if now := time.Now(); !now.Before(m.expires) {
		cost := measureCPUTime(func() { m.takeSample(now) })
		m.expires = time.Now().Add(max(minAge, restFactor*cost))
	}
	return m.last
}

func measureCPUTime(work func()) time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &before) // every Linux has this clock
	work()
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &after)
	return time.Duration(after.Nano() - before.Nano())
}

func (m *Meter) takeSample(now time.Time) {
	runs, pass := newestRunPerPath(m.runs()), newChildScan(&m.files)
	next := &nodereport.Sample{At: now, Machine: m.measureMachine(now), Children: make([]nodereport.ChildUsage, 0, len(runs))}
	cgroups := make([]string, 0, len(runs))
	for _, r := range runs {
		if r.Waiting != "" {
			next.Children, cgroups = append(next.Children, nodereport.ChildUsage{Path: r.Path, Started: r.Started, Waiting: r.Waiting}), append(cgroups, "")
			continue
		}
		c, cgroup, since := m.previousUsage(r)
		if since.Sub(r.Started) < settleTime {
			cgroup = pass.cgroupOf(r.PID)
			pass.readLimits(&c, cgroup)
		}
		before := c.CPUSeconds
		pass.readChildUsage(&c, r.PID, cgroup)
		if c.Processes == 0 {
			continue // it has just exited
		}
		// /proc forgets the CPU time of an orphan that exits, but a counter must not decrease.
		c.CPUSeconds = max(c.CPUSeconds, before)
		setFacts(&c, r.ChildFacts, now)
		c.CPU = (c.CPUSeconds - before) / max(now.Sub(since).Seconds(), 0.1)
		c.MemoryPeak = max(c.MemoryPeak, c.Memory)
		next.Children, cgroups = append(next.Children, c), append(cgroups, cgroup)
	}
	m.last, m.cgroups = next, cgroups
}

// setFacts replaces the facts of the previous reading, but keeps the time since which a port is closed.
func setFacts(c *nodereport.ChildUsage, facts nodereport.ChildFacts, now time.Time) {
	if facts.ClosedPort != "" {
		facts.ClosedSince = cmp.Or(c.ClosedSince, now)
	}
	c.ChildFacts = facts
}

// previousUsage returns the last values of a run, and when they were read. For a run that was never
// read, that time is its start.
func (m *Meter) previousUsage(r Run) (c nodereport.ChildUsage, cgroup string, at time.Time) {
	i, found := slices.BinarySearchFunc(m.last.Children, r.Path, func(c nodereport.ChildUsage, path string) int { return cmp.Compare(c.Path, path) })
	if found && m.last.Children[i].Started.Equal(r.Started) {
		return m.last.Children[i], m.cgroups[i], m.last.At
	}
	return nodereport.ChildUsage{Path: r.Path, Started: r.Started}, "", r.Started
}

// newestRunPerPath sorts runs by path. If a child runs twice while it is being replaced, only the later
// run is kept.
func newestRunPerPath(runs []Run) []Run {
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Or(cmp.Compare(a.Path, b.Path), b.Started.Compare(a.Started)) })
	return slices.CompactFunc(runs, func(a, b Run) bool { return a.Path == b.Path })
}
