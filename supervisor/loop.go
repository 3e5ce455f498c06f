package supervisor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// eventLoop owns the tree of an in-process supervisor. One goroutine runs it: it calls Step with the
// events of the components, and carries out the orders of the tree.
type eventLoop struct {
	name string
	tree core.Local
	// children are the workers, indexed by Child.Slot of the core. The entries of supervisors and of dropped children are nil.
	children []*localChild
	sup      *Supervisor
	handle   *Handle
	edits    localEdits
	removals removals

	box  mailbox
	sent chan struct{} // has one element for each event of Handle.Send in the mailbox
	done chan struct{}

	ctx        context.Context
	base       context.Context // the parent of all lives: it has the values of ctx, but does not end with it
	lives      sync.WaitGroup
	alive      int // lives whose goroutine has not returned yet
	stuckCount int // lives in alive that the tree already counts as ended
	// closing is set when the supervisor is ending and starts nothing any more.
	closing      bool
	err          error         // the result of Handle.Wait
	exhaustedErr error         // set when the supervisor has given up
	stopErrors   []error       // errors of components during the final stop
	stopDeadline time.Duration // when the final stop must be over; 0 means no limit
	timers       []*time.Timer // timers of the final stop
	timedOut     chan struct{} // closed when WithStopTimeout has passed, after timeoutErr is set
	timeoutErr   error
	retry        *time.Timer // for the time when a tree that gave up starts again

	decide      func(Input, Stamp) ([]Decision, error) // Step of the tree
	event       core.LocalEvent                        // the event that is being handled
	index       uint64
	began       time.Time
	messageTime time.Duration // when the current message was received
	pid         int
	log         *eventLog
	// logger writes to slog. origin is the reason for the current input.
	logger     *asyncLogger
	origin     inputOrigin
	stopCauses stopCauses
	waiters    []chan<- error // of Handle.Ready
	held       []*localChild  // children that start when the functions of WithEvents have caught up

	inbox []mail        // reused
	due   []*localChild // reused
}

func newEventLoop(ctx context.Context, s *Supervisor) *eventLoop {
	tree := newLocalTree(s)
	l := &eventLoop{
		name: s.spec.Name, tree: tree, sup: s,
		box:  mailbox{items: make([]mail, 0, len(s.workers)), wake: make(chan struct{}, 1)},
		sent: make(chan struct{}, sendLimit), done: make(chan struct{}),
		ctx: ctx, base: context.WithoutCancel(ctx),
		decide: tree.Step, began: time.Now(), pid: os.Getpid(), logger: newAsyncLogger(s.logger), timedOut: make(chan struct{}),
	}
	l.handle = &Handle{loop: l}
	l.edits.shared.call = newEditCall(l.handle)
	l.addWorkers(tree.Root(), s.workers)
	l.log = newEventLog(s, l.logListenerPanic)
	l.due = make([]*localChild, 0, len(s.workers))
	return l
}

// setVerbosity makes the tree return the decisions about children only if somebody reads them. The tree
// stores all decisions either way. Decisions after a failure are logged as warnings, and all others at
// level debug.
func (l *eventLoop) setVerbosity(failure bool) {
	level := slog.LevelDebug
	if failure {
		level = slog.LevelWarn
	}
	l.tree.SetRootDecisionsOnly(!l.log.hasReaders() && !l.logger.isEnabled(level))
}

// fullPath returns the path of a child with the name of the supervisor in front, if that was omitted. It
// returns an unknown path unchanged. Any goroutine may call it.
func (l *eventLoop) fullPath(path string) string {
	l.edits.mu.RLock()
	defer l.edits.mu.RUnlock()
	if whole := l.name + "/" + path; l.tree.Lookup(path) == nil && l.tree.Lookup(whole) != nil {
		return whole
	}
	return path
}

// findWorker finds a worker by its path, with or without the name of the supervisor. Any goroutine may call it.
func (l *eventLoop) findWorker(path string) *localChild {
	l.edits.mu.RLock()
	defer l.edits.mu.RUnlock()
	n := l.tree.Lookup(path)
	if n == nil || !n.IsWorker() {
		n = l.tree.Lookup(l.name + "/" + path)
	}
	if n == nil {
		return nil
	}
	return l.children[n.Slot()]
}

