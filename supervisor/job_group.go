package supervisor

import "github.com/selfware/selfware/tree"

// This file says what becomes of a job where other workers start, restart or move.

// startJob schedules a job, unless it is on schedule already.
func (t *Tree) startJob(n *node, cause tree.Cause) {
	if !n.life.onSchedule() {
		t.schedule(n, cause)
	}
}

// schedule lets a job wait for its time, as soon as what runs at its path has ended.
func (t *Tree) schedule(n *node, cause tree.Cause) {
	if n.born = t.epoch; !n.life.held() {
		n.life.Epoch = t.epoch
	}
	t.end(n, tree.PhaseScheduled, renewal{})
	t.decide(n, tree.VerdictWait, cause, say("job.scheduled", outside(n.spec.Job.Schedule)))
}

// restartJob stops the attempt in progress, for an operator or with a group. The run is repeated if
// its restart type says so.
func (t *Tree) restartJob(n *node, r renewal, cause tree.Cause) {
	switch l := &n.life; {
	case !l.onSchedule() || n.job.Run == nil && !l.atRest(): // the second: an Edit has just made it a job
		t.schedule(n, cause)
	case !l.lasts():
		t.rejoin(n)
	case t.mayRepeat(n):
		t.noteAttempt(n)
		l.Restarts++
		t.renew(n, r)
		t.decide(n, tree.VerdictRestart, cause, say("job.restarts", num(n.job.Run.Number), interruption(cause)))
	default:
		t.stopRun(n, tree.RunCancelled, cause)
	}
}

// displaceJobs handles the jobs among children that lost their node or must leave it, and returns the
// others. A process may finish on a node that is being drained.
func (t *Tree) displaceJobs(gone []*node, cause tree.Cause) (others []*node) {
	for _, n := range gone {
		switch l := n.life; {
		case n.job == nil:
			others = append(others, n)
		case !l.Released || !l.Spawned && l.NotBefore > t.at.Time && l.held():
			t.renew(n, renewal{start: l.Start, notBefore: l.NotBefore})
			t.decideOn(n, l.Node, tree.VerdictMove, cause, say("uprooted.moves"))
		case l.held():
			t.decide(n, tree.VerdictWait, cause, say("job.drained", num(n.job.Run.Number)))
		default:
			t.runLost(n, cause)
		}
	}
	return others
}

// updateJob notes what an Edit changes of a worker that is a job, or was one. A process of a job is left
// alone: the new program is for the next one.
func (e *edit) updateJob(n *node, c *tree.ChildSpec, home string) {
	was, j := n.spec, n.job
	n.next, n.watch, n.home = nil, nil, home
	switch {
	case c.Job == nil:
		n.job = nil
	case j == nil:
		n.job = e.t.newJob()
	case was.Job.Schedule != c.Job.Schedule || was.Job.TimeZone != c.Job.TimeZone:
		e.t.clearTimer(j)
	}
	if n.job != j || n.parent == nil {
		e.changed = append(e.changed, change{n: n, now: true})
	}
	if n.job == j && !(e.t.sameProgram(was.Program, c.Program) && samePlace(was, c)) {
		if j.inProgress() && n.life.held() && j.Attempt.Program == nil {
			j.Attempt.Program = was.Program
		}
		e.jobs = append(e.jobs, n)
	}
}

func (t *Tree) newJob() *jobState { return &jobState{Timer: tree.Timer{Version: t.epoch}} }

// reviseRuns handles the runs that have not started, of jobs with another program or placement.
// Arguments were allowed for the former program, so runs with arguments are cancelled.
func (e *edit) reviseRuns() {
	for _, n := range e.jobs {
		e.t.dropUnstarted(n, say("job.changed"), func(run tree.JobRun) bool { return len(run.Args) > 0 })
		if l := n.life; l.returning() || l.Phase == tree.PhaseStarting && !l.Released {
			e.t.renew(n, renewal{start: l.Start, notBefore: l.NotBefore}) // its node may not fit any more
		}
	}
}
