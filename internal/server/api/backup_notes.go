package api

import (
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/model/applynote"
	"github.com/selfware/selfware/internal/model/repoaddress"
	"github.com/selfware/selfware/internal/model/schedule"
	"github.com/selfware/selfware/tree"
)

// endedBackupNotes warns if a file ends the backups of volumes, or their storing in a repository, or shortens their history.
func endedBackupNotes(v fsm.View, next *tree.Spec) (notes []applynote.Note) {
	t := v.Tree(next.Name)
	if t == nil {
		return nil
	}
	current, wanted := new(t.Spec()).BackupsByVolume(), next.BackupsByVolume()
	volumesByWarning := make(map[string][]string)
	for _, name := range sortedKeys(current) {
		if warning := chooseBackupWarning(current[name], wanted[name]); warning != "" {
			volumesByWarning[warning] = append(volumesByWarning[warning], next.Name+"/"+name)
		}
	}
	for _, warning := range sortedKeys(volumesByWarning) {
		names := volumesByWarning[warning]
		note := applynote.Note{Code: applynote.BackupChanged, Text: "warning: " + fmt.Sprintf(warning, nameVolumes(names))}
		if wanted[declaredName(names[0])] == nil { // volumes with the same warning have had the same change
			note.Code = applynote.BackupEnded
		}
		notes = append(notes, note)
	}
	return notes
}

// chooseBackupWarning returns a format for the names of the volumes, or "". It names no repository, whose address may have
// a password.
func chooseBackupWarning(was, now *tree.Backup) string {
	switch {
	case was == nil:
	case now == nil:
		return "%s will no longer be backed up, and the existing backups stay"
	case was.To != "" && now.To == "":
		return "the backups of %s will no longer be stored in a repository"
	case was.To != "" && !repoaddress.IsSameRepository(was.To, now.To):
		return "the backups of %s will go to another repository, and the snapshots in the previous repository are no longer listed"
	case was.Schedule != schedule.Manual && now.Schedule == schedule.Manual:
		return "%s will no longer be backed up on a schedule"
	case was.To != "" && now.Keep > 0 && (was.Keep == 0 || now.Keep < was.Keep):
		return "keep is now shorter for %s, so the next backup deletes older snapshots"
	}
	return ""
}
