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

	"github.com/selfware/selfware/internal/shipping/folder"
	"github.com/selfware/selfware/internal/shipping/store/plan"
	"github.com/selfware/selfware/internal/textutil"
)

// A store leaves this much of its file system free, whichever is more.
const (
	reservePercent = 5
	reserveBytes   = 1 << 30
)

// Usable returns how many of the free bytes a store may use. It is negative if the reserve is not free.
func (d Disk) Usable() int64 { return d.Free - max(d.Size/100*reservePercent, reserveBytes) }

// spaceError says that a folder does not fit.
type spaceError struct {
	id           plan.Folder
	needed, free int64
}

func (e *spaceError) Error() string {
	return fmt.Sprintf("%s need %s, but the store has room for only %s, because it leaves %d %% of the disk and at least %s free",
		describeFolder(e.id), textutil.Bytes(e.needed), textutil.Bytes(e.free), reservePercent, textutil.Bytes(reserveBytes))
}

func (e *spaceError) Unwrap() error { return ErrNoSpace }

// isNoSpace reports whether an error of this store means that a folder does not fit, or that the disk is full.
func isNoSpace(err error) bool { return errors.Is(err, ErrNoSpace) || folder.IsNoSpace(err) }

func (l layout) measureDisk() (Disk, error) {
	var stat unix.Statfs_t
	if err := unix.Statfs(string(l), &stat); err != nil {
		return Disk{}, fmt.Errorf("cannot measure the free space of %s: %w", l, err)
	}
	return Disk{Size: int64(stat.Blocks) * int64(stat.Frsize), Free: int64(stat.Bavail) * int64(stat.Frsize)}, nil
}

// spaceNeeded returns the space that a folder needs in addition to its partial folder. If space is short, it leaves out the
// files that the folder can share with others, and then dependsOnLinks is true.
func (s *Store) spaceNeeded(ctx context.Context, id plan.Folder, m manifest) (needed int64, dependsOnLinks bool) {
	needed = max(0, m.DiskSize()-make(linkCounts).measureFreed(ctx, s.dir.path(partialDir, id)))
	available, err := s.availableSpace()
	if err != nil || needed <= available || !s.mayShareFiles(m.Manifest) {
		return needed, false
	}
	shared := s.measureShareableFiles(id.Tree, m.Manifest)
	return max(0, needed-shared), shared > 0
}

// linkCounts has, for each inode with several names, how many of those names have been seen.
type linkCounts map[uint64]uint64

// measureFreed returns the space that deleting a folder would free, after the folders that were measured before. A file
// counts when its last name is seen.
func (seen linkCounts) measureFreed(ctx context.Context, dir string) (bytes int64) {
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
		bytes += stat.Blocks * 512
		return ctx.Err()
	})
	return bytes
}

// spaceBalance returns the free space less the reserve and the claims of builds. It may be negative. The function ignore
// selects claims that do not count; it is called under s.mu.
func (s *Store) spaceBalance(ignore func(*folderState) bool) (int64, error) {
	var claimed int64
	s.mu.Lock()
	for _, f := range s.folders {
		if !ignore(f) {
			claimed += f.claim
		}
	}
	s.mu.Unlock()
	disk, err := s.config.MeasureDisk()
	if err != nil {
		return 0, err
	}
	return disk.Usable() - claimed, nil
}

// availableSpace returns the bytes that the store may still use.
func (s *Store) availableSpace() (int64, error) {
	balance, err := s.spaceBalance(func(*folderState) bool { return false })
	return max(balance, 0), err
}

// findRoom looks for prefetched folders to delete, if the balance is less than needed. A folder that is itself only
// prefetched displaces nothing. Any other folder may also use what prefetches have claimed; they stop when they notice.
func (s *Store) findRoom(ctx context.Context, id plan.Folder, needed int64) (victims []*folderState, err error) {
	isPrefetch := len(s.selectFolders(func(f *folderState) bool { return f.id == id && f.isPrefetch() })) > 0
	balance, err := s.spaceBalance(func(f *folderState) bool { return f.id == id || !isPrefetch && f.isPrefetch() })
	if err != nil || balance >= needed {
		return nil, err
	}
	var gain int64
	if !isPrefetch {
		victims, gain = s.chooseVictims(ctx, needed-balance)
	}
	if balance+gain < needed {
		return victims, &spaceError{id: id, needed: needed, free: max(balance+gain, 0)}
	}
	return victims, nil
}

// chooseVictims returns prefetched folders that no process uses, from the end of the plan, until they free shortage bytes.
func (s *Store) chooseVictims(ctx context.Context, shortage int64) (victims []*folderState, gain int64) {
	s.mu.Lock()
	candidates := slices.DeleteFunc(slices.Clone(s.wanted), func(f *folderState) bool { return !f.isPrefetch() || !f.isOnDisk() })
	s.mu.Unlock()
	if len(candidates) == 0 {
		return nil, 0
	}
	isUsed, links := s.listUsers(ctx), make(linkCounts)
	for _, f := range slices.Backward(candidates) {
		if gain < shortage && !isUsed(f) {
			victims = append(victims, f)
			gain += links.measureFreed(ctx, s.dir.path(filesDir, f.id)) + links.measureFreed(ctx, s.dir.path(partialDir, f.id))
		}
	}
	return victims, gain
}

// previewSpace returns the error that claimSpace would return.
func (s *Store) previewSpace(ctx context.Context, id plan.Folder, needed int64) error {
	_, err := s.findRoom(ctx, id, needed)
	return err
}

// claimSpace sets the claim of a folder that the caller holds. It deletes prefetched folders if that makes enough room.
func (s *Store) claimSpace(ctx context.Context, f *folderState, needed int64) error {
	if err := s.spaceGate.enter(ctx); err != nil {
		return err
	}
	defer s.spaceGate.leave()
	victims, err := s.findRoom(ctx, f.id, needed)
	if err != nil {
		return err
	}
	for _, victim := range victims {
		s.dropPrefetched(ctx, victim)
	}
	if len(victims) > 0 {
		// A victim may have got a user in the meantime.
		balance, err := s.spaceBalance(func(other *folderState) bool { return other == f || other.isPrefetch() })
		if err != nil {
			return err
		}
		if balance < needed {
			return &spaceError{id: f.id, needed: needed, free: max(balance, 0)}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	f.claim = needed
	return nil
}

// dropPrefetched stops the fetch of a prefetched folder, and deletes the folder.
func (s *Store) dropPrefetched(ctx context.Context, f *folderState) {
	s.mu.Lock()
	f.fetch.notBefore = time.Now().Add(maxBackoff)
	f.fetch.interrupt()
	s.mu.Unlock()
	s.awaitState(ctx, maxBackoff, func() bool { return f.fetch.cancel == nil })
	s.deleteFolder(ctx, f, (*folderState).isPrefetch)
}
