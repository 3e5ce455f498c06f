package volume

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file writes a backup as the same kind of archive as a volume.

// ExportBackupPath is the path of the request that ExportBackup sends.
const ExportBackupPath = Prefix + "export-backup"

// BackupExport says which backup of a volume a store must export.
type BackupExport struct {
	// Copy is the number of a backup on that node.
	Copy uint64 `json:"copy,omitempty"`
	// Without Copy, the store fetches the Snapshot with this id from the Repository, and needs room for Bytes.
	Snapshot   string          `json:"snapshot,omitempty"`
	Repository plan.Repository `json:"repository,omitzero"`
	Bytes      int64           `json:"bytes,omitempty"`
}

// ExportBackup returns a tar archive of a backup of a volume. base is the URL of a store, without a path. The reader returns
// io.EOF only if the archive is complete.
func ExportBackup(ctx context.Context, client *http.Client, base, name string, export BackupExport) (io.ReadCloser, error) {
	request, err := json.Marshal(export)
	if err != nil {
		return nil, err
	}
	body, err := callStore(ctx, client, http.MethodPost, addressOf(base, "export-backup", name, 1), bytes.NewReader(request))
	if err != nil {
		return nil, err
	}
	return &frameReader{ReadCloser: body}, nil
}

func (m *Manager) serveBackupExport(w http.ResponseWriter, r request) error {
	var export BackupExport
	if err := json.NewDecoder(io.LimitReader(r.Body, maxRepositoryBytes)).Decode(&export); err != nil {
		return err
	}
	if export.Copy != 0 {
		sendFrames(r.Context(), w, func(out io.Writer) error { return m.exportCopy(r.Context(), r.volume, export.Copy, out) })
		return nil
	}
	if err := cmp.Or(restic.CheckInstalled(), (&spaceGuard{free: m.cfg.Free}).take(export.Bytes)); err != nil {
		return err
	}
	sendFrames(r.Context(), w, func(out io.Writer) error { return m.exportFromRepository(r.Context(), export, out) })
	return nil
}

// exportCopy writes a backup on this node. Its lock keeps later backups from reusing or deleting the folder.
func (m *Manager) exportCopy(ctx context.Context, name string, number uint64, out io.Writer) error {
	unlock, err := m.lockBackup(name, number)
	if err != nil {
		return err
	}
	defer unlock()
	data, _, err := m.cfg.Place.verifyBackup(ctx, name, number)
	if err != nil {
		return err
	}
	err = packFolder(ctx, data, out)
	if checkBackup(filepath.Dir(data)) != nil {
		return errors.New("a restore has used up the backup during its export")
	}
	return err
}

func (m *Manager) lockBackup(name string, number uint64) (unlock func(), err error) {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	c, err := m.cfg.Place.findBackup(name, number)
	if err != nil {
		return nil, err
	}
	return lockCopy(c.dir, unix.LOCK_SH)
}

// isBeingExported reports whether an export has locked the backup. The caller holds diskMu.
func (c backupCopy) isBeingExported() bool {
	unlock, err := lockCopy(c.dir, unix.LOCK_EX)
	if err == nil {
		unlock()
	}
	return errors.Is(err, errLocked)
}

func (m *Manager) exportFromRepository(ctx context.Context, export BackupExport, out io.Writer) error {
	dir, err := m.makeScratchFolder()
	if err != nil {
		return err
	}
	defer func() { _ = m.discardCopy(dir) }() // the next start of the store deletes what is left
	download := filepath.Join(dir, downloadFolder)
	if err := os.Mkdir(download, privateMode); err != nil {
		return err
	}
	if err := m.resticFor(export.Repository).Restore(ctx, export.Snapshot, download); err != nil {
		return err
	}
	if err := moveDataAndRecord(download, dir); err != nil { // it refuses links in their place
		return err
	}
	return packFolder(ctx, filepath.Join(dir, dataFolder), out)
}
