package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/tree"
)

// local owns the tree of a supervisor in a process. One goroutine runs it: it calls Step with
// what the components do, and carries out the orders of the tree.
type local struct {
	name string
	tree *Tree
	// children are the workers by their place in the tree; nil for supervisors.
	children []*localChild
	sup      *Supervisor

	box  mailbox
	sent chan struct{} // has one element for each event of Handle.Send in the mailbox
	done chan struct{}

	ctx   context.Context
	base  context.Context // of all lives: has the values of ctx, but does not end with it
	lives sync.WaitGroup
	alive int // lives whose goroutine has not returned yet
	late  int // those of them that the tree counts as ended
	// closing: the supervisor is ending, and starts nothing any more.
	closing   bool
	err       error         // how it ended
	exhausted error         // set when it has given up
	unclean   []error       // what went wrong in components while they stopped for good
	over      time.Duration // when the end must be over; 0: it has all the time that it takes
	timers    []*time.Timer // of the end
	expired   chan struct{} // is closed when WithStopTimeout has passed; then expiry is set
	expiry    error
	retry     *time.Timer // for the time when a tree that gave up starts again

	decide func(tree.Input, tree.Stamp) ([]tree.Decision, error) // Step of the tree
	said   seen                                                  // the event that is being handled
	index  uint64
	began  time.Time
	turn   time.Duration // when the present message was taken
	pid    int
	log    *logbook
	// speaker has the logger. origin is why the tree gets the present input, and reasons why
	// components must stop, by the step that decided it.
	speaker *speaker
	origin  origin
	reasons map[tree.Epoch]error
	waiters []chan<- error // of Handle.Ready
	held    []*localChild  // start when the functions of WithEvents have caught up

	inbox []mail        // reused
	due   []*localChild // reused
}

func newLocal(ctx context.Context, s *Supervisor) *local {
	tree := localTree(s)
	l := &local{
		name: s.spec.Name, tree: tree, sup: s,
		children: make([]*localChild, tree.size),
		box:      mailbox{items: make([]mail, 0, len(s.workers)), wake: make(chan struct{}, 1)},
		sent:     make(chan struct{}, SendLimit), done: make(chan struct{}),
		ctx: ctx, base: context.WithoutCancel(ctx),
		decide: tree.Step, began: time.Now(), pid: os.Getpid(), speaker: newSpeaker(s.logger), expired: make(chan struct{}),
	}
	l.log = newLogbook(s, l.panicked)
	l.due = make([]*localChild, 0, len(s.workers))
	children, i := make([]localChild, len(s.workers)), 0
	tree.root.walk(func(n *node) {
		if n.worker() {
			children[i] = localChild{work: &s.workers[i], node: n}
			l.children[n.ord] = &children[i]
			i++
		}
	})
	return l
}

// hush makes the tree return only the decisions that somebody reads. It still remembers all of
// them. The logger is told what follows from a failure, and of everything else only at level debug.
func (l *local) hush(failure bool) {
	level := slog.LevelDebug
	if failure {
		level = slog.LevelWarn
	}
	l.tree.terse = !l.log.read() && !l.speaker.hears(level)
}

// path returns the whole path of a child, of which the name of the supervisor may be missing. It
// returns what it does not know unchanged.
func (l *local) path(path string) string {
	if whole := l.name + "/" + path; l.tree.byPath[path] == nil && l.tree.byPath[whole] != nil {
		return whole
	}
	return path
}

// child finds a worker by its path, with or without the name of the supervisor.
func (l *local) child(path string) *localChild {
	n := l.tree.byPath[path] // safe for any goroutine, since nothing is ever added or removed
	if n == nil || !n.worker() {
		n = l.tree.byPath[l.name+"/"+path]
	}
	if n == nil {
		return nil
	}
	return l.children[n.ord]
}

// now returns the time since the supervisor started. It is the cluster time of its tree.
func (l *local) now() time.Duration { return time.Since(l.began) }

// until returns how long it is until a cluster time; 0 if that has passed.
func (l *local) until(at time.Duration) time.Duration {
	if at == 0 {
		return 0
	}
	return max(0, at-l.now())
}

// outOfTime is the name of who stops a supervisor whose context ends.
const outOfTime = "its context, which has ended"

// run is the loop of the owner. It ends when nothing is left to run.
func (l *local) run() {
	defer context.AfterFunc(l.ctx, func() { l.ask(func() {}) })() // receive looks at the context
	l.advise()
	l.must(tree.Start{Path: l.name})
	l.obey() // it may have ended before anything has started
	for l.settle(); !l.closing || l.alive > 0; {
		<-l.box.wake
		l.receive()
	}
	l.lives.Wait()
	l.err = l.outcome()
	for _, t := range l.timers {
		t.Stop()
	}
	l.serve(func() { l.log.close(l.remind) })
	l.serve(l.speaker.close)
	l.sup.running.Store(false)
	close(l.done)
}

