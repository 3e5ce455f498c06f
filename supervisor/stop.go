package supervisor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/grace"
	"github.com/selfware/selfware/tree"
)

// This file stops components by cancelling their contexts. The tree says when each component may be
// cancelled, so that they stop in order. When a supervisor ends with a time limit, the order is kept for
// three quarters of that time. Then all remaining components are cancelled, so that each has some time
// to clean up even if another one hangs.

// WithStopTimeout limits how long the supervisor may take to end, whatever the reason: its context has
// ended, Handle.Stop was called, or it gave up. After this time, Run and Handle.Wait return an error
// that names the components which still run, and wraps context.DeadlineExceeded. By then, the contexts
// of all components have been cancelled: in order until a quarter of the time is left, and then all the
// remaining ones at once.
//
// Without a timeout, Run and Wait return only when every component has returned. Only the timeout of the
// outermost supervisor is used.
func (b *Builder) WithStopTimeout(d time.Duration) *Builder {
	b.stopTimeout = d
	return b
}

// GraceLeft returns how long the component with this context may still take to return. Until the
// component is asked to stop, that is its whole grace period (Child.Grace). Once ctx is done, ctx.Deadline
// returns the same limit as a point in time.
//
// For a function that a cluster runs, GraceLeft returns the rest of its grace period, or of its lease if that is
// shorter and could not be renewed. With any other context it returns DefaultGrace.
func GraceLeft(ctx context.Context) time.Duration {
	f, ok := ctx.Value(lifeKey{}).(*localLife)
	if !ok {
		if limit, isFunction := ctx.Value(grace.Key{}).(grace.Limit); isFunction {
			return limit.Left()
		}
		return DefaultGrace
	}
	if ends := time.Duration(f.graceEnd.Load()); ends > 0 {
		return max(0, ends-f.loop.now())
	}
	return f.child.grace
}

// WithGrace returns a context to clean up with, for a component whose own context has ended. The new
// context has the same values, and ends shortly before the component's grace period does. In an exclusive
// function, it also ends shortly before the lease of the node expires.
func WithGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	left := GraceLeft(ctx)
	cleanup, cancel := context.WithTimeout(context.WithoutCancel(ctx), left-left/20)
	limit, isFunction := ctx.Value(grace.Key{}).(grace.Limit)
	if !isFunction {
		return cleanup, cancel
	}
	release := context.AfterFunc(limit.Lease, cancel)
	return cleanup, func() { release(); cancel() }
}

// stopSupervisor stops all children and ends the supervisor. by names who asked.
func (l *eventLoop) stopSupervisor(by string, err error) {
	if l.closing {
		return
	}
	l.beginShutdown()
	l.origin = inputOrigin{why: "asked by " + by, err: err}
	l.mustStep(Stop{Path: l.name, By: by})
}

// beginShutdown marks the supervisor as ending, and starts the stop timeout. From now on no child
// starts.
func (l *eventLoop) beginShutdown() {
	l.closing = true
	if limit := l.sup.stopTimeout; limit > 0 {
		l.limitShutdownTime(limit)
		l.timers = append(l.timers, time.AfterFunc(limit, func() { l.enqueueCall(l.onStopTimeout) }))
	}
}

// limitShutdownTime makes the shutdown end within the given time, unless it already has an earlier
// deadline.
func (l *eventLoop) limitShutdownTime(left time.Duration) {
	over := l.now() + max(1, left)
	if l.stopDeadline > 0 && l.stopDeadline <= over {
		return
	}
	l.stopDeadline = over
	for _, c := range l.children {
		if c != nil && c.life != nil && c.life.cancelled && c.life.isCurrent() {
			l.setGraceEnd(c.life, time.Duration(c.life.graceEnd.Load()))
		}
	}
	l.timers = append(l.timers, time.AfterFunc(left-left/4, func() { l.enqueueCall(l.cancelAllComponents) }))
}

// cancelAllComponents cancels every component that is not cancelled yet, the last child first.
func (l *eventLoop) cancelAllComponents() {
	for _, c := range slices.Backward(l.filterWorkers((*localChild).hasGoroutine)) {
		l.cancelAsOrdered(c.life)
	}
}

// onStopTimeout makes Handle.Wait return although components still run. Their goroutines continue.
func (l *eventLoop) onStopTimeout() {
	l.cancelAllComponents()
	l.timeoutErr = l.stopTimeoutError(fmt.Sprintf("%s did not stop within %s", l.name, formatDuration(l.sup.stopTimeout)), context.DeadlineExceeded)
	close(l.timedOut)
}