// now returns the time since the supervisor started. It is the cluster time of its tree.
func (l *eventLoop) now() time.Duration { return time.Since(l.began) }

// timeUntil returns how long it is until a cluster time; 0 if that has passed.
func (l *eventLoop) timeUntil(at time.Duration) time.Duration {
	if at == 0 {
		return 0
	}
	return max(0, at-l.now())
}

// stoppedByContext is the author of the Stop when the supervisor's context ends.
const stoppedByContext = "its context, which has ended"

// run is the event loop. It returns when the supervisor has ended and no component is left.
func (l *eventLoop) run() {
	defer context.AfterFunc(l.ctx, func() { l.enqueueCall(func() {}) })() // handleMessages checks the context
	l.warnAboutSettings()
	l.mustStep(Start{Path: l.name})
	l.stopIfContextDone() // the context may have ended before anything has started
	for l.carryOutOrders(); !l.closing || l.alive > 0; {
		<-l.box.wake
		l.handleMessages()
	}
	l.lives.Wait()
	l.err = l.finalError()
	for _, t := range l.timers {
		t.Stop()
	}
	l.serveUntil(func() { l.log.close(l.warnSlowListener) })
	l.serveUntil(l.logger.close)
	l.sup.running.Store(false)
	close(l.done)
}

func (l *eventLoop) stopIfContextDone() {
	if !l.closing && l.ctx.Err() != nil {
		l.stopSupervisor(stoppedByContext, context.Cause(l.ctx))
	}
}

// serveUntil keeps handling calls of the Handle until wait returns, since a function of WithEvents may
// make such calls.
func (l *eventLoop) serveUntil(wait func()) {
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
			l.handleMessages()
		case <-over:
			l.handleMessages()
			return
		}
	}
}

// warnSlowListener logs that the supervisor, whose components have all returned, still waits for a
// function of WithEvents.
func (l *eventLoop) warnSlowListener() {
	l.enqueueCall(func() {
		l.logger.logLine(slog.LevelWarn, l.name+" has stopped, and waits until a function of WithEvents has received all entries")
	})
}

// logListenerPanic logs that a function of WithEvents has panicked.
func (l *eventLoop) logListenerPanic(p *PanicError) {
	line := "a function of WithEvents panicked: " + strings.TrimPrefix(p.Error(), panicPrefix)
	l.enqueueCall(func() { l.logger.logLine(slog.LevelError, line, "at", p.Place(), "stack", string(p.Stack)) })
}

// enqueueCall makes the event loop call do, unless the loop has ended. It does not wait.
func (l *eventLoop) enqueueCall(do func()) { l.box.put(mail{kind: mailCall, do: do}) }

// handleMessages handles the messages in the mailbox one by one. It carries out the orders of the tree
// before it looks at the next message.
func (l *eventLoop) handleMessages() {
	l.inbox = l.box.takeAll(l.inbox[:0])
	for i, m := range l.inbox {
		if i == 0 || m.kind != mailStarted { // starts were reported before the mailbox was emptied, so the time need not be read again
			l.messageTime = l.now()
		}
		l.stopIfContextDone() // first, since components may have seen the end of this context too
		switch m.kind {
		case mailStarted:
			l.onStarted(m.life)
		case mailEnded:
			l.onReturned(m.life)
		case mailHeartbeatDue:
			l.checkHeartbeat(m.life)
		case mailGraceOver:
			l.onGraceOver(m.life)
		case mailReadyDue:
			l.warnNotReady(m.life)
		case mailCall:
			m.do()
		}
		l.scheduleRetry()
		l.carryOutOrders()
		l.finishRemovals()
		l.answerReadyWaiters()
	}
	few := len(l.inbox) < cap(l.inbox)/8
	clear(l.inbox)
	if few && cap(l.inbox) > sendLimit { // a burst of restarts is over, so free the large buffer
		l.inbox = nil
	}
}

