//go:build linux

package folder

import (
	"errors"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
)

// The modes in an image that is stored without owners.
const (
	unownedDirMode  = 0o500
	unownedFileMode = 0o400
)

// attributes are what a Writer sets on an entry besides its content and its time.
type attributes struct {
	mode uint32
	// hasOwner is false if the entry belongs to whoever runs the Writer.
	hasOwner bool
	uid, gid int
	// capability is the value of CapabilityXattr, or nil.
	capability []byte
}

// attributesOf returns the attributes that an entry gets on disk.
func (w *Writer) attributesOf(e *Entry) attributes {
	switch {
	case !w.manifest.IsImage():
		return attributes{mode: e.Mode}
	case !w.setsOwners && e.Kind == Dir:
		return attributes{mode: unownedDirMode}
	case !w.setsOwners:
		return attributes{mode: unownedFileMode}
	}
	a := attributes{mode: e.Mode, hasOwner: true, uid: int(layout.FirstID + e.UID), gid: int(layout.FirstID + e.GID)}
	if e.Kind == File && len(e.Xattrs) > 0 {
		a.capability, _ = shiftCapability(e.Xattrs[0].Value) // CheckImage has checked the value.
	}
	return a
}

// applyTo sets the attributes of an open file or folder. The owner comes first, because changing it clears the setuid
// bit, the setgid bit and the capabilities.
func (a attributes) applyTo(f *os.File) error {
	if a.hasOwner {
		if err := f.Chown(a.uid, a.gid); err != nil {
			return err
		}
	}
	if err := unix.Fchmod(int(f.Fd()), a.mode); err != nil || a.capability == nil {
		return err
	}
	return unix.Fsetxattr(int(f.Fd()), CapabilityXattr, a.capability, 0)
}

// matchFile reports whether an open file, whose status is stat, has these attributes.
func (a attributes) matchFile(fd int, stat *unix.Stat_t) bool {
	if stat.Mode != unix.S_IFREG|a.mode {
		return false
	}
	if !a.hasOwner {
		return !layout.IsContainerID(stat.Uid)
	}
	capability := make([]byte, capabilityLenV3)
	length, err := unix.Fgetxattr(fd, CapabilityXattr, capability)
	if errors.Is(err, unix.ENODATA) {
		length, err = 0, nil
	}
	return err == nil && int(stat.Uid) == a.uid && int(stat.Gid) == a.gid && string(capability[:length]) == string(a.capability)
}

// CanSetOwners reports whether this process can write images with their owners on the file system of dir. Being root is
// not enough: the process may be in a user namespace or lack a capability. So CanSetOwners tries it on an empty file.
func CanSetOwners(dir string) (bool, error) {
	if os.Geteuid() != 0 {
		return false, nil
	}
	f, err := os.CreateTemp(dir, ".owners")
	if err != nil {
		return false, fileError("create a file in", dir, err)
	}
	defer os.Remove(f.Name())
	defer f.Close()
	const lastID = layout.FirstID + layout.IDCount - 1
	noCapabilities := mustSucceed(shiftCapability([]byte{3: 2, capabilityLenV2 - 1: 0}))
	trial := attributes{mode: unix.S_ISGID, hasOwner: true, uid: lastID, gid: lastID, capability: noCapabilities}
	err = trial.applyTo(f)
	if err == nil {
		// This needs the right to ignore modes. It does not clear the setgid bit, because the file is not executable.
		err = unix.Access(f.Name(), unix.R_OK|unix.W_OK)
	}
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, unix.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return false, nil
	}
	var stat unix.Stat_t
	return err == nil && unix.Fstat(int(f.Fd()), &stat) == nil && trial.matchFile(int(f.Fd()), &stat), fileError("set the owner of a file in", dir, err)
}

// HasContainerOwner reports whether a file or a folder belongs to a user of containers. That is true of the folder of an
// image that was written with its owners.
func HasContainerOwner(info fs.FileInfo) bool { return layout.IsContainerID(statOf(info).Uid) }

func statOf(info fs.FileInfo) *syscall.Stat_t { return info.Sys().(*syscall.Stat_t) }
