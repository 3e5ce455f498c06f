package problems

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds children that crash and are restarted.

const (
	// A crash loop is loopCrashes or more in a row, each within shortRun of its start.
	loopCrashes = 3
	shortRun    = 10 * time.Second
	longLoop    = 5 * time.Minute
	// A child flaps if it has crashed at least every flapRun, for longFlap.
	flapRun  = 5 * time.Minute
	longFlap = 10 * time.Minute

	nearRestartLimit = 60 // percent of the restart limit used
)

// crashSeries is a number of crashes in a row.
type crashSeries struct {
	n           int
	first, last time.Duration
}

func (s crashSeries) duration() time.Duration { return s.last - s.first }

func (s crashSeries) String() string {
	if s.n == 1 {
		return "once"
	}
	return textutil.Number(s.n) + " times in " + view.Span(max(time.Second, s.duration()))
}

func (s *crashSeries) addCrash(d *tree.Decision) {
	if s.n == 0 {
		s.first, s.last = d.Time, d.Time
	}
	s.n, s.first = s.n+d.Times(), min(s.first, d.FirstTime())
}

// crashRecord summarizes a worker's crashes since it was last started, restarted or reset by an operator
// or an update.
type crashRecord struct {
	newest     tree.Decision
	loop, flap crashSeries
	oom, spent crashSeries // recent crashes: out of memory, and with the restart limit reached
	// spentInOutage is true if a lost node of a child that the worker uses explains the crashes in spent,
	// and all crashes after them.
	spentInOutage bool
}

func isCrash(d tree.Decision) bool {
	switch d.Cause.Kind {
	case tree.CauseCrash, tree.CauseExit, tree.CauseOOM, tree.CauseFatal, tree.CauseAutonomy:
		return d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictMove || d.Verdict == tree.VerdictEscalate
	}
	return false
}

// isStartError reports whether a decision is about a program that could not be started at all. The state records that
// as a crash, so only the text of the node's error tells it apart.
func isStartError(d tree.Decision) bool {
	return strings.HasPrefix(d.InWords().Cause.Detail, "cannot start")
}

// crashRemedies returns the first steps after a crash of the worker at path. A program that was never started has no
// output to read.
func crashRemedies(path string, crash tree.Decision) []view.Remedy {
	if !isStartError(crash) {
		return []view.Remedy{seeLogsRemedy(path)}
	}
	return []view.Remedy{
		commandRemedy("See why it cannot start", "why", path),
		commandRemedy("If the mistake is in the tree file or its files, fix it and apply again", "apply", "FILE"),
	}
}

// isFreshStart reports whether a decision makes the crashes before it irrelevant.
func isFreshStart(d *tree.Decision) bool {
	switch d.Cause.Kind {
	case tree.CauseOperator, tree.CauseUpdate, tree.CauseRevert:
		return d.Verdict == tree.VerdictStart || d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictReset
	}
	return false
}

func (w *treeWalk) summarizeCrashes(c core.Inspected, in supervisorScope) (r crashRecord) {
	ds, from := w.decisionHistory(c), in.reset
	for i := range ds {
		if isFreshStart(&ds[i]) {
			from = max(from, ds[i].Time)
		}
	}
	ds = slices.DeleteFunc(ds, func(d tree.Decision) bool { return !isCrash(d) || d.Time < from })
	if len(ds) == 0 {
		return r
	}
	slices.Reverse(ds)
	var emptied time.Duration // when the worker last started again after it had reached its restart limit
	for i := range ds {
		d := &ds[i]
		if d.FirstTime() < from { // the decision also stands for crashes before from
			d.Count, d.First = 0, 0
		}
		if d.Verdict == tree.VerdictEscalate {
			d.Delay = in.backoff
		}
		recent := w.now-d.Time-d.Delay < recentWindow
		if recent && d.Cause.Kind == tree.CauseOOM {
			r.oom.addCrash(d)
		}
		if recent && (d.Verdict == tree.VerdictEscalate || d.Before.Spent() && d.Delay > 0) {
			r.spent.addCrash(d)
			emptied = max(emptied, d.Time+d.Delay)
		}
	}
	r.newest, r.loop, r.flap = ds[0], consecutiveCrashes(ds, shortRun), consecutiveCrashes(ds, flapRun)
	exact, whole := crashesInRestartWindow(c, r.newest)
	if exact.n > r.loop.n || whole && r.oom.n == 0 && (r.spent.n == 0 || exact.first > emptied+waitTolerance) {
		r.loop = exact
	}
	return r
}

