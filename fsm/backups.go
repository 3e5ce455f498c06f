package fsm

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file records which node has the backup of each volume. A copy is recorded only when it is complete and on that
// node's disk, and the node keeps it for as long as it is recorded. backup_jobs.go makes the copies, and
// backup_restores.go restores them.

// backupCopyLimit leaves as much room for the backups of removed volumes as for those of existing volumes.
func (s *state) backupCopyLimit() int { return 2 * s.volumeLimit() }

// BackupCopy is the latest backup of one volume, or an older one that a restore or a move keeps. It belongs to the volume's ID, so it
// outlasts the volume, and a later volume with the same name gets a copy of its own.
type BackupCopy struct {
	Volume   string `cbor:"1,keyasint"`
	VolumeID uint64 `cbor:"2,keyasint"`
	// Number identifies the backup. The volumes that were copied at the same instant share it, and all following fields.
	Number uint64 `cbor:"3,keyasint"`
	// Node is the id of the node that has the copy. NodeName is its name, which outlasts the node's record.
	Node     string `cbor:"4,keyasint"`
	NodeName string `cbor:"5,keyasint"`
	// At is the instant whose data the copy has.
	At tree.WallTime `cbor:"6,keyasint"`
	// Bytes is the size of all volumes of the backup, and Paused is how long their users were frozen.
	Bytes  int64         `cbor:"7,keyasint,omitempty"`
	Paused time.Duration `cbor:"8,keyasint,omitempty"`
	// KeptUntil is the cluster time until which no newer copy replaces this one. It is 0 unless a restore keeps the copy.
	KeptUntil time.Duration `cbor:"20,keyasint,omitempty" level:"4"`
	// IsBeforeRestore is set if the copy is kept as the last one before a restore, and has not been restored since.
	IsBeforeRestore bool `cbor:"21,keyasint,omitempty" level:"8"`
}

// Name returns the name by which an operator restores or removes the copy, such as shop/pgdata@17.
func (c BackupCopy) Name() string { return c.Volume + "@" + strconv.FormatUint(c.Number, 10) }

// backupTable is the replicated state of backups. Its slices and what they point to are replaced, never modified, because
// an Image may share them.
type backupTable struct {
	Copies   []BackupCopy `cbor:"1,keyasint,omitempty"` // sorted by Volume, VolumeID and Number
	Jobs     []BackupJob  `cbor:"2,keyasint,omitempty"` // sorted by Path
	Restores []Restore    `cbor:"3,keyasint,omitempty"` // oldest first
}

// IsZero lets a snapshot leave out a table that has become empty, as it leaves out one that was never used (P8).
func (t backupTable) IsZero() bool { return len(t.Copies)+len(t.Jobs)+len(t.Restores) == 0 }

// HasReplacedData reports whether the volume of a copy has been restored from another backup since the copy was made.
func (c BackupCopy) HasReplacedData(volume Volume) bool {
	if c.KeptUntil != 0 && !c.IsBeforeRestore && c.At <= volume.RestoredFrom {
		return false
	}
	return c.VolumeID == volume.ID && volume.RestoredFrom != 0 && c.Number < volume.Generation
}

// BackupOp is the operation of a BackupChange.
type BackupOp string

// These operations name the Path of a BackupJob. All but BackupRequest are the leader's.
const (
	BackupTick    BackupOp = "tick"    // sets the Timer
	BackupRequest BackupOp = "request" // adds a run
	BackupForget  BackupOp = "forget"  // removes the job of a set that no longer exists
	// The following are stale unless the job's run has this Step.
	BackupBegin  BackupOp = "begin"  // ends BackupWaiting; Node gets the copy
	BackupCopied BackupOp = "copied" // ends BackupCopying; Copy has At, Bytes and Paused
	BackupStored BackupOp = "stored" // ends BackupStoring
	BackupRetry  BackupOp = "retry"  // like BackupFail, but the run begins again if it has attempts left
	BackupFail   BackupOp = "fail"
	BackupCancel BackupOp = "cancel"
)

// The other operations.
const (
	BackupRemove  BackupOp = "remove"  // by an operator; Path is the Name of a copy
	BackupRestore BackupOp = "restore" // by an operator; it begins a Restore on Node
	BackupExpire  BackupOp = "expire"  // by the leader; it removes the copies for which View.HasExpired holds
	// By the leader. Step is the Number of a Restore, and Path is a worker.
	RestoreStops  BackupOp = "stop"
	RestoreStarts BackupOp = "start"
)

// BackupChange is the body of TypeBackup.
type BackupChange struct {
	Op      BackupOp     `cbor:"1,keyasint"`
	Path    string       `cbor:"2,keyasint,omitempty"`
	Step    uint64       `cbor:"3,keyasint,omitempty"`
	Node    string       `cbor:"4,keyasint,omitempty"`
	Why     string       `cbor:"5,keyasint,omitempty"`
	Timer   *BackupTimer `cbor:"6,keyasint,omitempty"`
	Copy    *BackupCopy  `cbor:"7,keyasint,omitempty"`
	Restore *Restore     `cbor:"8,keyasint,omitempty"`
	// Request is for BackupRequest, and Repository is for BackupStored.
	Request    repostate.Request `cbor:"20,keyasint,omitzero"`
	Repository repostate.State   `cbor:"21,keyasint,omitzero" level:"4"`
	// Snapshot makes BackupRemove remove a snapshot in a repository, instead of a copy.
	Snapshot *RemovedSnapshot `cbor:"22,keyasint,omitempty" key:"remove a snapshot" level:"9"`
}

