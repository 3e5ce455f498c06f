package host

import (
	"context"
	"io"
	"log/slog"
	"slices"
)

// logLine is a record of the store's log on its way to the node's log.
type logLine struct {
	Level   slog.Level
	Message string
	Attrs   [][2]string `json:",omitempty"` // keys and values
}

func (l *logLine) writeTo(ctx context.Context, log *slog.Logger) {
	var attrs []slog.Attr
	for _, a := range l.Attrs {
		attrs = append(attrs, slog.String(a[0], a[1]))
	}
	log.LogAttrs(ctx, l.Level, l.Message, attrs...)
}

// logForwarder is a slog.Handler that sends records to the agent.
type logForwarder struct {
	agent  io.Writer
	debug  bool
	prefix string // of keys, from WithGroup
	attrs  [][2]string
}

func (f logForwarder) Enabled(_ context.Context, level slog.Level) bool {
	return f.debug || level >= slog.LevelInfo
}

func (f logForwarder) Handle(_ context.Context, r slog.Record) error {
	line := logLine{Level: r.Level, Message: r.Message, Attrs: f.attrsWith(slices.Collect(r.Attrs))}
	return writeFrame(f.agent, bulletin{Log: &line})
}

func (f logForwarder) WithAttrs(attrs []slog.Attr) slog.Handler {
	f.attrs = f.attrsWith(attrs)
	return f
}

func (f logForwarder) WithGroup(name string) slog.Handler {
	f.prefix += name + "."
	return f
}

func (f logForwarder) attrsWith(more []slog.Attr) [][2]string {
	all := slices.Clone(f.attrs)
	for _, a := range more {
		all = append(all, [2]string{f.prefix + a.Key, a.Value.Resolve().String()})
	}
	return all
}
