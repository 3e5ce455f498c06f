package local

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file saves the data that programs write without fsync.
//
// ext4 commits a file's new size within a second, but keeps changes of the file's existing blocks in memory for 30 seconds.
// After a failover in that time, an appended line would be zeros. The first start of PostgreSQL's image appends to
// pg_hba.conf in this way.

// minSyncInterval is the shortest time between the starts of two syncs. It matters only while an imageLoop is woken often.
const minSyncInterval = reviewInterval / 2

// writeback is what an imageLoop needs to sync its file system.
type writeback struct {
	// turn has room for one value, which it holds during a sync or an unmount. An unmount would fail during a sync.
	turn      chan struct{}
	startedAt time.Time
	// syncedWrites is the result of CountWrites before the last sync that has succeeded.
	syncedWrites atomic.Int64
}

// syncIfWritten starts a sync, unless the volume is idle. Each change of a file causes a commit of the journal, which
// CountWrites sees. It does not use startOperation, because a sync must also run beside a long operation.
func (w *imageLoop) syncIfWritten(ctx context.Context) {
	isUsable := w.local.IsMounted && w.local.Disk == steps.UpToDate && !w.local.IsFrozen
	if !isUsable || time.Since(w.writeback.startedAt) < minSyncInterval {
		return
	}
	writes := w.device.CountWrites()
	if writes == w.writeback.syncedWrites.Load() {
		return
	}
	select {
	case w.writeback.turn <- struct{}{}:
	default:
		return
	}
	w.writeback.startedAt = time.Now()
	go func() {
		defer func() { <-w.writeback.turn }()
		if err := w.device.Sync(ctx, w.folder); err == nil {
			w.writeback.syncedWrites.Store(writes)
		} else if ctx.Err() == nil {
			w.log.Warn("cannot save the latest writes to a mirrored volume", "why", err)
		}
	}()
}

// unmountVolume waits until no sync runs, and unmounts the volume. An operation may call it.
func (w *imageLoop) unmountVolume(ctx context.Context) error {
	select {
	case w.writeback.turn <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-w.writeback.turn }()
	return w.device.Unmount(ctx, w.folder)
}
