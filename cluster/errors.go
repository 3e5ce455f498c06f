package cluster

import (
	"errors"
	"fmt"
)

var (
	// ErrNotLeader: this node does not lead, so the request was not tried. It is safe to send
	// it to the leader.
	ErrNotLeader = errors.New("this node is not the leader")
	// ErrUncertain: leadership was lost during the request, which may or may not have been
	// carried out. It is safe to retry with the same request id.
	ErrUncertain = errors.New("the leader changed while the request was under way")
	// ErrBusy: too many requests are waiting. The request was not tried.
	ErrBusy = errors.New("the leader has too many requests waiting")
	// ErrTooLarge: the request does not fit in a log entry.
	ErrTooLarge = errors.New("the request is too large")
	// ErrStopping: the node is shutting down.
	ErrStopping = errors.New("the node is stopping")
)

// notLeaderError is ErrNotLeader with the id and address of the leader, if known.
type notLeaderError struct{ id, addr string }

func (e notLeaderError) Error() string {
	if e.id == "" {
		return ErrNotLeader.Error() + "; there is none at the moment"
	}
	return fmt.Sprintf("%v; it is %s at %s", ErrNotLeader, e.id, e.addr)
}

func (e notLeaderError) Is(target error) bool { return target == ErrNotLeader }
