package logs

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// This file opens the paths that a tree file names as log targets. The node may run as root, and a
// folder in the path may belong to the program. Nothing that the program puts there may redirect the
// node to another file, or make the node wait.

// maxLinks is how many symbolic links one path may have, as in the kernel.
const maxLinks = 40

// folder is a directory on the way to a target.
type folder struct {
	fd int
	// shared is true if a user other than root and the node's own user can change the folder's entries.
	shared bool
	// proc is true inside /proc, where only the kernel can follow links such as the one behind
	// /dev/stdout.
	proc bool
}

// enter replaces d with its subdirectory called name.
func (d *folder) enter(name string, create bool) error {
	fd, err := d.openEntry(name, unix.O_PATH|unix.O_DIRECTORY)
	if err == unix.ENOENT && create {
		if err = unix.Mkdirat(d.fd, name, 0o755); err == nil || err == unix.EEXIST {
			fd, err = d.openEntry(name, unix.O_PATH|unix.O_DIRECTORY)
		}
	}
	if err != nil {
		return err
	}
	d.close()
	var st unix.Stat_t
	var fs unix.Statfs_t
	d.fd = fd
	d.shared = unix.Fstat(fd, &st) != nil || st.Uid != 0 && int(st.Uid) != os.Geteuid() || st.Mode&0o022 != 0
	d.proc = !d.shared && unix.Fstatfs(fd, &fs) == nil && fs.Type == unix.PROC_SUPER_MAGIC
	return nil
}

func (d *folder) openEntry(name string, flags int) (int, error) {
	if !d.proc {
		flags |= unix.O_NOFOLLOW
	}
	return unix.Openat(d.fd, name, flags|unix.O_CLOEXEC, 0o640)
}

func (d *folder) close() {
	if d.fd != unix.AT_FDCWD {
		unix.Close(d.fd)
	}
}

// readLink returns the target of the symbolic link called name, or "" if there is no link to follow.
func (d *folder) readLink(name string) (string, error) {
	buf := make([]byte, unix.PathMax)
	n, err := unix.Readlinkat(d.fd, name, buf)
	switch {
	case err != nil || d.proc:
		return "", nil // opening it reports any error
	case d.shared:
		return "", errSharedLink(name)
	}
	return string(buf[:n]), nil
}

func errSharedLink(name string) error {
	return fmt.Errorf("%s is a link in a folder that other users can change; name the file itself", name)
}

// walkToParent moves d to the folder that contains path, and returns the last name of the path. It
// follows links one name at a time, so that the folders on the way to a link's target are checked too.
func (d *folder) walkToParent(path string, create bool) (name string, err error) {
	if err := d.enter("/", false); err != nil {
		return "", err
	}
	for rest, links := filepath.Clean(path), 0; ; {
		name, rest, _ = strings.Cut(strings.TrimLeft(rest, "/"), "/")
		name = cmp.Or(name, ".")
		target, err := d.readLink(name)
		switch {
		case err != nil:
		case target == "" && rest == "":
			return name, nil
		case target == "":
			err = d.enter(name, create)
		case links == maxLinks:
			err = unix.ELOOP
		default:
			rest, links = strings.TrimRight(target+"/"+rest, "/"), links+1
			if filepath.IsAbs(target) {
				err = d.enter("/", false)
			}
		}
		if err != nil {
			return "", err
		}
	}
}

// checkEntry refuses an entry that another user may have put in place of the target. kind is the
// expected file type, S_IFREG or S_IFSOCK.
func (d *folder) checkEntry(name string, st *unix.Stat_t, kind uint32) error {
	switch {
	case !d.shared:
		return nil
	case st.Mode&unix.S_IFMT != kind && kind == unix.S_IFSOCK:
		return fmt.Errorf("%s is not a socket", name)
	case st.Mode&unix.S_IFMT != kind:
		return fmt.Errorf("%s is not a regular file, and is in a folder that other users can change", name)
	case st.Nlink > 1:
		return errSharedLink(name)
	}
	return nil
}

// openCheckedPath opens an absolute path. With O_CREAT it also makes the folders.
func openCheckedPath(path string, flags int, kind uint32) (*os.File, error) {
	d := folder{fd: unix.AT_FDCWD}
	defer d.close()
	name, err := d.walkToParent(path, flags&unix.O_CREAT != 0)
	if err != nil {
		return nil, err
	}
	var st unix.Stat_t
	if unix.Fstatat(d.fd, name, &st, unix.AT_SYMLINK_NOFOLLOW) == nil { // opening a device can have effects
		if err := d.checkEntry(name, &st, kind); err != nil {
			return nil, err
		}
	}
	fd, err := d.openEntry(name, flags)
	if err != nil {
		return nil, err
	}
	if err = unix.Fstat(fd, &st); err == nil { // it may have been replaced meanwhile
		err = d.checkEntry(name, &st, kind)
	}
	if err != nil {
		unix.Close(fd)
		return nil, err
	}
	return os.NewFile(uintptr(fd), path), nil
}

// openForAppend opens or creates a log file. If the file is a named pipe, it does not wait for a reader.
func openForAppend(path string) (*os.File, error) {
	return openCheckedPath(path, unix.O_WRONLY|unix.O_APPEND|unix.O_CREAT|unix.O_NONBLOCK|unix.O_NOCTTY, unix.S_IFREG)
}

// dialSocket connects to the socket of a log daemon. network is "unixgram" or "unix".
func dialSocket(network, path string) (net.Conn, error) {
	socket, err := openCheckedPath(path, unix.O_PATH, unix.S_IFSOCK)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to %s: %w", path, err)
	}
	defer socket.Close()
	conn, err := net.DialTimeout(network, fmt.Sprint("/proc/self/fd/", socket.Fd()), sendTimeout)
	if failed, is := errors.AsType[*net.OpError](err); is { // its text names the descriptor, not the path
		err = fmt.Errorf("cannot connect to %s: %w", path, failed.Err)
	}
	return conn, err
}
