//go:build linux

package folder

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
)

// openPartial opens the partial folder. It creates the folder if necessary. If an interrupted Finish has left the
// folder under the name with DetourSuffix, it is moved back first.
func (w *Writer) openPartial() error {
	if detour := w.final + DetourSuffix; detour != w.partial {
		if err := Rename(detour, w.partial); err != nil && !errors.Is(err, fs.ErrNotExist) {
			if err := RemoveAll(detour); err != nil {
				return err
			}
		}
	}
	if err := w.removeForeignPartial(); err != nil {
		return err
	}
	if err := os.Mkdir(w.partial, workDirMode); err != nil && !errors.Is(err, fs.ErrExist) {
		return fileError("create", w.partial, err)
	}
	root, err := openFolder(w.partial)
	if err != nil {
		return fileError("open", w.partial, err)
	}
	w.writes, err = linux.WatchWrites(w.partial, maxSeparateSyncs)
	if err != nil {
		root.Close()
		return fileError("open", w.partial, err)
	}
	w.root = root
	return nil
}

// removeForeignPartial removes a partial image that another user has begun. That user could reach the setuid programs in
// it, and may still have its files open.
func (w *Writer) removeForeignPartial() error {
	info, err := os.Lstat(w.partial)
	if err != nil || !w.setsOwners || HasContainerOwner(info) || int(statOf(info).Uid) == os.Geteuid() {
		return nil
	}
	return RemoveAll(w.partial)
}

// resumePartial finds out which blocks the partial folder has, and creates the folders that it lacks.
func (w *Writer) resumePartial(ctx context.Context) error {
	buf := make([]byte, BlockSize)
	var files []int
	if err := w.resumeFolder(ctx, ".", &files); err != nil {
		return err
	}
	if len(files) > 0 {
		w.writes.ForgetFailures() // resumeFile finds out what the disk has
	}
	for _, entry := range files {
		if err := w.resumeFile(ctx, entry, buf); err != nil {
			return err
		}
	}
	if err := w.createFolders(ctx); err != nil {
		return err
	}
	return w.completeDuplicates(buf)
}

func (w *Writer) createFolders(ctx context.Context) error {
	parents := descriptorStack{root: w.root}
	defer parents.close()
	for i := range w.manifest.Entries[1:] {
		if err := ctx.Err(); err != nil {
			return err
		}
		e := &w.manifest.Entries[i+1]
		if e.Kind != Dir {
			continue
		}
		parent, name, err := parents.openParent(e.Path)
		if err == nil {
			err = unix.Mkdirat(parent, name, workDirMode)
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return fileError("create", e.Path, err)
		}
	}
	return nil
}

// completeDuplicates copies the blocks that the partial folder has to all places that need them, and counts what is still
// missing.
func (w *Writer) completeDuplicates(buf []byte) error {
	w.missingBytes = 0
	for number := range w.written {
		b := w.index.Block(number)
		if b.Hash.IsHole() {
			w.written[number] = true
		} else if err := w.copyToDuplicates(number, buf); err != nil {
			return err
		}
		if w.isFirstMissing(number) {
			w.missingBytes += int64(b.Len)
		}
	}
	return nil
}

// resumeFolder keeps the folders and files below dir that the manifest has, and removes all else. Links are removed
// too: Finish creates them last, so that no write can pass through one. The entries of the files are added to files.
func (w *Writer) resumeFolder(ctx context.Context, dir string, files *[]int) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := w.root.Chmod(dir, workDirMode); err != nil {
		return fileError("write", dir, err)
	}
	names, err := readNames(w.root, dir)
	if err != nil {
		return fileError("read", dir, err)
	}
	for _, name := range names {
		child := path.Join(dir, name)
		info, err := w.root.Lstat(child)
		if err != nil {
			return fileError("read", child, err)
		}
		entry, found := w.manifest.Find(child)
		switch {
		case found && w.manifest.Entries[entry].Kind == Dir && info.IsDir():
			err = w.resumeFolder(ctx, child, files)
		case found && w.manifest.Entries[entry].Kind == File && info.Mode().IsRegular():
			*files = append(*files, entry)
		default:
			err = fileError("remove", child, removeTree(w.root, child))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// resumeFile marks the blocks of a file that are right, and clears data that is where a hole should be. It removes
// a file that has a second name. The image's own hard links are gone by now, so such a file belongs to another folder.
// It empties a file that the disk cannot read, so that the file is fetched again.
func (w *Writer) resumeFile(ctx context.Context, entry int, buf []byte) error {
	e := &w.manifest.Entries[entry]
	info, err := w.root.Lstat(e.Path)
	if err != nil {
		return fileError("read", e.Path, err)
	}
	if statOf(info).Nlink > 1 {
		return fileError("remove", e.Path, w.root.Remove(e.Path))
	}
	if err := w.root.Chmod(e.Path, workFileMode); err != nil {
		return fileError("write", e.Path, err)
	}
	if err := w.openFile(entry); err != nil {
		return err
	}
	// The page cache may have data of an earlier Writer that the disk has refused.
	if err := linux.DropCache(w.file); err != nil {
		return fileError("read", e.Path, err)
	}
	first := w.index.Number(entry, 0)
	for block, hash := range e.Blocks {
		if err := ctx.Err(); err != nil {
			return err
		}
		length := e.BlockLen(block)
		n, err := w.file.ReadAt(buf[:length], int64(block)*BlockSize)
		if errors.Is(err, unix.EIO) { // newer kernels return this for data that the disk has refused
			clear(w.written[first : first+len(e.Blocks)])
			return fileError("write", e.Path, w.file.Truncate(0))
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return fileError("read", e.Path, err)
		}
		if n == 0 {
			break
		}
		if HashBlock(buf[:n]) == hash && (n == length || hash.IsHole()) {
			w.written[first+block] = true
		} else if hash.IsHole() {
			if err := w.writeBlock(first+block, zeroBlock[:length]); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyToDuplicates copies a block that occurs several times from a place that has it to the places that lack it. It does
// nothing unless number is the first of these places, so the work is done once.
func (w *Writer) copyToDuplicates(number int, buf []byte) error {
	if !w.index.isFirstOfHash(number) {
		return nil
	}
	numbers := w.index.duplicatesOf(number)
	isMissing := func(n int32) bool { return !w.written[n] }
	if !slices.ContainsFunc(numbers, isMissing) {
		return nil
	}
	for _, source := range numbers {
		if w.written[source] {
			return w.copyBlock(int(source), numbers, buf)
		}
	}
	return nil
}

func (w *Writer) copyBlock(source int, targets []int32, buf []byte) error {
	b := w.index.Block(source)
	data, sourcePath := buf[:b.Len], w.manifest.Entries[b.Entry].Path
	// The file may be linked to another folder, so it must not be opened for writing.
	f, err := w.parents.openFile(w.root, sourcePath, os.O_RDONLY, 0)
	if err != nil {
		return fileError("read", sourcePath, err)
	}
	defer f.Close()
	if _, err := f.ReadAt(data, b.Offset); err != nil {
		return fileError("read", sourcePath, err)
	}
	for _, target := range targets {
		if err := w.writeBlock(int(target), data); err != nil {
			return err
		}
	}
	return nil
}
