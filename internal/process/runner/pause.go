package runner

import (
	"slices"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

// This file keeps health checks from ending a paused child. The checks keep running, and their results are reported.

// pauseState is what a proc knows about the pauses of its child. It is a part of the note.
type pauseState struct {
	IsPaused  bool          `json:",omitempty"`
	ResumedAt time.Duration `json:",omitempty"` // the BootTime at which the last pause ended; 0 if there was none
}

// SetPaused changes Spec.Paused for the process of key. When a pause ends, each check has its whole time again. Nothing
// happens if key is unknown.
func (r *Runner) SetPaused(key string, paused bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.byKey[key]
	if p == nil || p.hasEnded() || p.health.pause.IsPaused == paused {
		return
	}
	p.health.pause.IsPaused = paused
	if !paused {
		p.health.pause.ResumedAt = BootTime()
		r.resumeLiveness(p)
	}
	if p.pid != 0 { // the keeper ignores a note that comes before the fork
		r.saveNote(p)
	}
}

// resumeLiveness forgets the liveness checks that p has failed during a pause. But a program that has itself reported
// that it is unhealthy may not do so again, so that report takes effect now. Under mu.
func (r *Runner) resumeLiveness(p *proc) {
	if p.health.liveness.Reason == triggerReason {
		r.handleWatchdog(p, "trigger")
	}
	isFrozen := slices.ContainsFunc(r.freezes, func(f *volumeFreeze) bool { return f.concerns(p) }) // the thaw starts the checks
	if isFrozen || p.isStoppingOrEnded() || !p.hasReached(phaseStarted) || p.health.cancelChecks == nil {
		return
	}
	p.health.stopChecks()
	p.health.liveness = health.HealthStatus{} // the new check reports only what differs from healthy
	r.startHealthChecks(p)
}

// limitSeverity returns found, but as a warning at most during a pause.
func (s pauseState) limitSeverity(found health.HealthStatus) health.HealthStatus {
	if s.IsPaused && found.Kind == health.KindUnhealthy {
		found.Severity = health.Warning
	}
	return found
}

// extraStartTime returns how long a start may go on that has used up its time limit. That is 0 unless there is a pause, or
// the last pause has ended less than limit ago.
func (s pauseState) extraStartTime(limit time.Duration) time.Duration {
	switch {
	case s.IsPaused:
		return limit
	case s.ResumedAt == 0:
		return 0
	}
	return max(0, s.ResumedAt+limit-BootTime())
}
