package drbd

import (
	"context"
	"strconv"

	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

// The fencing policies. With the first, a primary device freezes when it loses its peer, and a disk that is attached
// without a connection does not count as up to date.
const (
	freezesAlone = "--fencing=resource-and-stonith"
	worksAlone   = "--fencing=dont-care"
)

// throttle lets the program go before a catch-up or a comparison. These keep few requests under way, and slow down to the
// minimum rate while the program uses the disk.
var throttle = []string{"--c-plan-ahead=20", "--c-fill-target=256K", "--resync-rate=1M", "--c-min-rate=1M", "--c-max-rate=100M"}

// Device names a DRBD device, which need not exist.
type Device struct {
	Minor int
	// Dir is the folder with the image and DRBD's metadata.
	Dir string
}

func (d Device) minor() string    { return strconv.Itoa(d.Minor) }
func (d Device) resource() string { return "selfware" + d.minor() }
func (d Device) path() string     { return "/dev/drbd" + d.minor() }

func (d Device) settingPath(name string) string { return "/sys/block/drbd" + d.minor() + "/" + name }

func (d Device) readState() (state steps.Device, exists bool, err error) {
	all, err := ReadDevices()
	state, exists = all[d.Minor]
	return state, exists, err
}

// Attach creates the device if necessary, and attaches the image.
func (d Device) Attach(ctx context.Context) error { return d.attachWith(ctx, freezesAlone) }

func (d Device) attachWith(ctx context.Context, fencing string) error {
	if err := d.registerWithGuard(); err != nil {
		return err
	}
	data, err := d.openBackingDevice(ctx)
	if err != nil {
		return err
	}
	metadata, err := openLoop(ctx, d.metadataPath())
	if err != nil {
		return err
	}
	if _, exists, _ := d.readState(); !exists {
		if err := d.runSetup(ctx, "new-resource", d.resource(), "--on-no-data-accessible=io-error"); err != nil {
			return err
		}
		if err := d.runSetup(ctx, "new-minor", d.resource(), d.minor(), "0"); err != nil {
			return err
		}
	}
	if err := d.runMeta(ctx, metadata, "apply-al"); err != nil {
		return err
	}
	err = d.runSlowSetup(ctx, append([]string{"attach", d.minor(), data, metadata, "flexible", fencing, "--on-io-error=detach"}, throttle...)...)
	if err == nil {
		d.tieLayerToDisk(ctx)
	}
	return err
}

// HoldCatchUp keeps the device from updating its peer's disk, or ends that hold. The hold outlasts connections.
func (d Device) HoldCatchUp(ctx context.Context, isHeld bool) error {
	if state, _, err := d.readState(); err != nil || state.IsHeld == isHeld {
		return err
	}
	if isHeld {
		return d.runSetup(ctx, "pause-sync", d.minor())
	}
	return d.runSetup(ctx, "resume-sync", d.minor())
}

// Resume lets a frozen device go on without its peer.
func (d Device) Resume(ctx context.Context) error {
	if state, _, err := d.readState(); err != nil || !state.IsFrozen {
		return err
	}
	_, err := d.sendRequest(ctx, commandResume, uint32(d.Minor))
	return err
}

// Promote makes a connected device primary. DRBD refuses if the connection is lost meanwhile.
func (d Device) Promote(ctx context.Context) error { return d.runSetup(ctx, "primary", d.minor()) }

// Demote makes an unmounted device secondary.
func (d Device) Demote(ctx context.Context) error { return d.runSetup(ctx, "secondary", d.minor()) }

// PromoteAlone makes a device primary that has no connection, whatever DRBD knows about its disk.
func (d Device) PromoteAlone(ctx context.Context) error {
	state, _, err := d.readState()
	switch {
	case err != nil:
	case state.Disk == steps.UpToDate:
		err = d.runSetup(ctx, "disk-options", d.minor(), worksAlone)
	default:
		if err = d.Remove(ctx); err == nil {
			err = d.attachWith(ctx, worksAlone)
		}
	}
	if err != nil {
		return err
	}
	// The flag has an effect only on a disk that is not up to date: a new image, or one that has had a write error.
	return d.runSetup(ctx, "primary", d.minor(), "--force")
}

// Remove removes a device that is not mounted, and its loop devices.
func (d Device) Remove(ctx context.Context) error {
	_, exists, err := d.readState()
	if err == nil && exists {
		if err = d.Disconnect(ctx); err == nil {
			err = d.runSlowSetup(ctx, "down", d.resource())
		}
	}
	if err != nil {
		return err
	}
	return d.closeLoops(ctx)
}

// Verify begins to compare the two disks. Blocks that differ then show as steps.Device.Differs. Call it only on a secondary
// device: a primary device would wait for its writes, and for ever if its peer is lost at that moment.
func (d Device) Verify(ctx context.Context) error { return d.runSetup(ctx, "verify", d.minor()) }

// Size returns the size of the device in bytes, or 0.
func (d Device) Size() (bytes int64) { return readSectors(d.path()) * sectorSize }

// Resize makes a device that has no connection as large as its image. The next catch-up skips the new part if both nodes
// have called Resize, and have only zeros there.
func (d Device) Resize(ctx context.Context) error {
	if err := d.refreshLoop(ctx); err != nil {
		return err
	}
	state, _, err := d.readState()
	args := []string{"resize", d.minor(), "--assume-peer-has-space"}
	switch {
	case err != nil:
		return err
	case state.Disk == steps.Diskless || !d.isZeroFrom(d.Size()):
	case !state.IsPrimary:
		return d.attachWithZerosAdded(ctx)
	default:
		// DRBD refuses the flag if the device has tried to connect since its last connection.
		if err := d.runSlowSetup(ctx, append(args, "--assume-clean")...); err == nil || d.CheckNoLateCommand() != nil {
			return err
		}
	}
	return d.runSlowSetup(ctx, args...)
}
