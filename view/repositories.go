package view

import (
	"cmp"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/operator/cmdline"
	"github.com/selfware/selfware/internal/shipping/volumestatus"
	"github.com/selfware/selfware/tree"
)

// checkRepository reports the worst that the runs of a set have found in their repository.
func (s *survey) checkRepository(set fsm.BackupSet) {
	r := volumestatus.RepositoryOf(s.v.BackupJob(set.Path), set.Settings)
	report := func(kind Kind, severity Severity, what, cause string, remedy Remedy) {
		s.addFinding(kind, set.Child(), severity, 0, func(f *finding) {
			f.Path, f.Headline, f.Cause = set.Child(), "the repository of "+set.Child()+" "+what, cause
			f.addRemedies(remedy)
		})
	}
	tryAgain := commandRemedy("Try again", "run-job", set.Path)
	switch {
	case r.Check.IsDamaged || r.Unreadable != "":
		command := cmdline.FormatWithFlags("run-job", []string{set.Path}, "--check")
		remedy := Remedy{Text: "Repair it with restic, or change backup.to; then check it again", Command: command}
		report(BackupDamaged, Act, "is damaged, so some backups may not be restorable", cmp.Or(r.Unreadable, r.Check.Fault), remedy)
	case r.Check.Fault != "" && !set.Settings.NoCheck:
		report(BackupUpkeep, Watch, "could not be checked", r.Check.Fault, tryAgain)
	case r.NotExpired == "" || set.Settings.Keep == 0:
	case r.IsAppendOnly:
		remedy := editTreeRemedy("Remove backup.keep, and run restic forget on the repository's server", tree.TreeName(set.Path))
		report(BackupUpkeep, Note, "is append-only, so expired snapshots stay", r.NotExpired, remedy)
	default:
		report(BackupUpkeep, Watch, "still has expired snapshots", r.NotExpired, tryAgain)
	}
}
