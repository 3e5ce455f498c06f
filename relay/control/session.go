package control

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay"
)

// dialStep is the pause before a relay is dialled again that is starting, or ending.
const dialStep = 5 * time.Millisecond

// session is the contact with one relay. It changes under Controller.mu.
type session struct {
	number  int
	current bool // it is of this binary
	retired bool
	end     context.CancelFunc
	// next is what it has not been told yet; Runs is filled in when that is sent.
	next   relay.Update
	wake   chan struct{} // capacity 1
	report relay.Report  // its last one
	silent int           // calls of killSilent since it was heard
}

// tell changes what all relays are told next. Under mu.
func (c *Controller) tell(change func(*session)) {
	for _, s := range c.sessions {
		change(s)
		poke(s.wake)
	}
}

// attach stays in contact with a relay until it has ended. Under mu.
func (c *Controller) attach(ctx context.Context, number int, current bool) {
	s := &session{number: number, current: current, wake: make(chan struct{}, 1)}
	ctx, s.end = context.WithCancel(ctx)
	c.sessions[number] = s
	c.wg.Go(func() {
		for since := time.Now(); ctx.Err() == nil; poke(c.kick) {
			if conn, err := c.cfg.Machine.DialRelay(ctx, number); err == nil {
				c.converse(ctx, s, conn)
				since = time.Now()
			}
			select {
			case <-time.After(dialStep + time.Since(since)/20):
			case <-ctx.Done():
			}
		}
	})
}

func (c *Controller) converse(ctx context.Context, s *session, conn net.Conn) {
	var writer sync.WaitGroup
	defer writer.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { conn.Close() })
	stream := link.NewStream(conn)
	if stream.Write(relay.Request{}) != nil {
		return
	}
	for first := true; ; first = false {
		var r relay.Report
		if stream.Read(&r) != nil {
			return
		}
		if c.onReport(s, r); first {
			writer.Go(func() { c.sendUpdates(ctx, s, stream) })
		}
	}
}

func (c *Controller) sendUpdates(ctx context.Context, s *session, stream *link.Stream) {
	node := c.cfg.Node()
	c.mu.Lock()
	s.next = relay.Update{Node: &node, Runs: new(relay.Runs)}
	if c.taught || c.known.Addresses.Sum != "" {
		s.next.Ports.Merge(c.known)
	}
	c.mu.Unlock()
	for stream.Write(c.nextUpdate(s)) == nil {
		select {
		case <-s.wake:
		case <-ctx.Done():
			return
		}
	}
}

func (c *Controller) nextUpdate(s *session) relay.Update {
	c.mu.Lock()
	defer c.mu.Unlock()
	u := s.next
	if s.next, u.Lease, u.Retire = (relay.Update{}), c.lease, s.retired; u.Runs != nil {
		for _, path := range slices.Sorted(maps.Keys(c.runs)) {
			u.Runs.List = append(u.Runs.List, c.runs[path].Run)
		}
	}
	return u
}

func (c *Controller) onReport(s *session, r relay.Report) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.silent = 0; r.Heartbeat {
		return
	}
	if r.Known != nil {
		c.recall(r)
	}
	if r.Sum != s.report.Sum || r.Retired && !s.retired {
		poke(c.kick)
	}
	s.report, s.retired = r, s.retired || r.Retired
	for _, id := range r.Follow {
		c.startFollowing(id)
	}
	for _, ref := range r.Drained {
		if x := c.runs[ref.Path]; x != nil {
			c.stopIfDrained(x)
		}
	}
	if s == c.active() && c.serving(s) {
		c.gate, c.untold = r.Gate, c.untold || r.Gate != c.gate
		c.setFaults(r.Faults)
		poke(c.changed)
	}
}

// recall takes from a relay what an earlier agent knew, and this one does not yet. Under mu.
func (c *Controller) recall(r relay.Report) {
	old := *r.Known
	if c.taught || c.known.Addresses.Sum != "" {
		old.Addresses = nil
	}
	if c.known.Absent != nil {
		old.Absent = nil
	}
	for id := range old.Routes {
		if _, newer := c.known.Routes[id]; newer {
			delete(old.Routes, id)
		}
		c.startFollowing(id)
	}
	c.lease = max(c.lease, r.Lease)
	c.learn(old)
}
