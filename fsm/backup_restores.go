package fsm

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file restores volumes from a backup. A restore is a Transfer that begins in tree.TransferCopying. Its node first makes
// sure that it has the data, while the workers still run. Then the leader stops them, commits the transfer, and starts
// them again. They are also started again if the restore fails, and by the next leader if this one is lost.

// TransferRestore is the kind of such a transfer.
const TransferRestore TransferKind = "restore"

// maxEndedRestores is how many restores are kept after their end, so that their requesters learn the result.
// Up to maxKeptRestores stay while they keep snapshots.
const (
	maxEndedRestores = 16
	maxKeptRestores  = 256
)

// Restore has what a transfer of the kind TransferRestore needs in addition, and its result.
type Restore struct {
	// Number is the Generation of the transfer.
	Number  uint64   `cbor:"1,keyasint,omitempty"`
	Volumes []string `cbor:"2,keyasint"`
	// At is the instant of the backup.
	At tree.WallTime `cbor:"3,keyasint"`
	// Copy is the BackupCopy.Number to restore. Sources names the copy's volume for each of Volumes. Without Sources, the
	// restore uses up the copies: they become their volumes, and are then no longer backups.
	Copy    uint64   `cbor:"4,keyasint,omitempty"`
	Sources []string `cbor:"13,keyasint,omitempty" json:"sources" level:"4"`
	// Without Copy, Snapshots has the id of a snapshot for each volume, in the repository of Settings.
	Snapshots []string     `cbor:"5,keyasint,omitempty"`
	Settings  *tree.Backup `cbor:"6,keyasint,omitempty"`
	By        string       `cbor:"7,keyasint,omitempty"`
	Request   string       `cbor:"8,keyasint,omitempty"`
	// Bytes is the size of all volumes.
	Bytes int64 `cbor:"12,keyasint,omitempty"`
	// ToStart has the workers that must be started after the end, and have not been yet.
	ToStart []string `cbor:"9,keyasint,omitempty"`
	// Ended is set once the transfer has ended. Failure is why it has changed nothing, or "" if it was committed.
	Ended   bool   `cbor:"10,keyasint,omitempty"`
	Failure string `cbor:"11,keyasint,omitempty"`
	// MayUseUp is set if the restore has failed for lack of space, which a restore without Sources would not need.
	MayUseUp bool `cbor:"14,keyasint,omitempty" level:"4"`
	// KeptUntil is the cluster time until which the Snapshots do not expire.
	KeptUntil time.Duration `cbor:"15,keyasint,omitempty" level:"4"`
	// CommittedAt is when the restore has replaced the data. The last snapshots before that time do not expire until the
	// cluster time PreviousKeptUntil.
	CommittedAt       tree.WallTime `cbor:"16,keyasint,omitempty" level:"8"`
	PreviousKeptUntil time.Duration `cbor:"17,keyasint,omitempty" level:"8"`
}

// beginRestore begins a restore on the given node. A restore that uses up its copies is on their node instead.
func (s *state) beginRestore(r Restore, node string, cmd *Command) (err error) {
	if len(r.Volumes) == 0 || r.Copy == 0 && (len(r.Snapshots) != len(r.Volumes) || r.Settings == nil) {
		return tree.ErrStale
	}
	if len(r.Sources) > 0 && len(r.Sources) != len(r.Volumes) {
		return tree.ErrStale
	}
	if err := checkVolumeNames(r.Volumes); err != nil {
		return err
	}
	from := ""
	if r.usesUpCopy() {
		node, err = s.findNodeOfCopies(r, r.Volumes)
	} else {
		from, err = s.findNodeOfCopies(r, r.Sources)
	}
	if err != nil {
		return err
	}
	t, err := s.newTransfer(&VolumeChange{Op: volumeRestore, Volumes: r.Volumes, Node: node}, cmd.By)
	if err != nil {
		return err
	}
	for _, path := range s.usersOfVolumes(r.Volumes) {
		if worker, _ := s.trees[tree.TreeName(path)].Find(path); worker.Paused() != nil {
			return refusalError("restore.paused", text(path))
		}
	}
	t.From = from
	s.beginTransfer(t)
	s.keepBackupOf(&r)
	r.Number, r.By, r.Request = s.volumes.Counter, cmd.By, cmd.Request
	r.ToStart, r.Ended, r.Failure = nil, false, ""
	s.backups.Restores = append(slices.Clip(s.backups.Restores), r)
	return nil
}

// volumeRestore makes newTransfer return a restore.
const volumeRestore = VolumeOp(TransferRestore)

// findNodeOfCopies returns the node that has the copies r.Copy of some volumes, or the reason why they cannot be restored.
func (s *state) findNodeOfCopies(r Restore, volumes []string) (node string, err error) {
	for _, name := range volumes {
		c, err := s.findCopy(BackupCopy{Volume: name, Number: r.Copy}.Name())
		if err != nil {
			return "", err
		}
		if n := s.nodes[c.Node]; n == nil || n.State != NodeAlive {
			return "", refusalError("backup.down", text(c.Name()), plainText(c.NodeName))
		}
		if err := s.checkKeptCopies(r, c); err != nil {
			return "", err
		}
		node = c.Node
	}
	return node, nil
}

