package linux

import (
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// SyncDir writes a directory's entries to disk, so that a file created or renamed in it survives a
// power cut.
func SyncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// UnfinishedSuffix is added to the name of a file while WriteFileDurably writes it. A crash may leave such a file behind.
const UnfinishedSuffix = ".new"

// WriteFileDurably replaces a file in one step, so that it has the old or the new content after a power cut.
func WriteFileDurably(path string, data []byte, mode os.FileMode) error {
	temp := path + UnfinishedSuffix
	file, err := os.OpenFile(temp, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, mode)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = os.Rename(temp, path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(temp))
	}
	return SyncDir(filepath.Dir(path))
}

// sectorSize is the number of bytes that a disk writes completely or not at all.
const sectorSize = 512

// OverwriteInPlace replaces the content of a file of at most one sector. It works even if the disk is
// full. Shorter content is padded with line breaks.
func OverwriteInPlace(path string, text []byte) error {
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	for len(text) < len(old) {
		text = append(text, '\n')
	}
	if len(text) > sectorSize {
		return unix.ENOSPC
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(text, 0)
	return errors.Join(err, f.Sync(), f.Close())
}
