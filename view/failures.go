package view

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file is about what has ended for good: trees, children, runs of jobs, updates.

// failedRuns is how many runs of a job in a row must fail until nobody should wait for the next.
const failedRuns = 3

// origin follows a decision about a supervisor down to the worker whose end has led to it.
func (w *walk) origin(d tree.Decision) (supervisor.Inspected, tree.Decision, bool) {
	for d.Cause.Path != d.Path && under(d.Path, d.Cause.Path) {
		c, ok := w.t.Find(d.Cause.Path)
		if !ok {
			break
		}
		if d = w.last(c, tree.VerdictEscalate, tree.VerdictFail, tree.VerdictShutdown); c.Worker() {
			return c, d, d.Verdict != ""
		}
	}
	return supervisor.Inspected{}, d, false
}

// StoppedSince is how the answers of StoppedBy begin.
const StoppedSince = "stopped since "

// StoppedBy explains a child that is down only because a supervisor above it has given up; otherwise it is
// empty. The sentence may have ids of nodes.
func StoppedBy(t *supervisor.Tree, path string) string {
	w := walk{survey: new(survey), t: t}
	c, ok := t.Find(path)
	if !ok || c.Worker() && !c.Wanted() {
		return ""
	}
	if ds := w.decisions(c); len(ds) > 0 && (ds[len(ds)-1].Verdict == tree.VerdictFail || ds[len(ds)-1].Verdict == tree.VerdictEscalate) {
		return ""
	}
	for i, r := range path {
		if r != '/' {
			continue
		}
		if above, ok := t.Find(path[:i]); ok && above.Phase() == tree.PhaseFailed {
			why := StoppedSince + above.Path() + " gave up"
			if culprit, d, known := w.origin(w.last(above, tree.VerdictFail, tree.VerdictShutdown)); known {
				why += ": " + culprit.Path() + ", " + d.InWords().Cause.Detail
			}
			return why
		}
	}
	return ""
}

// failedSupervisor lists a tree or a supervisor that has given up, with all below it.
func (w *walk) failedSupervisor(c supervisor.Inspected, in scope) {
	path, kind, severity := c.Path(), ChildFailed, Act
	d := w.last(c, tree.VerdictFail, tree.VerdictShutdown)
	culprit, first, known := w.origin(d)
	headline := path + " has stopped"
	if _, retries := w.t.RetryAt(); retries {
		kind, severity = Retry, Watch
		headline += ", and starts again after " + Span(w.t.Spec().RetryAfter)
	} else if path == w.name {
		kind = TreeFailed
	}
	var f *finding
	if kind == Retry && known && w.crashesOf(culprit, in).loop.span() >= longLoop {
		f = w.crashes(culprit, in) // one problem, whether it is between two retries or in one
	}
	if f == nil {
		f = w.find(kind, path, severity, d.Time, func(f *finding) {
			f.Path, f.Headline, f.Cause = path, headline, d.InWords().Sentence
			f.advise(offer("Start "+path, "start", path))
			if known {
				f.Culprit, f.Node, f.Cause = culprit.Path(), culprit.Node(), first.InWords().Sentence
				f.advise(seeLogs(f.Culprit))
			}
		})
	}
	for below := range c.All() {
		if below.Wanted() {
			w.Children++
			w.down(below, f)
		}
	}
}

func (w *walk) failedWorker(c supervisor.Inspected) *finding {
	path := c.Path()
	if w.halted != nil && w.halted.Culprit == path {
		return w.halted
	}
	return w.find(ChildFailed, c.Pool(), Act, c.Since(), func(f *finding) {
		f.Path, f.Culprit, f.Node = c.Pool(), path, c.Node()
		f.does, f.do = "has failed, and stays down", "have failed, and stay down"
		f.Cause = w.last(c, tree.VerdictFail, tree.VerdictEscalate).InWords().Sentence
		f.advise(offer("Start "+f.Path, "start", f.Path), seeLogs(path), offer("Leave it stopped", "stop", path))
	}).has(path)
}

