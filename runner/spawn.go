package runner

import (
	"cmp"
	"context"
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/keeper/leftover"
	"github.com/selfware/selfware/keeper/wire"
	"github.com/selfware/selfware/runner/logs"
	"github.com/selfware/selfware/supervisor/health"
)

// maxForking is how many starts the keeper gets at a time. Each brings four descriptors, which the forks
// before it have to copy.
const maxForking = 6

// proc is one process of a child, from Start until its last event, or one run of an exec probe.
// The fields below the line change under Runner.mu only.
type proc struct {
	id      uint64
	key     string
	name    string
	memo    string
	onEnd   func(Event) // of an exec probe: gets the last event; there are no others
	adopted bool        // an earlier runner started it
	owner   *proc       // of the command of a hook: its child
	output  *logs.Config

	// ---
	spec      *Spec       // nil once nothing needs it any more
	launch    *launch     // until it is forked, to explain errors
	program   program     // set before it is forked; empty if it was adopted
	inspected *inspection // made while it was postponed, until it is taken from the queue
	forked    bool        // taken from the queue
	exclusive bool        // must end at the moment that Hold names
	pid       int         // its main process; 0 until the keeper has forked it
	start     uint64      // in clock ticks, as Process.StartTime
	since     time.Time
	family    leftover.Family
	main      mainProcess
	streams   []*logs.Stream
	secret    bool        // it has a folder with secrets
	renewal   *renewal    // the last one; nil if there was none
	status    int         // read end of the pipe on which a helper reports that exec failed, or -1
	timer     *time.Timer // for min_uptime, then for the grace, then for reportStuck
	hooks     *hookState  // nil if Spec.Hooks is

	unenforced string // which of its Resources are not enforced, and why

	// Is it up and healthy?
	minUp      time.Duration
	started    bool // probe and min_uptime are over; readiness may be missing
	up         bool
	notedUp    bool                // its first note says so in advance, and it needs no second one
	unready    string              // why it is not ready
	readyUntil time.Time           // when it stopped being ready; zero if it is, or never was
	checks     *Spec               // what its probe, readiness and liveness checks need; nil if there are none left
	stopChecks func()              // nil if none runs
	health     health.HealthStatus // what its liveness check found last

	// What it said through its NOTIFY_SOCKET.
	notify         int           // the socket, or -1
	ready, leaving bool          // READY=1, STOPPING=1
	statusText     string        // STATUS=
	statusUnsaved  bool          // the keeper does not have statusText yet
	errno          syscall.Errno // ERRNO=
	uid            uint32        // the user that it was started as
	store          string        // see storeName
	exitRequest    exitRequest
	reloadNotice   reloadNotice
	moveAsked      bool
	watchdog       watchdogPID
	extended       time.Duration     // until when it may take to start or to end; a BootTime
	beat           *health.Heartbeat // WATCHDOG=1; nil if none is expected
	beatEvery      time.Duration     // WATCHDOG_USEC=; 0 = as Liveness says
	changed        chan struct{}     // capacity 1: some of this is new; nil if nobody can wait for that

	// How does it end?
	stopSig     syscall.Signal
	grace       time.Duration
	stopping    bool
	stopAt      time.Duration       // when the stop signal was sent; a BootTime
	late        bool                // it had no time left to end, and the log says so
	ignored     syscall.Signal      // the stop signal, if its grace ran out
	unhealthy   health.HealthStatus // why it is stopped, if nobody asked for that
	failure     string              // why its last event is Failed
	lacks       bool                // it could not be started, for want of something that another node may have
	lacksLimits bool                // that is a way to enforce its required limits
	unexeced    bool                // the helper has said why it could not execute the program
	fenced      bool                // the keeper killed it, because the time that Hold named was over
	overdue     bool                // the runner did, because the keeper was late
	reaped      bool
}

// spawnLoop prepares all starts, in order, and passes them to the keeper.
func (r *Runner) spawnLoop() {
	for {
		select {
		case <-r.quit:
			return
		case <-r.wakeSpawner:
		}
		for p := r.dequeue(); p != nil; p = r.dequeue() {
			if err := r.spawn(p); err != nil {
				r.mu.Lock()
				p.failure, p.lacks = err.Error(), isLack(err)
				if p.lacks && (p.onEnd == nil || p.standsIn()) {
					r.lookFor(p.spec)
				}
				r.finish(p, Event{})
				r.mu.Unlock()
			}
		}
	}
}

// dequeue returns the next to start; nil if there is none, or the keeper has enough to do.
func (r *Runner) dequeue() *proc {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.forking >= maxForking {
		return nil
	}
	for len(r.queue) > 0 {
		p := r.queue[0]
		r.queue[0] = nil
		r.queue = r.queue[1:]
		if !p.stopping { // else it was cancelled, and has ended already
			p.forked = true
			return p
		}
	}
	r.queue = nil
	return nil
}

