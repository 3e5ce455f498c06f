package view

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// This file is about children that crash and are started again.

const (
	// A crash loop is loopCrashes or more in a row, each within shortRun of its start.
	loopCrashes = 3
	shortRun    = 10 * time.Second
	longLoop    = 5 * time.Minute
	// A child flaps if it has crashed at least every flapRun, for longFlap.
	flapRun  = 5 * time.Minute
	longFlap = 10 * time.Minute

	lowBudget = 60 // per cent used
)

// series is a number of crashes in a row.
type series struct {
	n           int
	first, last time.Duration
}

func (s series) span() time.Duration { return s.last - s.first }

func (s series) String() string {
	if s.n == 1 {
		return "once"
	}
	return number(s.n) + " times in " + Span(max(time.Second, s.span()))
}

func (s *series) add(d *tree.Decision) {
	if s.n == 0 {
		s.first, s.last = d.Time, d.Time
	}
	s.n, s.first = s.n+d.Times(), min(s.first, d.FirstTime())
}

// crashRecord is what a worker's history says of its crashes since an operator last saw to it.
type crashRecord struct {
	newest     tree.Decision
	loop, flap series
	oom, spent series // those that are recent
}

func isCrash(d tree.Decision) bool {
	switch d.Cause.Kind {
	case tree.CauseCrash, tree.CauseExit, tree.CauseOOM, tree.CauseFatal, tree.CauseAutonomy:
		return d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictMove || d.Verdict == tree.VerdictEscalate
	}
	return false
}

// isFreshStart reports whether the crashes before a decision are of no interest any more.
func isFreshStart(d *tree.Decision) bool {
	switch d.Cause.Kind {
	case tree.CauseOperator, tree.CauseUpdate, tree.CauseRevert:
		return d.Verdict == tree.VerdictStart || d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictReset
	}
	return false
}

func (w *walk) crashesOf(c supervisor.Inspected, in scope) (r crashRecord) {
	ds, from := w.decisions(c), in.reset
	for i := range ds {
		if isFreshStart(&ds[i]) {
			from = max(from, ds[i].Time)
		}
	}
	if ds = slices.DeleteFunc(ds, func(d tree.Decision) bool { return !isCrash(d) || d.Time < from }); len(ds) == 0 {
		return r
	}
	slices.Reverse(ds)
	for i := range ds {
		d := &ds[i]
		if d.FirstTime() < from { // it is folded with some from before
			d.Count, d.First = 0, 0
		}
		if d.Verdict == tree.VerdictEscalate {
			d.Delay = in.backoff
		}
		recent := w.now-d.Time-d.Delay < recently
		if recent && d.Cause.Kind == tree.CauseOOM {
			r.oom.add(d)
		}
		if recent && (d.Verdict == tree.VerdictEscalate || d.Before.Spent() && d.Delay > 0) {
			r.spent.add(d)
		}
	}
	r.newest, r.loop, r.flap = ds[0], inARow(ds, shortRun), inARow(ds, flapRun)
	if exact, whole := charged(c, r.newest); exact.n > r.loop.n || whole && r.spent.n+r.oom.n == 0 {
		r.loop = exact
	}
	return r
}

// inARow returns the newest crashes between which no run was longer than run. Of folded ones only the
// average is known.
func inARow(newestFirst []tree.Decision, run time.Duration) (s series) {
	var allowed time.Duration
	var all series
	for i := range newestFirst {
		d := &newestFirst[i]
		if i > 0 && all.first-d.Time > run+d.Delay {
			break
		}
		all.add(d)
		if allowed += time.Duration(d.Times()) * (run + d.Delay); all.span() <= allowed-run {
			s = all
		}
	}
	return s
}

// charged is inARow by the restart window, which has exact times. whole: the window shows how it began.
func charged(c supervisor.Inspected, newest tree.Decision) (s series, whole bool) {
	gap := shortRun + newest.Delay
	s.first, s.last = newest.Time, newest.Time
	for _, at := range slices.Backward(c.Charges()) {
		if s.first-at > gap {
			return s, true
		}
		s.n, s.first = s.n+1, min(s.first, at)
	}
	return s, s.n > 0 && s.span()+gap < newest.Before.Period
}