func (s *state) changeBackups(cmd *Command) Result {
	c := cmd.Backup
	switch {
	case c.Op == BackupRemove && c.Snapshot != nil:
		return Result{Err: s.removeSnapshot(*c.Snapshot, cmd.By)}
	case c.Op == BackupRemove:
		return Result{Err: s.removeBackup(c.Path, cmd.By)}
	case c.Op == BackupRestore && c.Restore != nil:
		return Result{Err: s.beginRestore(*c.Restore, c.Node, cmd)}
	case c.Op == BackupExpire:
		s.dropCopies("its copy has expired", func(c BackupCopy) bool { return View{s: s}.HasExpired(c, s.clock) })
		return Result{}
	case c.Op == RestoreStops:
		return s.stopForRestore(c.Step, c.Path)
	case c.Op == RestoreStarts:
		return s.startAfterRestore(c.Step, c.Path)
	}
	return Result{Err: s.changeBackupJob(c, cmd)}
}

func compareCopies(a, b BackupCopy) int {
	return cmp.Or(cmp.Compare(a.Volume, b.Volume), cmp.Compare(a.VolumeID, b.VolumeID))
}

// copiesOfSameVolume returns all copies of the volume of c, the oldest first.
func (t *backupTable) copiesOfSameVolume(c BackupCopy) []BackupCopy {
	first, _ := slices.BinarySearchFunc(t.Copies, c, compareCopies)
	end := first
	for end < len(t.Copies) && compareCopies(t.Copies[end], c) == 0 {
		end++
	}
	return t.Copies[first:end]
}

func (t *backupTable) countVolumesWithCopies() int {
	return len(slices.CompactFunc(slices.Clone(t.Copies), func(a, b BackupCopy) bool { return compareCopies(a, b) == 0 }))
}

// putCopy adds the latest copy of a volume. It replaces the previous copies, except those that are kept after a restore. If
// sparesOldest is set, the oldest of the others stays too.
func (t *backupTable) putCopy(c BackupCopy, sparesOldest bool) {
	var spared BackupCopy
	previous := t.copiesOfSameVolume(c)
	if i := slices.IndexFunc(previous, func(old BackupCopy) bool { return old.KeptUntil == 0 }); i >= 0 && sparesOldest {
		spared = previous[i]
	}
	isReplaced := func(old BackupCopy) bool { return compareCopies(old, c) == 0 && old.KeptUntil == 0 && old != spared }
	t.Copies = slices.DeleteFunc(slices.Clone(t.Copies), isReplaced)
	first, _ := slices.BinarySearchFunc(t.Copies, c, compareCopies)
	t.Copies = slices.Insert(t.Copies, first+len(t.copiesOfSameVolume(c)), c)
}

// dropCopies removes the copies that match, and ends the runs that still store them in a repository.
func (s *state) dropCopies(why string, matches func(BackupCopy) bool) {
	for _, c := range s.backups.Copies {
		if matches(c) {
			s.cancelRunsThatRead(c, why)
		}
	}
	if slices.ContainsFunc(s.backups.Copies, matches) {
		s.backups.Copies = slices.DeleteFunc(slices.Clone(s.backups.Copies), matches)
	}
}

func (s *state) findCopy(name string) (BackupCopy, error) {
	for _, c := range s.backups.Copies {
		if c.Name() == name {
			return c, nil
		}
	}
	return BackupCopy{}, message.Refuse(tree.ErrUnknown, "backup.unknown", plainText(name))
}

func (s *state) removeBackup(name, by string) error {
	found, err := s.findCopy(name)
	if err != nil {
		return err
	}
	if s.backups.isBeingRestored(found) {
		return refusalError("backup.restoring", text(name))
	}
	s.dropCopies("its copy was removed", func(c BackupCopy) bool { return c == found })
	s.appendVolumeRecord("backup.removed", []string{name}, plainText(by))
	return nil
}

// checkBackupsOfLeaver refuses to let a node leave with a copy that is all that is left of its data or is kept after a
// restore, unless lose names the copy or its volume. It returns the rest of lose.
func (s *state) checkBackupsOfLeaver(n *Node, lose []string) (rest []string, err error) {
	var kept, restored []string
	rest = slices.Clone(lose)
	for _, c := range s.backups.Copies {
		if c.Node != n.ID {
			continue
		}
		rest = slices.DeleteFunc(rest, func(name string) bool { return name == c.Name() })
		volume, _ := s.volumes.find(c.Volume)
		home := s.nodes[volume.Home]
		// A node cannot leave with its own volumes, unless they are given up too.
		hasOriginal := volume.ID == c.VolumeID && home != nil && (home.State == NodeAlive || home.ID == n.ID)
		if !hasOriginal && !slices.Contains(lose, c.Name()) {
			kept = append(kept, c.Name())
		} else if c.KeptUntil > s.clock && n.State == NodeAlive && !slices.Contains(lose, c.Name()) {
			restored = append(restored, c.Name())
		}
	}
	if len(kept) > 0 {
		return nil, refusalError("leave.backups", plainText(n.Name), text(strings.Join(kept, ", ")), text(strings.Join(kept, " --lose ")))
	}
	if len(restored) > 0 {
		return nil, refusalError("leave.restored", plainText(n.Name), text(strings.Join(restored, ", ")), text(strings.Join(restored, " --lose ")))
	}
	return rest, nil
}

// BackupCopies returns all copies, sorted by volume. The result stays valid after the View, and must not be changed.
func (v View) BackupCopies() []BackupCopy { return v.s.backups.Copies }

// BackupOf returns the latest copy of a volume. It ignores copies of earlier volumes with the same name.
func (v View) BackupOf(volume Volume) (BackupCopy, bool) {
	if copies := v.s.backups.copiesOfSameVolume(BackupCopy{Volume: volume.Name, VolumeID: volume.ID}); len(copies) > 0 {
		return copies[len(copies)-1], true
	}
	return BackupCopy{}, false
}
