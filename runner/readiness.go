package runner

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/supervisor/health"
)

// notAsked is why a child is not ready before its first readiness check.
const notAsked = "it has yet to be asked"

func (q *Readiness) check() error {
	if q == nil {
		return nil
	}
	if q.Interval < 0 || q.Timeout < 0 || q.FailureThreshold < 0 || q.SuccessThreshold < 0 {
		return errors.New("times and thresholds of readiness must not be negative")
	}
	return target{q.TCP, q.HTTP, q.GRPC, q.Exec}.check("readiness", "no other", false)
}

// askReady makes the readiness checks of p until ctx ends.
func (r *Runner) askReady(ctx context.Context, p *proc, s *Spec) {
	own := *s
	own.Key = "readiness of " + s.Key // a liveness check may run at the same time
	q := s.Readiness
	check := r.checkOf(&own, target{q.TCP, q.HTTP, q.GRPC, q.Exec})
	passed, failed := 0, 0
	for {
		err := r.attempt(ctx, cmp.Or(q.Timeout, DefaultProbeTimeout), check)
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
			r.onReady(p, "")
		case failed >= cmp.Or(q.FailureThreshold, health.DefaultFailureThreshold):
			r.onReady(p, err.Error())
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(cmp.Or(q.Interval, DefaultReadinessInterval)):
		}
	}
}

// onReady notes why p is not ready; "" means that it is. When it is ready for the first time, it is
// up.
func (r *Runner) onReady(p *proc, why string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.hasEnded() || p.stop.requested || p.notify.leaving || p.end.failure != "" || p.hasReached(phaseUp) && why == p.health.unready {
		return
	}
	if (why == "") != (p.health.unready == "") {
		r.log.Info("readiness of a child has changed", "key", p.key, "pid", p.pid, "not_ready", why)
		if p.health.readyUntil = (time.Time{}); p.hasReached(phaseUp) && why != "" {
			p.health.readyUntil = time.Now()
		}
	}
	p.health.unready = why
	if p.hasReached(phaseUp) || why != "" {
		return
	}
	p.setPhase(phaseUp)
	r.send(&wire.Message{Op: wire.Note, Key: p.key, Note: p.note()})
	r.emit(p, Event{Kind: Up})
}
