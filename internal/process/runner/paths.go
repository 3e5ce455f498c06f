package runner

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// This file resolves the paths of a child that runs as a user other than root. The node is root, and that user
// may own folders in the path. A link that the user puts there must not lead the node to a file that the user
// could not read. So the node resolves such a path itself, one name at a time, and holds each folder open so
// that nothing can be swapped between the check and the use.
//
// The node compares owners and modes instead of taking on the user's identity for a moment: setfsuid(2) would
// clear the death signal of the thread, and the kernel would still let that thread into /proc/self/fd.
//
// logs/path.go walks paths too, but for writing and by a stricter rule: it follows no link in a folder that
// another user can change.

// maxLinks is how many symbolic links Linux follows in one path.
const maxLinks = 40

// Permission bits, in the position that they have for "others" in a mode.
const (
	mayRead   = 0o4
	mayWrite  = 0o2
	maySearch = 0o1
)

// isUnprivileged reports whether cred belongs to a user other than root. Nil stands for the user of the
// node.
func isUnprivileged(cred *syscall.Credential) bool { return cred != nil && cred.Uid != 0 }

// modeAllows reports whether the owner and mode of a file give a user a permission.
func modeAllows(cred *syscall.Credential, st *unix.Stat_t, permission uint32) bool {
	switch {
	case cred.Uid == st.Uid:
		permission <<= 6
	case cred.Gid == st.Gid || slices.Contains(cred.Groups, st.Gid):
		permission <<= 3
	}
	return st.Mode&permission != 0
}

func hasType(st *unix.Stat_t, fileType uint32) bool { return st.Mode&unix.S_IFMT == fileType }

// pathWalk is the state of resolving one path for a user.
type pathWalk struct {
	cred *syscall.Credential

	fd   int // what the path has led to so far, opened with O_PATH
	stat unix.Stat_t
	path string // of fd, without links

	links      int      // symbolic links followed so far
	userLink   string   // the first link that a user other than root may have made; "" if there was none
	linkOwners []uint32 // the owners of such links

	othersCanChange bool // some user other than root can change the file, or where the path leads
	userCanChange   bool // the same, for the user of cred
}

// resolve follows path to its end. If there is no error, the caller must close w.fd.
func (w *pathWalk) resolve(path string) error {
	full := path
	if !filepath.IsAbs(path) {
		dir, err := unix.Getwd()
		if err != nil {
			return err
		}
		full = dir + "/" + path
	}
	w.fd = -1
	var err error
	for rest := splitPath(full); err == nil && len(rest) > 0; {
		var target []string
		target, err = w.enterName(rest[0])
		rest = append(target, rest[1:]...)
	}
	if err == nil && !hasType(&w.stat, unix.S_IFDIR) {
		w.recordWriters(&w.stat)
	}
	if err != nil {
		unix.Close(w.fd)
		return &fs.PathError{Op: "open", Path: path, Err: err}
	}
	return nil
}

// splitPath returns the names in a path. The first name of an absolute path is "/".
func splitPath(path string) []string {
	names := strings.FieldsFunc(path, func(c rune) bool { return c == '/' })
	if filepath.IsAbs(path) {
		names = slices.Insert(names, 0, "/")
	}
	if strings.HasSuffix(path, "/") { // only a folder may be named like this
		names = append(names, ".")
	}
	return names
}

