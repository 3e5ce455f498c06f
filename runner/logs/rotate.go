package logs

import (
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
)

const (
	dataExt  = ".log"
	indexExt = ".idx"
	gzipExt  = ".gz"
)

var dataName = regexp.MustCompile(`^([a-z_]+)\.log(?:\.([0-9]{1,3})(?:\.gz)?)?$`)

// path names the i-th older file or index, without gzipExt; the 0th is the current one.
func (f *file) path(ext string, i int) string {
	path := f.log.name + "/" + f.source + ext
	if i == 0 {
		return path
	}
	return fmt.Sprintf("%s.%d", path, i)
}

// paths are all names that the i-th older file and its index can have.
func (f *file) paths(i int) [4]string {
	data, index := f.path(dataExt, i), f.path(indexExt, i)
	return [4]string{data, data + gzipExt, index, index + gzipExt}
}

// onDisk returns for each source the numbers of its files, the oldest first.
func (l *childLog) onDisk() (map[string][]int, error) {
	entries, err := fs.ReadDir(l.store.root.FS(), l.name)
	if err != nil && !missing(err) {
		return nil, err
	}
	found := make(map[string][]int)
	for _, e := range entries {
		if m := dataName.FindStringSubmatch(e.Name()); m != nil && !e.IsDir() {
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

// missing also holds for a name that leads through another child's log file.
func missing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// rotate makes room: .2 becomes .3, .1 becomes .2, the file becomes .1.
func (f *file) rotate() {
	f.shut()
	ls := f.log.store
	found, err := f.log.onDisk()
	for _, i := range found[f.source] {
		if i >= f.log.keep {
			f.remove(i)
			continue
		}
		f.remove(i + 1) // an index whose file somebody has deleted
		to := f.paths(i + 1)
		for k, from := range f.paths(i) {
			if failed := ls.root.Rename(from, to[k]); !missing(failed) {
				err = errors.Join(err, failed)
			}
		}
	}
	if err != nil {
		ls.log.Warn("cannot rotate log", "file", f.path(dataExt, 0), "err", err)
	}
	f.generation, f.size = f.generation+1, 0
	ls.tidySoon(f.log.name)
}

func (f *file) remove(i int) {
	for _, path := range f.paths(i) {
		f.log.store.root.Remove(path)
	}
}

// compress replaces the i-th older file and its index by compressed ones. It takes the lock of the
// log, but not for the work, during which the file may be rotated further. A file without an index
// is of an earlier version and stays as it is, so that that version can still read it.
func (f *file) compress(i int) error {
	f.log.mu.Lock()
	seg, err := f.openSegment(i)
	f.log.mu.Unlock()
	if seg == nil {
		return err
	}
	defer seg.close()
	if seg.data.packed || seg.index.limit == 0 {
		return nil
	}
	ls := f.log.store
	data, index := f.path(dataExt, 0)+".tmp", f.path(indexExt, 0)+".tmp"
	defer ls.root.Remove(data)
	defer ls.root.Remove(index)
	if err := errors.Join(ls.pack(&seg.data, data), ls.pack(&seg.index, index)); err != nil {
		return err
	}
	f.log.mu.Lock()
	defer f.log.mu.Unlock()
	to := f.paths(f.generation - seg.generation)
	was, _ := seg.data.file.Stat()
	if now, err := ls.root.Stat(to[0]); err != nil || !os.SameFile(was, now) {
		return nil // it was the oldest, and is gone
	}
	// Readers prefer what is not compressed, so a crash at any point leaves a pair that fits.
	if err := errors.Join(ls.root.Chtimes(data, was.ModTime(), was.ModTime()), ls.root.Rename(index, to[3]), ls.root.Rename(data, to[1])); err != nil {
		return err
	}
	return errors.Join(ls.root.Remove(to[0]), ls.root.Remove(to[2]))
}

// pack writes a compressed copy. It gives up when the store stops.
func (ls *Store) pack(from io.Reader, path string) error {
	out, err := ls.root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o640)
	if err != nil {
		return err
	}
	defer out.Close()
	z, _ := gzip.NewWriterLevel(out, gzip.BestSpeed) // the level is valid
	for !ls.isStopped() {
		if _, err := io.CopyN(z, from, 1<<20); err == io.EOF {
			return errors.Join(z.Close(), out.Sync())
		} else if err != nil {
			return err
		}
	}
	return os.ErrClosed
}
