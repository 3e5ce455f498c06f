package core

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// Job reads the state of a job. A Job, and everything that its methods return, is valid until the next
// Step.
type Job struct{ n *node }

// Job returns the job at a path; false if there is none.
func (t *Tree) Job(path string) (Job, bool) {
	n := t.nodes.byPath[path]
	return Job{n}, n != nil && n.job != nil
}

// Jobs lists the jobs in start order.
func (t *Tree) Jobs() iter.Seq[Job] {
	return func(yield func(Job) bool) {
		for _, n := range t.nodes.jobs {
			if !yield(Job{n}) {
				return
			}
		}
	}
}

// Path returns the path of the job.
func (j Job) Path() string { return j.n.path }

// Spec returns the spec of the job. Do not change it.
func (j Job) Spec() *tree.ChildSpec { return j.n.spec }

// Timer returns the due times of the job. Do not change the result.
func (j Job) Timer() *tree.Timer { return &j.n.job.Timer }

// Skipped counts the due times that started no run because of another run.
func (j Job) Skipped() int { return j.n.job.Skipped }

// AttemptSince returns the cluster time at which the job's process started, or 0 if it has none.
func (j Job) AttemptSince() time.Duration { return j.n.job.Attempt.Since }

// JobTotals summarizes the runs of a job that have ended.
type JobTotals struct {
	// These count the runs by result.
	Succeeded int `json:"succeeded,omitempty"`
	Failed    int `json:"failed,omitempty"`
	TimedOut  int `json:"timed_out,omitempty"`
	Cancelled int `json:"cancelled,omitempty"`
	// LastSuccess is when the last successful run ended, and LastDuration is how long that run took.
	LastSuccess  tree.WallTime `json:"last_success,omitempty"`
	LastDuration time.Duration `json:"last_duration,omitempty"`
}

// Totals summarizes the ended runs. If no totals are stored, it only knows the last success among the stored runs.
func (j Job) Totals() JobTotals {
	totals := j.n.job.Totals
	if totals != (JobTotals{}) {
		return totals
	}
	for _, run := range j.n.job.Done {
		if run.Status == tree.RunSucceeded {
			totals.setLastSuccess(run)
		}
	}
	return totals
}

func (t *JobTotals) addRun(run tree.JobRun) {
	switch run.Status {
	case tree.RunSucceeded:
		t.Succeeded++
		t.setLastSuccess(run)
	case tree.RunFailed:
		t.Failed++
	case tree.RunTimedOut:
		t.TimedOut++
	default:
		t.Cancelled++
	}
}

func (t *JobTotals) setLastSuccess(run tree.JobRun) {
	t.LastSuccess, t.LastDuration = run.Ended, time.Duration(max(0, run.Ended-run.Started))*time.Millisecond
}

// Active reports whether runs may start: the job is not stopped, paused or down with its supervisor.
func (j Job) Active() bool { return j.n.life.isOnSchedule() && j.n.nearestPathPause() == nil }

// NeedsTick reports whether, at the cluster time now, a run has timed out or a queued run can start.
func (j Job) NeedsTick(now time.Duration) bool {
	return j.n.hasRunTimedOut(now) || j.n.mayStartQueuedRun()
}

// Runs returns the runs that are queued or in progress, and at most the given number of ended runs,
// newest first.
func (j Job) Runs(results int) []tree.JobRun {
	state := j.n.job
	runs := slices.Concat(lastN(state.Done, results), state.Queue)
	if state.Run != nil {
		runs = append(runs, *state.Run)
	}
	for i := range runs {
		runs[i].Reason = message.Today.Words(text(runs[i].Reason))
	}
	slices.SortFunc(runs, func(a, b tree.JobRun) int { return cmp.Compare(b.Number, a.Number) })
	return runs
}
