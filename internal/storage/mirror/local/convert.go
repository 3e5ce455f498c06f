package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/storage/volume"
)

// This file copies a volume into an image or out of it, and deletes the images that are no longer needed. The copy that a
// conversion reads is held from before its last pass until it has been replaced, or the conversion is over.

// keepOutdated is how long an outdated image stays on the disk, like an outdated plain copy.
const keepOutdated = 24 * time.Hour

func (w *imageLoop) plainDir() string { return filepath.Join(w.device.Dir, volume.PlainFolder) }

func (w *imageLoop) releaseCopy() {
	if w.release != nil {
		w.release()
		w.release = nil
	}
}

// conversionOperation names the operation that converts a volume.
const conversionOperation = "convert it"

// conversion describes one direction of a conversion.
type conversion struct {
	isComplete bool
	// build calls fill with the empty folder that becomes the volume.
	build func(ctx context.Context, fill func(dir string) error) error
	// markComplete records that build has succeeded.
	markComplete func(*imageState)
}

// convertVolume takes the next step of a conversion, and reports whether the imageLoop should look again at once.
func (w *imageLoop) convertVolume(ctx context.Context, t steps.Task, c conversion) bool {
	if c.isComplete {
		done := record.Change{Op: record.Converted, Number: t.GenerationBeingBuilt()}
		return w.attemptStep(ctx, "commit the conversion", func() error { return w.proposeChange(ctx, t, done) })
	}
	w.releaseCopy() // an earlier conversion may have been cancelled
	w.startOperation(ctx, conversionOperation, func(ctx context.Context) (func() error, error) {
		release, err := newConverter(w, t).run(ctx, c)
		return func() error { w.release = release; return w.saveState(c.markComplete) }, err
	})
	return false
}

// fillImage converts a plain volume.
func (w *imageLoop) fillImage(ctx context.Context, t steps.Task) bool {
	return w.convertVolume(ctx, t, conversion{
		isComplete:   w.state.IsComplete,
		markComplete: func(s *imageState) { s.IsComplete, s.Source, s.VerifiedAt = true, t.Generation, time.Now().Unix() },
		build: func(ctx context.Context, fill func(string) error) error {
			return w.device.Format(ctx, imageSizeOf(t), func(dir string) error {
				err := fill(dir)
				if folder.IsNoSpace(err) {
					return fmt.Errorf("its files do not fit into %s; raise mirror", textutil.Bytes(t.Size))
				}
				return err
			})
		},
	})
}

// emptyImage converts a mounted volume to a plain folder.
func (w *imageLoop) emptyImage(ctx context.Context, t steps.Task) bool {
	dir := w.plainDir()
	return w.convertVolume(ctx, t, conversion{
		isComplete: w.state.Plain == t.Next, markComplete: func(s *imageState) { s.Plain = t.Next },
		build: func(ctx context.Context, fill func(string) error) error {
			if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
				return err
			}
			if err := fill(dir); err != nil {
				return errors.Join(err, os.RemoveAll(dir))
			}
			_ = os.Remove(filepath.Join(dir, "lost+found")) // it stays if it has files
			return nil
		},
	})
}

// forgetPlainCopy cleans up after a conversion, while the volume is and stays in its image.
func (w *imageLoop) forgetPlainCopy(ctx context.Context) {
	if w.local.IsMounted || w.state.Plain != 0 { // otherwise the plain folder that was converted is still in place
		w.releaseCopy()
	}
	if w.operation != nil && w.operation.what == conversionOperation {
		w.cancelOperation()
	}
	if _, err := os.Lstat(w.plainDir()); err == nil && w.saveState(func(s *imageState) { s.Plain = 0 }) == nil {
		w.startOperation(ctx, "delete a plain copy", func(context.Context) (func() error, error) { return nil, os.RemoveAll(w.plainDir()) })
	}
}

// clearLeftover removes the device of an image that the plan has no task for, and reports whether it has deleted the image.
func (w *imageLoop) clearLeftover(ctx context.Context, plan *steps.Plan) (isDeleted bool) {
	w.waitsFor, w.progress = "", progress{}
	w.cancelOperation()
	l, found := findLeftover(plan, w.id)
	if !found {
		return false // the answer to the next report has it
	}
	w.attemptStep(ctx, "remove its image", func() (err error) {
		if err = w.takeDownLeftover(ctx, l); err == nil && w.operation == nil {
			w.operationRetry = retry{}
			isDeleted, err = w.deleteIfDue(l)
		}
		return err
	})
	return isDeleted
}

