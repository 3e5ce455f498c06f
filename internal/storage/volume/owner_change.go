package volume

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
)

// A change remembers at most so many entries. When it is undone, the others get the owner that the common rule gives them.
const (
	maxExceptions = 10_000
	maxPrivileged = 1_000
)

// ownerChange gives a volume from one user to another, and has what is needed to undo that. Applying it twice has the same
// result as applying it once.
type ownerChange struct {
	From owner `json:"from"`
	To   owner `json:"to"`
	// TopOwner is set if a third user had the top folder. To gets that user's files too.
	TopOwner *owner `json:"top_owner,omitempty"`
	// Guessed is set if the volume had data but no record. From is then the owner of the top folder, and the previous user
	// was either that owner or root.
	Guessed bool `json:"guessed,omitempty"`
	// KeepsFiles is set if the files of From are not given to To.
	KeepsFiles bool `json:"keeps_files,omitempty"`
	// Shifts is set if the ids of the machine become the ids that a container sees under the same numbers.
	Shifts bool `json:"shifts,omitempty"`
	// Undoes is set if this change undoes the change before it.
	Undoes bool `json:"undoes,omitempty"`

	// Exceptions has the previous owners that ownerAfterUndo cannot infer, such as those of the entries that belonged to
	// To already. Privileged has the files whose privileges the change clears. The keys of both are from keyOf.
	Exceptions map[string]owner      `json:"exceptions,omitempty"`
	Privileged map[string]privileges `json:"privileged,omitempty"`
}

// keyOf returns a key for the path of an entry. Unlike a path, it is short and is valid UTF-8.
func keyOf(entryPath string) string {
	sum := sha256.Sum256([]byte(entryPath))
	return hex.EncodeToString(sum[:16])
}

// isUndoneBy reports whether giving the volume to a user is the way back from this change.
func (c *ownerChange) isUndoneBy(user owner) bool {
	return user.UID == c.From.UID || c.Guessed && user.isRoot() && user.isInContainer() == c.From.isInContainer()
}

// ownerAfter returns the owner that the change gives an entry. last is the change before it, and may be nil.
func (c *ownerChange) ownerAfter(entryPath string, now owner, last *ownerChange) owner {
	next := c.mapOwner(now)
	if c.Undoes && last != nil {
		next = last.ownerAfterUndo(entryPath, now)
		if c.TopOwner != nil && next.UID == c.TopOwner.UID {
			next = c.mapOwner(next)
		}
	}
	if entryPath == "." && !c.To.isRoot() && next.UID != c.To.UID {
		return c.To
	}
	return next
}

// mapOwner returns what an owner becomes by the common rule.
func (c *ownerChange) mapOwner(o owner) owner {
	top := cmp.Or(c.TopOwner, &c.From)
	return owner{c.mapID(o.UID, c.From.UID, top.UID, c.To.UID), c.mapID(o.GID, c.From.GID, top.GID, c.To.GID)}
}

// mapID returns what a uid or a gid becomes. from, top and to are the uids or the gids of From, TopOwner and To.
func (c *ownerChange) mapID(id, from, top, to uint32) uint32 {
	switch {
	case (id == from || id == top) && !c.KeepsFiles, layout.IsContainerID(id) && !c.To.isInContainer():
		return to
	case c.Shifts:
		return idInContainer(id)
	}
	return id
}

// ownerAfterUndo returns the owner that an entry gets when the change is undone.
func (c *ownerChange) ownerAfterUndo(entryPath string, now owner) owner {
	before, isException := c.Exceptions[keyOf(entryPath)]
	if !isException {
		before = c.inheritedOwner(entryPath)
	}
	undo := func(id, to, before uint32) uint32 {
		// It is on the wrong side if it is an id of containers and the previous user's is not, or the other way round.
		wrongSide := c.changesSides() && layout.IsContainerID(id) == c.To.isInContainer()
		switch {
		case id == to, wrongSide && isException:
			return before
		case wrongSide && c.To.isInContainer():
			return id - layout.FirstID
		case wrongSide:
			return idInContainer(id)
		}
		return id
	}
	return owner{undo(now.UID, c.To.UID, before.UID), undo(now.GID, c.To.GID, before.GID)}
}

