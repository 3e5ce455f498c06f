package lab

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// labDirPrefix begins the name of each lab's temporary folder.
const labDirPrefix = "jepsen-lite-"

// labDir is the folder that holds a lab's witness, disks and binaries. For root it is a separate tmpfs,
// so that fsync is cheap.
type labDir struct {
	path   string
	isRoot bool
	lock   *os.File // locked as long as the lab exists
}

func newLabDir(root bool) (*labDir, error) {
	removeAbandonedLabs()
	dir, err := os.MkdirTemp("", labDirPrefix)
	if err != nil {
		return nil, fmt.Errorf("cannot make a folder for the lab: %w", err)
	}
	b := &labDir{path: dir, isRoot: root}
	if err := b.mountAndLock(); err != nil {
		return nil, errors.Join(err, b.remove())
	}
	return b, nil
}

func (b *labDir) mountAndLock() error {
	if b.isRoot {
		if err := unix.Mount("tmpfs", b.path, "tmpfs", 0, "mode=0755"); err != nil {
			return newUnableError("no tmpfs can be mounted: %v", err)
		}
	}
	// The file gets its name when it is locked, or another lab could take this folder for abandoned.
	name := filepath.Join(b.path, "lock")
	lock, err := os.Create(name + ".new")
	if err != nil {
		return fmt.Errorf("cannot make a folder for the lab: %w", err)
	}
	b.lock = lock
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return fmt.Errorf("cannot lock the folder of the lab: %w", err)
	}
	return errors.Join(os.Rename(lock.Name(), name), os.Mkdir(b.witnessDir(), 0o755))
}

func (b *labDir) witnessDir() string { return filepath.Join(b.path, "witness") }

// remove deletes the folder with all its mounts and files.
func (b *labDir) remove() error {
	if b.lock != nil {
		defer b.lock.Close() // until then, no other lab removes the folder too
	}
	return removeLabDir(b.path)
}

// removeLabDir removes the folder of a lab, with its cgroups, its folders on the real disk and all mounts in it.
func removeLabDir(dir string) error {
	outsideErr := errors.Join(removeCgroups(dir), removeRealDisks(dir))
	mounts, err := mountsBelow(dir)
	if err != nil {
		return err
	}
	for _, m := range mounts {
		if err := unix.Unmount(m, unix.MNT_DETACH); err != nil {
			return fmt.Errorf("cannot unmount %s: %w", m, err)
		}
	}
	if err := os.RemoveAll(dir); err != nil {
		return fmt.Errorf("cannot remove the folder of the lab: %w", err)
	}
	return outsideErr
}

// mountsBelow lists mount points at and below a folder, the newest first.
func mountsBelow(dir string) ([]string, error) {
	text, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return nil, fmt.Errorf("cannot list mounts: %w", err)
	}
	var found []string
	for line := range strings.Lines(string(text)) {
		f := strings.Fields(line)
		if len(f) > 4 && (f[4] == dir || strings.HasPrefix(f[4], dir+"/")) {
			found = append([]string{f[4]}, found...)
		}
	}
	return found, nil
}

// removeAbandonedLabs removes the folders that killed testers left behind, which are those whose lock
// nobody holds. Failures are harmless and ignored.
func removeAbandonedLabs() {
	locks, _ := filepath.Glob(filepath.Join(os.TempDir(), labDirPrefix+"*", "lock"))
	for _, name := range locks {
		f, err := os.Open(name)
		if err != nil {
			continue
		}
		if unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil {
			_ = removeLabDir(filepath.Dir(name))
		}
		f.Close()
	}
}
