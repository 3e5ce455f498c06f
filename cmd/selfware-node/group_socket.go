package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/node"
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

// explainGroupSocketDenied adds to a permission error which users may use the group socket.
func explainGroupSocketDenied(socket string, err error) error {
	group := node.SharedGroup
	st, serr := os.Stat(socket)
	if serr != nil {
		return err
	}
	if stat, ok := st.Sys().(*syscall.Stat_t); ok {
		if g, gerr := user.LookupGroupId(strconv.Itoa(int(stat.Gid))); gerr == nil {
			group = g.Name
		}
	}
	if group != node.SharedGroup {
		return fmt.Errorf("not allowed to use %s: only root may use it, because there is no group %s; as root, run `groupadd -r %s` and then reload the node (%w)",
			socket, node.SharedGroup, node.SharedGroup, err)
	}
	return fmt.Errorf("not allowed to use %s: you are not in the group %s; ask root to run `usermod -aG %s %s`, then log in again (%w)", socket, group, group, currentUserName(), err)
}
