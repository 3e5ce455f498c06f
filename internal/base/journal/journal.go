package journal

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
	"unicode"
)

// Env is the environment variable in which systemd identifies the journal. A process that inherits this
// process's stderr must inherit the variable too.
const Env = "JOURNAL_STREAM"

// maxLineBytes is the length above which a line is split. The journal itself splits lines after 48 KiB,
// and the remainder would have no priority.
const maxLineBytes = 40 << 10

// Connected reports whether stderr is the journal.
func Connected() bool { return isJournal(syscall.Stderr, os.Getenv(Env)) }

func isJournal(fd int, journalStream string) bool {
	var s syscall.Stat_t
	return journalStream != "" && syscall.Fstat(fd, &s) == nil && journalStream == fmt.Sprintf("%d:%d", s.Dev, s.Ino)
}

// NewHandler returns the handler for the log of a node on stderr.
func NewHandler(level slog.Leveler) slog.Handler {
	o := &slog.HandlerOptions{Level: level}
	if Connected() {
		return newJournalHandler(os.Stderr, o)
	}
	return newTextOrJSONHandler(stderrWithTail(), o)
}

// Text formats a text that does not come from a logger, so that it can be written to stderr between log
// lines.
func Text(level slog.Level, text string) string {
	text = formatAsJSONIfEnabled(level, text)
	if !Connected() {
		return text
	}
	return prefixWithPriority(level, strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return '?'
		}
		return r
	}, text))
}

// journalHandler is a slog.Handler that writes lines with a priority and without a timestamp.
type journalHandler struct {
	slog.Handler
	out *priorityWriter
}

func newJournalHandler(w io.Writer, o *slog.HandlerOptions) slog.Handler {
	out := &priorityWriter{w: w}
	return &journalHandler{Handler: newTextOrJSONHandler(out, o), out: out}
}

// Handle implements slog.Handler.
func (h *journalHandler) Handle(ctx context.Context, r slog.Record) error {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.out.level = r.Level
	r.Time = time.Time{}
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h *journalHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &journalHandler{Handler: h.Handler.WithAttrs(attrs), out: h.out}
}

// WithGroup implements slog.Handler.
func (h *journalHandler) WithGroup(name string) slog.Handler {
	return &journalHandler{Handler: h.Handler.WithGroup(name), out: h.out}
}

// priorityWriter puts the priority in front of each record that a slog handler writes.
type priorityWriter struct {
	w     io.Writer
	mu    sync.Mutex
	level slog.Level // of the record that is being written
}

func (o *priorityWriter) Write(line []byte) (int, error) {
	_, err := io.WriteString(o.w, prefixWithPriority(o.level, string(line)))
	return len(line), err
}

// prefixWithPriority puts the priority before each line of a text, and splits lines that are longer than
// maxLineBytes.
func prefixWithPriority(level slog.Level, text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		for len(line) > maxLineBytes {
			fmt.Fprintf(&b, "<%d>%s\n", syslogPriority(level), line[:maxLineBytes])
			line = line[maxLineBytes:]
		}
		fmt.Fprintf(&b, "<%d>%s", syslogPriority(level), line)
	}
	return b.String()
}

func syslogPriority(l slog.Level) int {
	switch {
	case l >= slog.LevelError:
		return 3
	case l >= slog.LevelWarn:
		return 4
	case l > slog.LevelInfo:
		return 5
	case l == slog.LevelInfo:
		return 6
	}
	return 7
}
