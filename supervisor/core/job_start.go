package core

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file creates the runs of a job. The tree does not parse schedules: the leader says which time is
// due and which time is next (tree.JobTick).

// maxSpans limits Timer.Handled. Each jump of a clock and each outage begins another span.
const maxSpans = 8

// onJobTick does one of three things: it sets the timer, stops a run that has timed out, or starts a
// queued run.
func (sv *supervision) onJobTick(in tree.JobTick) error {
	switch n := sv.nodes.byPath[in.Path]; {
	case n == nil || n.job == nil:
		return tree.ErrStale
	case in.Now != 0:
		return sv.setTimer(n, in)
	case n.hasRunTimedOut(sv.at.Time):
		sv.stopRun(n, tree.RunTimedOut, tree.Cause{Kind: tree.CauseSchedule, Detail: string(newMessage("job.timeout", durationText(n.spec.Job.Timeout)))})
	case n.mayStartQueuedRun():
		run := n.job.Queue[0]
		n.job.Queue = n.job.Queue[1:]
		sv.startRun(n, run, causeOfRun(run))
	default:
		return tree.ErrStale
	}
	return nil
}

func (n *node) hasRunTimedOut(now time.Duration) bool {
	limit := n.spec.Job.Timeout
	return limit > 0 && n.life.isActive() && n.life.Spawned && now >= n.job.Attempt.Since+limit
}

func (n *node) mayStartQueuedRun() bool {
	return len(n.job.Queue) > 0 && n.life.Phase == tree.PhaseScheduled && n.effectivePause() == nil
}

// setTimer stores the next due time, and handles the time that is due now, if there is one.
func (sv *supervision) setTimer(n *node, in tree.JobTick) error {
	was := n.job.Timer
	if in.Version != was.Version || in.Due != 0 && (!(Job{n}).Active() || was.Generation != sv.at.Generation) {
		return tree.ErrStale
	}
	n.job.Timer = tree.Timer{
		Version: sv.epoch, SetAt: in.Now, Generation: sv.at.Generation, Next: in.Next, Last: in.Due, Handled: was.Handled, Problem: in.Problem,
	}
	sv.changes.markChanged(n)
	if in.Due == 0 {
		// After a restore, nobody knows whether the runs that waited in the snapshot have taken place.
		sv.cancelUnstartedRuns(n, newMessage("job.restored"), func(run tree.JobRun) bool { return run.Generation != sv.at.Generation })
		return nil
	}
	handled := tree.Span{From: in.Due, To: in.Due}
	if in.Due == was.Next {
		handled.From = cmp.Or(was.Last, in.Due)
	}
	n.job.Timer.Handled = addSpan(was.Handled, handled)
	sv.onJobDue(n, in)
	return nil
}

// clearTimer resets the timer, so that the leader computes the next due time from the current time.
func (env *stepEnv) clearTimer(j *jobState) {
	j.Timer = tree.Timer{Version: env.epoch, Handled: j.Timer.Handled}
}

// addSpan adds a span to a sorted list. If the list gets too long, the two closest spans are merged.
// That may skip a run if a clock goes back to the time between them, but never starts a run twice.
func addSpan(spans []tree.Span, add tree.Span) []tree.Span {
	spans = append(spans, add)
	slices.SortStableFunc(spans, func(a, b tree.Span) int { return cmp.Compare(a.From, b.From) })
	gap := func(i int) tree.WallTime { return spans[i+1].From - spans[i].To }
	for len(spans) > 1 {
		closest := 0
		for i := range len(spans) - 1 {
			if gap(i) < gap(closest) {
				closest = i
			}
		}
		if gap(closest) > 0 && len(spans) <= maxSpans {
			break
		}
		spans[closest].To = max(spans[closest].To, spans[closest+1].To)
		spans = slices.Delete(spans, closest+1, closest+2)
	}
	return spans
}

// onJobDue creates the run for a due time, unless the settings missed or overlap forbid it.
func (sv *supervision) onJobDue(n *node, in tree.JobTick) {
	run := tree.JobRun{Due: in.Due}
	cause := causeOfRun(run)
	switch full := n.describeOverlapRefusal(); {
	case in.Late && n.spec.Job.Missed == tree.MissedSkip:
		sv.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("job.skips", newMessage("job.missed")))
	case full != "":
		n.job.Skipped++
		if n.life.mayHaveProcess() {
			n.job.Attempt.SkippedDue, n.job.Attempt.SkippedAt = in.Due, sv.at.Time
		}
		sv.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("job.skips", full))
	case in.Late:
		cause.Detail = string(newMessage("job.late", text(cause.Detail)))
		fallthrough
	default:
		sv.addRun(n, run, cause)
	}
}

// makeUpWithin is how long after a skipped due time the cluster may learn that the run which caused the
// skip was lost. It is longer than declaring a node lost takes in any profile.
const makeUpWithin = 2 * time.Minute

