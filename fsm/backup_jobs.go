package fsm

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file has the timer, the current run and the results of each BackupSet. They work like those of a job with
// overlap: skip and missed: run_once, except that a run which is storing its copy makes way for the next (backup_storing.go).
//
// A run is no Transfer, because it changes no volume and must not keep a move from beginning. Instead, a transfer sends
// the run back to BackupWaiting.

// maxBackupAttempts is how often a run begins if its nodes fail.
const maxBackupAttempts = 3

// BackupJob is the state of the backups of one set.
type BackupJob struct {
	Path  string      `cbor:"1,keyasint"` // BackupSet.Path
	Timer BackupTimer `cbor:"2,keyasint"`
	// Run is the run that is under way, or nil.
	Run *BackupRun `cbor:"3,keyasint,omitempty"`
	// Results has the last tree.DefaultKeep runs that have ended, the newest first.
	Results []tree.JobRun `cbor:"4,keyasint,omitempty"`
	// These count all runs so far, and the due times at which a run was still under way.
	Succeeded int `cbor:"5,keyasint,omitempty"`
	Failed    int `cbor:"6,keyasint,omitempty"`
	Cancelled int `cbor:"7,keyasint,omitempty"`
	Skipped   int `cbor:"8,keyasint,omitempty"`
	// LastSuccess is when a run last succeeded, and LastDuration is how long that run took.
	LastSuccess  tree.WallTime `cbor:"9,keyasint,omitempty"`
	LastDuration time.Duration `cbor:"10,keyasint,omitempty"`
	// Earlier is a run in BackupStoring that has made way for a later run, or nil.
	Earlier *BackupRun `cbor:"11,keyasint,omitempty" level:"4"`
	// DueSinceSuccess counts the due times since a run last succeeded.
	DueSinceSuccess int             `cbor:"12,keyasint,omitempty" level:"4"`
	Repository      repostate.State `cbor:"13,keyasint,omitzero" level:"4"`
}

// BackupTimer has the due times of a BackupJob.
type BackupTimer struct {
	// Version grows by one with each tick, so no due time counts twice.
	Version uint64 `cbor:"1,keyasint"`
	// Schedule and TimeZone are the settings from which the leader has computed Next. Next is 0 if nothing is due.
	Schedule string        `cbor:"2,keyasint"`
	TimeZone string        `cbor:"3,keyasint,omitempty"`
	Next     tree.WallTime `cbor:"4,keyasint,omitempty"`
	// Last is the last time that was due. A tick that changes it adds a run.
	Last tree.WallTime `cbor:"5,keyasint,omitempty"`
	// Problem is why the leader cannot read the schedule.
	Problem string `cbor:"6,keyasint,omitempty"`
	// SetAt is when the leader computed Next.
	SetAt tree.WallTime `cbor:"7,keyasint,omitempty"`
}

// BackupPhase is how far a run has come.
type BackupPhase string

const (
	// BackupWaiting: the leader chooses the node for the copy, once no transfer has the volumes.
	BackupWaiting BackupPhase = "waiting"
	// BackupCopying: that node copies the volumes from their home.
	BackupCopying BackupPhase = "copying"
	// BackupStoring: the copy is recorded, and its node stores it in a repository.
	BackupStoring BackupPhase = "storing"
)

// BackupRun is a run that is under way.
type BackupRun struct {
	// Result is what the run will be in BackupJob.Results.
	Result tree.JobRun `cbor:"1,keyasint"`
	Phase  BackupPhase `cbor:"2,keyasint"`
	// Step identifies the phase. It is higher for a phase that has begun later, also in another job.
	Step uint64 `cbor:"3,keyasint"`
	// Number is the BackupCopy.Number of this attempt. Volumes, From and To belong to the last attempt.
	Number  uint64   `cbor:"4,keyasint,omitempty"`
	Volumes []string `cbor:"5,keyasint,omitempty"`
	From    string   `cbor:"6,keyasint,omitempty"`
	To      string   `cbor:"7,keyasint,omitempty"`
	// Retries counts the attempts that have failed.
	Retries int `cbor:"8,keyasint,omitempty"`
	// SkippedDue is the first due time that was skipped because of this run, or 0.
	SkippedDue tree.WallTime     `cbor:"9,keyasint,omitempty"`
	Request    repostate.Request `cbor:"10,keyasint,omitzero" level:"4"`
	// Copies has the copies that the run stores, since newer copies may replace their records.
	Copies []BackupCopy `cbor:"11,keyasint,omitempty" level:"4"`
}

