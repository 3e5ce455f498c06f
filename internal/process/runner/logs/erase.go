package logs

import (
	"errors"
	"fmt"
	"path"
	"slices"
)

// Erase deletes all files of a log, unless it has a run whose epoch is at least before. Such a log belongs to a later child
// with the same name, so the call is a late repetition. Erase fails while a process can still write to the log.
func (ls *Store) Erase(name string, before uint64) error {
	if err := CheckName(name); err != nil {
		return err
	}
	l := ls.acquireLog(name)
	defer l.release()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writePendingMarks()
	if slices.ContainsFunc(l.recentRuns(), func(r *knownRun) bool { return r.epoch >= before }) {
		return nil
	}
	if l.hasStreams() {
		return fmt.Errorf("a process still writes to the log of %s", name)
	}
	for _, f := range l.files { // a follower keeps the log in memory
		f.close()
		f.generation++
		f.size, f.midLine, f.lostBytes = 0, false, 0
	}
	l.runs = nil
	if err := ls.root.RemoveAll(name); err != nil {
		return fmt.Errorf("cannot delete the log of %s: %w", name, err)
	}
	l.forgetName()
	return ls.syncFolder(path.Dir(name))
}

func (l *childLog) hasStreams() bool {
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	return len(l.streams) > 0
}

// syncFolder makes the removals in a folder durable, if the folder exists.
func (ls *Store) syncFolder(name string) error {
	dir, err := ls.root.Open(name)
	if isNotExist(err) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
