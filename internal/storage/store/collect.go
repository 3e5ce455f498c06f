package store

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
)

// KeepTime is how long a folder must be missing from the plans before a store deletes it. The store does so when the next
// plan arrives, so the leader must repeat its plan from time to time while a report has folders that the plan lacks.
const KeepTime = time.Hour

const (
	// A build that nobody uses keeps its manifest in memory and its claim on the disk. It is closed after buildIdleTime,
	// or when there are more than maxIdleBuilds. Opening it again costs hashing the partial folder.
	buildIdleTime = 2 * time.Minute
	maxIdleBuilds = 4
	// usersTimeout limits a call of Node.FoldersInUse.
	usersTimeout = 10 * time.Second
)

// runCollector deletes garbage. It wakes by itself only while there are partial folders.
func (s *Store) runCollector() {
	for s.running.Err() == nil {
		s.mu.Lock()
		planArrived := s.planArrived
		s.planArrived = false
		s.mu.Unlock()
		s.closeIdleBuilds()
		for _, f := range s.selectFolders(isAbandoned) {
			s.config.InBackground(func() { s.deleteFolder(s.running, f, isAbandoned) })
		}
		if planArrived {
			s.config.InBackground(s.collectGarbage)
		}
		var pause time.Duration
		if len(s.selectFolders(func(f *folderState) bool { return f.build != nil || f.partial && !f.unwantedSince.IsZero() })) > 0 {
			pause = buildIdleTime / 2
		}
		wait.SleepUntilWoken(s.running, s.wakeCollector, pause)
	}
}

func isComplete(f *folderState) bool { return f.complete }

func isExpired(f *folderState) bool {
	return f.wanted == nil && !f.unwantedSince.IsZero() && time.Since(f.unwantedSince) >= KeepTime
}

// isAbandoned selects the partial folders that have expired. They are deleted without waiting for a plan.
func isAbandoned(f *folderState) bool { return f.partial && !f.complete && isExpired(f) }

func (s *Store) closeIdleBuilds() {
	s.mu.Lock()
	defer s.mu.Unlock()
	idle := s.listFolders(func(f *folderState) bool { return f.build != nil && f.holds == 0 })
	slices.SortStableFunc(idle, func(a, b *folderState) int { return b.build.idleSince.Compare(a.build.idleSince) })
	for i, f := range idle {
		if i >= maxIdleBuilds || time.Since(f.build.idleSince) >= buildIdleTime {
			_ = f.build.writer.Close() // The next build verifies what this one wrote.
			f.build, f.claim = nil, Space{}
		}
	}
}

// collectGarbage runs after a plan has arrived.
func (s *Store) collectGarbage() {
	for _, f := range s.selectFolders(isComplete) {
		if s.hasVanished(f) {
			s.inGateIfFree(f, isComplete, func() { s.noticeVanished(f) })
		}
	}
	for _, f := range s.selectFolders(isExpired) {
		s.deleteFolder(s.running, f, isExpired)
	}
	hasLeftovers := func(f *folderState) bool { return f.leftovers }
	for _, f := range s.selectFolders(hasLeftovers) {
		s.inGateIfFree(f, hasLeftovers, func() {
			if !s.listUsers(s.running)(f) {
				s.logDeleteError(f, s.removeLeftovers(f))
			}
		})
	}
}

// inGateIfFree holds a folder and runs work in its gate, if the folder matches and the gate is free.
func (s *Store) inGateIfFree(f *folderState, match func(*folderState) bool, work func()) {
	if !s.holdIf(f, match) {
		return
	}
	defer s.releaseFolder(f)
	if f.gate.tryEnter() {
		defer f.gate.leave()
		work()
	}
}

// listUsers asks the node which folders its processes use. If the node does not answer, every folder counts as used.
func (s *Store) listUsers(ctx context.Context) (isUsed func(*folderState) bool) {
	ctx, cancel := context.WithTimeout(ctx, usersTimeout)
	defer cancel()
	paths, err := s.config.Node.FoldersInUse(ctx)
	if err != nil {
		s.log.Debug("cannot list the folders in use", "error", err)
	}
	return func(f *folderState) bool {
		// The end of the path suffices, and does not depend on how the node spells the store's folder.
		suffix := FilesPath("/", f.id.Tree, f.id.Digest)
		return err != nil || slices.ContainsFunc(paths, func(path string) bool { return strings.HasSuffix(path, suffix) })
	}
}

