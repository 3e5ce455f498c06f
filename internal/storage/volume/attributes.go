package volume

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// capabilityXattr is the extended attribute that only root can set.
const capabilityXattr = "security.capability"

// isPortableXattr reports whether an extended attribute belongs to the data. Others, such as the labels of SELinux,
// belong to the machine.
func isPortableXattr(name string) bool {
	return strings.HasPrefix(name, "user.") || strings.HasPrefix(name, "system.posix_acl_") || name == capabilityXattr
}

// keepSettable changes an entry to what a process of this user and group can write.
func keepSettable(e *folder.Entry, uid, gid int) {
	if uid != 0 && e.Kind != folder.HardLink {
		e.UID, e.GID = uint32(uid), uint32(gid)
	}
	e.Xattrs = slices.DeleteFunc(e.Xattrs, func(x folder.Xattr) bool {
		return !isPortableXattr(x.Name) || uid != 0 && x.Name == capabilityXattr
	})
}

// setAttributes sets the owner, the extended attributes, the mode and the time of any entry but a hard link.
// The owner comes first, because changing it clears setuid bits and capabilities.
func setAttributes(full string, e *folder.Entry) error {
	if err := os.Lchown(full, int(e.UID), int(e.GID)); err != nil {
		return err
	}
	if e.Kind != folder.Symlink {
		if err := cmp.Or(replaceXattrs(full, e.Xattrs), unix.Chmod(full, e.Mode)); err != nil {
			return err
		}
	}
	modified := unix.NsecToTimespec(e.ModTime)
	return unix.UtimesNanoAt(unix.AT_FDCWD, full, []unix.Timespec{modified, modified}, unix.AT_SYMLINK_NOFOLLOW)
}

func replaceXattrs(full string, xattrs []folder.Xattr) error {
	old, err := listXattrs(func(p []byte) (int, error) { return unix.Llistxattr(full, p) })
	if err != nil {
		return err
	}
	for _, name := range old {
		if err := unix.Lremovexattr(full, name); err != nil {
			return fmt.Errorf("cannot remove the extended attribute %q: %w", name, err)
		}
	}
	// Backwards, because an ACL can take away the permission to set the attributes that begin with "user.".
	for _, x := range slices.Backward(xattrs) {
		if err := unix.Lsetxattr(full, x.Name, x.Value, 0); err != nil {
			return fmt.Errorf("cannot set the extended attribute %q: %w", x.Name, err)
		}
	}
	return nil
}

// listXattrs returns the sorted names of the portable attributes that a listxattr call finds.
func listXattrs(list func([]byte) (int, error)) ([]string, error) {
	text, err := readSized(list)
	if errors.Is(err, unix.ENOTSUP) || err == nil && len(text) == 0 {
		return nil, nil
	}
	names := slices.DeleteFunc(strings.Split(string(text), "\x00"), func(name string) bool { return !isPortableXattr(name) })
	slices.Sort(names)
	return names, err
}

// readXattrs returns the portable extended attributes of an open file, sorted by name.
func readXattrs(fd int) ([]folder.Xattr, error) {
	return collectXattrs(
		func(p []byte) (int, error) { return unix.Flistxattr(fd, p) },
		func(name string, p []byte) (int, error) { return unix.Fgetxattr(fd, name, p) })
}

// readXattrsOfPath is like readXattrs, for an entry that must not be opened.
func readXattrsOfPath(path string) ([]folder.Xattr, error) {
	return collectXattrs(
		func(p []byte) (int, error) { return unix.Llistxattr(path, p) },
		func(name string, p []byte) (int, error) { return unix.Lgetxattr(path, name, p) })
}

// pathInOpenFolder returns a path for a name in the open folder at, for the system calls that take no folder.
func pathInOpenFolder(at int, name string) string {
	return fmt.Sprintf("/proc/self/fd/%d/%s", at, name)
}

func collectXattrs(list func([]byte) (int, error), get func(string, []byte) (int, error)) (xattrs []folder.Xattr, err error) {
	names, err := listXattrs(list)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		value, err := readSized(func(p []byte) (int, error) { return get(name, p) })
		if err != nil {
			return nil, err
		}
		xattrs = append(xattrs, folder.Xattr{Name: name, Value: value})
	}
	return xattrs, nil
}

// readSized calls a system call that returns the size of its result if it gets no buffer.
func readSized(read func([]byte) (int, error)) ([]byte, error) {
	size, err := read(nil)
	if err != nil || size == 0 {
		return nil, err
	}
	buffer := make([]byte, size)
	size, err = read(buffer)
	return buffer[:max(size, 0)], err
}
