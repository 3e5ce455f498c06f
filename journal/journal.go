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

// Env is the variable in which systemd names the journal. A process that gets the stderr of this one
// must get it too.
const Env = "JOURNAL_STREAM"

// maxLine is the longest line that is written as one, in bytes. The journal itself cuts after 48 KiB,
// and what follows would have no priority.
const maxLine = 40 << 10

// Connected tells whether stderr is the journal.
func Connected() bool { return isJournal(syscall.Stderr, os.Getenv(Env)) }

func isJournal(fd int, name string) bool {
	var s syscall.Stat_t
	return name != "" && syscall.Fstat(fd, &s) == nil && name == fmt.Sprintf("%d:%d", s.Dev, s.Ino)
}

// NewHandler returns the handler for the log of a node on stderr.
func NewHandler(level slog.Leveler) slog.Handler {
	o := &slog.HandlerOptions{Level: level}
	if Connected() {
		return newHandler(os.Stderr, o)
	}
	return formatter(stderr(), o)
}

// Text returns a text for stderr that is not from a log.
func Text(level slog.Level, text string) string {
	if text = formatted(level, text); !Connected() {
		return text
	}
	return mark(level, strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return '?'
		}
		return r
	}, text))
}

// handler writes for the journal.
type handler struct {
	slog.Handler
	out *output
}

func newHandler(w io.Writer, o *slog.HandlerOptions) slog.Handler {
	out := &output{w: w}
	return &handler{Handler: formatter(out, o), out: out}
}

// Handle implements slog.Handler.
func (h *handler) Handle(ctx context.Context, r slog.Record) error {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.out.level = r.Level
	r.Time = time.Time{}
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &handler{Handler: h.Handler.WithAttrs(attrs), out: h.out}
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	return &handler{Handler: h.Handler.WithGroup(name), out: h.out}
}

// output marks what a formatter writes: one line for each record.
type output struct {
	w     io.Writer
	mu    sync.Mutex
	level slog.Level // of the record that is being written
}

func (o *output) Write(line []byte) (int, error) {
	_, err := io.WriteString(o.w, mark(o.level, string(line)))
	return len(line), err
}

// mark puts the priority before each line of a text.
func mark(level slog.Level, text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		for len(line) > maxLine {
			fmt.Fprintf(&b, "<%d>%s\n", priority(level), line[:maxLine])
			line = line[maxLine:]
		}
		fmt.Fprintf(&b, "<%d>%s", priority(level), line)
	}
	return b.String()
}

// priority returns what syslog calls a level.
func priority(l slog.Level) int {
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
