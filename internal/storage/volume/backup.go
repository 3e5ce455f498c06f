package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
)

// This file has the target's side of a backup. It makes the passes of a move, but does not wait for the workers to stop:
// for the last pass the source takes a snapshot (snapshot.go).
//
// A backup is built in the folder of the backup before the previous one, the spare, which differs from it in few files. So
// the work depends on what has changed, and the previous backup is not touched.

// makeBackup returns nil when the job's folders are complete, stamped backups of one instant.
func (j *job) makeBackup() error {
	if slices.ContainsFunc(j.transfer.Volumes, func(v plan.Volume) bool { return !tree.ValidVolumeName(v.Name) }) {
		return errors.New("the plan has an invalid name of a volume")
	}
	instant, err := j.readInstant()
	if errors.Is(err, fs.ErrNotExist) && !j.transfer.Recorded {
		j.m.cfg.InBackground(func() {
			err = takeTurn(j.ctx, j.m.backupTurn, func() (err error) {
				instant, err = j.copyBackup()
				if errors.Is(err, errCopyDiffers) { // the spare was damaged; it has no manifest now, so this attempt reads it
					instant, err = j.copyBackup()
				}
				return err
			})
		})
	}
	if err == nil {
		j.updateReport(func(r *plan.TransferReport) { r.Instant = instant })
	}
	return err
}

// readInstant returns the instant of the backup, if an earlier process has completed all its volumes.
func (j *job) readInstant() (instant plan.Instant, err error) {
	for _, v := range j.transfer.Volumes {
		s, err := readStamp(j.dir(v))
		if err == nil {
			err = linux.SyncDir(j.dir(v)) // that process may have been killed before it synced the stamp
		}
		if err != nil {
			return instant, err
		}
		// Numbers repeat if the log was put back to a snapshot, while this store was not.
		if s.RunBegan != 0 && j.transfer.Began != 0 && s.RunBegan != j.transfer.Began {
			return instant, fmt.Errorf("the copy of %s is from another run: %w", v.Name, fs.ErrNotExist)
		}
		instant = s.Instant
	}
	return instant, nil
}

func (j *job) copyBackup() (plan.Instant, error) {
	volumes := j.transfer.Volumes
	if err := cmp.Or(makeDirs(j.m.cfg.Place.backupsRoot(), privateMode), checkFileSystem(j.m.cfg.Place.Store, j.m.cfg.AllowTmpfs)); err != nil {
		return plan.Instant{}, err
	}
	// The stamps of all volumes go first, so that no two volumes ever have stamps of different instants.
	spares := make(map[string]*folder.Manifest)
	for _, v := range volumes {
		var err error
		if spares[v.Name], err = j.takeSpare(v); err != nil {
			return plan.Instant{}, fmt.Errorf("cannot prepare the backup of %s: %w", v.Name, err)
		}
	}
	if err := j.makeFolders(volumes); err != nil {
		return plan.Instant{}, err
	}
	mv, bases := j.newMover(volumes), make(map[string]plan.Volume)
	mv.openTargetCopy = func(ctx context.Context, v plan.Volume, _ bool) (*targetCopy, error) {
		c, err := j.openBackupCopy(ctx, v, spares[v.Name])
		if err != nil {
			return nil, err
		}
		c.base, bases[v.Name] = j.openBase(v, &mv.space)
		if err := c.base.checkIfDue(ctx); err != nil && ctx.Err() == nil {
			j.m.cfg.Log.Warn("the previous backup has failed its check", "volume", v.Name, "err", err)
		}
		return c, nil
	}
	if err := mv.closeTargetCopies(mv.makeAllPasses()); err != nil {
		return plan.Instant{}, err
	}
	for i, v := range volumes {
		s := j.stampFor(v)
		s.Instant = mv.instant
		s.RunBegan = j.transfer.Began
		s.SharesFilesWith = bases[v.Name].Generation
		s.BaseAt = bases[v.Name].Created
		if err := cmp.Or(writeManifest(j.dir(v), mv.copies[i]), j.ctx.Err()); err != nil {
			return plan.Instant{}, err
		}
		if err := writeStamp(j.dir(v), s); err != nil {
			return plan.Instant{}, err
		}
	}
	return mv.instant, nil
}

// makeAllPasses makes the early passes and then the last pass.
func (mv *mover) makeAllPasses() error {
	if err := mv.makeEarlyPasses(mv.ctx); err != nil {
		return err
	}
	return mv.passWithRetries(mv.ctx, true)
}

// takeSpare makes the spare of a volume the job's folder, unless an earlier process has begun that folder. It returns the
// manifest of the folder, or nil if its content is not known. Afterwards the folder has no stamp.
func (j *job) takeSpare(v plan.Volume) (have *folder.Manifest, err error) {
	// A job that is Ready only reads its own folder, for however long the repository takes.
	isWriting := func(other *job) bool { return !other.report.Ready }
	isFree := func() bool {
		return !slices.ContainsFunc(j.m.earlierBackupJobsLocked(v.Name, j.transfer.Generation), isWriting)
	}
	if !j.m.waitUntil(j.ctx, isFree) {
		return nil, j.ctx.Err()
	}
	j.m.diskMu.Lock()
	defer j.m.diskMu.Unlock()
	dir := j.dir(v)
	if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
		dir = j.m.findSpare(v, j.transfer.Generation)
		if dir == "" {
			return nil, nil
		}
	}
	if _, err := readStamp(dir); err == nil {
		have, _ = readManifest(dir)
	}
	for _, name := range []string{stampFile, manifestFile} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	if err := linux.SyncDir(dir); err != nil || dir == j.dir(v) {
		return have, err
	}
	return have, renameDurably(dir, j.dir(v))
}

