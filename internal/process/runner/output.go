package runner

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/process/runner/logs"
)

// newLogConfig returns the log configuration for a process that starts now.
func newLogConfig(s *Spec) *logs.Config {
	c := s.Log
	c.Since = time.Now()
	if c.File != "" && !filepath.IsAbs(c.File) {
		if abs, err := filepath.Abs(filepath.Join(s.Dir, c.File)); err == nil {
			c.File = abs
		}
	}
	return &c
}

// LogNames returns the names of the children at or below top that have a log, whether or not they still exist.
func (r *Runner) LogNames(ctx context.Context, top string) ([]string, error) {
	return r.logs.Names(ctx, top)
}

// EraseLog is logs.Store.Erase. It also fails while an earlier run of the child has not had its last event, because its hooks
// may still start.
func (r *Runner) EraseLog(name string, before uint64) error {
	if r.hasRunBefore(name, before) {
		return fmt.Errorf("%s has not exited yet", name)
	}
	return r.logs.Erase(name, before)
}

func (r *Runner) hasRunBefore(name string, epoch uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.byKey {
		if p.name == name && p.kind == kindChild && p.output.config.Epoch < epoch {
			return true
		}
	}
	return false
}

// SetLogAge changes Log.MaxAge for the running process of key. Nothing happens if key is unknown.
func (r *Runner) SetLogAge(key string, age time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	if p == nil || p.hasEnded() || p.currentLogConfig().MaxAge == age || logs.CheckName(p.name) != nil {
		return
	}
	changed := *p.output.config
	changed.MaxAge = age
	p.output.changed = &changed
	r.logs.SetMaxAge(p.name, changed)
	r.saveNote(p)
}

// currentLogConfig returns the log configuration of p, including a later change. Under mu.
func (p *proc) currentLogConfig() *logs.Config { return cmp.Or(p.output.changed, p.output.config) }

// startOutputStream starts to copy a pipe of p into its log. kind is one of logs.Streams.
func (r *Runner) startOutputStream(p *proc, kind string, fd int, keepTail bool) *logs.Stream {
	s := r.logs.NewStream(p.name, kind, p.output.config, fd)
	if keepTail {
		s.KeepTail()
	}
	if err := r.logs.Watch(s); err != nil {
		r.log.Warn("cannot read output of child", "key", p.key, "err", err)
	}
	return s
}

// takeUnreadOutput returns what an unlogged proc has written, and closes its pipe. It returns "" for other procs.
func (o *outputState) takeUnreadOutput() string {
	if o.unread == nil {
		return ""
	}
	defer o.unread.Close()
	buf, n := make([]byte, 64<<10), 0 // all that a pipe holds
	if raw, err := o.unread.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { n, _ = unix.Read(int(fd), buf) }) // unlike Read, it does not wait for a writer
	}
	return string(buf[:max(n, 0)])
}

// writeEndToLog records in the child's log how its program ended. Under mu.
func (r *Runner) writeEndToLog(p *proc, end Event) {
	if p.isProbeOrHook() || p.output.unlogged || logs.CheckName(p.name) != nil {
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
	r.logs.Ended(p.name, *p.currentLogConfig(), textutil.JoinClauses(how, end.Hooks))
}
