package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/selfware/selfware/supervisor/core"
)

// Ready waits until all children are up: each component runs, and has called Ready if Child.Ready is
// set. A child that has finished counts as up.
//
// If ctx ends first, or if a child is down and stays down, Ready returns an error that names the
// children that are not up, with the reasons. If the supervisor ends first, Ready returns ErrStopped or,
// if the supervisor gave up, the error of Wait.
func (h *Handle) Ready(ctx context.Context) error {
	up := make(chan error, 1)
	h.runInLoop(func() {
		h.loop.waiters = append(h.loop.waiters, up)
		h.loop.answerReadyWaiters()
	})
	select {
	case err := <-up:
		return err
	case <-h.loop.done:
		return cmp.Or(h.loop.err, ErrStopped)
	case <-ctx.Done():
	}
	err := context.Cause(ctx)
	h.readInLoop(func() {
		h.loop.waiters = slices.DeleteFunc(h.loop.waiters, func(w chan<- error) bool { return w == up })
		err = h.loop.notUpError(err)
	})
	return err
}

// answerReadyWaiters answers the callers of Handle.Ready, if the result is known by now.
func (l *eventLoop) answerReadyWaiters() {
	if len(l.waiters) == 0 {
		return
	}
	var answer error
	switch _, again := l.tree.RetryAt(); {
	case l.closing:
		answer = cmp.Or(l.finalError(), ErrStopped)
	case !l.tree.IsSettled() || again:
		return
	case len(l.workersNotUp()) > 0:
		answer = l.notUpError(nil)
	}
	for _, w := range l.waiters {
		w <- answer
	}
	l.waiters = nil
}

// workersNotUp lists the workers that neither run nor have finished, except those that are being removed.
func (l *eventLoop) workersNotUp() []*localChild {
	return l.filterWorkers(func(c *localChild) bool {
		return !c.node.IsRetired() && c.node.Phase() != PhaseRunning && c.node.Phase() != PhaseFinished
	})
}

// notUpError returns an error that names the workers that are not up. It wraps why, which may be nil.
func (l *eventLoop) notUpError(why error) error {
	var names []string
	for _, c := range l.workersNotUp() {
		s, _ := l.childStatus(c.node.Path())
		names = append(names, fmt.Sprintf("%s is %s (%s)", s.Path, s.Phase, s.Reason))
	}
	what := l.name + " is not up: "
	if why != nil {
		return fmt.Errorf("%s%w: %s", what, why, strings.Join(names, "; "))
	}
	return errors.New(what + strings.Join(names, "; "))
}

// slowStart is how long a component may take to call Ready before a warning is logged.
const slowStart = DefaultGrace

// warnNotReady logs that a component has not called Ready yet, since other children may wait for it.
func (l *eventLoop) warnNotReady(f *localLife) {
	if !f.isCurrent() || f.cancelled || f.up.Load() {
		return
	}
	path := f.child.node.Path()
	l.logger.logLine(slog.LevelWarn, fmt.Sprintf("%s is not up after %s: it has not called supervisor.Ready%s",
		path, formatDuration(slowStart), l.describeWaitingChildren(f.child.node)), "child", path)
}

// describeWaitingChildren says how many children cannot start until n is up.
func (l *eventLoop) describeWaitingChildren(n *core.Child) string {
	waiting := 0
	for _, c := range l.children {
		if c != nil && c.node.WaitsFor(n) {
			waiting++
		}
	}
	switch waiting {
	case 0:
		return ""
	case 1:
		return "; one child waits for it"
	}
	return fmt.Sprintf("; %d children wait for it", waiting)
}
