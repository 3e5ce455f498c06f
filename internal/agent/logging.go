package agent

import (
	"context"
	"log/slog"

	"github.com/selfware/selfware/tree"
)

// logChildStart logs the start of a child with its reason, which is the value of its
// SELFWARE_START_REASON.
func (a *Agent) logChildStart(e *entry, l *life) {
	args := []any{"path", e.path, "pid", l.pid}
	switch o := e.findOrder(l.epoch); {
	case l.sleep.hasWoken:
		args = append(args, "why", tree.CauseWake)
	case l.local.count > 0:
		args = append(args, "why", tree.CauseAutonomy)
	case o != nil && o.reason != "":
		args = append(args, "why", o.reason)
	}
	a.log.Info("child started", args...)
}

// logChildEnd logs the end of a child. It is a warning, unless the stop was requested or the exit was
// normal.
func (a *Agent) logChildEnd(e *entry, l *life) {
	level := slog.LevelWarn
	switch {
	case l.unknown:
		level = slog.LevelDebug // it did not run here
	case l.exitedNormally() && !l.daemonized, l.stopRequested && l.exit.Type != tree.EventFenced:
		level = slog.LevelInfo
	}
	args := []any{"path", e.path, "pid", l.pid, "how", l.exit.Detail}
	if l.exit.Wrote != "" {
		args = append(args, "wrote", l.exit.Wrote)
	}
	a.log.Log(context.Background(), level, "child ended", args...)
}

// recordExitCircumstances stores the facts from e that logChildEnd needs.
func (l *life) recordExitCircumstances(e Event) {
	l.stopRequested, l.daemonized = e.Requested, e.Background != ""
}
