package lab

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
)

// diskSize is the size of each node's disk, in bytes. A store leaves 1 GiB free, so its disk is larger. Only what is
// written takes memory.
const (
	diskSize      = 192 << 20
	storeDiskSize = 1536 << 20
)

const unsyncedText = "not synced"

// disk holds a node's data dir. It is a tmpfs, or an ext4 image whose power can be cut. With Config.RealDisk
// or without root, it is a plain folder.
type disk struct {
	dir   string
	image string // the path of the ext4 image; empty if there is none
	size  int64
	cuts  int
}

// makeDisk creates the disk of a node, as an ext4 image if cfg needs one.
func (b *labDir) makeDisk(name string, cfg Config) (*disk, error) {
	d := &disk{dir: filepath.Join(b.path, name), size: diskSize}
	if cfg.Stores {
		d.size = storeDiskSize
	}
	if err := os.Mkdir(d.dir, 0o755); err != nil {
		return nil, fmt.Errorf("cannot make a disk: %w", err)
	}
	switch {
	case cfg.RealDisk && b.isRoot:
		return d, d.mountRealDisk()
	case cfg.PowerCuts || cfg.HungDisks || cfg.Stores && b.isRoot:
		d.image = filepath.Join(b.path, name+".img")
		return d, d.formatAndMount()
	case b.isRoot:
		if err := unix.Mount("tmpfs", d.dir, "tmpfs", 0, fmt.Sprintf("size=%d", d.size)); err != nil {
			return nil, fmt.Errorf("cannot make a disk: %w", err)
		}
	}
	return d, nil
}

func (d *disk) mountPoint() string { return d.dir }

// formatAndMount creates the image and mounts it. The journal is written back only on a sync, so that a
// power cut loses all data that was not synced.
func (d *disk) formatAndMount() error {
	f, err := os.Create(d.image)
	if err == nil {
		err = errors.Join(f.Truncate(d.size), f.Close())
	}
	if err != nil {
		return fmt.Errorf("cannot make a disk image: %w", err)
	}
	if err := runTool("mkfs.ext4", "-q", "-F", "-m", "0", "-E", "lazy_itable_init=0,lazy_journal_init=0", d.image); err != nil {
		return err
	}
	return d.mountImage()
}

func (d *disk) mountImage() error {
	return runTool("mount", "-o", "loop,noatime,commit=600,noauto_da_alloc", d.image, d.dir)
}

// runTool runs a system program. It returns an *Unable if the program is not installed.
func runTool(name string, args ...string) error {
	out, err := exec.Command(name, args...).CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) {
		return newUnableError("%s is missing", name)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}

func (d *disk) syncedMarkerPath() string {
	return filepath.Join(d.dir, fmt.Sprintf(".synced-%d", d.cuts))
}
func (d *disk) unsyncedMarkerPath() string {
	return filepath.Join(d.dir, fmt.Sprintf(".unsynced-%d", d.cuts))
}

// writePowerCutMarkers writes a synced file, which must survive the power cut, and then an unsynced
// file, which must not.
func (d *disk) writePowerCutMarkers() error {
	d.cuts++
	f, err := os.Create(d.syncedMarkerPath())
	if err == nil {
		_, err = f.WriteString("synced")
		err = errors.Join(err, f.Sync(), f.Close())
	}
	if err == nil {
		err = linux.SyncDir(d.dir)
	}
	if err == nil {
		err = os.WriteFile(d.unsyncedMarkerPath(), []byte(unsyncedText), 0o644)
	}
	if err != nil {
		return fmt.Errorf("cannot mark a disk: %w", err)
	}
	return nil
}

// diskReleaseTimeout is how long killed processes may keep a disk busy. The kernel finishes a write
// before it terminates the process.
const diskReleaseTimeout = 5 * time.Second

func unmountWhenIdle(mountPoint string) error {
	for late := time.Now().Add(diskReleaseTimeout); ; time.Sleep(5 * time.Millisecond) {
		if err := unix.Unmount(mountPoint, 0); !errors.Is(err, unix.EBUSY) || time.Now().After(late) {
			return err
		}
	}
}

// cutPower replaces the disk with a copy of its image, which lacks everything that the file system has
// not written back. No process may be using the disk.
func (d *disk) cutPower() (Lost, error) {
	if d.image == "" {
		return Lost{}, newUnableError("the disk is no image")
	}
	next := fmt.Sprintf("%s.%d", d.image, d.cuts)
	if err := runTool("cp", "--sparse=always", d.image, next); err != nil {
		return Lost{}, err
	}
	if err := unmountWhenIdle(d.dir); err != nil {
		return Lost{}, fmt.Errorf("cannot unmount %s: %w", d.dir, err)
	}
	if err := errors.Join(os.Rename(next, d.image), d.mountImage()); err != nil {
		return Lost{}, fmt.Errorf("cannot go on with the disk after the power cut: %w", err)
	}
	var lost Lost
	if _, err := os.Stat(d.syncedMarkerPath()); err == nil {
		lost.Kept = 1
	}
	// A sync of any other file writes the journal. That saves this file's name, but not its content.
	if text, err := os.ReadFile(d.unsyncedMarkerPath()); errors.Is(err, os.ErrNotExist) || err == nil && string(text) != unsyncedText {
		lost.Gone = 1
	}
	return lost, nil
}

// cutPowerOfNodes writes all markers, then kills all nodes, and only then copies the images. Otherwise a
// running node could acknowledge something that an image copied earlier lacks.
func cutPowerOfNodes(nodes []Node, disks []*disk) (sum Lost, err error) {
	var errs []error
	for _, d := range disks {
		errs = append(errs, d.writePowerCutMarkers())
	}
	for _, n := range nodes {
		errs = append(errs, n.Kill())
	}
	if err := errors.Join(errs...); err != nil {
		return sum, err
	}
	for _, d := range disks {
		lost, err := d.cutPower()
		errs = append(errs, err)
		sum.Kept += lost.Kept
		sum.Gone += lost.Gone
	}
	return sum, errors.Join(errs...)
}

func (d *disk) fillerPath() string { return filepath.Join(d.dir, ".filler") }

// Fill implements Disk.
func (d *disk) Fill() (int64, error) {
	f, err := os.OpenFile(d.fillerPath(), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return 0, fmt.Errorf("cannot fill a disk: %w", err)
	}
	defer f.Close()
	var filled int64
	for step := d.size; step >= 4096; {
		switch err := unix.Fallocate(int(f.Fd()), 0, filled, step); {
		case err == nil:
			filled += step
		case errors.Is(err, unix.ENOSPC):
			step /= 2
		case !errors.Is(err, unix.EINTR):
			return filled, fmt.Errorf("cannot fill a disk: %w", err)
		}
	}
	probe := filepath.Join(d.dir, ".probe")
	defer os.Remove(probe)
	if err := os.WriteFile(probe, make([]byte, 8192), 0o600); !errors.Is(err, unix.ENOSPC) {
		return filled, fmt.Errorf("cannot fill a disk: after %d bytes it still takes some (%v)", filled, err)
	}
	return filled, nil
}

// Free implements Disk.
func (d *disk) Free() error {
	if err := os.Remove(d.fillerPath()); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("cannot free a disk: %w", err)
	}
	return nil
}
