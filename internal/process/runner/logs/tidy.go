package logs

import (
	"encoding/json"
	"io/fs"
	"path"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

const (
	// firstSweepDelay gives a node that has just started the time to start its children first.
	firstSweepDelay = 5 * time.Second
	sweepInterval   = time.Hour
	// boundsFile stores the size and age limits of a log, unless they are the defaults. The limits still
	// apply when the child is gone.
	boundsFile = "bounds.json"
)

// tidyLoop compresses what was rotated, deletes what is too old and frees the cache, until the store stops.
func (ls *Store) tidyLoop() {
	sweep := time.NewTimer(firstSweepDelay)
	defer sweep.Stop()
	cache := time.NewTicker(cacheInterval)
	defer cache.Stop()
	for {
		select {
		case <-ls.done:
			return
		case <-sweep.C:
			ls.expireAllLogs(time.Now())
			ls.freeCache() // readers fill it too
			sweep.Reset(sweepInterval)
		case <-cache.C:
			if ls.cachedOutput.Load() >= maxCachedOutput {
				ls.freeCache()
			}
		case <-ls.wakeTidy:
			ls.saveNewBounds()
			ls.mu.Lock()
			names := ls.toCompress
			ls.toCompress = make(map[string]bool)
			ls.mu.Unlock()
			for name := range names {
				ls.compressRotatedFiles(name)
			}
		}
	}
}

// SetMaxAge changes the MaxAge of a log while the run that cfg describes continues. It does not wait for
// the disk. The next sweep uses the new value.
func (ls *Store) SetMaxAge(name string, cfg Config) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.newBounds[name] = cfg
	wait.Wake(ls.wakeTidy)
}

func (ls *Store) saveNewBounds() {
	ls.mu.Lock()
	bounds := ls.newBounds
	ls.newBounds = make(map[string]Config)
	ls.mu.Unlock()
	for name, cfg := range bounds {
		l := ls.acquireLog(name)
		l.mu.Lock()
		l.writePendingEnds()
		l.findOrStartRun(cfg) // otherwise the first output of the run would store the old bounds again
		l.saveBounds(cfg.Settings)
		l.mu.Unlock()
		l.release()
	}
}

// scheduleCompression asks tidyLoop to compress the rotated files of a log.
func (ls *Store) scheduleCompression(name string) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.toCompress[name] = true
	wait.Wake(ls.wakeTidy)
}

func (ls *Store) compressRotatedFiles(name string) {
	l := ls.acquireLog(name)
	defer l.release()
	found, _ := l.listFileNumbers() // the next sweep tries again
	for source, numbers := range found {
		l.mu.Lock()
		f := l.fileForSource(source)
		l.mu.Unlock()
		for _, i := range numbers {
			if i == 0 || ls.isStopped() {
				break
			}
			if err := f.compressRotated(i); err != nil && !ls.isStopped() {
				ls.log.Warn("cannot compress log", "file", f.rotatedPath(dataExt, i), "err", err)
			}
		}
	}
}

// expireAllLogs deletes old files from all logs, including the logs of children that are gone.
func (ls *Store) expireAllLogs(now time.Time) {
	_ = fs.WalkDir(ls.root.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		if ls.isStopped() {
			return fs.SkipAll
		}
		if err == nil && e.IsDir() && name != "." {
			l := ls.acquireLog(name)
			l.deleteExpiredFiles(now)
			l.release()
		}
		return nil
	})
}

// deleteExpiredFiles deletes the files that are older than max_age, if that is set. The current file of
// marks is deleted last, together with the folder, because run numbers are derived from it.
func (l *childLog) deleteExpiredFiles(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.setBounds(l.loadBounds())
	found, _ := l.listFileNumbers() // the next sweep tries again
	for _, numbers := range found {
		if slices.ContainsFunc(numbers, func(i int) bool { return i > 0 }) {
			l.store.scheduleCompression(l.name) // the node may have stopped before it had compressed a rotated file
		}
	}
	if l.maxAge == 0 {
		return
	}
	oldest := now.Add(-l.maxAge)
	left := false
	for source, numbers := range found {
		for _, i := range numbers {
			if source != Marks || i > 0 {
				left = l.fileForSource(source).deleteIfExpired(i, oldest) || left
			}
		}
	}
	if left || l.hasOtherUsers() || !l.fileForSource(Marks).isOlderThan(0, oldest) {
		return
	}
	l.fileForSource(Marks).removeRotated(0)
	l.store.root.Remove(path.Join(l.name, boundsFile))
	l.store.root.Remove(l.name)
	l.forgetName()
}

// forgetName removes the log from Store.known, unless a new stream has acquired it meanwhile.
func (l *childLog) forgetName() {
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	if l.refs == 1 {
		delete(l.store.known, l.name)
	}
}

// deleteIfExpired deletes the i-th rotated file if its last line is older than oldest, and reports
// whether the file stays. The current file is rotated when its first line is too old; otherwise a slow
// writer would keep that line for ever.
func (f *file) deleteIfExpired(i int, oldest time.Time) (stays bool) {
	switch old := f.isOlderThan(i, oldest); {
	case old && i == 0:
		f.close()
		f.generation++
		f.size = 0
		f.midLine = false
		fallthrough
	case old:
		f.removeRotated(i)
		return false
	case i == 0:
		if index, err := f.log.store.root.Open(f.rotatedPath(indexExt, 0)); err == nil {
			defer index.Close()
			if first := recordAt(index, 0); first.length > 0 && first.stamp < oldest.UnixNano() {
				f.rotate()
			}
		}
	}
	return true
}

// isOlderThan reports whether the i-th rotated file was last written before t. It is false for a file
// without an index, because the version that wrote such a file promised to keep it.
func (f *file) isOlderThan(i int, t time.Time) bool {
	seg, _ := f.openSegment(i)
	if seg == nil {
		return false
	}
	defer seg.close()
	info, err := seg.data.file.Stat()
	return err == nil && seg.index.file != nil && info.ModTime().Before(t)
}

// loadBounds reads boundsFile. If that fails it returns zero values, which stand for the defaults.
func (l *childLog) loadBounds() (s Settings) {
	if text, err := l.store.root.ReadFile(path.Join(l.name, boundsFile)); err == nil {
		_ = json.Unmarshal(text, &s)
	}
	return s
}

func (l *childLog) saveBounds(s Settings) {
	bounds := Settings{MaxSize: s.MaxSize, Keep: s.Keep, MaxAge: s.MaxAge}
	if bounds == l.loadBounds() {
		return
	}
	text, _ := json.Marshal(bounds)
	if err := l.store.root.WriteFile(path.Join(l.name, boundsFile), text, 0o640); err != nil {
		l.store.log.Warn("cannot store the bounds of a log", "child", l.name, "err", err)
	}
}