// enterName moves to a name in the current folder. If that is a symbolic link, it stays in the folder
// and returns the names in the target of the link.
func (w *pathWalk) enterName(name string) (target []string, err error) {
	if name != "/" && hasType(&w.stat, unix.S_IFDIR) {
		if err := w.checkAccessBehindLink(maySearch); err != nil {
			return nil, err
		}
	}
	fd, err := unix.Openat(w.fd, name, unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	var st unix.Stat_t
	if err == nil {
		err = unix.Fstat(fd, &st)
	}
	if err != nil {
		unix.Close(fd)
		return nil, err
	}
	path := "/"
	if name != "/" {
		path = filepath.Join(w.path, name)
		w.recordEntry(name, path, &st)
	}
	if hasType(&st, unix.S_IFLNK) {
		defer unix.Close(fd)
		return w.readLink(fd)
	}
	unix.Close(w.fd)
	w.fd, w.stat, w.path = fd, st, path
	return nil, nil
}

func (w *pathWalk) readLink(fd int) ([]string, error) {
	w.links++
	if w.links > maxLinks {
		return nil, unix.ELOOP
	}
	var target [unix.PathMax]byte
	n, err := unix.Readlinkat(fd, "", target[:])
	if err != nil {
		return nil, err
	}
	return splitPath(string(target[:n])), nil
}

// recordEntry records who can replace an entry of the current folder, and whether the entry is a link
// that a user other than root may have made. A hard link has no owner of its own: it counts as made by
// the owner of the folder, or by the child's user if others can write to the folder too.
func (w *pathWalk) recordEntry(name, path string, entry *unix.Stat_t) {
	folder := w.stat
	if folder.Uid == 0 && folder.Mode&0o022 == 0 {
		return
	}
	var linkOwner uint32 // 0 if the entry is not a link, or root has made it
	switch {
	case hasType(entry, unix.S_IFDIR):
	case !w.hasSingleLink(name, entry):
		linkOwner = folder.Uid
		if folder.Mode&0o022 != 0 {
			linkOwner = w.cred.Uid
		}
	case hasType(entry, unix.S_IFLNK):
		linkOwner = entry.Uid
	}
	if linkOwner != 0 {
		w.userLink, w.linkOwners = cmp.Or(w.userLink, path), append(w.linkOwners, linkOwner)
	}
	if folder.Mode&unix.S_ISVTX != 0 { // as in /tmp: only the owners of the folder and of the entry can replace it
		folder.Mode &^= 0o022
		w.recordWriters(&unix.Stat_t{Uid: cmp.Or(linkOwner, entry.Uid)})
	}
	w.recordWriters(&folder)
}

// hasSingleLink reports whether a file in the current folder has no other hard link. It looks the name
// up again, because a link that was removed just after it was opened is not counted in entry.
func (w *pathWalk) hasSingleLink(name string, entry *unix.Stat_t) bool {
	var again unix.Stat_t
	err := unix.Fstatat(w.fd, name, &again, unix.AT_SYMLINK_NOFOLLOW)
	return err == nil && entry.Nlink == 1 && again.Nlink == 1 && again.Ino == entry.Ino && again.Ctim == entry.Ctim
}

// recordWriters records who can change a file or folder. Its owner always can.
func (w *pathWalk) recordWriters(st *unix.Stat_t) {
	w.othersCanChange = w.othersCanChange || st.Uid != 0 || st.Mode&0o022 != 0
	w.userCanChange = w.userCanChange || st.Uid == w.cred.Uid || modeAllows(w.cred, st, mayWrite)
}

// checkAccessBehindLink refuses the current file or folder if a user's link has led there and the
// child's user lacks the permission for it. A link to a file of the link's own owner is accepted, so
// that a third user, such as one who deploys, can link to their own files.
func (w *pathWalk) checkAccessBehindLink(permission uint32) error {
	foreign := slices.ContainsFunc(w.linkOwners, func(owner uint32) bool { return owner != w.stat.Uid })
	if !foreign || modeAllows(w.cred, &w.stat, permission) {
		return nil
	}
	return fmt.Errorf("%q is a link that the child's user or another user may have made, and it leads to a file that the child's user may not read: name the file itself",
		w.userLink)
}

// openPathOnly opens a path of a child with O_PATH, which has no effect on a device and never waits for a pipe.
func openPathOnly(cred *syscall.Credential, path string) (*os.File, error) {
	if !isUnprivileged(cred) {
		return os.OpenFile(path, unix.O_PATH, 0)
	}
	w := pathWalk{cred: cred}
	if err := w.resolve(path); err != nil {
		return nil, err
	}
	if err := w.checkAccessBehindLink(mayRead); err != nil {
		unix.Close(w.fd)
		return nil, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	return os.NewFile(uintptr(w.fd), path), nil
}

// whoCanChange reports whether the user of cred, and whether any user other than root, can change a file
// or make its path lead elsewhere. A path that cannot be resolved counts as changeable, unless only root
// could create it.
func whoCanChange(cred *syscall.Credential, path string) (user, others bool) {
	w := pathWalk{cred: cred}
	switch err := w.resolve(path); {
	case err == nil:
		unix.Close(w.fd)
	case errors.Is(err, unix.ENOENT):
		w.recordWriters(&w.stat)
	default:
		return true, true
	}
	return w.userCanChange, w.othersCanChange
}
