package local

import (
	"context"
	"net/netip"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/storage/mirror/tunnel"
)

// This file lists what the loops ask of the kernel, so that tests can put a model in its place.

// kernel has the operations that concern the whole machine.
type kernel struct {
	commandsFor    func(drbd.Device) deviceCommands
	readDevices    func() (map[int]steps.Device, error)
	loadModule     func(context.Context) error
	isGuardRunning func() bool
	startGuard     func(context.Context) error
	applyTunnel    func(key tunnel.Key, self record.Host, peers []record.Host) error
	writeState     func(dir string, s imageState) error
}

var realKernel = kernel{
	commandsFor:    func(d drbd.Device) deviceCommands { return d },
	readDevices:    drbd.ReadDevices,
	loadModule:     drbd.LoadModule,
	isGuardRunning: drbd.IsGuardRunning,
	startGuard:     drbd.StartGuard,
	applyTunnel:    tunnel.Apply,
	writeState:     writeState,
}

// device is a drbd.Device whose methods can be replaced.
type device struct {
	Minor int
	Dir   string
	deviceCommands
}

func (k kernel) newDevice(minor int, dir string) device {
	return device{minor, dir, k.commandsFor(drbd.Device{Minor: minor, Dir: dir})}
}

// deviceCommands has the methods of drbd.Device that the loops call.
type deviceCommands interface {
	ImageSize() int64
	MeasureSpace() (allocated, free int64)
	HasLoops() bool
	IsConsistent() bool
	Extend(ctx context.Context, size int64) error
	ResetMetadata(ctx context.Context) error
	SkipZeros() error
	Format(ctx context.Context, size int64, fill func(dir string) error) error
	UnmountStaging(ctx context.Context) error

	Attach(ctx context.Context) error
	HoldCatchUp(ctx context.Context, isHeld bool) error
	Resume(ctx context.Context) error
	Promote(ctx context.Context) error
	Demote(ctx context.Context) error
	PromoteAlone(ctx context.Context) error
	Verify(ctx context.Context) error
	Size() (bytes int64)
	Resize(ctx context.Context) error

	Connect(ctx context.Context, own, peer netip.AddrPort, secret string, patience int) error
	Disconnect(ctx context.Context) error

	CheckNoLateCommand() error
	UnsyncedBytes() int64
	DescribeUsers(dir string) string

	IsMountedAt(dir string) bool
	Mount(ctx context.Context, dir string) error
	Unmount(ctx context.Context, dir string) error
	CountWrites() int64
	Sync(ctx context.Context, dir string) error
	GrowFileSystem(ctx context.Context) error
	GiveUp(ctx context.Context, dir string) error

	RestoreSettings() error
	MeasureHoles() int64
	FillHoles() error

	CountErrors() int64
	MeasureRoomAfterSave() (int64, error)
	SaveImage(ctx context.Context) (path string, err error)
	Repair(ctx context.Context) (hasChanged bool, err error)
	FindExpiredImage() string

	MarkAttended()
	CheckNoRescue() error
	IsMarkedCurrent() bool
}
