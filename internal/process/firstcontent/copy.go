package firstcontent

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/selfware/selfware/internal/wire/layout"
)

// Owner is a user of a container, with the ids that the machine sees.
type Owner struct{ UID, GID int }

// Access says who may write to a copy.
type Access struct {
	Owner
	// WriteBits has the write permissions of the group and of others.
	WriteBits fs.FileMode
}

// AccessIn returns the access for copies in a folder. They belong to the folder's owner, or to writer if that is root.
func AccessIn(folder fs.FileInfo, writer Owner) Access {
	st := folder.Sys().(*syscall.Stat_t)
	a := Access{Owner{int(st.Uid), int(st.Gid)}, folder.Mode() & 0o022}
	if a.UID == layout.FirstID && writer.UID != layout.FirstID {
		a.Owner = writer
	}
	return a
}

// CopyOver copies the entries of the folder source into the folder target. It merges folders, and replaces all else. It
// leaves out the side files of databases that source does not have.
func CopyOver(source, target string, writer Owner) error {
	folder, err := os.Stat(target)
	if err != nil {
		return err
	}
	return copyEntries(source, target, AccessIn(folder, writer))
}

func copyEntries(source, target string, a Access) error {
	entries, err := os.ReadDir(source)
	for i := 0; i < len(entries) && err == nil; i++ {
		from, to := filepath.Join(source, entries[i].Name()), filepath.Join(target, entries[i].Name())
		if entries[i].IsDir() || !mustLeaveOut(from, to) {
			err = Copy(from, to, a)
		}
	}
	return err
}

// Copy makes target a copy of a file, a link or a folder. If both are folders, they are merged as by CopyOver.
func Copy(source, target string, a Access) error {
	info, err := os.Lstat(source)
	if err != nil {
		return err
	}
	if existing, err := os.Lstat(target); err == nil && existing.IsDir() && info.IsDir() {
		a = AccessIn(existing, a.Owner)
	} else if err := replaceEntry(source, target, info.Mode(), a); err != nil {
		return err
	}
	if err := os.Lchown(target, a.UID, a.GID); err != nil || !info.IsDir() {
		return err
	}
	return copyEntries(source, target, a)
}

// CreateEmptyFile makes target an empty file, in place of a file that a container mounts by itself and that is not copied.
func CreateEmptyFile(target string, a Access) error {
	return errors.Join(os.WriteFile(target, nil, 0o600), os.Chown(target, a.UID, a.GID), os.Chmod(target, 0o644|a.WriteBits))
}

// replaceEntry creates target as a copy of source, which has this mode. A folder is created empty.
func replaceEntry(source, target string, mode fs.FileMode, a Access) error {
	if err := os.RemoveAll(target); err != nil {
		return err
	}
	var err error
	switch mode.Type() {
	case fs.ModeSymlink:
		return copyLink(source, target)
	case fs.ModeDir:
		err = os.Mkdir(target, 0o700)
	default:
		err = copyFile(source, target)
	}
	if err != nil {
		return err
	}
	return os.Chmod(target, mode.Perm()|0o200|a.WriteBits)
}

func copyLink(source, target string) error {
	destination, err := os.Readlink(source)
	if err != nil {
		return err
	}
	return os.Symlink(destination, target)
}

func copyFile(source, target string) error {
	from, err := os.Open(source)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	return errors.Join(err, to.Close())
}
