package drbd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
)

const (
	// deviceMajor is the major number of all DRBD devices.
	deviceMajor = 147
	// maxDirtyPercent limits the device's share of the memory for unwritten data, which a freeze makes unreclaimable.
	maxDirtyPercent = "10"
	// exitPatience is how long GiveUp waits for the killed processes to release the file system.
	exitPatience = 5 * time.Second
)

func (d Device) number() uint64 { return unix.Mkdev(deviceMajor, uint32(d.Minor)) }

// hasFile reports whether a file is on the device. It reads only what the kernel has cached for an open file or a mount.
func (d Device) hasFile(path string) bool {
	var st unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, unix.AT_STATX_DONT_SYNC, 0, &st) // an unreachable NFS server must not delay it
	return err == nil && unix.Mkdev(st.Dev_major, st.Dev_minor) == d.number()
}

// IsMountedAt reports whether the device is mounted at dir. It does not wait for a frozen device.
func (d Device) IsMountedAt(dir string) bool { return d.hasFile(dir) }

func isMountPoint(dir string) bool {
	var outer, inner unix.Stat_t
	return unix.Stat(filepath.Dir(dir), &outer) == nil && unix.Stat(dir, &inner) == nil && outer.Dev != inner.Dev
}

// Mount mounts a primary device.
func (d Device) Mount(ctx context.Context, dir string) error {
	if err := d.RestoreSettings(); err != nil {
		return err
	}
	_ = os.WriteFile(d.settingPath("bdi/max_ratio"), []byte(maxDirtyPercent), 0) // it is not needed for safety
	// Few programs call fsync for an upload. With nodelalloc and commit=1, new blocks are saved within a second instead of 30.
	const options = "barrier=0,nodelalloc,commit=1,noatime,noinit_itable,errors=remount-ro"
	_, err := runProgram(ctx, "mount", "-t", "ext4", "-o", options, d.path(), dir)
	return err
}

// Unmount unmounts the device. The mount point stays, because a full disk could not create it again.
func (d Device) Unmount(ctx context.Context, dir string) error {
	if !d.IsMountedAt(dir) {
		return nil
	}
	_, err := runProgram(ctx, "umount", dir)
	return err
}

// CountWrites returns a number that changes whenever the mounted file system writes to the device.
func (d Device) CountWrites() int64 {
	return numberAfter(readLine("/sys/fs/ext4/drbd"+d.minor()+"/lifetime_write_kbytes"), "")
}

// Sync writes all changes of the file system to the device, if that is mounted at dir. It runs a program, because a process
// that waits for a frozen device cannot exit, and the agent must be able to.
func (d Device) Sync(ctx context.Context, dir string) error {
	if !d.IsMountedAt(dir) {
		return nil
	}
	_, err := runProgram(ctx, "sync", "-f", dir)
	return err
}

// GrowFileSystem makes the mounted file system as large as the device.
func (d Device) GrowFileSystem(ctx context.Context) error {
	_, err := runProgram(ctx, "resize2fs", d.path())
	return err
}

// GiveUp removes the device, even if it is frozen or in use. dir is where it may be mounted. Writes that are not
// confirmed yet may be lost.
func (d Device) GiveUp(ctx context.Context, dir string) error {
	state, _, err := d.readState()
	if err != nil {
		return err
	}
	if !state.IsPrimary {
		return d.Remove(ctx)
	}
	if err := d.failWrites(ctx); err != nil {
		return err
	}
	patience, cancel := context.WithTimeout(ctx, exitPatience)
	defer cancel()
	for {
		err := d.Unmount(patience, dir)
		if err == nil {
			err = d.Demote(patience)
		}
		if err == nil {
			return d.Remove(ctx)
		}
		if !wait.Sleep(patience, pollInterval) {
			return errors.Join(fmt.Errorf("%s is still in use, perhaps in another mount namespace", d.path()), err)
		}
		d.killUsers()
	}
}

// failWrites kills the users of a primary device, takes its peer and its disk away, and ends its freeze.
func (d Device) failWrites(ctx context.Context) error {
	d.killUsers() // first, so that a program does not act on the errors that follow
	if err := d.Disconnect(ctx); err != nil {
		return err
	}
	state, _, err := d.readState()
	if err == nil && state.Disk != steps.Diskless {
		err = d.detachByForce(ctx, state.IsFrozen)
	}
	if err != nil {
		return err
	}
	// Resume reports success for the frozen writes that have reached this node's disk. No further write can get there now.
	d.killUsers()
	return d.Resume(ctx)
}

// killUsers kills the processes of listUsers.
func (d Device) killUsers() {
	for pid := range d.listUsers {
		_ = unix.Kill(pid, unix.SIGKILL) // it may have exited
	}
}

// listUsers yields all other processes that have a file of the device open or mapped, or have their working directory there.
func (d Device) listUsers(yield func(pid int) bool) {
	entries, _ := os.ReadDir("/proc")
	mapping := fmt.Appendf(nil, " %02x:%02x ", deviceMajor, d.Minor)
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil || pid == os.Getpid() {
			continue
		}
		dir := filepath.Join("/proc", entry.Name())
		files, _ := filepath.Glob(dir + "/fd/*")
		isUser := slices.ContainsFunc(append(files, dir+"/cwd", dir+"/exe"), d.hasFile) || mayHaveMapping(dir, mapping)
		if isUser && !yield(pid) {
			return
		}
	}
}

// mayHaveMapping reports whether the list of a process's mappings has a text. The kernel may keep that list locked while
// the process waits for a frozen device, so the function does not wait for long.
func mayHaveMapping(processDir string, text []byte) bool {
	found := make(chan bool, 1)
	go func() {
		mappings, _ := os.ReadFile(processDir + "/maps")
		found <- bytes.Contains(mappings, text)
	}()
	select {
	case has := <-found:
		return has
	case <-time.After(time.Second):
		return false // a worker has been killed with its lease anyway
	}
}
