//go:build linux

package linux

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// WriteWatch syncs what is written below a folder, and reports every write that the disk has refused since the watch began.
// It is not safe for concurrent use.
//
// Linux saves data in the background. If that fails, the data stays in the page cache, where it looks right, and no later
// sync saves it. The error is certain to reach only the descriptors that were open at the time. A descriptor that is
// opened later misses it if any other program has synced meanwhile. So a WriteWatch opens its descriptors before the writes.
type WriteWatch struct {
	dir *os.File
	// files has a descriptor for each inode that Add has got since the last sync.
	files    map[uint64]*os.File
	maxFiles int
	// missedFiles is set if files is incomplete.
	missedFiles bool
}

// WatchWrites begins to watch the file system of dir. It keeps up to maxFiles files open for SyncFiles.
func WatchWrites(dir string, maxFiles int) (*WriteWatch, error) {
	f, err := os.OpenFile(dir, os.O_RDONLY|unix.O_DIRECTORY, 0)
	if err != nil {
		return nil, err
	}
	return &WriteWatch{dir: f, files: map[uint64]*os.File{}, maxFiles: maxFiles}, nil
}

// Dir returns the path of the folder.
func (w *WriteWatch) Dir() string { return w.dir.Name() }

// Add watches a file that is about to be written. The caller may close f at any time.
func (w *WriteWatch) Add(f *os.File) {
	var st unix.Stat_t
	err := unix.Fstat(int(f.Fd()), &st)
	if err == nil && w.files[st.Ino] != nil {
		return
	}
	if err == nil && len(w.files) < w.maxFiles {
		if fd, err := unix.FcntlInt(f.Fd(), unix.F_DUPFD_CLOEXEC, 0); err == nil {
			w.files[st.Ino] = os.NewFile(uintptr(fd), f.Name())
			return
		}
	}
	w.missedFiles = true
}

// SyncFiles saves the content of the files that Add has got. Unless there are too many, it does not wait for what other
// programs have written.
func (w *WriteWatch) SyncFiles() error {
	if w.missedFiles {
		return w.SyncFileSystem()
	}
	defer w.closeFiles()
	for _, f := range w.files {
		if err := unix.Fdatasync(int(f.Fd())); err != nil {
			w.ForgetFailures() // or the next watch would report this failure again
			return os.NewSyscallError("fdatasync", err)
		}
	}
	return nil
}

// SyncFileSystem saves everything on the file system. It also fails if a write of another program has failed.
func (w *WriteWatch) SyncFileSystem() error {
	defer w.closeFiles()
	if err := unix.Syncfs(int(w.dir.Fd())); err != nil || syncfsReportsFailures(w.dir) {
		return os.NewSyscallError("syncfs", err)
	}
	return syncTree(int(w.dir.Fd()), ".")
}

// ForgetFailures saves what can be saved, and ignores the writes that have failed so far. After it, a file shows what is
// on the disk once DropCache has been called on it.
func (w *WriteWatch) ForgetFailures() { _ = unix.Syncfs(int(w.dir.Fd())) }

// Close ends the watch.
func (w *WriteWatch) Close() {
	w.closeFiles()
	w.dir.Close()
}

func (w *WriteWatch) closeFiles() {
	for _, f := range w.files {
		f.Close()
	}
	clear(w.files)
	w.missedFiles = false
}

// DropCache makes the next reads of a file come from the disk. It has no effect on data that is waiting to be saved.
func DropCache(f *os.File) error {
	return os.NewSyscallError("fadvise", unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED))
}

// syncfsReportsFailures reports whether syncfs returns the errors of files that were saved in the background. That
// needs Linux 5.8 or later, and does not work on overlayfs, whose files are on another file system.
func syncfsReportsFailures(dir *os.File) bool {
	var system unix.Utsname
	var st unix.Statfs_t
	if unix.Uname(&system) != nil || unix.Fstatfs(int(dir.Fd()), &st) != nil || st.Type == unix.OVERLAYFS_SUPER_MAGIC {
		return false
	}
	var major, minor int
	_, _ = fmt.Sscanf(unix.ByteSliceToString(system.Release[:]), "%d.%d", &major, &minor) // an unknown version counts as old
	return major > 5 || major == 5 && minor >= 8
}

// syncTree syncs the file with this name in the folder at, or all files below it. It skips what the caller may not read.
func syncTree(at int, name string) error {
	var st unix.Stat_t
	err := unix.Fstatat(at, name, &st, unix.AT_SYMLINK_NOFOLLOW)
	kind, fd := st.Mode&unix.S_IFMT, -1
	if err == nil && (kind == unix.S_IFREG || kind == unix.S_IFDIR) {
		fd, err = unix.Openat(at, name, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	}
	if errors.Is(err, fs.ErrPermission) {
		return nil
	}
	if fd < 0 {
		return os.NewSyscallError("open", err)
	}
	f := os.NewFile(uintptr(fd), name)
	defer f.Close()
	if kind == unix.S_IFREG {
		return os.NewSyscallError("fdatasync", unix.Fdatasync(fd))
	}
	children, err := f.Readdirnames(0)
	for _, child := range children {
		err = cmp.Or(err, syncTree(fd, child))
	}
	return err
}
