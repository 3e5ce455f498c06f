package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
)

// isDamage reports whether an error from reading a complete folder means that it has to be rebuilt.
func isDamage(err error) bool {
	_, changed := errors.AsType[*folder.ChangedError](err)
	return changed || errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.EIO) || errors.Is(err, unix.EACCES)
}

// markDamaged stops reporting a folder that the caller holds, which makes the store rebuild it. The folder stays where
// it is: children may run from it, and it may be the only copy of its other blocks. Nothing happens if the copy with
// this number has already been replaced.
func (s *Store) markDamaged(f *folderState, copyNumber int, cause error) {
	isNew := func(f *folderState) bool { return f.complete && !f.damaged && f.copyNumber == copyNumber }
	if !s.matchesNow(f, isNew) {
		return
	}
	reason := describeDamage(cause)
	s.log.Warn("shipped files are damaged and will be rebuilt", "tree", f.id.Tree, "digest", f.id.Digest, "error", reason)
	// A mark that is written too late only causes a needless rebuild after a restart.
	path, err := s.dir.makeParents(damagedDir, f.id)
	if err == nil {
		err = errors.Join(os.WriteFile(path, []byte(reason), 0o600), linux.SyncDir(filepath.Dir(path)))
	}
	if err != nil {
		s.log.Warn("cannot record that shipped files are damaged", "tree", f.id.Tree, "digest", f.id.Digest, "error", err)
	}
	s.changeState(func() {
		if isNew(f) {
			f.damaged, f.damage = true, reason
		}
	})
}

// describeDamage returns plan.Fetch.Damage for an error from reading a complete folder.
func describeDamage(cause error) string {
	if changed, is := errors.AsType[*folder.ChangedError](cause); is {
		return fmt.Sprintf("the file %q was changed or deleted", changed.Path)
	}
	return cause.Error()
}

// noticeVanished finds out whether somebody has deleted a complete folder. The caller is in the folder's gate.
func (s *Store) noticeVanished(f *folderState) {
	if s.matchesNow(f, isComplete) && s.hasVanished(f) {
		s.log.Warn("shipped files have disappeared", "path", s.currentPath(f))
		s.changeState(func() { f.complete, f.damaged, f.partial = false, false, true })
	}
}

func (s *Store) hasVanished(f *folderState) bool {
	_, err := os.Lstat(s.currentPath(f))
	return errors.Is(err, fs.ErrNotExist)
}

// putInPlace follows Writer.Finish, whose error is finishErr. If the build replaces a damaged folder, the two are
// exchanged. Processes that have the old copy open keep it until the folder has no users, and new ones get the new copy.
func (s *Store) putInPlace(f *folderState, b *build, finishErr error) error {
	final := s.dir.finalPath(f.id, b.unowned)
	changesName := s.matchesNow(f, func(f *folderState) bool { return f.complete && f.unowned != b.unowned })
	if finishErr != nil || b.final != final || changesName {
		s.mu.Lock()
		f.leftovers = true
		s.mu.Unlock()
	}
	if finishErr != nil {
		s.distrustFinal(f, b, finishErr)
		return finishErr
	}
	if b.final != final {
		if err := exchangeFolders(b.final, final, s.dir.leftoverPath(f.id)); err != nil {
			return err
		}
	}
	if changesName && b.unowned {
		// The damaged copy with owners would be preferred after a restart.
		if err := ignoreMissing(os.Rename(s.dir.path(filesDir, f.id), s.dir.leftoverPath(f.id))); err != nil {
			return err
		}
	}
	return ignoreMissing(os.Remove(s.dir.path(damagedDir, f.id)))
}

// distrustFinal handles a Finish that failed although the folder has its final name, for example because that name
// could not be synced. The folder counts as damaged, so that the next attempt replaces it.
func (s *Store) distrustFinal(f *folderState, b *build, cause error) {
	if _, err := os.Lstat(s.dir.finalPath(f.id, b.unowned)); err == nil {
		s.log.Warn("cannot finish shipped files", "tree", f.id.Tree, "digest", f.id.Digest, "error", cause)
		s.changeState(func() { f.complete, f.unowned, f.damaged, f.damage = true, b.unowned, true, describeDamage(cause) })
	}
}

// exchangeFolders gives fresh the name final. The folder that had this name gets the name of fresh, or spare if the file
// system cannot exchange names in one step.
func exchangeFolders(fresh, final, spare string) error {
	if unix.Renameat2(unix.AT_FDCWD, fresh, unix.AT_FDCWD, final, unix.RENAME_EXCHANGE) != nil {
		if err := ignoreMissing(os.Rename(final, spare)); err != nil {
			return err
		}
		if err := os.Rename(fresh, final); err != nil {
			return errors.Join(err, ignoreMissing(os.Rename(spare, final)))
		}
	}
	return linux.SyncDir(filepath.Dir(final))
}
