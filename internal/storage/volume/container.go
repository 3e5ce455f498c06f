package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/process/firstcontent"
	"github.com/selfware/selfware/internal/wire/layout"
)

// fillingFolder is where the first content of a volume is built, beside its data.
const fillingFolder = "filling"

// PrepareForContainer makes the volume at path usable for a container that does not share it.
//
// At its first use by a container, an empty volume gets a copy of u.Content. A volume that has data keeps its owners, as
// the container sees them. The top folder of an imported volume gets the mode that it had in the archive. After that, the
// volume is given to the container's user as by ChangeOwner.
func PrepareForContainer(path string, u Use) error {
	if err := closeToMachineUsers(filepath.Dir(path)); err != nil {
		return err
	}
	r, err := finishInterruptedChange(path)
	if err != nil {
		return err
	}
	top, err := readOwner(path)
	if err != nil {
		return err
	}
	mayHaveRun := r.mayHaveRunUnrecorded(path)
	if !top.isInContainer() && linux.IsEmptyFolder(path) && (u.Content != nil || r.TopMode == nil) {
		if err := initializeVolume(path, u); err != nil {
			return err
		}
		r, mayHaveRun = ownerRecord{TopMode: r.TopMode}, false
	}
	if r.TopMode != nil {
		if err := unix.Chmod(path, *r.TopMode); err != nil {
			return &fs.PathError{Op: "chmod", Path: path, Err: err}
		}
	}
	return giveToUser(path, r, owner{uint32(u.UID), uint32(u.GID)}, mayHaveRun)
}

// initializeVolume gives an empty volume a copy of u.Content. If that is nil, the volume goes to the root of containers.
func initializeVolume(path string, u Use) error {
	if u.Content != nil {
		return fillEmptyVolume(path, u)
	}
	return errors.Join(os.Chmod(path, 0o755), os.Chown(path, layout.FirstID, layout.FirstID))
}

// closeToMachineUsers lets only root and containers reach the data in dir, because a container can create setuid programs.
func closeToMachineUsers(dir string) error {
	return errors.Join(os.Chown(dir, -1, layout.FirstID), os.Chmod(dir, 0o710))
}

// closeCopyOfContainer calls closeToMachineUsers if the data in dir belongs to a container.
func closeCopyOfContainer(dir string) error {
	var st unix.Stat_t
	if unix.Lstat(filepath.Join(dir, dataFolder), &st) != nil || !layout.IsContainerID(st.Uid) {
		return nil
	}
	return closeToMachineUsers(dir)
}

// idInContainer returns the id that a container sees as id. Ids that it cannot have become its root.
func idInContainer(id uint32) uint32 {
	switch {
	case id < layout.IDCount:
		return layout.FirstID + id
	case layout.IsContainerID(id):
		return id
	}
	return layout.FirstID
}

// fillEmptyVolume replaces the empty folder at path by a copy of u.Content. An interruption leaves the folder empty.
func fillEmptyVolume(path string, u Use) error {
	filling := filepath.Join(filepath.Dir(path), fillingFolder)
	if err := os.RemoveAll(filling); err != nil {
		return err
	}
	writes, err := linux.WatchWrites(filepath.Dir(path), 0)
	if err != nil {
		return err
	}
	defer writes.Close()
	if err := copyWithOwners(u, filling); err != nil {
		return err
	}
	if !linux.IsEmptyFolder(filling) {
		if err := writes.SyncFileSystem(); err != nil {
			return err
		}
	}
	// Unlike os.Rename, the system call replaces an empty folder. It fails if the volume has any data.
	if err := unix.Rename(filling, path); err != nil {
		return &os.LinkError{Op: "rename", Old: filling, New: path, Err: err}
	}
	return linux.SyncDir(filepath.Dir(path))
}

// copyWithOwners creates the folder dir as a copy of u.Content. Where u.FirstContent has the same file, that is taken.
func copyWithOwners(u Use, dir string) error {
	copying := exec.Command("cp", "-a", "/proc/self/fd/3/.", dir)
	copying.ExtraFiles = []*os.File{u.Content}
	if output, err := copying.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot copy what the image has at its path: %w: %.200q", err, output)
	}
	if u.FirstContent == "" {
		return nil
	}
	// The callers give the copy to the container's user.
	return firstcontent.CopyOver(u.FirstContent, dir, rootOfContainers)
}
