package store

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// spaceError says that a folder does not fit.
type spaceError struct {
	id           plan.Folder
	needed, free Space
}

func (e *spaceError) lacksBytes() bool { return e.needed.Bytes > e.free.Bytes }

func (e *spaceError) Error() string {
	if !e.lacksBytes() {
		return fmt.Sprintf("%s need %d inodes, but the store may use only %d, because it leaves %d %% of the disk's inodes free",
			describeFolder(e.id), e.needed.Inodes, max(e.free.Inodes, 0), reservePercent)
	}
	return fmt.Sprintf("%s need %s, but the store has room for only %s, because it leaves %d %% of the disk and at least %s free",
		describeFolder(e.id), textutil.Bytes(e.needed.Bytes), textutil.Bytes(max(e.free.Bytes, 0)), reservePercent, textutil.Bytes(reserveBytes))
}

func (e *spaceError) Unwrap() error { return ErrNoSpace }

// isNoSpace reports whether an error of this store means that a folder does not fit, or that the disk is full.
func isNoSpace(err error) bool { return errors.Is(err, ErrNoSpace) || folder.IsNoSpace(err) }

// spaceNeeded returns the space that a folder needs in addition to its partial folder. If space is short, it leaves out the
// files that the folder can share with others, and then dependsOnLinks is true.
func (s *Store) spaceNeeded(ctx context.Context, id plan.Folder, m manifest) (needed Space, dependsOnLinks bool) {
	needed = s.measureUnwritten(ctx, id, m.Manifest)
	balance, _, err := s.spaceBalance(ignoreNoClaim)
	if err != nil || balance.covers(needed) || !s.mayShareFiles(m.Manifest) {
		return needed, false
	}
	shared := s.measureShareableFiles(m.Manifest, s.relatedFolders(id.Tree), nil)
	return needed.minus(shared).atLeast(Space{}), shared != Space{}
}

// measureUnwritten returns the space of a folder, less what its partial folder has.
func (s *Store) measureUnwritten(ctx context.Context, id plan.Folder, m *folder.Manifest) Space {
	written := make(linkCounts).measureFreed(ctx, s.dir.path(partialDir, id))
	return Space{m.DiskSize(), m.CountInodes()}.minus(written).atLeast(Space{})
}

// linkCounts has, for each inode with several names, how many of those names have been seen.
type linkCounts map[uint64]uint64

// measureFreed returns the space that deleting a folder would free, after the folders that were measured before. A file
// counts when its last name is seen.
func (seen linkCounts) measureFreed(ctx context.Context, dir string) (freed Space) {
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error { // what cannot be read does not count
		var stat unix.Stat_t
		if err != nil || unix.Lstat(path, &stat) != nil {
			return ctx.Err()
		}
		if stat.Nlink > 1 && !entry.IsDir() {
			seen[stat.Ino]++
			if seen[stat.Ino] < uint64(stat.Nlink) {
				return ctx.Err()
			}
		}
		freed = freed.plus(Space{stat.Blocks * 512, 1})
		return ctx.Err()
	})
	return freed
}

// spaceBalance returns the free space less the reserve and the claims of builds. It may be negative. The function ignore
// selects claims that do not count; it is called under s.mu.
func (s *Store) spaceBalance(ignore func(*folderState) bool) (Space, Disk, error) {
	var claimed Space
	s.mu.Lock()
	for _, f := range s.folders {
		if !ignore(f) {
			claimed = claimed.plus(f.claim)
		}
	}
	s.mu.Unlock()
	disk, err := s.config.MeasureDisk()
	return disk.aboveReserve().minus(claimed), disk, err
}

func ignoreNoClaim(*folderState) bool { return false }

// availableSpace returns the bytes that the store may still use.
func (s *Store) availableSpace() (int64, error) {
	balance, _, err := s.spaceBalance(ignoreNoClaim)
	return balance.usableBytes(), err
}

// availableInodes returns the inodes that the store may still use.
func (s *Store) availableInodes() (int64, error) {
	balance, _, err := s.spaceBalance(ignoreNoClaim)
	return max(balance.Inodes, 0), err
}

