package drbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
)

// This file takes snapshots of a mounted device, with the kernel's dm-snapshot. Before a block of the image is overwritten, the
// kernel saves it in a file. If that file is full or fails, the snapshot becomes invalid, and the write goes on.
//
// That file has no name, and the snapshot has no mount point. Only open descriptors keep them, so the kernel frees both
// when the process is killed.

const (
	// chunkSectors is the unit in which blocks are saved.
	chunkSectors = 128
	// A snapshot reserves a quarter of the device's size plus baseRoom, but at most half of the free space. With less than
	// minRoom, none is taken.
	baseRoom, minRoom = 1 << 30, 64 << 20
)

// ErrNotMirrored means that a folder is not on a DRBD device.
var ErrNotMirrored = errors.New("the volume is not mirrored")

// findDevice returns the device that has a folder, without its Dir.
func findDevice(folder string) (_ Device, found bool) {
	var st unix.Stat_t
	err := unix.Stat(folder, &st)
	return Device{Minor: int(unix.Minor(st.Dev))}, err == nil && unix.Major(st.Dev) == deviceMajor
}

// IsMirrored reports whether a folder is on a DRBD device.
func IsMirrored(folder string) bool {
	_, found := findDevice(folder)
	return found
}

// Snapshot is the file system of a device at one instant. Call Take, Mount and Check in this order, and always Close.
type Snapshot struct {
	origin Device
	// folder is where the origin is mounted.
	folder string
	room   int64
	// unlock allows the next snapshot. unlockLayer allows other changes of the layer.
	unlock, unlockLayer func()
	device, mount       *os.File
}