// stepTree gives the tree an input, and logs the decisions.
func (l *eventLoop) stepTree(in Input) ([]Decision, error) {
	l.index++
	at := Stamp{Index: l.index, Time: l.messageTime}
	ds, err := l.decide(in, at)
	l.saveStopCause(at.Epoch())
	for i := range ds {
		l.log.logDecision(&ds[i])
		switch {
		case ds[i].Path != l.name:
		case ds[i].Verdict == VerdictFail:
			l.onTreeFailed(ds[i])
		case ds[i].Verdict == VerdictFinish:
			l.onTreeFinished()
		}
	}
	return ds, err
}

// mustStep is like stepTree, for inputs that the tree cannot refuse. It panics on an error.
func (l *eventLoop) mustStep(in Input) {
	l.setVerbosity(false)
	ds, err := l.stepTree(in)
	if err != nil {
		panic(fmt.Sprintf("supervisor: %+v: %v", in, err))
	}
	l.logNormalDecisions(ds)
}

// stepTreeWithChildEvent gives the tree an event about a life. err is what the component returned, for the log. An
// event that comes too late to matter is ignored.
func (l *eventLoop) stepTreeWithChildEvent(c *localChild, e Epoch, ev ChildEvent, err error) {
	ev.Path, ev.Epoch = c.node.Path(), e
	l.log.logEvent(ev, err)
	failure := ev.Type != EventStarted && c.node.Phase() != PhaseStopping
	l.setVerbosity(failure)
	told := ev
	told.Ordered = true // so the tree need not allow for restarts that a node made on its own
	l.event = core.LocalEvent{ChildEvent: told, Child: c.node}
	ds, wrong := l.stepTree(&l.event)
	if wrong != nil && !errors.Is(wrong, ErrStale) {
		panic(fmt.Sprintf("supervisor: %+v: %v", ev, wrong))
	}
	if failure {
		l.logUnexpectedEnd(&ev, err, ds)
	} else {
		l.logNormalDecisions(ds)
	}
}

// onTreeFailed is called when the outermost supervisor gives up. The tree stops all children. Then the
// supervisor ends, unless the tree is to start again.
func (l *eventLoop) onTreeFailed(d Decision) {
	if l.sup.spec.RetryAfter == 0 && !l.closing {
		l.exhaustedErr = l.exhaustedError(&d)
		l.beginShutdown()
	}
}

// onTreeFinished is called when the outermost supervisor ends with its significant children. The tree
// stops all other children, and then the supervisor ends.
func (l *eventLoop) onTreeFinished() { l.closing = true }

// scheduleRetry starts a tree that gave up again, or sets a timer for that. It runs after each message,
// since the tree may have been started, stopped, paused or resumed in the meantime.
func (l *eventLoop) scheduleRetry() {
	if l.retry != nil {
		l.retry.Stop()
		l.retry = nil
	}
	switch at, again := l.tree.RetryAt(); {
	case !again || l.closing:
	case at <= l.messageTime:
		l.mustStep(Start{Path: l.name, By: tree.RetryBy})
	default:
		l.retry = time.AfterFunc(l.timeUntil(at), func() { l.enqueueCall(func() {}) }) // handleMessages then calls scheduleRetry
	}
}

// carryOutOrders carries out the orders of the tree until there are no new orders. Among simultaneous
// orders, the stops come first, beginning with the last child. The starts follow in start order.
func (l *eventLoop) carryOutOrders() {
	for l.tree.HasChanged() {
		due := l.due[:0]
		for n := range l.tree.TakeChanged() {
			l.removals.recheck(n)
			if n.IsWorker() && n.Parent() != nil { // a dropped child has no parent
				due = append(due, l.children[n.Slot()])
			}
		}
		if len(due) > 1 {
			slices.SortFunc(due, compareWorkers)
		}
		for _, c := range slices.Backward(due) {
			l.autoRemoveIfEnded(c)
			l.stopIfOrdered(c)
		}
		for _, c := range due {
			l.followPause(c)
			l.startIfOrdered(c)
		}
		l.due = due
	}
}

