package supervisor

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/selfware/selfware/supervisor/core"
)

// WithLogger sets the logger of the supervisor. Without it, or with nil, the supervisor uses
// slog.Default(). It logs what may need attention: failures and restarts (warn), children that are given
// up (error), components that do not stop or do not get ready in time (warn), and settings that cannot
// have the intended effect (warn). At level debug it also logs each normal start and stop. To log
// nothing, pass slog.New(slog.DiscardHandler).
//
// The handler runs in a separate goroutine, so a slow handler delays nothing. Once 1,000 lines are
// queued, further lines are dropped and counted. Only the logger of the outermost supervisor is used.
func (b *Builder) WithLogger(l *slog.Logger) *Builder {
	b.logger = l
	return b
}

// lineLimit is how many lines may wait for the logger of a supervisor.
const lineLimit = 1000

// asyncLogger writes lines to a slog.Logger without ever blocking the caller.
type asyncLogger struct {
	configured *slog.Logger // nil: slog.Default()
	out        deliveryQueue[slog.Record]
	dropped    int
}

func newAsyncLogger(l *slog.Logger) *asyncLogger {
	s := &asyncLogger{configured: l}
	s.out.deliver = func(r slog.Record) {
		if err := s.configuredOrDefault().Handler().Handle(context.Background(), r); err != nil {
			s.reportLoggerError(err)
		}
	}
	s.out.onPanic = func(p *PanicError) { s.reportLoggerError(p) }
	return s
}

// reportLoggerError prints an error of the logger to stderr, since it cannot be logged.
func (s *asyncLogger) reportLoggerError(err error) {
	fmt.Fprintln(os.Stderr, "supervisor: cannot log:", err)
}

func (s *asyncLogger) configuredOrDefault() *slog.Logger {
	if s.configured != nil {
		return s.configured
	}
	return slog.Default()
}

func (s *asyncLogger) isEnabled(level slog.Level) bool {
	return s.configuredOrDefault().Enabled(context.Background(), level)
}

// logLine logs a line, or drops and counts it if the queue is full.
func (s *asyncLogger) logLine(level slog.Level, line string, args ...any) {
	if !s.isEnabled(level) {
		return
	}
	if s.dropped > 0 {
		line = fmt.Sprintf("(%d lines were dropped) %s", s.dropped, line)
	}
	r := slog.NewRecord(time.Now(), level, line, 0)
	r.Add(args...)
	if s.out.put(r, lineLimit) {
		s.dropped = 0
	} else {
		s.dropped++
	}
}

// close waits until the handler has taken all lines, or has made no progress for flushTimeout.
func (s *asyncLogger) close() { s.out.flush(flushTimeout) }

// logUnexpectedEnd logs the end of a component that was not ordered to stop, and the decisions that
// follow from it.
func (l *eventLoop) logUnexpectedEnd(ev *ChildEvent, err error, ds []Decision) {
	if !l.logger.isEnabled(slog.LevelWarn) {
		return
	}
	how := "failed: " + ev.Detail
	args := []any{"child", ev.Path}
	switch panicked, ok := err.(*PanicError); {
	case ev.Type == EventExited && ev.Reason == ExitNormal:
		how = "ended: " + ev.Detail
	case ok && ev.Type == EventCrashed && strings.HasPrefix(ev.Detail, panicPrefix):
		how = "panicked: " + strings.TrimPrefix(ev.Detail, panicPrefix)
		args = append(args, "at", panicked.Place(), "stack", string(panicked.Stack))
	}
	for i := range ds {
		d := ds[i].InWords()
		switch level, then := l.describeConsequence(&d); {
		case d.Path == ev.Path:
			if level == slog.LevelWarn && how[0] == 'e' && d.Verdict != VerdictRestart {
				level = slog.LevelDebug // it has finished normally
			}
			l.logger.logLine(level, ev.Path+" "+how+"; "+then, args...)
		case level == slog.LevelDebug:
			l.logger.logLine(level, then, "child", d.Path)
		case d.Cause.Kind == CauseShutdown:
			l.logger.logLine(level, d.Path+" has ended; "+then, "child", d.Path)
		default:
			l.logger.logLine(level, d.Path+" gave up; "+then, "child", d.Path)
		}
	}
}

