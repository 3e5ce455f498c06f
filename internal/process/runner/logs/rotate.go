package logs

import (
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"syscall"

	"github.com/selfware/selfware/internal/base/priority"
)

const (
	dataExt  = ".log"
	indexExt = ".idx"
	gzipExt  = ".gz"
)

var logFilePattern = regexp.MustCompile(`^([a-z_]+)\.log(?:\.([0-9]{1,3})(?:\.gz)?)?$`)

// rotatedPath returns the path of the i-th rotated file or index, without gzipExt. Number 0 is the
// current file.
func (f *file) rotatedPath(ext string, i int) string {
	path := f.log.name + "/" + f.source + ext
	if i == 0 {
		return path
	}
	return fmt.Sprintf("%s.%d", path, i)
}

// possiblePaths returns the paths of the i-th rotated file and its index, each plain and compressed.
func (f *file) possiblePaths(i int) [4]string {
	data, index := f.rotatedPath(dataExt, i), f.rotatedPath(indexExt, i)
	return [4]string{data, data + gzipExt, index, index + gzipExt}
}

// listFileNumbers returns the numbers of the files of each source, oldest first.
func (l *childLog) listFileNumbers() (map[string][]int, error) {
	entries, err := fs.ReadDir(l.store.root.FS(), l.name)
	if err != nil && !isNotExist(err) {
		return nil, err
	}
	found := make(map[string][]int)
	for _, e := range entries {
		if m := logFilePattern.FindStringSubmatch(e.Name()); m != nil && !e.IsDir() {
			i, _ := strconv.Atoi(m[2]) // 0 if there is no number
			found[m[1]] = append(found[m[1]], i)
		}
	}
	for source, numbers := range found {
		slices.Sort(numbers)
		slices.Reverse(numbers)
		found[source] = slices.Compact(numbers)
	}
	return found, nil
}

// isNotExist reports whether err means that a file is missing. That includes a path that leads through
// another child's log file.
func isNotExist(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// rotate makes room for a new file: .2 becomes .3, .1 becomes .2, and the current file becomes .1.
func (f *file) rotate() {
	f.close()
	ls := f.log.store
	found, err := f.log.listFileNumbers()
	for _, i := range found[f.source] {
		if i >= f.log.keep {
			f.removeRotated(i)
			continue
		}
		f.removeRotated(i + 1) // there may be an index left whose file somebody has deleted
		to := f.possiblePaths(i + 1)
		for k, from := range f.possiblePaths(i) {
			if failed := ls.root.Rename(from, to[k]); !isNotExist(failed) {
				err = errors.Join(err, failed)
			}
		}
	}
	if err != nil {
		ls.log.Warn("cannot rotate log", "file", f.rotatedPath(dataExt, 0), "err", err)
	}
	f.generation++
	f.size = 0
	ls.scheduleCompression(f.log.name)
}

// isLastKept reports whether the next rotation deletes the file with this number.
func (l *childLog) isLastKept(i int) bool {
	return i > 0 && i >= cmp.Or(max(0, l.loadBounds().Keep), l.store.keep)
}

func (f *file) removeRotated(i int) {
	for _, path := range f.possiblePaths(i) {
		f.log.store.root.Remove(path)
	}
}

// compressRotated replaces the i-th rotated file and its index with compressed copies. It does not hold
// the lock of the log while it compresses, so the file may be rotated further meanwhile. A file without
// an index was written by an earlier version, and is left uncompressed.
func (f *file) compressRotated(i int) error {
	f.log.mu.Lock()
	seg, err := f.openSegment(i)
	f.log.mu.Unlock()
	if seg == nil {
		return err
	}
	defer seg.close()
	if seg.data.compressed || seg.index.limit == 0 {
		return nil
	}
	ls := f.log.store
	data, index := f.rotatedPath(dataExt, 0)+".tmp", f.rotatedPath(indexExt, 0)+".tmp"
	defer ls.root.Remove(data)
	defer ls.root.Remove(index)
	if err := errors.Join(ls.writeCompressed(&seg.data, data), ls.writeCompressed(&seg.index, index)); err != nil {
		return err
	}
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	to := f.possiblePaths(f.generation - seg.generation)
	was, _ := seg.data.file.Stat()
	if now, err := ls.root.Stat(to[0]); err != nil || !os.SameFile(was, now) {
		return nil // it was the oldest file, and has been deleted
	}
	// Readers prefer uncompressed files, so a crash at any point leaves a matching file and index.
	if err := errors.Join(ls.root.Chtimes(data, was.ModTime(), was.ModTime()), ls.root.Rename(index, to[3]), ls.root.Rename(data, to[1])); err != nil {
		return err
	}
	return errors.Join(ls.root.Remove(to[0]), ls.root.Remove(to[2]))
}

// writeCompressed writes a gzip copy of from to path. It gives up when the store stops.
func (ls *Store) writeCompressed(from io.Reader, path string) error {
	out, err := ls.root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return err
	}
	defer out.Close()
	z, _ := gzip.NewWriterLevel(out, gzip.BestSpeed) // the level is valid
	paced := priority.BulkWriter(z)
	for !ls.isStopped() {
		if _, err := io.CopyN(paced, from, 1<<20); err == io.EOF {
			return errors.Join(z.Close(), out.Sync())
		} else if err != nil {
			return err
		}
	}
	return os.ErrClosed
}