// earlierBackupJobsLocked returns the jobs that have begun before a generation, and may still use the backups of a volume.
func (m *Manager) earlierBackupJobsLocked(name string, generation uint64) (jobs []*job) {
	for _, j := range m.jobs {
		hasVolume := slices.ContainsFunc(j.transfer.Volumes, func(v plan.Volume) bool { return v.Name == name })
		if j.transfer.Kind == plan.Backup && j.transfer.Generation < generation && hasVolume {
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// openBackupCopy opens the job's folder for a volume. If have is nil, it hashes what the folder has.
func (j *job) openBackupCopy(ctx context.Context, v plan.Volume, have *folder.Manifest) (*targetCopy, error) {
	if have == nil {
		return openTargetCopy(ctx, j.dataDir(v), j.m.cfg.InBackground)
	}
	writes, err := linux.WatchWrites(j.dataDir(v), maxSeparateSyncs)
	if err != nil {
		return nil, err
	}
	return newTargetCopy(j.dataDir(v), have, true, writes), nil
}

// openBase returns the recorded backup of a volume on this node, and its record. That is zero if there is no such backup.
func (j *job) openBase(v plan.Volume, space *spaceGuard) (_ *backupBase, record plan.Volume) {
	base := &backupBase{manifest: new(folder.Manifest), space: space, isOwn: make(map[string]bool)}
	for _, b := range j.m.currentPlan().Backups {
		if b.Name != v.Name || b.ID != v.ID {
			continue
		}
		dir := j.m.cfg.Place.backupDir(b.Name, b.ID, b.Generation)
		if manifest, err := readManifest(dir); err == nil {
			base.root, base.manifest, record = filepath.Join(dir, dataFolder), manifest, b
		}
	}
	return base, record
}

func readManifest(dir string) (*folder.Manifest, error) {
	encoded, err := os.ReadFile(filepath.Join(dir, manifestFile))
	if err != nil {
		return nil, err
	}
	return folder.Decode(encoded)
}

// writeManifest stores the manifest of a complete backup. If nothing has changed, it copies the file of the previous backup.
func writeManifest(dir string, c *targetCopy) (err error) {
	var encoded []byte
	if isSameManifest(c.have, c.base.manifest) {
		encoded, err = os.ReadFile(filepath.Join(filepath.Dir(c.base.root), manifestFile))
	}
	if encoded == nil || err != nil {
		encoded, err = c.have.Encode()
	}
	if err != nil {
		return err
	}
	return linux.WriteFileDurably(filepath.Join(dir, manifestFile), encoded, 0o600)
}

// storeInRepository waits until the plan gives the backup a repository, and stores it there.
func (j *job) storeInRepository() {
	var repository *plan.Repository
	hasTurn := j.m.waitUntil(j.ctx, func() bool {
		t, _ := findTransfer(j.m.plan.Incoming, j.transfer.Generation)
		repository = t.Repository
		return repository != nil
	})
	if !hasTurn {
		return
	}
	var found repostate.State
	sources, err := j.listSources(repository.At)
	if err == nil {
		j.m.cfg.InBackground(func() { found, err = j.m.resticFor(*repository).Store(j.ctx, sources) })
	}
	if err != nil {
		j.updateReport(func(r *plan.TransferReport) { r.IsOtherRepository = errors.Is(err, restic.ErrOtherRepository) })
		j.reportResult(err)
		return
	}
	j.updateReport(func(r *plan.TransferReport) { r.Stored, r.Repository = true, found })
}

func (m *Manager) resticFor(repository plan.Repository) restic.Client {
	return restic.Client{
		Repository: repository, CacheDir: filepath.Join(m.cfg.Place.Store, resticFolder), AliasDir: m.cfg.Place.scratchPath(""),
		CheckRoom: (&spaceGuard{free: m.cfg.Free}).take,
	}
}

// listSources returns the folders to store. at replaces the instant in their stamps, unless it is 0.
func (j *job) listSources(at tree.WallTime) (sources []restic.Source, err error) {
	if len(j.transfer.Volumes) == 0 {
		return nil, errors.New("a newer copy has replaced it")
	}
	cluster := j.m.cfg.Place.Cluster
	for _, v := range j.transfer.Volumes {
		s, err := readStamp(j.dir(v))
		if err != nil {
			return nil, err
		}
		source := restic.Source{Dir: j.dir(v), Entries: []string{dataFolder}}
		source.SharesFilesWith = restic.Snapshot{Volume: v.Name, Backup: restic.NameInCluster(cluster, s.SharesFilesWith), At: s.BaseAt}
		created := j.m.currentPlan().current(v.Name).Created // if the volume has been removed, s.ID alone tells it apart
		source.Snapshot = restic.Snapshot{
			Volume: v.Name, Identity: restic.VolumeIdentity(cluster, s.ID, created), Backup: restic.NameInCluster(cluster, s.Generation),
			Volumes: len(j.transfer.Volumes), Bytes: s.Instant.Bytes, At: cmp.Or(at, s.Instant.At),
		}
		if _, err := os.Lstat(recordPath(j.dataDir(v))); err == nil {
			source.Entries = append(source.Entries, recordFile)
		}
		sources = append(sources, source)
	}
	return sources, nil
}
