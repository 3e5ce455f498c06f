package runner

import (
	"cmp"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// stuckWarningInterval is how often the log warns of a process that does not exit after SIGKILL.
const stuckWarningInterval = 10 * time.Second

// Stop sends the stop signal to the process group of key, and SIGKILL to whatever is left after the
// grace period. A process that is not forked yet is cancelled, with a Failed event. Nothing happens if
// key is unknown or is being stopped already. The reason is only logged.
func (r *Runner) Stop(key, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	defer r.abortHookForStop(p)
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

// PostponeStops tells the keeper of a stopping node that the remaining children and services are waiting for their turn.
// Unless the call is repeated within 5 s, the keeper stops them all.
func (r *Runner) PostponeStops() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.byKey {
		if p.pid != 0 && !p.isProbeOrHook() && !p.stop.requested && !p.hasEnded() {
			p.stop.postponedAt = BootTime()
			r.saveNote(p)
		}
	}
}

// SetStop changes the stop signal and the grace period of key; they mean the same as in a Spec. A stop
// that is in progress gets the new grace period. Nothing happens if key or signal is unknown.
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
		r.killAfterGrace(p, p.stop.signalledAt+grace-BootTime())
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
		defer r.abortHookForStop(p)
	}
	r.killProc(p)
}

// killProc kills p, or cancels its start. p may be nil. Under mu.
func (r *Runner) killProc(p *proc) {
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

// Hold lets exclusive children run until a deadline, given as a BootTime. At the deadline the keeper
// kills them and their exec probes, whatever has happened to this process, and their last event has
// Fenced set. If the keeper is late, this process and the watcher kill them. The latest call counts, even across a
// change of runners. Before the first call and after the deadline, an exclusive child does not start: it
// gets a Failed event with Fenced set.
func (r *Runner) Hold(until time.Duration) {
	r.keeper.guard.renew(until)
	r.sendToKeeper(&wire.Message{Op: wire.Hold, Number: int64(until)})
}

// signalGroup asks the keeper to signal the process group of p, and to store the current note for the
// next runner. Under mu.
func (r *Runner) signalGroup(p *proc, op wire.Op, sig unix.Signal) {
	if p.pid == 0 || p.hasEnded() {
		return
	}
	r.interruptFreezes(p)
	m := &wire.Message{Op: op, Key: p.key, Number: int64(sig)}
	if p.kind != kindProbe {
		m.Note = p.encodeNote()
	}
	r.sendToKeeper(m)
}

// beginStop sends the stop signal and starts the grace period, unless sockets have to be saved or
// before_stop has to run first. Under mu.
func (r *Runner) beginStop(p *proc) {
	if p.stop.signal != unix.SIGKILL && r.waitsForSavedSockets(p) || r.waitsForBeforeStop(p) {
		return
	}
	if p.stop.signal == unix.SIGKILL {
		r.killNow(p)
		return
	}
	r.stopTimer(p)
	p.health.stopChecks()
	p.stop.signalledAt = BootTime()
	p.notify.extendedUntil = 0
	r.signalGroup(p, wire.Stop, p.stop.signal)
	r.killAfterGrace(p, p.stop.grace)
}

// killAfterGrace kills p when the time left of its grace period has passed. Under mu.
func (r *Runner) killAfterGrace(p *proc, left time.Duration) {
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

// killNow sends SIGKILL to the process group of p. A process in uninterruptible sleep exits only when
// the kernel wakes it, so the runner logs warnings until p has exited. Under mu.
func (r *Runner) killNow(p *proc) {
	if p.hasEnded() {
		return
	}
	r.stopTimer(p)
	switch {
	case !p.stop.requested:
	case p.stop.signalledAt == 0: // killed without a grace period
		p.stop.signalledAt = BootTime()
		p.stop.outOfTime = true
	case !p.stop.outOfTime:
		p.stop.outOfTime = true
		r.log.Warn("killing a child that did not exit in time", "path", p.name, "grace", p.stop.grace, "after", (BootTime() - p.stop.signalledAt).Round(time.Millisecond))
	}
	r.signalGroup(p, wire.Signal, unix.SIGKILL)
	killed := time.Now()
	p.timer = time.AfterFunc(stuckWarningInterval, func() { r.warnOfStuckProcess(p, killed) })
}

func (r *Runner) warnOfStuckProcess(p *proc, killed time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.hasEnded() {
		return
	}
	stat, err := leftover.ReadStat(p.pid)
	if err != nil {
		stat.State = '?'
	}
	r.log.Warn("child has not exited after SIGKILL; waiting for it", "key", p.key, "pid", p.pid,
		"state", string(stat.State), "for", time.Since(killed).Round(time.Second))
	p.timer = time.AfterFunc(stuckWarningInterval, func() { r.warnOfStuckProcess(p, killed) })
}
