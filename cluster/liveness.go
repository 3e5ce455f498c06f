package cluster

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/decide"
)

// livenessChecks is the result of the leader's last check of all nodes. That check costs time for each
// node, so its result is reused until something changes.
type livenessChecks struct {
	seen map[string]decide.Seen // by node id
	// roster holds the records of the nodes at the last check. It is nil if the check must be repeated,
	// because a node has reported something or time has passed.
	roster *fsm.Roster
	// unheard is the result of Node.Unheard. Any goroutine may read it.
	unheard atomic.Pointer[[]string]
	// ranAt is when the leader's loop was last seen to run, and resumedAt is when its last pause ended.
	ranAt, resumedAt time.Time
}

// invalidate makes the leader check all nodes again when it next looks for due commands.
func (c *livenessChecks) invalidate() { c.roster = nil }

// Unheard returns the ids of the nodes that this leader has had no message from, or no session with, for
// a while, regardless of their state in gossip. It returns nil if this node does not lead. Callers must
// not modify the result.
func (n *Node) Unheard() []string {
	if l := n.leading.Load(); l != nil {
		if ids := l.liveness.unheard.Load(); ids != nil {
			return *ids
		}
	}
	return nil
}

// update stores the result of a check. A node counts as unheard if it has sent nothing, or has had no
// session, for at least silence.
func (c *livenessChecks) update(seen map[string]decide.Seen, roster *fsm.Roster, silence time.Duration) {
	c.seen, c.roster = seen, roster
	var ids []string
	for id, s := range seen { // order-free: it is a set
		if max(s.Silent, s.Apart) >= silence {
			ids = append(ids, id)
		}
	}
	c.unheard.Store(&ids)
}

// discountOwnPause keeps the time in which this leader did not run from counting against the nodes, whose messages it could
// not read. The beginning of each pause does count, so a leader that is always slow still finds dead nodes. No lease is
// extended: a node only gets the time to ask for a new one before it is fenced.
func (l *leader) discountOwnPause(now time.Time) {
	last := cmp.Or(l.liveness.ranAt, now)
	l.liveness.ranAt = now
	pause := now.Sub(last) - 2*l.n.times.Ping
	if pause <= 0 {
		return
	}
	l.liveness.resumedAt = now
	for _, c := range l.contacts { // order-free: each by itself
		for _, since := range []*time.Time{&c.lastSeen, &c.noSessionSince, &c.closedAt, &c.goneSince} {
			if !since.IsZero() {
				*since = since.Add(min(pause, now.Sub(*since)))
			}
		}
	}
	for id, since := range l.leases.expectedSince { // order-free: each by itself
		l.leases.expectedSince[id] = min(max(since, l.leases.lastRenewed[id])+pause, l.sinceBoot())
	}
}

// observeNodes collects what the leader knows about each node, as input for package decide.
func (l *leader) observeNodes(v fsm.View) map[string]decide.Seen {
	now := time.Now()
	l.discountOwnPause(now)
	seen := l.observeLeases(v)
	for id, c := range l.contacts { // order-free: each by itself
		s := seen[id]
		s.Session, s.Silent, s.Refused, s.Stayed = c.session != nil, now.Sub(c.lastSeen), c.refused, c.stayedGone
		s.Bye, s.Empty, s.Returns = c.bye, c.bye && !c.holds, c.returns
		s.Stopping, s.Unconfirmed = c.stopping, !c.admitted
		s.Worker = keys.IsWorker(id)
		if !c.goneSince.IsZero() {
			s.Gone = max(1, now.Sub(c.goneSince))
		}
		if c.session == nil {
			s.Apart = now.Sub(c.noSessionSince)
		}
		seen[id] = s
	}
	confirm := gossip.Timing(l.n.cfg.Profile).Confirm
	for _, m := range l.n.cfg.Gossip.Members() {
		if s, ok := seen[m.NodeID]; ok {
			s.Dead, s.Left, s.DeadFor = m.State == gossip.Dead, m.State == gossip.Left, now.Sub(m.Since)-confirm
			seen[m.NodeID] = s
		}
	}
	return seen
}

// probeResult is the result of probing the cluster port of a node.
type probeResult struct {
	id      string
	at      time.Time // when the probe began
	alive   bool
	refused bool
	closed  bool // it accepted the connection and closed it
}

// maxProbes is how many nodes are probed per tick only because they have no session. After an election
// no node has a session, and the leader needs its time for their handshakes.
const maxProbes = 8

