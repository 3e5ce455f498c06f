package store

import (
	"context"
	"os"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/folder"
)

// This file decides when the folders of a tree share their unchanged files by hard links.

// minSharingBytes is the size on disk below which a shipped folder is always copied. Links would save little, and such a
// folder is often the configuration of a container. Cron, for one, refuses a file that has several names.
const minSharingBytes = 256 << 10

// mayShareFiles reports whether a folder may have links to the files of other folders. A write through a link would change
// all revisions that have the file, so no child may be able to write to it. A container never writes to its image.
func (s *Store) mayShareFiles(m *folder.Manifest) bool {
	return m.IsImage() || m.DiskSize() >= minSharingBytes && s.config.CanProtectFiles()
}

// canProtectFiles reports whether this node can keep its children from writing to shipped files. The children of a node
// that is not root own the files. Children that run as root are stopped only by a read-only mount, which needs CAP_SYS_ADMIN.
func canProtectFiles() bool {
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	return os.Geteuid() == 0 && err == nil && sets[0].Effective&(1<<unix.CAP_SYS_ADMIN) != 0
}

// measureShareableFiles estimates the space of the files that a folder can share with those of the stored folders that are
// complete, and with the folders that will be uploaded before it.
func (s *Store) measureShareableFiles(m *folder.Manifest, stored []*folderState, earlier []*folder.Manifest) (shared Space) {
	counted := make([]bool, len(m.Entries))
	count := func(old *folder.Manifest) {
		for entry := range m.ShareableFiles(old) {
			if !counted[entry] {
				counted[entry] = true
				shared = shared.plus(Space{m.Entries[entry].DiskSize(), 1})
			}
		}
	}
	for _, other := range stored {
		if old, err := s.loadManifest(other.id); err == nil && s.matchesNow(other, isComplete) {
			count(old.Manifest)
		}
	}
	for _, old := range earlier {
		count(old)
	}
	return shared
}

// linkFilesAndClaimRest makes all links of a build before anything is copied, and then claims the space for the other files.
// That is more than the build has claimed if a file could not be linked.
func (s *Store) linkFilesAndClaimRest(ctx context.Context, f *folderState, b *build) error {
	for _, other := range s.relatedFolders(f.id.Tree) {
		err := s.readRelated(other, func(source readableFolder) error {
			if !source.complete {
				return nil
			}
			return b.writer.LinkFrom(ctx, source.Reader)
		})
		if err != nil {
			return err
		}
	}
	needed, missing := b.writer.MissingDiskSize(), b.writer.MissingBytes()
	s.changeState(func() { b.missing, b.diskPerByte = missing, float64(needed)/float64(max(missing, 1)) })
	return s.claimSpace(ctx, f, Space{needed, b.writer.CountMissingInodes()})
}
