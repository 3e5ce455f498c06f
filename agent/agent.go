package agent

import (
	"context"
	"errors"
	"hash/crc32"
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/runner"
	"github.com/selfware/selfware/tree"
)

// maxActions bounds how many children are planned before the loop looks for events again: 500 new
// orders must not delay the report of an exit.
const maxActions = 32

// position is the place of a Down in the raft log.
type position struct{ term, index uint64 }

func (m position) before(n position) bool {
	return m.term < n.term || m.term == n.term && m.index < n.index
}

// Agent makes the orders of its node true. Only the goroutine of Run uses its fields.
type Agent struct {
	cfg Config
	log *slog.Logger
	rng *rand.Rand

	table   *table
	out     outbox
	burst   burst
	blocked []*entry // have to wait while out is full
	seen    position
	lease   lease
	shared  sharedLease // for LeaseAge
	// disconnected: there has been no settled session for Config.Alone. lastSettled is when the
	// last one ended, or when the agent began.
	disconnected bool
	lastSettled  time.Time

	ses      *session  // nil between two sessions
	redialAt time.Time // when ses is nil
	tries    int       // failed dials since the last settled session
	freeAt   time.Time // of the last redial without a pause
	timer    *time.Timer
	returns  atomic.Bool  // set from outside, before ctx of Run ends
	stops    bool         // the node stops, and its children are ending
	health   *link.Health // of the node; nil if nothing is known of it
	// introduce asks for a new session, since the node has changed.
	introduce chan struct{}
	// portsAwaited: some order waits for Ports.MayStart.
	portsAwaited bool
}

// New returns an agent. Run starts it.
func New(c Config) (*Agent, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	c.fill()
	a := &Agent{
		cfg: c, log: c.Logger, table: newTable(), introduce: make(chan struct{}, 1),
		rng: rand.New(rand.NewPCG(c.Seed, uint64(crc32.ChecksumIEEE([]byte(c.Node.ID))))), // nodes have equal seeds
	}
	a.adopt()
	a.shared.needed.Store(len(a.table.children) > 0) // any of them may be exclusive
	return a, nil
}

// Return tells that another agent follows at once. When ctx of Run ends, Config.End is not called,
// and the leader hears that the children go on.
func (a *Agent) Return() { a.returns.Store(true) }

// Run does the work until ctx ends. Then it has Config.End stop the children, tells the leader, and
// returns nil. If the table of processes ends earlier, it returns an error, and tells the leader
// nothing: whether the children still run is not known. It can be called once.
func (a *Agent) Run(ctx context.Context) error {
	a.timer = time.NewTimer(0)
	defer a.timer.Stop()
	a.lastSettled = time.Now()
	a.dial(ctx)
	if err := a.work(ctx); err != nil {
		a.hangUp()
		return err
	}
	if a.endsChildren() {
		a.stopChildren(ctx)
	}
	a.leave()
	return nil
}

// work makes the orders true until ctx ends.
func (a *Agent) work(ctx context.Context) error {
	for {
		a.arm()
		if err := a.wait(ctx); err != nil || ctx.Err() != nil {
			return err
		}
		a.onTime(ctx)
		a.shareLease()
		a.flush() // first send what happened, then do what follows from it
		a.reconcile()
		a.flush()
		a.retain()
	}
}

// always is a closed channel: with it, wait returns at once, but handles what has happened first.
var always = func() <-chan struct{} { c := make(chan struct{}); close(c); return c }()

// wait waits for the next thing that happens, and handles it.
func (a *Agent) wait(ctx context.Context) error {
	var unplanned <-chan struct{}
	if len(a.table.dirty) > 0 {
		unplanned = always
	}
	var in <-chan inbound
	if a.ses != nil {
		in = a.ses.in
	}
	select {
	case <-ctx.Done():
	case e, ok := <-a.cfg.Runner.Events():
		switch {
		case ctx.Err() != nil && !a.endsChildren(): // the next agent hears of it
		case !ok:
			return errors.New("cannot go on: the process table has ended")
		default:
			a.stops = a.stops || ctx.Err() != nil
			a.onEvent(e)
		}
	case m := <-in:
		a.onSession(m)
	case h := <-a.cfg.Health:
		a.health = &h
	case <-a.introduce:
		a.reintroduce()
	case <-a.cfg.Ports.Changed():
		a.onPortsChanged()
	case <-a.timer.C:
	case <-unplanned:
	}
	return nil
}

// adopt takes over the children of an earlier agent, and reports them again. A second report
// changes nothing.
func (a *Agent) adopt() {
	for _, l := range a.cfg.Runner.Live() {
		e := a.table.get(l.Path)
		own := a.table.begin(e, l.Epoch)
		own.pid = l.PID
		ev := tree.ChildEvent{Path: l.Path, Epoch: l.Epoch, Type: tree.EventSpawned, PID: l.PID}
		if l.Up {
			own.phase, ev.Type = up, tree.EventStarted
		}
		a.out.add(ev)
	}
}

