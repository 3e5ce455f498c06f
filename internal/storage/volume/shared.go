package volume

import (
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
)

// This file prepares a volume that other processes may be using, so its top folder is never replaced. The first writer
// gets the volume. After that, writers.go decides who owns it.

func prepareSharedForProcess(path string, user owner, u Use) error {
	r, err := finishInterruptedChange(path)
	if err != nil {
		return err
	}
	top, err := readOwner(path)
	if err != nil || top.isInContainer() && user.isRoot() {
		return err
	}
	f := sharedFolder{volume: path, use: u, isFirstUse: top.isInContainer() || r.User == nil}
	if f.isFirstUse {
		if err := ChangeOwner(path, u.UID, u.GID); err != nil {
			return err
		}
	}
	return f.settleOwner()
}

func prepareSharedForContainer(path string, user owner, u Use) error {
	r, err := openToContainers(path)
	if err == nil {
		err = finishFilling(path)
	}
	if err != nil || u.Subfolder != "" {
		return err
	}
	dir, err := openSubfolder(path, "")
	if err != nil {
		return err
	}
	defer dir.Close()
	f := sharedFolder{volume: path, use: u, wasEmpty: !hasData(path, dir), isFirstUse: r.User == nil}
	if u.Content != nil {
		err = fillFromImage(path, filling{TakesOwners: f.isFirstUse}, u, nil)
	}
	if err != nil || u.ReadOnly {
		return err
	}
	if f.isFirstUse {
		if err := f.giveToFirstWriter(r, user); err != nil {
			return err
		}
	}
	return f.settleOwner()
}

// giveToFirstWriter gives the volume, whose record is r, to a user. Imported data stays with its owner if that is another
// writer.
func (f sharedFolder) giveToFirstWriter(r ownerRecord, user owner) error {
	top, err := readOwner(f.volume)
	if err != nil {
		return err
	}
	if s, _ := newWriterStart(f.use); !f.wasEmpty && !top.isRoot() && !user.isRoot() && s.isAtWork(top) {
		user = top
	}
	return giveToUser(f.volume, r, user, false)
}

// openToContainers lets containers see the owners and the mode of a shared volume, and returns its record. If containers
// have not had the volume before, the record has no user afterwards.
func openToContainers(path string) (ownerRecord, error) {
	if err := closeToMachineUsers(filepath.Dir(path)); err != nil {
		return ownerRecord{}, err
	}
	r, err := finishInterruptedChange(path)
	if err != nil {
		return r, err
	}
	top, err := readOwner(path)
	if err != nil || top.isInContainer() && r.TopMode == nil {
		return r, err
	}
	mode := uint32(0o755)
	if r.TopMode != nil {
		mode = *r.TopMode
	}
	if err := unix.Chmod(path, mode); err != nil {
		return r, &fs.PathError{Op: "chmod", Path: path, Err: err}
	}
	if err := giveToUser(path, ownerRecord{}, owner{layout.FirstID, layout.FirstID}, false); err != nil {
		return r, err
	}
	return ownerRecord{}, writeRecordIfItFits(path, ownerRecord{})
}

// prepareSubfolder creates the subfolder that a container mounts. A container that may write to it gets the subfolder
// if that belongs to root and has no files. A file in its place is mounted as it is.
func prepareSubfolder(path string, user owner, u Use) error {
	if err := finishFilling(path); err != nil {
		return err
	}
	if hasRegularFile(path, u.Subfolder) {
		return nil
	}
	dir, err := openSubfolder(path, u.Subfolder)
	if err != nil {
		return err
	}
	defer dir.Close()
	var st unix.Stat_t
	if err := unix.Fstat(int(dir.Fd()), &st); err != nil {
		return err
	}
	isUnclaimed := ownerOf(&st).isRoot() && !u.ReadOnly && !user.isRoot()
	f := sharedFolder{volume: path, use: u, wasEmpty: !hasData(path, dir)}
	f.isFirstUse = isUnclaimed && f.wasEmpty
	switch {
	case u.Content != nil && isUnclaimed:
		err = fillFromImage(path, filling{Subfolder: u.Subfolder, TakesOwners: true}, u, &user)
	case u.Content != nil:
		err = fillFromImage(path, filling{Subfolder: u.Subfolder, TakesOwners: ownerOf(&st).isRoot()}, u, nil)
	case isUnclaimed && !hasFiles(int(dir.Fd()), "."):
		err = dir.Chown(u.UID, u.GID)
	}
	if err != nil || !u.Shared {
		return err
	}
	return f.settleOwner()
}

// hasRegularFile reports whether name is a regular file in the volume at path.
func hasRegularFile(path, name string) bool {
	root, err := os.OpenRoot(path)
	if err != nil {
		return false
	}
	defer root.Close()
	info, err := root.Lstat(name)
	return err == nil && info.Mode().IsRegular()
}
