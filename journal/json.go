package journal

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
)

// FormatEnv is the variable that makes each line of the log an object of JSON, if it is "json". Unlike a flag,
// it reaches all processes of a node, and does not bother an older version after a downgrade.
const FormatEnv = "SELFWARE_LOG_FORMAT"

func wantsJSON() bool { return os.Getenv(FormatEnv) == "json" }

// formatter returns the handler for the chosen format.
func formatter(w io.Writer, o *slog.HandlerOptions) slog.Handler {
	if !wantsJSON() {
		return slog.NewTextHandler(w, o)
	}
	return uniqueKeys{slog.NewJSONHandler(w, &slog.HandlerOptions{Level: o.Level, ReplaceAttr: asInText})}
}

// uniqueKeys renames what a line says under a key that every line has, such as the node that it is about.
// Readers of JSON would keep only one of the two.
type uniqueKeys struct{ slog.Handler }

// Handle implements slog.Handler.
func (h uniqueKeys) Handle(ctx context.Context, r slog.Record) error {
	renamed := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	for a := range r.Attrs {
		switch a.Key {
		case slog.TimeKey, slog.LevelKey, slog.MessageKey, "node":
			a.Key = "about_" + a.Key
		}
		renamed.AddAttrs(a)
	}
	return h.Handler.Handle(ctx, renamed)
}

// WithAttrs implements slog.Handler.
func (h uniqueKeys) WithAttrs(attrs []slog.Attr) slog.Handler {
	return uniqueKeys{h.Handler.WithAttrs(attrs)}
}

// asInText keeps durations, epochs and the like from becoming bare numbers.
func asInText(_ []string, a slog.Attr) slog.Attr {
	if _, is := a.Value.Any().(fmt.Stringer); is && a.Value.Kind() != slog.KindTime {
		return slog.String(a.Key, a.Value.String())
	}
	return a
}

// formatted returns a text that is not from a log in the chosen format.
func formatted(level slog.Level, text string) string {
	if !wantsJSON() {
		return text
	}
	var line strings.Builder
	slog.NewLogLogger(formatter(&line, &slog.HandlerOptions{Level: level}), level).Print(text)
	return line.String()
}
