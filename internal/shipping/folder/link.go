//go:build linux

package folder

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/container/layout"
)

// LinkFrom makes hard links to the files of another image on this machine that have the same path, content, mode, owner,
// time and capabilities. It reads each file first, and skips those that are damaged or cannot be linked. The source must
// be a finished folder. LinkFrom does nothing unless both folders are images. After an error, the Writer must be closed.
//
// A Writer never changes a linked file, and the next Writer removes the link if it finds one in the partial folder.
func (w *Writer) LinkFrom(ctx context.Context, source *Reader) error {
	old := source.index.manifest
	if !w.manifest.IsImage() || !old.IsImage() {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.root == nil {
		return fs.ErrClosed
	}
	if err := w.closeFile(); err != nil {
		return err
	}
	var sourceParents parentCache
	defer sourceParents.close()
	buf := make([]byte, BlockSize)
	for entry := range w.manifest.Entries {
		if err := ctx.Err(); err != nil {
			return err
		}
		e := &w.manifest.Entries[entry]
		if w.linked[entry] || !mayShareFile(e, old) {
			continue
		}
		parent, name, err := sourceParents.openParent(source.root, e.Path)
		if err != nil || !w.matchesEntry(ctx, parent, name, e, buf) {
			continue
		}
		if err := w.linkFile(parent, entry); err != nil {
			return err
		}
	}
	return w.completeDuplicates(buf)
}

// mayShareFile reports whether an entry is a file that is unchanged since the old image, and may have a second name. Cron
// and mail servers refuse their files if those have several names, so /etc and /var/spool are copied.
func mayShareFile(e *Entry, old *Manifest) bool {
	inImage := strings.TrimPrefix(e.Path, layout.RootFolder)
	if e.Size == 0 || strings.HasPrefix(inImage, "/etc/") || strings.HasPrefix(inImage, "/var/spool/") {
		return false
	}
	i, found := old.Find(e.Path)
	return found && equalExceptTime(e, &old.Entries[i]) && e.ModTime == old.Entries[i].ModTime
}

// matchesEntry reports whether the file with this name in parent is exactly what Finish would make of an entry.
func (w *Writer) matchesEntry(ctx context.Context, parent *os.Root, name string, e *Entry, buf []byte) bool {
	info, err := parent.Lstat(name)
	if err != nil || !info.Mode().IsRegular() || info.Size() != e.Size || info.ModTime().UnixNano() != e.ModTime {
		return false
	}
	f, err := parent.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	if !w.attributesOf(e).matchFile(f) {
		return false
	}
	for block, hash := range e.Blocks {
		data := buf[:e.BlockLen(block)]
		if _, err := f.ReadAt(data, int64(block)*BlockSize); err != nil || HashBlock(data) != hash || ctx.Err() != nil {
			return false
		}
	}
	return true
}

// linkFile replaces what the partial folder has of an entry with a link to the file of that name in sourceParent. If the
// file system refuses the link, the entry's blocks are missing afterwards.
func (w *Writer) linkFile(sourceParent *os.Root, entry int) error {
	e := &w.manifest.Entries[entry]
	parent, name, err := w.parents.openParent(w.root, e.Path)
	if err == nil {
		err = parent.Remove(name)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fileError("replace", e.Path, err)
	}
	w.linked[entry] = w.disk.link(sourceParent, parent, name) == nil
	first := w.index.Number(entry, 0)
	for block := range e.Blocks {
		w.written[first+block] = w.linked[entry]
	}
	return nil
}

func (realDisk) link(from, to *os.Root, name string) error {
	return withDescriptor(from, func(fromFD int) error {
		return withDescriptor(to, func(toFD int) error { return unix.Linkat(fromFD, name, toFD, name, 0) })
	})
}

// withDescriptor calls use with a file descriptor of a folder, for the system calls that os.Root lacks.
func withDescriptor(dir *os.Root, use func(fd int) error) error {
	f, err := dir.Open(".")
	if err != nil {
		return err
	}
	defer f.Close()
	return use(int(f.Fd()))
}
