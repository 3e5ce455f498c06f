package fsm

import (
	"slices"
	"time"
)

// This file keeps a backup for a day after its restore. Whatever has damaged the data may damage it again at once, and the
// next backup then has that damage. The day is cluster time, so a wrong clock cannot shorten it.

const (
	keepRestored = 24 * time.Hour
	// maxCopiesOfVolume limits the copies that restores keep of one volume.
	maxCopiesOfVolume = 32
)

// usesUpCopy reports whether the copies of a restore become its volumes.
func (r Restore) usesUpCopy() bool { return r.Copy != 0 && len(r.Sources) == 0 }

func (t *backupTable) isBeingRestored(c BackupCopy) bool {
	return slices.ContainsFunc(t.Restores, func(r Restore) bool { return !r.Ended && r.Copy == c.Number })
}

// keepBackupOf begins the day for which the backup of a restore is kept.
func (s *state) keepBackupOf(r *Restore) {
	if s.oldRulesLackKeptBackups() {
		return
	}
	if r.usesUpCopy() {
		return
	}
	if r.Copy == 0 {
		r.KeptUntil = s.clock + keepRestored
		return
	}
	s.backups.Copies = slices.Clone(s.backups.Copies)
	for i, c := range s.backups.Copies {
		if c.Number == r.Copy {
			s.backups.Copies[i].KeptUntil = s.clock + keepRestored
		}
	}
}

// mayShareFiles reports whether two copies may have hard links to the same files. A restore that uses up one of them deletes
// the other.
func mayShareFiles(a, b BackupCopy) bool { return compareCopies(a, b) == 0 && a.Node == b.Node }

// checkKeptCopies refuses a restore of c that would keep too many copies, destroy a kept copy, or meet another restore
// while one of the two uses up its copy.
func (s *state) checkKeptCopies(r Restore, c BackupCopy) error {
	if s.oldRulesLackKeptBackups() {
		return nil
	}
	copies := s.backups.copiesOfSameVolume(c)
	if c.KeptUntil == 0 && len(copies) > maxCopiesOfVolume {
		return refusalError("restore.too-many", text(c.Volume), numberText(maxCopiesOfVolume), text(copies[0].Name()))
	}
	for _, other := range copies {
		conflicts := func(running Restore) bool {
			return !running.Ended && running.Copy == other.Number && (running.usesUpCopy() || r.usesUpCopy())
		}
		switch {
		case !mayShareFiles(c, other):
		case slices.ContainsFunc(s.backups.Restores, conflicts):
			return refusalError("backup.restoring", text(other.Name()))
		case r.usesUpCopy() && other != c && other.KeptUntil > s.clock:
			return refusalError("restore.shares", text(c.Name()), text(other.Name()))
		}
	}
	return nil
}

// dropUsedUpCopies forgets the copies that have become the volumes of a restore, and those that share files with them.
func (s *state) dropUsedUpCopies(r Restore) {
	usedUp := slices.DeleteFunc(slices.Clone(s.backups.Copies), func(c BackupCopy) bool {
		return c.Number != r.Copy || !slices.Contains(r.Volumes, c.Volume)
	})
	s.dropCopies("its copy was restored", func(c BackupCopy) bool {
		return slices.ContainsFunc(usedUp, func(used BackupCopy) bool { return mayShareFiles(used, c) })
	})
}

// HasExpired reports whether a copy that was kept after a restore may go at the cluster time now. That needs a newer copy
// which could be restored instead.
func (v View) HasExpired(c BackupCopy, now time.Duration) bool {
	if c.KeptUntil == 0 || now < c.KeptUntil || v.s.backups.isBeingRestored(c) {
		return false
	}
	volume, _ := v.Volume(c.Volume)
	latest, _ := v.BackupOf(Volume{Name: c.Volume, ID: c.VolumeID})
	holder := v.s.nodes[latest.Node]
	return latest.Number > c.Number && !latest.HasReplacedData(volume) && holder != nil && holder.State == NodeAlive
}
