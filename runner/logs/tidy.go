package logs

import (
	"encoding/json"
	"io/fs"
	"path"
	"slices"
	"time"
)

const (
	// firstSweep leaves a node that starts the time to start its children.
	firstSweep = 5 * time.Second
	sweepEvery = time.Hour
	// boundsFile has the bounds of a log unless they are the defaults: they outlast its child.
	boundsFile = "bounds.json"
)

// tidyLoop compresses what was rotated and deletes what is too old, until the store stops.
func (ls *Store) tidyLoop() {
	sweep := time.NewTimer(firstSweep)
	defer sweep.Stop()
	for {
		select {
		case <-ls.done:
			return
		case <-sweep.C:
			ls.sweep(time.Now())
			sweep.Reset(sweepEvery)
		case <-ls.wakeTidy:
			ls.mu.Lock()
			names := ls.untidy
			ls.untidy = make(map[string]bool)
			ls.mu.Unlock()
			for name := range names {
				ls.compress(name)
			}
		}
	}
}

// tidySoon has the rotated files of a log compressed.
func (ls *Store) tidySoon(name string) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.untidy[name] = true
	poke(ls.wakeTidy)
}

func (ls *Store) compress(name string) {
	l := ls.acquire(name)
	defer l.release()
	found, _ := l.onDisk() // the next sweep tries again
	for source, numbers := range found {
		l.mu.Lock()
		f := l.file(source)
		l.mu.Unlock()
		for _, i := range numbers {
			if i == 0 || ls.isStopped() {
				break
			}
			if err := f.compress(i); err != nil && !ls.isStopped() {
				ls.log.Warn("cannot compress log", "file", f.path(dataExt, i), "err", err)
			}
		}
	}
}

// sweep goes through all logs, also those of children that are gone.
func (ls *Store) sweep(now time.Time) {
	_ = fs.WalkDir(ls.root.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		if ls.isStopped() {
			return fs.SkipAll
		}
		if err == nil && e.IsDir() && name != "." {
			l := ls.acquire(name)
			l.expire(now)
			l.release()
		}
		return nil
	})
}

// expire deletes the files that are older than max_age, if that is set. The current marks go last, with the
// folder: the numbers of runs depend on them.
func (l *childLog) expire(now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.setBounds(l.storedBounds())
	found, _ := l.onDisk() // the next sweep tries again
	for _, numbers := range found {
		if slices.ContainsFunc(numbers, func(i int) bool { return i > 0 }) {
			l.store.tidySoon(l.name) // the node may have stopped before it had compressed a rotated file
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
				left = l.file(source).expire(i, oldest) || left
			}
		}
	}
	if left || l.inUse() || !l.file(Marks).olderThan(0, oldest) {
		return
	}
	l.file(Marks).remove(0)
	l.store.root.Remove(path.Join(l.name, boundsFile))
	l.store.root.Remove(l.name)
}

// expire deletes the i-th older file if its last line is too old, and returns whether it stays. The
// current file is rotated when its first line is, or a slow writer would keep that for ever.
func (f *file) expire(i int, oldest time.Time) (stays bool) {
	switch old := f.olderThan(i, oldest); {
	case old && i == 0:
		f.shut()
		f.generation, f.size, f.midLine = f.generation+1, 0, false
		fallthrough
	case old:
		f.remove(i)
		return false
	case i == 0:
		if index, err := f.log.store.root.Open(f.path(indexExt, 0)); err == nil {
			defer index.Close()
			if first := recordAt(index, 0); first.length > 0 && first.stamp < oldest.UnixNano() {
				f.rotate()
			}
		}
	}
	return true
}

// olderThan is never true of a file without an index: the version that wrote it promised to keep it.
func (f *file) olderThan(i int, t time.Time) bool {
	seg, _ := f.openSegment(i)
	if seg == nil {
		return false
	}
	defer seg.close()
	info, err := seg.data.file.Stat()
	return err == nil && seg.index.file != nil && info.ModTime().Before(t)
}

// storedBounds returns no bounds, which stands for the defaults, if there are none to read.
func (l *childLog) storedBounds() (s Settings) {
	if text, err := l.store.root.ReadFile(path.Join(l.name, boundsFile)); err == nil {
		_ = json.Unmarshal(text, &s)
	}
	return s
}

func (l *childLog) storeBounds(s Settings) {
	bounds := Settings{MaxSize: s.MaxSize, Keep: s.Keep, MaxAge: s.MaxAge}
	if bounds == l.storedBounds() {
		return
	}
	text, _ := json.Marshal(bounds)
	if err := l.store.root.WriteFile(path.Join(l.name, boundsFile), text, 0o640); err != nil {
		l.store.log.Warn("cannot store the bounds of a log", "child", l.name, "err", err)
	}
}
