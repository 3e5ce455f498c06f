package supervisor

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file creates the runs of a job. The tree reads no schedule: the leader says which time has
// come and which is next (tree.JobTick).

// maxSpans limits Timer.Handled. Each jump of a clock and each outage begins another span.
const maxSpans = 8

// onJobTick does one thing that time has brought about.
func (t *Tree) onJobTick(in tree.JobTick) error {
	switch n := t.byPath[in.Path]; {
	case n == nil || n.job == nil:
		return tree.ErrStale
	case in.Now != 0:
		return t.setTimer(n, in)
	case n.timedOut(t.at.Time):
		t.stopRun(n, tree.RunTimedOut, tree.Cause{Kind: tree.CauseSchedule, Detail: string(say("job.timeout", span(n.spec.Job.Timeout)))})
	case n.mayDequeue():
		run := n.job.Queue[0]
		n.job.Queue = n.job.Queue[1:]
		t.launch(n, run, causeOf(run))
	default:
		return tree.ErrStale
	}
	return nil
}

func (n *node) timedOut(now time.Duration) bool {
	limit := n.spec.Job.Timeout
	return limit > 0 && n.life.lasts() && n.life.Spawned && now >= n.job.Attempt.Since+limit
}

func (n *node) mayDequeue() bool {
	return len(n.job.Queue) > 0 && n.life.Phase == tree.PhaseScheduled && n.paused() == nil
}

// setTimer takes the next due time, and handles the one that has come.
func (t *Tree) setTimer(n *node, in tree.JobTick) error {
	was := n.job.Timer
	if in.Version != was.Version || in.Due != 0 && (!(Job{n}).Active() || was.Generation != t.at.Generation) {
		return tree.ErrStale
	}
	n.job.Timer = tree.Timer{
		Version: t.epoch, SetAt: in.Now, Generation: t.at.Generation, Next: in.Next, Last: in.Due, Handled: was.Handled, Problem: in.Problem,
	}
	t.touch(n)
	if in.Due == 0 {
		// After a restore, nobody knows whether the runs that waited in the snapshot have taken place.
		t.dropUnstarted(n, say("job.restored"), func(run tree.JobRun) bool { return run.Generation != t.at.Generation })
		return nil
	}
	handled := tree.Span{From: in.Due, To: in.Due}
	if in.Due == was.Next {
		handled.From = cmp.Or(was.Last, in.Due)
	}
	n.job.Timer.Handled = withSpan(was.Handled, handled)
	t.onDue(n, in)
	return nil
}

// clearTimer makes the leader count from now.
func (t *Tree) clearTimer(j *jobState) {
	j.Timer = tree.Timer{Version: t.epoch, Handled: j.Timer.Handled}
}

// withSpan adds a span to others. If they are too many, the closest two become one: that may cost a
// run if a clock goes back to the time between them, but never doubles one.
func withSpan(spans []tree.Span, add tree.Span) []tree.Span {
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

// onDue creates the run of a due time, unless missed or overlap say otherwise.
func (t *Tree) onDue(n *node, in tree.JobTick) {
	run := tree.JobRun{Due: in.Due}
	cause := causeOf(run)
	switch full := n.noRoom(); {
	case in.Late && n.spec.Job.Missed == tree.MissedSkip:
		t.decide(n, tree.VerdictWait, cause, say("job.skips", say("job.missed")))
	case full != "":
		n.job.Skipped++
		t.decide(n, tree.VerdictWait, cause, say("job.skips", full))
	case in.Late:
		cause.Detail = string(say("job.late", text(cause.Detail)))
		fallthrough
	default:
		t.addRun(n, run, cause)
	}
}

// onRunJob creates a run on request.
func (t *Tree) onRunJob(in tree.RunJob) error {
	n, err := t.startable(in.Path)
	switch args := strings.Join(in.Args, " "); {
	case err != nil:
		return err
	case n.job == nil:
		return refuse("job.none", text(n.path))
	case !n.life.onSchedule():
		return refuse("job.off", text(n.path))
	case len(in.Args) > 0 && n.spec.Program.Func != "":
		return refuse("job.args.func", text(n.path))
	case len(args) >= tree.MaxArgs || strings.ContainsRune(args, 0):
		return refuse("job.args", num(tree.MaxArgs))
	case n.noRoom() != "":
		return refuse("job.busy", text(n.path), n.noRoom())
	}
	run := tree.JobRun{Args: in.Args, By: in.By, Request: in.Request}
	t.addRun(n, run, causeOf(run))
	return nil
}

// noRoom says why overlap allows no other run now; empty if it does.
func (n *node) noRoom() text {
	switch j, overlap := n.job, n.spec.Job.Overlap; {
	case overlap == tree.OverlapSkip && (j.Run != nil || len(j.Queue) > 0):
		return say("job.overlap", num(j.Runs))
	case overlap == tree.OverlapQueue && len(j.Queue) >= tree.MaxQueued:
		return say("job.full", num(tree.MaxQueued))
	}
	return ""
}

// addRun starts a new run, or lets it wait for the others.
func (t *Tree) addRun(n *node, run tree.JobRun, cause tree.Cause) {
	j := n.job
	j.Runs++
	run.Number, run.Status, run.Generation = j.Runs, tree.RunQueued, t.at.Generation
	if n.life.Phase == tree.PhaseScheduled && len(j.Queue) == 0 {
		t.launch(n, run, cause)
		return
	}
	t.decide(n, tree.VerdictWait, cause, say("job.queued", num(run.Number)))
	if n.spec.Job.Overlap == tree.OverlapReplace {
		replaced := say("job.replaced", num(run.Number))
		t.dropQueued(n, replaced, func(tree.JobRun) bool { return true })
		if j.Run != nil && j.Attempt.Result != tree.RunCancelled {
			t.stopRun(n, tree.RunCancelled, tree.Cause{Kind: tree.CauseSchedule, Detail: string(replaced)})
		}
	}
	j.Queue = append(j.Queue, run)
}

// launch gives a run its first life.
func (t *Tree) launch(n *node, run tree.JobRun, cause tree.Cause) {
	n.job.Run, n.life.Restarts, n.life.Moves = &run, 0, 0
	t.renew(n, renewal{start: string(cause.Kind)})
	t.decide(n, tree.VerdictStart, cause, say("job.starts", num(run.Number)))
}

func causeOf(run tree.JobRun) tree.Cause {
	if run.Due == 0 {
		return askedBy(run.By)
	}
	return tree.Cause{Kind: tree.CauseSchedule, Detail: string(say("job.due", text(run.Due.Time().Format(time.DateTime))))}
}

// KeepHandled tells a tree from a snapshot which due times and numbers of runs were used up in the tree
// that it replaces.
func (t *Tree) KeepHandled(present *Tree) {
	for _, p := range present.jobs {
		if n := t.byPath[p.path]; n != nil && n.job != nil {
			t.outdate(n)
			n.job.Runs = max(n.job.Runs, p.job.Runs)
			for _, s := range p.job.Timer.Handled {
				n.job.Timer.Handled = withSpan(n.job.Timer.Handled, s)
			}
		}
	}
}
