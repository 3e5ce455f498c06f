package runner

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/selfware/selfware/runner/logs"
)

// logConfig describes the output of a process that is started now.
func logConfig(s *Spec) *logs.Config {
	c := s.Log
	c.Since = time.Now()
	if c.File != "" && !filepath.IsAbs(c.File) {
		if abs, err := filepath.Abs(filepath.Join(s.Dir, c.File)); err == nil {
			c.File = abs
		}
	}
	return &c
}

// readOutput begins to copy a pipe of p into its log. kind is one of logs.Streams.
func (r *Runner) readOutput(p *proc, kind string, fd int, tail bool) *logs.Stream {
	s := r.logs.NewStream(p.name, kind, p.output.config, fd)
	if tail {
		s.KeepTail()
	}
	if err := r.logs.Watch(s); err != nil {
		r.log.Warn("cannot read output of child", "key", p.key, "err", err)
	}
	return s
}

// logEnd puts the end of a program between the lines of its log. Under mu.
func (r *Runner) logEnd(p *proc, end Event) {
	if p.isProbeOrHook() || logs.CheckName(p.name) != nil {
		return
	}
	how := fmt.Sprint("exit code ", end.Code)
	if end.Signal != "" {
		how = "killed by " + end.Signal
	}
	switch {
	case end.Kind == Failed:
		how = end.Err
	case end.OutOfMemory:
		how = "out of memory (" + how + ")"
	case !end.Unwell.IsHealthy():
		how = fmt.Sprintf("unhealthy: %s (%s)", end.Unwell.Reason, how)
	case end.Requested:
		how = "stopped (" + how + ")"
	}
	r.logs.Ended(p.name, *p.output.config, joinSome(how, end.Hooks))
}

// Earlier versions had logs in this package. Programs that use it find the old names here.

// LogOptions is logs.Options.
type LogOptions = logs.Options

// LogSettings is logs.Settings.
type LogSettings = logs.Settings

// LogLine is logs.Line.
type LogLine = logs.Line

var (
	// ErrNoLogs is logs.ErrNone.
	ErrNoLogs = logs.ErrNone
	// ErrTooManyFollowers is logs.ErrTooManyFollowers.
	ErrTooManyFollowers = logs.ErrTooManyFollowers
)
