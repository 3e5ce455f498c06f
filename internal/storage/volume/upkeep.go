package volume

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// This file has the slow work that nothing waits for: deleting and measuring.

// runCleaner empties the folder of discarded copies.
func (m *Manager) runCleaner(ctx context.Context) {
	root := filepath.Join(m.cfg.Place.Store, discardedFolder)
	for ctx.Err() == nil {
		var retry time.Duration
		for _, name := range listNames(root) {
			var err error
			m.cfg.InBackground(func() { err = removeTree(ctx, filepath.Join(root, name)) })
			if err != nil && ctx.Err() == nil {
				m.cfg.Log.Warn("cannot delete a copy of a volume", "err", err)
				retry = time.Hour
			}
			wait.Wake(m.wakeReconciler)
		}
		wait.SleepUntilWoken(ctx, m.wakeCleaner, retry)
	}
}

// removeTree deletes a folder, even if it has read-only folders. It stops at a mount point of another file system.
func removeTree(ctx context.Context, dir string) error {
	var device uint64
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return ctx.Err() // RemoveAll reports what matters
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		if path == dir {
			device = statOf(info).Dev
		}
		if statOf(info).Dev != device {
			return &fs.PathError{Op: "remove", Path: path, Err: errors.New("another file system is mounted here")}
		}
		if info.Mode().Perm()&privateMode != privateMode {
			return os.Chmod(path, privateMode)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return os.RemoveAll(dir)
}

func statOf(info fs.FileInfo) *syscall.Stat_t { return info.Sys().(*syscall.Stat_t) }

// measureEvery is the shortest time between two measurements of a volume. A volume with so many files that measuring
// would take more than a thousandth of the time is measured less often.
const measureEvery = 5 * time.Minute

// measurement is the size of a generation of a volume.
type measurement struct {
	generation uint64
	bytes      int64
	next       time.Time
}

// runMeasurer measures the volumes that are due, whenever the reconciler has run.
func (m *Manager) runMeasurer(ctx context.Context) {
	for ctx.Err() == nil {
		wait.SleepUntilWoken(ctx, m.wakeMeasurer, 0)
		m.mu.Lock()
		p, copies, before := m.plan, m.copies, m.sizes
		m.mu.Unlock()
		after, changed := map[string]measurement{}, false
		for _, c := range copies {
			if c.Fault != "" && !c.Older {
				continue
			}
			size, generation := before[c.Name], p.current[c.Name].Generation
			if start := time.Now(); size.generation != generation || !start.Before(size.next) {
				m.cfg.InBackground(func() { size = measurement{generation: generation, bytes: DiskUsage(ctx, c.Path)} })
				size.next = start.Add(max(measureEvery, 1000*time.Since(start)))
			}
			after[c.Name], changed = size, changed || size.bytes != before[c.Name].bytes
		}
		m.mu.Lock()
		m.sizes = after
		m.mu.Unlock()
		if changed {
			m.cfg.Changed()
		}
	}
}

// DiskUsage returns the disk space that a folder takes, as far as it can be read before ctx ends. Hard links count once.
func DiskUsage(ctx context.Context, dir string) (bytes int64) {
	linked := map[uint64]bool{}
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return ctx.Err()
		}
		info, err := entry.Info()
		if err != nil || linked[statOf(info).Ino] {
			return ctx.Err()
		}
		st := statOf(info)
		if st.Nlink > 1 && !info.IsDir() {
			linked[st.Ino] = true
		}
		bytes += st.Blocks * 512
		return ctx.Err()
	})
	return bytes
}
