package logs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/metrics"
)

const (
	defaultTail  = 100
	maxTail      = 100_000
	maxLine      = 4 << 20 // a longer line is emitted in pieces
	maxFollowers = 256
	// halfLineDelay is how long a follower waits for the end of a line.
	halfLineDelay = 250 * time.Millisecond
)

var (
	// ErrNone means that there is no log with this name, or that all of its files are gone.
	ErrNone = errors.New("no logs")
	// ErrTooManyFollowers means that the limit of readers that follow logs is reached.
	ErrTooManyFollowers = errors.New("too many log followers")
)

// Options selects the lines to read. The filters are applied first, and the tail is taken from the
// result.
type Options struct {
	Follow bool   // keep emitting new lines until ctx ends
	Tail   int    // how many existing lines of each source to emit; 0 = 100, negative = none, at most 100,000
	Stream string // "stdout", "stderr" or "both", which includes hooks; "" = both

	Last int  // replaces Tail: how many lines of all sources together
	All  bool // replaces Tail and Last: emit all lines

	Since time.Time      // only lines from this time on
	Run   int            // only the run with this number; -1 is the last one, -2 the one before
	Epoch uint64         // only the run with this epoch
	Grep  *regexp.Regexp // only lines that match

	// Details fills in all fields of Line. If Grep is nil, it also adds marks (unless Stream selects one
	// stream) and, with Follow, incomplete lines whose end is slow to arrive.
	Details bool
	// Resumes says that a follower has read the log up to Since.
	Resumes bool
}

// Line is one line of a log, without its newline.
type Line struct {
	Stream string // "stdout", also for a hook; "stderr"; or Marks
	Text   string

	Source  string    // Stream, or the name of a hook
	Time    time.Time // when the line began to arrive; if that is unknown, Time, Run and Epoch are zero
	Run     int
	Epoch   uint64
	Event   string // for a mark: EventStart, EventElsewhere, EventEnd or EventMissing
	Partial bool   // the next Line of this source continues it
}

// Read calls emit for each line of the log called name, in the order of writing. For files without an
// index it emits stderr first, then stdout. It returns ErrNone if the log has no file and has had no
// stream since Open, or since its files expired.
//
// With Follow, Read then emits new lines as they arrive, across rotations and new streams. It returns
// ctx's error when ctx ends, nil when the store is stopped, and emit's error if emit fails. A follower
// that is slower than the rotation misses the files that have been deleted. With Details, it then gets
// a line with EventMissing.
func (ls *Store) Read(ctx context.Context, name string, opt Options, emit func(Line) error) error {
	if err := CheckName(name); err != nil {
		return fmt.Errorf("cannot read logs: %v", err)
	}
	if opt.Stream == "both" {
		opt.Stream = ""
	}
	if opt.Stream != "" && !slices.Contains(Streams[:], opt.Stream) {
		return fmt.Errorf("cannot read logs of %s: stream %q is not stdout, stderr or both", name, opt.Stream)
	}
	var fresh chan struct{}
	if opt.Follow { // register before reading the tail, or a line could be missed in between
		var err error
		if fresh, err = ls.addFollower(name); err != nil {
			return fmt.Errorf("cannot follow logs of %s: %w", name, err)
		}
		defer ls.removeFollower(fresh)
	}
	r := &reader{log: ls.acquireLog(name), opt: opt, emit: emit}
	defer r.close()
	if err := r.open(); err != nil {
		return fmt.Errorf("cannot read logs of %s: %w", name, err)
	}
	for _, c := range r.cursors { // a new reader does not miss what was deleted before it began
		c.mayLackFiles = c.mayLackFiles && opt.Resumes && c.beginsAfter(opt.Since)
	}
	if err := r.reportMissingFiles(); err != nil {
		return err
	}
	r.seekTail(ctx)
	if err := r.emitMergedLines(ctx); err != nil || !opt.Follow {
		return err
	}
	return r.followNewLines(ctx, fresh)
}

// Names returns the names of the logs at or below top.
func (ls *Store) Names(ctx context.Context, top string) ([]string, error) {
	found := make(map[string]bool)
	err := fs.WalkDir(ls.root.FS(), top, func(name string, e fs.DirEntry, err error) error {
		if err != nil && !isNotExist(err) {
			return err
		}
		if err == nil && name != top && !e.IsDir() && logFilePattern.MatchString(e.Name()) {
			found[path.Dir(name)] = true
		}
		return ctx.Err()
	})
	return slices.Sorted(maps.Keys(found)), err
}

// CheckName refuses names that could lead out of the folder of the store.
func CheckName(name string) error {
	if !fs.ValidPath(name) || name == "." {
		return fmt.Errorf("%q is not a slash-separated name", name)
	}
	return nil
}

func (ls *Store) addFollower(name string) (chan struct{}, error) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if len(ls.followers) >= maxFollowers {
		metrics.LimitFollowers.Reached()
		return nil, ErrTooManyFollowers
	}
	c := make(chan struct{}, 1)
	ls.followers[c] = name
	ls.followerCount.Add(1)
	return c, nil
}

func (ls *Store) removeFollower(c chan struct{}) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	delete(ls.followers, c)
	ls.followerCount.Add(-1)
}

