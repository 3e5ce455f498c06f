package progress

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
	"unicode"
)

const (
	// Without a terminal, lines are at least plainLineInterval apart, and the same text is repeated after repeatInterval.
	plainLineInterval = 5 * time.Second
	repeatInterval    = time.Minute
	// maxNamed is how many items Left lists by name.
	maxNamed = 3

	eraseLine = "\r\x1b[K"
	// Line wrapping is turned off while drawing, because a wrapped line could not be erased.
	noWrap, wrap = "\x1b[?7l", "\x1b[?7h"
)

// Display is where progress is shown.
type Display struct {
	W        io.Writer
	Terminal bool

	mu    sync.Mutex
	drawn bool
}

type displayKey struct{}

// In returns a context whose waits are shown on d.
func (d *Display) In(ctx context.Context) context.Context {
	return context.WithValue(ctx, displayKey{}, d)
}

// Beside returns a writer for other output, which may go to the same terminal. The writer erases the
// progress line before each write.
func (d *Display) Beside(w io.Writer) io.Writer {
	if !d.Terminal {
		return w
	}
	return erasingWriter{d, w}
}

type erasingWriter struct {
	d *Display
	w io.Writer
}

// Write implements io.Writer.
func (b erasingWriter) Write(p []byte) (int, error) {
	b.d.mu.Lock()
	defer b.d.mu.Unlock()
	b.d.eraseProgressLine()
	return b.w.Write(p)
}

func (d *Display) eraseProgressLine() {
	if d.drawn {
		d.drawn = false
		fmt.Fprint(d.W, eraseLine)
	}
}

// Wait is one period during which a command waits.
type Wait struct {
	d               *Display
	began, deadline time.Time
	what            string
	timer           *time.Timer // nil after End
	printed         string      // the value of what in the last plain line
	printedAt       time.Time
}

// Begin starts a wait for what, which lasts until End. If ctx has a deadline, the progress line shows
// it.
func Begin(ctx context.Context, what string) *Wait {
	d, has := ctx.Value(displayKey{}).(*Display)
	if !has {
		return &Wait{d: new(Display)}
	}
	w := &Wait{d: d, began: time.Now(), what: what}
	w.deadline, _ = ctx.Deadline()
	d.mu.Lock()
	defer d.mu.Unlock()
	w.timer = time.AfterFunc(time.Second, w.drawProgressLine)
	return w
}

// For changes the description of what the command is waiting for.
func (w *Wait) For(what string) {
	w.d.mu.Lock()
	defer w.d.mu.Unlock()
	w.what = what
}

// Refine is like For, but without a terminal the new description causes no line of its own.
func (w *Wait) Refine(what string) {
	w.d.mu.Lock()
	defer w.d.mu.Unlock()
	w.what, w.printed = what, what
}

// End ends the wait. Further calls do nothing.
func (w *Wait) End() {
	w.d.mu.Lock()
	defer w.d.mu.Unlock()
	if w.timer != nil {
		w.timer.Stop()
		w.timer = nil
		w.d.eraseProgressLine()
	}
}

func (w *Wait) drawProgressLine() {
	w.d.mu.Lock()
	defer w.d.mu.Unlock()
	if w.timer == nil {
		return
	}
	line := time.Since(w.began).Round(time.Second).String()
	if !w.deadline.IsZero() {
		line += " of " + w.deadline.Sub(w.began).Round(time.Second).String() + " at most"
	}
	line += ": waiting for " + strings.Map(replaceUnprintable, w.what)
	w.d.drawn = w.d.Terminal
	if w.d.drawn {
		fmt.Fprint(w.d.W, eraseLine+noWrap+line+wrap)
		w.timer.Reset(time.Second)
		return
	}
	if w.what != w.printed || time.Since(w.printedAt) >= repeatInterval {
		fmt.Fprintln(w.d.W, line)
		w.printed, w.printedAt = w.what, time.Now()
	}
	w.timer.Reset(plainLineInterval)
}

func replaceUnprintable(r rune) rune {
	if !unicode.IsPrint(r) {
		return '?'
	}
	return r
}

// Left says how many of all things are left, and names the first few: "2 of 5 children: a, b".
func Left(left []string, all int, things string) string {
	if max(all, len(left)) == 1 {
		things = strings.Replace(things, "children", "child", 1)
	}
	text := fmt.Sprintf("%d of %d %s: %s", len(left), max(all, len(left)), things, strings.Join(left[:min(len(left), maxNamed)], ", "))
	if len(left) > maxNamed {
		text += fmt.Sprintf(" and %d more", len(left)-maxNamed)
	}
	return text
}
