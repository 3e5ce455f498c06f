package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file keeps a replaced copy for a day, so that an operator can promote it. The copy stays in place while the node has no part
// in the mirror. If the node becomes the standby, the copy's folder is set aside. Each folder has its own state, and the two change
// places in one step, so a crash never mixes them.

const keptFolder = "kept"

func (w *imageLoop) asideDir() string {
	return filepath.Join(filepath.Dir(w.device.Dir), keptFolder, filepath.Base(w.device.Dir))
}

// hasCompleteCopy reports whether the image in a folder with this state could be promoted. It must not be attached.
func (w *imageLoop) hasCompleteCopy(dir string, s imageState) bool {
	return s.IsComplete && s.WasUsed && w.node.kernel.newDevice(w.device.Minor, dir).IsConsistent()
}

// readAside returns the state of the image that is set aside, and whether that is a complete copy of this mirror.
func (w *imageLoop) readAside() (s imageState, isComplete bool) {
	s, err := readState(w.asideDir())
	isOwn := s.Cluster == w.state.Cluster && s.Node == w.state.Node && s.VolumeID == w.state.VolumeID
	return s, err == nil && isOwn && w.hasCompleteCopy(w.asideDir(), s)
}

// swapWithAside sets the imageLoop's folder aside, and puts the other folder in its place, with the state next. The device must not exist.
func (w *imageLoop) swapWithAside(next imageState) error {
	aside := w.asideDir()
	next.Minor, next.OutdatedAt = w.state.Minor, 0
	if err := w.node.kernel.writeState(aside, next); err != nil {
		return err
	}
	if err := w.saveState(func(s *imageState) { s.OutdatedAt = time.Now().Unix() }); err != nil {
		return err
	}
	if err := unix.Renameat2(unix.AT_FDCWD, w.device.Dir, unix.AT_FDCWD, aside, unix.RENAME_EXCHANGE); err != nil {
		return &os.LinkError{Op: "exchange", Old: w.device.Dir, New: aside, Err: err}
	}
	w.state = next
	return errors.Join(linux.SyncDir(filepath.Dir(aside)), linux.SyncDir(filepath.Dir(w.device.Dir)))
}

// setCopyAside saves a complete image from being reset, if there is room for a new image. The device must not exist.
func (w *imageLoop) setCopyAside(t steps.Task) error {
	earlier, hasEarlier := w.readAside()
	space := steps.Report{HasSetAside: hasEarlier}
	_, space.Free = w.device.MeasureSpace()
	switch {
	case hasEarlier && !w.state.IsComplete && !w.hasRoomBesideAside(t): // something else has taken the room meanwhile
		w.log.Warn("deleting the previous copy of a volume, because the new copy needs its room")
		return w.deleteAside()
	case !w.hasCompleteCopy(w.device.Dir, w.state):
		return nil
	case hasEarlier && earlier.Pair < t.ForcedPair && w.state.Pair >= t.ForcedPair: // only the earlier copy has the lost writes
		return nil
	case !space.HasRoomToSetAside(imageSizeOf(t)):
		w.log.Warn("overwriting the previous copy of a volume, because there is no room to keep it")
		return nil
	}
	if err := w.deleteAside(); err != nil {
		return err
	}
	if err := os.MkdirAll(w.asideDir(), 0o700); err != nil {
		return err
	}
	w.log.Info("setting the previous copy of a volume aside for a day", "folder", w.asideDir())
	s := w.state // WasUsed keeps the two folders from being deleted at once if the node loses its role
	return w.swapWithAside(imageState{ImageOwner: s.ImageOwner, ID: s.ID, WasUsed: true})
}

// hasRoomBesideAside reports whether the image can be completed while another image is set aside.
func (w *imageLoop) hasRoomBesideAside(t steps.Task) bool {
	allocated, _ := w.device.MeasureSpace()
	_, free := w.node.kernel.newDevice(w.device.Minor, w.asideDir()).MeasureSpace()
	return steps.Report{Free: allocated + free}.HasRoomToSetAside(imageSizeOf(t))
}

// mustRestoreAside reports whether an operator has promoted the copy that is still set aside.
func (w *imageLoop) mustRestoreAside(t steps.Task) bool {
	return t.IsHome && t.Forced && !t.InDoubt && t.ForcedCopy == record.SetAside && w.state.RestoredFor != t.ForcedPair
}

// restoreAside puts the promoted copy in place, and sets the present image aside.
func (w *imageLoop) restoreAside(ctx context.Context, t steps.Task) error {
	next, isComplete := w.readAside()
	if !isComplete {
		return fmt.Errorf("the promoted copy is no longer in %s; promote another copy", w.asideDir())
	}
	if _, err := w.readSettledDevices(); err != nil {
		return err
	}
	if err := w.giveUpDevice(ctx); err != nil {
		return err
	}
	next.RestoredFor = t.ForcedPair
	return w.swapWithAside(next)
}

// deleteAsideIfDue deletes the image that is set aside after a day, or when the disk has reached its reserve. A complete
// copy stays while the volume has no two current copies.
func (w *imageLoop) deleteAsideIfDue(ctx context.Context, t steps.Task) {
	if _, err := os.Lstat(w.asideDir()); err != nil || !t.IsProtected() || !w.local.IsSynced() {
		return
	}
	s, isComplete := w.readAside()
	if _, free := w.device.MeasureSpace(); !isComplete || free == 0 || time.Since(time.Unix(s.OutdatedAt, 0)) > keepOutdated {
		w.attemptStep(ctx, "delete its previous copy", w.deleteAside)
	}
}

func (w *imageLoop) deleteAside() error {
	_ = os.Remove(filepath.Join(w.asideDir(), stateFile)) // first, so that the rest is no longer a copy; RemoveAll reports an error
	err := os.RemoveAll(w.asideDir())
	_ = os.Remove(filepath.Dir(w.asideDir())) // it stays if it has other images
	return err
}

// isWorthKeeping reports whether a replaced image should stay for a day.
func (w *imageLoop) isWorthKeeping() bool {
	_, hasAside := w.readAside()
	allocated, free := w.device.MeasureSpace()
	return (free > 0 || allocated == 0) && (hasAside || w.hasCompleteCopy(w.device.Dir, w.state))
}

// reportCopies adds the copies that an operator could promote to a report.
func (w *imageLoop) reportCopies(r *steps.Report) {
	plan := w.node.plan.Load()
	_, hasTask := findTask(plan, w.id)
	r.Pair, r.IsKept = w.state.Pair, plan != nil && !hasTask && w.hasCompleteCopy(w.device.Dir, w.state)
	_, r.HasSetAside = w.readAside()
	l, _ := findLeftover(plan, w.id)
	r.IsStranded = l.IsSuperseded && w.mustKeepImage(l)
}
