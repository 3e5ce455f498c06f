package problems

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file finds the problems of backups. Their runs are in the replicated state, so a failure is still listed when the
// node that has seen it is lost.

// minBackupOverrun is how long a run must have taken before it can be overdue, and maxBackupWait how long it may wait.
const (
	minBackupOverrun = time.Minute
	maxBackupWait    = time.Hour
)

func (s *survey) checkBackups() {
	for _, set := range s.v.BackupSets() {
		if naming.IsVisible(s.r.Tree, set.Path) {
			s.checkRepository(set)
			s.checkEarlierBackup(set)
		}
		volumes := s.v.ExistingVolumes(set.Volumes)
		if len(volumes) == 0 || !naming.IsVisible(s.r.Tree, set.Path) || !s.volumes.Find(volumes[0].Name).IsHomeRunning() {
			continue // a lost home is a problem of its own
		}
		s.checkBackupPause(set, volumes[0])
		job := s.v.BackupJob(set.Path)
		if !s.checkFailedBackup(set, job, volumes[0]) {
			s.checkOverdueBackup(set, job, volumes[0])
			s.checkLostBackup(set, volumes[0])
		}
	}
}

// lostBackupPatience is how long the node with a copy may be lost without a warning, such as for a reboot.
const lostBackupPatience = 5 * time.Minute

// checkLostBackup reports a copy whose node is lost. Only the next run replaces that copy, which may be days away.
func (s *survey) checkLostBackup(set fsm.BackupSet, first fsm.Volume) {
	c, _ := s.v.BackupOf(first)
	holder := s.v.Roster().Node(c.Node)
	if volumestatus.AvailabilityOn(holder) != volumestatus.HomeLost || s.now-holder.Since < lostBackupPatience {
		return
	}
	s.addFinding(view.BackupMissing, set.Child(), view.Watch, holder.Since, func(f *finding) {
		f.Path, f.Node, f.lostHolder = set.Child(), holder.ID, holder.ID
		f.Headline = "the latest backup of " + set.Child() + " has no copy on a running node"
		f.Cause = "its copy is on " + holder.Name + ", which is lost"
		f.addRemedies(commandRemedy("Replace it by a new copy on another node", "run-job", set.Path))
	})
}

// checkFailedBackup reports runs that have failed since the last success, and returns whether there are any.
func (s *survey) checkFailedBackup(set fsm.BackupSet, job fsm.BackupJob, first fsm.Volume) bool {
	if why := job.Timer.Problem; why != "" {
		s.addFinding(view.BackupFailed, set.Child(), view.Act, 0, func(f *finding) {
			f.Path, f.Headline, f.Cause = set.Child(), set.Child()+" will never be backed up on its schedule", why
			f.addRemedies(editTreeRemedy("Correct its schedule", tree.TreeName(set.Path)))
		})
		return true
	}
	var failed []tree.JobRun
	for _, run := range volumestatus.SortedRuns(job.Results) {
		if run.Status == tree.RunSucceeded {
			break
		}
		if run.Status == tree.RunFailed {
			failed = append(failed, run)
		}
	}
	check := volumestatus.RepositoryOf(job, set.Settings).Check
	if len(failed) == 0 || check.IsDamaged && check.At == failed[0].Started { // damage is a problem of its own
		return false
	}
	severity, which := view.Watch, "the last backup of "+set.Child()+" has failed"
	if len(failed) > 1 {
		which = fmt.Sprintf("the last %d backups of %s have failed", len(failed), set.Child())
	}
	if len(failed) >= criticalFailedRuns || hasMissedSeveralTimes(job) {
		severity = view.Act
	}
	s.addFinding(view.BackupFailed, set.Child(), severity, 0, func(f *finding) {
		f.Path, f.Node, f.Since, f.Cause = set.Child(), first.Home, failed[len(failed)-1].Ended.Time(), failed[0].Reason
		f.Headline = which + "; " + s.describeLatestBackup(first)
		if len(job.Runs()) == 0 {
			f.addRemedies(commandRemedy("Try again", "run-job", set.Path))
		}
		f.addRemedies(commandRemedy("See its backups and runs", "volumes backups", first.Name))
	})
	return true
}

// hasMissedSeveralTimes reports whether criticalFailedRuns due times, and the periods after them, have passed without a success.
func hasMissedSeveralTimes(job fsm.BackupJob) bool { return job.DueSinceSuccess > criticalFailedRuns }

