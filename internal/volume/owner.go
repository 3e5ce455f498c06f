package volume

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/image/layout"
)

// ChangeOwner gives the volume at path, which Path returned, to a user. It does nothing if the folder belongs to that
// user already. Otherwise everything with the uid or the gid of the folder gets the new uid or gid, and so
// does everything that belonged to a container. Links are never followed. The kernel clears the setuid bits and the
// capabilities of the files that change.
//
// It also does nothing for root. A program that starts as root often gives its data to another user before it drops its
// rights, and every start would take that away again.
//
// The folder itself changes last, so a call that was interrupted is completed by the next call.
func ChangeOwner(path string, uid, gid int) error {
	if uid == 0 {
		return nil
	}
	err := changeOwner(path, uid, gid)
	if err == nil {
		err = os.Chmod(filepath.Dir(path), passMode) // see closeToMachineUsers
	}
	if err != nil {
		return fmt.Errorf("cannot give the volume to user %d: %w", uid, err)
	}
	return nil
}

func changeOwner(path string, uid, gid int) error {
	var st unix.Stat_t
	if err := unix.Lstat(path, &st); err != nil {
		return &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	if int(st.Uid) == uid {
		return nil
	}
	replace := func(old uint32, by int) func(uint32) uint32 {
		return func(id uint32) uint32 {
			if id == old || layout.IsContainerID(id) && !layout.IsContainerID(uint32(uid)) {
				return uint32(by)
			}
			return id
		}
	}
	return changeAllOwners(path, replace(st.Uid, uid), replace(st.Gid, gid))
}

// changeAllOwners maps the owners of everything in a folder, and last those of the folder itself.
func changeAllOwners(path string, mapUID, mapGID func(uint32) uint32) error {
	dir, err := os.OpenFile(path, os.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer dir.Close()
	var st unix.Stat_t
	if err := unix.Fstat(int(dir.Fd()), &st); err != nil {
		return &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	c := ownerChange{mapUID: mapUID, mapGID: mapGID}
	if err := c.changeEntries(dir); err != nil {
		return err
	}
	if c.sawEntries {
		if err := syncFileSystem(path); err != nil {
			return err
		}
	}
	return dir.Chown(int(mapUID(st.Uid)), int(mapGID(st.Gid)))
}

type ownerChange struct {
	mapUID, mapGID func(uint32) uint32
	sawEntries     bool
}

func (c *ownerChange) changeEntries(dir *os.File) error {
	for {
		names, err := dir.Readdirnames(1024)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		c.sawEntries = true
		for _, name := range names {
			if err := c.changeEntry(dir, name); err != nil {
				return err
			}
		}
	}
}

func (c *ownerChange) changeEntry(dir *os.File, name string) error {
	at, path := int(dir.Fd()), filepath.Join(dir.Name(), name)
	var st unix.Stat_t
	if err := unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW); err != nil {
		return fmt.Errorf("%q: %w", path, err)
	}
	if uid, gid := c.mapUID(st.Uid), c.mapGID(st.Gid); uid != st.Uid || gid != st.Gid {
		if err := unix.Fchownat(at, name, int(uid), int(gid), unix.AT_SYMLINK_NOFOLLOW); err != nil {
			return fmt.Errorf("%q: %w", path, err)
		}
	}
	if st.Mode&unix.S_IFMT != unix.S_IFDIR {
		return nil
	}
	fd, err := unix.Openat(at, name, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("%q: %w", path, err)
	}
	sub := os.NewFile(uintptr(fd), path)
	defer sub.Close()
	return c.changeEntries(sub)
}

// syncFileSystem writes all changes on the file system of a folder to disk.
func syncFileSystem(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer f.Close()
	return os.NewSyscallError("syncfs", unix.Syncfs(int(f.Fd())))
}
