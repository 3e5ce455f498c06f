package runner

import (
	"cmp"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
)

// stuckInterval is how often the log warns of a process that does not end after SIGKILL.
const stuckInterval = 10 * time.Second

// Stop sends the stop signal to the process group of key, and SIGKILL to what is left after its
// grace. A process that is not forked yet is cancelled, with a Failed event. Nothing happens if key is
// unknown or was stopped before. The reason is for the log.
func (r *Runner) Stop(key, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	defer r.interruptHook(p)
	if p == nil || p.stop.requested || p.hasEnded() {
		return
	}
	r.log.Debug("stopping", "key", key, "pid", p.pid, "reason", reason)
	p.stop.requested = true
	if p.pid == 0 {
		r.cancelStart(p)
		return
	}
	r.beginStop(p)
}

// SetStop changes the stop signal and the grace of key, which mean the same as in a Spec. A stop that
// is under way gets the new grace. Nothing happens if key or signal is unknown.
func (r *Runner) SetStop(key, signal string, grace time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	sig, err := parseSignal(signal)
	if p == nil || p.hasEnded() || p.stop.outOfTime || p.end.failure != "" || err != nil {
		return
	}
	grace = cmp.Or(grace, DefaultGrace)
	if p.stop.requested {
		sig = p.stop.signal
	}
	if p.stop.signalledAt != 0 {
		grace = max(grace, p.notify.extendedUntil-p.stop.signalledAt)
	}
	if sig == p.stop.signal && grace == p.stop.grace {
		return
	}
	p.stop.signal, p.stop.grace = sig, grace
	p.start.notedUp = false // the keeper ignores a note that comes before the fork
	if p.stop.signalledAt != 0 {
		r.stopTimer(p)
		r.afterGrace(p, p.stop.signalledAt+grace-BootTime())
	}
	r.saveNote(p)
}

// Kill sends SIGKILL to the process group of key, also after a Stop. Nothing happens if key is
// unknown.
func (r *Runner) Kill(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	if p != nil && p.hooks != nil {
		p.hooks.Killed = true
		defer r.interruptHook(p)
	}
	if p == nil || p.hasEnded() {
		return
	}
	p.stop.requested = true
	p.stop.signal = unix.SIGKILL // if it is being forked, onSpawned sends this
	if p.pid == 0 {
		r.cancelStart(p)
		return
	}
	r.killNow(p)
}

// Hold lets exclusive children run until a moment of BootTime. Then the keeper kills them and their
// exec probes, whatever has become of this process, and their last event is Fenced. If the keeper
// is late, this process kills them. The latest call counts, also over a change of runners. Before
// the first call, and after the moment, an exclusive child does not start: its Failed is Fenced.
func (r *Runner) Hold(until time.Duration) {
	r.send(&wire.Message{Op: wire.Hold, Number: int64(until)})
	r.mu.Lock()
	defer r.mu.Unlock()
	r.setDeadline(until)
}

// signalGroup signals the process group of p, and stores the note from which the next runner goes
// on. Under mu.
func (r *Runner) signalGroup(p *proc, op wire.Op, sig unix.Signal) {
	if p.pid == 0 || p.hasEnded() {
		return
	}
	m := &wire.Message{Op: op, Key: p.key, Number: int64(sig)}
	if p.kind != kindProbe {
		m.Note = p.note()
	}
	r.send(m)
}

// beginStop sends the stop signal and starts the timer for the grace. Under mu.
func (r *Runner) beginStop(p *proc) {
	if r.holdsStop(p) {
		return
	}
	if p.stop.signal == unix.SIGKILL {
		r.killNow(p)
		return
	}
	r.stopTimer(p)
	p.health.stopChecks()
	p.stop.signalledAt, p.notify.extendedUntil = BootTime(), 0
	r.signalGroup(p, wire.Stop, p.stop.signal)
	r.afterGrace(p, p.stop.grace)
}

// afterGrace kills p when the rest of its grace is over. Under mu.
func (r *Runner) afterGrace(p *proc, left time.Duration) {
	p.timer = time.AfterFunc(left, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.stop.ignoredSignal = p.stop.signal
		r.killNow(p)
	})
}

// describeGraceOverrun says which processes were killed when the grace period ran out, or returns "" if it did
// not run out. killed has their names.
func (s *stopState) describeGraceOverrun(killed string) string {
	switch grace := s.grace.Round(time.Millisecond); {
	case s.ignoredSignal == 0:
	case s.signalledAt == 0:
		return fmt.Sprintf("it said STOPPING=1 and did not end within its grace of %s", grace)
	case killed != "":
		return fmt.Sprintf("%s did not end within the grace of %s after %s, and got SIGKILL", killed, grace, wire.SignalName(s.ignoredSignal))
	}
	return ""
}

// graceDeadline returns the BootTime at which the grace period ends. The stop signal must have been sent.
func (s *stopState) graceDeadline() time.Duration { return s.signalledAt + s.grace }

// killNow sends SIGKILL to the group of p. A process in uninterruptible sleep ends only when the
// kernel wakes it, so the log warns of p until it has ended. Under mu.
func (r *Runner) killNow(p *proc) {
	if p.hasEnded() {
		return
	}
	r.stopTimer(p)
	switch {
	case !p.stop.requested:
	case p.stop.signalledAt == 0: // it gets no time
		p.stop.signalledAt, p.stop.outOfTime = BootTime(), true
	case !p.stop.outOfTime:
		p.stop.outOfTime = true
		r.log.Warn("killing a child that has not ended in time", "path", p.name, "grace", p.stop.grace, "after", (BootTime() - p.stop.signalledAt).Round(time.Millisecond))
	}
	r.signalGroup(p, wire.Signal, unix.SIGKILL)
	killed := time.Now()
	p.timer = time.AfterFunc(stuckInterval, func() { r.reportStuck(p, killed) })
}

func (r *Runner) reportStuck(p *proc, killed time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.hasEnded() {
		return
	}
	stat, err := leftover.ReadStat(p.pid)
	if err != nil {
		stat.State = '?'
	}
	r.log.Warn("child does not end after SIGKILL; waiting for it", "key", p.key, "pid", p.pid,
		"state", string(stat.State), "for", time.Since(killed).Round(time.Second))
	p.timer = time.AfterFunc(stuckInterval, func() { r.reportStuck(p, killed) })
}
