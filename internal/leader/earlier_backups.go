package leader

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/wire/storereport"
	"github.com/selfware/selfware/tree"
)

// This file searches the repositories of new volumes for snapshots of earlier volumes with the same names, as after the loss
// of a whole cluster. Nothing waits for a search. Its result is not replicated, so a new leader searches again.

const (
	// maxSearches limits the memory that the processes of restic take.
	maxSearches   = 4
	searchTimeout = time.Minute
	// A search that has failed or found something is repeated, with a delay that doubles between these two.
	minSearchDelay = 5 * time.Second
	maxSearchDelay = 15 * time.Minute
)

type backupSearches struct {
	slots chan struct{}
	mu    sync.Mutex
	bySet map[string]*backupSearch
	// waiting has the listings that have not begun yet.
	waiting map[listingKey]*sharedListing
}

// listingKey is the same for the instances of a pool.
type listingKey struct {
	tree     string
	settings *tree.Backup
}

// sharedListing is one run of restic for all searches that have asked before it began.
type sharedListing struct {
	// done is closed when backups and err are set.
	done    chan struct{}
	backups [][]restic.Snapshot
	err     error
}

// backupSearch is the search for the new volumes of one set.
type backupSearch struct {
	set     fsm.BackupSet
	volumes []fsm.Volume
	// A change of secrets or repositoryID may give access to snapshots that the search could not see before.
	secrets      []fsm.Sealed
	repositoryID string
	cancel       context.CancelFunc
	result       atomic.Pointer[storereport.EarlierBackup] // nil if the repository has no such snapshot
}

// EarlierBackups returns the results of the searches by the paths of their sets, except for those that have ended without
// finding a snapshot. It does not block, and returns nil on a node that does not lead.
func (c *Coordinator) EarlierBackups() map[string]storereport.EarlierBackup {
	t := c.current.Load()
	if t == nil {
		return nil
	}
	t.searches.mu.Lock()
	defer t.searches.mu.Unlock()
	results := make(map[string]storereport.EarlierBackup)
	for path, search := range t.searches.bySet {
		if result := search.result.Load(); result != nil {
			results[path] = *result
		}
	}
	return results
}

// updateSearches starts and cancels searches. The caller holds term.refreshing.
func (t *term) updateSearches(s *volumeState) {
	t.searches.mu.Lock()
	defer t.searches.mu.Unlock()
	next := make(map[string]*backupSearch)
	for _, set := range s.backups.sets {
		if wanted := planSearch(s, set); wanted != nil {
			next[set.Path] = t.keepOrStartSearch(t.searches.bySet[set.Path], wanted)
		}
	}
	for path, search := range t.searches.bySet {
		if next[path] != search {
			search.cancel()
		}
	}
	t.searches.bySet = next
}

// planSearch returns nil if a set has no repository or no new volume.
func planSearch(s *volumeState, set fsm.BackupSet) *backupSearch {
	search := &backupSearch{set: set, secrets: s.backups.secrets}
	for _, name := range set.Volumes {
		if volume := s.find(name); volumestatus.IsNew(volume, time.Now()) {
			search.volumes = append(search.volumes, volume)
		}
	}
	if set.Settings.To == "" || len(search.volumes) == 0 {
		return nil
	}
	if i := slices.IndexFunc(s.backups.jobs, func(job fsm.BackupJob) bool { return job.Path == set.Path }); i >= 0 {
		search.repositoryID = s.backups.jobs[i].Repository.ID
	}
	return search
}

// keepOrStartSearch returns current, which may be nil, if nothing has changed. Otherwise it starts wanted.
func (t *term) keepOrStartSearch(current, wanted *backupSearch) *backupSearch {
	wanted.result.Store(&storereport.EarlierBackup{Volume: wanted.volumes[0].Name})
	isSameVolume := func(a, b fsm.Volume) bool { return a.Name == b.Name && a.ID == b.ID }
	if current != nil && current.set.Settings.To == wanted.set.Settings.To && slices.EqualFunc(current.volumes, wanted.volumes, isSameVolume) {
		if current.set.Settings == wanted.set.Settings && current.repositoryID == wanted.repositoryID && isSameSlice(current.secrets, wanted.secrets) {
			return current
		}
		if known := current.result.Load(); known == nil || len(known.Candidates) > 0 {
			wanted.result.Store(known)
		}
	}
	ctx, cancel := context.WithCancel(t.ctx)
	wanted.cancel = cancel
	t.wg.Go(func() { t.repeatSearch(ctx, wanted) })
	return wanted
}

