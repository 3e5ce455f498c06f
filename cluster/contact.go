package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/internal/wire/link"
)

// contact is what the leader knows directly about a node: from the node's session, and from probes of
// its cluster port.
type contact struct {
	session  *session
	admitted bool // its NodeUp command is committed, so it gets orders
	// lastSeen is the node's last sign of life, and noSessionSince is when its last session ended. Both
	// start at the time when this leader took over.
	lastSeen, noSessionSince time.Time
	// closedAt is when the node closed its session. This does not prove that the agent is gone: an agent
	// that receives nothing from its leader also closes the session and dials again. A probe of the
	// node's port decides.
	closedAt time.Time
	// lastPong is when the node last answered a ping, or else when it opened its session.
	lastPong time.Time
	// goneSince is the time since which the agent process is known to be gone, or zero. stayedGone is
	// set if a probe after the grace period found that the agent is still gone.
	goneSince  time.Time
	stayedGone bool
	refused    bool // its port refused a connection: no agent process is left
	// obeyed is set once the node has carried out its orders in this session. lastObeyed is the time of
	// its last message after that, in this session or the previous one.
	obeyed     bool
	lastObeyed time.Time
	bye        bool // its agent has sent Bye: it is exiting
	stopping   bool // it is stopping its children, before bye
	holds      bool // with bye: it may leave children behind
	returns    bool // with bye: it comes back at once, and its children run on
	probing    bool
	probedAt   time.Time
	since      time.Time // when the session was opened
	sum        link.Sum  // the last hash that its replica reported; see nextChecksum
	replica    link.Replica
	ports      portSubscription
	names      nameDelivery
	network    networkSubscription
	sites      siteSubscription
	reserved   reservationCheck
	// level and hold come from the node's hello. levelSince is when it first reported that level.
	level, hold int
	levelSince  time.Time
	// keysVersion is the version of the cluster's keys that the node uses. keysSentAt is when the leader
	// last tried to provide it with keys.
	keysVersion uint64
	keysSentAt  time.Time
	hasEnvelope bool              // it has an envelope, or is a worker node and needs none
	servers     map[string]string // the server addresses last sent to a worker node in this session
}

func (c *contact) sessionInfo(up link.Up) sessionInfo {
	return sessionInfo{c.since, up.Applied, up.Campaigns, c.level, c.hold, c.levelSince, up.Keys, c.session != nil && len(c.session.hello.Key) > 0}
}

// inheritContacts creates a contact for each live node when this leader takes over. The silence of the
// previous leader may have begun before the election. The silence of all other nodes counts from now.
func (l *leader) inheritContacts() {
	l.n.lastLeaderMu.Lock()
	leader, at := l.n.lastLeader, l.n.lastLeaderAt
	l.n.lastLeader = "" // used once: the next term has another previous leader
	l.n.lastLeaderMu.Unlock()
	for _, n := range l.n.rep.m.Roster().All() {
		if n.State != fsm.NodeAlive {
			continue
		}
		c := &contact{lastSeen: l.began, noSessionSince: l.began}
		if n.ID == leader {
			c.lastSeen = l.began.Add(-profiles.InheritedSilence(l.n.times, l.began.Sub(at)))
		}
		l.contacts[n.ID] = c
	}
}

// sendToLoop passes a session event to the leader's loop. If the leadership has ended, the event is
// dropped, and the session ends too.
func (l *leader) sendToLoop(m sessionEvent) {
	select {
	case l.sessionEvents <- m:
	case <-l.ctx.Done():
	}
}

func (l *leader) onSessionEvent(m sessionEvent) {
	if m.restored {
		l.restartSessions()
		return
	}
	id := m.s.hello.Node.ID
	c := l.contacts[id]
	switch {
	case m.opened:
		l.onHello(id, m)
		return
	case c == nil || c.session != m.s:
		return // from a session that has been replaced
	case m.closed:
		c.session, c.admitted, c.noSessionSince = nil, false, time.Now()
		l.sessionInfos.Delete(id)
		l.onSessionClosed(id, c, m.closedByNode)
		return
	case m.resend != nil:
		l.resendOrders(m.resend)
		return
	}
	l.onNodeMessage(c, m)
}

