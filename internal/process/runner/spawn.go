package runner

import (
	"cmp"
	"fmt"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

// requestFork asks the keeper to fork p, whose start steps have all run. It adds the descriptors and, if
// one is needed, the helper that sets limits. These are not steps, because no wait may come between
// opening a descriptor and sending it.
func (r *Runner) requestFork(p *proc) (err error) {
	s, l := p.start.spec, p.start.launch
	script := p.start.inspection.script
	p.start.inspection = nil
	if len(l.skippedEnvFiles) > 0 {
		r.log.Warn("a privileged hook runs without an env_file that the child's user can change", "path", p.name, "files", l.skippedEnvFiles)
	}
	if l.container == nil {
		p.start.program = programInfo{l.path, l.dir, getEnv(l.env, "PATH"), l.cred}
	}
	plan := r.planNotifySocket(p, l, script)
	files := childFiles{r: r, user: l.cred, plan: plan, forKeeper: plan.stored, helperPipe: -1, notifySocket: -1}
	defer files.close()
	helper := l.needsHelper || len(s.Limits) > 0 || !s.Sandbox.isZero() || s.Resources.needsHelper() || len(plan.ownPID) > 0
	forked, umask := l, -1
	switch {
	case l.container != nil: // the runtime sets all of that
		helper = false
	case helper: // it sets the umask as well
		if forked, err = r.wrapInHelper(l, s, plan); err != nil {
			return err
		}
	case s.Umask != nil:
		umask = *s.Umask
	}
	if err := files.open(p, l, helper); err != nil {
		return explainExecError(l, err)
	}
	l = forked
	m := &wire.Message{Op: wire.Spawn, Key: p.key, Exclusive: s.Exclusive, FDs: files.forKeeper, Spec: &wire.Spec{
		Path: l.path, Dir: l.dir, Argv: l.argv, Env: l.env, Umask: umask, Cred: l.cred, Files: files.places, Keep: files.storeFrom,
		Limits: s.Resources.toWireLimits(helper),
	}}
	m.Follows = files.notifySocket >= 0 || s.PIDFile != ""
	m.EndsWithAgent, m.Terminal = p.output.exec != nil, p.hasTerminal()
	if s.SignalsFirst || l.container != nil && s.Container.SignalsFirst {
		m.Number = wire.SignalsFirst
	}
	if l.container != nil {
		m.Follows, m.Spec.Cred, m.Spec.Cgroup, m.Spec.Detaches = false, nil, p.container.bundle.Cgroup(), !p.hasTerminal()
		if s.Container.Joins {
			m.Spec.Limits = nil // it shares those of the container
		}
		if l.hasReaper() {
			m.Number = wire.HasReaper
		}
	}
	if p.kind != kindService && len(s.Folders.VolumePaths()) == 0 {
		m.Number |= wire.Stateless
	}
	files.forKeeper = nil // Send closes them
	m.Note = r.beginForking(p, l, &files)
	if err := r.keeper.conn.Send(m); err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.start.helperPipe, p.output.streams, p.notify.fd = -1, nil, -1 // files closes them
		r.releaseForkSlot()
		return explainExecError(l, err)
	}
	files.helperPipe, files.streams, files.notifySocket = -1, nil, -1 // p owns them now
	return nil
}

