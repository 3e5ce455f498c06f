package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	// entryCost is what each entry counts towards the size limit, since even an empty one takes time and space.
	entryCost    = 4 << 10
	maxPathBytes = 4095
	unknownSize  = -1
)

// member is an entry of an archive.
type member struct {
	name       string
	kind       folder.Kind // 0 for a device, a socket or a pipe
	executable bool
	modTime    time.Time
	target     string // of a link
	// size is the length of content, or unknownSize.
	size    int64
	content io.Reader
}

// unpacker writes the members of an archive into an empty folder. It records every entry that it makes, so it never
// has to follow a link to see where a path leads.
type unpacker struct {
	root             *os.Root
	entries          map[string]writtenEntry
	limit            sizeLimit
	maxEntries       int
	uncountedEntries int      // as in limits
	count            int      // members and implied folders so far
	special          []string // members that were left out
	singleFile       string   // the name of a download that is not an archive
}

// writtenEntry is an entry that the unpacker has made.
type writtenEntry struct {
	kind folder.Kind
	size int64
}

// newUnpacker makes a temporary folder for the content of an archive, and sets s.Dir to it. The caller must close the
// unpacker's root.
func (s *Source) newUnpacker(lim limits, archiveSize int64) (*unpacker, error) {
	dir, err := os.MkdirTemp("", "selfware-files-")
	if err != nil {
		return nil, tempFileError(err)
	}
	s.Dir, s.tempDir = dir, dir
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, tempFileError(err)
	}
	entries := map[string]writtenEntry{".": {kind: folder.Dir}}
	return &unpacker{root: root, entries: entries, limit: lim.forUnpacking(archiveSize), maxEntries: lim.maxEntries, uncountedEntries: lim.uncountedEntries}, nil
}

// unpackMember writes one member. A later member replaces an earlier one of the same name and kind, as with tar. Links that
// lead out of the folder are refused afterwards, by folder.Scan.
func (u *unpacker) unpackMember(ctx context.Context, m member) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err := u.writeMember(ctx, m); err != nil {
		return fmt.Errorf("cannot unpack %.200q: %w", m.name, withoutPath(err))
	}
	return nil
}

func (u *unpacker) writeMember(ctx context.Context, m member) error {
	name, err := cleanName(m.name)
	if err != nil {
		return err
	}
	if err := u.countEntry(); err != nil {
		return err
	}
	if m.kind == 0 {
		u.special = append(u.special, name)
		return nil
	}
	if err := u.makeParents(name); err != nil {
		return err
	}
	made := writtenEntry{kind: m.kind}
	if m.kind == folder.HardLink {
		if made, m.target, err = u.findHardLinkTarget(m.target); err != nil {
			return err
		}
	}
	switch old, exists := u.entries[name]; {
	case !exists:
	case old.kind != made.kind:
		return fmt.Errorf("the archive has this name both as %s and as %s", describeKind(old.kind), describeKind(made.kind))
	case m.kind == folder.Dir, m.kind == folder.HardLink && m.target == name:
		return nil
	default:
		if err := u.root.Remove(name); err != nil {
			return err
		}
	}
	switch m.kind {
	case folder.Dir:
		err = u.root.Mkdir(name, 0o700)
	case folder.File:
		made.size, err = u.writeFile(ctx, name, m)
	case folder.Symlink:
		err = u.root.Symlink(m.target, name)
	case folder.HardLink:
		err = u.root.Link(m.target, name)
	}
	u.entries[name] = made
	return err
}

// cleanName returns the name of a member as a path in a manifest.
func cleanName(name string) (string, error) {
	switch clean := path.Clean(name); {
	case path.IsAbs(name):
		return "", errors.New("the name is absolute; make the archive with relative names")
	case slices.Contains(strings.Split(name, "/"), ".."):
		return "", errors.New(`the name contains "..", which could lead out of the folder`)
	case len(clean) > maxPathBytes || strings.Count(clean, "/") >= folder.MaxDepth:
		return "", fmt.Errorf("the name has more than %d bytes or %d levels", maxPathBytes, folder.MaxDepth)
	default:
		return clean, nil
	}
}

func (u *unpacker) countEntry() error {
	u.count++
	if u.count > u.maxEntries {
		return tooManyEntriesError(u.maxEntries)
	}
	return u.limit.subtract(entryCost)
}

// makeParents makes the folders above name that the archive has not listed.
func (u *unpacker) makeParents(name string) error {
	dir := path.Dir(name)
	switch u.entries[dir].kind {
	case folder.Dir:
		return nil
	case folder.Symlink:
		return fmt.Errorf("it would be written through the link %.200q", dir)
	case folder.File:
		return fmt.Errorf("the archive has %.200q both as a file and as a folder", dir)
	}
	if err := u.makeParents(dir); err != nil {
		return err
	}
	if err := u.countEntry(); err != nil {
		return err
	}
	u.entries[dir] = writtenEntry{kind: folder.Dir}
	return u.root.Mkdir(dir, 0o700)
}

// findHardLinkTarget returns the file that a hard link refers to, and its path. The size of the file counts again,
// because the link is shipped as a separate file.
func (u *unpacker) findHardLinkTarget(target string) (writtenEntry, string, error) {
	name, err := cleanName(target)
	file := u.entries[name]
	if err != nil || file.kind != folder.File {
		return writtenEntry{}, "", fmt.Errorf("it is a hard link to %.200q, which is not an earlier file of the archive", target)
	}
	return file, name, u.limit.subtract(file.size)
}

func (u *unpacker) writeFile(ctx context.Context, name string, m member) (size int64, err error) {
	content := limitedReader{ctx: ctx, from: m.content}
	if m.size == unknownSize {
		content.limit = &u.limit
	} else if err := u.limit.subtract(m.size); err != nil {
		return 0, err
	}
	file, err := u.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return 0, err
	}
	mode := fs.FileMode(0o600)
	if m.executable {
		mode = 0o700
	}
	size, err = io.Copy(file, content)
	if err = cmp.Or(err, file.Chmod(mode), file.Close()); err != nil {
		return 0, err
	}
	return size, u.root.Chtimes(name, time.Time{}, m.modTime)
}

func describeKind(kind folder.Kind) string {
	switch kind {
	case folder.Dir:
		return "a folder"
	case folder.File:
		return "a file"
	}
	return "a link"
}