// onNodeMessage handles every message of a session except the first.
func (l *leader) onNodeMessage(c *contact, m sessionEvent) {
	id := m.s.hello.Node.ID
	c.lastSeen = time.Now()
	if m.up.Pong != 0 {
		c.lastPong = c.lastSeen
	}
	l.sessionInfos.Store(id, c.sessionInfo(m.up))
	if m.up.Stops { // before its events, which say how its children have exited
		self := m.s.hello.Node
		l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeNodeStops, Node: &fsm.NodeRef{ID: self.ID, Boot: self.Boot}}})
	}
	c.stopping = c.stopping || m.up.Stops
	if m.up.Stops || m.up.Bye {
		l.liveness.invalidate()
	}
	if m.up.Bye {
		c.bye, c.holds, c.returns = true, m.up.Holds, m.up.Returns
	}
	if m.up.Renew != 0 {
		l.queueRenewal(m)
	}
	if m.up.Health != nil {
		l.onHealthReport(m.s.hello.Node, *m.up.Health)
	}
	l.onReplicaReport(id, c, m.up)
	l.onPortsReport(id, c, m.up.Ports)
	l.recordAppliedIndex(id, m.up.Applied)
	if m.up.Envelope != nil {
		l.onEnvelope(m.up.Envelope)
	}
	c.keysVersion = m.up.Keys
	if c.admitted {
		l.provideKeys(c)
		l.advanceTokenRotation()
	}
	if len(m.up.Events) > 0 {
		l.proposeEvents(c, m)
	}
	if m.up.Obeyed || c.reserved.isAnsweredBy(m.up.Pong) {
		c.obeyed = true
		l.onOrdersCarriedOut(c)
	}
	if c.obeyed {
		c.lastObeyed = c.lastSeen
	}
}

// onSessionClosed handles the end of a session. It acts only if the node's side closed the connection.
// If the node had sent Bye, its agent is gone. Otherwise the leader probes its port at once.
func (l *leader) onSessionClosed(id string, c *contact, closedByNode bool) {
	l.recheckNodes()
	switch {
	case closedByNode && c.bye:
		c.goneSince = time.Now()
	case closedByNode:
		// A node that no ping has reached closes its session, and no probe will reach it either. That is an outage, so a
		// profile that waits for outages must not take it for the end of the agent.
		if t := l.n.times; t.Silence == t.Unheard() || time.Since(c.lastPong) < t.Hush()-t.Ping {
			c.closedAt = time.Now()
		}
		if n := l.n.rep.m.Roster().Node(id); n != nil && l.needsProbe(n) {
			l.probeNode(n)
		}
	}
}

// onHello handles the first message of a session. It becomes a NodeUp command, and once that is
// committed the node gets all its orders.
func (l *leader) onHello(id string, m sessionEvent) {
	if l.refuseIfIneligible(id, m.s) {
		return
	}
	before := l.contacts[id]
	if before != nil && before.session != nil {
		before.session.conn.Close() // a node has one session; the newest counts
	}
	now := time.Now()
	c := &contact{session: m.s, since: now, lastSeen: now, lastPong: now, keysVersion: m.up.Keys}
	if before != nil {
		c.lastObeyed = before.lastObeyed
	}
	c.recordLevel(m.s.hello, before, now)
	l.sessionInfos.Store(id, c.sessionInfo(m.up))
	l.contacts[id] = c
	l.onReplicaReport(id, c, m.up)
	l.onPortsReport(id, c, m.up.Ports)
	l.leases.onNewSession(id)
	up := &fsm.NodeUp{Node: m.s.hello.Node, Apart: now.Sub(c.lastObeyed) >= l.n.times.Alone/2, Key: m.s.hello.Key, Ephemeral: m.s.hello.Ephemeral}
	up.Worker = keys.IsWorker(id)
	up.Envelope, up.StateKey = l.envelopeForHello(m.s.hello)
	if known, ok := nodeRecord(l.n.rep.m, id); ok {
		up.Follows = known.Boot
		up.Reported = slices.Contains(m.s.hello.Reported, known.Boot)
	}
	// The state machine looks at the list of runs only for a new start of the node. If a restore makes
	// the state forget this start before the command is applied, Follows causes the command to be
	// refused.
	if up.Follows != up.Node.Boot {
		for _, life := range m.s.hello.Lives {
			up.Lives = append(up.Lives, life.Ref)
		}
	}
	l.propose(&proposal{
		cmd:      fsm.Command{Type: fsm.TypeNodeUp, Up: up},
		onResult: func(r fsm.Result, err error) { l.onNodeUpResult(c, m.s, r, err) },
	})
	if len(m.up.Events) > 0 {
		l.proposeEvents(c, m)
	}
}

