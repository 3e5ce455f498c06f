package runner

import (
	"cmp"
	"context"
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/runner/logs"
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

// emit fills in what all events of p have in common, and queues e. Under mu.
func (r *Runner) emit(p *proc, e Event) {
	e.Key, e.PID, e.At = p.key, p.pid, time.Now()
	switch p.kind {
	case kindChild:
		r.events.put(e)
	case kindService:
		r.onServiceEvent(e)
	case kindProbe:
		if p.end.report != nil {
			p.end.report <- e
		}
	case kindHook: // finish passes its end to onCommandEnd
	}
}

// childFiles are the descriptors around one fork: those that are sent to the keeper, and those
// that stay here. The keeper passes the first of theirs to the child, and stores the others.
type childFiles struct {
	r       *Runner
	user    *syscall.Credential // the child's; nil = the node's own
	theirs  []int               // sent to the keeper; nil from then on
	places  []int               // for each descriptor of the child, its index in theirs, or -1 for /dev/null
	keep    int                 // from this index on, the keeper stores theirs
	status  int                 // read end of the helper's pipe, or -1: there is none, or it is p's by now
	notify  int                 // NOTIFY_SOCKET, likewise
	plan    notifyPlan
	streams []*logs.Stream
}

// open makes the descriptors for a launch of p, and adds the name of its NOTIFY_SOCKET to the environment of l.
func (f *childFiles) open(p *proc, l *launch, helper bool) error {
	f.places = []int{-1, -1, -1}
	for i := range f.plan.stored {
		f.places = append(f.places, i)
	}
	var kept []int // of these the keeper stores copies, for the next runner
	var err error
	if p.kind != kindProbe {
		if kept, err = f.openOutputs(p); err != nil {
			return err
		}
	}
	if p.start.spec.needsNotify() {
		var name string
		if f.notify, name, err = f.r.listenNotify(f.plan.path); err != nil {
			return err
		}
		l.env = mergeEnv(l.env, notifyEnv(p.start.spec, name))
		kept = append(kept, f.notify)
	}
	if helper {
		f.places = append(f.places, -1)
		if f.status, err = f.pipe(len(f.places) - 1); err != nil {
			return err
		}
		env, err := packEnv(l.env)
		if err != nil {
			return err
		}
		f.places, f.theirs = append(f.places, len(f.theirs)), append(f.theirs, env)
	}
	f.keep = len(f.theirs)
	for _, fd := range kept {
		copied, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return fmt.Errorf("cannot copy a descriptor: %v", err)
		}
		f.theirs = append(f.theirs, copied)
	}
	return nil
}

// openOutputs makes the pipes for stdout and stderr, and returns our ends of them.
func (f *childFiles) openOutputs(p *proc) (ours []int, err error) {
	for i, kind := range logs.Streams {
		out, err := f.pipe(i + 1)
		if err != nil {
			return nil, err
		}
		f.streams = append(f.streams, f.r.readOutput(p, kind, out, p.start.spec.Tail))
		ours = append(ours, out)
		if f.user != nil { // a program may open /dev/stdout, which only the owner of the pipe can
			if err := unix.Fchown(out, int(f.user.Uid), int(f.user.Gid)); err != nil {
				return nil, fmt.Errorf("cannot give it its output: %v", err)
			}
		}
	}
	if p.start.spec.Log.Merge || p.start.spec.Log.Source != "" {
		f.places[2] = f.places[1] // the second pipe stays unused: the next runner knows descriptors by their place
	}
	return ours, nil
}

// pipe makes a pipe. The child gets the write end as its descriptor fd; the read end, which does
// not block, is returned.
func (f *childFiles) pipe(fd int) (in int, err error) {
	var p [2]int
	if err := unix.Pipe2(p[:], unix.O_CLOEXEC); err != nil {
		return -1, fmt.Errorf("cannot create a pipe: %v", err)
	}
	f.places[fd] = len(f.theirs)
	f.theirs = append(f.theirs, p[1])
	if _, err := unix.FcntlInt(uintptr(p[0]), unix.F_SETFL, unix.O_NONBLOCK); err != nil {
		unix.Close(p[0])
		return -1, fmt.Errorf("cannot create a pipe: %v", err)
	}
	return p[0], nil
}

func (f *childFiles) close() {
	closeAll(f.theirs)
	for _, fd := range []int{f.status, f.notify} {
		if fd >= 0 {
			unlinkSocket(fd)
			unix.Close(fd)
		}
	}
	for _, s := range f.streams {
		s.Close()
	}
}