// updateRestore changes a copy of the restore with a number, and forgets the oldest restores that are over.
func (s *state) updateRestore(number uint64, change func(*Restore)) {
	restores := slices.Clone(s.backups.Restores)
	change(&restores[slices.IndexFunc(restores, func(r Restore) bool { return r.Number == number })])
	isOver := func(r Restore) bool {
		isKept := max(r.KeptUntil, r.PreviousKeptUntil) > s.clock && len(restores) <= maxKeptRestores
		return r.Ended && len(r.ToStart) == 0 && r.Number != number && !isKept
	}
	for len(restores) > maxEndedRestores && slices.ContainsFunc(restores, isOver) {
		oldest := slices.IndexFunc(restores, isOver)
		restores = slices.Delete(restores, oldest, oldest+1)
	}
	s.backups.Restores = restores
}

func (r *Restore) addToStart(path string) {
	if !slices.Contains(r.ToStart, path) {
		r.ToStart = append(slices.Clip(r.ToStart), path)
	}
}

// stopForRestore stops a worker that runs on the volumes of a restore.
func (s *state) stopForRestore(number uint64, path string) Result {
	i := s.volumes.transferIndex(number)
	if i < 0 || !(View{s: s}).MustStopForRestore(s.volumes.Transfers[i], path) {
		return Result{Err: tree.ErrStale}
	}
	ds, err := s.stepTree(s.trees[tree.TreeName(path)], tree.Stop{Path: path, By: restoreAuthor(s.volumes.Transfers[i].By)})
	if err == nil {
		s.updateRestore(number, func(r *Restore) { r.addToStart(path) })
	}
	return Result{Err: err, Decisions: ds}
}

func restoreAuthor(by string) string { return cmp.Or(by, "an operator") + ", for a restore" }

// MustStopForRestore reports whether a transfer is a restore that waits for the worker at path, which has not been asked
// to stay stopped.
func (v View) MustStopForRestore(t Transfer, path string) bool {
	if t.Kind != TransferRestore || t.Phase != tree.TransferStopping || v.s.placed.where[path] == "" || !haveCommonName(v.s.volumesByPath[path], t.Volumes) {
		return false
	}
	return !v.s.trees[tree.TreeName(path)].IsStoppedByOperator(path)
}

func (s *state) startAfterRestore(number uint64, path string) Result {
	r, _ := View{s: s}.Restore(number)
	if !r.Ended || !slices.Contains(r.ToStart, path) {
		return Result{Err: tree.ErrStale}
	}
	s.updateRestore(number, func(r *Restore) {
		r.ToStart = slices.DeleteFunc(slices.Clone(r.ToStart), func(other string) bool { return other == path })
	})
	t := s.trees[tree.TreeName(path)]
	if t == nil {
		return Result{}
	}
	s.clearStartFailures(t, path)
	ds, _ := s.stepTree(t, tree.Start{Path: path, By: restoreAuthor(r.By)}) // refused if an operator has stopped its supervisor
	return Result{Decisions: ds}
}

// commitRestore completes the commit of a restore's transfer. The workers that have failed on the previous data start too.
func (s *state) commitRestore(t Transfer) {
	r, _ := View{s: s}.Restore(t.Generation)
	for _, volume := range (View{s: s}).ExistingVolumes(t.Volumes) {
		volume.RestoredFrom = r.At
		if r.At < volume.Created || len(r.Sources) > 0 && !slices.Equal(r.Sources, r.Volumes) {
			volume.BeganEmpty = false
		}
		s.volumes.put(volume)
	}
	if r.usesUpCopy() {
		s.dropUsedUpCopies(r)
	}
	s.updateRestore(r.Number, func(r *Restore) {
		r.Ended = true
		s.keepPreviousBackup(r)
		s.keepBackupOf(r)
		for _, path := range s.usersOfVolumes(t.Volumes) {
			if s.trees[tree.TreeName(path)].HasFailed(path) {
				r.addToStart(path)
			}
		}
	})
	s.appendVolumeRecord("volume.restored", t.Volumes, plainText(s.nodeName(t.To)), text(r.At.Time().Format(time.DateTime)+" UTC"), plainText(t.By))
}

// failRestore records that the transfer of a restore has ended without a commit.
func (s *state) failRestore(t Transfer, why string) {
	why = cmp.Or(why, "it was cancelled")
	s.updateRestore(t.Generation, func(r *Restore) { r.Ended, r.Failure = true, why })
	s.appendVolumeRecord("restore.failed", t.Volumes, plainText(why))
}

// noteLackOfSpace records that the target of a transfer has no room for the volumes.
func (s *state) noteLackOfSpace(t Transfer) {
	if t.Kind == TransferRestore && t.From == t.To {
		s.updateRestore(t.Generation, func(r *Restore) { r.MayUseUp = slices.Equal(r.Sources, r.Volumes) })
	}
}

// Restores returns the restores that are under way, and the last ones that have ended. The result stays valid after the
// View, and must not be changed.
func (v View) Restores() []Restore { return v.s.backups.Restores }

// Restore returns the restore with a number.
func (v View) Restore(number uint64) (Restore, bool) {
	for _, r := range v.s.backups.Restores {
		if r.Number == number {
			return r, true
		}
	}
	return Restore{}, false
}
