package problems

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

// This file finds trees and children that on_exhausted starts again after a delay. The waits and the
// short runs between them are one problem with one id, so that it is notified only once.

// maxRetryGap is how long after its last crash or retry a worker can still belong to a series of retries.
// It leaves time for a start that times out.
const maxRetryGap = 3 * time.Minute

// retryAfter returns the first delay of a child's on_exhausted, or 0 if the child is not retried.
func (w *treeWalk) retryAfter(c core.Inspected) time.Duration {
	switch spec := c.Spec(); {
	case c.Path() == w.name:
		return w.t.Spec().RetryAfter
	case spec.OnExhausted != nil:
		return spec.OnExhausted.RetryAfter
	}
	return 0
}

// checkSupervisorRetry reports a tree or a supervisor that has given up and is retried, until the worker
// that caused this has recovered. It returns nil for other supervisors.
func (w *treeWalk) checkSupervisorRetry(c core.Inspected, in supervisorScope) *finding {
	if w.retryAfter(c) == 0 {
		return nil
	}
	path, verdicts := c.Path(), []tree.Verdict{tree.VerdictRestart}
	at, waits := time.Duration(0), false
	if path == w.name {
		verdicts = []tree.Verdict{tree.VerdictFail, tree.VerdictShutdown}
		at, waits = w.t.RetryAt()
	}
	d := w.lastDecision(c, verdicts...)
	culprit, crash, known := w.findCulprit(d)
	if !waits && (c.Phase() != "" || !known || !w.isStillFailing(culprit, d, in)) {
		return nil
	}
	since := w.firstRetryTime(c, func(earlier tree.Decision) bool { return earlier.Verdict == d.Verdict })
	return w.addFinding(view.Retry, path, view.Act, since, func(f *finding) {
		f.Path, f.Cause = path, d.InWords().Sentence
		switch {
		case waits:
			f.Headline = path + " has stopped, and starts again after " + view.Span(at-d.Time)
			f.addRemedies(actionRemedy("Start "+path+" now", "start", path))
		case w.now < d.Time+d.Delay && !culprit.Spawned():
			f.Headline = path + " has stopped, and starts again after " + view.Span(d.Delay)
			f.addRemedies(actionRemedy("Start "+path+" now", "restart", path))
		default:
			f.Headline = path + " was started again after it gave up, and has not recovered yet"
		}
		if known {
			f.Culprit, f.Node, f.Cause = culprit.Path(), culprit.Node(), crash.InWords().Sentence
			f.addRemedies(crashRemedies(f.Culprit, crash)...)
			w.offerRollbackForCrashes(culprit, f, since)
			w.addMemoryAdvice(f, crash)
		}
	})
}

// checkWorkerRetry returns the finding for a worker that is retried, by its own on_exhausted or by the
// on_exhausted of a supervisor above it. It returns nil for other workers.
func (w *treeWalk) checkWorkerRetry(c core.Inspected, in supervisorScope) *finding {
	path, delay := c.Path(), w.retryAfter(c)
	if in.retry != nil && (in.retry.Culprit == path || c.Phase() != tree.PhaseRunning) {
		return in.retry
	}
	if delay == 0 || !w.mayHaveCrashed(c) {
		return nil
	}
	var d tree.Decision
	for _, earlier := range w.decisionHistory(c) {
		if isRetry(earlier, delay) {
			d = earlier
		}
	}
	if d.Verdict == "" || !w.isStillFailing(c, d, in) {
		return nil
	}
	if f := w.failedChanges[path]; f != nil {
		return f
	}
	since := w.firstRetryTime(c, func(earlier tree.Decision) bool { return isRetry(earlier, delay) })
	return w.addFinding(view.Retry, c.Pool(), view.Watch, since, func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Cause = c.Pool(), path, d.Node, d.InWords().Sentence
		f.singular = "has reached its restart limit, and is retried after " + view.Span(d.Delay)
		f.plural = "have reached their restart limit, and are retried after " + view.Span(d.Delay)
		f.addRemedies(crashRemedies(path, d)...)
		w.offerRollbackForCrashes(c, f, since)
		f.addRemedies(actionRemedy("Try again now", "restart", path))
		w.addMemoryAdvice(f, d)
		w.blameUsedChild(c, f)
		w.partialOutages = append(w.partialOutages, f)
	}).addSubject(path)
}

// firstRetryTime returns when a child's latest series of retries began. gaveUp selects the decisions that
// lead to a retry.
func (w *treeWalk) firstRetryTime(c core.Inspected, gaveUp func(tree.Decision) bool) (first time.Duration) {
	var seriesEnds time.Duration
	for _, d := range w.decisionHistory(c) {
		if !gaveUp(d) {
			continue
		}
		if d.FirstTime() > seriesEnds {
			first = d.FirstTime()
		}
		seriesEnds = d.Time + max(d.Delay, w.retryAfter(c)) + maxRetryGap
	}
	return first
}

// isRetry reports whether d restarts a worker that has reached its restart limit. retryAfter is the
// worker's first delay.
func isRetry(d tree.Decision, retryAfter time.Duration) bool {
	counted := d.After.Used > d.Before.Used
	waitsAtLimit := d.Delay > 0 && (d.Before.Spent() || d.Delay >= retryAfter)
	// After a failed retry, the restart window may be empty, and the delay may be shorter than retryAfter.
	followsRetry := strings.Contains(d.Sentence, string(message.New("exhausted.early"))) || strings.Contains(d.Sentence, string(message.New("exhausted.again")))
	return isCrash(d) && d.Verdict != tree.VerdictEscalate && !counted && (waitsAtLimit || followsRetry)
}

// isStillFailing reports whether a worker has not recovered since the decision gaveUp, which was about
// the worker or about a supervisor above it.
func (w *treeWalk) isStillFailing(c core.Inspected, gaveUp tree.Decision, in supervisorScope) bool {
	budget, running := c.Budget(w.now), c.Phase() == tree.PhaseRunning
	stable := stableRunTime(budget)
	if !c.Wanted() || c.Phase() == tree.PhaseFailed || c.Phase() == tree.PhasePaused || running && w.now-c.Since() >= stable {
		return false
	}
	if !isStartedAfterFailure(c) && c.StartReason() != tree.CauseGroup {
		return false
	}
	retried, crashed, reset := gaveUp.Time+gaveUp.Delay, gaveUp, in.reset
	for _, d := range w.decisionHistory(c) {
		switch {
		case d.Index < gaveUp.Index:
		case d.Verdict == tree.VerdictReset:
			reset = max(reset, d.Time)
		case isFreshStart(&d) && d.Index > gaveUp.Index:
			return false
		case d.Cause.Kind == tree.CauseRetry:
			retried = d.Time
		case isCrash(d):
			crashed = d
		}
	}
	if running && reset >= crashed.Time {
		return false
	}
	// A worker that is on its way to the next retry reaches its restart limit within one period.
	return crashed.Time <= retried+budget.Period+stable && w.now <= max(retried, crashed.Time+crashed.Delay)+maxRetryGap
}

// stableRunTime returns how long a worker must run to count as recovered. A worker whose runs are all
// that long does not reach its restart limit. With the default limit, the result is 12 s.
func stableRunTime(b tree.Budget) time.Duration {
	return min(max(b.Period/time.Duration(max(b.Max, 1)), shortRun), waitTolerance)
}

// escalateFullOutages makes each finding in partialOutages critical if no other instance of its child
// serves.
func (w *treeWalk) escalateFullOutages() {
	for _, f := range w.partialOutages {
		if !w.hasServingInstance(f.Path, f.Affects) {
			f.raiseSeverity(view.Act)
		}
	}
}

// hasServingInstance reports whether a worker at or below path is running and ready, apart from the
// workers in except.
func (w *treeWalk) hasServingInstance(path string, except []string) bool {
	except = slices.Sorted(slices.Values(except))
	all, _ := w.t.Find(path)
	for c := range all.All() {
		_, unready := w.whyNotServing(c)
		_, excepted := slices.BinarySearch(except, c.Path())
		if c.Worker() && c.Phase() == tree.PhaseRunning && !unready && !excepted {
			return true
		}
	}
	return false
}

// checkFailedStarts reports a worker whose last start has timed out, and that has not come up since.
// Such attempts are too slow for a crash loop, and often too slow to reach the restart limit. It returns
// nil for other workers.
func (w *treeWalk) checkFailedStarts(c core.Inspected, crash tree.Decision) *finding {
	if c.Phase() == tree.PhaseRunning {
		return nil
	}
	var up, began, firstFailure time.Duration
	for _, d := range w.decisionHistory(c) {
		switch {
		case d.Verdict == tree.VerdictUp:
			up, firstFailure = d.Time, 0
		case d.Stamp == crash.Stamp && d.Count > 1:
			began = max(began, d.First)
		case d.Time < crash.Time && (d.Verdict == tree.VerdictStart || d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictMove):
			began = max(began, d.Time)
		}
		if firstFailure == 0 && isCrash(d) {
			firstFailure = max(up, d.FirstTime())
		}
	}
	if up >= began || crash.Time-began <= shortRun {
		return nil
	}
	return w.addFinding(view.StartFailing, c.Pool(), view.Watch, firstFailure, func(f *finding) {
		f.Path, f.Culprit, f.Node, f.Cause = c.Pool(), c.Path(), crash.Node, crash.InWords().Sentence
		f.singular, f.plural = "fails to start", "fail to start"
		f.addRemedies(crashRemedies(c.Path(), crash)...)
		w.offerRollbackForCrashes(c, f, firstFailure)
		f.addRemedies(actionRemedy("Stop it until it is fixed", "stop", c.Path()))
		w.blameUsedChild(c, f)
		w.partialOutages = append(w.partialOutages, f)
	}).addSubject(c.Path())
}
