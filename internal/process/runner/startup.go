package runner

import (
	"context"
	"time"
)

// onExecSucceeded reports that the program of p is running, and starts to wait until p is up. Under mu.
func (r *Runner) onExecSucceeded(p *proc) {
	if p.isStandIn() {
		r.emitEvent(p.owner, Event{Kind: Preparing})
	}
	if p.output.exec != nil {
		close(p.output.exec.started)
	}
	if p.isProbeOrHook() {
		return
	}
	r.emitEvent(p, Event{Kind: Spawned})
	if !p.stop.requested {
		r.startWaitingForUp(p)
	}
}

// startWaitingForUp starts whatever p has to wait for next: its pid file, its startup check, or the
// timer for min_uptime. Under mu.
func (r *Runner) startWaitingForUp(p *proc) {
	switch {
	case p.main.awaitsPIDFile(): // setMainProcess calls this function again
		r.scheduleMainCheck(p, pidFilePollInterval)
	case p.health.checks != nil && p.health.checks.Probe != nil && !r.closed:
		ctx, cancel := context.WithCancel(context.Background())
		spec := p.health.checks
		p.health.cancelChecks = cancel
		r.goroutines.Go(func() { r.runStartupProbe(ctx, p, spec) })
	case p.start.minUptime > 0:
		p.timer = time.AfterFunc(time.Until(p.start.forkedAt.Add(p.start.minUptime)), func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.completeStart(p)
		})
	default:
		r.completeStart(p)
	}
}

// completeStart is called when the startup check and min_uptime have passed. After after_start it
// reports that p is up, unless a readiness check has to pass first. Under mu.
func (r *Runner) completeStart(p *proc) {
	if p.phase != phaseStarting || p.stop.requested || p.end.failure != "" || p.main.awaitsPIDFile() || r.waitsForAfterStart(p) {
		return
	}
	p.setPhase(phaseStarted)
	p.health.checks = withoutStartupProbe(p.health.checks)
	r.renewSecrets(p)
	p.health.stopChecks()
	if p.health.checks != nil && p.health.checks.Readiness != nil {
		p.health.notReady = notCheckedYet
	} else {
		p.setPhase(phaseUp)
	}
	if !p.start.notedUp {
		r.saveNote(p)
	}
	if p.phase == phaseUp {
		r.emitEvent(p, Event{Kind: Up})
	}
	r.startHealthChecks(p)
}