// arm sets the timer to the next time at which something is due.
func (a *Agent) arm() {
	next := a.table.wakeAt()
	sooner := func(t time.Time) {
		if next.IsZero() || t.Before(next) {
			next = t
		}
	}
	if a.ses == nil {
		sooner(a.redialAt)
	} else {
		for _, l := range a.ses.limits(&a.cfg) {
			sooner(l.at)
		}
	}
	for _, t := range a.leaseTimes() {
		sooner(t)
	}
	if a.burst.held > 0 {
		sooner(a.burst.until)
	}
	if a.cfg.Alone > 0 && !a.disconnected && !a.settled() {
		sooner(a.lastSettled.Add(a.cfg.Alone))
	}
	if next.IsZero() {
		a.timer.Stop()
		return
	}
	a.timer.Reset(time.Until(next))
}

// onTime does what is due.
func (a *Agent) onTime(ctx context.Context) {
	now := time.Now()
	a.expireLease()
	a.checkDisconnected(now)
	a.table.wakeDue(now)
	a.burst.expire(now)
	switch {
	case a.ses != nil:
		a.ses.expire(&a.cfg, now)
	case !now.Before(a.redialAt):
		a.dial(ctx)
	}
}

// onEvent notes an event of the table of processes, and reports it.
func (a *Agent) onEvent(e Event) {
	if e.Kind == runner.Found {
		a.log.Info("a child that could not be started here could be now", "key", e.Key)
		a.reintroduce() // with a new session, the leader forgets what this node lacked
		return
	}
	ref, ok := ParseKey(e.Key)
	if !ok {
		a.log.Warn("event of a process that does not belong to the agent", "key", e.Key)
		return
	}
	entry := a.table.get(ref.Path)
	l := a.table.begin(entry, ref.Epoch)
	if l.phase == ended {
		return
	}
	a.table.touch(entry)
	switch e.Kind {
	case runner.Preparing: // its back-off is over, and the timeout of a job counts
		a.out.add(tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventSpawned, Restarts: l.local.count})
	case runner.Spawned:
		l.pid = e.PID
		a.logStart(entry, l)
		if l.confirm {
			a.confirm(entry, tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventSpawned, PID: e.PID, Restarts: l.local.count})
		}
	case runner.Up, runner.NewMain:
		l.pid, l.phase = e.PID, up
		a.cfg.Ports.Up(ref)
		a.burst.count(l, false)
		a.confirm(entry, tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventStarted, PID: e.PID, NewPID: e.Kind == runner.NewMain, Restarts: l.local.count})
	case runner.Changed:
		a.onFilesChanged(entry, l, e.Because)
	case runner.Silent:
		a.out.add(tree.ChildEvent{Path: ref.Path, Epoch: ref.Epoch, Type: tree.EventAsked, Word: tree.VerdictRestart, Silent: true, Restarts: l.local.count})
	case runner.Asked:
		a.reportMoveRequest(ref, l, e)
	case runner.Exited, runner.Failed:
		exit := exitOf(ref, e)
		l.note(e)
		switch {
		case e.Fenced || l.fenced:
			exit.Type, exit.Detail = tree.EventFenced, clip("the lease of its node ran out: "+exit.Detail)
		case exit.Unfit && l.function:
			exit.Type, exit.Unfit = tree.EventFenced, false
		}
		a.end(entry, l, exit)
	}
}

// end notes the end of a life, and reports it.
func (a *Agent) end(e *entry, l *life, exit tree.ChildEvent) {
	exit.Restarts, exit.Ordered = l.local.count, l.stopping || l.unknown || a.stops
	l.phase, l.exit, l.endedAt = ended, exit, time.Now()
	a.burst.count(l, false)
	a.cfg.Ports.Close(tree.Ref{Path: e.path, Epoch: l.epoch})
	a.logEnd(e, l)
	a.report(e, l)
}

// report reports the end of a life, for the first time or again.
func (a *Agent) report(e *entry, l *life) {
	if a.keepsQuiet(e, l) {
		return
	}
	l.seq, l.pending = a.out.add(l.exit), true
	if o := e.order(l.epoch); o != nil {
		o.answered = true
	}
	a.table.touch(e)
}

// acked removes the events that the leader has committed.
func (a *Agent) acked(seq uint64) {
	for _, ev := range a.out.ack(seq) {
		e := a.table.children[ev.Path]
		if e == nil {
			continue
		}
		if l := e.life(ev.Epoch); l != nil && l.pending && l.seq <= a.out.acked {
			l.pending = false
			a.cfg.Runner.Settle(tree.Ref{Path: ev.Path, Epoch: ev.Epoch})
			a.table.touch(e)
		}
	}
	if !a.out.full() {
		for _, e := range a.blocked {
			e.blocked = false
			a.table.touch(e)
		}
		a.blocked = nil
	}
}

