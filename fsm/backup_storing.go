package fsm

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file keeps a repository from holding up the copies on nodes, and records what runs find out about it.
//
// A run that is storing its copy makes way for the next run, and continues as BackupJob.Earlier. The next run makes its copy,
// and then waits for its turn. If it is still waiting when a third run begins, it is cancelled. So even the slowest
// repository gets whole backups, and a node keeps at most one additional copy for it.

// BackupStop cancels all runs of the job with a Path. An operator asks for it.
const BackupStop BackupOp = "stop_runs"

// Runs returns the runs that are under way, the oldest first. They must not be changed.
func (job BackupJob) Runs() (runs []*BackupRun) {
	for _, run := range []*BackupRun{job.Earlier, job.Run} {
		if run != nil {
			runs = append(runs, run)
		}
	}
	return runs
}

// CanAddBackupRun reports whether a job can begin another run now.
func (v View) CanAddBackupRun(job BackupJob) bool {
	if v.s.oldRulesLackEarlierRuns() {
		return job.Run == nil
	}
	return job.Run == nil || job.Run.Phase == BackupStoring
}

// withCopies returns a run in BackupStoring with its Copies set.
func (s *state) withCopies(run BackupRun) BackupRun {
	if s.oldRulesLackEarlierRuns() {
		return run
	}
	if len(run.Copies) == 0 {
		run.Copies = slices.DeleteFunc(slices.Clone(s.backups.Copies), func(c BackupCopy) bool { return c.Number != run.Number })
	}
	return run
}

// makeWayForRun returns the job without a Run. CanAddBackupRun must be true.
func (s *state) makeWayForRun(job BackupJob) BackupJob {
	switch {
	case job.Run == nil:
	case job.Earlier == nil:
		job.Earlier, job.Run = new(s.withCopies(*job.Run)), nil // a stored run may lack its Copies
	default:
		why := "it has made its copy, but run " + strconv.Itoa(job.Earlier.Result.Number) + " was still using the repository"
		job = s.endRunOf(job, job.Run, tree.RunCancelled, why)
	}
	return job
}

// advanceEarlierRun ends job.Earlier. That run never begins again, since a later run has taken its place.
func (s *state) advanceEarlierRun(set BackupSet, job BackupJob, c *BackupChange) error {
	switch c.Op {
	case BackupStored:
		s.endStoredRun(set, job, job.Earlier, c.Repository)
	case BackupRetry, BackupFail:
		s.failBackupRun(set, job, job.Earlier, c.Why)
	default:
		return tree.ErrStale
	}
	return nil
}

func (s *state) stopBackupRuns(job BackupJob, by string) error {
	if len(job.Runs()) == 0 {
		return refusalError("backup.idle", plainText(job.Path))
	}
	for _, run := range job.Runs() {
		job = s.endRunOf(job, run, tree.RunCancelled, "cancelled by "+cmp.Or(by, "an operator"))
	}
	return nil
}

// cancelRunsThatRead ends the runs that store a copy, or an older copy that shares files with it.
func (s *state) cancelRunsThatRead(c BackupCopy, why string) {
	sharesFiles := func(older BackupCopy) bool {
		return compareCopies(older, c) == 0 && older.Node == c.Node && older.Number < c.Number
	}
	for _, job := range s.backups.Jobs {
		for _, run := range job.Runs() {
			if run.Number == c.Number || slices.ContainsFunc(run.Copies, sharesFiles) {
				job = s.endRunOf(job, run, tree.RunCancelled, why)
			}
		}
	}
}

// endStoredRun ends a run whose copy is in the repository. The run fails if its check has found damage, or if the check
// that an operator has asked for could not finish.
func (s *state) endStoredRun(set BackupSet, job BackupJob, run *BackupRun, found repostate.State) {
	if found.Address == repostate.Digest(set.Settings.To) {
		found.Check.At = run.Result.Started
		s.recordRepository(job, found)
		job = View{s: s}.BackupJob(job.Path)
	}
	switch {
	case found.Check.IsDamaged:
		s.failBackupRun(set, job, run, "the copy is stored, but the repository is damaged: "+found.Check.Fault)
	case found.Check.Fault != "" && run.Request.ChecksAll:
		s.failBackupRun(set, job, run, "the copy is stored, but the repository could not be checked: "+found.Check.Fault)
	default:
		s.endRunOf(job, run, tree.RunSucceeded, "")
	}
}

// recordRepository records what a run of a job has found. All jobs that use the same repository share its checks, and
// follow when an operator accepts a new repository.
func (s *state) recordRepository(job BackupJob, found repostate.State) {
	for _, text := range []*string{&found.ID, &found.Unreadable, &found.NotExpired, &found.Check.Fault} {
		*text = message.Clip(*text, maxBackupReason)
	}
	jobs := slices.Clone(s.backups.Jobs)
	uses := func(other BackupJob, id string) bool {
		return other.Repository.Address == found.Address && other.Repository.ID == id
	}
	var last repostate.Check
	if i := slices.IndexFunc(jobs, func(other BackupJob) bool { return uses(other, found.ID) }); i >= 0 {
		last = jobs[i].Repository.Check
	}
	found.Check = last.Then(found.Check)
	for i, other := range jobs {
		switch r := &jobs[i].Repository; {
		case other.Path == job.Path:
			*r = found
		case uses(other, found.ID), uses(other, job.Repository.ID):
			r.ID, r.Check, r.Unreadable = found.ID, found.Check, found.Unreadable
		}
	}
	s.backups.Jobs = jobs
}
