package supervisor

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	"github.com/selfware/selfware/tree/message"
)

// This file builds the errors that say why a component must stop (context.Cause), and why a supervisor
// has ended (Handle.Wait). Both wrap the errors that components returned.

// chain is an error with its own text that wraps several errors. errors.Is and errors.As find all of
// them, and errors.Unwrap returns the first.
type chain struct {
	text string
	errs []error
}

func (c *chain) Error() string { return c.text }

func (c *chain) Unwrap() error {
	if len(c.errs) == 0 {
		return nil
	}
	return c.errs[0]
}

// Is searches the wrapped errors that Unwrap does not return.
func (c *chain) Is(target error) bool {
	for _, err := range c.errs[min(1, len(c.errs)):] {
		if errors.Is(err, target) {
			return true
		}
	}
	return false
}

// As searches the wrapped errors that Unwrap does not return.
func (c *chain) As(target any) bool {
	for _, err := range c.errs[min(1, len(c.errs)):] {
		if errors.As(err, target) {
			return true
		}
	}
	return false
}

// componentError is an error that a component returned. Its text was computed in the component's
// goroutine.
type componentError struct {
	err  error
	text string
}

// withPrefix returns the error with name in front of its text.
func (f componentError) withPrefix(name string) error {
	return &chain{name + ": " + f.text, []error{f.err}}
}

// realError returns the error of a component that has ended. The result is empty if that error only says
// that the component was stopped.
func (f *localLife) realError() componentError {
	if f.filteredErr != nil {
		return *f.filteredErr
	}
	return componentError{f.result.Err, f.result.Detail}
}

// filterComponentError returns the part of a component's error that says more than that its context, or
// its supervisor's context, has ended.
func filterComponentError(err, cause, outer error) *componentError {
	left, _ := stripCancellation(err, cause, outer)
	if left == nil {
		return new(componentError)
	}
	return &componentError{left, message.Clip(left.Error(), maxDetail)}
}

// stripCancellation removes the parts of err that only say that a context has ended, or that a server
// was closed because of that. cause and outer are the errors of the component's context and the
// supervisor's context. unchanged is false if any part was removed.
func stripCancellation(err, cause, outer error) (left error, unchanged bool) {
	if err == cause || err == outer || err == context.Canceled {
		return nil, false
	}
	switch e := err.(type) {
	case *verdictError:
		if e.err == nil {
			return nil, false
		}
	case interface{ Unwrap() []error }:
		var some []error
		unchanged = true
		for _, part := range e.Unwrap() {
			left, all := stripCancellation(part, cause, outer)
			unchanged = unchanged && all
			if left != nil {
				some = append(some, left)
			}
		}
		if unchanged {
			return err, true
		}
		return errors.Join(some...), false
	}
	if inner := errors.Unwrap(err); inner != nil {
		left, unchanged = stripCancellation(inner, cause, outer)
		if !unchanged {
			return left, false
		}
		return err, true
	}
	if errors.Is(err, context.Canceled) || isClosedErrorText(err.Error()) {
		return nil, false
	}
	return err, true
}

// isClosedErrorText recognizes http.ErrServerClosed and net.ErrClosed by their text, since importing
// their packages would add a web server to every program.
func isClosedErrorText(errText string) bool {
	return errText == "http: Server closed" || errText == "use of closed network connection"
}

// exhaustedError returns the error of a supervisor that gave up.
func (l *eventLoop) exhaustedError(d *Decision) error {
	c := &chain{ErrExhausted.Error() + ": " + d.InWords().Sentence, []error{ErrExhausted}}
	if l.origin.err != nil {
		c.errs = append(c.errs, l.origin.err)
	}
	return c
}

// finalError returns the error for Handle.Wait: why the supervisor gave up, if it did, and the errors of
// components that failed while they stopped.
func (l *eventLoop) finalError() error {
	if len(l.stopErrors) == 0 {
		return l.exhaustedErr
	}
	c := &chain{text: l.name + " has stopped with errors: "}
	if l.exhaustedErr != nil {
		c.text, c.errs = l.exhaustedErr.Error()+"; while they stopped: ", []error{l.exhaustedErr}
	}
	var words []string
	for _, err := range l.stopErrors {
		words = append(words, err.Error())
	}
	c.text += strings.Join(words, "; ")
	c.errs = append(c.errs, l.stopErrors...)
	return c
}

// noteStopError logs the error of a component that was ordered to stop, or was waiting for that order.
// If the supervisor is ending, it also saves the error for Handle.Wait. It also logs the panic of a component
// that was stopped for a failure, since the tree receives only that failure.
func (l *eventLoop) noteStopError(f *localLife) {
	toStop := f.ordered || f.forcedEnd == nil && !f.endReported && f.child.node.Phase() == PhaseStopping
	path, failure, word := f.child.node.Path(), f.realError(), f.result.Word
	switch p, panicked := f.result.Err.(*PanicError); {
	case failure.err == nil, word == VerdictFinish, word == VerdictFail: // Finish and DoNotRestart affect only the child itself
		return
	case panicked && (toStop || f.forcedEnd != nil):
		l.logPanic(path, path+" failed while it stopped: "+failure.text, p)
	case toStop:
		l.logger.logLine(slog.LevelWarn, path+" failed while it stopped: "+failure.text, "child", path)
	}
	if toStop && l.closing {
		l.stopErrors = append(l.stopErrors, failure.withPrefix(path))
	}
}

// inputOrigin is the reason for an input of the tree: what happened to the child at path, or who asked.
type inputOrigin struct {
	path, why string
	err       error // what the component returned, or why its supervisor ends; may be nil
}

func (o *inputOrigin) String() string {
	if o.path == "" {
		return o.why
	}
	return o.path + " has ended: " + o.why
}

// stopCauses has the context.Cause for components that must stop, by the epoch of the step that decided it.
type stopCauses struct {
	byEpoch map[Epoch]error
	// limit is the size at which the causes that are no longer needed are dropped. It grows with the number of
	// causes that are needed, so that many stops at once take linear time.
	limit int
	// last is the latest cause that wraps no error of a component. Stops for the same reason share it.
	last *chain
}

// minStopCauses is the lowest value of stopCauses.limit.
const minStopCauses = 8

// saveStopCause saves the context.Cause for the components that the step with epoch e has ordered to
// stop, since some of them are cancelled later. It also drops the causes that are no longer needed.
func (l *eventLoop) saveStopCause(e Epoch) {
	causes := &l.stopCauses
	if !l.tree.Root().IsStopping() {
		if causes.limit > minStopCauses { // clearing a map that was large would be slow each time
			*causes = stopCauses{}
		}
		clear(causes.byEpoch)
		return
	}
	if !l.tree.IsBatchStopping(e) {
		return
	}
	if len(causes.byEpoch) >= causes.limit {
		needed := make(map[Epoch]error)
		for old, cause := range causes.byEpoch { // order-free: a map is filled
			if l.tree.IsBatchStopping(old) {
				needed[old] = cause
			}
		}
		*causes = stopCauses{byEpoch: needed, limit: max(minStopCauses, 2*len(needed))}
	}
	causes.byEpoch[e] = causes.causeFor(&l.origin)
}

func (s *stopCauses) causeFor(o *inputOrigin) error {
	why := o.String()
	if o.err != nil {
		return &chain{why, []error{context.Canceled, o.err}}
	}
	if s.last == nil || s.last.text != why {
		s.last = &chain{why, []error{context.Canceled}}
	}
	return s.last
}
