package logs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/metrics"
)

const (
	defaultTail  = 100
	maxTail      = 100_000
	maxLine      = 4 << 20 // a longer line is told in pieces
	maxFollowers = 256
	// halfLineDelay is how long a follower waits for the end of a line.
	halfLineDelay = 250 * time.Millisecond
)

var (
	// ErrNone: there is no log of this name, or all of its files are gone.
	ErrNone = errors.New("no logs")
	// ErrTooManyFollowers: as many readers follow logs as the store allows.
	ErrTooManyFollowers = errors.New("too many log followers")
)

// Options says which lines to read. The filters come first, then the tail is taken.
type Options struct {
	Follow bool   // go on with what is written from now on, until ctx ends
	Tail   int    // lines of each source to begin with; 0 = 100, negative = none, at most 100,000
	Stream string // "stdout", "stderr" or "both", which includes hooks; "" = both

	Last int  // instead of Tail: lines of all sources together
	All  bool // instead of both: all lines

	Since time.Time      // only lines from then on
	Run   int            // only the run with this number; -1 is the last one, -2 the one before
	Epoch uint64         // only the run with this epoch
	Grep  *regexp.Regexp // only lines that match

	// Details fills in all fields of Line. Without Grep it adds, for a follower, lines whose end takes
	// a while; and marks, unless Stream selects one stream.
	Details bool
}

// Line is one line of a log, without its newline.
type Line struct {
	Stream string // "stdout", also for a hook; "stderr"; or Marks
	Text   string

	Source  string    // Stream, or the name of a hook
	Time    time.Time // when it began to arrive; zero if that is unknown, as are Run and Epoch then
	Run     int
	Epoch   uint64
	Event   string // of a mark
	Partial bool   // the next Line of this source continues it
}

// Read calls emit for each line of the log called name, in the order of writing. Of files without
// an index it gives stderr first, then stdout. With Follow it then gives new lines as they arrive,
// over rotations and new streams, until ctx ends (its error is returned), the store is stopped
// (nil), or emit fails (that error). A follower that is slower than the rotation misses the files
// that are gone.
// If there was no stream of that name since Open, and there is no file, it returns ErrNone.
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
	if opt.Follow { // before the tail is read, or a line could fall between
		var err error
		if fresh, err = ls.follow(name); err != nil {
			return fmt.Errorf("cannot follow logs of %s: %w", name, err)
		}
		defer ls.unfollow(fresh)
	}
	r := &reader{log: ls.acquire(name), opt: opt, emit: emit}
	defer r.close()
	if err := r.open(); err != nil {
		return fmt.Errorf("cannot read logs of %s: %w", name, err)
	}
	r.seekTail(ctx)
	if err := r.merge(ctx); err != nil || !opt.Follow {
		return err
	}
	return r.follow(ctx, fresh)
}

// CheckName refuses names that could lead out of the folder of the store.
func CheckName(name string) error {
	if !fs.ValidPath(name) || name == "." {
		return fmt.Errorf("%q is not a slash-separated name", name)
	}
	return nil
}

func (ls *Store) follow(name string) (chan struct{}, error) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if len(ls.followers) >= maxFollowers {
		metrics.LimitFollowers.Reached()
		return nil, ErrTooManyFollowers
	}
	c := make(chan struct{}, 1)
	ls.followers[c] = name
	ls.following.Add(1)
	return c, nil
}

func (ls *Store) unfollow(c chan struct{}) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	delete(ls.followers, c)
	ls.following.Add(-1)
}

// reader merges the sources of one log. It looks at all of their files at one moment, under the
// lock of the log, so no line that it gets later is older than one it has.
type reader struct {
	log       *childLog
	opt       Options
	emit      func(Line) error
	cursors   []*cursor
	marksFrom int64 // older marks are before the tail
}

func (r *reader) open() error {
	l := r.log
	l.mu.Lock()
	defer l.mu.Unlock()
	l.catchUp()
	found, err := r.openFiles()
	if err != nil {
		return err
	}
	l.store.mu.Lock()
	known := l.store.known[l.name]
	l.store.mu.Unlock()
	if !found && !known {
		return ErrNone
	}
	return r.findRun()
}

func (r *reader) close() {
	for _, c := range r.cursors {
		c.close()
	}
	r.log.release()
}

func (r *reader) reads(source string) bool {
	if r.opt.Stream != "" {
		return source == r.opt.Stream
	}
	return source != Marks || r.opt.Details && r.opt.Grep == nil
}

func (r *reader) cursorOf(f *file) *cursor {
	i := slices.IndexFunc(r.cursors, func(c *cursor) bool { return c.file == f })
	if i < 0 {
		i, r.cursors = len(r.cursors), append(r.cursors, &cursor{file: f})
	}
	return r.cursors[i]
}

// openFiles opens the files that are new to r, and returns whether the log has any. Under its lock.
func (r *reader) openFiles() (bool, error) {
	found, err := r.log.onDisk()
	for _, source := range slices.Sorted(maps.Keys(found)) {
		if err == nil && r.reads(source) {
			err = r.cursorOf(r.log.file(source)).open(found[source])
		}
	}
	return len(found) > 0, err
}

// refresh takes in what was written since the last look.
func (r *reader) refresh() (err error) {
	r.log.mu.Lock()
	defer r.log.mu.Unlock()
	r.log.catchUp()
	current := true
	for source, f := range r.log.files {
		if r.reads(source) && !r.cursorOf(f).extend() {
			current = false
		}
	}
	if !current {
		_, err = r.openFiles()
	}
	return err
}

func (r *reader) follow(ctx context.Context, fresh <-chan struct{}) error {
	for {
		var due <-chan time.Time
		if slices.ContainsFunc(r.cursors, func(c *cursor) bool { return !c.since.IsZero() }) {
			due = time.After(halfLineDelay)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.log.store.done:
		case <-fresh:
		case <-due:
		}
		if err := r.refresh(); r.log.store.isStopped() {
			return nil
		} else if err != nil {
			return fmt.Errorf("cannot read logs of %s: %w", r.log.name, err)
		}
		if err := r.merge(ctx); err != nil {
			return err
		}
	}
}

// merge emits everything up to the present end, the oldest line first.
func (r *reader) merge(ctx context.Context) error {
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
		case !r.wanted(next):
		case next.skip == 0:
			if err := r.emit(r.line(next)); err != nil {
				return err
			}
		case next.whole:
			next.skip--
		}
		next.advance()
	}
	return ctx.Err()
}

// hasLine is true if c has something to pass on now.
func (r *reader) hasLine(c *cursor) bool {
	switch {
	case c.fill():
		return true
	case !r.opt.Follow:
		return c.finish()
	case !r.opt.Details || r.opt.Grep != nil || len(c.ready()) == 0:
		return false
	case c.since.IsZero():
		c.since = time.Now()
	}
	return time.Since(c.since) >= halfLineDelay
}

func (r *reader) line(c *cursor) Line {
	l := Line{Stream: c.file.source, Text: string(c.ready())}
	if l.Stream == Marks {
		l.Event, l.Text, _ = strings.Cut(l.Text, " ")
	} else if !slices.Contains(Streams[:], l.Stream) {
		l.Stream = Streams[0]
	}
	if r.opt.Details {
		l.Source, l.Time, l.Run, l.Epoch, l.Partial = c.file.source, c.record.time(), int(c.record.number), c.record.epoch, !c.whole
	}
	return l
}
