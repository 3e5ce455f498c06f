package drbd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/textutil"
)

// This file has the two files of a device, and their loop devices.

const (
	// metadataSize has room for the bitmap of an image of 1 TiB.
	metadataSize = 40 << 20
	// An image must leave the store's reserve free: a twentieth of the disk, and at least minReserve.
	minReserve = 1 << 30
	// synchronousFlag is FS_SYNC_FL, which chattr calls S.
	synchronousFlag = 0x8
)

// ImageFile is the file in a Device's folder that has its file system.
const ImageFile = "image"

func (d Device) imagePath() string    { return filepath.Join(d.Dir, ImageFile) }
func (d Device) metadataPath() string { return filepath.Join(d.Dir, "metadata") }

// ImageSize returns the size of the image, or 0 if there is none.
func (d Device) ImageSize() int64 {
	info, err := os.Stat(d.imagePath())
	if err != nil {
		return 0
	}
	return info.Size()
}

// MeasureSpace returns the bytes that the image takes, and those by which it could grow. Both are 0 if there is no image.
func (d Device) MeasureSpace() (allocated, free int64) {
	allocated, free, _ = measureSpace(d.imagePath())
	return allocated, free
}

// measureSpace returns the bytes that a file takes, and those that its disk has above the reserve.
func measureSpace(path string) (allocated, free int64, err error) {
	var file unix.Stat_t
	var disk unix.Statfs_t
	if err := errors.Join(unix.Stat(path, &file), unix.Statfs(path, &disk)); err != nil {
		return 0, 0, err
	}
	reserve := max(minReserve, int64(disk.Blocks)*int64(disk.Bsize)/20)
	return file.Blocks * 512, max(0, int64(disk.Bavail)*int64(disk.Bsize)-reserve), nil
}

// allocateFile gives a file at least this size, and all its blocks.
func allocateFile(path string, size int64) error {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	allocated, free, err := measureSpace(path)
	if err != nil {
		return err
	}
	if needed := size - allocated; needed > free {
		return fmt.Errorf("not enough disk space: the image needs %s more, and %s is free above the reserve", textutil.Bytes(needed), textutil.Bytes(free))
	}
	if err := allocateBlocks(f, size); err != nil {
		return err
	}
	return errors.Join(f.Sync(), linux.SyncDir(filepath.Dir(path)))
}

// makeSynchronous gives a file the attribute with which each write returns only when it is on the disk.
func makeSynchronous(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	flags, err := unix.IoctlGetUint32(int(f.Fd()), unix.FS_IOC_GETFLAGS)
	if err == nil && flags&synchronousFlag == 0 {
		err = unix.IoctlSetPointerInt(int(f.Fd()), unix.FS_IOC_SETFLAGS, int(flags|synchronousFlag))
	}
	if err == nil {
		flags, err = unix.IoctlGetUint32(int(f.Fd()), unix.FS_IOC_GETFLAGS)
	}
	if err == nil && flags&synchronousFlag == 0 {
		err = errors.ErrUnsupported
	}
	if err != nil {
		return &fs.PathError{Op: "make synchronous", Path: path, Err: err}
	}
	return nil
}

// findLoops returns the loop devices of a file.
func findLoops(path string) (loops []string) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil
	}
	all, _ := filepath.Glob("/sys/block/loop*/loop/backing_file")
	for _, name := range all {
		if file, err := os.ReadFile(name); err == nil && strings.TrimSuffix(string(file), "\n") == path {
			loops = append(loops, "/dev/"+strings.Split(name, "/")[3])
		}
	}
	return loops
}

// openLoop returns the loop device of a synchronous file, and creates that device if necessary.
func openLoop(ctx context.Context, path string) (loop string, err error) {
	if err := makeSynchronous(path); err != nil {
		return "", err
	}
	if loops := findLoops(path); len(loops) > 0 {
		return loops[0], nil
	}
	if loop, err = runQuickly(ctx, "losetup", "--find", "--show", path); err != nil {
		return "", err
	}
	_, _ = runQuickly(ctx, "losetup", "--direct-io=on", loop) // without it, the data is only cached twice
	return loop, nil
}