// beginForking fills in p before the keeper can answer, and returns the note that the keeper stores with
// p.
func (r *Runner) beginForking(p *proc, l *launch, files *childFiles) (note []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := p.start.spec
	p.main.File = s.resolveInDir(s.PIDFile)
	if p.main.File != "" {
		p.main.User = p.start.program.cred
	}
	p.start.launch = l
	p.container.runtimeRuns = l.container != nil && !p.hasTerminal()
	p.start.helperPipe = files.helperPipe
	p.start.minUptime = s.MinUptime
	p.output.streams = files.streams
	p.health.checks = specForChecks(s)
	p.notify.fd = files.notifySocket
	p.notify.uid = files.plan.uid
	p.notify.store = files.plan.store
	p.notify.watchdog = files.plan.watchdog
	if p.notify.fd >= 0 {
		p.notify.ports = s.Ports
	}
	if p.health.checks != nil || p.notify.fd >= 0 {
		p.notify.changed = make(chan struct{}, 1)
	}
	p.stop.grace = cmp.Or(p.stop.grace, s.Grace, DefaultGrace)
	if p.stop.signal == 0 { // otherwise Kill or SetStop was called meanwhile
		p.stop.signal, _ = parseSignal(s.StopSignal) // prepareLaunch has checked it
	}
	p.setPhase(phaseForking)
	r.forking++
	r.forgetEndedProc(p.key) // the keeper must forget the last process of this key first
	if p.kind == kindProbe {
		return nil
	}
	p.start.notedUp = p.isUpAtExec()
	return p.encodeNote()
}

// isUpAtExec reports whether p is up as soon as it is forked. Under mu.
func (p *proc) isUpAtExec() bool {
	if p.isProbeOrHook() {
		return false
	}
	waitsToBeUp := p.start.minUptime != 0 || p.health.checks != nil || p.hooks != nil || p.main.File != ""
	return !waitsToBeUp && p.start.helperPipe < 0 && p.start.spec.Resources == nil && !p.container.runtimeRuns
}

// onSpawned handles the keeper's report that p was forked. If Stop or Kill was called during the fork,
// the stop begins now. Under mu.
func (r *Runner) onSpawned(p *proc, m *wire.Message) {
	p.setPhase(phaseStarting)
	r.pacing.unforked.Remove(p.key)
	p.pid, p.startTime = m.PID, m.Start
	p.family = r.familyFromMessage(m)
	p.start.forkedAt = time.Now()
	p.start.launch = nil
	p.start.spec = nil
	r.byID[p.id] = p
	r.recordUnenforcedLimits(p, string(m.Note))
	r.watchDescriptors(p)
	if p.hooks != nil {
		r.forgetStandIn(p.key)
	}
	r.renewSecrets(p)
	if p.health.pause != (pauseState{}) { // it may have changed during the fork
		r.saveNote(p)
	}
	if p.start.helperPipe < 0 && !p.container.runtimeRuns {
		r.onExecSucceeded(p)
	}
	if p.stop.requested {
		r.beginStop(p)
	}
}

// onForkRefused ends p, which the keeper could not or would not fork. Under mu.
func (r *Runner) onForkRefused(p *proc, m *wire.Message) {
	err := explainExecError(p.start.launch, syscall.Errno(m.Number))
	p.end.limitsUnenforced = len(m.Note) > 0
	if p.end.limitsUnenforced {
		err = unfitError{fmt.Errorf("required limits cannot be enforced: %s", m.Note)}
	}
	p.end.fenced = m.Fenced
	if p.end.fenced {
		err = fmt.Errorf("cannot start %q: it is exclusive, and this node has no lease, or none any more", p.start.launch.argv[0])
	}
	p.end.failure = p.hideSecrets(err.Error())
	p.end.unfit = isUnfitError(err)
	r.closeHelperPipe(p)
	for _, s := range p.output.streams {
		s.Close()
	}
	p.output.streams = nil
	r.finishProc(p, Event{})
}

// watchDescriptors registers the descriptors of p with the goroutines that read them. Under mu.
func (r *Runner) watchDescriptors(p *proc) {
	if p.start.helperPipe >= 0 {
		if err := r.helperPoller.Add(p.start.helperPipe, p.id); err != nil {
			r.log.Warn("cannot read whether a child has started", "key", p.key, "err", err)
		}
	}
	if p.notify.fd >= 0 {
		if err := r.notifyPoller.Add(p.notify.fd, p.id); err != nil {
			r.log.Warn("cannot read the notifications of a child", "key", p.key, "err", err)
		}
	}
	for _, s := range p.output.streams {
		s.SetPID(p.pid)
	}
}