func (t *backupTable) searchJob(path string) (int, bool) {
	return slices.BinarySearchFunc(t.Jobs, path, func(j BackupJob, path string) int { return cmp.Compare(j.Path, path) })
}

// putJob stores a job with a copy of run, which may be nil.
func (t *backupTable) putJob(job BackupJob, run *BackupRun) {
	job.Run = nil
	if run != nil {
		job.Run = new(*run)
	}
	i, found := t.searchJob(job.Path)
	t.Jobs = slices.Clone(t.Jobs)
	if found {
		t.Jobs[i] = job
	} else {
		t.Jobs = slices.Insert(t.Jobs, i, job)
	}
}

func (s *state) changeBackupJob(c *BackupChange, cmd *Command) error {
	set, hasSet := View{s: s}.BackupSet(c.Path)
	job := View{s: s}.BackupJob(c.Path)
	switch i, hasJob := s.backups.searchJob(c.Path); {
	case c.Op == BackupForget && hasJob && !hasSet:
		s.backups.Jobs = slices.Delete(slices.Clone(s.backups.Jobs), i, i+1)
	case c.Op == BackupRequest && !hasSet:
		return refusalError("job.none", plainText(c.Path))
	case c.Op == BackupRequest && !(View{s: s}).CanAddBackupRun(job):
		return refusalError("job.busy", text(c.Path), newMessage("job.overlap", numberText(job.Run.Result.Number)))
	case c.Op == BackupRequest:
		s.addBackupRun(job, tree.JobRun{By: cmd.By, Request: cmd.Request}, c.Request)
	case c.Op == BackupStop:
		return s.stopBackupRuns(job, cmd.By)
	case hasSet && c.Op == BackupTick && c.Timer != nil && c.Timer.Version == job.Timer.Version+1:
		s.setBackupTimer(set, job, *c.Timer)
	case hasSet && job.Run != nil && job.Run.Step == c.Step:
		return s.advanceBackupRun(set, job, c)
	case hasSet && job.Earlier != nil && job.Earlier.Step == c.Step:
		return s.advanceEarlierRun(set, job, c)
	default:
		return tree.ErrStale
	}
	return nil
}

func (s *state) setBackupTimer(set BackupSet, job BackupJob, timer BackupTimer) {
	v, isDue := View{s: s}, timer.Last != job.Timer.Last
	job.Timer = timer
	if isDue && len(v.ExistingVolumes(set.Volumes)) > 0 {
		job.DueSinceSuccess++
	}
	switch {
	case !isDue:
		s.backups.putJob(job, job.Run)
	case v.CanAddBackupRun(job):
		s.addBackupRun(job, tree.JobRun{Due: timer.Last}, repostate.Request{})
	default:
		run := *job.Run
		job.Skipped, run.SkippedDue = job.Skipped+1, cmp.Or(run.SkippedDue, timer.Last)
		s.backups.putJob(job, &run)
	}
}

func (s *state) addBackupRun(job BackupJob, result tree.JobRun, request repostate.Request) {
	if job.Run != nil && job.Earlier != nil { // the new run replaces job.Run
		request.AcceptsNew = request.AcceptsNew || job.Run.Request.AcceptsNew
		request.ChecksAll = request.ChecksAll || job.Run.Request.ChecksAll
	}
	job = s.makeWayForRun(job)
	result.Number, result.Started = job.Succeeded+job.Failed+job.Cancelled+len(job.Runs())+1, tree.WallTime(s.wall)
	s.enterBackupPhase(job, BackupRun{Result: result, Request: request}, BackupWaiting)
}

