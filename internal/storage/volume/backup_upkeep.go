package volume

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file decides which folders of backups a node keeps, and reports those that it lacks.

// keepUnfinished is how long the folder of a first backup that has failed is kept, so that the next run can continue it.
const keepUnfinished = 25 * time.Hour

// backupState is guarded by Manager.mu.
type backupState struct {
	// snapshots has the snapshots of outgoing backups, by the generation of the transfer.
	snapshots       map[uint64]*snapshotSlot
	allowsSnapshots bool
	// missing and notices are for the report. They are replaced, never modified.
	missing []uint64
	notices []notice.Notice
}

// backupCopy is a folder below backupsRoot. It has the backup's number.
type backupCopy struct {
	diskCopy
	id uint64 // of the volume
}

// listBackups returns the folders of this node's backups, the newest first.
func (p Place) listBackups() (copies []backupCopy) {
	for _, c := range listNumbered(p.backupsRoot()) {
		if id, err := strconv.ParseUint(c.dir[strings.LastIndexByte(c.dir, '+')+1:], 10, 64); err == nil {
			copies = append(copies, backupCopy{c, id})
		}
	}
	slices.SortFunc(copies, func(a, b backupCopy) int { return cmp.Compare(b.number, a.number) })
	return copies
}

// isRecorded reports whether the plan has this copy as the backup of its volume.
func (p *indexedPlan) isRecorded(c backupCopy) bool {
	return slices.ContainsFunc(findByName(p.Backups, c.name), func(b plan.Volume) bool { return b.ID == c.id && b.Generation == c.number })
}

// findRestored returns the names of the volumes that a restore is about to take from a backup. A plan may have dropped that
// backup already, so no folder of these volumes may be reused or deleted.
func (p Place) findRestored() map[string]bool {
	names := make(map[string]bool)
	for _, c := range listNumbered(p.incomingRoot()) {
		if s, err := readStamp(c.dir); !errors.Is(err, fs.ErrNotExist) && (err != nil || s.FromBackup != 0) {
			names[c.name] = true
		}
	}
	return names
}

// findSpare returns the newest folder of a volume's backups that is not needed any more and is older than a backup, or "".
// The caller holds diskMu.
func (m *Manager) findSpare(v plan.Volume, number uint64) string {
	if m.cfg.Place.findRestored()[v.Name] {
		return ""
	}
	p := m.currentPlan()
	for _, c := range m.cfg.Place.listBackups() {
		isOlder := c.name == v.Name && c.id == v.ID && c.number < number
		if isOlder && !p.isRecorded(c) && !m.hasJob(c.number) && !c.isBeingExported() {
			return c.dir
		}
	}
	return ""
}

// discardOldBackups deletes the folders that are neither a recorded backup nor the spare of one.
func (m *Manager) discardOldBackups(p *indexedPlan, f focus) (err error) {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	all := m.cfg.Place.listBackups()
	if len(all) == 0 {
		return nil
	}
	restored, hasSpare := m.cfg.Place.findRestored(), make(map[plan.Volume]bool)
	for _, c := range all {
		if !f.has(c.name) || p.isRecorded(c) || c.number > p.LastGeneration || restored[c.name] || m.hasJob(c.number) || c.isBeingExported() {
			continue
		}
		s, stampErr := readStamp(c.dir)
		isUnfinished := errors.Is(stampErr, fs.ErrNotExist)
		// If the home is down, a forced recovery may have lost the record of what is now the only copy.
		if !isUnfinished && (stampErr != nil || s.isAfter(p.version) || slices.Contains(p.HomeIsDown, c.name)) {
			continue
		}
		volume := plan.Volume{Name: c.name, ID: c.id}
		hasRecorded := slices.ContainsFunc(findByName(p.Backups, c.name), func(b plan.Volume) bool { return b.ID == c.id })
		if !hasSpare[volume] && p.current(c.name).ID == c.id && (hasRecorded || isUnfinished && wasChangedWithin(c.dir, keepUnfinished)) {
			hasSpare[volume] = true
			continue
		}
		err = errors.Join(err, m.discardCopy(c.dir))
	}
	return err
}

func wasChangedWithin(dir string, age time.Duration) bool {
	info, err := os.Lstat(dir)
	return err == nil && time.Since(info.ModTime()) < age
}

// checkBackup returns an error unless a folder has a complete backup.
func checkBackup(dir string) error {
	_, stampErr := readStamp(dir)
	_, dataErr := os.Lstat(filepath.Join(dir, dataFolder))
	return cmp.Or(stampErr, dataErr)
}

// inspectBackups returns Report.MissingBackups and Report.Notices. Outside the focus it checks only the backups in wereMissing.
func (p Place) inspectBackups(planned *indexedPlan, f focus, wereMissing []uint64) (missing []uint64, notices []notice.Notice) {
	for _, b := range planned.Backups {
		if !f.has(b.Name) && !slices.Contains(wereMissing, b.Generation) {
			continue
		}
		if err := checkBackup(p.backupDir(b.Name, b.ID, b.Generation)); err != nil {
			missing = append(missing, b.Generation)
			notices = append(notices, notice.Notice{Kind: notice.BackupMissing, Subject: b.Name, Detail: err.Error()})
		}
	}
	for _, c := range slices.Backward(p.listRetired()) { // the newest first
		if !strings.HasSuffix(c.dir, releasedSuffix) {
			continue
		}
		if s, err := readStamp(c.dir); err == nil && p.owns(s) && planned.isOutdated(c.name, s) {
			since := time.Unix(int64(c.number), 0).UTC()
			notices = append(notices, notice.Notice{Kind: notice.ReplacedDataKept, Subject: c.name, Since: since, Detail: filepath.Join(c.dir, dataFolder)})
		}
	}
	return missing, notices
}
