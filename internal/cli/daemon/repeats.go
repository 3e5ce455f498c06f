//go:build linux && !clientonly

package daemon

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// firstPause is the shortest time between two equal lines. Each time a line is written after a
	// pause, its next pause is twice as long, up to maxPause.
	firstPause, maxPause = 10 * time.Second, time.Hour
	// forgetLineAfter is how long a line must be absent after its pause to count as new again.
	forgetLineAfter = time.Minute
	// maxTrackedLines is how many different lines are tracked. Further lines are written every time.
	maxTrackedLines = 512
	// maxBurstLines is how many lines that differ only in their child are written within firstPause.
	maxBurstLines = 20
)

// dedupHandler is a slog.Handler that collapses a repeated line into one line with a count. Without it,
// a node that has no leader would log the same line a dozen times a second. Lines that differ only in
// durations count as equal.
//
// When a thousand children start at once, it writes the first lines, and then how many others there
// were.
type dedupHandler struct {
	slog.Handler
	attrsKey string // identifies the attributes of this handler
	state    *dedupState
}

// dedupState is shared by a dedupHandler and all handlers derived from it.
type dedupState struct {
	mu     sync.Mutex
	lines  map[string]*recentLine
	bursts map[string]*lineBurst // by level and message, so the code bounds their number
}

// lineBurst counts the recent lines that have the same level and message and are each about one child.
type lineBurst struct {
	until   time.Time // the end of the pause
	written int
	others  int // suppressed lines
	last    slog.Record
}

// recentLine is a line that was written recently.
type recentLine struct {
	until time.Time // the end of its pause
	pause time.Duration
	times int // suppressed repeats in this pause
	last  slog.Record
}

func newDedupHandler(h slog.Handler) slog.Handler {
	return &dedupHandler{Handler: h, state: &dedupState{lines: make(map[string]*recentLine), bursts: make(map[string]*lineBurst)}}
}

// WithAttrs implements slog.Handler.
func (h *dedupHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &dedupHandler{Handler: h.Handler.WithAttrs(attrs), attrsKey: h.attrsKey + keyIgnoringDurations(attrs), state: h.state}
}

// WithGroup implements slog.Handler.
func (h *dedupHandler) WithGroup(name string) slog.Handler {
	return &dedupHandler{Handler: h.Handler.WithGroup(name), attrsKey: h.attrsKey + name + "\x00", state: h.state}
}

// Handle implements slog.Handler.
func (h *dedupHandler) Handle(ctx context.Context, r slog.Record) error {
	var attrs []slog.Attr
	r.Attrs(func(a slog.Attr) bool { attrs = append(attrs, a); return true })
	kind := fmt.Sprint(h.attrsKey, r.Level, "\x00", r.Message, "\x00")
	key := kind + keyIgnoringDurations(attrs)
	if slices.ContainsFunc(attrs, isChildPathAttr) && !h.state.allowInBurst(kind, r, h.writeBurstSummary) {
		return nil
	}
	if !h.state.allowLine(key, r, func(l *recentLine) { h.writeRepeatCount(l) }) {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

func isChildPathAttr(a slog.Attr) bool { return a.Key == "path" }

// allowInBurst reports whether to write another line about a child. kind identifies the line's level and
// message. A suppressed line is counted, and onPauseEnd is called when the pause ends.
func (w *dedupState) allowInBurst(kind string, r slog.Record, onPauseEnd func(*lineBurst)) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.bursts[kind]
	if b == nil || !time.Now().Before(b.until) && b.others == 0 {
		b = &lineBurst{until: time.Now().Add(firstPause)}
		w.bursts[kind] = b
	}
	if b.written < maxBurstLines {
		b.written++
		return true
	}
	b.others++
	if b.others == 1 {
		time.AfterFunc(time.Until(b.until), func() { onPauseEnd(b) })
	}
	b.last = r.Clone()
	return false
}

// writeBurstSummary writes the last suppressed line of a burst, with the number of other suppressed
// lines.
func (h *dedupHandler) writeBurstSummary(b *lineBurst) {
	h.state.mu.Lock()
	r, others := b.last, b.others-1
	*b = lineBurst{}
	h.state.mu.Unlock()
	r.Time = time.Now()
	if others > 0 {
		r.AddAttrs(slog.Int("others", others), slog.Duration("within", firstPause))
	}
	_ = h.Handler.Handle(context.Background(), r)
}

// allowLine reports whether to write a line now. A suppressed line is counted, and onPauseEnd is called
// when its pause ends.
func (w *dedupState) allowLine(key string, r slog.Record, onPauseEnd func(*recentLine)) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	now, l := time.Now(), w.lines[key]
	switch {
	case l == nil && len(w.lines) >= maxTrackedLines && !w.dropExpiredLines(now):
		return true
	case l == nil, now.Sub(l.until) >= forgetLineAfter:
		w.lines[key] = &recentLine{until: now.Add(firstPause), pause: firstPause}
		return true
	case l.times == 0 && !now.Before(l.until):
		l.startNextPause(now)
		return true
	}
	l.times++
	if l.times == 1 {
		time.AfterFunc(l.until.Sub(now), func() { onPauseEnd(l) })
	}
	l.last = r.Clone()
	return false
}

func (l *recentLine) startNextPause(now time.Time) {
	l.pause = min(2*l.pause, maxPause)
	l.until, l.times = now.Add(l.pause), 0
}

// dropExpiredLines drops the lines that have not been logged for a long time, and reports whether there
// were any.
func (w *dedupState) dropExpiredLines(now time.Time) bool {
	before := len(w.lines)
	for key, l := range w.lines { // order-free: all of them
		if l.times == 0 && now.Sub(l.until) >= forgetLineAfter {
			delete(w.lines, key)
		}
	}
	return len(w.lines) < before
}

// writeRepeatCount writes a line with the number of times it was suppressed during its pause.
func (h *dedupHandler) writeRepeatCount(l *recentLine) {
	h.state.mu.Lock()
	r, times, pause := l.last, l.times, l.pause
	l.startNextPause(time.Now())
	h.state.mu.Unlock()
	r.Time = time.Now()
	r.AddAttrs(slog.Int("repeated", times), slog.Duration("within", pause))
	_ = h.Handler.Handle(context.Background(), r)
}

// keyIgnoringDurations returns a key that is equal for attributes that differ only in durations.
func keyIgnoringDurations(attrs []slog.Attr) string {
	var b strings.Builder
	for _, a := range attrs {
		b.WriteString(a.Key)
		if v := a.Value.Resolve(); v.Kind() != slog.KindDuration {
			b.WriteString("=" + v.String())
		}
		b.WriteByte(0)
	}
	return b.String()
}
