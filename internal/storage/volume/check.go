package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/tree"
)

// Finding is what a node has instead of a volume on which a worker may start.
type Finding string

// The findings. A worker waits for all of them except Invalid.
const (
	Installing Finding = "installing" // the generation is here, and is about to be put in place
	Unmounted  Finding = "unmounted"  // the generation is in the image of a mirror, which the agent has yet to mount
	Missing    Finding = "missing"
	Older      Finding = "older"
	Newer      Finding = "newer"
	Sealed     Finding = "sealed"
	Foreign    Finding = "foreign" // of another cluster or node
	Busy       Finding = "busy"    // an import or an export holds the volume
	Unreadable Finding = "unreadable"
	Invalid    Finding = "invalid" // the order has no generation or a bad name, so waiting cannot help
)

// CheckError says why a worker may not start on a volume.
type CheckError struct {
	Volume string
	Found  Finding
	Detail string
}

func (e *CheckError) Error() string { return "volume " + e.Volume + " " + e.Detail }

// FindingOf returns the finding of an error from Check, or "" for nil and for other errors.
func FindingOf(err error) Finding {
	if failed, ok := errors.AsType[*CheckError](err); ok {
		return failed.Found
	}
	return ""
}

func checkErrorf(name string, finding Finding, format string, args ...any) error {
	return &CheckError{Volume: name, Found: finding, Detail: fmt.Sprintf(format, args...)}
}

// Check returns nil if a worker may start on a volume, and otherwise a *CheckError. The name is the full name, and
// generation, opened and mark are those of the order's tree.Volume.
//
// The caller must be listed by Config.InUse before it calls Check, and until its processes have exited. It should not
// be listed while it waits to try again, because a move or an export would wait for it.
func (p Place) Check(name string, generation, opened, mark uint64) error {
	if !tree.ValidVolumeName(name) || generation == 0 {
		return checkErrorf(name, Invalid, "has no current generation")
	}
	// The lock is tested first. An installation holds it until the old copy is gone, so a stamp that is read
	// afterwards cannot be that of a copy which is being replaced.
	busy := isLocked(homeDir(p.Store, name))
	s, err := p.currentStamp(name, generation, mark)
	switch {
	case err != nil:
		return err
	case s.Sealed >= opened:
		return checkErrorf(name, Sealed, "is sealed, because it is being moved or has moved to another node")
	case busy:
		return checkErrorf(name, Busy, "is being imported or exported")
	}
	return nil
}

// currentStamp returns the stamp of an installed volume. The error is a *CheckError unless the copy has this generation,
// and at least this mark.
func (p Place) currentStamp(name string, generation, mark uint64) (stamp, error) {
	s, err := p.stampOfGeneration(name, generation)
	if err == nil && s.Mark < mark {
		return s, olderCopyError(name, homeDir(p.Store, name), s)
	}
	return s, err
}

func olderCopyError(name, dir string, s stamp) error {
	age := ""
	if s.MarkedAt != 0 {
		age = " from about " + time.Unix(s.MarkedAt, 0).UTC().Format("2006-01-02 15:04 MST")
	}
	return checkErrorf(name, Older, "in %s is an older copy%s, as after a return to a snapshot", dir, age)
}

// stampOfGeneration is like installedStamp, and also notices that the generation is about to be installed or mounted.
func (p Place) stampOfGeneration(name string, generation uint64) (stamp, error) {
	s, err := p.installedStamp(name, generation)
	if err == nil || FindingOf(err) == Newer {
		return s, err
	}
	if _, notIncoming := readStamp(p.incomingDir(name, generation)); notIncoming == nil || p.hasPlainCopy(generation) {
		return s, checkErrorf(name, Installing, "is being put in place")
	}
	if p.isUnmounted(name, generation) {
		return s, checkErrorf(name, Unmounted, "is not mounted yet")
	}
	return p.installedStamp(name, generation) // it may have been installed since the first look
}

func (p Place) installedStamp(name string, generation uint64) (stamp, error) {
	dir := homeDir(p.Store, name)
	s, err := readStamp(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return s, checkErrorf(name, Missing, "is missing: there is no %s", filepath.Join(dir, stampFile))
	case err != nil:
		return s, checkErrorf(name, Unreadable, "cannot be read: %v", err)
	case s.Cluster != p.Cluster:
		return s, checkErrorf(name, Foreign, "in %s belongs to another cluster (%q)", dir, s.Cluster)
	case s.Node != p.Node:
		return s, checkErrorf(name, Foreign, "in %s belongs to another node (%q)", dir, s.Node)
	case s.Generation < generation:
		return s, olderCopyError(name, dir, s)
	case s.Generation > generation:
		return s, checkErrorf(name, Newer, "in %s is a newer copy: generation %d instead of %d", dir, s.Generation, generation)
	}
	info, err := os.Lstat(Path(p.Store, name))
	if err != nil || !info.IsDir() {
		return s, checkErrorf(name, Missing, "is missing: %s is not a folder", Path(p.Store, name))
	}
	return s, nil
}

// errLocked is returned by lockCopy if the lock is taken.
var errLocked = errors.New("an import or an export holds the volume")

// lockCopy takes a lock on the copy in dir without waiting. how is unix.LOCK_EX or unix.LOCK_SH.
func lockCopy(dir string, how int) (unlock func(), err error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), how|unix.LOCK_NB); err != nil {
		f.Close()
		if errors.Is(err, unix.EWOULDBLOCK) {
			return nil, errLocked
		}
		return nil, &fs.PathError{Op: "lock", Path: dir, Err: err}
	}
	return func() {
		_ = unix.Flock(int(f.Fd()), unix.LOCK_UN) // closing is not enough while a forked process shares the file
		f.Close()
	}, nil
}

// isLocked reports whether the copy in dir is locked, or may be.
func isLocked(dir string) bool {
	unlock, err := lockCopy(dir, unix.LOCK_SH)
	if err == nil {
		unlock()
	}
	return err != nil && !errors.Is(err, fs.ErrNotExist)
}
