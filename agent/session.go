package agent

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/selfware/selfware/link"
)

// Reasons for which the agent ends a session.
var (
	errRedirected = errors.New("this node is not the leader")
	errDeposed    = errors.New("its leader has been replaced")
	errStalled    = errors.New("it does not read what is sent")
	errSilent     = errors.New("it sends nothing")
	errSlow       = errors.New("dialling takes too long")
	errDone       = errors.New("the agent ends")
	errChanged    = errors.New("this node has changed, and needs a new one")
)

// refusal is the reason for which the leader refuses the node.
type refusal string

func (r refusal) Error() string { return "the cluster refuses this node: " + string(r) }

// inbound is what a session passes to the loop of the agent. One field is set.
type inbound struct {
	opened bool
	wrote  bool
	down   *link.Down
	ended  error // always the last one
}

// session is a connection to the leader, from the dial to its end. It has two goroutines, one that
// reads and one that writes. So a leader that does not read cannot stop the agent. The writer has
// at most one message; what happens meanwhile goes into the next one. Only the loop of the agent
// uses the fields below the line.
type session struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	in     chan inbound
	out    chan link.Up // capacity 1: the loop sends only while the writer is idle
	wg     sync.WaitGroup

	// ---
	began      time.Time // of the dial
	open       bool      // there is a link
	helloSent  bool
	settled    bool // Down.Full has arrived: all orders are known
	obeyedSent bool
	healthSent *link.Health // the last one; nil: none
	stopsSent  bool
	byeSent    bool
	writing    bool
	since      time.Time // when the writer began to write
	received   time.Time // when something last arrived
	pong       uint64    // Ping to answer; 0: none
	why        error     // why the agent has closed it
}

// newSession dials. The session does not end with ctx, so that the agent can still send Bye. close
// ends it.
func newSession(ctx context.Context, dial func(context.Context) (link.Link, error), now time.Time) *session {
	s := &session{in: make(chan inbound), out: make(chan link.Up, 1), began: now, received: now}
	s.ctx, s.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
	go s.run(dial) // the loop waits for its last message
	return s
}

// close ends the session for a reason. When it has ended, inbound.ended arrives.
func (s *session) close(why error) {
	if s.why == nil {
		s.why = why // the link may fail at the same time, and cancel first
	}
	s.cancel(why)
}

// closing tells whether the session is about to end.
func (s *session) closing() bool { return s.ctx.Err() != nil }

func (s *session) run(dial func(context.Context) (link.Link, error)) {
	err := s.serve(dial)
	s.cancel(err) // keeps an earlier reason
	s.wg.Wait()
	s.in <- inbound{ended: context.Cause(s.ctx)}
}

// serve dials, then reads until the link fails or the session is closed.
func (s *session) serve(dial func(context.Context) (link.Link, error)) error {
	l, err := dial(s.ctx)
	if err != nil {
		return fmt.Errorf("cannot dial: %w", err)
	}
	s.wg.Add(1)
	context.AfterFunc(s.ctx, func() {
		defer s.wg.Done()
		l.Close()
	})
	s.wg.Go(func() { s.write(l) })
	for msg := (inbound{opened: true}); s.post(msg); {
		if d := msg.down; d != nil && (d.Redirect || d.Refused != "") {
			<-s.ctx.Done() // the loop ends the session, for this reason and not for the EOF that follows
			break
		}
		d, err := l.Recv()
		if err != nil {
			return fmt.Errorf("cannot receive: %w", err)
		}
		msg = inbound{down: &d}
	}
	return nil
}

// write sends the messages from out.
func (s *session) write(l link.Link) {
	for {
		select {
		case up := <-s.out:
			if err := l.Send(up); err != nil {
				s.cancel(fmt.Errorf("cannot send: %w", err))
				return
			}
			if !s.post(inbound{wrote: true}) {
				return
			}
		case <-s.ctx.Done():
			return
		}
	}
}

// post passes m to the loop. It returns false if the session is closed.
func (s *session) post(m inbound) bool {
	select {
	case s.in <- m:
		return true
	case <-s.ctx.Done():
		return false
	}
}

// limit is one time limit of a session.
type limit struct {
	at  time.Time
	why error
}

// limits returns the time limits that hold now.
func (s *session) limits(c *Config) []limit {
	if s.closing() {
		return nil
	}
	if !s.open {
		return []limit{{s.began.Add(c.DialTimeout), errSlow}}
	}
	var all []limit
	if s.writing {
		all = append(all, limit{s.since.Add(c.SendTimeout), errStalled})
	}
	switch {
	case c.Silence > 0:
		all = append(all, limit{s.received.Add(c.Silence), errSilent})
	case !s.settled: // it has accepted the connection, so it must send something
		all = append(all, limit{s.received.Add(c.SendTimeout), errSilent})
	}
	return all
}

// expire closes the session if one of its limits is over.
func (s *session) expire(c *Config, now time.Time) {
	for _, l := range s.limits(c) {
		if !now.Before(l.at) {
			s.close(l.why)
			return
		}
	}
}

// send passes a message to the writer, which must be idle.
func (s *session) send(up link.Up) {
	s.writing, s.since = true, time.Now()
	s.out <- up
}
