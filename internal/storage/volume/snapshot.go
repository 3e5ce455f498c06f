package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file has the source's side of the last pass of a backup (P28).
//
// While all users of the volumes are frozen, the source lists the volumes, and clones or copies each file whose hashes it
// does not know: those that are not settled. It hashes and sends these copies after the thaw. So the pause depends on
// neither the network nor the target. The target has the other files from an earlier pass. If it asks for one of their
// blocks all the same, it gets what the file has then, and checks the hash.

const (
	// maxSnapshotAttempts is how often the volumes are frozen if a start or a stop of their users ends the freeze.
	maxSnapshotAttempts = 3
	// A rehearsal must take less than rehearsalPercent of max_pause, because freezing takes time too. None is needed if
	// the previous pass, which hashed the same files, took less than certainPercent.
	rehearsalPercent = 75
	certainPercent   = 25
)

// snapshot has all volumes of a backup as they were at one instant.
type snapshot struct {
	dir     string
	volumes map[string]*scanResult
	// copies are the files in dir. The Blocks of their entries are those of the manifests.
	copies []capturedFile
	// devices replace dir and copies for mirrored volumes (block_snapshot.go).
	devices []blockSnapshot
}

type capturedFile struct {
	path  string
	entry folder.Entry
}

// snapshotSlot holds the snapshot of a transfer, which all requests of its last pass share.
type snapshotSlot struct {
	// cancel ends the snapshot, and deletes it.
	cancel context.CancelFunc
	// taken is closed when snapshot or err is set.
	taken    chan struct{}
	snapshot *snapshot
	err      error
}

// readFromSnapshot completes result from the snapshot of a transfer. The first call takes the snapshot. A request that
// breaks off does not end it, so that a bad connection causes no further freezes.
func (m *Manager) readFromSnapshot(ctx context.Context, v plan.Volume, t plan.Transfer, result *scanResult) error {
	m.mu.Lock()
	slot := m.backups.snapshots[t.Generation]
	if _, isPlanned := m.findOutgoingLocked(t.Generation); slot == nil && isPlanned && m.backups.allowsSnapshots {
		slot = m.startSnapshotLocked(t)
	}
	m.mu.Unlock()
	if slot == nil {
		return errNotPlanned
	}
	select {
	case <-slot.taken:
	case <-ctx.Done():
		return ctx.Err()
	}
	if slot.err != nil {
		return slot.err
	}
	id := result.id
	*result = *slot.snapshot.volumes[v.Name]
	result.id = id
	return nil
}

// endSnapshot ends the snapshot of a transfer, if it has one. A target that has begun again with an early pass needs a new
// one, because that pass replaces files of which the snapshot has no copy.
func (m *Manager) endSnapshot(generation uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if slot := m.backups.snapshots[generation]; slot != nil {
		slot.cancel()
		delete(m.backups.snapshots, generation)
	}
}

// allowSnapshots is called when Run begins and ends. It then ends the snapshots that are left.
func (m *Manager) allowSnapshots(allowed bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.backups.allowsSnapshots = allowed
	for _, slot := range m.backups.snapshots {
		slot.cancel()
	}
}

func (m *Manager) startSnapshotLocked(t plan.Transfer) *snapshotSlot {
	ctx, cancel := context.WithCancel(context.Background())
	slot := &snapshotSlot{cancel: cancel, taken: make(chan struct{})}
	m.backups.snapshots[t.Generation] = slot
	m.goroutines.Go(func() {
		slot.snapshot, slot.err = m.takeSnapshot(ctx, t)
		close(slot.taken)
		<-ctx.Done()
		slot.snapshot.remove()
	})
	return slot
}

// remove deletes the copies. s may be nil.
func (s *snapshot) remove() {
	if s != nil {
		s.closeDevices()
		_ = os.RemoveAll(s.dir) // the next start of the store deletes what is left
	}
}

// errInterrupted means that a user of the volumes has started, stopped or exited during a freeze.
var errInterrupted = errors.New("its users started or stopped each time that they were frozen")

func (m *Manager) takeSnapshot(ctx context.Context, t plan.Transfer) (s *snapshot, err error) {
	earlier := make(map[string]*scanResult)
	for _, v := range t.Volumes {
		earlier[v.Name] = m.lastScan(v, t)
		if earlier[v.Name] == nil { // this store has restarted since the last early pass
			earlier[v.Name] = new(scanResult)
			if err := m.scanOutgoing(ctx, v, t, earlier[v.Name]); err != nil {
				return nil, err
			}
		}
	}
	s, err = m.captureWithRetries(ctx, t, earlier, nil)
	if err == nil {
		err = s.hashCopies(ctx, m.cfg.InBackground)
	}
	return s, err
}

// captureWithRetries calls captureVolumes until no start or stop interrupts the freeze.
func (m *Manager) captureWithRetries(ctx context.Context, t plan.Transfer, earlier map[string]*scanResult, fromDevice captureFunc) (s *snapshot, err error) {
	for range maxSnapshotAttempts {
		if s, err = m.captureVolumes(ctx, t, earlier, fromDevice); !errors.Is(err, errInterrupted) {
			break
		}
	}
	return s, err
}

