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

// probed is the result of probing the cluster port of a node.
type probed struct {
	id      string
	at      time.Time // when the probe began
	alive   bool
	refused bool
	cut     bool // it accepted the connection and closed it
}

// maxProbes is how many nodes a tick probes for no other reason than that they have no session. After an
// election that is true of all, and the leader needs its time for their handshakes.
const maxProbes = 8

// probe connects to the cluster ports of nodes without a session. A refused connection proves
// that the process is gone, and a new leader has no faster way to find out.
func (l *leader) probe() {
	var unheard []*fsm.Node
	for _, n := range l.n.rep.m.Roster().All() {
		c := l.contacts[n.ID]
		if c == nil && n.State == fsm.NodeAlive {
			c = &contact{heard: time.Now(), noSessionSince: time.Now()}
			l.contacts[n.ID] = c
		}
		switch {
		case !l.needsProbe(n):
		case c.closedAt.IsZero() && c.gone.IsZero():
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

// probeFormer probes the former leader at once: most likely its end was the reason for the
// election.
func (l *leader) probeFormer() {
	for _, n := range l.n.rep.m.Roster().All() {
		if l.needsProbe(n) && l.contacts[n.ID].heard.Before(l.began) {
			l.probeNode(n)
		}
	}
}

// needsProbe is true for another node that is alive, unless it has a session, is being probed, or is known
// to be gone.
func (l *leader) needsProbe(n *fsm.Node) bool {
	c := l.contacts[n.ID]
	if c == nil || c.session != nil || c.probing || n.State != fsm.NodeAlive || n.ID == l.n.cfg.Self.ID {
		return false
	}
	return c.gone.IsZero() || !c.bye && !c.stayed
}

// probeNode starts a probe of one node.
func (l *leader) probeNode(n *fsm.Node) {
	id, c := n.ID, l.contacts[n.ID]
	c.probing, c.probedAt = true, time.Now()
	addr := l.n.address(id)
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
	p := probed{
		id: id, at: at, alive: err == nil, refused: errors.Is(err, syscall.ECONNREFUSED),
		cut: errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF),
	}
	select {
	case l.probes <- p:
	case <-l.ctx.Done():
	}
}

// onProbe handles the result of a probe. A node whose agent is gone is probed again until its
// grace period is over: the agent may be back and may not have found the leader yet.
func (l *leader) onProbe(p probed) {
	c := l.contacts[p.id]
	if c == nil {
		return
	}
	c.probing, c.refused = false, p.refused
	if c.session != nil || !c.gone.IsZero() && c.bye {
		return
	}
	switch {
	case p.alive:
		// It only closed its session, or has not had the time to open one. An answer is a sign
		// of life, but the node must open a session to stay in the cluster.
		c.closedAt, c.gone, c.heard = time.Time{}, time.Time{}, time.Now()
	case p.cut:
		// Its agent ended while it was being probed. If the keeper still runs, it holds the
		// port and the next agent answers; if not, the next probe is refused.
		return
	case !c.closedAt.IsZero(): // refused, or its machine is gone as well
		c.gone = c.closedAt
	case p.refused:
		// Its grace period counts from when it was last heard. An election takes longer than
		// that, so a new leader does not wait once more.
		c.gone = c.heard
	}
	until := p.at // refused when the probe began
	if !p.refused {
		until = time.Now() // no answer until now
	}
	c.stayed = !c.gone.IsZero() && until.Sub(c.gone) >= l.n.times.Grace
	l.lookAgain()
}
