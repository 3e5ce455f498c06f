package node

import (
	"slices"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/restic"
)

const backupCheck = "backup"

// examineBackups returns doctor's findings about the backups of this node's volumes. A worker node does not have the state
// that they need.
func (n *Node) examineBackups() (findings []doctor.Finding) {
	if n.settings.Worker() || n.runner == nil {
		return nil
	}
	var withoutBackup []string
	var hasBackups, usesRestic bool
	n.cluster.Machine().View(func(v fsm.View) {
		usesRestic = slices.ContainsFunc(v.BackupSets(), func(set fsm.BackupSet) bool { return set.Settings.To != "" })
		hasBackups = len(v.BackupSets()) > 0
		for _, volume := range v.Volumes() {
			if volume.Home != n.self.ID {
				continue
			}
			if _, hasSet := v.BackupSetOf(volume.Name); !hasSet && len(v.VolumeUsers(volume.Name)) > 0 {
				withoutBackup = append(withoutBackup, volume.Name)
			}
		}
	})
	if len(withoutBackup) > 0 {
		fact, remedy := volumestatus.AdviseBackup(withoutBackup)
		findings = append(findings, doctor.Found(doctor.Note, backupCheck, "%s", fact).Mend("%s", remedy))
	}
	if err := n.runner.CheckCanFreeze(); hasBackups && err != nil {
		findings = append(findings, doctor.Found(doctor.Watch, backupCheck, "children that run here cannot be backed up: %v", err))
	}
	if usesRestic && restic.CheckInstalled() != nil {
		findings = append(findings, doctor.Found(doctor.Watch, backupCheck, "restic is not installed, so this node cannot store a backup in a repository").
			Mend("install it, for example with: apt install restic"))
	}
	return findings
}