// PrepareSnapshot does all the work that can precede the snapshot of the device that is mounted at folder. It reserves a part of the
// free bytes in the folder scratch. A device has one snapshot at a time.
func PrepareSnapshot(ctx context.Context, folder, scratch string, free int64) (_ *Snapshot, err error) {
	origin, found := findDevice(folder)
	if !found {
		return nil, ErrNotMirrored
	}
	s := &Snapshot{origin: origin, folder: folder, unlockLayer: func() {}}
	size := s.origin.Size()
	s.room = min(size+minRoom, size/4+baseRoom, free/2) &^ (1<<20 - 1)
	switch {
	case findProgram("dmsetup") == "":
		return nil, errors.New("dmsetup is missing; install that package, and then restart the node")
	case findMapped(s.origin.resource()) == "":
		return nil, errors.New("the mirror was attached by an earlier version or without dmsetup; restart the node")
	case s.room < minRoom:
		return nil, errors.New("the store's disk is nearly full; free some space")
	}
	if s.unlock, err = lockMapped(ctx, s.name()); err != nil {
		return nil, err
	}
	if err := s.prepare(ctx, scratch); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (s *Snapshot) name() string { return s.origin.resource() + "-snapshot" }

func (s *Snapshot) prepare(ctx context.Context, scratch string) error {
	if err := s.removeDevice(ctx); err != nil { // an earlier process may have been killed
		return err
	}
	if err := s.syncOrigin(ctx); err != nil { // leaves little for Take
		return err
	}
	changes, err := openLoopForChanges(ctx, scratch, s.room)
	if err != nil {
		return err
	}
	defer changes.Close()
	unlock, err := lockMapped(ctx, s.origin.resource())
	if err != nil {
		return err
	}
	s.unlockLayer = unlock
	table, err := s.origin.readLayer(ctx)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("0 %d snapshot %s %s N %d", table.sectors, table.loop, changes.Name(), chunkSectors)
	if _, err := runMapper(ctx, "create", s.name(), "--table", text); err != nil {
		return err
	}
	if s.device, err = os.Open(findMapped(s.name())); err != nil {
		return err
	}
	if _, err := runMapper(ctx, "remove", "--deferred", s.name()); err != nil {
		return err
	}
	table.target = originTarget
	return s.origin.loadLayer(ctx, table)
}

// openLoopForChanges returns a loop device for a new file in dir. The kernel deletes both when the device is no longer used.
func openLoopForChanges(ctx context.Context, dir string, size int64) (loop *os.File, err error) {
	f, err := os.OpenFile(dir, os.O_RDWR|unix.O_TMPFILE, 0o600)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if err := unix.Fallocate(int(f.Fd()), 0, 0, size); err != nil {
		return nil, &os.PathError{Op: "allocate", Path: dir, Err: err}
	}
	config := unix.LoopConfig{Fd: uint32(f.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR | unix.LO_FLAGS_DIRECT_IO}}
	err = retryBriefly(ctx, func() error { // another process may take the same device first
		path, err := runQuickly(ctx, "losetup", "--find")
		if err != nil {
			return err
		}
		if loop, err = os.OpenFile(path, os.O_RDWR, 0); err != nil {
			return err
		}
		if err := unix.IoctlLoopConfigure(int(loop.Fd()), &config); err != nil {
			return errors.Join(&os.PathError{Op: "configure", Path: path, Err: err}, loop.Close())
		}
		return nil
	})
	return loop, err
}

// syncOrigin also saves the times of files, which fdatasync does not. A backup relies on them to find changed files.
func (s *Snapshot) syncOrigin(ctx context.Context) error {
	_, err := awaitOutput(ctx, "the volume", func() ([]byte, error) {
		f, err := os.Open(s.folder)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		return nil, os.NewSyscallError("syncfs", unix.Syncfs(int(f.Fd())))
	})
	return err
}

// Take fixes the instant of the snapshot. No program may change the volume meanwhile.
func (s *Snapshot) Take(ctx context.Context) error {
	if err := s.syncOrigin(ctx); err != nil {
		return err
	}
	if err := s.origin.switchLayer(ctx); err != nil {
		return err
	}
	s.unlockLayer()
	return nil
}

// Mount returns a path under which this process can read the snapshot until Close. It replays the journal, in the snapshot only.
func (s *Snapshot) Mount() (dir string, err error) {
	if err := unix.IoctlSetInt(int(s.device.Fd()), unix.BLKFLSBUF, 0); err != nil { // udev may have read it before Take
		return "", err
	}
	config, err := unix.Fsopen("ext4", unix.FSOPEN_CLOEXEC)
	if err != nil {
		return "", err
	}
	defer unix.Close(config)
	if err := unix.FsconfigSetString(config, "source", s.device.Name()); err != nil {
		return "", err
	}
	if err := unix.FsconfigSetFlag(config, "ro"); err != nil {
		return "", err
	}
	if err := unix.FsconfigCreate(config); err != nil {
		return "", err
	}
	mount, err := unix.Fsmount(config, unix.FSMOUNT_CLOEXEC, unix.MOUNT_ATTR_RDONLY|unix.MOUNT_ATTR_NODEV|unix.MOUNT_ATTR_NOSUID)
	if err != nil {
		return "", err
	}
	s.mount = os.NewFile(uintptr(mount), s.name())
	return "/proc/self/fd/" + strconv.Itoa(mount), nil
}

// Check returns an error unless all that has been read from the snapshot so far is of its instant.
func (s *Snapshot) Check(ctx context.Context) error {
	status, err := runMapper(ctx, "status", s.name())
	if err != nil {
		return err
	}
	if !strings.Contains(status, "/") { // a valid snapshot shows its used and total sectors
		const format = "its snapshot had room for %s of changes, and has filled up or failed; free disk space on its node, or back up at a quieter time"
		return fmt.Errorf(format, textutil.Bytes(s.room))
	}
	if table, err := s.origin.readLayer(ctx); err != nil || table.target != originTarget {
		return errors.Join(errors.New("the mirror was detached while its snapshot was read"), err)
	}
	return nil
}

// removeDevice lets the layer pass everything through again, and then removes the snapshot's device. The kernel's manual forbids
// removing a snapshot while writes go through its origin.
func (s *Snapshot) removeDevice(ctx context.Context) error {
	err := s.origin.changeLayer(ctx, func(t *layerTable) { t.target = linearTarget })
	s.device.Close() // this starts the deferred removal
	return errors.Join(err, removeMapped(ctx, s.name()))
}

// Close ends the snapshot, so files that are still open no longer show its instant. Its space is freed when they are closed.
func (s *Snapshot) Close() {
	defer s.unlock()
	s.unlockLayer()
	s.mount.Close()
	_ = s.removeDevice(context.Background()) // a layer without a snapshot works with either target
}