// findRoom looks for folders to delete: obsolete folders until the disk has its headroom, and prefetched folders until the
// balance covers what is needed. A folder that is itself only prefetched displaces no other prefetch. Any other folder may
// also use what prefetches have claimed; they stop when they notice.
func (s *Store) findRoom(ctx context.Context, id plan.Folder, needed Space) ([]*folderState, error) {
	isPrefetch := len(s.selectFolders(func(f *folderState) bool { return f.id == id && f.isPrefetch() })) > 0
	balance, disk, err := s.spaceBalance(func(f *folderState) bool { return f.id == id || !isPrefetch && f.isPrefetch() })
	if err != nil {
		return nil, err
	}
	search := roomSearch{store: s, balance: balance}
	obsolete, prefetched := s.listDispensable(func(f *folderState) bool { return f.id == id })
	search.addVictims(ctx, obsolete, needed.plus(disk.headroom()))
	if !isPrefetch {
		search.addVictims(ctx, prefetched, needed)
	}
	if !search.balance.covers(needed) {
		return nil, &spaceError{id: id, needed: needed, free: search.balance}
	}
	return search.victims, nil
}

// listDispensable returns the folders that the store may delete to make room, in the order in which they should go. The
// function except is called under s.mu.
func (s *Store) listDispensable(except func(*folderState) bool) (obsolete, prefetched []*folderState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	obsolete = s.listFolders(func(f *folderState) bool { return f.isObsolete() && !except(f) })
	slices.SortStableFunc(obsolete, func(a, b *folderState) int { return a.unwantedSince.Compare(b.unwantedSince) })
	prefetched = slices.DeleteFunc(slices.Clone(s.wanted), func(f *folderState) bool { return !f.isPrefetch() || !f.isOnDisk() || except(f) })
	slices.Reverse(prefetched)
	return obsolete, prefetched
}

// roomSearch computes the balance that a store would have after deleting its victims.
type roomSearch struct {
	store   *Store
	balance Space
	victims []*folderState
	// isUsed and links are nil until the first folder is measured.
	isUsed func(*folderState) bool
	links  linkCounts
}

// addVictims adds the candidates that no process uses, until the balance covers the goal.
func (r *roomSearch) addVictims(ctx context.Context, candidates []*folderState, goal Space) {
	for _, f := range candidates {
		if r.balance.covers(goal) {
			return
		}
		if r.isUsed == nil {
			r.isUsed, r.links = r.store.listUsers(ctx), make(linkCounts)
		}
		if r.isUsed(f) {
			continue
		}
		r.victims = append(r.victims, f)
		for _, path := range []string{r.store.currentPath(f), r.store.dir.path(partialDir, f.id)} {
			r.balance = r.balance.plus(r.links.measureFreed(ctx, path))
		}
	}
}

// previewSpace returns the error that claimSpace would return.
func (s *Store) previewSpace(ctx context.Context, id plan.Folder, needed Space) error {
	_, err := s.findRoom(ctx, id, needed)
	return err
}

// claimSpace sets the claim of a folder that the caller holds. It deletes obsolete and prefetched folders if that makes enough room.
func (s *Store) claimSpace(ctx context.Context, f *folderState, needed Space) error {
	if err := s.spaceGate.enter(ctx); err != nil {
		return err
	}
	defer s.spaceGate.leave()
	victims, err := s.findRoom(ctx, f.id, needed)
	if err != nil {
		return err
	}
	for _, victim := range victims {
		s.deleteVictim(ctx, victim)
	}
	if len(victims) > 0 {
		// A victim may have got a user in the meantime.
		balance, _, err := s.spaceBalance(func(other *folderState) bool { return other == f || other.isPrefetch() })
		if err != nil {
			return err
		}
		if !balance.covers(needed) {
			return &spaceError{id: f.id, needed: needed, free: balance}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	f.claim = needed
	return nil
}

// deleteVictim stops the fetch of an obsolete or prefetched folder, and deletes the folder.
func (s *Store) deleteVictim(ctx context.Context, f *folderState) {
	s.mu.Lock()
	if f.isPrefetch() {
		f.fetch.notBefore = time.Now().Add(maxBackoff)
	}
	f.fetch.interrupt()
	s.mu.Unlock()
	s.awaitState(ctx, maxBackoff, func() bool { return f.fetch.cancel == nil })
	s.deleteFolder(ctx, f, func(f *folderState) bool { return f.isPrefetch() || f.isObsolete() })
}

// deleteIfRefused deletes a partial folder if err says that it does not fit. The caller must have released the folder.
func (s *Store) deleteIfRefused(f *folderState, err error) {
	if isNoSpace(err) {
		s.deleteFolder(s.running, f, func(f *folderState) bool { return f.partial && !f.complete })
	}
}