// stopTimeoutError returns the error for a stop that took too long.
func (l *eventLoop) stopTimeoutError(prefix string, why error) error {
	late := "all components have returned, but the log has not been read to its end"
	if running := l.runningPaths(); len(running) > 0 {
		late = "these have not returned: " + strings.Join(running, ", ")
	}
	c := &chain{prefix + ": " + late, []error{why}}
	if err := l.finalError(); err != nil {
		c.text += "; " + err.Error()
		c.errs = append(c.errs, err)
	}
	return c
}

// stopIfOrdered stops c's life if the tree has ordered that.
func (l *eventLoop) stopIfOrdered(c *localChild) {
	switch over := c.node; {
	case over.Action() != tree.Halt:
	case over.Epoch() != c.lastStarted:
		c.stopTimer()
		c.lastStarted = over.Epoch()
		l.stepTreeWithChildEvent(c, over.Epoch(), ChildEvent{Type: EventExited, Reason: ExitKilled, Detail: "it had not begun", Ordered: true}, nil)
	case c.life != nil:
		l.cancelAsOrdered(c.life)
	}
}

// cancelAsOrdered cancels a life because the tree wants it to stop. Its end is then not a failure.
func (l *eventLoop) cancelAsOrdered(f *localLife) {
	if f.isCurrent() {
		f.ordered = true
		l.cancelLife(f, nil, l.stopCauses.byEpoch[f.child.node.StoppedIn()])
	}
}

// cancelLife cancels the context of a life, and starts its grace period. If end is not nil, it is
// reported instead of the component's own result.
func (l *eventLoop) cancelLife(f *localLife, end *ChildEvent, cause error) {
	if f.cancelled {
		return
	}
	f.cancelled, f.forcedEnd, f.cause, f.cancelledAt = true, end, cause, l.now()
	l.setGraceEnd(f, f.cancelledAt+f.child.grace)
	f.cancel(cause)
}

// setGraceEnd sets the time at which the grace period of a life ends. The supervisor's stop deadline may
// shorten it.
func (l *eventLoop) setGraceEnd(f *localLife, ends time.Duration) {
	if l.stopDeadline > 0 {
		ends = min(ends, l.stopDeadline)
	}
	f.graceEnd.Store(int64(max(1, ends)))
	f.setTimer(l.timeUntil(ends), mailGraceOver)
}

// checkHeartbeat cancels a life whose heartbeat is late. Otherwise it sets the timer again, or leaves that to the
// end of a pause.
func (l *eventLoop) checkHeartbeat(f *localLife) {
	if !f.isCurrent() || f.cancelled || f.isPaused {
		return
	}
	idle := l.now() - time.Duration(f.lastBeat.Load())
	if left := f.child.heartbeat - idle; left > 0 {
		f.setTimer(left, mailHeartbeatDue)
		return
	}
	detail := fmt.Sprintf("no heartbeat for %v", idle)
	l.cancelLife(f, &ChildEvent{Type: EventExited, Reason: ExitTimeout, Detail: detail}, errors.New(detail))
}

// onGraceOver handles a component that did not return within its grace period. The tree continues as if
// the component had ended, as after a SIGKILL. But a goroutine cannot be killed, so the child's next
// life waits for it, and so do the children that start after that life (stuck.go).
func (l *eventLoop) onGraceOver(f *localLife) {
	if !f.isCurrent() {
		return
	}
	f.endReported = true
	l.stuckCount++
	took := f.child.grace
	if l.stopDeadline > 0 && l.now() >= l.stopDeadline { // the supervisor's stop deadline shortened the grace period
		took = l.now() - f.cancelledAt
	}
	subject, who := "it", f.child.node.Path()
	if f.waitsOnlyForCheck() {
		subject, who = "its check", "the check of "+who
	}
	detail := fmt.Sprintf("%s did not return within its grace of %v", subject, took)
	l.log.logEvent(ChildEvent{Path: f.child.node.Path(), Epoch: f.epoch, Type: EventStuck,
		Detail: detail + "; its restart, and the children that start after it, wait until it returns"}, nil)
	l.logger.logLine(slog.LevelWarn, fmt.Sprintf("%s was told to stop and has not returned after %s: waiting for it",
		who, formatDuration(took)), "child", f.child.node.Path())
	if f.waitsOnlyForCheck() {
		l.stepTreeWithResult(f)
		return
	}
	end := f.forcedEnd
	if end == nil {
		end = &ChildEvent{Type: EventExited, Reason: ExitKilled, Detail: detail, Ordered: f.ordered}
	}
	l.origin = inputOrigin{path: f.child.node.Path(), why: end.Detail, err: f.cause}
	l.stepTreeWithChildEvent(f.child, f.epoch, *end, nil)
}
