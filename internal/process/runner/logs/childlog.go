package logs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Marks is the source of the lines that record the starts and ends of runs. In its file, each line
// begins with the name of its event.
const Marks = "selfware"

// HealthCheck is the source of the lines that failed health checks have written.
const HealthCheck = "health_check"

// The events that a line of Marks can record.
const (
	EventStart     = "start"
	EventElsewhere = "elsewhere" // the output of the run does not go into this log
	EventEnd       = "end"
)

// EventMissing is the event of a line that is not stored. It tells a follower that lines were deleted before it could read them.
const EventMissing = "missing"

const (
	// maxMarksFileSize is the size at which the file of marks is rotated, in bytes.
	maxMarksFileSize = 256 << 10
	// maxRecentRuns is how many runs a log remembers, so that late output can be attributed to its run.
	maxRecentRuns = 8
	// maxClockStep is the largest backward step of the clock during which a log keeps its timestamps
	// increasing. After a larger step, correct times matter more than the order of the lines around the
	// step.
	maxClockStep = time.Minute
)

// childLog is the state of one log. It exists only while the log is being written or read.
type childLog struct {
	store *Store
	name  string

	// Guarded by Store.mu, which is never held while waiting for a disk.
	refs        int
	streams     []*Stream
	pendingEnds []runEnd // ends of runs that are not written yet

	mu            sync.Mutex // held while its pipes are read and its files change
	files         map[string]*file
	runs          []*knownRun // oldest first
	lastTimestamp int64       // the latest timestamp given out
	maxSize       int64
	keep          int
	maxAge        time.Duration // 0 = files are not deleted for their age
	outbox        outbox
	keepMarksOpen bool // more marks follow at once, so their file stays open
}

type knownRun struct {
	run
	endedAt int64 // the timestamp of the run's end; 0 = it is still running
}

type runEnd struct {
	cfg     Config
	at      time.Time
	how     string
	streams []*Stream // the streams that the log had when the run ended
}

// Ended records that the program of a run has exited, and how. The mark is written a moment later, so
// that it does not compete with a restart for the disk, but always before anything else is written to
// the log or read from it.
func (ls *Store) Ended(name string, cfg Config, how string) {
	l := ls.acquireLog(name)
	ls.mu.Lock()
	defer ls.mu.Unlock()
	l.pendingEnds = append(l.pendingEnds, runEnd{cfg, time.Now(), how, slices.Clone(l.streams)})
	if len(ls.ended) == 0 {
		time.AfterFunc(drainTime, ls.writePendingEnds)
	}
	ls.ended = append(ls.ended, l)
}

// writePendingEnds writes the pending end marks of all logs, one log after the other.
func (ls *Store) writePendingEnds() {
	ls.endsMu.Lock()
	defer ls.endsMu.Unlock()
	ls.mu.Lock()
	ended := ls.ended
	ls.ended = nil
	ls.mu.Unlock()
	for _, l := range ended {
		l.mu.Lock()
		l.writePendingEnds()
		l.mu.Unlock()
		l.release()
	}
}

// writePendingEnds writes the pending end marks of l, each after the remaining output of its run. Under
// mu.
func (l *childLog) writePendingEnds() {
	l.store.mu.Lock()
	ends := l.pendingEnds
	l.pendingEnds = nil
	l.store.mu.Unlock()
	if len(ends) == 0 {
		return
	}
	l.keepMarksOpen = true
	defer func() {
		l.keepMarksOpen = false
		l.fileForSource(Marks).close()
	}()
	for _, e := range ends {
		for _, s := range e.streams {
			s.copyAvailable(e.at)
		}
		if r := l.findOrStartRun(e.cfg); r.endedAt == 0 { // otherwise an earlier runner has written the mark
			r.endedAt = l.nextTimestamp(e.at)
			l.writeMarks(r.run, r.endedAt, formatMark(EventEnd, "run %d ended: %s", r.number, e.how))
		}
	}
}

func (l *childLog) firstPendingEnd() (e runEnd, waits bool) {
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	if len(l.pendingEnds) == 0 {
		return e, false
	}
	return l.pendingEnds[0], true
}

// writePendingMarks writes all marks that are due, including the starts of runs that have no output yet.
// Under mu.
func (l *childLog) writePendingMarks() {
	l.store.mu.Lock()
	streams := slices.Clone(l.streams)
	l.store.mu.Unlock()
	l.writePendingEnds()
	for _, s := range streams {
		s.resolveRun()
	}
}