// forkDone makes room for another start. They go in batches, so that the keeper is woken less often. Under mu.
func (r *Runner) forkDone() {
	if r.forking--; r.forking <= maxForking/2 && len(r.queue) > 0 {
		poke(r.wakeSpawner)
	}
}

// spawn asks the keeper to fork p. An error says why that is impossible.
func (r *Runner) spawn(p *proc) error {
	found, err := r.inspectForStart(p)
	if found == nil {
		return err
	}
	l := found.launch
	if err := r.giveSecrets(p, l); err != nil {
		return err
	}
	if len(l.skippedEnvFiles) > 0 {
		r.log.Warn("a privileged hook runs without an env_file that the child's user can change", "path", p.name, "files", l.skippedEnvFiles)
	}
	p.program = program{l.path, l.dir, getEnv(l.env, "PATH"), l.cred}
	plan := r.planNotify(p, l, found.script)
	files := childFiles{r: r, user: l.cred, plan: plan, theirs: plan.stored, status: -1, notify: -1}
	defer files.close()
	helper := l.needsHelper || len(p.spec.Limits) > 0 || !p.spec.Sandbox.isZero() || p.spec.Resources.needHelper() || len(plan.ownPID) > 0
	forked, umask := l, -1
	switch {
	case helper: // it sets the umask as well
		if forked, err = r.viaHelper(l, p.spec, plan); err != nil {
			return err
		}
	case p.spec.Umask != nil:
		umask = *p.spec.Umask
	}
	if err := files.open(p, l, helper); err != nil {
		return explainExec(l, err)
	}
	l = forked
	m := &wire.Message{Op: wire.Spawn, Key: p.key, Exclusive: p.spec.Exclusive, FDs: files.theirs, Spec: &wire.Spec{
		Path: l.path, Dir: l.dir, Argv: l.argv, Env: l.env, Umask: umask, Cred: l.cred, Files: files.places, Keep: files.keep,
		Limits: p.spec.Resources.forKeeper(helper),
	}}
	m.Follows = files.notify >= 0 || p.spec.PIDFile != ""
	files.theirs = nil // Send closes them
	m.Note = r.launched(p, l, &files)
	if err := r.keeper.conn.Send(m); err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.status, p.streams, p.notify = -1, nil, -1
		r.forkDone()
		return explainExec(l, err)
	}
	files.status, files.streams, files.notify = -1, nil, -1
	return nil
}

// inspectForStart reads the files of p and runs its before_start. It returns nil if p cannot start, or not yet:
// without an error, p is queued again later.
func (r *Runner) inspectForStart(p *proc) (*inspection, error) {
	if p.spec.Hooks != nil && p.hooks == nil {
		if err := r.openHooks(p); err != nil {
			return nil, err
		}
	}
	found, err := r.inspectOrPostpone(p)
	if found == nil {
		return nil, err
	}
	if held, err := r.holdsStart(p, found.digests); held || err != nil {
		return nil, err
	}
	if found.err != nil {
		return nil, found.err
	}
	return found, nil
}

// launched fills in p before the keeper can answer, and returns the note that the keeper stores
// with it.
func (r *Runner) launched(p *proc, l *launch, files *childFiles) (note []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p.exclusive, p.main.File = p.spec.Exclusive, p.spec.inDir(p.spec.PIDFile)
	if p.main.File != "" {
		p.main.User = p.program.cred
	}
	p.grace, p.minUp, p.checks = cmp.Or(p.grace, p.spec.Grace, DefaultGrace), p.spec.MinUptime, checkSpec(p.spec)
	p.launch, p.status, p.streams, p.notify = l, files.status, files.streams, files.notify
	if p.checks != nil || p.notify >= 0 {
		p.changed = make(chan struct{}, 1)
	}
	p.uid, p.store, p.watchdog = files.plan.uid, files.plan.store, files.plan.watchdog
	if p.stopSig == 0 { // else Kill or SetStop was called meanwhile
		p.stopSig, _ = parseSignal(p.spec.StopSignal) // prepare has checked it
	}
	r.forking++
	r.settle(p.key) // the keeper must forget the last process of this key first
	if p.onEnd != nil && p.owner == nil {
		return nil
	}
	p.notedUp = p.isUpAtExec()
	return p.note()
}

// isUpAtExec tells whether nothing comes between the fork of p and its Up. Under mu.
func (p *proc) isUpAtExec() bool {
	return p.minUp == 0 && p.checks == nil && p.hooks == nil && p.onEnd == nil && p.status < 0 &&
		p.main.File == "" && p.spec.Resources == nil
}

