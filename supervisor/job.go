package supervisor

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file has the state of a job (ChildSpec.Job) and follows its runs.
//
//   - Between its runs a job is scheduled. It is up then and during a run, whatever the result: no
//     sibling and no other tree waits for it, or restarts because of it.
//   - Only a due time or a request creates a run (job_start.go). What starts other workers merely
//     schedules a job (job_group.go).
//   - Each attempt of a run is a life. Once the order to start is given, the program may have run, so
//     another attempt follows only if the restart type allows it (job_end.go).

// jobState is the replicated state of a job, beside its life.
type jobState struct {
	Timer tree.Timer `json:"timer"`
	// Runs counts the runs so far, Skipped the due times that started none because of another run.
	Runs    int `json:"runs,omitempty"`
	Skipped int `json:"skipped,omitempty"`
	// Done, Run and Queue are the runs that have ended, the one in progress, and those that wait for
	// it, oldest first.
	Done    []tree.JobRun `json:"done,omitempty"`
	Run     *tree.JobRun  `json:"run,omitempty"`
	Queue   []tree.JobRun `json:"queue,omitempty"`
	Attempt attempt       `json:"attempt"`
}

// attempt is about the life of a job for as long as it may have a process.
type attempt struct {
	// Since is the cluster time at which the process started.
	Since time.Duration `json:"since,omitempty"`
	// Program is what it runs, if the spec has another program by now.
	Program *tree.Program `json:"program,omitempty"`
	// Result and Reason are what the run ends with, once that is decided.
	Result tree.RunStatus `json:"result,omitempty"`
	Reason text           `json:"reason,omitempty"`
}

const (
	// maxAttempts is how many of its attempts a run remembers.
	maxAttempts = 8
	// minDone results are stored whatever Keep says, so that whoever waits for a run learns its end,
	// even if the whole queue ends with it.
	minDone = tree.MaxQueued + 4
)

// SetWall sets the wall clock of the log entry that the next Steps belong to. It dates the runs of
// jobs, and decides nothing.
func (t *Tree) SetWall(now tree.WallTime) { t.wall = now }

// inProgress reports whether j is a job, and has a run.
func (j *jobState) inProgress() bool { return j != nil && j.Run != nil }

// holdsUp reports whether what starts after n must wait for this life of it.
func (n *node) holdsUp(l *life) bool { return n.job == nil && !l.settled() }

// onSchedule reports whether a job with this life is neither stopped nor down with its supervisor, nor
// about to be.
func (l *life) onSchedule() bool {
	return !l.atRest() || l.Phase == tree.PhaseScheduled || l.Then == tree.PhaseScheduled
}

// program returns what the life of n runs.
func (n *node) program() *tree.Program {
	if !n.job.inProgress() {
		return n.spec.Program
	}
	p := *cmp.Or(n.job.Attempt.Program, n.spec.Program)
	p.StopSignal, p.Grace = n.spec.Program.StopSignal, n.spec.Program.Grace // they count at once, as for all workers
	p.Argv = slices.Concat(p.Argv, n.job.Run.Args)
	p.JobRun = n.job.Run.Number
	return &p
}

// followLife brings the runs of a job in line with its life, which has changed.
func (t *Tree) followLife(n *node) {
	j, l := n.job, &n.life
	switch {
	case j.Run == nil:
	case l.atRest() && !l.held():
		t.file(n, *j.Run, cmp.Or(j.Attempt.Result, tree.RunCancelled), cmp.Or(j.Attempt.Reason, say("job.stopped")))
		j.Run, j.Attempt = nil, attempt{}
	case l.Spawned && j.Run.Status == tree.RunStarting:
		j.Run.Status, j.Attempt.Since = tree.RunRunning, t.at.Time
		t.noteAttempt(n)
	case !l.Released:
		j.Run.Status, j.Run.Code, j.Run.Signal, j.Attempt = tree.RunStarting, nil, "", attempt{}
	}
	if !l.onSchedule() {
		t.dropQueued(n, say("job.stopped"), func(tree.JobRun) bool { return true })
	}
	if l.stopped() { // it misses nothing while an operator wants it so
		t.clearTimer(j)
	}
}

// noteAttempt adds the present life to the attempts of the run.
func (t *Tree) noteAttempt(n *node) {
	run := n.job.Run
	a := tree.Attempt{Number: n.life.Restarts + 1, Epoch: n.life.Epoch, Node: n.life.Node}
	if !slices.ContainsFunc(run.Attempts, func(b tree.Attempt) bool { return b.Epoch == a.Epoch }) {
		run.Started, run.Attempts = cmp.Or(run.Started, t.wall), newest(append(run.Attempts, a), maxAttempts)
	}
}

// file stores the result of a run.
func (t *Tree) file(n *node, run tree.JobRun, result tree.RunStatus, reason text) {
	run.Status, run.Reason, run.Ended = result, string(reason), t.wall
	n.job.Done = newest(append(n.job.Done, run), max(n.spec.Job.Keep, minDone))
}

// dropQueued cancels some of the runs that wait.
func (t *Tree) dropQueued(n *node, reason text, meant func(tree.JobRun) bool) {
	for _, run := range n.job.Queue {
		if meant(run) {
			t.file(n, run, tree.RunCancelled, reason)
		}
	}
	n.job.Queue = slices.DeleteFunc(n.job.Queue, meant)
}

// newest returns the end of a list.
func newest[T any](all []T, most int) []T { return all[max(0, len(all)-most):] }