// consecutiveCrashes returns the newest crashes between which no run was longer than maxRun. For
// repeated crashes that are stored as one decision, only the average is known.
func consecutiveCrashes(newestFirst []tree.Decision, maxRun time.Duration) (s crashSeries) {
	var allowed time.Duration
	var all crashSeries
	for i := range newestFirst {
		d := &newestFirst[i]
		if i > 0 && all.first-d.Time > maxRun+d.Delay {
			break
		}
		all.addCrash(d)
		allowed += time.Duration(d.Times()) * (maxRun + d.Delay)
		if all.duration() <= allowed-maxRun {
			s = all
		}
	}
	return s
}

// crashesInRestartWindow is like consecutiveCrashes, but uses the restart window, which has exact times.
// whole is true if the window includes the start of the series.
func crashesInRestartWindow(c core.Inspected, newest tree.Decision) (s crashSeries, whole bool) {
	gap := shortRun + newest.Delay
	s.first, s.last = newest.Time, newest.Time
	for _, at := range slices.Backward(c.Charges()) {
		if s.first-at > gap {
			return s, true
		}
		s.n, s.first = s.n+1, min(s.first, at)
	}
	return s, s.n > 0 && s.duration()+gap < newest.Before.Period
}

// mayHaveCrashed is a cheap test that avoids reading the history of most children.
func (w *treeWalk) mayHaveCrashed(c core.Inspected) bool {
	if charges := c.Charges(); len(charges) > 0 && (w.now-charges[len(charges)-1] < recentWindow || isNearRestartLimit(c.Budget(w.now))) {
		return true
	}
	return isStartedAfterFailure(c) && (c.Phase() != tree.PhaseRunning || w.now-c.Since() < recentWindow)
}

// isStartedAfterFailure reports whether a failure may be the reason for a worker's current run.
func isStartedAfterFailure(c core.Inspected) bool {
	switch c.StartReason() {
	case tree.CauseCrash, tree.CauseOOM, tree.CauseEscalation, tree.CauseRetry, "move":
		return true
	}
	return false
}

func isNearRestartLimit(b tree.Budget) bool {
	return b.Used > 0 && b.Used*100 >= b.Max*nearRestartLimit
}

