package supervisor

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/selfware/selfware/supervisor/internal/childcheck"
)

// This file runs Child.Check beside each life of a worker. The check has a goroutine of its own, and a context that
// ends with the life or at a pause. The life is over only when both goroutines have returned, so checks of one child
// never overlap.

// lifeCheck is the check of one life. Only the event loop uses it.
type lifeCheck struct {
	isRunning bool
	// isAwaited is set when the component has returned before the check.
	isAwaited bool
	// isSuspended is set when a pause has cancelled the check. Its result does not count, and it runs again after the pause.
	isSuspended bool
	cancel      context.CancelFunc
}

// checkEnd says how a check ended. It is computed in the check's goroutine, since that calls methods of its error.
type checkEnd struct {
	End
	isFatal bool
	isLate  bool // the context of the life had ended, which may have caused the error
}

// validateCheck returns an error if the check of a child of the supervisor at the path parent cannot work. It calls
// code of the check, so it must not run in the event loop.
func (c *Child) validateCheck(parent string) error {
	if c.Check == nil {
		return nil
	}
	if v := reflect.ValueOf(c.Check); v.Kind() == reflect.Pointer && v.IsNil() || describeNilComponent(c.Check) != "" {
		return fmt.Errorf("cannot use %s/%s: its check is a nil %T", parent, c.ID, c.Check)
	}
	if check, ok := c.Check.(childcheck.Validator); ok {
		if err := check.Validate(); err != nil {
			return fmt.Errorf("cannot use the check of %s/%s: %w", parent, c.ID, err)
		}
	}
	return nil
}

// startCheck starts the check of a life that is up, unless the life is paused or has been asked to stop.
func (l *eventLoop) startCheck(f *localLife) {
	if f.child.check == nil || f.check != nil || f.isPaused || f.ctx.Err() != nil || f.child.node.Phase() != PhaseRunning {
		return
	}
	ctx, cancel := context.WithCancel(f.ctx)
	f.check = &lifeCheck{isRunning: true, cancel: cancel}
	l.lives.Go(func() { f.runCheck(ctx) })
}

// runCheck is the goroutine of the check. However the check ends, the goroutine finally notifies the event loop.
func (f *localLife) runCheck(ctx context.Context) {
	isFatal := false
	check := ComponentFunc(func(ctx context.Context) error {
		err := f.child.check.Run(ctx)
		if e, ok := errors.AsType[childcheck.FatalError](err); ok {
			isFatal = e.Fatal()
		}
		return err
	})
	Attend(ctx, check, func(end End) {
		result := checkEnd{end, isFatal, f.ctx.Err() != nil}
		f.loop.enqueueCall(func() { f.loop.onCheckReturned(f, result) })
	})
}

// onCheckReturned stops a life whose check has failed. A life that must stop anyway keeps its turn in the stop order.
func (l *eventLoop) onCheckReturned(f *localLife, end checkEnd) {
	f.check.isRunning = false
	if p, ok := end.Err.(*PanicError); ok {
		l.logPanic(f.child.node.Path(), "the check of "+f.child.node.Path()+" failed: "+end.Detail, p)
	}
	switch {
	case f.check.isAwaited:
		l.onReturned(f)
	case f.check.isSuspended:
		f.check = nil
		l.startCheck(f) // the pause may be over already
	case end.Err != nil && !end.isLate && f.child.node.Phase() != PhaseStopping:
		ev := end.toEvent()
		l.cancelLife(f, &ev, &chain{ev.Detail, []error{end.Err}})
	}
}

// toEvent returns the event that the life reports in place of its component's result.
func (e checkEnd) toEvent() ChildEvent {
	ev := ChildEvent{Type: EventCrashed, Fatal: e.isFatal}
	if e.Word != "" && !e.isFatal {
		ev = e.Event()
	}
	ev.Detail = "health check: " + e.Detail
	return ev
}

// awaitCheck reports whether the check of a life whose component has returned still runs. If so, the check gets the
// rest of the grace period, and onCheckReturned ends the life.
func (l *eventLoop) awaitCheck(f *localLife) bool {
	if f.check == nil || !f.check.isRunning {
		return false
	}
	f.check.isAwaited = true
	l.cancelLife(f, nil, nil)
	return true
}

// waitsOnlyForCheck reports whether the component of f has returned before its check.
func (f *localLife) waitsOnlyForCheck() bool { return f.check != nil && f.check.isAwaited }