// HasLoops reports whether the image or the metadata has a loop device.
func (d Device) HasLoops() bool {
	return len(findLoops(d.imagePath()))+len(findLoops(d.metadataPath())) > 0
}

func (d Device) closeLoops(ctx context.Context) error {
	if err := removeMapped(ctx, d.resource()); err != nil {
		return err
	}
	for _, loop := range append(findLoops(d.imagePath()), findLoops(d.metadataPath())...) {
		if _, err := runQuickly(ctx, "losetup", "--detach", loop); err != nil {
			return err
		}
	}
	return nil
}

// Extend creates the image, or makes it larger. The device may be in use.
func (d Device) Extend(ctx context.Context, size int64) error {
	if d.ImageSize() < size {
		if err := allocateFile(d.imagePath(), size); err != nil {
			return err
		}
	}
	return d.refreshLoop(ctx)
}

// refreshLoop gives the loop device and the layer, if they exist, the size of the image.
func (d Device) refreshLoop(ctx context.Context) error {
	for _, loop := range findLoops(d.imagePath()) {
		if _, err := runQuickly(ctx, "losetup", "--set-capacity", loop); err != nil {
			return err
		}
		if err := d.growLayer(ctx, loop); err != nil {
			return err
		}
	}
	return nil
}

// ResetMetadata makes DRBD forget what it knows about the image, which then counts as inconsistent. The device must not exist.
func (d Device) ResetMetadata(ctx context.Context) error {
	if err := allocateFile(d.metadataPath(), metadataSize); err != nil {
		return err
	}
	loop, err := openLoop(ctx, d.metadataPath())
	if err == nil {
		err = d.runMeta(ctx, loop, "create-md", "--force")
	}
	return err
}

// Format creates the image with a new file system. It calls fill with the folder at which that file system is mounted meanwhile.
// The device must not exist.
func (d Device) Format(ctx context.Context, size int64, fill func(dir string) error) error {
	if err := d.UnmountStaging(ctx); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(d.imagePath()), os.MkdirAll(d.stagingPath(), 0o700)); err != nil {
		return err
	}
	if err := allocateFile(d.imagePath(), size); err != nil {
		return err
	}
	// The kernel would initialize the tables later, in a way that frees blocks of the image.
	const options = "nodiscard,lazy_itable_init=0,lazy_journal_init=0"
	if _, err := runProgram(ctx, "mkfs.ext4", "-q", "-F", "-b", "4096", "-m", "0", "-E", options, d.imagePath()); err != nil {
		return err
	}
	if _, err := runProgram(ctx, "mount", "-t", "ext4", "-o", "loop,noatime", d.imagePath(), d.stagingPath()); err != nil {
		return err
	}
	if err := errors.Join(fill(d.stagingPath()), d.UnmountStaging(ctx)); err != nil {
		return err
	}
	if err := errors.Join(allocateFile(d.imagePath(), size), d.ResetMetadata(ctx)); err != nil {
		return err
	}
	return d.SkipZeros()
}

func (d Device) stagingPath() string { return filepath.Join(d.Dir, "staging") }

// UnmountStaging unmounts the file system that an interrupted Format has left mounted, if there is one.
func (d Device) UnmountStaging(ctx context.Context) error {
	if !isMountPoint(d.stagingPath()) {
		return nil
	}
	_, err := runProgram(ctx, "umount", d.stagingPath())
	return err
}

// CopyFolder copies the content and the attributes of the folder source to the existing folder target, and syncs the copy.
func CopyFolder(ctx context.Context, source, target string) error {
	writes, err := linux.WatchWrites(target, 0)
	if err != nil {
		return err
	}
	defer writes.Close()
	if _, err := runProgram(ctx, "cp", "--archive", "--preserve=xattr", "--one-file-system", source+"/.", target); err != nil {
		if strings.Contains(err.Error(), "No space left on device") {
			return &fs.PathError{Op: "copy to", Path: target, Err: unix.ENOSPC}
		}
		return err
	}
	return writes.SyncFileSystem()
}