func (s *state) enterBackupPhase(job BackupJob, run BackupRun, phase BackupPhase) {
	run.Phase, run.Step, run.Result.Status = phase, s.nextVolumeNumber(), tree.RunRunning
	switch phase {
	case BackupWaiting:
		run.Number, run.Copies, run.Result.Status = 0, nil, tree.RunStarting
	case BackupCopying:
		run.Number = run.Step
	case BackupStoring:
		run = s.withCopies(run)
	}
	s.backups.putJob(job, &run)
}

func (s *state) advanceBackupRun(set BackupSet, job BackupJob, c *BackupChange) error {
	run, why := *job.Run, message.Clip(c.Why, maxBackupReason)
	switch {
	case c.Op == BackupBegin && run.Phase == BackupWaiting:
		return s.beginCopying(set, job, c.Node)
	case c.Op == BackupCopied && run.Phase == BackupCopying && c.Copy != nil:
		s.recordCopies(set, run, *c.Copy)
		if set.Settings.To != "" {
			s.enterBackupPhase(job, run, BackupStoring)
		} else {
			s.endBackupRun(job, tree.RunSucceeded, "")
		}
	case c.Op == BackupStored && run.Phase == BackupStoring:
		s.endStoredRun(set, job, job.Run, c.Repository)
	case c.Op == BackupRetry && run.Retries+1 < maxBackupAttempts:
		run.Retries++
		s.enterBackupPhase(job, run, BackupWaiting)
	case c.Op == BackupRetry, c.Op == BackupFail:
		s.failBackupRun(set, job, job.Run, c.Why)
	case c.Op == BackupCancel:
		s.endBackupRun(job, tree.RunCancelled, why)
	default:
		return tree.ErrStale
	}
	return nil
}

// maxBackupReason leaves room for an error of restic.
const maxBackupReason = 1024

// beginCopying begins an attempt with those volumes of the set that exist.
func (s *state) beginCopying(set BackupSet, job BackupJob, node string) error {
	v, run := View{s: s}, *job.Run
	volumes := v.ExistingVolumes(set.Volumes)
	if len(volumes) == 0 || s.nodes[node] == nil || v.WhatBackupWaitsFor(set) != "" {
		return tree.ErrStale
	}
	run.Volumes, run.From, run.To = nil, volumes[0].Home, node
	before := s.backups.countVolumesWithCopies()
	copies := before
	for _, volume := range volumes {
		run.Volumes = append(run.Volumes, volume.Name)
		if _, hasCopy := v.BackupOf(volume); !hasCopy {
			copies++
		}
	}
	switch {
	case !s.areAllOn(run.Volumes, run.From):
		s.endBackupRun(job, tree.RunFailed, "its volumes are on different nodes")
	case copies > max(s.backupCopyLimit(), before):
		s.endBackupRun(job, tree.RunFailed, "the cluster has too many backups; remove those of volumes that no longer exist")
	default:
		s.enterBackupPhase(job, run, BackupCopying)
	}
	return nil
}

// recordCopies makes the copies of a run the backups of their volumes. The home's clock has given their instant, so it is
// kept within the run by the leader's clock.
func (s *state) recordCopies(set BackupSet, run BackupRun, c BackupCopy) {
	c.Number, c.Node, c.NodeName = run.Number, run.To, s.nodeName(run.To)
	c.At = min(max(c.At, run.Result.Started), tree.WallTime(s.wall))
	for _, volume := range (View{s: s}).ExistingVolumes(run.Volumes) {
		c.Volume, c.VolumeID = volume.Name, volume.ID
		s.backups.putCopy(c, s.sparesRegularCopy(set, run))
	}
}

func (s *state) endBackupRun(job BackupJob, status tree.RunStatus, why string) {
	s.endRunOf(job, job.Run, status, why)
}

