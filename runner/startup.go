package runner

import (
	"context"
	"time"
)

// confirmExec reports that exec has succeeded, and begins to wait until the child is up. Under mu.
func (r *Runner) confirmExec(p *proc) {
	if p.standsIn() {
		r.emit(p.owner, Event{Kind: Preparing})
	}
	if p.isProbeOrHook() {
		return
	}
	r.emit(p, Event{Kind: Spawned})
	if !p.stop.requested {
		r.awaitUp(p)
	}
}

// awaitUp starts what tells when p is up: its probe, or a timer for min_uptime. Under mu.
func (r *Runner) awaitUp(p *proc) {
	switch {
	case p.main.awaited(): // setMain comes back here
		r.lookAtMain(p, pidFileStep)
	case p.health.checks != nil && p.health.checks.Probe != nil && !r.closed:
		ctx, cancel := context.WithCancel(context.Background())
		spec := p.health.checks
		p.health.cancelChecks = cancel
		r.owners.Go(func() { r.probe(ctx, p, spec) })
	case p.start.minUptime > 0:
		p.timer = time.AfterFunc(time.Until(p.start.forkedAt.Add(p.start.minUptime)), func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.confirmUp(p)
		})
	default:
		r.confirmUp(p)
	}
}

// confirmUp is called when probe and min_uptime are over. It reports that p is up, unless readiness
// is still missing. Under mu.
func (r *Runner) confirmUp(p *proc) {
	if p.phase != phaseStarting || p.stop.requested || p.end.failure != "" || p.main.awaited() || r.holdsUp(p) {
		return
	}
	p.setPhase(phaseStarted)
	p.health.checks = withoutProbe(p.health.checks)
	r.renew(p)
	p.health.stopChecks()
	if p.health.checks != nil && p.health.checks.Readiness != nil {
		p.health.unready = notAsked
	} else {
		p.setPhase(phaseUp)
	}
	if !p.start.notedUp {
		r.saveNote(p)
	}
	if p.phase == phaseUp {
		r.emit(p, Event{Kind: Up})
	}
	r.watchHealth(p)
}