// refuseIfIneligible refuses a node that cannot be in this cluster, and reports whether it was refused.
func (l *leader) refuseIfIneligible(id string, s *session) bool {
	theirs, ours := s.hello.Node.Profile, string(l.n.cfg.Profile)
	switch {
	case theirs != "" && ours != "" && theirs != recordedProfile(ours):
		if theirs == string(gossip.Cloud) {
			theirs += " or patient" // a hello does not say which
		}
		s.updateOutbox(func(o *outbox) {
			o.refused = fmt.Sprintf("its profile is %s, the cluster's is %s: join with --profile %s, or correct node.json", theirs, ours, ours)
		})
		return true
	case l.contacts[id] == nil && len(l.contacts) >= maxContacts:
		metrics.LimitContacts.Reached()
		s.updateOutbox(func(o *outbox) { o.refused = "the leader knows too many nodes" })
		return true
	case l.refuseIfTooOld(s), l.refuseIfCopy(s), l.refuseIfLeaseIsLonger(s):
		return true
	}
	return false
}

// onNodeUpResult handles the result of the NodeUp command of a session.
func (l *leader) onNodeUpResult(c *contact, s *session, r fsm.Result, err error) {
	id := s.hello.Node.ID
	switch {
	case errors.As(err, new(*haltedError)) && c.session == s:
		l.admitWhileHalted(id, c)
	case err != nil:
		s.conn.Close()
	case l.refuseIfTooOld(s): // the level has risen meanwhile
	case r.Err != nil:
		s.updateOutbox(func(o *outbox) { o.refused, o.left = r.Err.Error(), errors.Is(r.Err, fsm.ErrLeft) })
	case l.contacts[id] == c && c.session == s:
		l.admitNode(id, c)
	}
}

// closeSessionAfterLoss closes the session of a node that was just declared lost, unless the command
// failed with err. If the node was only paused, it dials again when it resumes, and its hello brings it
// back into the cluster. Nothing in the old session would do that.
func (l *leader) closeSessionAfterLoss(id string, err error) {
	if c := l.contacts[id]; err == nil && c != nil && c.session != nil {
		c.admitted = false
		c.session.conn.Close()
	}
}

// admitNode marks a node as admitted and sends it its keys, the ports and all its orders.
func (l *leader) admitNode(id string, c *contact) {
	c.admitted = true
	l.provideKeys(c)
	l.n.rep.m.View(func(v fsm.View) {
		l.sendInitialPorts(v, c)
		orders := v.Orders(id)
		c.session.updateOutbox(func(o *outbox) {
			o.full, o.index, o.gone = true, v.Index(), l.gone.ids
			for _, ord := range orders {
				o.addOrder(ord)
			}
		})
		for _, ord := range orders {
			l.ordered[ord.Path] = sentOrder{id, ord.Ref}
		}
	})
}

func (l *leader) proposeEvents(c *contact, m sessionEvent) {
	s, seq := m.s, m.up.Seq
	c.reserved.noteProposedEvents()
	l.propose(&proposal{
		cmd: fsm.Command{Type: fsm.TypeEvents, Events: m.up.Events, Worker: s.workerID()},
		onResult: func(_ fsm.Result, err error) {
			c.reserved.uncommitted--
			if err == nil {
				s.updateOutbox(func(o *outbox) { o.ack = max(o.ack, seq) })
			}
		},
	})
}

// maxHealthReason is the largest length, in bytes, of a health reason that goes into the log.
const maxHealthReason = 512

// onHealthReport handles a node's report about its own health. A report that changes nothing does not
// go into the log.
func (l *leader) onHealthReport(n link.Node, h link.Health) {
	if len(h.Reason) > maxHealthReason {
		h.Reason = h.Reason[:maxHealthReason]
	}
	isNews := false
	l.n.rep.m.View(func(v fsm.View) { isNews = healthDiffers(v, n.ID, &h) })
	if isNews {
		l.propose(&proposal{cmd: fsm.Command{
			Type: fsm.TypeNodeHealth, Node: &fsm.NodeRef{ID: n.ID, Boot: n.Boot}, Health: &h,
		}})
	}
}

// healthDiffers reports whether h differs from the health that the state has for the node.
func healthDiffers(v fsm.View, id string, h *link.Health) bool {
	n, err := v.Node(id)
	return err == nil && n.Health != *h
}
