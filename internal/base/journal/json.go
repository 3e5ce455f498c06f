package journal

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
)

// FormatEnv is the environment variable that selects the log format. If it is "json", each line is a
// JSON object. Unlike a flag, a variable reaches all processes of a node, and an older version ignores
// it after a downgrade.
const FormatEnv = "SELFWARE_LOG_FORMAT"

func wantsJSON() bool { return os.Getenv(FormatEnv) == "json" }

// newTextOrJSONHandler returns a handler for the format that FormatEnv selects.
func newTextOrJSONHandler(w io.Writer, o *slog.HandlerOptions) slog.Handler {
	if !wantsJSON() {
		return slog.NewTextHandler(w, o)
	}
	return uniqueKeysHandler{slog.NewJSONHandler(w, &slog.HandlerOptions{Level: o.Level, ReplaceAttr: replaceStringer})}
}

// uniqueKeysHandler adds the prefix "about_" to attributes that collide with a key that every line has,
// such as "node". JSON parsers would otherwise keep only one of the two values.
type uniqueKeysHandler struct{ slog.Handler }

// Handle implements slog.Handler.
func (h uniqueKeysHandler) Handle(ctx context.Context, r slog.Record) error {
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
func (h uniqueKeysHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return uniqueKeysHandler{h.Handler.WithAttrs(attrs)}
}

// replaceStringer logs a fmt.Stringer as its text, so that durations, epochs and the like do not become
// bare numbers.
func replaceStringer(_ []string, a slog.Attr) slog.Attr {
	if _, is := a.Value.Any().(fmt.Stringer); is && a.Value.Kind() != slog.KindTime {
		return slog.String(a.Key, a.Value.String())
	}
	return a
}

// formatAsJSONIfEnabled wraps a text that does not come from a logger in a JSON log line, if FormatEnv
// selects JSON.
func formatAsJSONIfEnabled(level slog.Level, text string) string {
	if !wantsJSON() {
		return text
	}
	var line strings.Builder
	slog.NewLogLogger(newTextOrJSONHandler(&line, &slog.HandlerOptions{Level: level}), level).Print(text)
	return line.String()
}