// mayHaveCrashed spares most children a look at their history.
func (w *walk) mayHaveCrashed(c supervisor.Inspected) bool {
	if charges := c.Charges(); len(charges) > 0 && (w.now-charges[len(charges)-1] < recently || isLow(c.Budget(w.now))) {
		return true
	}
	switch c.StartReason() {
	case tree.CauseCrash, tree.CauseOOM, tree.CauseEscalation, tree.CauseRetry, "move":
		return c.Phase() != tree.PhaseRunning || w.now-c.Since() < recently
	}
	return false
}

func isLow(b tree.Budget) bool { return b.Used > 0 && b.Used*100 >= b.Max*lowBudget }

// crashes lists a worker under the worst that can be said of its crashes; nil if there is nothing to say.
func (w *walk) crashes(c supervisor.Inspected, in scope) *finding {
	if !w.mayHaveCrashed(c) || c.Spec().Job != nil {
		return nil
	}
	r, path := w.crashesOf(c, in), c.Path()
	if r.newest.Verdict == "" {
		return nil
	}
	v := r.judge(w.now, c.Budget(w.now))
	switch {
	case v.kind == "":
		return nil
	case w.halted != nil && w.halted.Culprit == path:
		return w.halted
	case c.Phase() == tree.PhaseRunning && c.Pool() == path && w.crowdedOut(v.severity):
		return nil
	}
	return w.find(v.kind, c.Pool(), v.severity, v.of.first, func(f *finding) {
		d, budget := r.newest.InWords(), c.Budget(w.now)
		f.Path, f.Culprit, f.Node, f.Budget, f.does, f.do = c.Pool(), path, d.Node, &budget, v.does, v.do
		if f.Cause = d.Sentence; v.of.n > 1 {
			f.Cause = fmt.Sprintf("%v; last: %s", v.of, d.Sentence)
		}
		if v.kind == OutOfMemory {
			f.advise(editTree("Give it more memory", w.name))
		}
		if f.advise(seeLogs(path)); v.kind == CrashLoop {
			f.advise(offer("Stop it until it is mended", "stop", path))
		} else if v.severity != Note {
			f.advise(dismiss(f.Path))
		}
	}).has(path)
}

type crashVerdict struct {
	kind     Kind
	severity Severity
	of       series
	does, do string
}

func (r *crashRecord) judge(now time.Duration, budget tree.Budget) crashVerdict {
	quiet, last := now-r.newest.Time-r.newest.Delay, series{1, r.newest.Time, r.newest.Time}
	loops, severity := r.loop.n >= loopCrashes && quiet <= shortRun, Watch
	if loops && r.loop.span() >= longLoop {
		severity = Act
	}
	switch {
	case r.oom.n > 0 && r.newest.Cause.Kind == tree.CauseOOM:
		return crashVerdict{OutOfMemory, severity, r.oom, "runs out of memory", "run out of memory"}
	case loops:
		return crashVerdict{CrashLoop, severity, r.loop, "crashes soon after each start", "crash soon after each start"}
	case r.spent.n > 0:
		return crashVerdict{BudgetSpent, Watch, r.spent, "has spent its restart budget", "have spent their restart budget"}
	case r.flap.span() >= longFlap && quiet <= flapRun:
		return crashVerdict{Flapping, Watch, r.flap, "keeps crashing, within its budget", "keep crashing, within their budget"}
	case isLow(budget):
		return crashVerdict{BudgetLow, Watch, last, "has used most of its restart budget", "have used most of their restart budget"}
	case quiet <= shortRun:
		return crashVerdict{Restarted, Note, last, "has just ended, and is restarted", "have just ended, and are restarted"}
	}
	return crashVerdict{}
}

// supervisorBudget lists a supervisor whose own window fills, although nothing is wrong below it now.
func (w *walk) supervisorBudget(c supervisor.Inspected) {
	if !isLow(c.Budget(w.now)) {
		return
	}
	budget, d := c.Budget(w.now), w.last(c, tree.VerdictRestart)
	if d.Verdict == "" || w.now-d.Time > budget.Period { // it shares the window of a sibling
		return
	}
	w.find(BudgetLow, c.Path(), Watch, d.Time, func(f *finding) {
		f.Path, f.Headline, f.Cause, f.Budget = c.Path(), c.Path()+" has used most of its restart budget", d.InWords().Sentence, &budget
		f.advise(seeWhy(f.Path), dismiss(f.Path))
	})
}
