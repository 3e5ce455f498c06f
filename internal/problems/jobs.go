package problems

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

// This file finds jobs that fail, hang, or have not succeeded when they were due.

const (
	// recentRuns is how many ended runs of a job are looked at.
	recentRuns = 10
	// criticalFailedRuns is how many runs of a job must fail in a row to make the problem critical. A run
	// that hangs is critical after as many periods of its schedule.
	criticalFailedRuns = 3
	// A run is stuck if the next run is due, and it has taken overrunFactor times as long as the longest
	// recent success, and at least minOverrun.
	overrunFactor = 2
	minOverrun    = 5 * time.Second
	// A run without a timeout is also stuck after hangFactor times the longest recent success, and at
	// least minHang.
	hangFactor = 5
	minHang    = 10 * time.Minute
)

// jobRuns holds the recent runs of a job.
type jobRuns struct {
	// all has the recent runs, newest first.
	all []tree.JobRun
	// current is the run in progress, or else a queued run. It is nil if there is neither.
	current *tree.JobRun
	// unsuccessful has the runs that have ended since the last success, newest first.
	unsuccessful []tree.JobRun
	// lastSuccess is when the last successful run ended, and longest is the longest that one has taken.
	lastSuccess tree.WallTime
	longest     time.Duration
}

func summarizeRuns(j core.Job) (r jobRuns) {
	r.all = j.Runs(recentRuns)
	for _, run := range r.all {
		switch run.Status {
		case tree.RunQueued, tree.RunStarting, tree.RunRunning:
			r.current = &run
		case tree.RunSucceeded:
			r.lastSuccess, r.longest = max(r.lastSuccess, run.Ended), max(r.longest, run.Ended.Time().Sub(run.Started.Time()))
		default:
			if r.lastSuccess == 0 {
				r.unsuccessful = append(r.unsuccessful, run)
			}
		}
	}
	return r
}

// checkJob reports a job that needs attention. A failed or overdue job is listed until a run succeeds or
// the job is reset.
func (w *treeWalk) checkJob(c core.Inspected, in supervisorScope) {
	j, ok := w.t.Job(c.Path())
	if !ok || !j.Active() {
		return
	}
	if why := j.Timer().Problem; why != "" {
		w.addFinding(view.JobFailed, c.Pool(), view.Act, 0, func(f *finding) {
			f.Path, f.Headline, f.Cause = c.Pool(), c.Pool()+" will never run on its schedule", why
			f.addRemedies(editTreeRemedy("Correct its schedule", w.name))
		})
		return
	}
	runs := summarizeRuns(j)
	w.checkStuckRun(c, j, runs)
	failed := slices.DeleteFunc(slices.Clone(runs.unsuccessful), func(r tree.JobRun) bool { return r.Status == tree.RunCancelled })
	replaced := slices.DeleteFunc(slices.Clone(runs.unsuccessful), func(r tree.JobRun) bool { return !wasReplaced(r, runs.all) })
	isDismissed := func(at tree.WallTime) bool {
		reset := max(in.reset, w.lastDecision(c, tree.VerdictReset).Time)
		return reset > 0 && !w.wallTime(reset).Before(at.Time())
	}
	switch due := j.Timer().Last; {
	case len(failed) > 0 && !isDismissed(failed[0].Ended):
		w.reportFailedJob(c, failed[:min(len(failed), criticalFailedRuns)], runs.current == nil)
	case len(replaced) >= criticalFailedRuns && !isDismissed(replaced[0].Ended):
		w.reportOverdueJob(c, replaced[len(replaced)-1].Ended, "never finishes before its next run replaces it",
			fmt.Sprintf("run %d: %s", replaced[0].Number, replaced[0].Reason), editTreeRemedy("Change its schedule or overlap", w.name))
	case runs.current == nil && due > runs.lastSuccess && !isDismissed(due):
		cause := w.lastDecision(c, tree.VerdictWait, tree.VerdictStop, tree.VerdictFail).InWords().Sentence
		w.reportOverdueJob(c, due, "has not succeeded since it was last due", cause, commandRemedy("Run it now", "run-job", c.Path()))
	}
}

