package childreport

import (
	"time"

	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/process/usage"
)

// Report is what a node knows about a running child without measuring it.
type Report struct {
	// Run is the part that usage.Meter adds to its figures, and so the part that reaches other nodes and can
	// become a problem.
	usage.Run
	// These are served only by /v1/says. runner.Process describes them.
	Status, Health, Severity, Reason, Hooks, StartupFailure string
}

// FromProcess returns the report for a process or a function of this node.
func FromProcess(p runner.Process) Report {
	r := Report{
		Path: p.Name, PID: p.PID, Started: p.Since, NotEnforced: p.Unenforced, NotReady: p.Unready, ReadyUntil: p.ReadyUntil,
		Status: p.Status, Health: p.Health, Severity: p.Severity, Reason: p.Reason, Hooks: p.Hooks, StartupFailure: p.StartupFailure,
	}
	if p.Waiting != "" {
		r.Waiting, r.Started = p.Waiting, p.WaitingSince
	}
	return r
}

// HasText reports whether the child has a status, a result of a health check, or anything else to show.
func (r Report) HasText() bool {
	return r.Status+r.Health+r.NotReady+r.NotEnforced+r.Hooks+r.Waiting+r.StartupFailure != ""
}

// ForView returns what the list of problems needs from the figures of a child. measuredAt is the time of the
// sample, by the clock of the child's node.
func ForView(c usage.ChildUsage, measuredAt time.Time) problems.ChildReport {
	r := problems.ChildReport{
		Path: c.Path, Memory: c.Memory, MemoryLimit: c.MemoryLimit, Processes: int64(c.Tasks), ProcessLimit: int64(c.TaskLimit), NotEnforced: c.NotEnforced,
	}
	if c.Waiting != "" {
		r.Waiting, r.WaitingFor = c.Waiting, max(0, measuredAt.Sub(c.Started))
	}
	if !c.NoLongerReady() {
		r.NotReadyYet = c.NotReady
	}
	if c.NoLongerReady() {
		r.NotReady = c.NotReady
		r.NotReadyFor = max(0, measuredAt.Sub(c.ReadyUntil))
	} else if c.ClosedPort != "" {
		r.ClosedPort = c.ClosedPort
		r.HasListened = c.HasListened
		r.NotReadyFor = max(0, measuredAt.Sub(c.ClosedSince))
	}
	return r
}
