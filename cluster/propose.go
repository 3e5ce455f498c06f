package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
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

// Submit writes a command to the log and returns its result. On a node that does not lead it
// fails with ErrNotLeader, and nothing was tried. After ErrUncertain, or if ctx ends, the
// command may have been carried out; it is safe to retry it with the same request id.
func (n *Node) Submit(ctx context.Context, cmd fsm.Command) (fsm.Result, error) {
	l := n.leading.Load()
	if l == nil {
		return fsm.Result{}, n.notLeaderError()
	}
	if err := checkValuesEncrypted(&cmd); err != nil {
		return fsm.Result{}, err
	}
	// Check the size first, so that a command that is too large does not fail others in its
	// entry.
	if data, err := (fsm.Entry{Commands: []fsm.Command{cmd}}).Encode(); err != nil {
		return fsm.Result{}, err
	} else if len(data) > maxEntryBytes {
		metrics.LimitEntry.Reached()
		return fsm.Result{}, fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLarge, len(data), maxEntryBytes)
	}
	if err := l.checkCommandLevel(cmd); err != nil {
		return fsm.Result{}, err
	}
	done := make(chan commitResult, 1)
	p := &proposal{cmd: cmd, onResult: func(r fsm.Result, err error) {
		done <- commitResult{results: []fsm.Result{r}, err: err}
	}}
	select {
	case l.queue.incoming <- p:
	case <-l.ctx.Done():
		return fsm.Result{}, n.notLeaderError()
	default:
		metrics.LimitProposals.Reached()
		return fsm.Result{}, ErrBusy
	}
	return n.awaitResult(ctx, l, done)
}

// awaitResult waits for the result of a command that was passed to the leader's loop.
func (n *Node) awaitResult(ctx context.Context, l *leader, done <-chan commitResult) (fsm.Result, error) {
	select {
	case o := <-done:
		return o.onlyResult()
	case <-l.queue.closed:
		select {
		case o := <-done:
			return o.onlyResult()
		default: // the loop had ended before it read the command
			return fsm.Result{}, n.notLeaderError()
		}
	case <-ctx.Done():
		return fsm.Result{}, fmt.Errorf("%w (%v)", ErrUncertain, ctx.Err())
	case <-n.done:
		return fsm.Result{}, ErrUncertain
	}
}

// onlyResult returns the result of the single command in o.
func (o commitResult) onlyResult() (fsm.Result, error) {
	if o.err != nil {
		return fsm.Result{}, o.err
	}
	return o.results[0].InWords(), o.results[0].Err
}

func (n *Node) notLeaderError() error {
	id, addr := n.Leader()
	if id == n.cfg.Self.ID {
		id, addr = "", "" // it has been elected, but has not caught up yet
	}
	return notLeaderError{id, addr}
}

type callerKey struct{}

// WithCaller returns a context that names who calls Leave, RestoreSnapshot or FinishUpgrade. The name is
// recorded with the change.
func WithCaller(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, callerKey{}, name)
}

// callerOf returns the name set by WithCaller, or "" if there is none.
func callerOf(ctx context.Context) string {
	name, _ := ctx.Value(callerKey{}).(string)
	return name
}