// startIfOrdered starts the life that the tree has ordered for c, if its back-off has passed and no
// goroutine of an earlier life is left. A life that must stop before it has started does not start.
func (l *eventLoop) startIfOrdered(c *localChild) {
	due := c.node
	if due.Action() != tree.Run || due.Phase() == PhaseStopping || due.Epoch() == c.lastStarted || c.life != nil {
		return
	}
	c.stopTimer()
	if wait := l.timeUntil(due.NotBefore()); wait > 0 {
		c.timer = time.AfterFunc(wait, func() { l.enqueueCall(func() { l.startIfOrdered(c) }) })
		return
	}
	if l.log.isBacklogged(l.startHeldChildren) {
		l.held = append(l.held, c)
		return
	}
	f := &localLife{Context: l.base, child: c, epoch: due.Epoch(), loop: l, isPaused: c.node.IsPaused()}
	f.ctx, f.cancel = context.WithCancelCause(f)
	c.lastStarted, c.life = f.epoch, f
	c.node.SetOwesRun(false)
	l.alive++
	l.awaitHeartbeat(f)
	if c.ready {
		f.startReadyTimer()
	}
	l.lives.Add(1)
	go f.run()
}

// startHeldChildren starts the children that waited for the functions of WithEvents to catch up.
func (l *eventLoop) startHeldChildren() {
	l.enqueueCall(func() {
		held := l.held
		l.held = nil
		for _, c := range held {
			l.startIfOrdered(c)
		}
	})
}

// isCurrent reports whether f is its child's current life and its end has not been reported to the tree
// yet.
func (f *localLife) isCurrent() bool { return f.child.life == f && !f.endReported }

// onStarted is called when the component runs, or reports that it is ready.
func (l *eventLoop) onStarted(f *localLife) {
	if f.isCurrent() {
		l.stepTreeWithChildEvent(f.child, f.epoch, ChildEvent{Type: EventStarted, PID: l.pid}, nil)
		l.startCheck(f)
	}
}

// onReturned is called when the component has returned. Now the next life may start.
func (l *eventLoop) onReturned(f *localLife) {
	if l.awaitCheck(f) {
		return
	}
	c := f.child
	f.stopTimer()
	if f.readyTimer != nil {
		f.readyTimer.Stop()
	}
	c.life = nil
	l.alive--
	l.noteStopError(f)
	if f.endReported {
		l.stuckCount--
		for n := c.node; n.IsRetired(); n = n.Parent() {
			l.removals.recheck(n)
		}
		l.log.logEvent(ChildEvent{Path: c.node.Path(), Epoch: f.epoch, Type: EventReturned, Detail: "it has finally returned"}, f.result.Err)
		l.logger.logLine(slog.LevelInfo, c.node.Path()+" has finally returned", "child", c.node.Path())
		l.startIfOrdered(c)
		return
	}
	l.stepTreeWithResult(f)
}

// stepTreeWithResult gives the tree the end of a life whose component has returned.
func (l *eventLoop) stepTreeWithResult(f *localLife) {
	c, end, wrong := f.child, f.result, f.realError()
	ev := end.Event()
	l.origin = inputOrigin{path: c.node.Path(), err: wrong.err}
	if f.forcedEnd != nil {
		ev = *f.forcedEnd
		l.origin.err = errors.Join(f.cause, wrong.err)
	}
	ev.Ordered, l.origin.why = f.ordered, ev.Detail
	l.stepTreeWithChildEvent(c, f.epoch, ev, end.Err)
}

// handleReportedEvent handles an event from Handle.Send.
func (l *eventLoop) handleReportedEvent(c *localChild, ev ChildEvent) {
	f := c.life
	if f == nil || !f.isCurrent() || ev.Epoch != 0 && ev.Epoch != f.epoch {
		l.log.logEvent(ev, ErrStale)
		return
	}
	switch ev.Type {
	case EventHeartbeat:
		f.lastBeat.Store(int64(l.now()))
	case EventStarted:
		l.onStarted(f)
	default:
		l.cancelLife(f, &ev, errors.New(core.DescribeEnd(ev)))
	}
}

// runningPaths lists the children whose goroutine has not returned yet.
func (l *eventLoop) runningPaths() []string {
	var paths []string
	for _, c := range l.filterWorkers((*localChild).hasGoroutine) {
		paths = append(paths, c.node.Path())
	}
	return paths
}