// deleteFolder deletes all that the store has of a folder, if it is garbage and neither a process nor a request uses it.
// The function isGarbage is called under s.mu.
func (s *Store) deleteFolder(ctx context.Context, f *folderState, isGarbage func(*folderState) bool) {
	s.inGateIfFree(f, isGarbage, func() {
		mayHaveUsers := s.matchesNow(f, func(f *folderState) bool { return f.complete || f.leftovers })
		if mayHaveUsers && s.listUsers(ctx)(f) {
			return
		}
		// This decision is made under the same lock as a plan, so a report never has a folder that is about to go.
		mayGo := func(f *folderState) bool { return f.holds == 1 && isGarbage(f) }
		s.changeState(func() { f.removing = mayGo(f) })
		if !f.removing {
			return
		}
		defer s.changeState(func() { f.removing = false })
		gone, err := s.moveAway(f, func() bool { return !s.listUsers(ctx)(f) && s.matchesNow(f, mayGo) })
		if gone {
			err = s.removeFromDisk(f)
		}
		s.logDeleteError(f, err)
	})
}

// moveAway takes the final name from a complete folder. It then calls confirm, which sees any start that found the
// folder just before. If confirm returns false, the folder gets its name back.
func (s *Store) moveAway(f *folderState, confirm func() bool) (gone bool, err error) {
	final, aside := s.currentPath(f), s.dir.leftoverPath(f.id)
	if err := os.Rename(final, aside); err != nil {
		return ignoreMissing(err) == nil, ignoreMissing(err)
	}
	// Without the sync, a power cut could bring back the final name with half of the files.
	err = linux.SyncDir(filepath.Dir(final))
	if err == nil && confirm() {
		return true, nil
	}
	backErr := os.Rename(aside, final)
	if backErr == nil {
		backErr = linux.SyncDir(filepath.Dir(final))
	}
	if backErr != nil {
		s.changeState(func() { f.leftovers, f.damaged, f.damage = true, true, describeDamage(backErr) })
	}
	return false, errors.Join(err, backErr)
}

// removeFromDisk deletes a folder that does not have its final name. The manifest goes last.
func (s *Store) removeFromDisk(f *folderState) error {
	var b *build
	s.changeState(func() { b, f.complete, f.damaged, f.partial, f.leftovers = f.build, false, false, true, true })
	if b != nil {
		s.closeBuild(f, b)
	}
	manifestPath := s.dir.path(manifestsDir, f.id)
	err := s.removeLeftovers(f)
	for _, path := range []string{s.dir.path(partialDir, f.id), s.dir.path(damagedDir, f.id), manifestPath + linux.UnfinishedSuffix, manifestPath} {
		if err == nil {
			err = folder.RemoveAll(path)
		}
	}
	if err != nil {
		return err
	}
	s.log.Info("deleted shipped files", "tree", f.id.Tree, "digest", f.id.Digest)
	s.changeState(func() {
		f.partial = false
		s.removeTreeDirs(f)
	})
	return nil
}

// removeLeftovers deletes the copies beside a folder. The caller is in the folder's gate.
func (s *Store) removeLeftovers(f *folderState) error {
	parent, name := filepath.Split(s.dir.path(filesDir, f.id))
	entries, err := os.ReadDir(parent)
	if ignoreMissing(err) != nil {
		return err
	}
	keepsUnowned := s.matchesNow(f, func(f *folderState) bool { return f.complete && f.unowned })
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), name+".") || keepsUnowned && entry.Name() == name+unownedSuffix {
			continue
		}
		if err := folder.RemoveAll(filepath.Join(parent, entry.Name())); err != nil {
			return err
		}
	}
	s.changeState(func() { f.leftovers = false })
	return nil
}

func (s *Store) logDeleteError(f *folderState, err error) {
	if err != nil {
		s.log.Warn("cannot delete shipped files", "tree", f.id.Tree, "digest", f.id.Digest, "error", err)
	}
}
