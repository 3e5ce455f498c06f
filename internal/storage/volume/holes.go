package volume

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// A manifest does not distinguish zeros from holes. But a database writes zeros to reserve blocks, and relies on them when
// the disk is full. So the target of a move writes the zeros of the files that have no holes on the source.

// findAllocatedFiles returns the positions in m.Entries of the files below dir that have blocks of zeros, but no holes.
func findAllocatedFiles(dir string, m *folder.Manifest) (positions folder.BlockSet) {
	for i := range m.Entries {
		if !slices.ContainsFunc(m.Entries[i].Blocks, folder.Hash.IsHole) {
			continue
		}
		var st unix.Stat_t
		if unix.Lstat(filepath.Join(dir, m.Entries[i].Path), &st) == nil && st.Blocks*512 >= max(st.Size, m.Entries[i].Size) {
			positions.Add(i)
		}
	}
	return positions
}

// listFilesAt returns the paths of the files at these positions in m.Entries.
func listFilesAt(m *folder.Manifest, positions folder.BlockSet) (paths []string) {
	for i := range positions.All() {
		if i < len(m.Entries) && m.Entries[i].Kind == folder.File {
			paths = append(paths, m.Entries[i].Path)
		}
	}
	return paths
}

// fillHoles writes zeros into the holes of some files.
func (c *targetCopy) fillHoles(ctx context.Context, paths []string, space *spaceGuard) error {
	zeros := make([]byte, folder.BlockSize)
	for _, name := range paths {
		if err := c.fillHolesOfFile(ctx, findEntry(c.have, name), zeros, space); err != nil {
			return writeError(name, err)
		}
	}
	return nil
}

func (c *targetCopy) fillHolesOfFile(ctx context.Context, e *folder.Entry, zeros []byte, space *spaceGuard) error {
	reader, err := os.Open(c.pathOf(e.Path))
	if err != nil {
		return err
	}
	defer reader.Close()
	nextHole := int64(-1)
	for block, hash := range e.Blocks {
		offset, length := int64(block)*folder.BlockSize, int64(e.BlockLen(block))
		if nextHole < offset {
			if nextHole, err = reader.Seek(offset, unix.SEEK_HOLE); err != nil {
				return err
			}
		}
		if !hash.IsHole() || nextHole >= offset+length {
			continue
		}
		if err := cmp.Or(ctx.Err(), space.take(length), c.markDirty(e.Path)); err != nil {
			return err
		}
		f, err := c.file.get(e.Path)
		if err == nil {
			_, err = f.WriteAt(zeros[:length], offset)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
