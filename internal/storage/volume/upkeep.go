package volume

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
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

// measureEvery is the shortest time between two measurements of a volume. A volume with many files is measured less often, so
// that measuring takes at most a thousandth of the time for each volume, and a hundredth for all together.
const measureEvery = 5 * time.Minute

// maxMeasureRest limits how long a volume waits for its measurement because the node has many others.
const maxMeasureRest = time.Hour

// measurement is the size of a generation of a volume.
type measurement struct {
	generation uint64
	bytes      int64
	next       time.Time
}

// runMeasurer measures the volumes that are due, whenever the reconciler has run.
func (m *Manager) runMeasurer(ctx context.Context) {
	var tracker focusTracker
	for ctx.Err() == nil {
		wait.SleepUntilWoken(ctx, m.wakeMeasurer, 0)
		m.mu.Lock()
		p, copies := m.plan, m.copies
		m.mu.Unlock()
		var f focus
		f, tracker = tracker.nextFocus(p)
		if m.measureCopies(ctx, p, copies, f) {
			m.cfg.Changed()
		}
	}
}

// measureCopies measures the copies that have no size yet, and those in focus that are due. It reports whether a size has
// changed. Only this goroutine writes m.sizes, so it reads them without the lock.
func (m *Manager) measureCopies(ctx context.Context, p *indexedPlan, copies []plan.Copy, f focus) (changed bool) {
	after, restFactor := map[string]measurement{}, time.Duration(max(1000, 100*len(copies)))
	for _, c := range copies {
		before, isKnown := m.sizes[c.Name]
		if isKnown && !f.has(c.Name) || c.Fault != "" && !c.Older {
			continue
		}
		size, generation := before, p.current(c.Name).Generation
		if start := time.Now(); size.generation != generation || !start.Before(size.next) {
			m.cfg.InBackground(func() { size = measurement{generation: generation, bytes: DiskUsage(ctx, c.Path)} })
			size.next = start.Add(max(measureEvery, min(maxMeasureRest, restFactor*time.Since(start)), 1000*time.Since(start)))
		}
		after[c.Name], changed = size, changed || size.bytes != before.bytes
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if f.isReview {
		m.sizes = after
		return changed
	}
	for name := range f.names { // order-free: only deletes
		delete(m.sizes, name)
	}
	maps.Copy(m.sizes, after)
	return changed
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
