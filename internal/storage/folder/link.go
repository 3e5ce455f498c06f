//go:build linux

package folder

import (
	"context"
	"errors"
	"io/fs"
	"iter"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
)

// LinkFrom makes hard links to the files of another folder on this machine that have the same path, content, mode, owner,
// time and capabilities. It reads each file first, and skips those that are damaged or cannot be linked. The source
// must be a finished folder. An image and a shipped folder share nothing. After an error, the Writer must be closed.
//
// A Writer never changes a linked file, and the next Writer removes the link if it finds one in the partial folder. The
// caller must make sure that no other process changes the files of either folder.
func (w *Writer) LinkFrom(ctx context.Context, source *Reader) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.root == nil {
		return fs.ErrClosed
	}
	if err := w.closeFile(); err != nil {
		return err
	}
	from, to := descriptorStack{root: source.root}, descriptorStack{root: w.root}
	defer from.close()
	defer to.close()
	buf := make([]byte, BlockSize)
	for entry := range w.manifest.ShareableFiles(source.index.manifest) {
		if err := ctx.Err(); err != nil {
			return err
		}
		if w.linked[entry] {
			continue
		}
		e := &w.manifest.Entries[entry]
		sourceParent, name, err := from.openParent(e.Path)
		if err != nil {
			continue
		}
		if !w.matchesEntry(ctx, sourceParent, name, e, buf) {
			continue
		}
		parent, _, err := to.openParent(e.Path)
		if err == nil {
			err = w.linkFile(sourceParent, parent, name, entry)
		}
		if err != nil {
			return fileError("replace", e.Path, err)
		}
	}
	return w.completeDuplicates(buf)
}

// ShareableFiles returns the positions of the entries that Writer.LinkFrom would try to link to the folder of old.
func (m *Manifest) ShareableFiles(old *Manifest) iter.Seq[int] {
	return func(yield func(int) bool) {
		if m.IsImage() != old.IsImage() {
			return
		}
		for entry, before := range m.unchangedFiles(old) {
			e := &m.Entries[entry]
			if e.Size == 0 || e.ModTime != before.ModTime || m.IsImage() && needsSingleName(e.Path) {
				continue
			}
			if !yield(entry) {
				return
			}
		}
	}
}

// needsSingleName reports whether a file of an image must be copied. Cron and mail servers refuse their files if those have
// several names.
func needsSingleName(entryPath string) bool {
	inImage := strings.TrimPrefix(entryPath, layout.RootFolder)
	return strings.HasPrefix(inImage, "/etc/") || strings.HasPrefix(inImage, "/var/spool/")
}

// matchesStatus checks the size and the time of a file. A shipped file must also belong to this process: if the node ran as
// another user before, that user could still change the file.
func (w *Writer) matchesStatus(stat *unix.Stat_t, e *Entry) bool {
	return stat.Size == e.Size && stat.Mtim.Nano() == e.ModTime && (w.manifest.IsImage() || stat.Uid == w.user)
}

// matchesEntry reports whether the file with this name in parent is exactly what Finish would make of an entry. It uses
// system calls directly, because an os.File makes several more of them for each file.
func (w *Writer) matchesEntry(ctx context.Context, parent int, name string, e *Entry, buf []byte) bool {
	fd, err := openRetrying(parent, name, unix.O_NONBLOCK|unix.O_NOCTTY|unix.O_NOATIME)
	if err != nil {
		return false
	}
	defer unix.Close(fd)
	var stat unix.Stat_t
	if unix.Fstat(fd, &stat) != nil || !w.matchesStatus(&stat, e) || !w.attributesOf(e).matchFile(fd, &stat) {
		return false
	}
	for block, hash := range e.Blocks {
		data := buf[:e.BlockLen(block)]
		n, err := unix.Pread(fd, data, int64(block)*BlockSize)
		if err != nil || n != len(data) || HashBlock(data) != hash || ctx.Err() != nil {
			return false
		}
	}
	return true
}

// linkFile replaces what the partial folder has of an entry with a link to the file of that name in sourceParent. If the
// file system refuses the link, the entry's blocks are missing afterwards.
func (w *Writer) linkFile(sourceParent, parent int, name string, entry int) error {
	linkErr := w.disk.link(sourceParent, parent, name)
	if errors.Is(linkErr, fs.ErrExist) {
		if err := unix.Unlinkat(parent, name, 0); err != nil {
			return err
		}
		linkErr = w.disk.link(sourceParent, parent, name)
	}
	w.linked[entry] = linkErr == nil
	first := w.index.Number(entry, 0)
	for block := range w.manifest.Entries[entry].Blocks {
		w.written[first+block] = w.linked[entry]
	}
	return nil
}

// MissingDiskSize estimates the space that the blocks will take that have been neither written nor linked.
func (w *Writer) MissingDiskSize() (size int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for number, isWritten := range w.written {
		if !isWritten {
			size += roundToPages(w.index.Block(number).Len)
		}
	}
	return size
}

// CountMissingInodes returns the number of files and symbolic links that the Writer has yet to create.
func (w *Writer) CountMissingInodes() (count int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for entry := range w.manifest.Entries {
		e := &w.manifest.Entries[entry]
		hasInode := e.Kind == Dir || e.Kind == HardLink || w.linked[entry]
		for block, hash := range e.Blocks {
			hasInode = hasInode || !hash.IsHole() && w.written[w.index.Number(entry, block)]
		}
		if !hasInode {
			count++
		}
	}
	return count
}

func (realDisk) link(from, to int, name string) error { return unix.Linkat(from, name, to, name, 0) }
