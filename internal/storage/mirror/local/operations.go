package local

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// This file has the work on a volume's file system, which may take long or wait for a frozen device.

// verifyInterval is how often the two copies of a volume are compared.
const verifyInterval = 7 * 24 * time.Hour

// operation is work that runs beside an imageLoop's goroutine. An imageLoop has one operation at most.
type operation struct {
	what   string
	cancel context.CancelFunc
	done   chan struct{}
	// These are set when done is closed. If finish is not nil, the imageLoop calls it in its own goroutine.
	finish func() error
	err    error
}

// startOperation starts an operation, unless another operation runs or this operation has failed a moment ago. work must not use the imageLoop's state.
func (w *imageLoop) startOperation(ctx context.Context, what string, work func(context.Context) (finish func() error, err error)) bool {
	if w.operation != nil || w.operationRetry.isDelayed(what) {
		return false
	}
	ctx, cancel := context.WithCancel(ctx)
	j := &operation{what: what, cancel: cancel, done: make(chan struct{})}
	w.operation = j
	go func() {
		defer wait.Wake(w.wake)
		defer close(j.done)
		defer cancel()
		if j.finish, j.err = work(ctx); j.err != nil {
			j.err = fmt.Errorf("cannot %s: %w", what, j.err)
		}
	}()
	return true
}

// collectOperation handles the result of the imageLoop's operation, if that has ended.
func (w *imageLoop) collectOperation() {
	j := w.operation
	if j == nil {
		return
	}
	select {
	case <-j.done:
	default:
		return
	}
	w.operation = nil
	if j.finish != nil && j.err == nil {
		j.err = j.finish()
	}
	if w.operationRetry.noteResult(j.what, j.err) {
		w.log.Warn("cannot update a mirrored volume; trying again", "why", j.err)
	}
}

// cancelOperation asks the imageLoop's operation to end, and does not wait for it.
func (w *imageLoop) cancelOperation() {
	if w.operation != nil {
		w.operation.cancel()
	}
}

// maintainVolume does what is due while the device needs nothing. It reports whether the imageLoop should look again at once.
func (w *imageLoop) maintainVolume(ctx context.Context, t steps.Task) bool {
	isEmptying := t.IsHome && t.GenerationBeingBuilt() != 0
	isInUse := t.IsHome && w.local.IsMounted && w.local.IsAnnounced && t.Move == 0
	if !isEmptying {
		w.forgetPlainCopy(ctx)
	}
	w.deleteAsideIfDue(ctx, t)
	switch size := w.device.Size(); {
	case t.Peer != w.link.peer && (w.local.Link != steps.StandAlone || t.Peer.Key == ""): // the peer has another address, or is cut off
		return w.attemptStep(ctx, "set up the tunnel", func() error { return w.updateTunnel(t) })
	case w.local.Link != steps.StandAlone && !w.node.kernel.isGuardRunning():
		return w.attemptStep(ctx, "start the guard", func() error { return w.node.kernel.startGuard(ctx) })
	case w.local.Link == steps.Connecting && w.mustResizeStandby(t):
		return w.attemptStep(ctx, "grow it", func() error { return w.runCommand(ctx, record.Host{}, t, steps.Disconnect) })
	case w.isComparisonDue() && !t.IsHome && t.Sync == record.InSync && !t.DelaysComparison:
		return w.attemptStep(ctx, "compare the copies", func() error { return w.compareCopies(ctx) })
	case steps.MustMount(t, w.local): // mountIfDue has begun that, or waits after a failure
	case isInUse && isEmptying:
		return w.emptyImage(ctx, t)
	case isInUse && w.local.IsTooSmall && !t.DelaysGrowth:
		w.startOperation(ctx, "grow its image", func(ctx context.Context) (func() error, error) { return nil, w.device.Extend(ctx, imageSizeOf(t)) })
	case isInUse && w.fileSystemSize != size:
		w.startOperation(ctx, "grow its file system", func(ctx context.Context) (func() error, error) {
			return func() error { w.fileSystemSize = size; return nil }, w.device.GrowFileSystem(ctx)
		})
	case isInUse && t.GrowTo > 0:
		return w.attemptStep(ctx, "grow it", func() error { return w.proposeGrowth(ctx, t) })
	case w.maintainSpace(ctx):
	case w.operation == nil:
		w.operationRetry = retry{}
	}
	w.stepRetry = retry{}
	return false
}

// proposeGrowth raises the size in the record only if both nodes have room, because that cannot be undone.
func (w *imageLoop) proposeGrowth(ctx context.Context, t steps.Task) error {
	if t.FullNode != "" {
		const format = "it keeps its size, because %s has no room for %s; free disk space there, or lower mirror"
		return fmt.Errorf(format, t.FullNode, textutil.Bytes(t.GrowTo))
	}
	return w.proposeChange(ctx, t, record.Change{Op: record.Grow, Number: uint64(t.GrowTo)})
}

func (w *imageLoop) isComparisonDue() bool {
	return w.local.IsSynced() && !w.local.IsComparing && time.Since(time.Unix(w.state.VerifiedAt, 0)) > verifyInterval
}

// recordComparison notes on both nodes that the copies are being compared, so that a swap of roles causes no further comparison.
func (w *imageLoop) recordComparison() {
	if w.local.IsComparing && time.Since(time.Unix(w.state.VerifiedAt, 0)) > time.Hour {
		_ = w.saveState(func(s *imageState) { s.VerifiedAt = time.Now().Unix() }) // a further comparison does no harm
	}
}

func (w *imageLoop) compareCopies(ctx context.Context) error {
	if err := w.device.Verify(ctx); err != nil {
		return err
	}
	return w.saveState(func(s *imageState) { s.VerifiedAt = time.Now().Unix() })
}

// mountIfDue mounts the volume whatever the next step is, so that a connection that fails never keeps a worker down.
func (w *imageLoop) mountIfDue(ctx context.Context, t steps.Task) {
	if steps.MustMount(t, w.local) {
		source := w.state.Source
		w.startOperation(ctx, "mount it", func(ctx context.Context) (func() error, error) {
			return func() error { w.announced = t.Epoch + 1; return nil }, w.mountVolume(ctx, t, source)
		})
	}
}

// mountVolume puts the volume's files at their usual place, and tells the leader. source is imageState.Source.
func (w *imageLoop) mountVolume(ctx context.Context, t steps.Task, source uint64) error {
	if !w.device.IsMountedAt(w.folder) {
		if err := w.node.folders.MakeMountPoint(t.Volume, t.Generation, source); err != nil {
			return err
		}
		if err := w.device.Mount(ctx, w.folder); err != nil {
			return err
		}
	}
	if err := w.node.folders.Adopt(t.Volume); err != nil {
		return err
	}
	return w.proposeChange(ctx, t, record.Change{Op: record.Mounted})
}