// obey stops the supervisor if its context has ended.
func (l *local) obey() {
	if !l.closing && l.ctx.Err() != nil {
		l.stop(outOfTime, context.Cause(l.ctx))
	}
}

// serve answers callers of the Handle until wait returns: a function that reads the log may be one.
func (l *local) serve(wait func()) {
	over := make(chan struct{})
	var g sync.WaitGroup
	defer g.Wait()
	g.Go(func() {
		wait()
		close(over)
	})
	for {
		select {
		case <-l.box.wake:
			l.receive()
		case <-over:
			l.receive()
			return
		}
	}
}

// remind says whom an end that takes long waits for, when no component runs any more.
func (l *local) remind() {
	l.ask(func() {
		l.speaker.say(slog.LevelWarn, l.name+" has stopped, and waits until a function of WithEvents has had all entries")
	})
}

// panicked logs that a function which reads the log has panicked.
func (l *local) panicked(p *PanicError) {
	line := "a function of WithEvents panicked: " + strings.TrimPrefix(p.Error(), "panic: ")
	l.ask(func() { l.speaker.say(slog.LevelError, line, "at", p.Place(), "stack", string(p.Stack)) })
}

// ask makes the owner call a function, unless it has ended.
func (l *local) ask(do func()) { l.box.put(mail{kind: isAsked, do: do}) }

// receive handles the messages that have come, one by one. It carries out the orders of the tree
// before it looks at the next message.
func (l *local) receive() {
	l.inbox = l.box.take(l.inbox[:0])
	for i, m := range l.inbox {
		if i == 0 || m.kind != hasStarted { // those had started before the mail was taken
			l.turn = l.now()
		}
		l.obey() // first, since components may have seen the end of this context too
		switch m.kind {
		case hasStarted:
			l.started(m.life)
		case hasEnded:
			l.ended(m.life)
		case isSilent:
			l.silent(m.life)
		case isOverdue:
			l.overdue(m.life)
		case isSlow:
			l.slow(m.life)
		case isAsked:
			m.do()
		}
		l.revive()
		l.settle()
		l.answerReady()
	}
	few := len(l.inbox) < cap(l.inbox)/8
	if clear(l.inbox); few && cap(l.inbox) > SendLimit { // there were many restarts at once, and they are over
		l.inbox = nil
	}
}

// step gives the tree an input, and logs the decisions.
func (l *local) step(in tree.Input) ([]tree.Decision, error) {
	l.index++
	at := tree.Stamp{Index: l.index, Time: l.turn}
	ds, err := l.decide(in, at)
	l.remember(at.Epoch())
	for i := range ds {
		l.log.decision(&ds[i])
		switch {
		case ds[i].Path != l.name:
		case ds[i].Verdict == tree.VerdictFail:
			l.failed(ds[i])
		case ds[i].Verdict == tree.VerdictFinish:
			l.finished()
		}
	}
	return ds, err
}

// must is step for inputs that the tree cannot refuse.
func (l *local) must(in tree.Input) {
	l.hush(false)
	ds, err := l.step(in)
	if err != nil {
		panic(fmt.Sprintf("supervisor: %+v: %v", in, err))
	}
	l.sayNormal(ds)
}

// tell tells the tree about a life. err is how its component ended, for the log. An event that
// comes too late to matter is stale.
func (l *local) tell(c *localChild, e tree.Epoch, ev tree.ChildEvent, err error) {
	ev.Path, ev.Epoch = c.node.path, e
	l.log.event(ev, err)
	failure := ev.Type != tree.EventStarted && c.node.life.Phase != tree.PhaseStopping
	l.hush(failure)
	told := ev
	told.Ordered = true // no node could have restarted it
	l.said = seen{told, c.node}
	ds, wrong := l.step(&l.said)
	if wrong != nil && !errors.Is(wrong, tree.ErrStale) {
		panic(fmt.Sprintf("supervisor: %+v: %v", ev, wrong))
	}
	if failure {
		l.sayEnd(&ev, err, ds)
	} else {
		l.sayNormal(ds)
	}
}

// failed handles that the outermost supervisor gave up. The tree stops all children. Then the
// supervisor ends, unless the tree is to start again.
func (l *local) failed(d tree.Decision) {
	if l.tree.spec.RetryAfter == 0 && !l.closing {
		l.exhausted = l.gaveUp(&d)
		l.end()
	}
}

