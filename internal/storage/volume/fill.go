package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
)

// This file gives first content to a folder that has no files, while processes may have the folder open. The content
// is built beside the data, and its entries are then renamed into the folder. Those processes can replace any entry by a
// link, so no path inside the volume is ever resolved through a link.

// The folder beside the data, and the names in it. The plan is written last, so a start that finds it can complete the
// filling.
const (
	mergingFolder  = "merging"
	fillingContent = "content"
	fillingPlan    = "plan"
)

// filling says where the content goes.
type filling struct {
	Subfolder string `json:"subfolder,omitempty"`
	// TakesOwners gives the folders that exist already the owners and modes of those in the content.
	TakesOwners bool `json:"takes_owners,omitempty"`
}

var errFoundFile = errors.New("the folder has a file")

// hasFiles reports whether there is anything but folders at or below an entry of the open folder at. A folder that
// cannot be read counts as having files.
func hasFiles(at int, name string) bool {
	return nil != walkFiles(at, name, func(*foundEntry) error { return errFoundFile })
}

func openFolderAt(at int, name string) (*os.File, error) {
	fd, err := unix.Openat(at, name, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

// openSubfolder opens a folder of the volume at path, or its top folder if subfolder is "". It creates missing folders,
// with the owner of their parent.
func openSubfolder(path, subfolder string) (*os.File, error) {
	dir, err := openFolderAt(unix.AT_FDCWD, path)
	if err != nil || subfolder == "" {
		return dir, err
	}
	for name := range strings.SplitSeq(subfolder, "/") {
		next, err := openOrCreateFolder(dir, name)
		dir.Close()
		if errors.Is(err, unix.ENOTDIR) || errors.Is(err, unix.ELOOP) {
			return nil, fmt.Errorf("cannot use the subfolder %s: %s is a file or a symbolic link, not a folder", subfolder, name)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot use the subfolder %s: %w", subfolder, err)
		}
		dir = next
	}
	return dir, nil
}

func openOrCreateFolder(parent *os.File, name string) (*os.File, error) {
	var above unix.Stat_t
	if err := unix.Fstat(int(parent.Fd()), &above); err != nil {
		return nil, err
	}
	notCreated := unix.Mkdirat(int(parent.Fd()), name, 0o700)
	if notCreated != nil && notCreated != unix.EEXIST {
		return nil, notCreated
	}
	dir, err := openFolderAt(int(parent.Fd()), name)
	if err != nil || notCreated != nil {
		return dir, err
	}
	if err := errors.Join(dir.Chown(int(above.Uid), int(above.Gid)), dir.Chmod(0o755)); err != nil {
		dir.Close()
		return nil, err
	}
	return dir, nil
}

// fillFromImage copies u.Content into a folder of the volume at path, if that has no files. For a container that writes,
// placeholders do not count as files. user, unless it is nil, gets the entries that belong to the owner of the content.
func fillFromImage(path string, f filling, u Use, user *owner) error {
	hasContent := hasFiles(int(u.Content.Fd()), ".")
	if !f.TakesOwners && !hasContent {
		return nil
	}
	if hasContent && !u.ReadOnly {
		if err := removePlaceholders(path, f.Subfolder); err != nil {
			return err
		}
	}
	return fillInPlace(path, f, func(dir string) error {
		err := copyWithOwners(u, dir)
		if err == nil && u.Shared && u.ReadOnly {
			err = recordPlaceholders(path, dir)
		}
		if err != nil || user == nil {
			return err
		}
		return giveFilesOfTopOwner(dir, *user)
	})
}

// GiveFolderToUser gives a folder that is no volume, and the entries that have the same owner, to a user.
func GiveFolderToUser(dir string, uid, gid int) error {
	return giveFilesOfTopOwner(dir, owner{uint32(uid), uint32(gid)})
}

// giveFilesOfTopOwner gives a folder, and the entries that have the same owner, to a user.
func giveFilesOfTopOwner(dir string, user owner) error {
	top, err := readOwner(dir)
	if err != nil || top == user {
		return err
	}
	return walkEntries(unix.AT_FDCWD, dir, ".", func(e *foundEntry) error {
		if e.stat.Uid != top.UID {
			return nil
		}
		return unix.Fchownat(e.at, e.name, int(user.UID), int(user.GID), unix.AT_SYMLINK_NOFOLLOW)
	})
}

// fillInPlace fills a folder of the volume at path, unless that has files. build must create the content as dir.
func fillInPlace(path string, f filling, build func(dir string) error) error {
	target, err := openSubfolder(path, f.Subfolder)
	if err != nil {
		return err
	}
	defer target.Close()
	if hasFiles(int(target.Fd()), ".") {
		return nil
	}
	dir := filepath.Join(filepath.Dir(path), mergingFolder)
	if err := os.Mkdir(dir, privateMode); err != nil {
		return err
	}
	writes, err := linux.WatchWrites(dir, 0)
	if err != nil {
		return err
	}
	defer writes.Close()
	err = build(filepath.Join(dir, fillingContent))
	if err == nil && hasFiles(unix.AT_FDCWD, dir) {
		err = writes.SyncFileSystem()
	}
	text, _ := json.Marshal(f) // a string and a bool
	if err == nil {
		err = linux.WriteFileDurably(filepath.Join(dir, fillingPlan), text, 0o600)
	}
	return errors.Join(err, finishFilling(path))
}

// finishFilling moves complete content into the volume at path, and deletes incomplete content.
func finishFilling(path string) error {
	dir := filepath.Join(filepath.Dir(path), mergingFolder)
	var f filling
	text, err := os.ReadFile(filepath.Join(dir, fillingPlan))
	if err != nil || json.Unmarshal(text, &f) != nil {
		return os.RemoveAll(dir)
	}
	from, err := openFolderAt(unix.AT_FDCWD, filepath.Join(dir, fillingContent))
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := openSubfolder(path, f.Subfolder)
	if err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	defer to.Close()
	if err := f.moveEntries(from, to); err != nil {
		return fmt.Errorf("cannot give it its first content: %w", err)
	}
	if err := os.Remove(filepath.Join(dir, fillingPlan)); err != nil {
		return err
	}
	return os.RemoveAll(dir)
}

// moveEntries renames the entries of one folder into another, and merges folders that both have. It replaces nothing.
func (f filling) moveEntries(from, to *os.File) error {
	var st unix.Stat_t
	err := unix.Fstat(int(from.Fd()), &st)
	if err == nil && f.TakesOwners {
		err = errors.Join(to.Chown(int(st.Uid), int(st.Gid)), unix.Fchmod(int(to.Fd()), st.Mode&0o7777))
	}
	if err != nil {
		return err
	}
	names, err := from.Readdirnames(-1)
	for i := 0; i < len(names) && err == nil; i++ {
		err = unix.Renameat2(int(from.Fd()), names[i], int(to.Fd()), names[i], unix.RENAME_NOREPLACE)
		if err == unix.EEXIST {
			err = f.mergeFolders(from, to, names[i])
		}
	}
	return errors.Join(err, to.Sync())
}

// mergeFolders calls moveEntries for an entry that both folders have, if it is a folder in both.
func (f filling) mergeFolders(from, to *os.File, name string) error {
	source, noSource := openFolderAt(int(from.Fd()), name)
	target, noTarget := openFolderAt(int(to.Fd()), name)
	defer source.Close() // it may be nil
	defer target.Close()
	if noSource != nil || noTarget != nil {
		return nil
	}
	return f.moveEntries(source, target)
}
