package volumestatus

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
)

// RepositoryOf returns what a job knows about the repository in its settings. That is zero until a run has stored a copy there.
func RepositoryOf(job fsm.BackupJob, settings *tree.Backup) repostate.State {
	if job.Repository.Address != repostate.Digest(settings.To) {
		return repostate.State{}
	}
	return job.Repository
}

// RepositoryTask returns what a run of a job must do in the repository. all has the jobs of the cluster.
func RepositoryTask(all []fsm.BackupJob, job fsm.BackupJob, run *fsm.BackupRun, settings *tree.Backup) repostate.Task {
	known := RepositoryOf(job, settings)
	task := repostate.Task{Address: repostate.Digest(settings.To), ID: known.ID}
	hasAddress := func(other fsm.BackupJob) bool { return other.Repository.Address == task.Address }
	if i := slices.IndexFunc(all, hasAddress); i >= 0 && known.ID == "" {
		known.Check = all[i].Repository.Check
	}
	task.IsDamaged = known.Check.IsDamaged
	if run.Request.AcceptsNew {
		task.ID = ""
	}
	switch {
	case run.Request.ChecksAll:
		task.CheckPart = repostate.AllParts
	case !settings.NoCheck:
		task.CheckPart = known.Check.NextPart(run.Result)
	}
	return task
}

// SortedRuns returns the runs of a backup, the newest first. A run that is slow to store its copy may end after later runs.
func SortedRuns(runs []tree.JobRun) []tree.JobRun {
	return slices.SortedFunc(slices.Values(runs), func(a, b tree.JobRun) int { return cmp.Compare(b.Number, a.Number) })
}

// LocalVolumeID returns the Candidate.VolumeID for the fsm.Volume.ID of a volume of this cluster.
func LocalVolumeID(id uint64) string { return strconv.FormatUint(id, 10) }

// newVolumeAge is how long a volume counts as new.
const newVolumeAge = 7 * 24 * time.Hour

// CreationTime returns when a new volume was created.
func CreationTime(v fsm.Volume) time.Time { return cmp.Or(v.Created, tree.WallTime(v.Since)).Time() }

// IsNew reports whether a volume has recently begun empty. Below level 5 that is not recorded, so a volume counts as new until
// it is moved, mirrored or replaced.
func IsNew(v fsm.Volume, now time.Time) bool {
	mayHaveBegunEmpty := v.Created == 0 && v.ID != 0 && v.Generation == v.ID && v.RestoredFrom == 0
	return (v.BeganEmpty || mayHaveBegunEmpty) && now.Sub(CreationTime(v)) < newVolumeAge
}