// checkCrashes adds a worker to the worst finding that describes its crashes. It returns nil if there is
// nothing to report.
func (w *treeWalk) checkCrashes(c core.Inspected, in supervisorScope) *finding {
	if c.Spec().Job != nil {
		return nil
	}
	if f := w.checkWorkerRetry(c, in); f != nil || !w.mayHaveCrashed(c) {
		return f
	}
	r, path := w.summarizeCrashes(c, in), c.Path()
	if r.newest.Verdict == "" {
		return nil
	}
	quiet := w.now - r.newest.Time - r.newest.Delay
	if c.Phase() == tree.PhaseRunning && r.spent.n > 0 { // a retry can come before its delay has passed
		quiet = max(quiet, w.now-c.Since())
		r.spentInOutage = w.crashedDuringOutage(c, r.spent.first, r.newest.Time)
	}
	v := r.classify(quiet, c.Budget(w.now))
	if f := w.failedChanges[path]; f != nil && (v.kind != "" || c.Phase() != tree.PhaseRunning) {
		return f
	}
	if v.kind != view.CrashLoop && v.kind != view.OutOfMemory {
		if f := w.checkFailedStarts(c, r.newest); f != nil {
			return f
		}
	}
	switch {
	case v.kind == "":
		return nil
	case c.Phase() == tree.PhaseRunning && c.Pool() == path && w.omitIfListFull(v.severity):
		return nil
	}
	return w.addFinding(v.kind, c.Pool(), v.severity, v.of.first, func(f *finding) {
		d, budget := r.newest.InWords(), c.Budget(w.now)
		f.Path, f.Culprit, f.Node, f.Budget, f.singular, f.plural = c.Pool(), path, d.Node, &budget, v.singular, v.plural
		f.Cause = d.Sentence
		if v.of.n > 1 {
			f.Cause = fmt.Sprintf("%v; last: %s", v.of, d.Sentence)
		}
		if v.kind == view.OutOfMemory {
			w.addMemoryAdvice(f, r.newest)
		}
		if isStartError(d) && (v.kind == view.CrashLoop || v.kind == view.Restarted) {
			f.singular, f.plural = "cannot start", "cannot start"
			if c.Phase() == tree.PhaseRunning {
				f.singular, f.plural = "could not start until just now", "could not start until just now"
			}
		}
		f.addRemedies(crashRemedies(path, d)...)
		if r.flap.n > 1 {
			w.offerRollbackForCrashes(c, f, r.flap.first)
		}
		if v.kind == view.CrashLoop {
			f.addRemedies(actionRemedy("Stop it until it is fixed", "stop", path))
			w.blameUsedChild(c, f)
		} else if v.severity != view.Note {
			f.addRemedies(resetRemedy(f.Path))
		}
	}).addSubject(path)
}

type crashVerdict struct {
	kind             view.Kind
	severity         view.Severity
	of               crashSeries
	singular, plural string
}

// classify returns the worst description of the crashes. quiet is the time since the last restart.
func (r *crashRecord) classify(quiet time.Duration, budget tree.Budget) crashVerdict {
	last := crashSeries{1, r.newest.Time, r.newest.Time}
	loops, severity := r.loop.n >= loopCrashes && quiet <= shortRun, view.Watch
	if loops && r.loop.duration() >= longLoop {
		severity = view.Act
	}
	switch {
	case r.oom.n > 0 && r.newest.Cause.Kind == tree.CauseOOM:
		return crashVerdict{view.OutOfMemory, severity, r.oom, "runs out of memory", "run out of memory"}
	case loops:
		return crashVerdict{view.CrashLoop, severity, r.loop, "crashes soon after each start", "crash soon after each start"}
	case r.spent.n > 0 && !r.spentInOutage:
		return crashVerdict{view.BudgetSpent, view.Watch, r.spent, "has reached its restart limit", "have reached their restart limit"}
	case r.flap.duration() >= longFlap && quiet <= flapRun:
		return crashVerdict{view.Flapping, view.Watch, r.flap, "keeps crashing, but stays within its restart limit", "keep crashing, but stay within their restart limit"}
	case isNearRestartLimit(budget):
		return crashVerdict{view.BudgetLow, view.Watch, last, "is close to its restart limit", "are close to their restart limit"}
	case quiet <= shortRun:
		return crashVerdict{view.Restarted, view.Note, last, "has just exited, which caused a restart", "have just exited, which caused restarts"}
	}
	return crashVerdict{}
}

// checkSupervisorRestarts reports a supervisor that is near its own restart limit, although nothing is
// wrong below it now.
func (w *treeWalk) checkSupervisorRestarts(c core.Inspected) {
	if !isNearRestartLimit(c.Budget(w.now)) {
		return
	}
	budget, d := c.Budget(w.now), w.lastDecision(c, tree.VerdictRestart)
	if d.Verdict == "" || w.now-d.Time > budget.Period { // it shares the window of a sibling
		return
	}
	w.addFinding(view.BudgetLow, c.Path(), view.Watch, d.Time, func(f *finding) {
		f.Path, f.Headline, f.Cause, f.Budget = c.Path(), c.Path()+" is close to its restart limit", d.InWords().Sentence, &budget
		f.addRemedies(seeWhyRemedy(f.Path), resetRemedy(f.Path))
	})
}