// reader merges the sources of one log. It takes the sizes of all their files at one moment, under the
// lock of the log, so a line that it reads later is never older than a line that it has already read.
type reader struct {
	log       *childLog
	opt       Options
	emit      func(Line) error
	cursors   []*cursor
	marksFrom int64 // marks before this timestamp are older than the tail, and are left out
}

func (r *reader) open() error {
	l := r.log
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writePendingMarks()
	found, err := r.openNewFiles()
	if err != nil {
		return err
	}
	l.store.mu.Lock()
	known := l.store.known[l.name]
	l.store.mu.Unlock()
	if !found && !known {
		return ErrNone
	}
	return r.resolveRunNumber()
}

func (r *reader) close() {
	for _, c := range r.cursors {
		c.close()
	}
	r.log.release()
}

func (r *reader) wantsSource(source string) bool {
	if r.opt.Stream != "" {
		return source == r.opt.Stream
	}
	return source != Marks || r.opt.Details && r.opt.Grep == nil
}

func (r *reader) cursorForFile(f *file) *cursor {
	i := slices.IndexFunc(r.cursors, func(c *cursor) bool { return c.file == f })
	if i < 0 {
		i, r.cursors = len(r.cursors), append(r.cursors, &cursor{file: f})
	}
	return r.cursors[i]
}

// openNewFiles opens the files that r has not opened yet, and reports whether the log has any files.
// Under the lock of the log.
func (r *reader) openNewFiles() (logHasFiles bool, err error) {
	found, err := r.log.listFileNumbers()
	for _, source := range slices.Sorted(maps.Keys(found)) {
		if err == nil && r.wantsSource(source) {
			err = r.cursorForFile(r.log.fileForSource(source)).openNewerFiles(found[source])
		}
	}
	return len(found) > 0, err
}

// refreshCursors extends the cursors to what has been written since the last call.
func (r *reader) refreshCursors() (err error) {
	r.log.mu.Lock()
	defer r.log.mu.Unlock()
	r.log.writePendingMarks()
	current := true
	for source, f := range r.log.files {
		if r.wantsSource(source) && !r.cursorForFile(f).dropReadSegmentsAndExtendLast() {
			current = false
		}
	}
	if !current {
		_, err = r.openNewFiles()
	}
	return err
}

func (r *reader) followNewLines(ctx context.Context, fresh <-chan struct{}) error {
	for {
		var due <-chan time.Time
		if slices.ContainsFunc(r.cursors, func(c *cursor) bool { return !c.incompleteSince.IsZero() }) {
			due = time.After(halfLineDelay)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.log.store.done:
		case <-fresh:
		case <-due:
		}
		if err := r.refreshCursors(); r.log.store.isStopped() {
			return nil
		} else if err != nil {
			return fmt.Errorf("cannot read logs of %s: %w", r.log.name, err)
		}
		if err := r.reportMissingFiles(); err != nil {
			return err
		}
		if err := r.emitMergedLines(ctx); err != nil {
			return err
		}
	}
}

// reportMissingFiles emits a line with EventMissing for each source that may have lost files since the last call.
func (r *reader) reportMissingFiles() error {
	for _, c := range r.cursors {
		lacksFiles := c.mayLackFiles
		c.mayLackFiles = false
		if !lacksFiles || !r.opt.Details || c.file.source == Marks {
			continue
		}
		text := "the log of " + c.file.source + " was rotated faster than it was read"
		if err := r.emit(Line{Stream: Marks, Source: Marks, Event: EventMissing, Text: text}); err != nil {
			return err
		}
	}
	return nil
}

// emitMergedLines emits all lines up to the current end of the log, oldest first.
func (r *reader) emitMergedLines(ctx context.Context) error {
	for ctx.Err() == nil {
		var next *cursor
		for _, c := range r.cursors {
			if r.hasLine(c) && (next == nil || c.order < next.order) {
				next = c
			}
		}
		if next == nil {
			return nil
		}
		switch {
		case !r.matchesFilters(next):
		case next.skip == 0:
			if err := r.emit(r.currentLine(next)); err != nil {
				return err
			}
		case next.complete:
			next.skip--
		}
		next.dropEmittedText()
	}
	return ctx.Err()
}

// hasLine reports whether c has something to emit now.
func (r *reader) hasLine(c *cursor) bool {
	switch {
	case c.readLine():
		return true
	case !r.opt.Follow:
		return c.completeLastLine()
	case !r.opt.Details || r.opt.Grep != nil || len(c.emittableText()) == 0:
		return false
	case c.incompleteSince.IsZero():
		c.incompleteSince = time.Now()
	}
	return time.Since(c.incompleteSince) >= halfLineDelay
}

func (r *reader) currentLine(c *cursor) Line {
	l := Line{Stream: c.file.source, Text: string(c.emittableText())}
	if l.Stream == Marks {
		l.Event, l.Text, _ = strings.Cut(l.Text, " ")
	} else if !slices.Contains(Streams[:], l.Stream) {
		l.Stream = Streams[0]
	}
	if r.opt.Details {
		l.Source = c.file.source
		l.Time = c.record.arrivalTime()
		l.Run = int(c.record.number)
		l.Epoch = c.record.epoch
		l.Partial = !c.complete
	}
	return l
}
