package local

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// modelDevice gives its commands to the model of DRBD. The content of its image is a real folder, which Mount renames. So
// whatever an imageLoop deletes or overwrites is really gone.
type modelDevice struct {
	deviceCommands // is nil, so a command that the model lacks panics
	node           *modelNode
	dir            string
}

const modelSize = 1 << 20

func (d modelDevice) content() string { return filepath.Join(d.dir, "content") }

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func (d modelDevice) run(command steps.Command) error {
	d.node.cluster.Lock()
	defer d.node.cluster.Unlock()
	if !d.node.Run(command, &d.node.peer.Copy, 0) {
		return errors.New("DRBD refuses")
	}
	return nil
}

func (d modelDevice) Attach(context.Context) error       { return d.run(steps.Attach) }
func (d modelDevice) Resume(context.Context) error       { return d.run(steps.Resume) }
func (d modelDevice) Promote(context.Context) error      { return d.run(steps.Promote) }
func (d modelDevice) PromoteAlone(context.Context) error { return d.run(steps.PromoteAlone) }
func (d modelDevice) Disconnect(context.Context) error   { return d.run(steps.Disconnect) }

func (d modelDevice) Connect(context.Context, netip.AddrPort, netip.AddrPort, string, int) error {
	return d.run(steps.Connect)
}

func (d modelDevice) HoldCatchUp(_ context.Context, isHeld bool) error {
	if isHeld {
		return d.run(steps.Hold)
	}
	return d.run(steps.Unhold)
}

func (d modelDevice) ImageSize() int64 {
	if exists(d.content()) {
		return modelSize
	}
	return 0
}

func (d modelDevice) Extend(context.Context, int64) error { return os.MkdirAll(d.content(), 0o700) }

func (d modelDevice) ResetMetadata(ctx context.Context) error {
	return errors.Join(d.run(steps.Reset), os.RemoveAll(d.content()), d.Extend(ctx, 0))
}

func (d modelDevice) Format(ctx context.Context, _ int64, fill func(dir string) error) error {
	err := errors.Join(d.ResetMetadata(ctx), os.MkdirAll(d.content(), 0o700), fill(d.content()))
	d.node.cluster.Lock()
	defer d.node.cluster.Unlock()
	d.node.HasAll, d.node.IsPartial = true, false
	return err
}

func (d modelDevice) IsMountedAt(string) bool { return d.node.readCopy().IsMounted }
func (d modelDevice) IsMarkedCurrent() bool   { return d.node.readCopy().IsMarkedCurrent }
func (d modelDevice) IsConsistent() bool      { return exists(filepath.Join(d.content(), "stamp")) }

func (d modelDevice) Mount(_ context.Context, dir string) error   { return d.setMounted(dir, true) }
func (d modelDevice) Unmount(_ context.Context, dir string) error { return d.setMounted(dir, false) }

func (d modelDevice) setMounted(dir string, isMounted bool) error {
	d.node.cluster.Lock()
	defer d.node.cluster.Unlock()
	if d.node.IsMounted == isMounted {
		return nil
	}
	d.node.IsMounted = isMounted
	return unix.Renameat2(unix.AT_FDCWD, d.content(), unix.AT_FDCWD, dir, unix.RENAME_EXCHANGE)
}

func (d modelDevice) GiveUp(ctx context.Context, dir string) error {
	return errors.Join(d.Unmount(ctx, dir), d.run(steps.GiveUp))
}

func (d modelDevice) Repair(context.Context) (bool, error) {
	if d.node.readCopy().IsMounted {
		return false, unix.EBUSY
	}
	return true, nil
}

func (d modelDevice) MeasureSpace() (allocated, free int64)   { return d.ImageSize(), 1 << 40 }
func (modelDevice) SkipZeros() error                          { return nil }
func (modelDevice) Size() int64                               { return modelSize }
func (modelDevice) MeasureRoomAfterSave() (int64, error)      { return -1 << 20, nil }
func (modelDevice) SaveImage(context.Context) (string, error) { return "", nil }
func (modelDevice) GrowFileSystem(context.Context) error      { return nil }
func (modelDevice) UnmountStaging(context.Context) error      { return nil }
func (modelDevice) RestoreSettings() error                    { return nil }
func (modelDevice) CheckNoLateCommand() error                 { return nil }
func (modelDevice) CheckNoRescue() error                      { return nil }
func (modelDevice) HasLoops() bool                            { return false }
func (modelDevice) FindExpiredImage() string                  { return "" }
func (modelDevice) MeasureHoles() int64                       { return 0 }
func (modelDevice) CountWrites() int64                        { return 0 }
func (modelDevice) CountErrors() int64                        { return 0 }
func (modelDevice) UnsyncedBytes() int64                      { return 0 }
func (modelDevice) MarkAttended()                             {}
