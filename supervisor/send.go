package supervisor

import (
	"fmt"

	"github.com/selfware/selfware/tree/message"
)

// Crashed returns the event that a child has failed. The child is stopped, and its supervisor
// acts as if it had panicked. err may be nil.
func Crashed(child string, err error) ChildEvent {
	ev := ChildEvent{Path: child, Type: EventCrashed, Detail: "said to have crashed"}
	if err != nil {
		ev.Detail = message.Clip(fmt.Sprint(err), maxDetail)
	}
	return ev
}

// Exited returns the event that a child has ended. The child is stopped, and its supervisor acts
// as if it had ended by itself for this reason.
func Exited(child string, reason ExitReason) ChildEvent {
	return ChildEvent{Path: child, Type: EventExited, Reason: reason, Detail: "said to have exited: " + string(reason)}
}

// Heartbeat returns the event that a child has sent a heartbeat; see Child.Heartbeat. Within the
// component, Beat does the same and is cheaper.
func Heartbeat(child string) ChildEvent {
	return ChildEvent{Path: child, Type: EventHeartbeat}
}
