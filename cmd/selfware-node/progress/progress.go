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
	plainStep = 5 * time.Second
	// named is how many things Left names.
	named = 3

	erase = "\r\x1b[K"
	// A line that wraps could not be erased.
	noWrap, wrap = "\x1b[?7l", "\x1b[?7h"
)

// Display is where progress is shown.
type Display struct {
	W        io.Writer
	Terminal bool

	mu    sync.Mutex
	drawn bool
}

type key struct{}

// In returns a context whose waits are shown on d.
func (d *Display) In(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, d) }

// Beside returns a writer for other output, which may go to the same terminal.
func (d *Display) Beside(w io.Writer) io.Writer {
	if !d.Terminal {
		return w
	}
	return beside{d, w}
}

type beside struct {
	d *Display
	w io.Writer
}

// Write implements io.Writer.
func (b beside) Write(p []byte) (int, error) {
	b.d.mu.Lock()
	defer b.d.mu.Unlock()
	b.d.clear()
	return b.w.Write(p)
}

func (d *Display) clear() {
	if d.drawn {
		d.drawn = false
		fmt.Fprint(d.W, erase)
	}
}

// Wait is a time in which a command waits.
type Wait struct {
	d               *Display
	began, deadline time.Time
	what            string
	timer           *time.Timer // nil after End
}

// Begin begins a wait for something, which lasts until End. It tells of the deadline of ctx, if that has one.
func Begin(ctx context.Context, what string) *Wait {
	d, has := ctx.Value(key{}).(*Display)
	if !has {
		return &Wait{d: new(Display)}
	}
	w := &Wait{d: d, began: time.Now(), what: what}
	w.deadline, _ = ctx.Deadline()
	d.mu.Lock()
	defer d.mu.Unlock()
	w.timer = time.AfterFunc(time.Second, w.show)
	return w
}

// For says what is waited for now.
func (w *Wait) For(what string) {
	w.d.mu.Lock()
	defer w.d.mu.Unlock()
	w.what = what
}

// End ends the wait. Further calls do nothing.
func (w *Wait) End() {
	w.d.mu.Lock()
	defer w.d.mu.Unlock()
	if w.timer != nil {
		w.timer.Stop()
		w.timer = nil
		w.d.clear()
	}
}

func (w *Wait) show() {
	w.d.mu.Lock()
	defer w.d.mu.Unlock()
	if w.timer == nil {
		return
	}
	line := time.Since(w.began).Round(time.Second).String()
	if !w.deadline.IsZero() {
		line += " of " + w.deadline.Sub(w.began).Round(time.Second).String() + " at most"
	}
	line += ": waiting for " + strings.Map(printable, w.what)
	if w.d.drawn = w.d.Terminal; w.d.drawn {
		fmt.Fprint(w.d.W, erase+noWrap+line+wrap)
		w.timer.Reset(time.Second)
	} else {
		fmt.Fprintln(w.d.W, line)
		w.timer.Reset(plainStep)
	}
}

func printable(r rune) rune {
	if !unicode.IsPrint(r) {
		return '?'
	}
	return r
}

// Left says how many of all are left, and names the first: "2 of 5 children: a, b".
func Left(left []string, all int, things string) string {
	text := fmt.Sprintf("%d of %d %s: %s", len(left), max(all, len(left)), things, strings.Join(left[:min(len(left), named)], ", "))
	if len(left) > named {
		text += fmt.Sprintf(" and %d more", len(left)-named)
	}
	return text
}
