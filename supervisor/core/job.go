package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file has the state of a job (ChildSpec.Job) and follows its runs.
//
//   - Between its runs a job is in the phase scheduled. It counts as up then and during a run, whatever
//     the result: no sibling and no other tree waits for it, or restarts because of it.
//   - Only a due time or a request creates a run (job_start.go). An input that starts other workers only
//     schedules a job (job_group.go).
//   - Each attempt of a run is a life. Once the order to start is given, the program may have run, so
//     another attempt follows only if the restart type allows it (job_end.go).

// jobState is the replicated state that a job has in addition to its life.
type jobState struct {
	Timer tree.Timer `json:"timer"`
	// Runs counts the runs so far. Skipped counts the due times that started no run because of another
	// run.
	Runs    int `json:"runs,omitempty"`
	Skipped int `json:"skipped,omitempty"`
	// Done has the runs that have ended, Run is the run in progress, and Queue has the runs that wait
	// for it. Both lists are oldest first.
	Done    []tree.JobRun `json:"done,omitempty"`
	Run     *tree.JobRun  `json:"run,omitempty"`
	Queue   []tree.JobRun `json:"queue,omitempty"`
	Attempt attempt       `json:"attempt"`
	// Totals outlast the runs in Done.
	Totals JobTotals `json:"totals,omitzero" level:"2"`
}

// attempt holds details of a job's current life for as long as that life may have a process.
type attempt struct {
	// Since is the cluster time at which the process started.
	Since time.Duration `json:"since,omitempty"`
	// Program is the program that the attempt runs. It is set only if the spec has a different program
	// by now.
	Program *tree.Program `json:"program,omitempty"`
	// Result and Reason are what the run ends with, once that is decided.
	Result tree.RunStatus `json:"result,omitempty"`
	Reason text           `json:"reason,omitempty"`
	// SkippedDue is the last due time that was skipped because of this attempt, at the cluster time
	// SkippedAt.
	SkippedDue tree.WallTime `json:"skipped_due,omitempty" level:"2"`
	SkippedAt  time.Duration `json:"skipped_at,omitempty" level:"2"`
}

const (
	// maxAttempts is the number of attempts that are stored for a run.
	maxAttempts = 8
	// minStoredResults results are stored whatever Job.Keep says, so that a client that waits for a run
	// sees its result, even if the whole queue ends at the same time.
	minStoredResults = tree.MaxQueued + 4
)

// hasRunInProgress reports whether the job has a run in progress. j may be nil.
func (j *jobState) hasRunInProgress() bool { return j != nil && j.Run != nil }

// blocksLaterSiblings reports whether children that start after n must wait while n has the life l.
func (n *node) blocksLaterSiblings(l *life) bool {
	return n.job == nil && !l.isSettled() && !n.isNamed()
}

// isOnSchedule reports whether a job with this life is enabled. It is false if the job is stopped, is
// down with its supervisor, or is stopping for one of these reasons.
func (l *life) isOnSchedule() bool {
	return !l.isAtRest() || l.Phase == tree.PhaseScheduled || l.Then == tree.PhaseScheduled
}

// currentProgram returns the program for n's current life. For a job it includes the arguments and the
// number of the run.
func (n *node) currentProgram() *tree.Program {
	if !n.job.hasRunInProgress() {
		return n.spec.Program
	}
	p := *cmp.Or(n.job.Attempt.Program, n.spec.Program)
	p.StopSignal, p.Grace = n.spec.Program.StopSignal, n.spec.Program.Grace // changes of these apply at once, as for all workers
	p.Argv = slices.Concat(p.Argv, n.job.Run.Args)
	p.JobRun = n.job.Run.Number
	return &p
}

// syncJobWithLife updates the runs of a job after its life has changed.
func (n *node) syncJobWithLife(env *stepEnv) {
	j, l := n.job, &n.life
	switch {
	case j.Run == nil:
	case l.isAtRest() && !l.mayHaveProcess():
		n.storeRunResult(env, *j.Run, cmp.Or(j.Attempt.Result, tree.RunCancelled), cmp.Or(j.Attempt.Reason, newMessage("job.stopped")))
		j.Run, j.Attempt = nil, attempt{}
	case l.Spawned && j.Run.Status == tree.RunStarting:
		j.Run.Status, j.Attempt.Since = tree.RunRunning, env.at.Time
		n.recordAttempt(env)
	case !l.Released:
		j.Run.Status, j.Run.Code, j.Run.Signal, j.Attempt = tree.RunStarting, nil, "", attempt{}
	}
	if !l.isOnSchedule() {
		n.cancelQueuedRuns(env, newMessage("job.stopped"), func(tree.JobRun) bool { return true })
	}
	if l.isStoppedByOperator() { // a job that an operator stopped does not miss due times
		env.clearTimer(j)
	}
}

// recordAttempt adds the current life to the attempts of the run in progress.
func (n *node) recordAttempt(env *stepEnv) {
	run := n.job.Run
	a := tree.Attempt{Number: n.life.Restarts + 1, Epoch: n.life.Epoch, Node: n.life.Node}
	if !slices.ContainsFunc(run.Attempts, func(b tree.Attempt) bool { return b.Epoch == a.Epoch }) {
		run.Started, run.Attempts = cmp.Or(run.Started, env.wall), lastN(append(run.Attempts, a), maxAttempts)
	}
}

func (n *node) storeRunResult(env *stepEnv, run tree.JobRun, result tree.RunStatus, reason text) {
	run.Status, run.Reason, run.Ended = result, string(reason), env.wall
	n.job.Totals = Job{n}.Totals()
	n.job.Totals.addRun(run)
	if env.oldRulesLackJobTotals() {
		n.job.Totals = JobTotals{}
	}
	n.job.Done = lastN(append(n.job.Done, run), max(n.spec.Job.Keep, minStoredResults))
}

// cancelQueuedRuns cancels the queued runs for which matches returns true.
func (n *node) cancelQueuedRuns(env *stepEnv, reason text, matches func(tree.JobRun) bool) {
	for _, run := range n.job.Queue {
		if matches(run) {
			n.storeRunResult(env, run, tree.RunCancelled, reason)
		}
	}
	n.job.Queue = slices.DeleteFunc(n.job.Queue, matches)
}

// lastN returns the last n elements of all, or all of them if there are fewer.
func lastN[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }
