package local

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/storage/mirror/tunnel"
)

// This file carries out the steps that package steps has chosen.

const (
	// firstPort is the TCP port of the mirror with slot 0, inside the tunnel. All ports are below Linux's ephemeral ports.
	firstPort = 27800
	// rejectionPause is the delay before a device connects again after DRBD has ended its connection.
	rejectionPause = time.Second
	// unmountPatience is how long a node that stops waits for an orderly unmount.
	unmountPatience = 10 * time.Second
)

// takeStep proposes the change of a step, and runs its commands once that is committed.
func (w *imageLoop) takeStep(ctx context.Context, self record.Host, t steps.Task, step steps.Step) error {
	if step.Op != "" {
		if err := w.proposeChange(ctx, t, record.Change{Op: step.Op, Number: t.Move}); err != nil {
			return err
		}
		w.log.Info("changed a mirror", "change", step.Op)
	}
	if step.Op == record.Renew {
		w.link.rejections, w.link.renewedAt = 0, time.Now()
	}
	for _, command := range step.Commands {
		if err := w.runCommand(ctx, self, t, command); err != nil {
			return w.giveUpTask(ctx, t, fmt.Errorf("cannot %s: %w", command, err))
		}
	}
	return nil
}

func (w *imageLoop) runCommand(ctx context.Context, self record.Host, t steps.Task, command steps.Command) error {
	switch command {
	case steps.Attach:
		return w.attachImage(ctx, w.device.Attach)
	case steps.PromoteAlone:
		// After a conversion, the store must not offer the plain folder as an older copy. mountVolume reports an error.
		_ = w.node.folders.MakeMountPoint(t.Volume, t.Generation, w.state.Source)
		return w.attachImage(ctx, w.device.PromoteAlone)
	case steps.Connect:
		return w.connectDevice(ctx, self, t)
	case steps.Hold, steps.Unhold:
		return w.device.HoldCatchUp(ctx, command == steps.Hold)
	case steps.Disconnect:
		w.link.isOpen = false
		return w.device.Disconnect(ctx)
	case steps.Resume:
		return w.device.Resume(ctx)
	case steps.Promote:
		return w.device.Promote(ctx)
	case steps.GiveUp:
		return w.giveUpDevice(ctx)
	case steps.Reset:
		return w.resetImage(ctx, t)
	case steps.Extend:
		return w.device.Extend(ctx, imageSizeOf(t))
	case steps.Resize:
		return w.device.Resize(ctx)
	case steps.Unmount:
		if !w.startOperation(ctx, "unmount it", func(ctx context.Context) (func() error, error) { return nil, w.unmountVolume(ctx) }) {
			wait.Sleep(ctx, retryInterval/4) // the last attempt has failed, and this step is taken again at once
		}
		return nil
	case steps.Demote:
		if w.operation != nil { // it still unmounts, and wakes the imageLoop
			return nil
		}
		return w.device.Demote(ctx)
	}
	return errors.ErrUnsupported
}

// attachImage prepares the machine and the image's state, and then calls attach.
func (w *imageLoop) attachImage(ctx context.Context, attach func(context.Context) error) error {
	if err := w.node.kernel.loadModule(ctx); err != nil {
		return err
	}
	if err := w.saveState(func(s *imageState) { s.WasUsed, s.OutdatedAt, s.IsReleased = true, 0, false }); err != nil {
		return err
	}
	return attach(ctx)
}

func (w *imageLoop) connectDevice(ctx context.Context, self record.Host, t steps.Task) error {
	if t.Peer.Key == "" {
		return errors.New("the other node cannot keep mirrors at the moment")
	}
	if !t.IsHome && t.Sync == record.Behind { // a standby that could not mount the volume must not get in sync
		if err := w.node.folders.ReserveMountPoint(t.Volume); err != nil {
			return fmt.Errorf("cannot create its mount point: %w", err)
		}
	}
	secret, err := w.node.key.SharedSecret(t.Peer.Key, t.ID, t.Pair)
	if err != nil {
		return err
	}
	if err := w.updateTunnel(t); err != nil {
		return err
	}
	if err := w.saveState(func(s *imageState) { s.Pair = t.Pair }); err != nil {
		return err
	}
	if w.mustResizeStandby(t) {
		if err := w.device.Resize(ctx); err != nil {
			return err
		}
	}
	if w.link.rejections > 0 {
		wait.Sleep(ctx, rejectionPause)
	}
	port := uint16(firstPort + t.Slot)
	own, peer := netip.AddrPortFrom(tunnel.AddressOf(self), port), netip.AddrPortFrom(tunnel.AddressOf(t.Peer), port)
	err = w.device.Connect(ctx, own, peer, secret, w.node.cfg.PingSeconds)
	w.link.isOpen = err == nil
	return err
}

// mustResizeStandby reports whether a standby that has been dropped should grow its device before it connects. DRBD would do
// that at the next connection, but would then compare the whole new part.
func (w *imageLoop) mustResizeStandby(t steps.Task) bool {
	return !t.IsHome && t.Sync == record.Behind && w.device.Size() < w.device.ImageSize()
}

func (w *imageLoop) updateTunnel(t steps.Task) error {
	err := w.node.applyTunnel()
	if err == nil {
		w.link.peer = t.Peer
	}
	return err
}

func (w *imageLoop) giveUpDevice(ctx context.Context) error {
	if w.local.IsPrimary {
		w.log.Warn("giving up a mirrored volume, and killing the processes that still use it")
	}
	w.link.isOpen = false
	w.cancelOperation()
	w.releaseCopy()
	return w.device.GiveUp(ctx, w.folder)
}

// resetImage gives a standby an image that receives all data at the next connection.
func (w *imageLoop) resetImage(ctx context.Context, t steps.Task) error {
	if err := w.giveUpDevice(ctx); err != nil {
		return err
	}
	if err := w.setCopyAside(t); err != nil {
		return err
	}
	if err := w.saveState(func(s *imageState) { s.IsComplete = false }); err != nil {
		return err
	}
	if err := w.device.Extend(ctx, imageSizeOf(t)); err != nil {
		return err
	}
	if err := w.device.ResetMetadata(ctx); err != nil {
		return err
	}
	if t.IsNew && t.Epoch == 0 { // after a forced recovery, the record may lack an earlier Rejoin
		if err := w.device.SkipZeros(); err != nil {
			return err
		}
	}
	w.link.rejections = 0
	return w.saveState(func(s *imageState) { s.IsComplete, s.Pair, s.VerifiedAt = true, t.Pair, time.Now().Unix() })
}

// shutDown removes the device when the node stops. The imageLoop's goroutine has ended.
func (w *imageLoop) shutDown() {
	ctx, cancel := context.WithTimeout(context.Background(), unmountPatience)
	defer cancel()
	if devices, _ := w.node.kernel.readDevices(); devices[w.device.Minor].IsPrimary && !devices[w.device.Minor].IsFrozen {
		if w.unmountVolume(ctx) == nil {
			_ = w.device.Demote(ctx) // otherwise GiveUp does that
		}
	}
	if err := w.device.GiveUp(context.Background(), w.folder); err != nil {
		w.log.Warn("cannot remove the device of a mirrored volume", "why", err)
	}
}
