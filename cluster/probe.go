package cluster

import (
	"context"
	"errors"
	"io"
	"slices"
	"syscall"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
)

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
	addr := l.n.addressOf(id)
	if addr == "" {
		addr = n.Address
	}
	l.n.wg.Go(func() { l.probePort(id, addr) })
}

// probePort connects to a node's cluster port and reports the result to the loop. The handshake
// is enough; nothing else is sent.
func (l *leader) probePort(id, addr string) {
	ctx, cancel := context.WithTimeout(l.ctx, l.n.times.Silence)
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
