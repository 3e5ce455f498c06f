package problems

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// checkBackupPause warns while backups still succeed, if the last pause took half of max_pause.
func (s *survey) checkBackupPause(set fsm.BackupSet, first fsm.Volume) {
	latest, exists := s.v.BackupOf(first)
	if !exists || latest.Paused < set.Settings.MaxPause/2 {
		return
	}
	s.addFinding(view.BackupPauseLong, set.Child(), view.Watch, 0, func(f *finding) {
		f.Path, f.Node, f.Since = set.Child(), first.Home, latest.At.Time()
		f.Headline = fmt.Sprintf("the last backup of %s paused it for %s, and max_pause is %s", set.Child(), latest.Paused.Round(time.Millisecond), set.Settings.MaxPause)
		f.Cause = "the pause grows with the files that programs have open, and backups fail when it nears max_pause"
		f.addRemedies(editTreeRemedy("Raise max_pause, or back up a dump as in examples/postgres and examples/mariadb", tree.TreeName(set.Path)))
	})
}
