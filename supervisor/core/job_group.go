package core

import "github.com/selfware/selfware/tree"

// This file handles jobs in the situations in which other workers start, restart or move.

// startJob schedules a job, unless it is on schedule already.
func (sv *supervision) startJob(n *node, cause tree.Cause) {
	if !n.life.isOnSchedule() {
		sv.scheduleJob(n, cause)
	}
}

// scheduleJob makes a job wait for its next due time, as soon as any process at its path has ended.
func (sv *supervision) scheduleJob(n *node, cause tree.Cause) {
	n.startedIn = sv.epoch
	if !n.life.mayHaveProcess() {
		n.life.Epoch = sv.epoch
	}
	sv.stopLife(n, tree.PhaseScheduled, startOptions{})
	sv.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("job.scheduled", plainText(n.spec.Job.Schedule)))
}

// restartJob stops the attempt in progress, on an operator's request or because the job's group
// restarts. The run is retried if mayRetryRun allows it.
func (sv *supervision) restartJob(n *node, r startOptions, cause tree.Cause) {
	switch l := &n.life; {
	case !l.isOnSchedule() || n.job.Run == nil && !l.isAtRest(): // in the second case, an Edit has just made n a job
		sv.scheduleJob(n, cause)
	case !l.isActive():
		sv.joinStopsToBatch(n)
	case n.mayRetryRun(&sv.stepEnv):
		n.recordAttempt(&sv.stepEnv)
		l.Restarts++
		sv.startNextLife(n, r)
		sv.journal.recordDecision(n, tree.VerdictRestart, cause, newMessage("job.restarts", numberText(n.job.Run.Number), describeInterruption(cause)))
	default:
		sv.stopRun(n, tree.RunCancelled, cause)
	}
}

// moveJob changes the node on which the runs of a pinned job start. A run that has a node does not move.
func (sv *supervision) moveJob(n *node, in tree.Move) error {
	l := n.life
	if !n.spec.IsPinned() || n.hasVolumes() || in.To == "" || l.Node != "" || l.Stranded {
		return refusalError("job.move", text(in.Path))
	}
	l.Last = in.To
	sv.setLife(n, l)
	if l.Phase == tree.PhasePending { // a new life asks for a node again
		sv.startNextLife(n, startOptions{reason: l.Start, notBefore: l.NotBefore})
	}
	sv.journal.recordDecision(n, tree.VerdictMove, operatorCause(in.By), newMessage("moves"))
	return nil
}

// handleDisplacedJobs handles the jobs among the children that lost their node or must leave it, and
// returns the other children. The process of a job may finish on a node that is being drained.
func (sv *supervision) handleDisplacedJobs(displaced []*node, cause tree.Cause) (others []*node) {
	for _, n := range displaced {
		switch l := n.life; {
		case n.job == nil:
			others = append(others, n)
		case !l.Released || !l.Spawned && l.NotBefore > sv.at.Time && l.mayHaveProcess():
			sv.startNextLife(n, startOptions{reason: l.Start, notBefore: l.NotBefore})
			sv.journal.recordDecisionOn(n, l.Node, tree.VerdictMove, cause, newMessage("uprooted.moves"))
		case l.mayHaveProcess():
			sv.journal.recordDecision(n, tree.VerdictWait, cause, newMessage("job.drained", numberText(n.job.Run.Number)))
		default:
			sv.onRunLost(n, cause)
		}
	}
	return others
}

// updateJob notes how an Edit changes a worker that is a job before or after the Edit. A running process
// of a job is left alone: the new program applies to the next process.
func (e *edit) updateJob(n *node, c *tree.ChildSpec, home string) {
	was, j := n.spec, n.job
	n.nextSpec, n.watch, n.home = nil, nil, home
	switch {
	case c.Job == nil:
		n.job = nil
	case j == nil:
		n.job = e.newJob()
	case was.Job.Schedule != c.Job.Schedule || was.Job.TimeZone != c.Job.TimeZone:
		e.clearTimer(j)
	}
	if n.job != j || n.parent == nil {
		e.changed = append(e.changed, change{n: n, immediate: true})
	}
	if n.job == j && !(e.sameProgram(was.Program, c.Program) && samePlacement(was, c)) {
		if j.hasRunInProgress() && n.life.mayHaveProcess() && j.Attempt.Program == nil {
			j.Attempt.Program = was.Program
		}
		e.changedJobs = append(e.changedJobs, n)
	}
}

func (env *stepEnv) newJob() *jobState { return &jobState{Timer: tree.Timer{Version: env.epoch}} }

// reviseUnstartedRuns handles the runs that have not started, for jobs with a new program or placement.
// It cancels runs with arguments, because these were authorized for the previous program.
func (e *edit) reviseUnstartedRuns() {
	for _, n := range e.changedJobs {
		e.cancelUnstartedRuns(n, newMessage("job.changed"), func(run tree.JobRun) bool { return len(run.Args) > 0 })
		if l := n.life; l.isRestarting() || l.Phase == tree.PhaseStarting && !l.Released {
			e.startNextLife(n, startOptions{reason: l.Start, notBefore: l.NotBefore}) // its node may not fit any more
		}
	}
}
