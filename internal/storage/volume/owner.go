package volume

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
)

// owner is a user and a group, with the ids that the machine sees.
type owner struct {
	UID uint32 `json:"uid"`
	GID uint32 `json:"gid"`
}

func ownerOf(st *unix.Stat_t) owner { return owner{st.Uid, st.Gid} }

// isRoot reports whether the user is the root of the machine or of containers.
func (o owner) isRoot() bool { return o.UID == 0 || o.UID == layout.FirstID }

func (o owner) isInContainer() bool { return layout.IsContainerID(o.UID) }

func readOwner(path string) (owner, error) {
	var st unix.Stat_t
	if err := unix.Lstat(path, &st); err != nil {
		return owner{}, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	return ownerOf(&st), nil
}

// ChangeOwner prepares the volume at path, which Path returned, for a program without an image that runs as this user.
//
// If another user had the volume before, everything with that user's uid or gid gets the new uid or gid, and so does
// everything that belonged to a container. A user other than root also gets the top folder, and the files of that folder's
// owner. Links are never followed. The kernel clears the setuid bits and the capabilities of the files that change. A
// change back to the previous user, as in a rollback, restores the owners, setuid bits and capabilities that the files had.
//
// If the previous user is not known, the owner of the top folder counts as that user. Root then takes nothing, because a
// program that starts as root often gives its data to another user before it drops its rights.
//
// A call that was interrupted is completed by the next call, whichever user that call has.
func ChangeOwner(path string, uid, gid int) error {
	if err := prepareForProcess(path, owner{uint32(uid), uint32(gid)}); err != nil {
		return fmt.Errorf("cannot give the volume to user %d: %w", uid, err)
	}
	return nil
}

func prepareForProcess(path string, user owner) error {
	r, err := finishInterruptedChange(path)
	if err != nil {
		return err
	}
	if r.TopMode != nil {
		if err := os.Chmod(path, privateMode); err != nil {
			return err
		}
	}
	if err := giveToUser(path, r, user, r.mayHaveRunUnrecorded(path)); err != nil {
		return err
	}
	dir := filepath.Dir(path)
	if info, err := os.Stat(dir); err != nil || info.Mode().Perm() == passMode {
		return err
	}
	return os.Chmod(dir, passMode) // see closeToMachineUsers
}

// RecordUser records that a child with this uid has run on the volume at path, unless the volume has a record. That tells
// the next start the previous user of a volume that version 0.3 has started a child on.
func RecordUser(path string, uid int) error {
	r, err := readRecord(path)
	if err != nil || !r.isEmpty() {
		return err
	}
	user, err := readOwner(path)
	if err != nil {
		return err
	}
	if user.UID != uint32(uid) {
		user = owner{uint32(uid), uint32(uid)}
	}
	return writeRecordIfItFits(path, ownerRecord{User: &user})
}

// writeRecordIfItFits ignores a full disk, on which children must still start. A later start then repeats the change.
func writeRecordIfItFits(path string, r ownerRecord) error {
	if err := writeRecord(path, r); !folder.IsNoSpace(err) {
		return err
	}
	return nil
}

// finishInterruptedChange returns the record of a volume, after it has completed the change that was under way.
func finishInterruptedChange(path string) (ownerRecord, error) {
	r, err := readRecord(path)
	if err != nil || r.Next == nil {
		return r, err
	}
	return finishChange(path, r)
}

// finishChange applies r.Next, and returns the new record.
func finishChange(path string, r ownerRecord) (ownerRecord, error) {
	if err := r.Next.changeOwners(path, r.Last); err != nil {
		return r, err
	}
	r = ownerRecord{User: &r.Next.To, Last: r.Next, Shared: r.Shared}
	return r, writeRecordIfItFits(path, r)
}

// giveToUser gives a volume, whose record is r, to a user. The record gets the change before any file does.
// guessed is ownerChange.Guessed.
func giveToUser(path string, r ownerRecord, user owner, guessed bool) error {
	top, err := readOwner(path)
	if err != nil {
		return err
	}
	c := &ownerChange{From: *cmp.Or(r.User, &top), To: user, Guessed: guessed}
	r.TopMode = nil
	// A volume that has all its owners from inside or outside containers has such an owner on its top folder.
	sameSide := top.isInContainer() == user.isInContainer()
	ownsTop := sameSide && (user.isRoot() || top.UID == user.UID)
	switch {
	case r.User != nil && r.User.UID == user.UID && ownsTop:
		return nil
	case r.User == nil && ownsTop:
		r.User = &user
		if c.Guessed && !user.isRoot() {
			r.Last = c // root may have run before, and given the files to this user
		}
		return writeRecordIfItFits(path, r)
	case r.User == nil || r.User.UID == user.UID:
		c.From, c.KeepsFiles = top, user.isRoot()
	default:
		c.Undoes = r.Last != nil && r.Last.isUndoneBy(user)
		if !user.isRoot() && top.UID != user.UID && top.UID != c.From.UID {
			c.TopOwner = &top
		}
	}
	c.Shifts = user.isInContainer() && !sameSide
	if err := c.listExceptions(path, r.Last); err != nil {
		return err
	}
	r.Next = c
	if err := writeRecordIfItFits(path, r); err != nil {
		return err
	}
	_, err = finishChange(path, r)
	return err
}
