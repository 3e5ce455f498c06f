package risk

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/syntax/repoaddress"
	"github.com/selfware/selfware/internal/syntax/schedule"
	"github.com/selfware/selfware/tree"
)

// addLostCopies lists the mirrors and backups of running workers that end. It compares volumes, because another worker may take
// them over.
func (l *comparer) addLostCopies(names []string) {
	isMirrored := make(map[string]bool)
	for _, w := range l.after {
		for _, v := range w.Program.Volumes {
			isMirrored[v.Name] = isMirrored[v.Name] || w.Program.Mirror != 0
		}
	}
	before, after := l.Running.BackupsByVolume(), l.Next.BackupsByVolume()
	volumes := slices.Sorted(maps.Keys(before))
	for _, volume := range slices.Sorted(maps.Keys(after)) {
		if now := after[volume]; now != nil && (before[volume] == nil || before[volume].To == "") && l.volumeExists[volume] {
			l.addShortKeep(volume, now)
		}
	}
	for _, name := range names {
		old := l.before[name]
		for _, v := range old.Program.Volumes {
			if old.Program.Mirror != 0 && !isMirrored[v.Name] && l.volumeExists[v.Name] {
				l.risks.AddHarmful(MirrorLost, "the volume "+v.Name+" loses its mirror",
					l.adviseProtecting(name, v.Name, fmt.Sprintf("mirror: %dMiB", old.Program.Mirror>>20)))
			}
		}
		if old.Backup == nil {
			continue
		}
		for _, volume := range volumes {
			if before[volume] == old.Backup && l.volumeExists[volume] {
				l.addLostBackup(name, volume, old.Backup, after[volume])
			}
		}
	}
}

// addShortKeep is for an existing volume that gets a repository. That may have its snapshots already, as after a delete of the tree,
// and their keep is no longer known.
func (l *comparer) addShortKeep(volume string, now *tree.Backup) {
	if now.Keep > 0 && now.Keep < 24*time.Hour {
		l.risks.AddHarmful(HistoryShortened, fmt.Sprintf("the backups of the volume %s are kept for only %v, so the next backup deletes any older snapshots", volume, now.Keep),
			"raise `keep` in its backup; `m` means minutes")
	}
}

// addLostBackup does not quote the address of the repository, since it may have a password. now is nil if the backups end.
func (l *comparer) addLostBackup(worker, volume string, old, now *tree.Backup) {
	what, stored := "the backups of the volume "+volume, "`selfware-node tree "+l.Next.Name+" --file`"
	if now == nil {
		l.risks.AddHarmful(BackupLost, what+" end", l.adviseProtecting(worker, volume, fmt.Sprintf("backup: {schedule: %q}", old.Schedule))+
			", with any further keys of backup from "+stored)
		return
	}
	switch {
	case old.To == "":
	case now.To == "":
		l.risks.AddHarmful(BackupLost, what+" no longer go to a repository", "keep `to` and `env` in its backup, as in "+stored)
	case !repoaddress.IsSameRepository(old.To, now.To):
		l.risks.AddHarmful(BackupLost, what+" go to another repository, so the earlier snapshots are no longer listed", "keep `to` in its backup, as in "+stored)
	case now.Keep > 0 && (old.Keep == 0 || now.Keep < old.Keep):
		l.risks.AddHarmful(HistoryShortened, fmt.Sprintf("%s are kept for only %v, so the next backup deletes older snapshots", what, now.Keep),
			"leave `keep` in its backup as it is in "+stored+"; `m` means minutes")
	}
	if old.Schedule != schedule.Manual && now.Schedule == schedule.Manual {
		l.risks.AddHarmful(BackupLost, what+" no longer run by themselves", fmt.Sprintf("keep `schedule: %q` in its backup", old.Schedule))
	}
}

// adviseProtecting says how a volume keeps a setting that it has from a running worker.
func (l *comparer) adviseProtecting(worker, volume, setting string) string {
	if now := l.after[worker]; now == nil || !now.Program.HasVolume(volume) {
		return "keep that volume in use, and " + l.advice.AdviseSetting("its user", setting)
	}
	return l.advice.AdviseSetting(worker, setting)
}
