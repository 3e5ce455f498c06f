package volume

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	// maxSeparateSyncs is the most entries that are synced one by one. One syncfs is faster for more, but also waits
	// for all that other programs have written.
	maxSeparateSyncs = 256
	// writebackBytes is how much is written before the kernel is asked to begin saving it.
	writebackBytes = 8 << 20
)

// unknownHash stands for a block whose content is not known. No content has this hash.
var unknownHash = folder.Hash{1}

// unreadableHash stands for a block that the disk cannot read. No content has this hash.
var unreadableHash = folder.Hash{2}

// isUnreadable reports whether e, which may be nil, is a file with a block that the disk cannot read. The file must be
// replaced as a whole, because the kernel may have to read a block to write a part of it.
func isUnreadable(e *folder.Entry) bool { return e != nil && slices.Contains(e.Blocks, unreadableHash) }

// targetCopy is the target's copy of a volume, which each pass changes in place. Nobody else can reach the folder, and the
// parents of an entry are folders in any valid manifest, so no path leads through a link.
type targetCopy struct {
	root string
	// have describes the folder. Its hashes are those of the bytes that were written. The attributes of dirty entries
	// are not set yet.
	have *folder.Manifest
	// dirty has the entries that changed since the last sync.
	dirty map[string]bool
	// synced is set after the first sync. Until then, what an earlier process wrote may not be on the disk.
	synced    bool
	writes    *linux.WriteWatch
	file      currentFile
	unflushed int
	// base is set for a backup, whose unchanged files are links to those of the previous backup (backup_base.go).
	base *backupBase
}

// openTargetCopy hashes what the disk has of a folder. inBackground is scanner.inBackground. The caller must close the targetCopy.
func openTargetCopy(ctx context.Context, root string, inBackground func(work func())) (*targetCopy, error) {
	writes, err := linux.WatchWrites(root, maxSeparateSyncs)
	if err != nil {
		return nil, err
	}
	if !linux.IsEmptyFolder(root) {
		writes.ForgetFailures() // the scan finds out what an earlier process has really saved
	}
	have, err := (&scanner{inBackground: inBackground, fromDisk: true}).scan(ctx, root)
	if err != nil {
		writes.Close()
		return nil, err
	}
	return newTargetCopy(root, have, len(have.Entries) == 1, writes), nil
}

// newTargetCopy returns the targetCopy of a folder that have describes. The targetCopy closes writes.
func newTargetCopy(root string, have *folder.Manifest, synced bool, writes *linux.WriteWatch) *targetCopy {
	c := &targetCopy{root: root, have: have, dirty: map[string]bool{}, synced: synced, writes: writes}
	c.file.open = func(name string) (*os.File, error) {
		f, err := os.OpenFile(c.pathOf(name), os.O_WRONLY|unix.O_NOFOLLOW, 0)
		if err == nil {
			writes.Add(f)
		}
		return f, err
	}
	return c
}

func (c *targetCopy) close() {
	c.file.close()
	c.writes.Close()
}

func (c *targetCopy) pathOf(name string) string { return filepath.Join(c.root, name) }

func writeError(name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot write %q: %w", name, withoutPath(err))
}

func findEntry(m *folder.Manifest, name string) *folder.Entry {
	if i, found := m.Find(name); found {
		return &m.Entries[i]
	}
	return nil
}

// findReusable returns the entry on disk that can become e, or nil.
func (c *targetCopy) findReusable(want *folder.Manifest, e *folder.Entry) *folder.Entry {
	if e == nil {
		return nil
	}
	old := findEntry(c.have, e.Path)
	if old == nil || old.Kind != e.Kind || old.Target != e.Target || isUnreadable(old) {
		return nil
	}
	if e.Kind == folder.HardLink && !c.keepsInode(want, findEntry(want, e.Target)) {
		return nil
	}
	return old
}

// keepsInode reports whether reshape leaves the inode of an entry in place, so that the links to it stay valid.
func (c *targetCopy) keepsInode(want *folder.Manifest, e *folder.Entry) bool {
	old := c.findReusable(want, e)
	return old != nil && !c.base.replacesFile(old, e)
}

// extraSpaceFor returns the disk space that the folder needs in addition, to match a manifest.
func (c *targetCopy) extraSpaceFor(want *folder.Manifest) int64 {
	if c.base != nil { // each copied file is counted when it is made
		return want.DiskSize() - max(c.have.DiskSize(), c.base.manifest.DiskSize())
	}
	return want.DiskSize() - c.have.DiskSize()
}

