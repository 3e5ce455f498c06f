package problems

import (
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/wire/storereport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// checkRepository reports the worst that the runs of a set have found in their repository.
func (s *survey) checkRepository(set fsm.BackupSet) {
	r := volumestatus.RepositoryOf(s.v.BackupJob(set.Path), set.Settings)
	report := func(kind view.Kind, severity view.Severity, what, cause string, remedy view.Remedy) {
		s.addFinding(kind, set.Child(), severity, 0, func(f *finding) {
			f.Path, f.Headline, f.Cause = set.Child(), "the repository of "+set.Child()+" "+what, cause
			f.addRemedies(remedy)
		})
	}
	tryAgain := commandRemedy("Try again", "run-job", set.Path)
	checkAgain := cmdline.FormatWithFlags("run-job", []string{set.Path}, "--check")
	switch {
	case r.Unreadable != "":
		remedy := commandRemedy("Fix or delete the files of those snapshots; then run the backup again", "run-job", set.Path)
		if r.Check.IsDamaged && set.Settings.NoCheck { // otherwise the run repeats the check by itself
			remedy.Command = checkAgain
		}
		report(view.BackupDamaged, view.Act, "has snapshots that cannot be read, so some backups may not be restorable", r.Unreadable, remedy)
	case r.Check.IsDamaged:
		remedy := view.Remedy{Text: "Repair it with restic, or change backup.to; then check it again", Command: checkAgain}
		report(view.BackupDamaged, view.Act, "is damaged, so some backups may not be restorable", r.Check.Fault, remedy)
	case r.Check.Fault != "" && !set.Settings.NoCheck:
		report(view.BackupUpkeep, view.Watch, "could not be checked", r.Check.Fault, tryAgain)
	case r.NotExpired == "" || set.Settings.Keep == 0:
	case r.IsAppendOnly:
		remedy := editTreeRemedy("Remove backup.keep, and run restic forget on the repository's server", tree.TreeName(set.Path))
		report(view.BackupUpkeep, view.Note, "is append-only, so expired snapshots stay", r.NotExpired, remedy)
	default:
		report(view.BackupUpkeep, view.Watch, "still has expired snapshots", r.NotExpired, tryAgain)
	}
}

// earlierBackupWarning is how long an earlier backup is a warning. The empty start may have been intended.
const earlierBackupWarning = 24 * time.Hour

// findEarlierBackup returns the last backup of each earlier volume, for one new volume of a set. It adds the copies on nodes to
// what the leader has found in the repository. A copy is newer than all snapshots if restic has failed.
func (s *survey) findEarlierBackup(set fsm.BackupSet) storereport.EarlierBackup {
	found := s.r.Stores.EarlierBackups[set.Path]
	found.Candidates = slices.Clone(found.Candidates)
	for _, volume := range s.v.ExistingVolumes(set.Volumes) {
		if !volumestatus.IsNew(volume, s.Now) || len(found.Candidates) > 0 && found.Volume != volume.Name {
			continue
		}
		for _, c := range s.v.BackupCopies() {
			if c.Volume != volume.Name || c.VolumeID == volume.ID || volumestatus.AvailabilityOn(s.v.Roster().Node(c.Node)) == volumestatus.HomeGone {
				continue
			}
			if s.v.IsGivenUp(c.Volume, c.VolumeID) {
				continue
			}
			next := storereport.Candidate{Name: c.Name(), At: c.At, Bytes: c.Bytes, VolumeID: volumestatus.LocalVolumeID(c.VolumeID)}
			switch i := slices.IndexFunc(found.Candidates, func(known storereport.Candidate) bool { return known.VolumeID == next.VolumeID }); {
			case i < 0:
				found.Volume, found.Candidates = volume.Name, append(found.Candidates, next)
			case next.At > found.Candidates[i].At:
				next.Created = found.Candidates[i].Created
				found.Candidates[i] = next
			}
		}
	}
	return found
}

// checkEarlierBackup reports a new volume if its repository or a node has, or may have, the data of an earlier volume with its name.
func (s *survey) checkEarlierBackup(set fsm.BackupSet) {
	found := s.findEarlierBackup(set)
	volume, _ := s.v.Volume(found.Volume)
	if !volumestatus.IsNew(volume, s.Now) {
		return
	}
	if len(found.Candidates) == 0 {
		s.addFinding(view.RepositoryUnread, set.Child(), view.Note, 0, func(f *finding) {
			f.Path, f.Cause = set.Child(), found.Fault
			if found.Fault != "" && len(s.v.BackupJob(set.Path).Results) == 0 { // later, a failed run is the warning
				f.raiseSeverity(view.Watch)
			}
			f.Headline = "the volume " + volume.Name + " is new, and it is not known yet whether its repository has older data"
			f.addRemedies(commandRemedy("Ask the repository now", "volumes backups", volume.Name))
		})
		return
	}
	severity := view.Note
	if s.Now.Sub(volumestatus.CreationTime(volume)) < earlierBackupWarning {
		severity = view.Watch
	}
	s.addFinding(view.EarlierBackup, set.Child(), severity, 0, func(f *finding) {
		f.Path, f.Since = set.Child(), volumestatus.CreationTime(volume)
		f.Headline = "the volume " + volume.Name + " is new, but an earlier volume with that name has backups"
		describeCandidates(f, found.Candidates)
		f.addRemedies(commandRemedy("See all backups", "volumes backups", volume.Name))
	})
}

// maxCandidates is how many earlier volumes a problem offers. With more, it offers none, so that it favours none.
const maxCandidates = 5

// describeCandidates sets the cause of an EarlierBackup, and adds the command that restores each candidate.
func describeCandidates(f *finding, candidates []storereport.Candidate) {
	formatTime := func(t tree.WallTime) string { return t.Time().Format(time.DateTime) + " UTC" }
	if c := candidates[0]; len(candidates) == 1 {
		f.Cause = "the newest has " + textutil.Bytes(c.Bytes) + " from " + formatTime(c.At) + ", and has not been restored"
		f.addRemedies(view.Remedy{Text: "If you want that data instead of the present data, restore it", Command: cmdline.FormatRestore(c.Name)})
		return
	}
	f.Cause = fmt.Sprintf("%d earlier volumes have backups, and some may be from a rehearsal, so you must choose; the newest is not always the right one", len(candidates))
	if len(candidates) > maxCandidates {
		return
	}
	for _, c := range candidates {
		volume := "the volume of unknown age"
		if c.Created != 0 {
			volume = "the volume that was created at " + formatTime(c.Created)
		}
		text := fmt.Sprintf("Restore the last backup of %s (%s from %s)", volume, textutil.Bytes(c.Bytes), formatTime(c.At))
		f.addRemedies(view.Remedy{Text: text, Command: cmdline.FormatRestore(c.Name)})
	}
}
