package problems

import (
	"cmp"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds workers that do not become ready, and children of which no instance is ready.

const (
	// readyTolerance is how long a program may need to become ready, unless its startup check allows more.
	readyTolerance = 15 * time.Second
	// outageTolerance is how long all instances of a child may fail their readiness check before the problem is critical.
	outageTolerance = 10 * time.Second
)

// checkNotReadyYet reports a worker whose process has been running for long, but has never been ready. It returns nil
// for other workers.
func (w *treeWalk) checkNotReadyYet(c groupMember) *finding {
	p, path := c.Spec().Program, c.Path()
	if c.Phase() != tree.PhaseStarting || !c.Spawned() || p.Readiness == nil && p.Probe == nil || w.now-c.Since() < readyTolerance {
		return nil
	}
	reason, waited := w.childReports[path].WhyNeverReady(), w.timeSinceOrder(c)
	cause, allowed := "the readiness check of "+path+" fails: "+reason, readyTolerance
	if reason == "" { // the readiness check begins after the hooks and the startup check
		cause, allowed = path+" has not passed its health checks yet", max(allowed, startTime(p))
	}
	if waited < allowed || reason == "" && w.lateBy(c) > 0 {
		return nil
	}
	if f := w.failedChanges[path]; f != nil {
		return f
	}
	if deadline, ok := w.t.ReadyDeadline(c.Inspected); ok {
		cause += "; the update or restart waits for it, and fails in " + view.Span(deadline-w.now)
	}
	if w.isOutOfService(c.Inspected) {
		return w.reportUnreadyStart(c.Inspected, cause, waited)
	}
	severity := w.severityByAge(w.now-w.lateBy(c), longLoop, view.Watch, view.Act)
	return w.addFinding(view.SlowStart, c.Pool(), severity, c.Since(), func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Cause = c.Pool(), path, c.Node(), cause
		f.singular, f.plural = "has started, but has not become ready", "have started, but have not become ready"
		f.addRemedies(seeLogsRemedy(path), seeWhyRemedy(path))
		w.blameUsedChild(c.Inspected, f)
	}).addSubject(path)
}

// reportUnreadyStart adds an instance that has never been ready to the finding about its child, of which no instance
// serves. A program may need time to warm up, so the problem is critical only after waitTolerance, or if a child that
// the program uses is down.
func (w *treeWalk) reportUnreadyStart(c core.Inspected, cause string, waited time.Duration) *finding {
	f := w.addFinding(view.NotReady, c.Pool(), view.Watch, c.Since(), func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Headline, f.Cause = c.Pool(), c.Path(), c.Node(), describeOutage(c), cause
		f.addRemedies(seeLogsRemedy(c.Path()))
		w.blameUsedChild(c, f)
	})
	if f.Severity != view.Act && (waited >= waitTolerance || w.findDownUsedChild(c) != "") {
		f.raiseSeverity(w.severityByAge(w.lastReadyTimeInPool(c.Pool()), outageTolerance, view.Watch, view.Act))
	}
	return f.addSubject(c.Path())
}

// isOutOfService reports whether c is an instance of a child of which no instance serves.
func (w *treeWalk) isOutOfService(c core.Inspected) bool {
	return c.Pool() != c.Path() && !w.serves(c.Pool())
}

// describeOutage returns the headline for the instance c, if no instance of its child is ready.
func describeOutage(c core.Inspected) string {
	headline := "no instance of " + c.Pool() + " is ready"
	if len(c.Spec().Program.Ports) > 0 {
		headline += ", so it serves no requests"
	}
	return headline
}

// serves reports whether a worker at or below path is ready, on a node that can be reached.
func (w *treeWalk) serves(path string) bool {
	serves, known := w.serving[path]
	if known {
		return serves
	}
	if top, ok := w.v.Tree(tree.TreeName(path)).Find(path); ok {
		for c := range top.All() {
			_, unready := w.whyNotServing(c)
			serves = serves || c.Worker() && c.Phase() == tree.PhaseRunning && !unready && w.absent[c.Node()] == nil
		}
	}
	w.serving[path] = serves
	return serves
}

// findDownUsedChild returns the path of a child that the worker c uses and that does not serve, or "".
func (w *treeWalk) findDownUsedChild(c core.Inspected) string {
	for _, use := range c.Spec().Program.Used() {
		a := w.v.Address(use)
		if a != nil && naming.IsVisible(w.r.Tree, a.Path) && !paths.IsWithin(a.Path, c.Pool()) && !w.serves(a.Path) {
			return a.Path
		}
	}
	return ""
}

// findDownPredecessor returns the path of a server that the worker c starts after, directly or not, and that does not serve,
// or "". A Compose service declares what it uses only in this way.
func (w *treeWalk) findDownPredecessor(c core.Inspected) string {
	seen := make(map[string]bool)
	for queue := []core.Inspected{c}; len(queue) > 0; queue = queue[1:] {
		for _, on := range queue[0].Spec().StartsAfter {
			sibling, found := w.t.Find(path.Join(path.Dir(c.Pool()), on.ID))
			if !found || seen[on.ID] {
				continue
			}
			isServer := !w.t.MustFinish(sibling.Path()) && sibling.Phase() != tree.PhaseFinished
			if isServer && !w.serves(sibling.Path()) {
				return sibling.Path()
			}
			seen[on.ID], queue = true, append(queue, sibling)
		}
	}
	return ""
}

// blameUsedChild changes a finding about the worker c if a child that c uses or starts after is down. The finding then names that
// child, and no longer advises to restart or stop c, which cannot help.
func (w *treeWalk) blameUsedChild(c core.Inspected, f *finding) {
	used := cmp.Or(w.findDownUsedChild(c), w.findDownPredecessor(c))
	f.downUsedChild = used
	if used == "" {
		return
	}
	f.Cause = textutil.JoinClauses("it uses "+used+", which is down", f.Cause)
	others := slices.DeleteFunc(f.Remedies, func(r view.Remedy) bool { return r.Action == "restart" || r.Action == "stop" })
	f.Remedies = append([]view.Remedy{commandRemedy("Fix "+used+" first: see why it is down", "why", used)}, others...)
}
