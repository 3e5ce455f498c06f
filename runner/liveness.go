package runner

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

func (l *Liveness) check() error {
	if l == nil {
		return nil
	}
	if l.Heartbeat < 0 || l.Interval < 0 || l.Timeout < 0 || l.FailureThreshold < 0 || l.SuccessThreshold < 0 {
		return errors.New("times and thresholds of a liveness check must not be negative")
	}
	if l.Severity != "" {
		if _, err := health.ParseSeverity(string(l.Severity)); err != nil {
			return err
		}
	}
	return target{l.TCP, l.HTTP, l.GRPC, l.Exec}.check("a liveness check", "heartbeat", l.Heartbeat > 0)
}

// severity of a failure.
func (l *Liveness) severity() health.Severity { return cmp.Or(l.Severity, health.Critical) }

// heartbeatLooks is how many times the clock is read between two heartbeats.
const heartbeatLooks = 8

// watchOf returns the liveness check of p. A heartbeat counts from now. Under mu.
func (r *Runner) watchOf(p *proc) health.Config {
	l := p.health.checks.Liveness
	if l.Heartbeat > 0 {
		every := cmp.Or(p.notify.heartbeatInterval, l.Heartbeat)
		p.notify.heartbeat = health.NewHeartbeat(every)
		p.notify.heartbeat.Beat()
		return health.Config{Check: p.notify.heartbeat, Interval: max(time.Millisecond, every/heartbeatLooks), FailureThreshold: 1}
	}
	return health.Config{
		Check:    r.checkOf(p.health.checks, target{l.TCP, l.HTTP, l.GRPC, l.Exec}),
		Interval: l.Interval, Timeout: l.Timeout,
		FailureThreshold: l.FailureThreshold, SuccessThreshold: l.SuccessThreshold,
		Slots: r.probing,
	}
}

// checkSpec is the part of s that its probe, readiness and liveness checks need; nil if there are
// none.
func checkSpec(s *Spec) *Spec {
	if s.Probe == nil && s.Readiness == nil && s.Liveness == nil {
		return nil
	}
	p := &Spec{
		Key: s.Key, Name: s.Name, Probe: s.Probe, Readiness: s.Readiness, Liveness: s.Liveness, MinUptime: s.MinUptime, Exclusive: s.Exclusive,
	}
	if s.Probe != nil && len(s.Probe.Exec) > 0 || s.Readiness != nil && len(s.Readiness.Exec) > 0 || s.Liveness != nil && len(s.Liveness.Exec) > 0 {
		p.Env, p.EnvFile, p.Dir, p.User, p.Group, p.Sandbox = s.Env, s.EnvFile, s.Dir, s.User, s.Group, s.Sandbox
		p.MoreEnvFiles, p.EnvInherit = s.MoreEnvFiles, s.EnvInherit
		p.Secrets.Env = s.Secrets.Env
	}
	return p
}

// withoutProbe is the part of a checkSpec that is needed once the probe has passed. The rest, which
// may be a large environment, is not kept in memory.
func withoutProbe(s *Spec) *Spec {
	if s == nil {
		return nil
	}
	rest := *s
	rest.Probe = nil
	return checkSpec(&rest)
}

// watchHealth starts the readiness and liveness checks of p, when its start is over. Under mu.
func (r *Runner) watchHealth(p *proc) {
	if p.health.checks == nil || p.notify.leaving || r.closed {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.health.cancelChecks = cancel
	if p.health.checks.Readiness != nil {
		spec := p.health.checks
		r.owners.Go(func() { r.askReady(ctx, p, spec) })
	}
	if p.health.checks.Liveness == nil {
		return
	}
	c := r.watchOf(p)
	c.Severity = p.health.checks.Liveness.severity()
	c.OnChange = func(found health.HealthStatus) { r.onHealth(p, found) }
	m, err := health.NewMonitor(c)
	if err != nil {
		r.log.Error("cannot check the health of a child", "key", p.key, "err", err) // never: Spec.check has refused it
		return
	}
	r.owners.Go(func() { _ = m.Run(ctx) })
}

// onHealth is called when the liveness check of p finds something else than before.
func (r *Runner) onHealth(p *proc, found health.HealthStatus) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.excusesSilence(p, found) {
		r.setHealth(p, found)
	}
}

// maxReason bounds the reason why a child is unhealthy or not ready, in bytes.
const maxReason = 512

// fillHealth adds the results of the checks of p. Under mu.
func (p *proc) fillHealth(to *Process) {
	to.Unready, to.ReadyUntil, to.Unenforced = sanitize(p.health.unready, maxReason), p.health.readyUntil, p.health.unenforced
	if !p.hasReached(phaseStarted) || p.health.checks == nil || p.health.checks.Liveness == nil {
		return
	}
	to.Health, to.Reason = p.health.liveness.Kind.String(), sanitize(p.health.liveness.Reason, maxReason)
	if p.health.liveness.Kind == health.KindUnhealthy {
		to.Severity = string(p.health.liveness.Severity)
	}
}

// setHealth notes the health of p, and stops p if it is unhealthy, as Stop does. Under mu.
func (r *Runner) setHealth(p *proc, found health.HealthStatus) {
	if p.hasEnded() || p.stop.requested || p.notify.leaving || p.end.failure != "" {
		return
	}
	p.health.liveness = found
	switch {
	case found.Kind != health.KindUnhealthy:
		r.log.Info("health of a child has changed", "key", p.key, "pid", p.pid, "health", found)
	case found.Severity == health.Warning:
		r.log.Warn("child is unhealthy", "key", p.key, "pid", p.pid, "health", found)
	default:
		r.log.Warn("child is unhealthy: stopping it", "key", p.key, "pid", p.pid, "health", found)
		p.stop.requested, p.stop.unhealthy = true, found
		r.beginStop(p)
	}
}