// checkOverdueBackup reports a run that has waited for long, or that is still under way when the next is due and takes much
// longer than the last run.
func (s *survey) checkOverdueBackup(set fsm.BackupSet, job fsm.BackupJob, first fsm.Volume) {
	if len(job.Runs()) == 0 {
		return
	}
	run, severity := job.Runs()[0], view.Watch
	taken := s.Now.Sub(run.Result.Started.Time())
	isDueAgain := run.SkippedDue != 0 || job.Timer.Last > max(run.Result.Started, run.Result.Due)
	sinceSuccess := taken
	if job.LastSuccess != 0 {
		sinceSuccess = s.Now.Sub(job.LastSuccess.Time())
	}
	switch {
	case isDueAgain && sinceSuccess >= minBackupOverrun && hasMissedSeveralTimes(job):
		severity = view.Act
	case isDueAgain && taken >= max(overrunFactor*job.LastDuration, minBackupOverrun):
	case run.Phase != fsm.BackupWaiting || taken < maxBackupWait:
		return
	}
	s.addFinding(view.BackupOverdue, set.Child(), severity, 0, func(f *finding) {
		f.Path, f.Node, f.Since = set.Child(), first.Home, run.Result.Started.Time()
		f.Headline = "the backup of " + set.Child() + " is overdue; " + s.describeLatestBackup(first)
		f.Cause = fmt.Sprintf("run %d began %s ago, and %s", run.Result.Number, view.Span(taken), volumestatus.DescribeBackupRun(s.v, set, *run))
		f.addRemedies(commandRemedy("See its backups and runs", "volumes backups", first.Name))
		if run.Phase == fsm.BackupStoring {
			f.addRemedies(view.Remedy{Text: "Cancel the run", Command: cmdline.FormatWithFlags("run-job", []string{set.Path}, "--cancel")})
		}
	})
}

func (s *survey) describeLatestBackup(volume fsm.Volume) string {
	if c, exists := s.v.BackupOf(volume); exists {
		return "its latest copy is " + view.Span(s.Now.Sub(c.At.Time())) + " old"
	}
	return "it has no copy"
}

// usableBackup is the latest backup of a volume that can be restored now.
type usableBackup struct {
	at tree.WallTime
	// nodeName is the running node that has the copy. It is empty for a snapshot in the repository.
	nodeName string
}

// findUsableBackup returns the copy of a volume on a running node, or else the snapshot of its last successful run.
func (s *survey) findUsableBackup(volume fsm.Volume) (usableBackup, bool) {
	c, hasCopy := s.v.BackupOf(volume)
	holder := s.v.Roster().Node(c.Node)
	if hasCopy && !c.HasReplacedData(volume) && holder != nil && holder.State == fsm.NodeAlive {
		return usableBackup{at: c.At, nodeName: c.NodeName}, true
	}
	set, hasSet := s.v.BackupSetOf(volume.Name)
	job := s.v.BackupJob(set.Path)
	if !hasSet || set.Settings.To == "" || job.LastSuccess == 0 || job.LastSuccess < volume.Created {
		return usableBackup{}, false
	}
	return usableBackup{at: job.LastSuccess - tree.WallTime(job.LastDuration.Milliseconds())}, true
}

// restoreRemedies returns the command that restores a volume. If no backup is known, it returns the command that looks into
// the repository, which may have a snapshot from a failed run or from another cluster.
func (s *survey) restoreRemedies(volume fsm.Volume) []view.Remedy {
	backup, exists := s.findUsableBackup(volume)
	_, hasCopy := s.v.BackupOf(volume)
	set, hasSet := s.v.BackupSetOf(volume.Name)
	switch {
	case backup.nodeName != "":
		text := fmt.Sprintf("Restore its backup on %s, which is %s old; the later changes are lost", backup.nodeName, view.Span(s.Now.Sub(backup.at.Time())))
		return []view.Remedy{commandRemedy(text, "volumes restore", volume.Name)}
	case exists:
		return []view.Remedy{commandRemedy("Restore its latest backup from the repository; the later changes are lost", "volumes restore", volume.Name)}
	case !hasCopy && s.v.IsGivenUp(volume.Name, 0): // any snapshot belongs to an earlier instance
	case hasSet && set.Settings.To != "":
		return []view.Remedy{commandRemedy("No backup of the volume is known to have succeeded; see whether the repository has one", "volumes backups", volume.Name)}
	}
	return nil
}

// describeLostCopy says where a volume is, whose node cannot be used.
func (s *survey) describeLostCopy(volume fsm.Volume) string {
	isOtherCopy := func(c fsm.BackupCopy) bool { return c.Volume == volume.Name && c.Node != volume.Home }
	if volume.Mirror.HasImage() || slices.ContainsFunc(s.v.BackupCopies(), isOtherCopy) {
		return "the current copy is on "
	}
	return "the only copy is on "
}

func describeMissingBackup(f *finding, n notice.Notice, node string) {
	f.Headline = node + " does not find its backup of the volume " + n.Subject
	f.addRemedies(commandRemedy("See what is left; the next run of its backup makes a new copy", "volumes backups", n.Subject))
}

func describeReplacedData(f *finding, n notice.Notice, node string) {
	f.Headline = node + " keeps the data of " + n.Subject + " from before a restore or an import"
	f.Cause = "that data is in " + n.Detail + ", may have changes that no backup has, and is deleted after a day"
	command := "tar -C " + cmdline.Quote(n.Detail) + " -c . | " + cmdline.FormatWithFlags("volumes import", []string{n.Subject}, "--replace")
	f.addRemedies(view.Remedy{Text: "To go back to that data, stop the children that use the volume, and run this on " + node, Command: command})
}