// wasReplaced reports whether one of the runs has cancelled the scheduled run r (overlap: replace). Job.Runs renders
// the reasons as sentences, so this function renders the message that it looks for in the same way.
func wasReplaced(r tree.JobRun, runs []tree.JobRun) bool {
	return r.Status == tree.RunCancelled && r.Due != 0 && slices.ContainsFunc(runs, func(later tree.JobRun) bool {
		return r.Reason == message.Today.Words(message.New("job.replaced", message.Number(later.Number)))
	})
}

// checkStuckRun reports a run that takes much longer than the schedule or the earlier runs suggest.
func (w *treeWalk) checkStuckRun(c core.Inspected, j core.Job, runs jobRuns) {
	run, timer := runs.current, j.Timer()
	if run == nil || run.Status != tree.RunRunning || c.Phase() == tree.PhaseStopping || w.absent[c.Node()] != nil {
		return
	}
	taken, unlimited := w.now-j.AttemptSince(), j.Spec().Job.Timeout == 0
	severity, cause := view.Watch, fmt.Sprintf("run %d has been running for %s", run.Number, view.Span(taken))
	if runs.lastSuccess != 0 {
		cause += "; recent runs took at most " + view.Span(max(runs.longest, time.Second))
	}
	switch {
	case timer.Last > max(run.Started, run.Due) && taken >= max(overrunFactor*runs.longest, minOverrun):
		cause += "; later runs cannot start until it ends"
		if period := timer.Next.Time().Sub(timer.Last.Time()); unlimited && taken >= criticalFailedRuns*max(period, runs.longest) {
			severity = view.Act
		}
	case unlimited && runs.lastSuccess != 0 && taken >= max(hangFactor*runs.longest, minHang):
	default:
		return
	}
	path := c.Path()
	w.addFinding(view.JobStuck, path, severity, j.AttemptSince(), func(f *finding) {
		f.Path, f.Node, f.Headline, f.Cause, f.Affects = path, c.Node(), path+" seems to hang", cause, []string{path}
		f.addRemedies(seeLogsRemedy(path), actionRemedy("Stop this run", "restart", path))
		if unlimited {
			f.addRemedies(editTreeRemedy("Set a timeout", w.name))
		}
	})
}

func (w *treeWalk) reportOverdueJob(c core.Inspected, since tree.WallTime, what, cause string, fix view.Remedy) {
	path := c.Path()
	w.addFinding(view.JobOverdue, path, view.Watch, 0, func(f *finding) {
		f.Path, f.Since, f.Headline, f.Cause, f.Affects = path, since.Time(), path+" "+what, cause, []string{path}
		f.addRemedies(fix, seeWhyRemedy(path), resetRemedy(path))
	})
}

// reportFailedJob reports the runs of a job that have failed in a row. runs has the newest first. idle
// says that no run is in progress, so that run-job would not be refused.
func (w *treeWalk) reportFailedJob(c core.Inspected, runs []tree.JobRun, idle bool) {
	path, severity, which := c.Path(), view.Watch, "the last run"
	if len(runs) > 1 {
		which = fmt.Sprintf("the last %d runs", len(runs))
	}
	if len(runs) >= criticalFailedRuns {
		severity = view.Act
	}
	f := w.addFinding(view.JobFailed, c.Pool(), severity, 0, func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Since = c.Pool(), path, c.Node(), runs[len(runs)-1].Ended.Time()
		if tried := runs[0].Attempts; len(tried) > 0 {
			f.Node = tried[len(tried)-1].Node
		}
		f.singular, f.plural, f.Cause = "has failed in "+which, "have failed in the last run", fmt.Sprintf("run %d: %s", runs[0].Number, runs[0].Reason)
		f.addRemedies(seeLogsRemedy(path))
		if idle {
			f.addRemedies(commandRemedy("Run it again", "run-job", path))
		}
		f.addRemedies(resetRemedy(f.Path))
	})
	f.addSubject(path).Affects = append(f.Affects, path)
}
