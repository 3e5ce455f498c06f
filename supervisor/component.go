package supervisor

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/selfware/selfware/tree/message"
)

// This file runs a component in its goroutine: for a Supervisor in this process, and for a node
// that runs functions of its program.

// Signs has the callbacks that Ready and Beat call for a running component. Either may be nil.
type Signs struct{ Ready, Beat func() }

// lifeKey is the context key for a reporter.
type lifeKey struct{}

// reporter receives a component's calls of Ready and Beat.
type reporter interface {
	reportReady()
	reportHeartbeat()
}

var (
	_ reporter = (*localLife)(nil)
	_ reporter = (*heard)(nil)
)

// heard adapts Signs to the interface reporter.
type heard Signs

func (h *heard) reportReady() {
	if h.Ready != nil {
		h.Ready()
	}
}

func (h *heard) reportHeartbeat() {
	if h.Beat != nil {
		h.Beat()
	}
}

// WithSigns returns a context with which Ready and Beat call s. It is for code that runs
// components without a Supervisor.
func WithSigns(ctx context.Context, s Signs) context.Context {
	h := heard(s)
	return context.WithValue(ctx, lifeKey{}, reporter(&h))
}

// Ready reports that the component with this context is up; see Child.Ready. One call is enough.
// With any other context it does nothing.
func Ready(ctx context.Context) {
	if s, ok := ctx.Value(lifeKey{}).(reporter); ok {
		s.reportReady()
	}
}

// Beat sends a heartbeat of the component with this context; see Child.Heartbeat. It only reads
// the clock. With any other context it does nothing.
func Beat(ctx context.Context) {
	if s, ok := ctx.Value(lifeKey{}).(reporter); ok {
		s.reportHeartbeat()
	}
}

// End says how a component ended.
type End struct {
	// Err is the error that Run returned, a *PanicError, or an error which says that
	// runtime.Goexit ended the goroutine. Its methods may be code of the component: they may
	// panic or block.
	Err error
	// Detail is the text of Err, and Word is the exit request in Err, if any. Both were computed in the
	// component's goroutine, so they are safe to use.
	Detail string
	Word   Verdict
}

// Attend runs a component in the calling goroutine. However the component ends, Attend finally calls
// ended. If the Error method of the returned error panics, that counts as a panic of the component.
func Attend(ctx context.Context, c Component, ended func(End)) {
	end := End{Err: errGoexit, Detail: errGoexit.Error()}
	defer func() { ended(end) }()
	defer func() {
		if v := recover(); v != nil {
			end.Err = &PanicError{Value: v, Stack: debug.Stack()}
			end.Detail = message.Clip(end.Err.Error(), maxDetail)
		}
	}()
	end = endFromError(c.Run(ctx))
}

// endFromError builds the End of a component that returned err. It calls methods of err.
func endFromError(err error) End {
	if err == nil {
		return End{Detail: "returned nil"}
	}
	return End{Err: err, Detail: message.Clip(err.Error(), maxDetail), Word: exitRequestOf(err)}
}

// errGoexit says that a component neither returned nor panicked.
var errGoexit = errors.New("its goroutine ended with runtime.Goexit")

// PanicError says that a component panicked.
type PanicError struct {
	Value any
	// Stack is the stack of its goroutine, as debug.Stack returns it.
	Stack []byte
}

// panicPrefix begins the text of every PanicError.
const panicPrefix = "panic: "

func (e *PanicError) Error() (words string) {
	defer func() {
		if recover() != nil { // fmt recovers from one panic in the methods of the value, but not from two
			words = fmt.Sprintf(panicPrefix+"a %T, which panics when it is formatted", e.Value)
		}
	}()
	return fmt.Sprintf(panicPrefix+"%v", e.Value)
}

func (e *PanicError) Unwrap() error {
	err, _ := e.Value.(error)
	return err
}

// Place returns where the component panicked, as "file:line". It returns "" if the stack does not show
// that.
func (e *PanicError) Place() string {
	_, below, _ := strings.Cut(string(e.Stack), "\npanic(")
	lines := strings.Split(below, "\n")
	for i := 2; i+1 < len(lines); i += 2 { // each frame has two lines: the function, and the place
		if strings.HasPrefix(lines[i], "runtime.") {
			continue
		}
		place, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " ")
		return place
	}
	return ""
}

// maxDetail limits the length in bytes of a component's error text in an event.
const maxDetail = 1024

// Event converts the end to an event: a nil error is a normal exit, a panic or runtime.Goexit is a
// crash, and any other error is an abnormal exit. The caller sets the path and the epoch.
func (e End) Event() ChildEvent {
	if e.Err == nil {
		return ChildEvent{Type: EventExited, Reason: ExitNormal, Detail: e.Detail}
	}
	if _, panicked := e.Err.(*PanicError); panicked || e.Err == errGoexit {
		return ChildEvent{Type: EventCrashed, Detail: e.Detail}
	}
	return ChildEvent{Type: EventExited, Reason: ExitError, Code: 1, Detail: e.Detail, Word: e.Word}
}