// findOrStartRun returns the run that cfg describes. A new run gets the next number, and its start mark
// is written. Under mu.
func (l *childLog) findOrStartRun(cfg Config) *knownRun {
	next := &knownRun{run: run{cfg.Epoch, 1}}
	for _, r := range l.recentRuns() {
		// An epoch can be used again, for example when a node without a leader restarts a child.
		again := r.endedAt != 0 && cfg.Since.UnixNano() > r.endedAt
		if r.epoch == cfg.Epoch && !again {
			return r
		}
		next.number = max(next.number, r.number+1)
	}
	next.number = cmp.Or(uint32(cfg.Number), next.number)
	l.runs = append(l.runs[max(0, len(l.runs)-maxRecentRuns):], next)
	text := formatMark(EventStart, "run %d started", next.number)
	if cfg.To != "" {
		text += formatMark(EventElsewhere, "the output of run %d goes %s", next.number, cfg.describeDestination())
	}
	l.writeMarks(next.run, l.nextTimestamp(cfg.Since), text)
	l.saveBounds(cfg.Settings)
	return next
}

// recentRuns returns the last runs. The first call reads them from the index of the marks, which has one
// record for the start of each run and one for its end. Under mu.
func (l *childLog) recentRuns() []*knownRun {
	if l.runs != nil {
		return l.runs
	}
	seg, _ := l.fileForSource(Marks).openSegment(0) // if it is missing, the run numbers start over
	if seg == nil {
		return nil
	}
	defer seg.close()
	n := int(seg.index.limit / recordSize)
	for i := max(0, n-2*maxRecentRuns); i < n; i++ {
		rec := recordAt(seg.index.file, i)
		r := &knownRun{run: rec.run}
		var event [len(EventEnd)]byte
		if _, err := seg.data.file.ReadAt(event[:], rec.offset); err == nil && string(event[:]) == EventEnd {
			r.endedAt = rec.stamp
		}
		l.runs = append(slices.DeleteFunc(l.runs, func(start *knownRun) bool { return start.run == r.run }), r)
	}
	return l.runs
}

func formatMark(event, format string, args ...any) string {
	return event + " " + strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", " ") + "\n"
}

// writeMarks appends text to the file of marks. The file is rotated before a write, never after it, so
// that the current file always has the last run. The file is not kept open.
func (l *childLog) writeMarks(of run, stamp int64, text string) {
	f := l.fileForSource(Marks)
	if !l.keepMarksOpen {
		defer f.close()
	}
	if f.ensureOpen() == nil && f.size >= maxMarksFileSize {
		f.rotate()
	}
	if f.ensureOpen() == nil {
		f.run = of
		f.writeAllOrNothing(text, stamp)
		l.store.wakeFollowers(l.name)
	}
}

// nextTimestamp returns at in Unix nanoseconds, increased if necessary so that the timestamps of the log
// keep growing.
func (l *childLog) nextTimestamp(at time.Time) int64 {
	if t := at.UnixNano(); t > l.lastTimestamp || t < l.lastTimestamp-int64(maxClockStep) {
		l.lastTimestamp = t
	} else {
		l.lastTimestamp++
	}
	return l.lastTimestamp
}

func (l *childLog) setBounds(s Settings) {
	l.maxSize, l.keep = cmp.Or(max(0, s.MaxSize), l.store.maxSize), cmp.Or(max(0, s.Keep), l.store.keep)
	l.maxAge = max(0, s.MaxAge)
}

func (l *childLog) fileForSource(source string) *file {
	if l.files == nil {
		l.files = make(map[string]*file)
	}
	if l.files[source] == nil {
		l.files[source] = &file{log: l, source: source}
	}
	return l.files[source]
}

// acquireLog returns the log with this name. The caller must release it.
func (ls *Store) acquireLog(name string) *childLog {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	l := ls.logs[name]
	if l == nil {
		l = &childLog{store: ls, name: name}
		l.setBounds(Settings{})
		ls.logs[name] = l
	}
	l.refs++
	return l
}

// release drops a reference to l, and closes its files with the last reference. It may be called with or
// without l.mu.
func (l *childLog) release() {
	ls := l.store
	ls.mu.Lock()
	l.refs--
	if l.refs > 0 {
		ls.mu.Unlock()
		return
	}
	delete(ls.logs, l.name)
	for _, f := range l.files {
		delete(ls.openFiles, f)
	}
	ls.mu.Unlock()
	for _, f := range l.files { // no other goroutine can reach the files any more
		f.close()
	}
}

// hasOtherUsers reports whether somebody besides the caller has acquired the log.
func (l *childLog) hasOtherUsers() bool {
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	return l.refs > 1
}