// onSpawned begins to read what the new process writes. If somebody called Stop or Kill while it
// was being forked, that is done now. Under mu.
func (r *Runner) onSpawned(p *proc, m *wire.Message) {
	p.pid, p.start, p.since, p.launch, p.spec = m.PID, m.Start, time.Now(), nil, nil
	r.byID[p.id], p.family = p, r.familyOf(m)
	r.noteUnenforced(p, string(m.Note))
	r.watch(p)
	if p.hooks != nil {
		r.settleStandIn(p.key)
	}
	r.renew(p)
	if p.status < 0 {
		r.confirmExec(p)
	}
	if p.stopping {
		r.beginStop(p)
	}
}

// onRefused ends p: the keeper could not fork it, or refused to. Under mu.
func (r *Runner) onRefused(p *proc, m *wire.Message) {
	err := explainExec(p.launch, syscall.Errno(m.Number))
	if p.lacksLimits = len(m.Note) > 0; p.lacksLimits {
		err = lack{fmt.Errorf("required limits cannot be enforced: %s", m.Note)}
	}
	p.failure, p.lacks = err.Error(), isLack(err)
	if p.fenced = m.Fenced; p.fenced {
		p.failure, p.lacks = fmt.Sprintf("cannot start %q: it is exclusive, and this node has no lease, or none any more", p.launch.argv[0]), false
	}
	r.closeStatus(p)
	for _, s := range p.streams {
		s.Close()
	}
	p.streams = nil
	r.finish(p, Event{})
}

// watch registers the descriptors of p with the goroutines that read them. Under mu.
func (r *Runner) watch(p *proc) {
	if p.status >= 0 {
		if err := r.helpers.Add(p.status, p.id); err != nil {
			r.log.Warn("cannot read how the start of a child goes", "key", p.key, "err", err)
		}
	}
	if p.notify >= 0 {
		if err := r.notices.Add(p.notify, p.id); err != nil {
			r.log.Warn("cannot read the notifications of a child", "key", p.key, "err", err)
		}
	}
	for _, s := range p.streams {
		s.SetPID(p.pid)
	}
}

// confirmExec reports that exec has succeeded, and begins to wait until the child is up. Under mu.
func (r *Runner) confirmExec(p *proc) {
	if p.standsIn() {
		r.emit(p.owner, Event{Kind: Preparing})
	}
	if p.onEnd != nil {
		return
	}
	r.emit(p, Event{Kind: Spawned})
	if !p.stopping {
		r.awaitUp(p)
	}
}

// awaitUp starts what tells when p is up: its probe, or a timer for min_uptime. Under mu.
func (r *Runner) awaitUp(p *proc) {
	switch {
	case p.main.awaited(): // setMain comes back here
		r.lookAtMain(p, pidFileStep)
	case p.checks != nil && p.checks.Probe != nil && !r.closed:
		ctx, cancel := context.WithCancel(context.Background())
		spec := p.checks
		p.stopChecks = cancel
		r.owners.Go(func() { r.probe(ctx, p, spec) })
	case p.minUp > 0:
		p.timer = time.AfterFunc(time.Until(p.since.Add(p.minUp)), func() {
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
	if p.reaped || p.stopping || p.started || p.failure != "" || p.main.awaited() || r.holdsUp(p) {
		return
	}
	p.started, p.checks = true, withoutProbe(p.checks)
	r.renew(p)
	if p.stopChecks != nil {
		p.stopChecks()
	}
	if p.checks != nil && p.checks.Readiness != nil {
		p.unready = notAsked
	} else {
		p.up = true
	}
	if !p.notedUp {
		r.saveNote(p)
	}
	if p.up {
		r.emit(p, Event{Kind: Up})
	}
	r.watchHealth(p)
}

// emit fills in what all events of p have in common, and queues e. Under mu.
func (r *Runner) emit(p *proc, e Event) {
	e.Key, e.PID, e.At = p.key, p.pid, time.Now()
	if p.onEnd != nil {
		p.onEnd(e)
		return
	}
	if isService(p.key) {
		r.onServiceEvent(e)
		return
	}
	r.events.put(e)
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
	if p.onEnd == nil || p.spec.Log.Source != "" {
		if kept, err = f.openOutputs(p); err != nil {
			return err
		}
	}
	if p.spec.needsNotify() {
		var name string
		if f.notify, name, err = f.r.listenNotify(f.plan.path); err != nil {
			return err
		}
		l.env = mergeEnv(l.env, notifyEnv(p.spec, name))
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
		f.streams = append(f.streams, f.r.readOutput(p, kind, out, p.spec.Tail))
		ours = append(ours, out)
		if f.user != nil { // a program may open /dev/stdout, which only the owner of the pipe can
			if err := unix.Fchown(out, int(f.user.Uid), int(f.user.Gid)); err != nil {
				return nil, fmt.Errorf("cannot give it its output: %v", err)
			}
		}
	}
	if p.spec.Log.Merge || p.spec.Log.Source != "" {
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