// revive starts a tree that gave up again when the time has come. It asks the tree for this time
// after each message, since the tree may have been started, stopped, paused or resumed meanwhile.
func (l *local) revive() {
	if l.retry != nil {
		l.retry.Stop()
		l.retry = nil
	}
	switch at, again := l.tree.RetryAt(); {
	case !again || l.closing:
	case at <= l.turn:
		l.must(tree.Start{Path: l.name, By: tree.RetryBy})
	default:
		l.retry = time.AfterFunc(l.until(at), func() { l.ask(func() {}) }) // receive calls revive then
	}
}

// settle carries out the orders of the tree until there are no new ones. Of the orders that come
// at the same time, stops are first, the last child first; then the starts in order.
func (l *local) settle() {
	for nodes := l.tree.takeChanged(); len(nodes) > 0; nodes = l.tree.takeChanged() {
		due := l.due[:0]
		for _, n := range nodes {
			if c := l.children[n.ord]; c != nil {
				due = append(due, c)
			}
		}
		if len(due) > 1 {
			slices.SortFunc(due, func(a, b *localChild) int { return cmp.Compare(a.node.ord, b.node.ord) })
		}
		for _, c := range slices.Backward(due) {
			l.halt(c)
		}
		for _, c := range due {
			l.begin(c)
		}
		l.due = due
	}
}

// begin starts the life that is ordered, if its time has come and no goroutine of an earlier life
// is left. A life that must stop before it has started does not start.
func (l *local) begin(c *localChild) {
	due := &c.node.life
	if due.action() != tree.Run || due.Phase == tree.PhaseStopping || due.Epoch == c.begun || c.life != nil {
		return
	}
	c.disarm()
	if wait := l.until(due.NotBefore); wait > 0 {
		c.alarm = time.AfterFunc(wait, func() { l.ask(func() { l.begin(c) }) })
		return
	}
	if l.log.behind(l.catchUp) {
		l.held = append(l.held, c)
		return
	}
	f := &localLife{Context: l.base, child: c, epoch: due.Epoch, owner: l}
	f.ctx, f.cancel = context.WithCancelCause(f)
	c.begun, c.life = f.epoch, f
	l.alive++
	if c.heartbeat > 0 {
		f.beat.Store(int64(l.now()))
		f.after(c.heartbeat, isSilent)
	}
	if c.ready {
		f.watch()
	}
	l.lives.Add(1)
	go f.run()
}

// catchUp starts what has waited for the functions of WithEvents.
func (l *local) catchUp() {
	l.ask(func() {
		held := l.held
		l.held = nil
		for _, c := range held {
			l.begin(c)
		}
	})
}

// current reports whether the tree still needs to know about the life.
func (f *localLife) current() bool { return f.child.life == f && !f.told }

// started handles that the component runs, or reports that it is ready.
func (l *local) started(f *localLife) {
	if f.current() {
		l.tell(f.child, f.epoch, tree.ChildEvent{Type: tree.EventStarted, PID: l.pid}, nil)
	}
}

// ended handles that the component has returned. Now the next life may start.
func (l *local) ended(f *localLife) {
	c, end := f.child, f.how
	f.disarm()
	if f.slow != nil {
		f.slow.Stop()
	}
	c.life = nil
	l.alive--
	wrong := f.fault()
	l.cleanUp(f, wrong)
	if f.told {
		l.late--
		l.log.event(tree.ChildEvent{Path: c.node.path, Epoch: f.epoch, Type: EventReturned, Detail: "it has returned at last"}, end.Err)
		l.speaker.say(slog.LevelInfo, c.node.path+" has returned at last", "child", c.node.path)
		l.begin(c)
		return
	}
	ev := end.Event()
	l.origin = origin{path: c.node.path, err: wrong.err}
	if f.end != nil {
		ev = *f.end
		l.origin.err = errors.Join(f.cause, wrong.err)
	}
	ev.Ordered, l.origin.why = f.ordered, ev.Detail
	l.tell(c, f.epoch, ev, end.Err)
}

// believe handles an event that somebody sent about a child.
func (l *local) believe(ev tree.ChildEvent) {
	f := l.child(ev.Path).life
	if f == nil || !f.current() || ev.Epoch != 0 && ev.Epoch != f.epoch {
		l.log.event(ev, tree.ErrStale)
		return
	}
	switch ev.Type {
	case EventHeartbeat:
		f.beat.Store(int64(l.now()))
	case tree.EventStarted:
		l.started(f)
	default:
		l.tellToStop(f, &ev, errors.New(inWords(describe(ev))))
	}
}

// running lists the children whose goroutine has not returned yet.
func (l *local) running() []string {
	var paths []string
	for _, c := range l.children {
		if c != nil && c.life != nil {
			paths = append(paths, c.node.path)
		}
	}
	return paths
}
