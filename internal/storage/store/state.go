package store

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
)

// folderState is what a store knows about a folder that it has, builds or wants. Store.mu guards the fields below gate.
type folderState struct {
	id plan.Folder
	// gate is taken by whoever creates, renames or deletes the folder on disk.
	gate gate

	// holds counts the requests and tasks that work on the folder. A folder that is held is not deleted.
	holds int
	// complete is set while the folder has its final name, and partial while there may be unfinished work on disk.
	complete, partial bool
	// unowned is set if the complete folder is an image without its owners; see unownedSuffix.
	unowned bool
	// damaged is set if the complete folder must be rebuilt. damage then says why, if that is known.
	damaged bool
	damage  string
	// copyNumber orders the store's complete folders by age, and changes when a damaged folder is replaced.
	copyNumber int
	// leftovers is set if there may be old copies beside the folder; see leftoverPath.
	leftovers bool
	// removing is set while the folder is being deleted. Only the holder of the gate changes it.
	removing bool

	// wanted is the folder's entry in the plan, or nil.
	wanted *plan.Wanted
	// unwantedSince is the time of the first plan without the folder, or of its last upload if that is later. It is zero
	// while the folder is wanted, and after a restart until a plan arrives.
	unwantedSince time.Time
	// pending is set from the beginning of an upload until a plan lists the folder.
	pending bool

	build *build
	// claim is the disk space that the build is still going to use.
	claim Space
	fetch fetchState
}

// isIntact reports whether the store may say that it has the folder.
func (f *folderState) isIntact() bool { return f.complete && !f.damaged && !f.removing }

func (f *folderState) isPrefetch() bool { return f.wanted != nil && f.wanted.Prefetch }

// isObsolete reports whether the folder only waits for KeepTime to pass.
func (f *folderState) isObsolete() bool { return !f.unwantedSince.IsZero() && !f.pending }

func (f *folderState) isOnDisk() bool { return f.complete || f.partial || f.leftovers }

// gate is a lock that may be held for long, and whose waiters can give up.
type gate chan struct{}

func newGate() gate { return make(gate, 1) }

func (g gate) enter(ctx context.Context) error {
	select {
	case g <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (g gate) tryEnter() bool {
	select {
	case g <- struct{}{}:
		return true
	default:
		return false
	}
}

func (g gate) leave() { <-g }

// stateOf returns the state of a folder, and creates it if necessary. The caller holds s.mu.
func (s *Store) stateOf(id plan.Folder) *folderState {
	f := s.folders[id]
	if f == nil {
		f = &folderState{id: id, gate: newGate()}
		s.folders[id] = f
	}
	return f
}

// holdFolder keeps a folder from being deleted until releaseFolder.
func (s *Store) holdFolder(id plan.Folder) *folderState {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.stateOf(id)
	f.holds++
	return f
}

func (s *Store) releaseFolder(f *folderState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f.holds--
	if f.holds > 0 {
		return
	}
	if f.build == nil {
		f.claim = Space{}
	} else {
		f.build.idleSince = time.Now()
	}
	if f.partial {
		wait.Wake(s.wakeCollector)
	}
	s.forgetIfUnused(f)
}

// forgetIfUnused drops the state of a folder of which nothing is left. The caller holds s.mu.
func (s *Store) forgetIfUnused(f *folderState) {
	if f.holds == 0 && f.wanted == nil && !f.isOnDisk() {
		delete(s.folders, f.id)
	}
}

// listFolders returns the folders that match, the newest first. The caller holds s.mu.
func (s *Store) listFolders(match func(*folderState) bool) []*folderState {
	all := slices.DeleteFunc(slices.Collect(maps.Values(s.folders)), func(f *folderState) bool { return !match(f) })
	slices.SortFunc(all, func(a, b *folderState) int {
		if a.copyNumber != b.copyNumber {
			return b.copyNumber - a.copyNumber
		}
		return a.id.Compare(b.id)
	})
	return all
}

// selectFolders is listFolders for callers that do not hold s.mu.
func (s *Store) selectFolders(match func(*folderState) bool) []*folderState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.listFolders(match)
}

// matchesNow calls match under s.mu.
func (s *Store) matchesNow(f *folderState, match func(*folderState) bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return match(f)
}

// holdIf holds a folder if it is still known and matches.
func (s *Store) holdIf(f *folderState, match func(*folderState) bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.folders[f.id] != f || !match(f) {
		return false
	}
	f.holds++
	return true
}

// changeState runs change under the lock, and wakes all that depends on the state of folders.
func (s *Store) changeState(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	s.announceChange()
	wait.Wake(s.wakeFetcher)
}

// loadFolders finds out what is on the disk.
func (s *Store) loadFolders() error {
	for _, area := range []string{filesDir, manifestsDir, partialDir, damagedDir} {
		entries, err := s.dir.listArea(area)
		if err != nil {
			return err
		}
		for _, e := range entries {
			f := s.stateOf(e.id)
			switch {
			case area == filesDir && e.suffix == unownedSuffix && !f.complete: // the name without a suffix is listed first
				f.complete, f.unowned = true, true
			case area == filesDir && e.suffix != "":
				f.leftovers = true
			case area == filesDir:
				f.complete = true
			case area == damagedDir && f.complete:
				reason, _ := os.ReadFile(s.dir.path(damagedDir, e.id)) // the mark counts even if it cannot be read
				f.damaged, f.damage = true, string(reason)
			case area == partialDir || !f.complete:
				f.partial = true
			}
		}
	}
	if err := s.checkOwnersOfImages(); err != nil {
		return err
	}
	return s.syncLoadedFolders()
}

// removeTreeDirs removes a tree's empty folders after f, its last folder, was deleted. The caller holds s.mu, so that
// no other folder of the tree can begin, and f's gate.
func (s *Store) removeTreeDirs(f *folderState) {
	for id := range s.folders {
		if id.Tree == f.id.Tree && id != f.id {
			return
		}
	}
	for _, area := range []string{filesDir, manifestsDir, partialDir, damagedDir} {
		_ = os.Remove(filepath.Dir(s.dir.path(area, f.id))) // It fails if there is something that is not ours.
	}
}

// syncLoadedFolders makes the names of complete folders durable. The previous process may have been killed between
// renaming a folder and syncing its parent.
func (s *Store) syncLoadedFolders() error {
	synced := make(map[string]bool)
	for id, f := range s.folders {
		if !f.complete || synced[id.Tree] {
			continue
		}
		synced[id.Tree] = true
		if err := linux.SyncDir(filepath.Dir(s.dir.path(filesDir, id))); err != nil {
			return err
		}
	}
	return nil
}
