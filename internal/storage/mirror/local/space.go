package local

import (
	"context"
	"os"
)

// This file makes sure that neither a write nor a failover needs free disk space.

// restoreSettings undoes what a connection has done to the settings of a primary device. It is no operation, because it must also
// run during an operation.
func (w *imageLoop) restoreSettings() {
	if w.local.IsPrimary && !w.local.IsFrozen && w.isRestoringSettings.CompareAndSwap(false, true) {
		go func() {
			defer w.isRestoringSettings.Store(false)
			_ = w.device.RestoreSettings() // the next call tries again
		}()
	}
}

// maintainSpace starts an operation for the image's disk space if one is due, and reports whether one is due.
func (w *imageLoop) maintainSpace(ctx context.Context) (isDue bool) {
	start := func(what string, work func() error) {
		w.startOperation(ctx, what, func(context.Context) (func() error, error) { return nil, work() })
	}
	_, noMountPoint := os.Lstat(w.folder)
	switch expired, volume := w.device.FindExpiredImage(), w.state.Volume; {
	case !w.local.HasImage:
		return false
	case expired != "":
		start("delete the image from before a repair", func() error { return os.Remove(expired) })
	case noMountPoint != nil:
		start("create its mount point", func() error { return w.node.folders.ReserveMountPoint(volume) })
	case w.device.MeasureHoles() > 0:
		start("reserve its space again", w.device.FillHoles)
	default:
		return false
	}
	return true
}
