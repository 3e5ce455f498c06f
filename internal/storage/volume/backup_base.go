package volume

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// This file lets a backup use the files of the previous backup, which must stay whole until the new one is recorded. An
// unchanged file becomes a hard link to it. A changed file is copied first, and the targetCopy then changes that copy. So a
// targetCopy with a base never writes to a file that it has not created itself.

// backupBase is the previous backup of a volume on this node. Its manifest is empty if there is none.
type backupBase struct {
	root     string
	manifest *folder.Manifest
	space    *spaceGuard
	// isOwn has the files that the targetCopy has created, and that no other backup has.
	isOwn map[string]bool
	// mustCopy is set for a restore, whose files will be written and so must not be links to those of the backup.
	mustCopy bool
}

// replacesFile reports whether the targetCopy needs another inode to turn old, which may be nil, into e. b may be nil.
func (b *backupBase) replacesFile(old, e *folder.Entry) bool {
	if b == nil || e.Kind != folder.File {
		return false
	}
	return old == nil || !b.isOwn[e.Path] && !isSameFile(old, e)
}

func isSameFile(a, b *folder.Entry) bool { return haveSameContent(a, b) && haveSameAttributes(a, b) }

// findFile returns the entry of a file that the base still has, or nil.
func (b *backupBase) findFile(name string) *folder.Entry {
	e := findEntry(b.manifest, name)
	if e == nil || e.Kind != folder.File {
		return nil
	}
	var st unix.Stat_t
	if unix.Lstat(filepath.Join(b.root, name), &st) != nil || st.Mode != unix.S_IFREG|e.Mode || st.Size != e.Size || st.Mtim.Nano() != e.ModTime {
		return nil
	}
	return e
}

// takeFromBase replaces old, which may be nil, by the base's file with the path of e. It returns the entry of that file, or
// nil if the caller must create the file.
func (c *targetCopy) takeFromBase(old, e *folder.Entry) (*folder.Entry, error) {
	c.file.close()
	if err := c.markDirty(path.Dir(e.Path)); err != nil {
		return nil, err
	}
	if old != nil {
		if err := os.Remove(c.pathOf(e.Path)); err != nil {
			return nil, err
		}
	}
	previous, source := c.base.findFile(e.Path), filepath.Join(c.base.root, e.Path)
	if isUnreadable(findEntry(c.have, e.Path)) {
		previous = nil // the unreadable file may have been a hard link to the base's file
	}
	if previous != nil && !c.base.mustCopy && isSameFile(previous, e) && os.Link(source, c.pathOf(e.Path)) == nil { // it may have too many links
		delete(c.base.isOwn, e.Path)
		delete(c.dirty, e.Path)
		return previous, nil
	}
	c.base.isOwn[e.Path], c.dirty[e.Path] = true, true
	if previous == nil || !haveCommonBlock(previous, e) {
		return nil, nil
	}
	from, err := os.Open(source)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	to, err := os.OpenFile(c.pathOf(e.Path), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	c.writes.Add(to)
	err = cmp.Or(to.Chmod(0o600), copyContent(nil, to, from, previous.Size, c.base.space))
	if previous.Size >= writebackBytes/8 { // the disk then works while the next file is copied
		_ = unix.SyncFileRange(int(to.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WRITE) // the sync reports any error
	}
	return previous, cmp.Or(err, to.Close())
}

func haveCommonBlock(a, b *folder.Entry) bool {
	for i := range min(len(a.Blocks), len(b.Blocks)) {
		if a.Blocks[i] == b.Blocks[i] && !a.Blocks[i].IsHole() {
			return true
		}
	}
	return false
}

// copyStep is how much copyContent copies between two looks at its time and at the free space.
const copyStep = 8 << 20

var errCopyStopped = errors.New("the copy was stopped")

// copyContent gives an empty file the content of another file, and keeps its holes. It clones the file if the file system
// can. It gives up when stop is closed.
func copyContent(stop <-chan struct{}, to, from *os.File, size int64, space *spaceGuard) error {
	if unix.IoctlFileClone(int(to.Fd()), int(from.Fd())) == nil {
		return nil
	}
	regions, err := listDataRegions(from, size, maxRegions)
	if err != nil {
		return err
	}
	for _, r := range regions {
		_, readErr := from.Seek(r.start, io.SeekStart)
		_, writeErr := to.Seek(r.start, io.SeekStart)
		err = cmp.Or(readErr, writeErr)
		for left := r.end - r.start; left > 0 && err == nil; left -= copyStep {
			select {
			case <-stop:
				return errCopyStopped
			default:
			}
			if err = space.take(min(left, copyStep)); err == nil {
				_, err = io.CopyN(to, from, min(left, copyStep))
			}
		}
		if errors.Is(err, io.EOF) {
			return errChanged
		}
		if err != nil {
			return err
		}
	}
	return to.Truncate(size)
}
