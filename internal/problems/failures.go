package problems

import (
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds what has failed permanently: trees and children.

// findCulprit follows a decision about a supervisor down to the worker whose exit caused it.
func (w *treeWalk) findCulprit(d tree.Decision) (core.Inspected, tree.Decision, bool) {
	for d.Cause.Path != d.Path && paths.IsWithin(d.Cause.Path, d.Path) {
		c, ok := w.t.Find(d.Cause.Path)
		if !ok {
			break
		}
		d = w.lastDecision(c, tree.VerdictEscalate, tree.VerdictFail, tree.VerdictShutdown)
		if c.Worker() {
			return c, d, d.Verdict != ""
		}
	}
	return core.Inspected{}, d, false
}

// StoppedBy explains a child that is down only because a supervisor above it has given up. For any other
// child it returns "". The sentence may contain node ids.
func StoppedBy(t *core.Tree, path string) string {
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
			why := "stopped since " + above.Path() + " gave up" // the command of version 0.9 reads the first two words
			if culprit, d, known := w.findCulprit(w.lastDecision(above, tree.VerdictFail, tree.VerdictShutdown)); known {
				why += ": " + culprit.Path() + ", " + d.InWords().Cause.Detail
			}
			return why
		}
	}
	return ""
}

// reportFailedSupervisor reports a tree or a supervisor that has given up, with all workers below it.
func (w *treeWalk) reportFailedSupervisor(c core.Inspected, in supervisorScope) {
	f := in.retry
	if f == nil || f.Path != c.Path() {
		f = w.reportFinalFailure(c)
	}
	for below := range c.All() {
		if below.Wanted() && !w.t.IsExtra(below) {
			w.Children++
			w.addDownWorker(below, f)
		}
	}
}

// reportFinalFailure reports a tree or a supervisor that has given up and is not retried.
func (w *treeWalk) reportFinalFailure(c core.Inspected) *finding {
	path, kind := c.Path(), view.ChildFailed
	if path == w.name {
		kind = view.TreeFailed
	}
	d := w.lastDecision(c, tree.VerdictFail, tree.VerdictShutdown)
	return w.addFinding(kind, path, view.Act, d.Time, func(f *finding) {
		f.Path, f.Headline, f.Cause = path, path+" has stopped", d.InWords().Sentence
		f.addRemedies(actionRemedy("Start "+path, "start", path))
		if culprit, first, known := w.findCulprit(d); known {
			f.Culprit, f.Node, f.Cause = culprit.Path(), culprit.Node(), first.InWords().Sentence
			f.addRemedies(crashRemedies(f.Culprit, first)...)
		}
	})
}

func (w *treeWalk) reportFailedWorker(c core.Inspected) *finding {
	path := c.Path()
	if f := w.failedChanges[path]; f != nil {
		return f
	}
	return w.addFinding(view.ChildFailed, c.Pool(), view.Act, c.Since(), func(f *finding) {
		f.Path, f.Culprit, f.Node = c.Pool(), path, c.Node()
		f.singular, f.plural = "has failed, and stays down", "have failed, and stay down"
		d := w.lastDecision(c, tree.VerdictFail, tree.VerdictEscalate)
		f.Cause = d.InWords().Sentence
		f.addRemedies(actionRemedy("Start "+f.Path, "start", f.Path))
		f.addRemedies(crashRemedies(path, d)...)
		f.addRemedies(actionRemedy("Leave it stopped", "stop", path))
	}).addSubject(path)
}

func resetRemedy(path string) view.Remedy {
	return actionRemedy("Once it is fixed, dismiss this problem", "reset", path)
}
