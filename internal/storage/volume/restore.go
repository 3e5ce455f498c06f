package volume

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file restores volumes from the backups on a node, or from a repository.
//
// A backup on a node is copied (restore_copy.go), unless the restore uses it up. It then stays as it is until the restore is
// committed, and is renamed into place.

// downloadFolder is where restic writes, beside the data of an incoming copy.
const downloadFolder = "download"

// prepareRestore gets the data of the volumes while their workers run, and returns when those have stopped.
func (j *job) prepareRestore(volumes []plan.Volume) error {
	if err := j.checkPrograms(); err != nil {
		return err
	}
	if len(j.transfer.Snapshots) > 0 {
		if err := (&spaceGuard{free: j.m.cfg.Free}).take(j.transfer.Bytes); err != nil {
			return err
		}
	}
	j.updateReport(func(r *plan.TransferReport) { r.Pass = 1 })
	for _, v := range volumes {
		if _, err := os.Lstat(j.dir(v)); err == nil { // left by an interrupted attempt
			if err := j.m.discardCopy(j.dir(v)); err != nil {
				return err
			}
		}
		if err := makeDirs(j.dir(v), passMode); err != nil {
			return err
		}
	}
	if err := j.getRestoredData(volumes); err != nil {
		return err
	}
	j.updateReport(func(r *plan.TransferReport) { r.Copied = true })
	j.m.waitUntil(j.ctx, j.isFinalLocked)
	return j.ctx.Err()
}

// getRestoredData fills the job's empty folders, or only checks the backup if the restore uses it up.
func (j *job) getRestoredData(volumes []plan.Volume) (err error) {
	if len(j.transfer.Sources) > 0 {
		return j.copyFromBackups(volumes)
	}
	for _, v := range volumes {
		if j.transfer.FromCopy != 0 {
			_, _, err = j.m.cfg.Place.verifyBackup(j.ctx, v.Name, j.transfer.FromCopy)
		} else {
			err = j.downloadSnapshot(v)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", v.Name, err)
		}
	}
	return nil
}

// findBackup returns the backup of a volume that has this number, whichever volume of that name it belongs to.
func (p Place) findBackup(name string, number uint64) (backupCopy, error) {
	for _, c := range p.listBackups() {
		if c.name == name && c.number == number {
			return c, checkBackup(c.dir)
		}
	}
	return backupCopy{}, fmt.Errorf("its backup is missing in %s", p.backupsRoot())
}

// verifyBackup checks that a backup still has all its files, with their attributes and contents. It returns the folder of
// its data.
func (p Place) verifyBackup(ctx context.Context, name string, number uint64) (data string, _ *folder.Manifest, err error) {
	c, err := p.findBackup(name, number)
	if err != nil {
		return "", nil, err
	}
	data = filepath.Join(c.dir, dataFolder)
	manifest, err := readManifest(c.dir)
	if err == nil {
		err = compareWithDisk(ctx, &scanner{written: manifest, trustsWritten: true}, data, manifest)
	}
	if err != nil {
		return "", nil, fmt.Errorf("its backup in %s is damaged: %w", c.dir, err)
	}
	return data, manifest, markDamagedFiles(ctx, data, manifest)
}

// downloadSnapshot gives the job's folder for a volume the data of its snapshot, and syncs it.
func (j *job) downloadSnapshot(v plan.Volume) error {
	id := ""
	for i, other := range j.transfer.Volumes {
		if other.Name == v.Name && i < len(j.transfer.Snapshots) && j.transfer.Repository != nil {
			id = j.transfer.Snapshots[i]
		}
	}
	if id == "" {
		return errors.New("the plan names no snapshot")
	}
	writes, err := linux.WatchWrites(j.dir(v), 0)
	if err != nil {
		return err
	}
	defer writes.Close()
	download := filepath.Join(j.dir(v), downloadFolder)
	if err := os.Mkdir(download, privateMode); err != nil {
		return err
	}
	if err := j.m.resticFor(*j.transfer.Repository).Restore(j.ctx, id, download); err != nil {
		return err
	}
	if err := cmp.Or(moveDataAndRecord(download, j.dir(v)), removeTree(j.ctx, download)); err != nil {
		return err
	}
	if err := j.m.syncData(writes, nil); err != nil {
		return fmt.Errorf("%w: %w", errSync, err)
	}
	return nil
}

