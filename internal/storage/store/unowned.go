package store

import (
	"os"

	"github.com/selfware/selfware/internal/storage/folder"
	imagelayout "github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/internal/wire/plan"
)

// unownedSuffix ends the name of an image that was written without its owners. A store that is not root keeps and serves
// such images. A start never finds them, even if the node is restarted as root and its store has not been opened yet.
const unownedSuffix = ".unowned"

// finalPath returns the name of a complete folder.
func (l layout) finalPath(f plan.Folder, unowned bool) string {
	if unowned {
		return l.path(filesDir, f) + unownedSuffix
	}
	return l.path(filesDir, f)
}

// currentPath returns the name that a folder has while it is complete. The caller does not hold s.mu.
func (s *Store) currentPath(f *folderState) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.dir.finalPath(f.id, f.unowned)
}

// checkOwnersOfImages runs when the store is opened. If the store can now set owners, the images without them count as
// damaged. They are rebuilt and not changed in place, because their former owner may still have their files open.
func (s *Store) checkOwnersOfImages() error {
	for _, f := range s.folders {
		if f.complete && !f.unowned && s.hasLostOwners(f.id) {
			if err := s.renameToUnowned(f.id); err != nil {
				return err
			}
			f.unowned = true
		}
		if !f.unowned {
			continue
		}
		// After an error the rebuild asks again, and reports the error.
		if can, err := s.config.CanSetOwners(string(s.dir)); can || err != nil {
			f.damaged, f.damage = true, "the image was stored without the owners of its files"
		}
	}
	return nil
}

// renameToUnowned adds unownedSuffix to the name of a folder. An older copy with that name becomes a leftover.
func (s *Store) renameToUnowned(id plan.Folder) error {
	unowned := s.dir.finalPath(id, true)
	if err := ignoreMissing(os.Rename(unowned, s.dir.leftoverPath(id))); err != nil {
		return err
	}
	return os.Rename(s.dir.path(filesDir, id), unowned)
}

// hasLostOwners reports whether the folder at FilesPath is an image that no longer has its owners, for example because
// somebody has run chown -R on the store.
func (s *Store) hasLostOwners(id plan.Folder) bool {
	info, err := os.Lstat(s.dir.path(filesDir, id))
	if err != nil || info.Mode().Perm() != imagelayout.FolderMode || folder.HasContainerOwner(info) {
		return false
	}
	m, err := s.loadManifest(id)
	return err != nil || m.IsImage()
}