// findLeftover returns what a plan, which may be nil, says about an image without a task.
func findLeftover(plan *steps.Plan, id uint64) (steps.Leftover, bool) {
	if plan == nil {
		return steps.Leftover{}, false
	}
	if i := slices.IndexFunc(plan.Leftovers, func(l steps.Leftover) bool { return l.ID == id }); i >= 0 {
		return plan.Leftovers[i], true
	}
	return steps.Leftover{}, false
}

// mustKeepImage reports whether the image may have data that exists nowhere else, and that the user has not given up by choice.
func (w *imageLoop) mustKeepImage(l steps.Leftover) bool {
	if !w.state.WasUsed || l.IsReplaced || l.IsErased {
		return false
	}
	// A conversion releases the image for the sake of its plain folder, so that release is void if the folder was never installed.
	_, noPlainCopy := os.Lstat(w.plainDir())
	return !l.IsReleased && !w.state.IsReleased || w.state.Plain != 0 && noPlainCopy == nil
}

// takeDownLeftover removes the device. If a conversion to a plain folder has been committed, it puts that folder in place.
func (w *imageLoop) takeDownLeftover(ctx context.Context, l steps.Leftover) error {
	devices, err := w.readSettledDevices()
	if err != nil {
		return err
	}
	_, noPlainCopy := os.Lstat(w.plainDir())
	mustInstall := w.state.Plain != 0 && w.state.Plain == l.Generation && noPlainCopy == nil
	device, exists := devices[w.device.Minor]
	w.local = steps.Local{Device: device}
	if mustInstall && w.release != nil && !device.IsFrozen {
		_ = w.node.folders.Invalidate(w.state.Volume) // only a worker with an outdated order could start, in the next moment
	}
	if exists || w.release != nil || w.device.HasLoops() {
		if err := w.giveUpDevice(ctx); err != nil {
			return err
		}
		w.local = steps.Local{}
	}
	if !mustInstall {
		return w.device.UnmountStaging(ctx)
	}
	if err := w.node.folders.Install(w.state.Volume, w.plainDir()); err != nil {
		return err
	}
	w.log.Info("installed the plain copy of a volume", "generation", l.Generation)
	_ = w.node.askLeader(ctx, &record.Change{Op: record.Mounted, Volume: w.state.Volume}) // the store notices it within a minute anyway
	return nil
}

// deleteIfDue deletes the image if the leader allows that, or if it has never had data that exists nowhere else.
func (w *imageLoop) deleteIfDue(l steps.Leftover) (isDeleted bool, err error) {
	if _, err := os.Lstat(w.device.Dir); errors.Is(err, fs.ErrNotExist) && store.Exists(w.node.cfg.Place.Store) && l.IsSuperseded {
		w.hasFolder = false
		return true, w.deleteAside() // the user has deleted the image
	}
	if w.mustKeepImage(l) {
		return false, nil
	}
	if l.IsReleased && !w.state.IsReleased && w.state.WasUsed {
		return false, w.saveState(func(s *imageState) { s.IsReleased = true })
	}
	if l.IsOutdated && w.state.OutdatedAt == 0 && w.state.WasUsed {
		return false, w.saveState(func(s *imageState) { s.OutdatedAt = time.Now().Unix() })
	}
	hasExpired := l.IsOutdated && time.Since(time.Unix(w.state.OutdatedAt, 0)) > keepOutdated
	if w.state.WasUsed && !l.IsUnneeded && !hasExpired && (!l.IsReplaced || w.isWorthKeeping()) {
		return false, nil
	}
	if !w.hasFolder {
		return true, nil
	}
	if err := w.deleteAside(); err != nil {
		return false, err
	}
	// The state goes last, so that the next agent completes an interrupted deletion.
	if err := w.saveState(func(s *imageState) { s.IsComplete, s.WasUsed, s.Plain = false, false, 0 }); err != nil {
		return false, err
	}
	entries, err := os.ReadDir(w.device.Dir)
	for _, e := range entries {
		if e.Name() != stateFile {
			err = errors.Join(err, os.RemoveAll(filepath.Join(w.device.Dir, e.Name())))
		}
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	_ = syscall.Rmdir(w.folder) // unless it has another copy of the volume
	w.log.Info("deleted an image of a volume")
	w.hasFolder = false
	return true, os.RemoveAll(w.device.Dir)
}
