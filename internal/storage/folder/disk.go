//go:build linux

package folder

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
)

// The modes of folders and files while they are being written.
const (
	workDirMode  = 0o700
	workFileMode = 0o600
)

// writebackBytes is how much of a large file is written before the kernel is asked to start saving it.
const writebackBytes = 8 << 20

// disk has the operations that decide what survives a power cut. Tests replace it to model one.
type disk interface {
	writeAt(f *os.File, data []byte, offset int64) error
	syncFile(f *os.File) error
	syncWrittenFiles(writes *linux.WriteWatch) error
	syncFileSystem(writes *linux.WriteWatch) error
	renameFolder(from, to string) error
	// link gives the file with a name in one folder the same name in another folder. The folders are file descriptors.
	link(from, to int, name string) error
}

type realDisk struct{}

func (realDisk) writeAt(f *os.File, data []byte, offset int64) error {
	if _, err := f.WriteAt(data, offset); err != nil {
		return err
	}
	// Saving in the background shortens the final sync, and keeps gigabytes of unsaved data from delaying the syncs
	// of raft. This is only a hint: the final sync reports any error.
	if end := offset + int64(len(data)); end%writebackBytes == 0 {
		_ = unix.SyncFileRange(int(f.Fd()), end-writebackBytes, writebackBytes, unix.SYNC_FILE_RANGE_WRITE)
	}
	return nil
}

func (realDisk) syncFile(f *os.File) error { return f.Sync() }

func (realDisk) syncWrittenFiles(writes *linux.WriteWatch) error { return writes.SyncFiles() }

func (realDisk) syncFileSystem(writes *linux.WriteWatch) error { return writes.SyncFileSystem() }

// renameFolder fails with an error that matches fs.ErrExist if the new name is taken.
func (realDisk) renameFolder(from, to string) error { return os.Rename(from, to) }

// RemoveAll is like os.RemoveAll, but also removes read-only folders when the caller is not root. It does not follow
// links. It is not atomic: rename a folder away from its final name first, with Rename, and sync that change.
func RemoveAll(dir string) error {
	dir = filepath.Clean(dir)
	err := os.RemoveAll(dir)
	if !errors.Is(err, fs.ErrPermission) {
		return fileError("remove", dir, err)
	}
	parent, err := os.OpenRoot(filepath.Dir(dir))
	if err != nil {
		return fileError("remove", dir, err)
	}
	defer parent.Close()
	return fileError("remove", dir, removeTree(parent, filepath.Base(dir)))
}

func removeTree(root *os.Root, name string) error {
	if err := makeFoldersWritable(root, name); err != nil {
		return err
	}
	return root.RemoveAll(name)
}

func makeFoldersWritable(root *os.Root, name string) error {
	info, err := root.Lstat(name)
	if err != nil || !info.IsDir() {
		return err
	}
	if err := root.Chmod(name, workDirMode); err != nil {
		return err
	}
	children, err := readNames(root, name)
	if err != nil {
		return err
	}
	for _, child := range children {
		if err := makeFoldersWritable(root, path.Join(name, child)); err != nil {
			return err
		}
	}
	return nil
}

// Rename moves a finished folder out of use, for example before RemoveAll. Only root may move a read-only folder to
// another parent, so Rename makes the folder writable for its owner if it has to. It does not sync.
func Rename(from, to string) error {
	err := os.Rename(from, to)
	if !errors.Is(err, fs.ErrPermission) {
		return fileError("rename", from, err)
	}
	if info, statErr := os.Lstat(from); statErr == nil && info.IsDir() && os.Chmod(from, info.Mode()|0o200) == nil {
		if err = os.Rename(from, to); err != nil {
			err = errors.Join(err, os.Chmod(from, info.Mode()))
		}
	}
	return fileError("rename", from, err)
}
