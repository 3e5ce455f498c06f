package agent

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

// Reasons for which the agent ends a session.
var (
	errRedirected  = errors.New("this node is not the leader")
	errDeposed     = errors.New("its leader has been replaced")
	errStalled     = errors.New("it does not read what is sent")
	errSilent      = errors.New("it sends nothing")
	errDialTimeout = errors.New("dialling takes too long")
	errDone        = errors.New("the agent ends")
	errChanged     = errors.New("this node has changed, and needs a new one")
)

// refusal is the reason for which the leader refuses the node.
type refusal string

func (r refusal) Error() string { return "the cluster refuses this node: " + string(r) }

// sessionEvent is what a session passes to the agent's loop. Exactly one field is set.
type sessionEvent struct {
	opened bool
	wrote  bool
	down   *link.Down
	ended  error // always the last event of a session
}

// session is a connection to the leader, from the dial to its end. It has one goroutine that reads and
// one that writes, so a leader that does not read cannot block the agent. The writer holds at most one
// message; whatever happens meanwhile goes into the next message. Only the agent's loop uses the fields
// below the dashed line.
type session struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	in     chan sessionEvent
	out    chan link.Up // capacity 1: the loop sends only while the writer is idle
	wg     sync.WaitGroup

	// ---
	began      time.Time // of the dial
	open       bool      // there is a link
	helloSent  bool
	settled    bool // Down.Full has arrived: all orders are known
	obeyedSent bool
	healthSent *link.Health // the last health that was sent; nil = none
	stopsSent  bool
	byeSent    bool
	writing    bool
	since      time.Time // when the writer began to write
	received   time.Time // when something last arrived
	pong       uint64    // Ping to answer; 0: none
	why        error     // why the agent has closed it
}

// newSession starts a session and dials. The session does not end with ctx, so that the agent can still
// send Bye; only close ends it.
func newSession(ctx context.Context, dial func(context.Context) (link.Link, error), now time.Time) *session {
	s := &session{in: make(chan sessionEvent), out: make(chan link.Up, 1), began: now, received: now}
	s.ctx, s.cancel = context.WithCancelCause(context.WithoutCancel(ctx))
	go s.run(dial) // the loop waits for its last message
	return s
}

// close ends the session for a reason. When it has ended, sessionEvent.ended arrives.
func (s *session) close(why error) {
	if s.why == nil {
		s.why = why // the link may fail at the same time, and cancel first
	}
	s.cancel(why)
}

// isClosing reports whether the session is about to end.
func (s *session) isClosing() bool { return s.ctx.Err() != nil }

func (s *session) run(dial func(context.Context) (link.Link, error)) {
	err := s.dialAndRead(dial)
	s.cancel(err) // keeps an earlier reason
	s.wg.Wait()
	s.in <- sessionEvent{ended: context.Cause(s.ctx)}
}

// dialAndRead dials, and then reads until the link fails or the session is closed.
func (s *session) dialAndRead(dial func(context.Context) (link.Link, error)) error {
	l, err := dial(s.ctx)
	if err != nil {
		return fmt.Errorf("cannot dial: %w", err)
	}
	s.wg.Add(1)
	context.AfterFunc(s.ctx, func() {
		defer s.wg.Done()
		l.Close()
	})
	s.wg.Go(func() { s.writeLoop(l) })
	for msg := (sessionEvent{opened: true}); s.postEvent(msg); {
		if d := msg.down; d != nil && (d.Redirect || d.Refused != "") {
			<-s.ctx.Done() // let the loop end the session for this reason, not for the EOF that follows
			break
		}
		d, err := l.Recv()
		if err != nil {
			return fmt.Errorf("cannot receive: %w", err)
		}
		msg = sessionEvent{down: &d}
	}
	return nil
}

// writeLoop sends the messages from out.
func (s *session) writeLoop(l link.Link) {
	for {
		select {
		case up := <-s.out:
			if err := l.Send(up); err != nil {
				s.cancel(fmt.Errorf("cannot send: %w", err))
				return
			}
			if !s.postEvent(sessionEvent{wrote: true}) {
				return
			}
		case <-s.ctx.Done():
			return
		}
	}
}

// postEvent passes m to the agent's loop. It returns false if the session is closed.
func (s *session) postEvent(m sessionEvent) bool {
	select {
	case s.in <- m:
		return true
	case <-s.ctx.Done():
		return false
	}
}

// deadline is one time limit of a session, with the error that it causes.
type deadline struct {
	at  time.Time
	why error
}

// activeDeadlines returns the time limits that apply now.
func (s *session) activeDeadlines(c *Config) []deadline {
	if s.isClosing() {
		return nil
	}
	if !s.open {
		return []deadline{{s.began.Add(c.DialTimeout), errDialTimeout}}
	}
	var all []deadline
	if s.writing {
		all = append(all, deadline{s.since.Add(c.SendTimeout), errStalled})
	}
	switch {
	case c.Silence > 0:
		all = append(all, deadline{s.received.Add(c.Silence), errSilent})
	case !s.settled: // the peer has accepted the connection, so it must send something
		all = append(all, deadline{s.received.Add(c.SendTimeout), errSilent})
	}
	return all
}

// closeIfOverdue closes the session if one of its deadlines has passed.
func (s *session) closeIfOverdue(c *Config, now time.Time) {
	for _, l := range s.activeDeadlines(c) {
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