// extraInodesFor is like extraSpaceFor, for inodes.
func (c *targetCopy) extraInodesFor(want *folder.Manifest) int64 {
	if c.base != nil && !c.base.mustCopy {
		return want.CountInodes() - max(c.have.CountInodes(), c.base.manifest.CountInodes())
	}
	return want.CountInodes() - c.have.CountInodes()
}

// markDirty marks an entry that is about to change. It makes the entry writable, which a user other than root needs.
func (c *targetCopy) markDirty(name string) error {
	if c.dirty[name] {
		return nil
	}
	c.dirty[name] = true
	old := findEntry(c.have, name)
	if old == nil || old.Kind != folder.Dir && old.Kind != folder.File || old.Mode&0o200 != 0 {
		return nil
	}
	return unix.Chmod(c.pathOf(name), old.Mode|0o200)
}

// reshape gives the folder the entries and sizes of a manifest, and returns the blocks that it lacks. Afterwards, entries
// and blocks have the same numbers in c.have as in want.
func (c *targetCopy) reshape(ctx context.Context, want *folder.Manifest) (missing folder.BlockSet, err error) {
	if isSameManifest(c.have, want) {
		return missing, nil
	}
	for _, old := range slices.Backward(c.have.Entries) {
		if c.findReusable(want, findEntry(want, old.Path)) != nil {
			continue
		}
		if err := cmp.Or(ctx.Err(), c.markDirty(path.Dir(old.Path)), os.Remove(c.pathOf(old.Path))); err != nil {
			return missing, writeError(old.Path, err)
		}
	}
	// Replacing a file changes what findReusable says about its hard links, which have just been removed.
	reusable := make([]*folder.Entry, len(want.Entries))
	for i := range want.Entries {
		reusable[i] = c.findReusable(want, &want.Entries[i])
	}
	next, number := &folder.Manifest{Entries: slices.Clone(want.Entries)}, 0
	for i := range want.Entries {
		e := &want.Entries[i]
		blocks, err := c.reshapeEntry(reusable[i], e)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return missing, writeError(e.Path, err)
		}
		next.Entries[i].Blocks = blocks
		for block := range blocks {
			if blocks[block] != e.Blocks[block] {
				missing.Add(number)
			}
			number++
		}
	}
	c.file.close()
	c.have = next
	return missing, nil
}

// reshapeEntry creates an entry, or changes old into it. It returns the hashes of what a file then contains.
func (c *targetCopy) reshapeEntry(old, e *folder.Entry) (_ []folder.Hash, err error) {
	if c.base.replacesFile(old, e) {
		if old, err = c.takeFromBase(old, e); err != nil {
			return nil, err
		}
	}
	if old == nil {
		c.dirty[e.Path] = true
		return make([]folder.Hash, len(e.Blocks)), cmp.Or(c.markDirty(path.Dir(e.Path)), c.createEntry(e))
	}
	sameContent := haveSameContent(old, e)
	if sameContent && haveSameAttributes(old, e) {
		return old.Blocks, nil
	}
	if err := c.markDirty(e.Path); err != nil || sameContent {
		return old.Blocks, err
	}
	f, err := c.file.get(e.Path)
	if err == nil && old.Size != e.Size {
		err = f.Truncate(e.Size)
	}
	blocks := make([]folder.Hash, len(e.Blocks))
	for block := range copy(blocks, old.Blocks) {
		switch {
		case err != nil || blocks[block].IsHole():
		case e.Blocks[block].IsHole():
			blocks[block], err = folder.Hash{}, punchHole(f, int64(block)*folder.BlockSize, e.BlockLen(block))
		case old.BlockLen(block) != e.BlockLen(block):
			blocks[block] = unknownHash
		}
	}
	return blocks, err
}

// isSameManifest is much faster than comparing checksums.
func isSameManifest(a, b *folder.Manifest) bool {
	return slices.EqualFunc(a.Entries, b.Entries, func(x, y folder.Entry) bool {
		return x.Path == y.Path && x.Kind == y.Kind && x.Target == y.Target && isSameFile(&x, &y)
	})
}

func haveSameContent(a, b *folder.Entry) bool {
	return a.Size == b.Size && slices.Equal(a.Blocks, b.Blocks)
}

func haveSameAttributes(a, b *folder.Entry) bool {
	return a.Mode == b.Mode && a.UID == b.UID && a.GID == b.GID && a.ModTime == b.ModTime &&
		slices.EqualFunc(a.Xattrs, b.Xattrs, func(x, y folder.Xattr) bool { return x.Name == y.Name && bytes.Equal(x.Value, y.Value) })
}