// makeUpSkippedRun queues a run for a due time that was skipped because of an attempt that has turned out
// to be lost with its node. That attempt was probably dead already, so the due time counts as missed.
func (sv *supervision) makeUpSkippedRun(n *node, lost attempt) {
	j := n.job
	if lost.SkippedDue == 0 || sv.at.Time-lost.SkippedAt > makeUpWithin || n.spec.Job.Missed != tree.MissedRunOnce {
		return
	}
	if j.Run != nil || len(j.Queue) > 0 || !n.life.isOnSchedule() { // a retry or a queued run does the work
		return
	}
	j.Runs++
	run := tree.JobRun{Number: j.Runs, Status: tree.RunQueued, Due: lost.SkippedDue, Generation: sv.at.Generation}
	j.Queue = append(j.Queue, run)
	sv.journal.recordDecision(n, tree.VerdictWait, causeOfRun(run), newMessage("job.makes-up", numberText(run.Number)))
}

// onRunJob creates a run on request.
func (sv *supervision) onRunJob(in tree.RunJob) error {
	n, err := sv.nodes.findStartable(in.Path)
	switch args := strings.Join(in.Args, " "); {
	case err != nil:
		return err
	case n.job == nil:
		return refusalError("job.none", text(n.path))
	case !n.life.isOnSchedule():
		return refusalError("job.off", text(n.path))
	case len(in.Args) > 0 && n.spec.Program.Func != "":
		return refusalError("job.args.func", text(n.path))
	case len(args) >= tree.MaxArgs || strings.ContainsRune(args, 0):
		return refusalError("job.args", numberText(tree.MaxArgs))
	case n.describeOverlapRefusal() != "":
		return refusalError("job.busy", text(n.path), n.describeOverlapRefusal())
	}
	run := tree.JobRun{Args: in.Args, By: in.By, Request: in.Request}
	sv.addRun(n, run, causeOfRun(run))
	return nil
}

// describeOverlapRefusal explains why the setting overlap allows no further run now. It returns "" if
// another run is allowed.
func (n *node) describeOverlapRefusal() text {
	switch j, overlap := n.job, n.spec.Job.Overlap; {
	case n.makesWayForNewRun():
	case overlap == tree.OverlapSkip && (j.Run != nil || len(j.Queue) > 0):
		return newMessage("job.overlap", numberText(j.Runs))
	case overlap == tree.OverlapQueue && len(j.Queue) >= tree.MaxQueued:
		return newMessage("job.full", numberText(tree.MaxQueued))
	}
	return ""
}

// addRun starts a new run, or queues it behind the other runs.
func (sv *supervision) addRun(n *node, run tree.JobRun, cause tree.Cause) {
	j := n.job
	j.Runs++
	run.Number, run.Status, run.Generation = j.Runs, tree.RunQueued, sv.at.Generation
	if n.life.Phase == tree.PhaseScheduled && len(j.Queue) == 0 {
		sv.startRun(n, run, cause)
		return
	}
	sv.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("job.queued", numberText(run.Number)))
	if n.spec.Job.Overlap == tree.OverlapReplace {
		replaced := newMessage("job.replaced", numberText(run.Number))
		n.cancelQueuedRuns(&sv.stepEnv, replaced, func(tree.JobRun) bool { return true })
		if j.Run != nil && j.Attempt.Result != tree.RunCancelled {
			sv.stopRun(n, tree.RunCancelled, tree.Cause{Kind: tree.CauseSchedule, Detail: string(replaced)})
		}
	}
	j.Queue = append(j.Queue, run)
}

// startRun starts the first attempt of a run.
func (sv *supervision) startRun(n *node, run tree.JobRun, cause tree.Cause) {
	n.job.Run, n.life.Restarts, n.life.Moves = &run, 0, 0
	sv.startNextLife(n, startOptions{reason: string(cause.Kind)})
	sv.journal.recordDecision(n, tree.VerdictStart, cause, newMessage("job.starts", numberText(run.Number)))
}

func causeOfRun(run tree.JobRun) tree.Cause {
	if run.Due == 0 {
		return operatorCause(run.By)
	}
	return tree.Cause{Kind: tree.CauseSchedule, Detail: string(newMessage("job.due", text(run.Due.Time().Format(time.DateTime))))}
}

// KeepHandled copies the due times and run numbers that present has already used into t, a tree from a
// snapshot that replaces present. So none of them is used twice.
func (t *Tree) KeepHandled(present *Tree) {
	for _, p := range present.nodes.jobs {
		if n := t.nodes.byPath[p.path]; n != nil && n.job != nil {
			t.changes.invalidateDigest(n)
			n.job.Runs = max(n.job.Runs, p.job.Runs)
			for _, s := range p.job.Timer.Handled {
				n.job.Timer.Handled = addSpan(n.job.Timer.Handled, s)
			}
		}
	}
}
