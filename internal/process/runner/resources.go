package runner

import (
	"fmt"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// Resources are limits for all processes of a child together, enforced by its cgroup. Zero means no
// limit.
type Resources struct {
	Memory, MemoryHigh  int64 // bytes; above Memory the child is killed, above MemoryHigh it is throttled
	Processes           int   // threads count too
	CPU                 int64 // thousandths of a core
	CPUWeight, IOWeight int
	Required            bool // the child does not start unless all limits can be enforced
}

// helperThreads is added to the limit of processes to make room for the helper's threads. The helper
// sets the real limit just before its exec.
const helperThreads = 256

var canForkIntoCgroup = sync.OnceValue(linux.CanForkIntoCgroup)

// needsHelper reports whether the child can only enter its cgroup through the helper.
func (r *Resources) needsHelper() bool { return r != nil && !canForkIntoCgroup() }

// toWireLimits returns the limits for the keeper. viaHelper says whether the process starts as the
// helper.
func (r *Resources) toWireLimits(viaHelper bool) *wire.Limits {
	if r == nil {
		return nil
	}
	l := &wire.Limits{
		Memory: r.Memory, MemoryHigh: r.MemoryHigh, Processes: int64(r.Processes), CPU: r.CPU, CPUWeight: int64(r.CPUWeight), IOWeight: int64(r.IOWeight),
		Required: r.Required, Helper: viaHelper, Join: r.needsHelper(),
	}
	if viaHelper && l.Processes > 0 {
		l.Processes += helperThreads
	}
	return l
}

// recordUnenforcedLimits records which limits of a new process the keeper could not enforce. Under mu.
func (r *Runner) recordUnenforcedLimits(p *proc, why string) {
	if why == "" || p.isProbeOrHook() {
		return
	}
	p.health.notEnforced = why
	r.saveNote(p)
	r.log.Warn("limits of a child are not enforced", "path", p.name, "why", why)
}

// markOutOfMemory turns e into the exit of a child that the kernel killed for lack of memory.
func (e *Event) markOutOfMemory(oom *wire.OOM) {
	mib := func(bytes int64) string {
		return strings.TrimSuffix(fmt.Sprintf("%.1f", float64(bytes)/(1<<20)), ".0") + "MiB"
	}
	e.OutOfMemory = true
	e.AtLimit = oom.Limit > 0
	e.Background = ""
	if e.Code == 0 { // a wrapper exited just before it would have been killed too
		e.Code, e.Signal = -1, "SIGKILL"
	}
	if e.AtLimit {
		e.Err = "out of memory: killed at its limit of " + mib(oom.Limit)
		return
	}
	e.Err = "out of memory: killed because the machine, or the node's unit or container, was full"
	if oom.Peak > 0 {
		e.Err += "; its own peak was " + mib(oom.Peak)
	}
}
