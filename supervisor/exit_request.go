package supervisor

import (
	"errors"
)

// verdictError is a component's error that carries an exit request.
type verdictError struct {
	verdict Verdict
	err     error // nil if there is no other error
}

func (e *verdictError) Error() string {
	if e.err == nil {
		return string(e.verdict)
	}
	return e.err.Error()
}

func (e *verdictError) Unwrap() error { return e.err }

// Finish makes an error for a component to return when its work is done: the child is finished,
// whatever its restart type. err may be nil, or say how it ended.
func Finish(err error) error { return &verdictError{VerdictFinish, err} }

// DoNotRestart makes an error for a component to return when a restart would not help. The child has
// failed, no restart is counted, and the child stays down until it is started again or its supervisor
// restarts. err may be nil.
func DoNotRestart(err error) error { return &verdictError{VerdictFail, err} }

// Escalate makes an error for a component to return when its supervisor should give up at once, even if
// the restart limit is not reached. err may be nil.
func Escalate(err error) error { return &verdictError{VerdictEscalate, err} }

// exitRequestOf returns the exit request in an error, however deep it is wrapped; "" if there is none.
func exitRequestOf(err error) Verdict {
	if v, ok := errors.AsType[*verdictError](err); ok {
		return v.verdict
	}
	return ""
}
