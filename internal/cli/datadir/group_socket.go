package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// GroupSocketPath returns /run/NAME/api.sock, where the node of the data dir /var/lib/NAME serves its
// API to a Unix group. Whatever starts the node creates that folder. The result is "" if the folder is
// missing or the data dir is elsewhere. root is the machine's root directory.
func GroupSocketPath(root, dir string) string {
	dir = filepath.Clean(dir)
	folder := filepath.Join(root, "run", filepath.Base(dir))
	if st, err := os.Stat(folder); err != nil || !st.IsDir() || filepath.Dir(dir) != filepath.Dir(Default) {
		return ""
	}
	return filepath.Join(folder, "api.sock")
}

// IsDeniedButHasGroupSocket reports whether err is a permission error, and the data dir has a group
// socket.
func IsDeniedButHasGroupSocket(dir string, err error) bool {
	if !errors.Is(err, fs.ErrPermission) {
		return false
	}
	_, err = os.Stat(GroupSocketPath("/", dir))
	return err == nil
}

// IsDeniedButCanUseGroupSocket is like IsDeniedButHasGroupSocket, and also requires that this user may
// use the socket.
func IsDeniedButCanUseGroupSocket(dir string, err error) bool {
	return IsDeniedButHasGroupSocket(dir, err) && unix.Access(GroupSocketPath("/", dir), unix.W_OK) == nil
}