// reconcile plans the children that have changed, some at a time, and does what follows.
func (a *Agent) reconcile() {
	settled := a.settled()
	now := time.Now()
	for range maxActions {
		e := a.table.next()
		if e == nil {
			return
		}
		acts, wake := plan(&e.child, settled, a.lease.state, now)
		if a.disconnected && !settled {
			more, at := planDisconnected(&e.child, now)
			acts, wake = append(acts, more...), earlier(wake, at)
		}
		a.table.setWake(e, wake)
		for _, act := range acts {
			a.do(e, act)
		}
		a.table.retire(e)
	}
}

// do takes one action. Actions that cause new events have to wait while the outbox is full.
func (a *Agent) do(e *entry, act action) {
	ref := tree.Ref{Path: e.path, Epoch: act.epoch}
	if a.out.full() && act.verb != doStop && act.verb != doFence && act.verb != doForget && act.verb != doRenew {
		if !e.blocked {
			e.blocked = true
			a.blocked = append(a.blocked, e)
		}
		return
	}
	if a.stops && (act.verb == doStart || act.verb == doRestart) {
		return
	}
	switch act.verb {
	case doStart:
		a.start(e, ref)
	case doRestart:
		a.restartLocally(e, ref)
	case doStop, doFence:
		a.log.Info("stopping", "path", ref.Path, "epoch", ref.Epoch, "why", act.why)
		e.life(ref.Epoch).stopping = true
		e.life(ref.Epoch).fenced = act.verb == doFence
		a.stop(ref, act)
		if act.verb == doFence {
			a.hurry(ref)
		}
	case doReport:
		a.report(e, e.life(ref.Epoch))
	case doReportUnknown:
		l := a.table.begin(e, ref.Epoch)
		l.unknown = true
		a.end(e, l, exitOfUnknown(ref, act.why))
	case doForget:
		a.table.forget(e, ref.Epoch)
	case doRenew:
		a.renew(ref, e.order(ref.Epoch))
	}
}

// start starts a life for the first time.
func (a *Agent) start(e *entry, ref tree.Ref) {
	if a.awaitsPorts(e.order(ref.Epoch)) {
		return
	}
	a.launch(e, a.table.begin(e, ref.Epoch), ref, e.order(ref.Epoch))
}

// launch starts a process for a life.
func (a *Agent) launch(e *entry, l *life, ref tree.Ref, o *order) {
	p := o.program
	if p == nil {
		a.end(e, l, refused(ref, "cannot start: the order has no program"))
		return
	}
	l.exclusive, l.function = o.exclusive, p.Func != ""
	l.confirm = p.MinUptime > 0 || p.Probe != nil || p.Readiness != nil || len(p.AfterStart) > 0
	how := Launch{
		Ref: ref, Program: p, Env: environment(a.cfg.Env, a.cfg.Node.Name, ref, o), Secrets: o.secretsFor(p),
		Exclusive: o.exclusive, Tail: o.reason == string(tree.CauseUpdate), Restarts: l.local.count,
	}
	if !a.openPorts(e, l, o, &how) {
		return
	}
	a.burst.count(l, true)
	if err := a.cfg.Runner.Start(how); err != nil {
		a.end(e, l, refused(ref, err.Error()))
	}
}

// flush passes to the writer what there is to send, if the writer is idle.
func (a *Agent) flush() {
	s := a.ses
	if s == nil || !s.open || s.writing || s.closing() {
		return
	}
	up := link.Up{Ports: a.cfg.Ports.Tell(!s.helloSent)}
	switch {
	case !s.helloSent:
		s.helloSent = true
		up.Hello = &link.Hello{Node: a.node(), Lives: a.table.inventory(), Held: a.table.held(), Reported: a.cfg.Reported}
	default:
		// Events are sent only when the orders are known. Until then the node may be disconnected,
		// and restart a child itself.
		if s.settled {
			up.Events, up.Seq = a.dueEvents()
			a.markSent(up.Events)
			up.Obeyed = !s.obeyedSent && a.out.drained()
			s.obeyedSent = s.obeyedSent || up.Obeyed
			if a.health != s.healthSent {
				up.Health, s.healthSent = a.health, a.health
			}
		}
		up.Stops = a.stops && s.settled && !s.stopsSent
		s.stopsSent = s.stopsSent || up.Stops
		up.Pong, s.pong = s.pong, 0
		up.Renew = a.renewal()
		if up.Events == nil && up.Pong == 0 && up.Renew == 0 && !up.Obeyed && !up.Stops && up.Health == nil && up.Ports == nil {
			return
		}
	}
	s.send(up)
}
