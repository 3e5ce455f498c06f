package view

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file finds what has failed permanently: trees, children, runs of jobs, and updates.

// criticalFailedRuns is how many runs of a job must fail in a row to make the problem critical.
const criticalFailedRuns = 3

// findCulprit follows a decision about a supervisor down to the worker whose exit caused it.
func (w *treeWalk) findCulprit(d tree.Decision) (supervisor.Inspected, tree.Decision, bool) {
	for d.Cause.Path != d.Path && isAtOrBelow(d.Path, d.Cause.Path) {
		c, ok := w.t.Find(d.Cause.Path)
		if !ok {
			break
		}
		d = w.lastDecision(c, tree.VerdictEscalate, tree.VerdictFail, tree.VerdictShutdown)
		if c.Worker() {
			return c, d, d.Verdict != ""
		}
	}
	return supervisor.Inspected{}, d, false
}

// StoppedSince is the prefix of the results of StoppedBy.
const StoppedSince = "stopped since "

// StoppedBy explains a child that is down only because a supervisor above it has given up. For any other
// child it returns "". The sentence may contain node ids.
func StoppedBy(t *supervisor.Tree, path string) string {
	w := treeWalk{survey: new(survey), t: t}
	c, ok := t.Find(path)
	if !ok || c.Worker() && !c.Wanted() {
		return ""
	}
	if ds := w.decisionHistory(c); len(ds) > 0 && (ds[len(ds)-1].Verdict == tree.VerdictFail || ds[len(ds)-1].Verdict == tree.VerdictEscalate) {
		return ""
	}
	for i, r := range path {
		if r != '/' {
			continue
		}
		if above, ok := t.Find(path[:i]); ok && above.Phase() == tree.PhaseFailed {
			why := StoppedSince + above.Path() + " gave up"
			if culprit, d, known := w.findCulprit(w.lastDecision(above, tree.VerdictFail, tree.VerdictShutdown)); known {
				why += ": " + culprit.Path() + ", " + d.InWords().Cause.Detail
			}
			return why
		}
	}
	return ""
}

// reportFailedSupervisor reports a tree or a supervisor that has given up, with all workers below it.
func (w *treeWalk) reportFailedSupervisor(c supervisor.Inspected, in supervisorScope) {
	path, kind, severity := c.Path(), ChildFailed, Act
	d := w.lastDecision(c, tree.VerdictFail, tree.VerdictShutdown)
	culprit, first, known := w.findCulprit(d)
	headline := path + " has stopped"
	if _, retries := w.t.RetryAt(); retries {
		kind, severity = Retry, Watch
		headline += ", and starts again after " + Span(w.t.Spec().RetryAfter)
	} else if path == w.name {
		kind = TreeFailed
	}
	var f *finding
	if kind == Retry && known && w.summarizeCrashes(culprit, in).loop.duration() >= longLoop {
		f = w.checkCrashes(culprit, in) // keep it one problem, both during and between retries
	}
	if f == nil {
		f = w.addFinding(kind, path, severity, d.Time, func(f *finding) {
			f.Path, f.Headline, f.Cause = path, headline, d.InWords().Sentence
			f.addRemedies(actionRemedy("Start "+path, "start", path))
			if known {
				f.Culprit, f.Node, f.Cause = culprit.Path(), culprit.Node(), first.InWords().Sentence
				f.addRemedies(seeLogsRemedy(f.Culprit))
			}
		})
	}
	for below := range c.All() {
		if below.Wanted() {
			w.Children++
			w.addDownWorker(below, f)
		}
	}
}

func (w *treeWalk) reportFailedWorker(c supervisor.Inspected) *finding {
	path := c.Path()
	if w.halted != nil && w.halted.Culprit == path {
		return w.halted
	}
	return w.addFinding(ChildFailed, c.Pool(), Act, c.Since(), func(f *finding) {
		f.Path, f.Culprit, f.Node = c.Pool(), path, c.Node()
		f.singular, f.plural = "has failed, and stays down", "have failed, and stay down"
		f.Cause = w.lastDecision(c, tree.VerdictFail, tree.VerdictEscalate).InWords().Sentence
		f.addRemedies(actionRemedy("Start "+f.Path, "start", f.Path), seeLogsRemedy(path), actionRemedy("Leave it stopped", "stop", path))
	}).addSubject(path)
}

