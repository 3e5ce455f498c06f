package simulate

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// Defaults for jobs. The start is fixed so that a simulation gives the same result on any day.
const (
	DefaultStart   = "2029-01-01T00:00:00Z" // a Monday
	DefaultJobTime = 10 * time.Second
)

var defaultStart, _ = time.Parse(time.RFC3339, DefaultStart)

// JobSummary counts the runs of a job.
type JobSummary struct {
	Started   int `json:"started"`
	Succeeded int `json:"succeeded"`
	Failed    int `json:"failed"`
	// Skipped counts the due times at which another run had not ended.
	Skipped int `json:"skipped"`
	// Next is the job's next due time at the end of the simulation.
	Next time.Time `json:"next,omitzero"`
}

// HasJobs reports whether one of the trees at the start has a job.
func (c Config) HasJobs() bool {
	return slices.ContainsFunc(c.Trees, func(t tree.Spec) bool {
		return slices.ContainsFunc(listWorkers(&t, tree.Shape{}), func(m worker) bool { return m.child.Job != nil })
	})
}

// wallClock returns the simulated date and time, which is the same on all nodes.
func (w *world) wallClock() time.Time { return cmp.Or(w.cfg.Start, defaultStart).Add(w.now) }

// scheduleJobExit makes a new process exit with code 0 after Config.JobTime, if it belongs to a job.
func (h *host) scheduleJobExit(p *process) {
	h.w.machine.View(func(v fsm.View) { _, p.job = v.Job(p.path) })
	if !p.job {
		return
	}
	h.w.scheduleAfter(cmp.Or(h.w.cfg.JobTime, DefaultJobTime), func() {
		if h.procs[p.path] == p {
			h.endProcess(p, -1)
			h.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventExited, Reason: tree.ExitNormal})
		}
	})
}

// countJobDecision adds a decision to the JobSummary of its path. Only the summaries of jobs are read
// later.
func (w *world) countJobDecision(d *tree.Decision) {
	s := w.runs[d.Path]
	switch d.Verdict {
	case tree.VerdictStart:
		s.Started++
	case tree.VerdictFinish:
		s.Succeeded++
	case tree.VerdictFail:
		s.Failed++
	}
	w.runs[d.Path] = s
}

// jobSummary returns the summary of the job at path, or nil if the child is not a job.
func (w *world) jobSummary(v fsm.View, path string) *JobSummary {
	j, ok := v.Job(path)
	if !ok {
		return nil
	}
	s := w.runs[path]
	s.Skipped, s.Next = j.Skipped(), j.Timer().Next.Time()
	return &s
}