// probeSessionlessNodes connects to the cluster ports of nodes without a session. A refused connection
// proves that the process is gone, and a new leader has no faster way to find out.
func (l *leader) probeSessionlessNodes() {
	var unheard []*fsm.Node
	for _, n := range l.n.rep.m.Roster().All() {
		c := l.contacts[n.ID]
		if c == nil && n.State == fsm.NodeAlive {
			c = &contact{lastSeen: time.Now(), noSessionSince: time.Now()}
			l.contacts[n.ID] = c
		}
		switch {
		case !l.needsProbe(n):
		case c.closedAt.IsZero() && c.goneSince.IsZero():
			unheard = append(unheard, n)
		default:
			l.probeNode(n)
		}
	}
	slices.SortStableFunc(unheard, func(a, b *fsm.Node) int { return l.contacts[a.ID].probedAt.Compare(l.contacts[b.ID].probedAt) })
	for _, n := range unheard[:min(len(unheard), maxProbes)] {
		l.probeNode(n)
	}
}

// probeFormer probes the previous leader at once, because its failure most likely caused the election.
func (l *leader) probeFormer() {
	for _, n := range l.n.rep.m.Roster().All() {
		if l.needsProbe(n) && l.contacts[n.ID].lastSeen.Before(l.began) {
			l.probeNode(n)
		}
	}
}

// needsProbe reports whether n is another live node that has no session, is not being probed, and is not
// yet confirmed to be gone.
func (l *leader) needsProbe(n *fsm.Node) bool {
	c := l.contacts[n.ID]
	if c == nil || c.session != nil || c.probing || n.State != fsm.NodeAlive || n.ID == l.n.cfg.Self.ID {
		return false
	}
	return c.goneSince.IsZero() || !c.bye && !c.stayedGone
}

// probeNode starts a probe of one node.
func (l *leader) probeNode(n *fsm.Node) {
	id, c := n.ID, l.contacts[n.ID]
	c.probing, c.probedAt = true, time.Now()
	addr := cmp.Or(l.n.addressOf(id), n.Address)
	l.n.wg.Go(func() { l.probePort(id, addr) })
}

// probePort connects to a node's cluster port and reports the result to the loop. The handshake
// is enough; nothing else is sent.
func (l *leader) probePort(id, addr string) {
	ctx, cancel := context.WithTimeout(l.ctx, l.n.times.Unheard())
	defer cancel()
	at := time.Now()
	conn, err := l.n.dialer.DialNode(ctx, id, addr, mux.Join)
	if err == nil {
		conn.Close()
	}
	p := probeResult{
		id: id, at: at, alive: err == nil, refused: errors.Is(err, syscall.ECONNREFUSED),
		closed: errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF),
	}
	select {
	case l.probes <- p:
	case <-l.ctx.Done():
	}
}

// onProbeResult handles the result of a probe. A node whose agent is gone is probed again until its
// grace period is over: the agent may be back and may not have found the leader yet.
func (l *leader) onProbeResult(p probeResult) {
	c := l.contacts[p.id]
	if c == nil {
		return
	}
	c.probing, c.refused = false, p.refused
	if c.session != nil || !c.goneSince.IsZero() && c.bye {
		return
	}
	l.discountOwnPause(time.Now())
	switch {
	case p.alive:
		// The node only closed its session, or has not had time to open one. An answer is a sign of
		// life, but the node must open a session to stay in the cluster.
		c.closedAt, c.goneSince = time.Time{}, time.Time{}
		c.lastSeen = time.Now()
	case p.closed:
		// The agent exited during the probe. If the keeper still runs, it holds the port and the next
		// agent answers. Otherwise the next probe is refused.
		return
	case !p.refused && p.at.Before(l.liveness.resumedAt):
		return // its time ran out while this leader was paused
	case !c.closedAt.IsZero(): // refused, or its machine is gone as well
		c.goneSince = c.closedAt
	case p.refused:
		// The grace period counts from the node's last sign of life. An election takes longer than the
		// grace period, so a new leader does not wait again.
		c.goneSince = c.lastSeen
	}
	until := p.at // refused when the probe began
	if !p.refused {
		until = time.Now() // no answer until now
	}
	c.stayedGone = !c.goneSince.IsZero() && until.Sub(c.goneSince) >= l.n.times.Grace
	l.recheckNodes()
}

// announcedStop reports whether a node has announced that it stops, to this leader or to the previous
// one. Call it before the node is declared lost, because the state then drops that information.
func (l *leader) announcedStop(id string) (said bool) {
	l.n.rep.m.View(func(v fsm.View) {
		n, err := v.Node(id)
		said = err == nil && n.Stopping
	})
	c := l.contacts[id]
	return said || c != nil && c.bye
}

// logNodeLost logs that a node is lost: as a warning, unless the node was stopped on purpose.
func (l *leader) logNodeLost(cmd fsm.Command, stopped bool) {
	if cmd.Type != fsm.TypeNodeLost {
		return
	}
	level := slog.LevelWarn
	if stopped {
		level = slog.LevelInfo
	}
	l.n.log.Log(context.Background(), level, "a node is lost", "lost", cmd.Node.ID, "why", cmd.Node.Reason)
}
