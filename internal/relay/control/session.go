package control

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// redialInterval is the pause before a relay that is starting or exiting is dialed again.
const redialInterval = 5 * time.Millisecond

// session is the connection state for one relay. It is guarded by Controller.mu.
type session struct {
	number  int
	current bool // the relay runs this binary
	retired bool
	end     context.CancelFunc
	// next is the update that the relay has not received yet. Its Runs is filled in when it is sent.
	next         relay.Update
	wake         chan struct{} // capacity 1
	report       relay.Report  // the relay's last report
	hasReported  bool
	missedChecks int // calls of killUnresponsiveRelays since its last message
}

// queueUpdate changes the next update of every relay, and wakes the senders. The caller holds mu.
func (c *Controller) queueUpdate(change func(*session)) {
	for _, s := range c.sessions {
		change(s)
		wait.Wake(s.wake)
	}
}

// openSession connects to a relay, and reconnects until the relay has exited. The caller holds mu.
func (c *Controller) openSession(ctx context.Context, number int, current bool) {
	s := &session{number: number, current: current, wake: make(chan struct{}, 1)}
	ctx, s.end = context.WithCancel(ctx)
	c.sessions[number] = s
	c.wg.Go(func() {
		for since := time.Now(); ctx.Err() == nil; wait.Wake(c.kick) {
			if conn, err := c.cfg.Machine.DialRelay(ctx, number); err == nil {
				c.serveRelayConn(ctx, s, conn)
				since = time.Now()
			}
			wait.Sleep(ctx, redialInterval+time.Since(since)/20)
		}
	})
}

func (c *Controller) serveRelayConn(ctx context.Context, s *session, conn net.Conn) {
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
		c.onReport(s, r)
		if first {
			writer.Go(func() { c.sendUpdates(ctx, s, stream) })
		}
	}
}

func (c *Controller) sendUpdates(ctx context.Context, s *session, stream *link.Stream) {
	node := c.cfg.Node()
	c.mu.Lock()
	s.next = relay.Update{Node: &node, Runs: new(relay.Runs), Sleepers: c.sleep.allSleepers(), Network: c.network.view}
	if c.fromLeader || c.known.Addresses.Sum != "" {
		s.next.Ports.Merge(c.known)
	}
	if c.services != nil {
		s.next.Services = &relay.Services{ByPath: c.services}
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
	s.next = relay.Update{}
	u.Lease = c.lease
	u.Retire = s.retired
	c.addNamedAddresses(&u)
	if u.Runs != nil {
		for _, path := range slices.Sorted(maps.Keys(c.runs)) {
			u.Runs.List = append(u.Runs.List, c.runs[path].Run)
		}
	}
	return u
}

func (c *Controller) onReport(s *session, r relay.Report) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.missedChecks = 0
	if r.Heartbeat {
		c.noteServedNames(s, r.NamedIndex)
		return
	}
	if r.Known != nil {
		c.restoreFromReport(r)
	}
	if !s.hasReported || r.Sum != s.report.Sum || r.Retired && !s.retired {
		wait.Wake(c.kick)
	}
	previous := s.report
	s.report, s.hasReported = r, true
	c.noteSleepReport(&r, &previous)
	c.noteServedContainers(s)
	c.noteUnreachableNodes(s)
	s.retired = s.retired || r.Retired
	for _, id := range r.Follow {
		c.followAddress(id)
	}
	for _, ref := range r.Drained {
		if x := c.runs[ref.Path]; x != nil {
			c.stopIfDrained(x)
		}
	}
	if s == c.activeRelay() && c.servesCurrentAddresses(s) {
		c.leaderOutdated = c.leaderOutdated || r.Gate != c.gate
		c.gate = r.Gate
		c.setFaults(r.Faults)
		wait.Wake(c.changed)
	}
}

// restoreFromReport takes from a relay's first report the state that an earlier agent had and this agent
// still lacks. The caller holds mu.
func (c *Controller) restoreFromReport(r relay.Report) {
	old := *r.Known
	old.Named = c.restoreNamed(r)
	if c.fromLeader || c.known.Addresses.Sum != "" {
		old.Addresses = nil
	}
	if c.known.Absent != nil {
		old.Absent = nil
	}
	for id := range old.Routes {
		if _, newer := c.known.Routes[id]; newer {
			delete(old.Routes, id)
		}
		c.followAddress(id)
	}
	if c.known.Sites != nil {
		old.Sites = nil
	}
	for name := range c.known.Certificates {
		delete(old.Certificates, name)
	}
	if c.known.Network.Mesh != nil {
		old.Network.Mesh = nil
	}
	maps.DeleteFunc(old.Network.Neighbors, func(id string, _ *netmap.Neighbor) bool {
		_, newer := c.known.Network.Neighbors[id]
		return newer
	})
	c.network.isRestored = true
	wait.Wake(c.network.wake)
	c.lease = max(c.lease, r.Lease)
	if r.KnownServices != nil {
		c.services = r.KnownServices.ByPath // containers know these addresses
	}
	c.mergePorts(old)
	c.updateServices()
}
