package fsm

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/shipping/repostate"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file records which node has the backup of each volume. A copy is recorded only when it is complete and on that
// node's disk, and the node keeps it for as long as it is recorded. backup_jobs.go makes the copies, and
// backup_restores.go restores them.

// backupLevel is the first level that has backups.
const backupLevel = 3

// maxBackupCopies leaves as much room for the backups of removed volumes as for those of existing volumes.
const maxBackupCopies = 2 * MaxVolumes

// BackupCopy is the latest backup of one volume. It belongs to the volume's ID, so it outlasts the volume, and a later
// volume with the same name gets a copy of its own.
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
}

// Name returns the name by which an operator restores or removes the copy, such as shop/pgdata@17.
func (c BackupCopy) Name() string { return c.Volume + "@" + strconv.FormatUint(c.Number, 10) }

// backupTable is the replicated state of backups. Its slices and what they point to are replaced, never modified, because
// an Image may share them.
type backupTable struct {
	Copies   []BackupCopy `cbor:"1,keyasint,omitempty"` // sorted by Volume and VolumeID
	Jobs     []BackupJob  `cbor:"2,keyasint,omitempty"` // sorted by Path
	Restores []Restore    `cbor:"3,keyasint,omitempty"` // oldest first
}

// IsZero lets a snapshot leave out a table that has become empty, as it leaves out one that was never used (P8).
func (t backupTable) IsZero() bool { return len(t.Copies)+len(t.Jobs)+len(t.Restores) == 0 }

// HasReplacedData reports whether the volume of a copy has been restored from another backup since the copy was made.
func (c BackupCopy) HasReplacedData(volume Volume) bool {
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
}

func (s *state) changeBackups(cmd *Command) Result {
	c := cmd.Backup
	switch {
	case s.level < backupLevel:
		return Result{Err: tree.ErrStale}
	case c.Op == BackupRemove:
		return Result{Err: s.removeBackup(c.Path, cmd.By)}
	case c.Op == BackupRestore && c.Restore != nil:
		return Result{Err: s.beginRestore(*c.Restore, c.Node, cmd)}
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

// putCopy adds a copy, or replaces the previous copy of its volume.
func (t *backupTable) putCopy(c BackupCopy) {
	i, found := slices.BinarySearchFunc(t.Copies, c, compareCopies)
	t.Copies = slices.Clone(t.Copies)
	if found {
		t.Copies[i] = c
	} else {
		t.Copies = slices.Insert(t.Copies, i, c)
	}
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
	if slices.ContainsFunc(s.backups.Restores, func(r Restore) bool { return !r.Ended && r.Copy == found.Number }) {
		return refusalError("backup.restoring", text(name))
	}
	s.dropCopies("its copy was removed", func(c BackupCopy) bool { return c == found })
	s.appendVolumeRecord("backup.removed", []string{name}, plainText(by))
	return nil
}

// checkBackupsOfLeaver refuses to let a node leave with a copy that is all that is left of its data, unless lose names
// the copy or its volume. It returns the rest of lose.
func (s *state) checkBackupsOfLeaver(n *Node, lose []string) (rest []string, err error) {
	var kept []string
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
		}
	}
	if len(kept) > 0 {
		return nil, refusalError("leave.backups", plainText(n.Name), text(strings.Join(kept, ", ")), text(strings.Join(kept, " --lose ")))
	}
	return rest, nil
}

// BackupCopies returns all copies, sorted by volume. The result stays valid after the View, and must not be changed.
func (v View) BackupCopies() []BackupCopy { return v.s.backups.Copies }

// BackupOf returns the copy of a volume. It ignores copies of earlier volumes with the same name.
func (v View) BackupOf(volume Volume) (BackupCopy, bool) {
	if i, found := slices.BinarySearchFunc(v.s.backups.Copies, BackupCopy{Volume: volume.Name, VolumeID: volume.ID}, compareCopies); found {
		return v.s.backups.Copies[i], true
	}
	return BackupCopy{}, false
}
