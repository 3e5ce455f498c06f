package supervisor

import (
	"fmt"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// These aliases are for programmers who know the Rust library. Supervisor::builder() is New(name) here,
// with_strategy is WithStrategy and so on, handle.tx.send(event) is Handle.Send, and SelfwareError is
// one of ErrExhausted, ErrStopped, ErrRefused, ErrUnknown and ErrStale. Health checks and circuit
// breakers have their own packages, with the same names as in Rust. All these types can be stored as
// JSON, where all durations are in nanoseconds, including max_seconds. UnmarshalRustJSON reads the crate's JSON.
type (
	// BackoffStrategy is the wait before a restart.
	BackoffStrategy = tree.Backoff
	// SupervisionStrategy says which siblings restart together with a failed child.
	SupervisionStrategy = tree.Strategy
	// SupervisorBuilder builds a supervisor in this process.
	SupervisorBuilder = Builder
	// SupervisorHandle is a running supervisor in this process.
	SupervisorHandle = Handle
)

// These events exist only in an in-process supervisor. They never reach a Tree.
const (
	// EventHeartbeat is a heartbeat of a component.
	EventHeartbeat tree.EventType = "heartbeat"
	// EventStuck means that a component was asked to stop and did not return within its grace period.
	EventStuck tree.EventType = "stuck"
	// EventReturned means that a stuck component has returned.
	EventReturned tree.EventType = "returned"
)

// Crashed returns the event that a child has failed. The child is stopped, and its supervisor
// acts as if it had panicked. err may be nil.
func Crashed(child string, err error) tree.ChildEvent {
	ev := tree.ChildEvent{Path: child, Type: tree.EventCrashed, Detail: "said to have crashed"}
	if err != nil {
		ev.Detail = message.Clip(fmt.Sprint(err), maxDetail)
	}
	return ev
}

// Exited returns the event that a child has ended. The child is stopped, and its supervisor acts
// as if it had ended by itself for this reason.
func Exited(child string, reason tree.ExitReason) tree.ChildEvent {
	return tree.ChildEvent{Path: child, Type: tree.EventExited, Reason: reason, Detail: "said to have exited: " + string(reason)}
}

// Heartbeat returns the event that a child has sent a heartbeat; see Child.Heartbeat. Within the
// component, Beat does the same and is cheaper.
func Heartbeat(child string) tree.ChildEvent {
	return tree.ChildEvent{Path: child, Type: EventHeartbeat}
}