// checkJob reports a job whose last run has failed, until a run succeeds or the job is reset.
func (w *treeWalk) checkJob(c supervisor.Inspected, in supervisorScope) {
	j, ok := w.t.Job(c.Path())
	if !ok || !j.Active() {
		return
	}
	if why := j.Timer().Problem; why != "" {
		w.addFinding(JobFailed, c.Pool(), Act, 0, func(f *finding) {
			f.Path, f.Headline, f.Cause = c.Pool(), c.Pool()+" will never run on its schedule", why
			f.addRemedies(editTreeRemedy("Correct its schedule", w.name))
		})
		return
	}
	runs := j.Runs(criticalFailedRuns)
	if i := slices.IndexFunc(runs, func(r tree.JobRun) bool { return r.Status == tree.RunSucceeded }); i >= 0 {
		runs = runs[:i]
	}
	runs = slices.DeleteFunc(runs, func(r tree.JobRun) bool { return r.Status != tree.RunFailed && r.Status != tree.RunTimedOut })
	if len(runs) == 0 {
		return
	}
	if reset := max(in.reset, w.lastDecision(c, tree.VerdictReset).Time); reset == 0 || w.wallTime(reset).Before(runs[0].Ended.Time()) {
		w.reportFailedJob(c, runs)
	}
}

// reportFailedJob reports the runs of a job that have failed in a row. runs has the newest first.
func (w *treeWalk) reportFailedJob(c supervisor.Inspected, runs []tree.JobRun) {
	path, severity, which := c.Path(), Watch, "the last run"
	if len(runs) > 1 {
		which = fmt.Sprintf("the last %d runs", len(runs))
	}
	if len(runs) >= criticalFailedRuns {
		severity = Act
	}
	f := w.addFinding(JobFailed, c.Pool(), severity, 0, func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Since = c.Pool(), path, c.Node(), runs[len(runs)-1].Ended.Time()
		if tried := runs[0].Attempts; len(tried) > 0 {
			f.Node = tried[len(tried)-1].Node
		}
		f.singular, f.plural, f.Cause = "has failed in "+which, "have failed in the last run", fmt.Sprintf("run %d: %s", runs[0].Number, runs[0].Reason)
		f.addRemedies(seeLogsRemedy(path), commandRemedy("Run it again", "run-job", path), resetRemedy(f.Path))
	})
	f.addSubject(path).Affects = append(f.Affects, path)
}

func resetRemedy(path string) Remedy {
	return actionRemedy("Once it is fixed, dismiss this problem", "reset", path)
}

// checkRollout reports the state of the tree's rolling update.
func (w *treeWalk) checkRollout() {
	r, ok := w.t.Rollout()
	if !ok {
		return
	}
	d := w.lastDecision(w.t.Root(), tree.VerdictUpdate)
	list := func(kind Kind, severity Severity, does string, remedies ...Remedy) *finding {
		return w.addFinding(kind, w.name, severity, d.Time, func(f *finding) {
			f.Path, f.Headline, f.Cause, f.Remedies = w.name, "the update of "+w.name+" "+does, r.Why, remedies
		})
	}
	at := fmt.Sprintf(" at %s of %s", formatNumber(r.Done), formatCount(r.Total, "child", "children"))
	revert, resume := actionRemedy("Roll back the update", "rollout-revert", w.name), actionRemedy("Resume the update", "rollout-resume", w.name)
	switch {
	case r.Phase == tree.RolloutUpdating:
		list(Updating, Note, "is"+at, actionRemedy("Pause the update", "rollout-pause", w.name))
	case r.Phase == tree.RolloutReverting:
		list(Updating, Note, "is being rolled back,"+at, seeWhyRemedy(w.name))
	case r.Phase == tree.RolloutHalted && d.Cause.Kind == tree.CauseOperator:
		list(UpdateHalted, w.severityByAge(d.Time, forgottenAfter, Note, Watch), "is paused"+at, resume, revert)
	case r.Phase == tree.RolloutHalted:
		w.halted = list(UpdateHalted, Act, "has halted"+at, revert, resume)
		if c, ok := w.t.Find(d.Cause.Path); ok && c.Worker() {
			w.halted.Culprit, w.halted.Node = c.Path(), c.Node()
		}
	case w.now-d.Time < recentWindow && w.wasRolledBackAutomatically(d.Time):
		list(UpdateReverted, Watch, "has failed, and was rolled back", seeWhyRemedy(w.name), resetRemedy(w.name))
	}
}

// wasRolledBackAutomatically reports whether the rollback that finished at the time done was not
// requested by an operator, and the tree has not been reset since.
func (w *treeWalk) wasRolledBackAutomatically(done time.Duration) bool {
	if w.lastDecision(w.t.Root(), tree.VerdictReset).Time >= done {
		return false
	}
	ds := slices.DeleteFunc(w.decisionHistory(w.t.Root()), func(d tree.Decision) bool { return d.Verdict != tree.VerdictUpdate })
	return len(ds) >= 2 && ds[len(ds)-2].Cause.Kind != tree.CauseOperator
}