// changesSides reports whether the volume goes from a container to a program without an image, or the other way round.
func (c *ownerChange) changesSides() bool { return c.From.isInContainer() != c.To.isInContainer() }

// inheritedOwner returns who gets back an entry of To that is no exception. That is From, unless From is root and the entry
// is in a folder that root had given to To. Root's program then writes there as that user, and needs the new files too.
func (c *ownerChange) inheritedOwner(entryPath string) owner {
	for dir := entryPath; c.From.isRoot() && len(c.Exceptions) > 0 && dir != "."; {
		dir = path.Dir(dir)
		before, isException := c.Exceptions[keyOf(dir)]
		if isException && c.mapOwner(before).UID == c.To.UID {
			return before
		}
		if isException {
			break
		}
	}
	return c.From
}

// listExceptions fills in Exceptions and Privileged from the volume in dir, which it does not change.
func (c *ownerChange) listExceptions(dir string, last *ownerChange) error {
	c.Exceptions, c.Privileged = map[string]owner{}, map[string]privileges{}
	return walkEntries(unix.AT_FDCWD, dir, ".", func(e *foundEntry) error {
		before := ownerOf(&e.stat)
		after := c.ownerAfter(e.path, before, last)
		if len(c.Exceptions) < maxExceptions && c.ownerAfterUndo(e.path, after) != before {
			c.Exceptions[keyOf(e.path)] = before
		}
		if after == before || len(c.Privileged) >= maxPrivileged || !hasPrivileges(e) {
			return nil
		}
		p, err := readPrivileges(e)
		c.Privileged[keyOf(e.path)] = p
		return err
	})
}

// changeOwners applies the change to the volume in dir, and syncs it. The top folder comes last, so that a start without
// the record still notices an interrupted change.
func (c *ownerChange) changeOwners(dir string, last *ownerChange) error {
	top, err := os.OpenFile(dir, os.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer top.Close()
	var topOwner owner
	hasEntries := false
	err = walkEntries(unix.AT_FDCWD, dir, ".", func(e *foundEntry) error {
		next := c.ownerAfter(e.path, ownerOf(&e.stat), last)
		if e.path == "." {
			topOwner = next
			return nil
		}
		hasEntries = true
		if next != ownerOf(&e.stat) {
			if err := unix.Fchownat(e.at, e.name, int(next.UID), int(next.GID), unix.AT_SYMLINK_NOFOLLOW); err != nil {
				return err
			}
		}
		if !c.Undoes || last == nil {
			return nil
		}
		if p, found := last.Privileged[keyOf(e.path)]; found && p.Owner == next {
			return p.restoreIfUnchanged(e)
		}
		return nil
	})
	if err == nil && hasEntries {
		err = os.NewSyscallError("syncfs", unix.Syncfs(int(top.Fd())))
	}
	if err != nil {
		return err
	}
	return errors.Join(top.Chown(int(topOwner.UID), int(topOwner.GID)), top.Sync())
}

// foundEntry is the entry with a name in the open folder at. Its path is relative to the volume.
type foundEntry struct {
	at         int
	name, path string
	stat       unix.Stat_t
}

// open opens a file or a folder for reading.
func (e *foundEntry) open() (*os.File, error) {
	fd, err := unix.Openat(e.at, e.name, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK|unix.O_NOCTTY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), e.path), nil
}

// walkEntries visits an entry, and then everything below it. It follows no link.
func walkEntries(at int, name, entryPath string, visit func(*foundEntry) error) error {
	e := &foundEntry{at: at, name: name, path: entryPath}
	err := unix.Fstatat(at, name, &e.stat, unix.AT_SYMLINK_NOFOLLOW)
	if err == nil {
		err = visit(e)
	}
	var dir *os.File
	if err == nil && e.stat.Mode&unix.S_IFMT == unix.S_IFDIR {
		dir, err = e.open()
	}
	if err != nil {
		return fmt.Errorf("%q: %w", entryPath, err)
	}
	if dir == nil {
		return nil
	}
	defer dir.Close()
	for {
		names, err := dir.Readdirnames(1024)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		for _, child := range names {
			if err := walkEntries(int(dir.Fd()), child, path.Join(entryPath, child), visit); err != nil {
				return err
			}
		}
	}
}
