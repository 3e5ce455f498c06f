package fsm

import "github.com/selfware/selfware/fsm/mirror/record"

// This file is the part of old_rules_commands.go that is about volumes, their mirrors and their backups.

// oldMaxVolumes is MaxVolumes below manyVolumesLevel.
const oldMaxVolumes = 1000

func (s *state) changeVolumesByOldRules(c VolumeChange, by string) Result {
	if s.level < markLevel && (c.Op == VolumeMarks || c.Op == VolumeAccept) {
		c.Op = "" // like any unknown operation
	}
	res := s.changeVolumes(&c, by)
	if s.level >= volumeOriginLevel || c.Op != VolumeCommit {
		return res
	}
	for _, volume := range s.volumes.Volumes {
		known := *volume
		known.Created, known.BeganEmpty = 0, false
		if s.level < earlyCopyLevel {
			known.MinMirrorSize = 0
		}
		if known != *volume {
			s.volumes.put(known)
		}
	}
	return res
}

func (s *state) changeMirrorByOldRules(c *record.Change, by string) Result {
	res := s.changeMirror(c, by)
	if volume, _ := s.volumes.find(c.Volume); s.level < earlyCopyLevel && volume.Mirror != nil && volume.Mirror.IsNew {
		next := *volume.Mirror
		next.IsNew, volume.Mirror = false, &next
		s.volumes.put(volume)
	}
	return res
}

// forgetForcedPair gives a mirror that forceCopy has promoted the number that it has just drawn, even if the previous pair had
// a higher number.
func (s *state) forgetForcedPair(m *record.Mirror) {
	m.Pair, m.ForcedPair, m.ForcedCopy = s.volumes.Counter, 0, ""
}

func (s *state) changeBackupsByOldRules(c Command) Result {
	if s.level >= repositoryLevel {
		return s.changeBackups(&c)
	}
	change := *c.Backup
	change.Repository.Address, c.Backup = "", &change // nothing is recorded about a repository without an address
	res := s.changeBackups(&c)
	if job := (View{s: s}).BackupJob(change.Path); job.DueSinceSuccess != 0 {
		job.DueSinceSuccess = 0
		s.backups.putJob(job, job.Run)
	}
	return res
}