// repeatSearch searches until the repository has no earlier snapshot. A failure does not replace an answer.
func (t *term) repeatSearch(ctx context.Context, search *backupSearch) {
	for delay := minSearchDelay; ; delay = min(2*delay, maxSearchDelay) {
		found, err := t.findEarlierBackup(ctx, search)
		if err == nil {
			search.result.Store(found)
		} else if known := search.result.Load(); known != nil && len(known.Candidates) == 0 {
			search.result.Store(&storereport.EarlierBackup{Volume: known.Volume, Fault: err.Error()})
		}
		if search.result.Load() == nil || !wait.Sleep(ctx, delay) {
			return
		}
	}
}

// findEarlierBackup returns the snapshots of earlier volumes for the first new volume that has any, or nil.
func (t *term) findEarlierBackup(ctx context.Context, search *backupSearch) (*storereport.EarlierBackup, error) {
	listing := t.joinListing(search.volumes[0].Name, search.set.Settings)
	select {
	case <-listing.done:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	for _, volume := range search.volumes {
		snapshots := slices.DeleteFunc(slices.Concat(listing.backups...), func(s restic.Snapshot) bool { return s.Volume != volume.Name })
		if candidates := listCandidates(snapshots, t.c.FindOtherVolumes(volume.Name, snapshots)); len(candidates) > 0 {
			return &storereport.EarlierBackup{Volume: volume.Name, Candidates: candidates}, nil
		}
	}
	return nil, listing.err
}

// joinListing returns a listing of the backups of a volume's tree that begins after this call.
func (t *term) joinListing(volume string, settings *tree.Backup) *sharedListing {
	t.searches.mu.Lock()
	defer t.searches.mu.Unlock()
	key := listingKey{tree.TreeName(volume), settings}
	if t.searches.waiting[key] == nil {
		listing := &sharedListing{done: make(chan struct{})}
		t.searches.waiting[key] = listing
		t.wg.Go(func() {
			defer close(listing.done)
			listing.backups, listing.err = t.runListing(key, volume)
		})
	}
	return t.searches.waiting[key]
}

func (t *term) runListing(key listingKey, volume string) ([][]restic.Snapshot, error) {
	select {
	case t.searches.slots <- struct{}{}:
		defer func() { <-t.searches.slots }()
	case <-t.ctx.Done():
		return nil, t.ctx.Err()
	}
	t.searches.mu.Lock()
	delete(t.searches.waiting, key)
	t.searches.mu.Unlock()
	ctx, cancel := context.WithTimeoutCause(t.ctx, searchTimeout, errors.New("the repository has not answered in time"))
	defer cancel()
	repository, nodes := t.c.findRepositoryReaders(key.settings)
	repository.MayBeMissing = true
	return t.c.listSnapshotsOn(ctx, nodes, volume, repository)
}

// listCandidates returns the last snapshot of each earlier volume, in the order of their first snapshots.
func listCandidates(oldestFirst []restic.Snapshot, others map[string]OtherVolume) (candidates []storereport.Candidate) {
	var ids []string
	last := make(map[string]storereport.Candidate)
	for _, s := range oldestFirst {
		if other, isOther := others[s.Identity]; isOther && !other.IsLater && !other.IsGivenUp {
			if !slices.Contains(ids, other.ID) {
				ids = append(ids, other.ID)
			}
			last[other.ID] = storereport.Candidate{Name: s.Name(), At: s.At, Bytes: s.Bytes, Created: other.Created, VolumeID: other.ID}
		}
	}
	for _, id := range ids {
		candidates = append(candidates, last[id])
	}
	return candidates
}