// captureFrozen makes one attempt to take a snapshot. earlier has the previous scan of each volume.
func (m *Manager) captureFrozen(ctx context.Context, t plan.Transfer, earlier map[string]*scanResult) (*snapshot, error) {
	paths, err := m.pathsInUse(ctx, t.Volumes)
	if err != nil {
		return nil, err
	}
	var limit time.Duration // nothing needs to be frozen
	if len(paths) > 0 {
		if err := m.checkPauseFits(ctx, t, earlier); err != nil {
			return nil, err
		}
		limit = t.MaxPause
	}
	for _, v := range t.Volumes {
		paths = append(paths, Path(m.cfg.Place.Store, v.Name))
	}
	thaw, err := m.cfg.Freeze(ctx, paths, limit)
	if err != nil && limit == 0 {
		return nil, errInterrupted
	}
	if err != nil {
		return nil, err
	}
	frozenAt := time.Now()
	s, err := m.captureWithin(ctx, limit, t, earlier, false)
	held, paused := thaw(), time.Since(frozenAt)
	switch {
	case limit > 0 && (!held && paused >= limit*rehearsalPercent/100 || errors.Is(err, context.DeadlineExceeded)):
		err = describeLongPause(fmt.Sprintf("its last pass did not end within max_pause (%s)", limit), earlier)
	case !held:
		err = errInterrupted
	}
	if err != nil {
		s.remove()
		return nil, err
	}
	s.setInstant(plan.Instant{At: tree.WallTimeOf(frozenAt), Paused: min(paused, limit)})
	return s, nil
}

// pathsInUse returns the paths of those volumes that a process uses, as the agent knows them.
func (m *Manager) pathsInUse(ctx context.Context, volumes []plan.Volume) ([]string, error) {
	paths, err := m.cfg.InUse(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list the node's processes: %w", err)
	}
	return slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		return !slices.ContainsFunc(volumes, func(v plan.Volume) bool { return v.Name == nameOfPath(path) })
	}), nil
}

// checkPauseFits predicts whether a snapshot takes less than max_pause. In doubt, it rehearses one while the users run.
func (m *Manager) checkPauseFits(ctx context.Context, t plan.Transfer, earlier map[string]*scanResult) error {
	var took time.Duration
	for _, scan := range earlier {
		took += scan.took
	}
	if took < t.MaxPause*certainPercent/100 {
		return nil
	}
	rehearsal, err := m.captureWithin(ctx, t.MaxPause*rehearsalPercent/100, t, earlier, true)
	rehearsal.remove()
	if errors.Is(err, context.DeadlineExceeded) {
		return describeLongPause(fmt.Sprintf("its last pass would not fit into max_pause (%s), so nothing was frozen", t.MaxPause), earlier)
	}
	return err
}

func describeLongPause(what string, earlier map[string]*scanResult) error {
	var bytes int64
	entries := 0
	for _, scan := range earlier {
		bytes, entries = bytes+scan.unsettledBytes, entries+len(scan.manifest.Entries)
	}
	return fmt.Errorf("%s: it must list %s, and copy the %s that programs have open or keep changing; %s",
		what, textutil.Count(entries, "file", "files"), textutil.Bytes(bytes), longPauseAdvice)
}

// captureWithin lists the volumes and copies their unsettled files. limit 0 is none. If live is set, the users may be
// changing the volumes. The caller must remove the snapshot, also after an error.
func (m *Manager) captureWithin(ctx context.Context, limit time.Duration, t plan.Transfer, earlier map[string]*scanResult, live bool) (*snapshot, error) {
	if limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	dir, err := m.makeScratchFolder()
	if err != nil {
		return nil, err
	}
	s, space := &snapshot{dir: dir, volumes: make(map[string]*scanResult)}, &spaceGuard{free: m.cfg.Free}
	for _, v := range t.Volumes {
		result := &scanResult{final: true, settled: earlier[v.Name].settled, captured: make(map[string]string)}
		walk := &scanner{live: live, earlier: earlier[v.Name].settled, entries: make([]folder.Entry, 0, len(earlier[v.Name].manifest.Entries))}
		walk.capture = func(f *os.File, e folder.Entry) error {
			defer f.Close()
			result.captured[e.Path] = filepath.Join(dir, strconv.Itoa(len(s.copies)))
			s.copies = append(s.copies, capturedFile{result.captured[e.Path], e})
			return captureFile(ctx, result.captured[e.Path], f, e.Size, space)
		}
		data := Path(m.cfg.Place.Store, v.Name)
		if result.manifest, err = walk.scan(ctx, data); err == nil {
			result.header.ownerRecord, err = readRecord(data)
		}
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return s, err
		}
		s.volumes[v.Name] = result
	}
	return s, nil
}

func captureFile(ctx context.Context, path string, from *os.File, size int64, space *spaceGuard) error {
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return cmp.Or(copyContent(ctx.Done(), to, from, size, space), to.Close())
}

// hashCopies fills in the hashes that the manifests lack.
func (s *snapshot) hashCopies(ctx context.Context, inBackground func(work func())) error {
	hasher := &scanner{inBackground: inBackground}
	err := hasher.withHashers(ctx, func() error {
		for _, c := range s.copies {
			f, err := os.Open(c.path)
			if err != nil {
				return err
			}
			var st unix.Stat_t
			if err := cmp.Or(unix.Fstat(int(f.Fd()), &st), hasher.ctx.Err()); err != nil {
				return errors.Join(err, f.Close())
			}
			hasher.queueChunks(&hashedFile{File: f, entry: c.entry, ctime: st.Ctim})
		}
		return nil
	})
	var bytes int64
	for _, result := range s.volumes {
		bytes += result.manifest.DiskSize()
	}
	for _, result := range s.volumes {
		result.header.Instant.Bytes = bytes
	}
	return err
}

func (s *snapshot) setInstant(instant plan.Instant) {
	for _, result := range s.volumes {
		result.header.Instant = instant
	}
}