func (c *targetCopy) createEntry(e *folder.Entry) error {
	full := c.pathOf(e.Path)
	switch e.Kind {
	case folder.Dir:
		if err := os.Mkdir(full, privateMode); err != nil {
			return err
		}
		return os.Chmod(full, privateMode) // a default ACL may have taken bits away
	case folder.Symlink:
		return os.Symlink(e.Target, full)
	case folder.HardLink:
		return os.Link(c.pathOf(e.Target), full)
	case folder.Pipe, folder.CharDevice, folder.BlockDevice:
		return createSpecial(full, e)
	}
	f, err := os.OpenFile(full, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return cmp.Or(f.Chmod(0o600), f.Truncate(e.Size), f.Close())
}

func punchHole(f *os.File, offset int64, length int) error {
	err := unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, offset, int64(length))
	if errors.Is(err, unix.EOPNOTSUPP) {
		_, err = f.WriteAt(make([]byte, length), offset)
	}
	return err
}

// writeBlock writes a block that reshape has returned. hash is the hash of data.
func (c *targetCopy) writeBlock(b folder.Block, data []byte, hash folder.Hash, space *spaceGuard) error {
	e := &c.have.Entries[b.Entry]
	held := &e.Blocks[b.Offset/folder.BlockSize]
	if *held == hash {
		return nil
	}
	if held.IsHole() {
		if err := space.take(int64(len(data))); err != nil {
			return err
		}
	}
	f, err := c.file.get(e.Path)
	if err == nil {
		_, err = f.WriteAt(data, b.Offset)
	}
	if err != nil {
		return writeError(e.Path, err)
	}
	*held, c.unflushed = hash, c.unflushed+len(data)
	// Saving in the background shortens the sync, and keeps unsaved data from delaying the syncs of other programs.
	if c.unflushed >= writebackBytes || b.Offset+int64(b.Len) == e.Size && e.Size >= writebackBytes/8 {
		_ = unix.SyncFileRange(int(f.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WRITE) // the sync reports any error
		c.unflushed = 0
	}
	return nil
}

// errSync marks a failed sync. Linux may then keep data in memory that it will never save.
var errSync = errors.New("cannot sync the copy")

// setAttributesAndSync sets the attributes of the entries that have changed, each before its parent's, and syncs them.
func (c *targetCopy) setAttributesAndSync(syncData func(writes *linux.WriteWatch, paths []string) error) error {
	c.file.close()
	paths, syncAll := []string{}, !c.synced
	for i := range slices.Backward(c.have.Entries) {
		e := &c.have.Entries[i]
		if !c.dirty[e.Path] || e.Kind == folder.HardLink {
			continue
		}
		if err := setAttributes(c.pathOf(e.Path), e); err != nil {
			return writeError(e.Path, err)
		}
		// Other entries cannot be opened, and syncing their folder need not save their owners.
		syncAll = syncAll || e.Kind != folder.Dir && e.Kind != folder.File
		paths = append(paths, e.Path)
	}
	if syncAll || len(paths) > maxSeparateSyncs {
		paths = nil
	}
	if err := syncData(c.writes, paths); err != nil {
		return fmt.Errorf("%w: %w", errSync, err)
	}
	c.dirty, c.synced = map[string]bool{}, true
	return nil
}

// syncEntries writes files and folders below the watched folder to disk. If paths is nil, it writes everything.
func syncEntries(writes *linux.WriteWatch, paths []string) error {
	if paths == nil {
		return writes.SyncFileSystem()
	}
	if err := writes.SyncFiles(); err != nil {
		return err
	}
	for _, name := range paths {
		f, err := os.Open(filepath.Join(writes.Dir(), name))
		if err == nil {
			err = cmp.Or(f.Sync(), f.Close())
		}
		if err != nil {
			return writeError(name, err)
		}
	}
	return nil
}

// verify checks that the folder matches a manifest. It reads everything from the disk again except the contents, whose
// hashes are those of the bytes that were written.
func (c *targetCopy) verify(ctx context.Context, want *folder.Manifest) error {
	return compareWithDisk(ctx, &scanner{written: c.have, trustsWritten: c.base != nil}, c.root, want)
}

var errCopyDiffers = errors.New("the copy differs from the source")

// compareWithDisk returns an error unless a scan of a folder gives a manifest.
func compareWithDisk(ctx context.Context, s *scanner, root string, want *folder.Manifest) error {
	s.entries = make([]folder.Entry, 0, len(want.Entries))
	got, err := s.scan(ctx, root)
	if err != nil || isSameManifest(got, want) {
		return err
	}
	d := folder.Diff(want, got)
	if paths := slices.Concat(d.Added, d.Changed, d.Removed); len(paths) > 0 {
		return fmt.Errorf("%w in %q", errCopyDiffers, paths[0])
	}
	return fmt.Errorf("%w in its times; the file system may not be able to store them", errCopyDiffers)
}
