package logs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Marks is the source of the lines that tell of runs. In its file each begins with its event.
const Marks = "selfware"

// The events of marks.
const (
	EventStart     = "start"
	EventElsewhere = "elsewhere" // the output of the run does not go into this log
	EventEnd       = "end"
)

const (
	// maxMarks is the size at which the file of marks is rotated, in bytes.
	maxMarks = 256 << 10
	// maxRecent is how many runs a log remembers, for output that comes late.
	maxRecent = 8
	// maxClockStep is how far the clock may go back while the times in a log stand still. After a
	// longer step true times matter more than the order across it.
	maxClockStep = time.Minute
)

// childLog is one log, for as long as somebody writes or reads it.
type childLog struct {
	store *Store
	name  string

	// Under Store.mu, which nobody holds while waiting for a disk.
	refs    int
	streams []*Stream
	ends    []runEnd // not written yet

	mu      sync.Mutex // held while its pipes are read and its files change
	files   map[string]*file
	runs    []*knownRun // the oldest first
	last    int64       // the latest stamp
	maxSize int64
	keep    int
	maxAge  time.Duration // 0 = files are not deleted for their age
	outbox  outbox
	marking bool // more marks follow at once
}

type knownRun struct {
	run
	ended int64 // the stamp of its end; 0 = it goes on
}

type runEnd struct {
	cfg     Config
	at      time.Time
	how     string
	streams []*Stream // of the log at that time
}

// Ended notes that the program of a run has ended, and how. That is written a moment later, or
// before anything else is written to the log or read from it: a restart has the disk to itself.
func (ls *Store) Ended(name string, cfg Config, how string) {
	l := ls.acquire(name)
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if l.ends = append(l.ends, runEnd{cfg, time.Now(), how, slices.Clone(l.streams)}); len(ls.ended) == 0 {
		time.AfterFunc(drainTime, ls.writeEnds)
	}
	ls.ended = append(ls.ended, l)
}

// writeEnds writes the ends that wait, one log after the other.
func (ls *Store) writeEnds() {
	ls.ending.Lock()
	defer ls.ending.Unlock()
	ls.mu.Lock()
	ended := ls.ended
	ls.ended = nil
	ls.mu.Unlock()
	for _, l := range ended {
		l.mu.Lock()
		l.writeEnds()
		l.mu.Unlock()
		l.release()
	}
}

// writeEnds writes the ends that wait, each after what is left of its output. Under mu.
func (l *childLog) writeEnds() {
	l.store.mu.Lock()
	ends := l.ends
	l.ends = nil
	l.store.mu.Unlock()
	if len(ends) == 0 {
		return
	}
	l.marking = true
	defer func() {
		l.marking = false
		l.file(Marks).shut()
	}()
	for _, e := range ends {
		for _, s := range e.streams {
			s.empty(e.at)
		}
		if r := l.runOf(e.cfg); r.ended == 0 { // else an earlier runner has written it
			r.ended = l.stamp(e.at)
			l.mark(r.run, r.ended, markLine(EventEnd, "run %d ended: %s", r.number, e.how))
		}
	}
}

func (l *childLog) firstEnd() (e runEnd, waits bool) {
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	if len(l.ends) == 0 {
		return e, false
	}
	return l.ends[0], true
}

// catchUp writes all marks that are due, also the starts of silent runs. Under mu.
func (l *childLog) catchUp() {
	l.store.mu.Lock()
	streams := slices.Clone(l.streams)
	l.store.mu.Unlock()
	l.writeEnds()
	for _, s := range streams {
		s.identify()
	}
}

// runOf returns the run that cfg describes. A new one gets the next number, and its start is
// written. Under mu.
func (l *childLog) runOf(cfg Config) *knownRun {
	next := &knownRun{run: run{cfg.Epoch, 1}}
	for _, r := range l.recentRuns() {
		// An epoch can come again, as when a node without a leader restarts a child.
		again := r.ended != 0 && cfg.Since.UnixNano() > r.ended
		if r.epoch == cfg.Epoch && !again {
			return r
		}
		next.number = max(next.number, r.number+1)
	}
	next.number = cmp.Or(uint32(cfg.Number), next.number)
	l.runs = append(l.runs[max(0, len(l.runs)-maxRecent):], next)
	text := markLine(EventStart, "run %d started", next.number)
	if cfg.To != "" {
		text += markLine(EventElsewhere, "the output of run %d goes %s", next.number, cfg.destination())
	}
	l.mark(next.run, l.stamp(cfg.Since), text)
	l.storeBounds(cfg.Settings)
	return next
}

// recentRuns returns the last runs. At first it reads them from the index of the marks, which has
// one record for the start of each, and one for its end. Under mu.
func (l *childLog) recentRuns() []*knownRun {
	if l.runs != nil {
		return l.runs
	}
	seg, _ := l.file(Marks).openSegment(0) // without it, the numbers start over
	if seg == nil {
		return nil
	}
	defer seg.close()
	n := int(seg.index.limit / recordSize)
	for i := max(0, n-2*maxRecent); i < n; i++ {
		rec := recordAt(seg.index.file, i)
		r := &knownRun{run: rec.run}
		var event [len(EventEnd)]byte
		if _, err := seg.data.file.ReadAt(event[:], rec.offset); err == nil && string(event[:]) == EventEnd {
			r.ended = rec.stamp
		}
		l.runs = append(slices.DeleteFunc(l.runs, func(start *knownRun) bool { return start.run == r.run }), r)
	}
	return l.runs
}

func markLine(event, format string, args ...any) string {
	return event + " " + strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", " ") + "\n"
}

// mark writes marks. Their file is rotated before a write, so that it always has the last run, and
// is not kept open.
func (l *childLog) mark(of run, stamp int64, text string) {
	f := l.file(Marks)
	if !l.marking {
		defer f.shut()
	}
	if f.ready() == nil && f.size >= maxMarks {
		f.rotate()
	}
	if f.ready() == nil {
		f.run = of
		f.putWhole(text, stamp)
		l.store.wrote(l.name)
	}
}

// stamp returns at, or a little more so that the stamps of a log grow.
func (l *childLog) stamp(at time.Time) int64 {
	if t := at.UnixNano(); t > l.last || t < l.last-int64(maxClockStep) {
		l.last = t
	} else {
		l.last++
	}
	return l.last
}

func (l *childLog) setBounds(s Settings) {
	l.maxSize, l.keep = cmp.Or(max(0, s.MaxSize), l.store.max), cmp.Or(max(0, s.Keep), l.store.keep)
	l.maxAge = max(0, s.MaxAge)
}

func (l *childLog) file(source string) *file {
	if l.files == nil {
		l.files = make(map[string]*file)
	}
	if l.files[source] == nil {
		l.files[source] = &file{log: l, source: source}
	}
	return l.files[source]
}

// acquire returns the log of a name, until release.
func (ls *Store) acquire(name string) *childLog {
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

// release may be called with or without mu.
func (l *childLog) release() {
	ls := l.store
	ls.mu.Lock()
	if l.refs--; l.refs > 0 {
		ls.mu.Unlock()
		return
	}
	delete(ls.logs, l.name)
	for _, f := range l.files {
		delete(ls.open, f)
	}
	ls.mu.Unlock()
	for _, f := range l.files { // nobody else can reach them any more
		f.shut()
	}
}

// inUse is true if somebody besides the caller has acquired the log.
func (l *childLog) inUse() bool {
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	return l.refs > 1
}
