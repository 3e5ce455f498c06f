package local

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// syncingDevice is a device whose syncs last until the test sends their result.
type syncingDevice struct {
	deviceCommands
	writes          int64
	syncs, unmounts atomic.Int64
	results         chan error
}

func (d *syncingDevice) CountWrites() int64 { return d.writes }

func (d *syncingDevice) Sync(context.Context, string) error {
	d.syncs.Add(1)
	return <-d.results
}

func (d *syncingDevice) Unmount(context.Context, string) error {
	d.unmounts.Add(1)
	return nil
}

func newSyncingLoop() (*imageLoop, *syncingDevice) {
	d := &syncingDevice{writes: 1, results: make(chan error)}
	w := &imageLoop{device: device{deviceCommands: d}, log: slog.New(slog.DiscardHandler)}
	w.local.IsMounted, w.local.Disk = true, steps.UpToDate
	w.writeback.turn = make(chan struct{}, 1)
	return w, d
}

func TestVolumeIsSyncedOnlyAfterWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, d := newSyncingLoop()
		expectSyncs := func(when string, want int64) {
			t.Helper()
			wait.Sleep(t.Context(), reviewInterval)
			w.syncIfWritten(t.Context())
			synctest.Wait()
			if got := d.syncs.Load(); got != want {
				t.Fatalf("%s, %d syncs have started, want %d", when, got, want)
			}
		}
		expectSyncs("after a write", 1)
		d.writes++
		expectSyncs("during a sync", 1)
		d.results <- nil
		expectSyncs("after a write during the sync", 2)
		d.results <- errors.New("out of memory")
		expectSyncs("after a failure", 3)
		d.results <- nil
		expectSyncs("on an idle volume", 3)
		d.writes++
		w.local.IsFrozen = true
		expectSyncs("on a frozen volume", 3)
	})
}

func TestUnmountWaitsForASync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, d := newSyncingLoop()
		w.syncIfWritten(t.Context())
		patience, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := w.unmountVolume(patience); !errors.Is(err, context.DeadlineExceeded) || d.unmounts.Load() != 0 {
			t.Errorf("during a sync that hangs, the unmount returns %v after %d attempts", err, d.unmounts.Load())
		}
		d.results <- nil
		if err := w.unmountVolume(t.Context()); err != nil || d.unmounts.Load() != 1 {
			t.Errorf("after the sync, the unmount returns %v after %d attempts", err, d.unmounts.Load())
		}
	})
}
