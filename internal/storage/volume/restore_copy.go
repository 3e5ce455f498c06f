package volume

import (
	"context"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/plan"
)

// This file copies a backup for a restore. That is the last pass of a move, whose source reads the backup instead of a
// volume. If the target has the backup itself, it clones or copies the files, and so asks for no blocks.

// sourceOf returns the backup that a restore copies into a volume.
func sourceOf(t plan.Transfer, v plan.Volume) plan.Volume {
	for i, other := range t.Volumes {
		if other.Name == v.Name && i < len(t.Sources) {
			return t.Sources[i]
		}
	}
	return plan.Volume{}
}

// scanBackup completes result from a backup on this node.
func (m *Manager) scanBackup(ctx context.Context, backup plan.Volume, result *scanResult) (err error) {
	result.backupData, result.manifest, err = m.cfg.Place.verifyBackup(ctx, backup.Name, backup.Generation)
	if err == nil {
		result.header.ownerRecord, err = readRecord(result.backupData)
	}
	return err
}

// copyFromBackups returns nil when the job's folders are verified and synced copies of its Sources.
func (j *job) copyFromBackups(volumes []plan.Volume) error {
	if err := j.makeFolders(volumes); err != nil {
		return err
	}
	mv, bases := j.newMover(volumes), make(map[string]*backupBase)
	var needed int64
	for _, v := range volumes {
		base := j.openOwnSource(v, &mv.space)
		bases[v.Name] = base
		if base != nil && !canCloneInto(j.dir(v), filepath.Join(filepath.Dir(base.root), manifestFile)) {
			needed += base.manifest.DiskSize()
		}
	}
	if err := (&spaceGuard{free: j.m.cfg.Free}).take(needed); err != nil {
		return err
	}
	mv.openTargetCopy = func(ctx context.Context, v plan.Volume, _ bool) (*targetCopy, error) {
		c, err := openTargetCopy(ctx, j.dataDir(v), nil)
		if err == nil {
			c.base = bases[v.Name]
		}
		return c, err
	}
	return mv.closeTargetCopies(mv.passWithRetries(j.ctx, true))
}

// openOwnSource returns the backup for a volume if this node has it, and otherwise nil. The source reports any damage.
func (j *job) openOwnSource(v plan.Volume, space *spaceGuard) *backupBase {
	source := sourceOf(j.transfer, v)
	c, err := j.m.cfg.Place.findBackup(source.Name, source.Generation)
	if err != nil {
		return nil
	}
	manifest, err := readManifest(c.dir)
	if err != nil {
		return nil
	}
	return &backupBase{root: filepath.Join(c.dir, dataFolder), manifest: manifest, space: space, isOwn: make(map[string]bool), mustCopy: true}
}

// canCloneInto reports whether a copy of a file in dir would take no space.
func canCloneInto(dir, file string) bool {
	from, err := os.Open(file)
	if err != nil {
		return false
	}
	defer from.Close()
	to, err := os.OpenFile(dir, os.O_WRONLY|unix.O_TMPFILE, 0o600)
	if err != nil {
		return false
	}
	defer to.Close()
	return unix.IoctlFileClone(int(to.Fd()), int(from.Fd())) == nil
}
