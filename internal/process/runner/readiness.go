package runner

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/supervisor/health"
)

// notCheckedYet is the reason why a child is not ready before its first readiness check.
const notCheckedYet = "it has not run yet"

func (q *Readiness) validate() error {
	if q == nil {
		return nil
	}
	if q.Interval < 0 || q.Timeout < 0 || q.FailureThreshold < 0 || q.SuccessThreshold < 0 {
		return errors.New("times and thresholds of readiness must not be negative")
	}
	return checkTarget{q.TCP, q.HTTP, q.GRPC, q.Exec}.validate("readiness", "no other", false)
}

// runReadinessChecks checks the readiness of p at intervals, until ctx ends.
func (r *Runner) runReadinessChecks(ctx context.Context, p *proc, s *Spec) {
	own := *s
	own.Key = "readiness of " + s.Key // an exec liveness check may run at the same time, and needs another key
	q := s.Readiness
	check := r.newHealthCheck(p, &own, checkTarget{q.TCP, q.HTTP, q.GRPC, q.Exec})
	passed, failed := 0, 0
	for began := time.Now(); ; {
		attempt, pause := time.Now(), cmp.Or(q.Interval, DefaultReadinessInterval)
		err := r.runCheckOnce(ctx, cmp.Or(q.Timeout, DefaultProbeTimeout), check)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			passed, failed = passed+1, 0
		} else {
			passed, failed = 0, failed+1
		}
		switch {
		case passed >= max(1, q.SuccessThreshold):
			r.setReadiness(p, "")
		case failed >= cmp.Or(q.FailureThreshold, health.DefaultFailureThreshold):
			r.setReadiness(p, err.Error())
		}
		if err != nil && s.IsWake && !r.hasBeenUp(p) {
			pause = s.pauseAfterFailedCheck(pause, began, attempt)
		}
		if !wait.Sleep(ctx, pause) {
			return
		}
	}
}

func (r *Runner) hasBeenUp(p *proc) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return p.hasReached(phaseUp)
}

// setReadiness records why p is not ready; an empty reason means that p is ready. When p is ready for
// the first time, it is up.
func (r *Runner) setReadiness(p *proc, unreadyReason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.isStoppingOrEnded() || p.end.failure != "" || p.hasReached(phaseUp) && unreadyReason == p.health.notReady {
		return
	}
	changed := (unreadyReason == "") != (p.health.notReady == "")
	if changed {
		r.log.Info("readiness of a child has changed", "key", p.key, "pid", p.pid, "not_ready", unreadyReason)
		p.health.readyUntil = time.Time{}
		if p.hasReached(phaseUp) && unreadyReason != "" {
			p.health.readyUntil = time.Now()
		}
	}
	p.health.notReady = unreadyReason
	switch {
	case !changed:
	case p.hasReached(phaseUp):
		r.saveNote(p)
		r.emitEvent(p, Event{Kind: ReadinessChanged, Err: sanitizeText(unreadyReason, maxHealthReason)})
	case unreadyReason == "":
		p.setPhase(phaseUp)
		r.saveNote(p)
		r.emitEvent(p, Event{Kind: Up})
	}
}
