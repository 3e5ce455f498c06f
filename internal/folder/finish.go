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

// completeEntries creates links and empty files, and sets sizes, modes and times. It goes backwards, so that it
// reaches a folder after everything in it.
func (w *Writer) completeEntries(ctx context.Context) error {
	for i := len(w.manifest.Entries) - 1; i >= 0; i-- {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := w.completeEntry(i); err != nil {
			return err
		}
	}
	return w.closeFile()
}

func (w *Writer) completeEntry(entry int) error {
	e := &w.manifest.Entries[entry]
	var err error
	switch e.Kind {
	case Symlink:
		return fileError("create", e.Path, w.root.Symlink(e.Target, e.Path))
	case Dir:
		err = w.root.Chmod(e.Path, fs.FileMode(e.Mode))
	default:
		if err := w.openFile(entry); err != nil {
			return err
		}
		err = setSizeAndMode(w.file, e)
	}
	if err == nil {
		err = w.setModTime(e)
	}
	return fileError("write", e.Path, err)
}

func (w *Writer) setModTime(e *Entry) error {
	parent, name, err := w.parents.openParent(w.root, e.Path)
	if err != nil {
		return err
	}
	return parent.Chtimes(name, time.Time{}, time.Unix(0, e.ModTime))
}

func setSizeAndMode(f *os.File, e *Entry) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.Size() != e.Size {
		if err := f.Truncate(e.Size); err != nil {
			return err
		}
	}
	return f.Chmod(fs.FileMode(e.Mode))
}

// syncContent saves everything in the partial folder, including what an earlier Writer wrote.
func (w *Writer) syncContent() error {
	if len(w.manifest.Entries) > maxSeparateSyncs {
		f, err := w.root.Open(".")
		if err != nil {
			return fileError("sync", w.partial, err)
		}
		defer f.Close()
		return fileError("sync", w.partial, w.disk.syncFileSystem(f))
	}
	for _, e := range slices.Backward(w.manifest.Entries) {
		// A link cannot be opened. It is saved with its folder.
		if e.Kind == Symlink {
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
	if err := w.root.Chmod(".", ModeExecutable); err != nil {
		return err
	}
	if err := w.syncPath(w.root.Open, "."); err != nil {
		return err
	}
	return w.disk.renameFolder(detour, w.final)
}
