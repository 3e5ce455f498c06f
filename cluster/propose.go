package cluster

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
)

// Submit writes a command to the log and returns its result. On a node that does not lead it
// fails with ErrNotLeader, and nothing was tried. After ErrUncertain, or if ctx ends, the
// command may have been carried out; it is safe to retry it with the same request id.
func (n *Node) Submit(ctx context.Context, cmd fsm.Command) (fsm.Result, error) {
	l := n.leading.Load()
	if l == nil {
		return fsm.Result{}, n.notLeader()
	}
	// Check the size first, so that a command that is too large does not fail others in its
	// entry.
	if data, err := (fsm.Entry{Commands: []fsm.Command{cmd}}).Encode(); err != nil {
		return fsm.Result{}, err
	} else if len(data) > maxEntry {
		metrics.LimitEntry.Reached()
		return fsm.Result{}, fmt.Errorf("%w: %d bytes, the limit is %d", ErrTooLarge, len(data), maxEntry)
	}
	if err := l.allowed(cmd); err != nil {
		return fsm.Result{}, err
	}
	done := make(chan outcome, 1)
	p := &proposal{cmd: cmd, then: func(r fsm.Result, err error) {
		done <- outcome{results: []fsm.Result{r}, err: err}
	}}
	select {
	case l.proposals <- p:
	case <-l.ctx.Done():
		return fsm.Result{}, n.notLeader()
	default:
		metrics.LimitProposals.Reached()
		return fsm.Result{}, ErrBusy
	}
	return n.answer(ctx, l, done)
}

// answer waits for the result of a command that was passed to the leader's loop.
func (n *Node) answer(ctx context.Context, l *leader, done <-chan outcome) (fsm.Result, error) {
	select {
	case o := <-done:
		return o.first()
	case <-l.over:
		select {
		case o := <-done:
			return o.first()
		default: // the loop had ended before it read the command
			return fsm.Result{}, n.notLeader()
		}
	case <-ctx.Done():
		return fsm.Result{}, fmt.Errorf("%w (%v)", ErrUncertain, ctx.Err())
	case <-n.over:
		return fsm.Result{}, ErrUncertain
	}
}

// first is the result of the only command of an outcome.
func (o outcome) first() (fsm.Result, error) {
	if o.err != nil {
		return fsm.Result{}, o.err
	}
	return o.results[0].InWords(), o.results[0].Err
}

func (n *Node) notLeader() error {
	id, addr := n.Leader()
	if id == n.cfg.Self.ID {
		id, addr = "", "" // it has been elected, but has not caught up yet
	}
	return leaderError{id, addr}
}
