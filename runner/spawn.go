package runner

import (
	"cmp"
	"fmt"
	"syscall"
	"time"

	"github.com/selfware/selfware/keeper/wire"
)

// spawn asks the keeper to fork p, whose start steps have all run. It adds the descriptors and, if one is needed,
// the helper that sets limits. These are not steps, since no wait may come between opening a descriptor and
// sending it.
func (r *Runner) spawn(p *proc) (err error) {
	l, script := p.start.launch, p.start.inspection.script
	p.start.inspection = nil
	if len(l.skippedEnvFiles) > 0 {
		r.log.Warn("a privileged hook runs without an env_file that the child's user can change", "path", p.name, "files", l.skippedEnvFiles)
	}
	p.start.program = program{l.path, l.dir, getEnv(l.env, "PATH"), l.cred}
	plan := r.planNotify(p, l, script)
	files := childFiles{r: r, user: l.cred, plan: plan, theirs: plan.stored, status: -1, notify: -1}
	defer files.close()
	helper := l.needsHelper || len(p.start.spec.Limits) > 0 || !p.start.spec.Sandbox.isZero() || p.start.spec.Resources.needHelper() || len(plan.ownPID) > 0
	forked, umask := l, -1
	switch {
	case helper: // it sets the umask as well
		if forked, err = r.viaHelper(l, p.start.spec, plan); err != nil {
			return err
		}
	case p.start.spec.Umask != nil:
		umask = *p.start.spec.Umask
	}
	if err := files.open(p, l, helper); err != nil {
		return explainExec(l, err)
	}
	l = forked
	m := &wire.Message{Op: wire.Spawn, Key: p.key, Exclusive: p.start.spec.Exclusive, FDs: files.theirs, Spec: &wire.Spec{
		Path: l.path, Dir: l.dir, Argv: l.argv, Env: l.env, Umask: umask, Cred: l.cred, Files: files.places, Keep: files.keep,
		Limits: p.start.spec.Resources.forKeeper(helper),
	}}
	m.Follows = files.notify >= 0 || p.start.spec.PIDFile != ""
	files.theirs = nil // Send closes them
	m.Note = r.launched(p, l, &files)
	if err := r.keeper.conn.Send(m); err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.start.helperPipe, p.output.streams, p.notify.fd = -1, nil, -1
		r.forkDone()
		return explainExec(l, err)
	}
	files.status, files.streams, files.notify = -1, nil, -1
	return nil
}

// launched fills in p before the keeper can answer, and returns the note that the keeper stores
// with it.
func (r *Runner) launched(p *proc, l *launch, files *childFiles) (note []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p.stop.exclusive, p.main.File = p.start.spec.Exclusive, p.start.spec.inDir(p.start.spec.PIDFile)
	if p.main.File != "" {
		p.main.User = p.start.program.cred
	}
	p.stop.grace, p.start.minUptime, p.health.checks = cmp.Or(p.stop.grace, p.start.spec.Grace, DefaultGrace), p.start.spec.MinUptime, checkSpec(p.start.spec)
	p.start.launch, p.start.helperPipe, p.output.streams, p.notify.fd = l, files.status, files.streams, files.notify
	if p.health.checks != nil || p.notify.fd >= 0 {
		p.notify.changed = make(chan struct{}, 1)
	}
	p.notify.uid, p.notify.store, p.notify.watchdog = files.plan.uid, files.plan.store, files.plan.watchdog
	if p.stop.signal == 0 { // else Kill or SetStop was called meanwhile
		p.stop.signal, _ = parseSignal(p.start.spec.StopSignal) // prepare has checked it
	}
	p.setPhase(phaseForking)
	r.forking++
	r.settle(p.key) // the keeper must forget the last process of this key first
	if p.kind == kindProbe {
		return nil
	}
	p.start.notedUp = p.isUpAtExec()
	return p.note()
}

// isUpAtExec tells whether nothing comes between the fork of p and its Up. Under mu.
func (p *proc) isUpAtExec() bool {
	return p.start.minUptime == 0 && p.health.checks == nil && p.hooks == nil && !p.isProbeOrHook() && p.start.helperPipe < 0 &&
		p.main.File == "" && p.start.spec.Resources == nil
}

// onSpawned begins to read what the new process writes. If somebody called Stop or Kill while it
// was being forked, that is done now. Under mu.
func (r *Runner) onSpawned(p *proc, m *wire.Message) {
	p.setPhase(phaseStarting)
	p.pid, p.startTime = m.PID, m.Start
	p.family = r.familyOf(m)
	p.start.forkedAt = time.Now()
	p.start.launch = nil
	p.start.spec = nil
	r.byID[p.id] = p
	r.noteUnenforced(p, string(m.Note))
	r.watch(p)
	if p.hooks != nil {
		r.settleStandIn(p.key)
	}
	r.renew(p)
	if p.start.helperPipe < 0 {
		r.confirmExec(p)
	}
	if p.stop.requested {
		r.beginStop(p)
	}
}

// onRefused ends p: the keeper could not fork it, or refused to. Under mu.
func (r *Runner) onRefused(p *proc, m *wire.Message) {
	err := explainExec(p.start.launch, syscall.Errno(m.Number))
	if p.end.limitsUnenforced = len(m.Note) > 0; p.end.limitsUnenforced {
		err = lack{fmt.Errorf("required limits cannot be enforced: %s", m.Note)}
	}
	p.end.failure, p.end.unfit = err.Error(), isLack(err)
	if p.end.fenced = m.Fenced; p.end.fenced {
		p.end.failure, p.end.unfit = fmt.Sprintf("cannot start %q: it is exclusive, and this node has no lease, or none any more", p.start.launch.argv[0]), false
	}
	r.closeStatus(p)
	for _, s := range p.output.streams {
		s.Close()
	}
	p.output.streams = nil
	r.finish(p, Event{})
}

// watch registers the descriptors of p with the goroutines that read them. Under mu.
func (r *Runner) watch(p *proc) {
	if p.start.helperPipe >= 0 {
		if err := r.helpers.Add(p.start.helperPipe, p.id); err != nil {
			r.log.Warn("cannot read how the start of a child goes", "key", p.key, "err", err)
		}
	}
	if p.notify.fd >= 0 {
		if err := r.notices.Add(p.notify.fd, p.id); err != nil {
			r.log.Warn("cannot read the notifications of a child", "key", p.key, "err", err)
		}
	}
	for _, s := range p.output.streams {
		s.SetPID(p.pid)
	}
}