// logPanic logs a line about the child at path, with the location and the stack of a panic.
func (l *eventLoop) logPanic(path, line string, p *PanicError) {
	l.logger.logLine(slog.LevelWarn, line, "child", path, "at", p.Place(), "stack", string(p.Stack))
}

// logNormalDecisions logs, at level debug, decisions that do not follow from a failure.
func (l *eventLoop) logNormalDecisions(ds []Decision) {
	if len(ds) == 0 || !l.logger.isEnabled(slog.LevelDebug) {
		return
	}
	for i := range ds {
		d := ds[i].InWords()
		l.logger.logLine(slog.LevelDebug, formatDecision(&d), "child", d.Path)
	}
}

// formatDecision returns the sentence of a decision. For starts and stops it omits the node and the pid,
// which never vary in one process.
func formatDecision(d *Decision) string {
	switch d.Verdict {
	case VerdictUp:
		return d.Path + " is up"
	case VerdictStopped:
		return d.Path + " has stopped"
	}
	return d.Sentence
}

// describeConsequence returns the log level for a decision, and says what the decision means for its
// child.
func (l *eventLoop) describeConsequence(d *Decision) (slog.Level, string) {
	n := l.tree.Lookup(d.Path)
	switch d.Verdict {
	case VerdictRestart:
		if d.Cause.Kind == CauseGroup || d.Cause.Path != d.Path && n.IsWorker() {
			break // it restarts because of another child, whose failure is logged
		}
		if d.After == d.Before && d.Before.Max == 0 {
			return slog.LevelError, "next attempt in " + formatDuration(d.Delay)
		}
		if d.After == d.Before {
			return slog.LevelError, fmt.Sprintf("%s: next attempt in %s", describeLimitReached(d.Before), formatDuration(d.Delay))
		}
		when := "restart now"
		if d.Delay > 0 {
			when = "restart in " + formatDuration(d.Delay)
		}
		return slog.LevelWarn, fmt.Sprintf("%s%s (%d of %d in %s)", when, describeRestartGroup(n), d.After.Used, d.After.Max, formatDuration(d.After.Period))
	case VerdictEscalate:
		if d.Cause.Kind == CauseFatal {
			return slog.LevelError, n.Parent().Path() + " gives up"
		}
		return slog.LevelError, fmt.Sprintf("%s, so %s gives up", describeLimitReached(d.Before), n.Parent().Path())
	case VerdictFail:
		switch {
		case n.Parent() != nil && n.Spec().RestartType == Temporary:
			return slog.LevelWarn, "it is not restarted, since it is temporary"
		case n.Parent() != nil:
			return slog.LevelError, "it is not restarted"
		case l.sup.spec.RetryAfter > 0:
			return slog.LevelError, "all its children stop, and start again in " + formatDuration(l.sup.spec.RetryAfter)
		}
		return slog.LevelError, "all its children stop"
	case VerdictFinish:
		return slog.LevelDebug, "it has finished"
	case VerdictShutdown:
		return slog.LevelWarn, fmt.Sprintf("%s ends with it", n.Parent().Path())
	case VerdictWait:
		return slog.LevelWarn, "it is paused, and restarts when it is resumed"
	}
	return slog.LevelDebug, formatDecision(d)
}

// describeRestartGroup says which siblings restart together with n.
func describeRestartGroup(n *core.Child) string {
	switch s := n.Parent(); {
	case s.Strategy() == OneForAll && n.HasSiblings():
		return " with all its siblings"
	case s.Strategy() == RestForOne && n != s.LastChild():
		return " with the siblings after it"
	}
	return ""
}

// describeLimitReached says that a restart limit is reached.
func describeLimitReached(b Budget) string {
	switch b.Max {
	case 0:
		return "it may not restart"
	case 1:
		return fmt.Sprintf("its limit of 1 restart in %s is reached", formatDuration(b.Period))
	}
	return fmt.Sprintf("its limit of %d restarts in %s is reached", b.Max, formatDuration(b.Period))
}

// formatDuration formats d without trailing zero units: 1m instead of 1m0s.
func formatDuration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}
