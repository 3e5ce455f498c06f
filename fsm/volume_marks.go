package fsm

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file lets a node notice that its copy of a volume was put back to an earlier state (P23).
//
// A generation changes only in a transfer, so a snapshot of the disk usually has the current generation. Therefore the
// home also keeps a counter in its copy, the mark, and raises it as the volume is used (package internal/storage/volume). The
// state records a mark only after it is on the home's disk. So the current copy always has at least the recorded mark,
// and a copy with a lower mark is an older copy.

// These operations are about marks.
const (
	VolumeMarks  VolumeOp = "marks"  // by the leader, to record Marks
	VolumeAccept VolumeOp = "accept" // by an operator, for one volume: its home may use an older copy
)

// VolumeMark is the mark that the home of a volume has on its disk.
type VolumeMark struct {
	Name       string `cbor:"1,keyasint"`
	Generation uint64 `cbor:"2,keyasint"`
	Mark       uint64 `cbor:"3,keyasint"`
}

// recordMarks raises the marks of volumes. It ignores a mark that is not higher, or belongs to another generation.
func (s *state) recordMarks(marks []VolumeMark) Result {
	volumes := slices.Clone(s.volumes.Volumes)
	var raised []string
	for _, m := range marks {
		i, exists := s.volumes.search(m.Name)
		if exists && volumes[i].Generation == m.Generation && volumes[i].Mark < m.Mark {
			volumes[i] = new(*volumes[i])
			volumes[i].Mark, volumes[i].AcceptsOlder = m.Mark, false
			raised = append(raised, m.Name)
		}
	}
	if len(raised) == 0 {
		return Result{Err: tree.ErrStale}
	}
	s.volumes.Volumes = volumes
	s.markVolumesChanged(raised)
	return Result{}
}

// acceptOlderCopy lets the home of a volume make its older copy the current copy. The home gives that copy the next
// mark, so marks never fall, and every other snapshot still counts as older.
func (s *state) acceptOlderCopy(name, by string) Result {
	volume, exists := s.volumes.find(name)
	if !exists {
		return Result{Err: unknownVolumeError(name)}
	}
	volume.AcceptsOlder = true
	s.volumes.put(volume)
	s.appendVolumeRecord("volume.accepted", []string{name}, plainText(volume.HomeName), plainText(by))
	return Result{}
}