// job lists a job whose last run has failed, until one succeeds or it is reset.
func (w *walk) job(c supervisor.Inspected, in scope) {
	j, ok := w.t.Job(c.Path())
	if !ok || !j.Active() {
		return
	}
	if why := j.Timer().Problem; why != "" {
		w.find(JobFailed, c.Pool(), Act, 0, func(f *finding) {
			f.Path, f.Headline, f.Cause = c.Pool(), c.Pool()+" is never due", why
			f.advise(editTree("Correct its schedule", w.name))
		})
		return
	}
	runs := j.Runs(failedRuns)
	if i := slices.IndexFunc(runs, func(r tree.JobRun) bool { return r.Status == tree.RunSucceeded }); i >= 0 {
		runs = runs[:i]
	}
	runs = slices.DeleteFunc(runs, func(r tree.JobRun) bool { return r.Status != tree.RunFailed && r.Status != tree.RunTimedOut })
	if len(runs) == 0 {
		return
	}
	if reset := max(in.reset, w.last(c, tree.VerdictReset).Time); reset == 0 || w.wall(reset).Before(runs[0].Ended.Time()) {
		w.failedJob(c, runs)
	}
}

// failedJob lists the runs that have failed in a row, the newest first.
func (w *walk) failedJob(c supervisor.Inspected, runs []tree.JobRun) {
	path, severity, which := c.Path(), Watch, "the last run"
	if len(runs) > 1 {
		which = fmt.Sprintf("the last %d runs", len(runs))
	}
	if len(runs) >= failedRuns {
		severity = Act
	}
	f := w.find(JobFailed, c.Pool(), severity, 0, func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Since = c.Pool(), path, c.Node(), runs[len(runs)-1].Ended.Time()
		if tried := runs[0].Attempts; len(tried) > 0 {
			f.Node = tried[len(tried)-1].Node
		}
		f.does, f.do, f.Cause = "has failed in "+which, "have failed in the last run", fmt.Sprintf("run %d: %s", runs[0].Number, runs[0].Reason)
		f.advise(seeLogs(path), advise("Run it again", "run-job", path), dismiss(f.Path))
	})
	f.has(path).Affects = append(f.Affects, path)
}

func dismiss(path string) Remedy { return offer("If it is mended, reset it", "reset", path) }

// update lists the rollout of the tree.
func (w *walk) update() {
	r, ok := w.t.Rollout()
	if !ok {
		return
	}
	d := w.last(w.t.Root(), tree.VerdictUpdate)
	list := func(kind Kind, severity Severity, does string, remedies ...Remedy) *finding {
		return w.find(kind, w.name, severity, d.Time, func(f *finding) {
			f.Path, f.Headline, f.Cause, f.Remedies = w.name, "the update of "+w.name+" "+does, r.Why, remedies
		})
	}
	at := fmt.Sprintf(" at %s of %s", number(r.Done), count(r.Total, "child", "children"))
	revert, resume := offer("Revert the update", "rollout-revert", w.name), offer("Resume the update", "rollout-resume", w.name)
	switch {
	case r.Phase == tree.RolloutUpdating:
		list(Updating, Note, "is"+at, offer("Pause the update", "rollout-pause", w.name))
	case r.Phase == tree.RolloutReverting:
		list(Updating, Note, "is being reverted,"+at, seeWhy(w.name))
	case r.Phase == tree.RolloutHalted && d.Cause.Kind == tree.CauseOperator:
		list(UpdateHalted, w.after(d.Time, forgotten, Note, Watch), "is paused"+at, resume, revert)
	case r.Phase == tree.RolloutHalted:
		w.halted = list(UpdateHalted, Act, "has halted"+at, revert, resume)
		if c, ok := w.t.Find(d.Cause.Path); ok && c.Worker() {
			w.halted.Culprit, w.halted.Node = c.Path(), c.Node()
		}
	case w.now-d.Time < recently && w.revertedByItself(d.Time):
		list(UpdateReverted, Watch, "has failed, and is reverted", seeWhy(w.name), dismiss(w.name))
	}
}

// revertedByItself reports whether no operator has asked for the revert that was done at a time, or has
// reset the tree since.
func (w *walk) revertedByItself(done time.Duration) bool {
	if w.last(w.t.Root(), tree.VerdictReset).Time >= done {
		return false
	}
	ds := slices.DeleteFunc(w.decisions(w.t.Root()), func(d tree.Decision) bool { return d.Verdict != tree.VerdictUpdate })
	return len(ds) >= 2 && ds[len(ds)-2].Cause.Kind != tree.CauseOperator
}