// moveDataAndRecord renames the data of a copy, and its record if it has one, into another folder. The data goes last, so
// the move is complete if it is there.
func moveDataAndRecord(from, to string) error {
	if info, err := os.Lstat(filepath.Join(from, recordFile)); err == nil && info.Mode().IsRegular() {
		if err := renameDurably(filepath.Join(from, recordFile), filepath.Join(to, recordFile)); err != nil {
			return err
		}
	}
	if info, err := os.Lstat(filepath.Join(from, dataFolder)); err != nil || !info.IsDir() {
		return errors.New("the backup has no folder " + dataFolder)
	}
	return renameDurably(filepath.Join(from, dataFolder), filepath.Join(to, dataFolder))
}

// takeDataFromBackup completes the incoming copy of a committed restore. The other folders of that volume's backups go
// first, because they share files with the data, which is about to change. The caller holds diskMu.
func (m *Manager) takeDataFromBackup(c diskCopy, number uint64) error {
	if _, err := os.Lstat(filepath.Join(c.dir, dataFolder)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	m.mu.Lock()
	isBeingRead := len(m.earlierBackupJobsLocked(c.name, c.number)) > 0
	m.mu.Unlock()
	if isBeingRead {
		return errInUse
	}
	backup, err := m.cfg.Place.findBackup(c.name, number)
	if err != nil {
		return err
	}
	for _, other := range m.cfg.Place.listBackups() {
		if other.name == c.name && other.id == backup.id && other.number != number && other.number < c.number {
			if err := m.discardCopy(other.dir); err != nil {
				return err
			}
		}
	}
	if err := moveDataAndRecord(backup.dir, c.dir); err != nil {
		return err
	}
	return m.discardCopy(backup.dir)
}

// maxRepositoryBytes limits a plan.Repository, which may have several secrets.
const maxRepositoryBytes = 16 << 20

// serveSnapshots answers with the backups of the volume's tree that a repository has.
func (m *Manager) serveSnapshots(w http.ResponseWriter, r request) error {
	var repository plan.Repository
	if err := json.NewDecoder(io.LimitReader(r.Body, maxRepositoryBytes)).Decode(&repository); err != nil {
		return err
	}
	if err := restic.CheckInstalled(); err != nil {
		http.Error(w, err.Error(), http.StatusNotImplemented)
		return nil
	}
	backups, err := m.resticFor(repository).List(r.Context(), tree.TreeName(r.volume))
	unreadable, isPartial := errors.AsType[restic.UnreadableError](err)
	if err != nil && !isPartial {
		return err
	}
	answer := json.NewEncoder(w)
	return cmp.Or(answer.Encode(backups), answer.Encode(unreadable))
}

// SnapshotsPath is the path of the request that ListSnapshots sends.
const SnapshotsPath = Prefix + "snapshots"

// ListSnapshots asks a store for the result of restic.Client.List for the tree of a volume. base is the URL of the store,
// without a path. refused is true if restic has failed there, so that it is of no use to ask another store.
func ListSnapshots(ctx context.Context, client *http.Client, base, name string, repository plan.Repository) (backups [][]restic.Snapshot, refused bool, err error) {
	request, err := json.Marshal(repository)
	if err != nil {
		return nil, true, err
	}
	body, err := callStore(ctx, client, http.MethodPost, addressOf(base, "snapshots", name, 1), bytes.NewReader(request))
	if err != nil {
		_, refused = errors.AsType[refusal](err)
		return nil, refused, err
	}
	defer body.Close()
	var unreadable restic.UnreadableError
	answer := json.NewDecoder(body)
	err = answer.Decode(&backups)
	if err == nil && answer.Decode(&unreadable) == nil && unreadable != "" {
		err = unreadable
	}
	return backups, false, err
}
