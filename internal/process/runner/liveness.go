package runner

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/supervisor/health"
)

func (l *Liveness) validate() error {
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
	return checkTarget{l.TCP, l.HTTP, l.GRPC, l.Exec}.validate("a liveness check", "heartbeat", l.Heartbeat > 0)
}

func (l *Liveness) severityOrDefault() health.Severity { return cmp.Or(l.Severity, health.Critical) }

// checksPerHeartbeat is how often per heartbeat interval the runner checks for a missing heartbeat.
const checksPerHeartbeat = 8

// newLivenessConfig returns the configuration for the liveness check of p. The wait for a heartbeat
// starts now. Under mu.
func (r *Runner) newLivenessConfig(p *proc) health.Config {
	l := p.health.checks.Liveness
	if l.Heartbeat > 0 {
		every := cmp.Or(p.notify.heartbeatInterval, l.Heartbeat)
		p.notify.heartbeat = health.NewHeartbeat(every)
		p.notify.heartbeat.Beat()
		return health.Config{Check: p.notify.heartbeat, Interval: max(time.Millisecond, every/checksPerHeartbeat), FailureThreshold: 1}
	}
	return health.Config{
		Check:    r.newHealthCheck(p, p.health.checks, checkTarget{l.TCP, l.HTTP, l.GRPC, l.Exec}),
		Interval: l.Interval, Timeout: l.Timeout,
		FailureThreshold: l.FailureThreshold, SuccessThreshold: l.SuccessThreshold,
		Slots: r.checkSlots,
	}
}

// specForChecks returns the part of s that its startup, readiness and liveness checks need, or nil if it
// has no checks.
func specForChecks(s *Spec) *Spec {
	if s.Probe == nil && s.Readiness == nil && s.Liveness == nil {
		return nil
	}
	p := &Spec{
		Key: s.Key, Name: s.Name, Probe: s.Probe, Readiness: s.Readiness, Liveness: s.Liveness, MinUptime: s.MinUptime, Exclusive: s.Exclusive,
		IsWake: s.IsWake, ProxyPorts: s.ProxyPorts, Container: s.Container.ForCommand(s.Key, true),
	}
	if s.hasExecCheck() {
		p.Env, p.EnvFile, p.Dir, p.User, p.Group, p.Sandbox = s.Env, s.EnvFile, s.Dir, s.User, s.Group, s.Sandbox
		p.MoreEnvFiles, p.ComposeEnv, p.EnvInherit = s.MoreEnvFiles, s.ComposeEnv, s.EnvInherit
		p.Secrets.Env, p.Folders, p.EitherEnvFormat = s.Secrets.Env, s.Folders, s.EitherEnvFormat
	}
	return p
}

// hasExecCheck reports whether one of the health checks of s runs a command.
func (s *Spec) hasExecCheck() bool {
	startup := s.Probe != nil && len(s.Probe.Exec) > 0
	readiness := s.Readiness != nil && len(s.Readiness.Exec) > 0
	liveness := s.Liveness != nil && len(s.Liveness.Exec) > 0
	return startup || readiness || liveness
}

// withoutStartupProbe returns the part of a result of specForChecks that is still needed once the
// startup check has passed. That frees the rest, which may be a large environment.
func withoutStartupProbe(s *Spec) *Spec {
	if s == nil {
		return nil
	}
	rest := *s
	rest.Probe = nil
	return specForChecks(&rest)
}

// startHealthChecks starts the readiness and liveness checks of p, whose start is complete. Under mu.
func (r *Runner) startHealthChecks(p *proc) {
	if p.health.checks == nil || p.notify.leaving || r.closed {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.health.cancelChecks = cancel
	if p.health.checks.Readiness != nil {
		spec := p.health.checks
		r.goroutines.Go(func() { r.runReadinessChecks(ctx, p, spec) })
	}
	if p.health.checks.Liveness == nil {
		return
	}
	c := r.newLivenessConfig(p)
	c.Severity = p.health.checks.Liveness.severityOrDefault()
	c.OnChange = func(found health.HealthStatus) { r.onLivenessChange(ctx, p, found) }
	m, err := health.NewMonitor(c)
	if err != nil {
		r.log.Error("cannot check the health of a child", "key", p.key, "err", err) // cannot happen: Spec.validate refuses such a check
		return
	}
	r.goroutines.Go(func() { _ = m.Run(ctx) })
}

// onLivenessChange is called when the result of the liveness check of p changes. ctx is the context of the check.
func (r *Runner) onLivenessChange(ctx context.Context, p *proc, found health.HealthStatus) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case ctx.Err() != nil: // the check was cancelled while it waited for the lock
	case p.health.pause.IsPaused || !r.retryWithoutWatchdogPID(p, found):
		r.setHealth(p, p.health.pause.limitSeverity(found))
	}
}

// maxHealthReason is the length limit, in bytes, of the reason why a child is unhealthy or not ready.
const maxHealthReason = 512

// whyUnready returns why p is not ready, or "". It derives that from the cause of a stop, which the notes of all versions
// have, so the result is the same after an upgrade. Under mu.
func (p *proc) whyUnready() string {
	reason := p.health.notReady
	switch found := p.stop.unhealthy; {
	case found.IsHealthy():
	case found.Reason == triggerReason || !p.main.missingSince.IsZero():
		reason = "it is unhealthy: " + found.Reason
	default:
		reason = notice.DescribeFailedLiveness(found.Reason)
	}
	return sanitizeText(reason, maxHealthReason)
}

// emitUnhealthy reports that p is being stopped for its health. Under mu.
func (r *Runner) emitUnhealthy(p *proc) {
	r.emitEvent(p, Event{Kind: ReadinessChanged, Err: p.whyUnready(), Unwell: p.stop.unhealthy})
}

// fillHealthStatus adds the results of the checks of p to a result of Live. Under mu.
func (p *proc) fillHealthStatus(to *Process) {
	to.NotReady = p.whyUnready()
	to.ReadyUntil = p.health.readyUntil
	to.NotEnforced = p.health.notEnforced
	to.StartupFailure = p.health.startupFailure
	isChecked := p.hasReached(phaseStarted) && p.health.checks != nil && p.health.checks.Liveness != nil
	if !isChecked && p.stop.unhealthy.IsHealthy() {
		return
	}
	to.Health, to.Reason = p.health.liveness.Kind.String(), sanitizeText(p.health.liveness.Reason, maxHealthReason)
	if p.health.liveness.Kind == health.KindUnhealthy {
		to.Severity = string(p.health.liveness.Severity)
	}
}

// setHealth records the health of p. If p is unhealthy with a severity above Warning, it is stopped as
// by Stop. Under mu.
func (r *Runner) setHealth(p *proc, found health.HealthStatus) {
	if p.isStoppingOrEnded() || p.end.failure != "" {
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
		if p.hasReached(phaseUp) && p.health.readyUntil.IsZero() {
			p.health.readyUntil = time.Now()
		}
		r.emitUnhealthy(p)
		r.beginStop(p)
	}
}