func (s *state) failBackupRun(set BackupSet, job BackupJob, run *BackupRun, why string) {
	why = message.Clip(why, maxBackupReason)
	s.endRunOf(job, run, tree.RunFailed, why)
	s.appendVolumeRecord("backup.failed", set.Volumes, plainText(why))
}

// endRunOf ends a run, which is job.Run or job.Earlier. It stores the job, and returns it.
func (s *state) endRunOf(job BackupJob, run *BackupRun, status tree.RunStatus, why string) BackupJob {
	if run == job.Earlier {
		job.Earlier = nil
	} else {
		job.Run = nil
	}
	result := run.Result
	result.Status, result.Reason, result.Ended = status, why, tree.WallTime(s.wall)
	switch status {
	case tree.RunSucceeded:
		job.Succeeded, job.DueSinceSuccess = job.Succeeded+1, 0
		job.LastSuccess, job.LastDuration = result.Ended, max(0, result.Ended.Time().Sub(result.Started.Time()))
	case tree.RunFailed:
		job.Failed++
	default:
		job.Cancelled++
	}
	job.Results = append([]tree.JobRun{result}, job.Results[:min(len(job.Results), tree.DefaultKeep-1)]...)
	s.backups.putJob(job, job.Run)
	return job
}

// postponeBackups sends the runs that are copying one of the volumes back to BackupWaiting. It must be called before the
// volumes get another generation or are removed, and when a job with the key backup gets a node.
func (s *state) postponeBackups(volumes []string) {
	for _, job := range s.backups.Jobs {
		if job.Run != nil && job.Run.Phase == BackupCopying && haveCommonName(job.Run.Volumes, volumes) {
			s.enterBackupPhase(job, *job.Run, BackupWaiting)
		}
	}
}

// isJobWithBackup reports whether the worker at path is a job that has the key backup. Its volumes are not copied while it
// runs, because half a dump would replace the copy of the previous dump.
func (s *state) isJobWithBackup(path string) bool {
	if s.backupIndex.settings[path] == nil {
		return false
	}
	_, isJob := View{s: s}.Job(path)
	return isJob
}

func haveCommonName(a, b []string) bool {
	return slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
}

// WhatBackupWaitsFor returns why a run of a set cannot leave BackupWaiting now, or "".
func (v View) WhatBackupWaitsFor(set BackupSet) string {
	for _, t := range v.s.volumes.Transfers {
		if haveCommonName(t.Volumes, set.Volumes) {
			return "the " + string(t.Kind) + " of " + t.Volumes[0] + " has not ended"
		}
	}
	for _, volume := range v.ExistingVolumes(set.Volumes) {
		if volume.Mirror.IsConverting() || volume.Mirror.HasImage() && !volume.Mirror.IsMounted {
			return "the mirror of " + volume.Name + " is not ready"
		}
	}
	for _, path := range set.Users {
		if v.s.isJobWithBackup(path) && (v.s.placed.where[path] != "" || v.s.pending[path] != 0) {
			return "the job " + path + " is running"
		}
	}
	for _, other := range v.s.backups.Jobs { // an update may be giving a volume to another worker
		if !v.CanAddBackupRun(other) && other.Run.Phase != BackupWaiting && haveCommonName(other.Run.Volumes, set.Volumes) {
			return other.Path + " has not ended"
		}
	}
	return ""
}

// ExistingVolumes returns those of the named volumes that exist.
func (v View) ExistingVolumes(names []string) (volumes []Volume) {
	for _, name := range names {
		if volume, exists := v.s.volumes.find(name); exists {
			volumes = append(volumes, volume)
		}
	}
	return volumes
}

// BackupJobs returns the jobs of all sets, sorted by Path. The result stays valid after the View, and must not be changed.
func (v View) BackupJobs() []BackupJob { return v.s.backups.Jobs }

// BackupJob returns the job of the set with a Path. Before its first tick, the job has only that path.
func (v View) BackupJob(path string) BackupJob {
	if i, found := v.s.backups.searchJob(path); found {
		return v.s.backups.Jobs[i]
	}
	return BackupJob{Path: path}
}
