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
	// Skipped are the due times at which another run had not ended.
	Skipped int `json:"skipped"`
	// Next is its next due time at the end.
	Next time.Time `json:"next,omitzero"`
}

// HasJobs reports whether one of the trees at the start has a job.
func (c Config) HasJobs() bool {
	return slices.ContainsFunc(c.Trees, func(t tree.Spec) bool {
		return slices.ContainsFunc(members(&t, nil), func(m member) bool { return m.child.Job != nil })
	})
}

// wall returns what all wall clocks show.
func (w *world) wall() time.Time { return cmp.Or(w.cfg.Start, defaultStart).Add(w.now) }

// finishJob lets a new process exit with 0 after a while, if it is that of a job.
func (h *host) finishJob(p *process) {
	h.w.machine.View(func(v fsm.View) { _, p.job = v.Job(p.path) })
	if !p.job {
		return
	}
	h.w.after(cmp.Or(h.w.cfg.JobTime, DefaultJobTime), func() {
		if h.procs[p.path] == p {
			h.end(p, -1)
			h.report(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventExited, Reason: tree.ExitNormal})
		}
	})
}

// countRun counts a decision, in case it is about a job.
func (w *world) countRun(d *tree.Decision) {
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

// jobSummary returns nil if the child is no job.
func (w *world) jobSummary(v fsm.View, path string) *JobSummary {
	j, ok := v.Job(path)
	if !ok {
		return nil
	}
	s := w.runs[path]
	s.Skipped, s.Next = j.Skipped(), j.Timer().Next.Time()
	return &s
}
