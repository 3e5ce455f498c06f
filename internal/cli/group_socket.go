package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// groupSocketPath returns /run/NAME/api.sock, where the node of the data dir /var/lib/NAME serves its
// API to a Unix group. Whatever starts the node creates that folder. The result is "" if the folder is
// missing or the data dir is elsewhere. root is the machine's root directory.
func groupSocketPath(root, dir string) string {
	dir = filepath.Clean(dir)
	folder := filepath.Join(root, "run", filepath.Base(dir))
	if st, err := os.Stat(folder); err != nil || !st.IsDir() || filepath.Dir(dir) != filepath.Dir(defaultDataDir) {
		return ""
	}
	return filepath.Join(folder, "api.sock")
}

// isDeniedButHasGroupSocket reports whether err is a permission error, and the data dir has a group
// socket.
func isDeniedButHasGroupSocket(dir string, err error) bool {
	if !errors.Is(err, fs.ErrPermission) {
		return false
	}
	_, err = os.Stat(groupSocketPath("/", dir))
	return err == nil
}

// isDeniedButCanUseGroupSocket is like isDeniedButHasGroupSocket, and also requires that this user may
// use the socket.
func isDeniedButCanUseGroupSocket(dir string, err error) bool {
	return isDeniedButHasGroupSocket(dir, err) && unix.Access(groupSocketPath("/", dir), unix.W_OK) == nil
}
