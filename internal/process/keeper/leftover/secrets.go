package leftover

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// The secrets of children are files in memory, in one folder for each keeper. The folder's name contains
// the keeper's token, so the code that kills a keeper's leftovers also finds its secrets.

// tmpfsDirs are folders that are in memory on most machines. In containers, the first may be on a disk.
var tmpfsDirs = []string{"/run", "/dev/shm"}

func secretDirs(token string) (dirs []string) {
	places := tmpfsDirs
	if own := os.Getenv("XDG_RUNTIME_DIR"); own != "" && os.Geteuid() != 0 {
		places = append([]string{own}, places...)
	}
	for _, place := range places {
		dirs = append(dirs, filepath.Join(place, "selfware-"+token))
	}
	return dirs
}

// SecretsDir returns the folder for the secrets of a keeper's children, given the keeper's Marker. It
// creates the folder if needed. Other users may traverse it, but neither list nor change it.
func SecretsDir(marker string) (string, error) {
	var errs []error
	for _, dir := range secretDirs(strings.TrimPrefix(marker, markerKey+"=")) {
		err := makeSecretsDir(dir)
		if err == nil {
			return dir, nil
		}
		errs = append(errs, err)
	}
	return "", fmt.Errorf("this node has no place in memory for secrets: %w", errors.Join(errs...))
}

func makeSecretsDir(dir string) error {
	var fs unix.Statfs_t
	if err := unix.Statfs(filepath.Dir(dir), &fs); err != nil {
		return fmt.Errorf("%s: %w", filepath.Dir(dir), err)
	}
	if fs.Type != unix.TMPFS_MAGIC && fs.Type != unix.RAMFS_MAGIC {
		return fmt.Errorf("%s is no tmpfs", filepath.Dir(dir))
	}
	if err := os.Mkdir(dir, 0o711); err == nil {
		return os.Chmod(dir, 0o711) // whatever the umask
	} else if !errors.Is(err, os.ErrExist) {
		return err
	}
	// Everybody may make folders in /dev/shm, and children know the token.
	info, err := os.Lstat(dir)
	if err != nil {
		return err
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); !ok || int(stat.Uid) != os.Geteuid() || info.Mode() != os.ModeDir|0o711 {
		return fmt.Errorf("%s belongs to somebody else", dir)
	}
	return nil
}

// removeSecrets removes the secrets of the keeper's children.
func (h Head) removeSecrets() error {
	if h.Token == "" {
		return nil
	}
	var errs []error
	for _, dir := range secretDirs(h.Token) {
		unmountAllBelow(dir)
		errs = append(errs, os.RemoveAll(dir))
	}
	return errors.Join(errs...)
}

// unmountAllBelow detaches the mounts inside dir. A container that has started on a full disk has one there.
func unmountAllBelow(dir string) {
	mounts, _ := os.ReadFile("/proc/self/mounts")
	for line := range strings.Lines(string(mounts)) {
		if fields := strings.Fields(line); len(fields) > 1 && strings.HasPrefix(fields[1], dir+"/") {
			_ = unix.Unmount(fields[1], unix.MNT_DETACH|unix.UMOUNT_NOFOLLOW) // removing the folder reports a failure
		}
	}
}
