package fsm

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file restores volumes from a backup. A restore is a Transfer that begins in TransferCopying. Its node first makes
// sure that it has the data, while the workers still run. Then the leader stops them, commits the transfer, and starts
// them again. They are also started again if the restore fails, and by the next leader if this one is lost.

// TransferRestore is the kind of such a transfer.
const TransferRestore TransferKind = "restore"

// maxEndedRestores is how many restores are kept after their end, so that their requesters learn the result.
const maxEndedRestores = 16

// Restore has what a transfer of the kind TransferRestore needs in addition, and its result.
type Restore struct {
	// Number is the Generation of the transfer.
	Number  uint64   `cbor:"1,keyasint,omitempty"`
	Volumes []string `cbor:"2,keyasint"`
	// At is the instant of the backup.
	At tree.WallTime `cbor:"3,keyasint"`
	// Copy is the BackupCopy.Number to restore. Those copies become the volumes, and are then no longer backups.
	Copy uint64 `cbor:"4,keyasint,omitempty"`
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
}

// beginRestore begins to restore the copies r.Copy on their node, or r.Snapshots on the given node.
func (s *state) beginRestore(r Restore, node string, cmd *Command) (err error) {
	if len(r.Volumes) == 0 || r.Copy == 0 && (len(r.Snapshots) != len(r.Volumes) || r.Settings == nil) {
		return tree.ErrStale
	}
	if err := checkVolumeNames(r.Volumes); err != nil {
		return err
	}
	if r.Copy != 0 {
		if node, err = s.findNodeOfCopies(r); err != nil {
			return err
		}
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
	s.beginTransfer(t)
	r.Number, r.By, r.Request = s.volumes.Counter, cmd.By, cmd.Request
	r.ToStart, r.Ended, r.Failure = nil, false, ""
	s.backups.Restores = append(slices.Clip(s.backups.Restores), r)
	return nil
}

// volumeRestore makes newTransfer return a restore.
const volumeRestore = VolumeOp(TransferRestore)

func (s *state) findNodeOfCopies(r Restore) (node string, err error) {
	for _, name := range r.Volumes {
		c, err := s.findCopy(BackupCopy{Volume: name, Number: r.Copy}.Name())
		if err != nil {
			return "", err
		}
		if n := s.nodes[c.Node]; n == nil || n.State != NodeAlive {
			return "", refusalError("backup.down", text(c.Name()), plainText(c.NodeName))
		}
		node = c.Node
	}
	return node, nil
}

// updateRestore changes a copy of the restore with a number, and forgets the oldest restores that are over.
func (s *state) updateRestore(number uint64, change func(*Restore)) {
	restores := slices.Clone(s.backups.Restores)
	change(&restores[slices.IndexFunc(restores, func(r Restore) bool { return r.Number == number })])
	isOver := func(r Restore) bool { return r.Ended && len(r.ToStart) == 0 && r.Number != number }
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
	if t.Kind != TransferRestore || t.Phase != TransferStopping || v.s.placed.where[path] == "" || !haveCommonName(v.s.volumesByPath[path], t.Volumes) {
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
		s.volumes.put(volume)
	}
	s.dropCopies("its copy was restored", func(c BackupCopy) bool { return c.Number == r.Copy && slices.Contains(r.Volumes, c.Volume) })
	s.updateRestore(r.Number, func(r *Restore) {
		r.Ended = true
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
