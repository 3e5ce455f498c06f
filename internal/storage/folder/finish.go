//go:build linux

package folder

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// DetourSuffix is added to the final name for a moment, if the Writer does not run as root and the partial folder
// has another parent. A crash can leave a folder with that name. The next Writer resumes from it, and it may be
// removed while there is no Writer.
const DetourSuffix = ".partial"

// maxSeparateSyncs is the largest number of entries that are synced one by one. Each fsync waits for the disk, so
// thousands of small files would take many seconds, while one syncfs saves them all in a single pass. But syncfs
// also waits for all that other programs have written to the file system, so small folders avoid it.
const maxSeparateSyncs = 64

// Finish checks that no block is missing, sets modes and times, syncs the folder, gives it its final name and syncs
// that too. If blocks are missing, it returns ErrIncomplete and the Writer stays usable. In all other cases the
// Writer is closed. If the final name is taken, the error matches fs.ErrExist.
func (w *Writer) Finish(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.root == nil {
		return fs.ErrClosed
	}
	if number := slices.Index(w.written, false); number >= 0 {
		path := w.manifest.Entries[w.index.Block(number).Entry].Path
		return fmt.Errorf("%w: %d bytes are missing, starting in %q", ErrIncomplete, w.missingBytes, path)
	}
	defer w.closeRoot()
	if err := w.completeEntries(ctx); err != nil {
		return err
	}
	if err := w.syncContent(); err != nil {
		// After a failed sync, Linux may keep data in memory that it will never save. It would pass as verified.
		return errors.Join(err, RemoveAll(w.partial))
	}
	if err := w.renameIntoPlace(); err != nil {
		return err
	}
	return w.syncPath(os.Open, filepath.Dir(w.final))
}

// completeEntries creates links and empty files, and sets sizes, owners, modes and times. Folders come last and backwards,
// so that each is completed after everything in it.
func (w *Writer) completeEntries(ctx context.Context) error {
	for i := range w.manifest.Entries {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := w.completeFileOrLink(i); err != nil {
			return err
		}
	}
	for i := len(w.manifest.Entries) - 1; i >= 0; i-- {
		if err := ctx.Err(); err != nil {
			return err
		}
		if e := &w.manifest.Entries[i]; e.Kind == Dir {
			if err := w.completeFolder(e); err != nil {
				return fileError("write", e.Path, err)
			}
		}
	}
	return w.closeFile()
}

func (w *Writer) completeFileOrLink(entry int) error {
	e := &w.manifest.Entries[entry]
	switch {
	case e.Kind == Dir || w.linked[entry]:
		return nil
	case e.Kind == Symlink:
		return fileError("create", e.Path, w.createSymlink(e))
	case e.Kind == HardLink:
		return fileError("create", e.Path, w.root.Link(e.Target, e.Path))
	}
	if err := w.openFile(entry); err != nil {
		return err
	}
	if err := setSize(w.file, e.Size); err != nil {
		return fileError("write", e.Path, err)
	}
	return fileError("write", e.Path, w.setAttributesAndTime(w.file, e))
}

func (w *Writer) completeFolder(e *Entry) error {
	f, err := w.parents.openFile(w.root, e.Path, os.O_RDONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	return w.setAttributesAndTime(f, e)
}

// createSymlink creates a symbolic link. In an image, the link also gets its owner and its time.
func (w *Writer) createSymlink(e *Entry) error {
	parent, name, err := w.parents.openParent(w.root, e.Path)
	if err != nil {
		return err
	}
	if err := parent.Symlink(e.Target, name); err != nil || !w.setsOwners {
		return err
	}
	a := w.attributesOf(e)
	if err := parent.Lchown(name, a.uid, a.gid); err != nil {
		return err
	}
	times := []unix.Timespec{{Nsec: unix.UTIME_OMIT}, unix.NsecToTimespec(e.ModTime)}
	return withDescriptor(parent, func(fd int) error { return unix.UtimesNanoAt(fd, name, times, unix.AT_SYMLINK_NOFOLLOW) })
}

// setAttributesAndTime completes an entry, whose open file or folder is f.
func (w *Writer) setAttributesAndTime(f *os.File, e *Entry) error {
	if err := w.attributesOf(e).applyTo(f); err != nil {
		return err
	}
	parent, name, err := w.parents.openParent(w.root, e.Path)
	if err != nil {
		return err
	}
	return parent.Chtimes(name, time.Time{}, time.Unix(0, e.ModTime))
}

func setSize(f *os.File, size int64) error {
	info, err := f.Stat()
	if err != nil || info.Size() == size {
		return err
	}
	return f.Truncate(size)
}

// syncContent saves everything in the partial folder, including what an earlier Writer wrote.
func (w *Writer) syncContent() error {
	// A link cannot be opened, so only syncfs is certain to save its owner.
	hasLinkOwners := w.setsOwners && slices.ContainsFunc(w.manifest.Entries, func(e Entry) bool { return e.Kind == Symlink })
	if len(w.manifest.Entries) > maxSeparateSyncs || hasLinkOwners {
		return fileError("sync", w.partial, w.disk.syncFileSystem(w.writes))
	}
	if err := w.disk.syncWrittenFiles(w.writes); err != nil {
		return fileError("sync", w.partial, err)
	}
	for _, e := range slices.Backward(w.manifest.Entries) {
		// A link is saved with its folder. Opening it could follow it, even if it is a hard link.
		if e.Kind == Symlink || e.Kind == HardLink {
			continue
		}
		if err := w.syncPath(w.root.Open, e.Path); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) syncPath(open func(string) (*os.File, error), path string) error {
	f, err := open(path)
	if err != nil {
		return fileError("sync", path, err)
	}
	defer f.Close()
	return fileError("sync", path, w.disk.syncFile(f))
}

func (w *Writer) renameIntoPlace() error {
	err := w.disk.renameFolder(w.partial, w.final)
	if errors.Is(err, fs.ErrPermission) {
		err = w.renameByDetour()
	}
	return fileError("create", w.final, err)
}

// renameByDetour is for users other than root, who can move a folder to another parent only while it is writable.
// The folder must never be writable under its final name, so it first moves to a name beside that.
func (w *Writer) renameByDetour() error {
	detour := w.final + DetourSuffix
	if err := w.root.Chmod(".", workDirMode); err != nil {
		return err
	}
	if err := w.disk.renameFolder(w.partial, detour); err != nil {
		return err
	}
	if err := w.root.Chmod(".", fs.FileMode(w.manifest.Entries[0].Mode)); err != nil {
		return err
	}
	if err := w.syncPath(w.root.Open, "."); err != nil {
		return err
	}
	return w.disk.renameFolder(detour, w.final)
}
