package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/keys"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/metrics"
)

// contact is what the leader knows about a node at first hand: from its session, and from
// probes of its cluster port.
type contact struct {
	session  *session
	admitted bool // its NodeUp command is committed, so it gets orders
	// heard is the last sign of life, or the start of this leader if there was none.
	// noSessionSince is when the last session ended, or the start of this leader.
	heard, noSessionSince time.Time
	// closedAt is when the node closed its session. This does not prove that the agent is gone:
	// an agent that hears nothing from its leader also closes the session and dials again. A
	// probe of its port decides.
	closedAt time.Time
	// gone is since when the agent process is known to be gone; zero if it is not. stayed: a
	// probe after the grace period found that it is still gone.
	gone    time.Time
	stayed  bool
	refused bool // its port refused a connection: no agent process is left
	// obeyed: the node has carried out its orders in this session. lastObeyed is when it was
	// last heard after that, in this session or the one before.
	obeyed     bool
	lastObeyed time.Time
	bye        bool // it said that it stops
	stopping   bool // it is ending its children, before bye
	holds      bool // with bye: it may leave children behind
	returns    bool // with bye: it comes back at once, and its children run on
	probing    bool
	probedAt   time.Time
	since      time.Time // of the session
	sum        link.Sum  // the last hash that its replica reported; see checksum
	replica    link.Replica
	ports      follower
	// level and hold are from its hello; ableSince is when it first reported that level.
	level, hold int
	ableSince   time.Time
	// keys is the version of the cluster's keys that the node uses. keysAt is when it was last given
	// some.
	keys    uint64
	keysAt  time.Time
	opens   bool              // it needs no envelope
	servers map[string]string // that a worker node has got in this session
}

func (c *contact) sessionInfo(up link.Up) sessionInfo {
	return sessionInfo{c.since, up.Applied, up.Campaigns, c.level, c.hold, c.ableSince, up.Keys, c.session != nil && len(c.session.hello.Key) > 0}
}

// inheritContacts starts the clocks by which nodes are found silent. For the former leader it
// starts when that was last heard, for all others now; but never so early that a node could be
// lost before it had time to open a session.
func (l *leader) inheritContacts() {
	l.n.heardMu.Lock()
	leader, at := l.n.heardLeader, l.n.heardAt
	l.n.heardLeader = "" // used once: in the next term there is another former leader
	l.n.heardMu.Unlock()
	if earliest := l.began.Add(-l.n.times.Silence); at.Before(earliest) {
		at = earliest
	}
	for _, n := range l.n.rep.m.Roster().All() {
		if n.State != fsm.NodeAlive {
			continue
		}
		c := &contact{heard: l.began, noSessionSince: l.began}
		if n.ID == leader && at.Before(l.began) {
			c.heard = at
		}
		l.contacts[n.ID] = c
	}
}

// tell passes news to the leader's loop. If the leadership has ended, the news is dropped; the
// session ends then, too.
func (l *leader) tell(m sessionNews) {
	select {
	case l.news <- m:
	case <-l.ctx.Done():
	}
}

// onNews handles what a session reports.
func (l *leader) onNews(m sessionNews) {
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
		l.onHangUp(id, c, m.gone)
		return
	case m.again != nil:
		l.orderAgain(m.again)
		return
	}
	l.onUp(c, m)
}

// onUp handles a message of a node, after the first one.
func (l *leader) onUp(c *contact, m sessionNews) {
	id := m.s.hello.Node.ID
	c.heard = time.Now()
	l.sessionInfos.Store(id, c.sessionInfo(m.up))
	if m.up.Stops && l.n.level() > 0 { // before its events, which tell how children have ended
		self := m.s.hello.Node
		l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeNodeStops, Node: &fsm.NodeRef{ID: self.ID, Boot: self.Boot}}})
	}
	c.stopping = c.stopping || m.up.Stops
	if m.up.Stops || m.up.Bye {
		l.judged = nil
	}
	if m.up.Bye {
		c.bye, c.holds, c.returns = true, m.up.Holds, m.up.Returns
	}
	if m.up.Renew != 0 {
		l.ask(m)
	}
	if m.up.Health != nil {
		l.onHealth(m.s.hello.Node, *m.up.Health)
	}
	l.noteReplica(id, c, m.up)
	l.onPorts(id, c, m.up.Ports)
	l.noteProgress(id, m.up.Applied)
	if m.up.Envelope != nil {
		l.onEnvelope(m.up.Envelope)
	}
	if c.keys = m.up.Keys; c.admitted {
		l.provide(c)
		l.stepKeys()
	}
	if len(m.up.Events) > 0 {
		l.proposeEvents(m)
	}
	if m.up.Obeyed {
		c.obeyed = true
		l.onObeyed(m.s.hello.Node)
	}
	if c.obeyed {
		c.lastObeyed = c.heard
	}
}

// onHangUp handles the end of a session. If the node had said that it stops, it is gone.
// Otherwise, if the node's end closed the connection, the leader probes its port at once.
func (l *leader) onHangUp(id string, c *contact, byKernel bool) {
	l.lookAgain()
	switch {
	case byKernel && c.bye:
		c.gone = time.Now()
	case byKernel:
		c.closedAt = time.Now()
		if n := l.n.rep.m.Roster().Node(id); n != nil && l.needsProbe(n) {
			l.probeNode(n)
		}
	}
}

// onHello handles the first message of a session. It becomes a NodeUp command, and once that is
// committed the node gets all its orders.
func (l *leader) onHello(id string, m sessionNews) {
	if l.refuseNode(id, m.s) {
		return
	}
	before := l.contacts[id]
	if before != nil && before.session != nil {
		before.session.conn.Close() // a node has one session; the newest counts
	}
	now := time.Now()
	c := &contact{session: m.s, since: now, heard: now, keys: m.up.Keys}
	if before != nil {
		c.lastObeyed = before.lastObeyed
	}
	c.noteLevel(m.s.hello, before, now)
	l.sessionInfos.Store(id, c.sessionInfo(m.up))
	l.contacts[id] = c
	l.noteReplica(id, c, m.up)
	l.onPorts(id, c, m.up.Ports)
	l.leases.hello(id)
	up := &fsm.NodeUp{Node: m.s.hello.Node, Apart: now.Sub(c.lastObeyed) >= l.n.times.Alone/2, Key: m.s.hello.Key, Ephemeral: m.s.hello.Ephemeral}
	up.Worker = keys.IsWorker(id)
	up.Envelope, up.StateKey = l.envelope(m.s.hello)
	if known, ok := enteredIn(l.n.rep.m, id); ok {
		up.Follows = known.Boot
		up.Reported = slices.Contains(m.s.hello.Reported, known.Boot)
	}
	// The state looks only at the runs of a new start. If it forgets this one before the command is applied,
	// in a restore, Follows has the command refused; level 0 has no Follows.
	if up.Follows != up.Node.Boot || l.n.level() == 0 {
		for _, life := range m.s.hello.Lives {
			up.Lives = append(up.Lives, life.Ref)
		}
	}
	l.propose(&proposal{
		cmd:  fsm.Command{Type: fsm.TypeNodeUp, Up: up},
		then: func(r fsm.Result, err error) { l.onNodeUp(c, m.s, r, err) },
	})
	if len(m.up.Events) > 0 {
		l.proposeEvents(m)
	}
}

// refuseNode refuses a node that cannot be in this cluster, and tells whether it did.
func (l *leader) refuseNode(id string, s *session) bool {
	theirs, ours := s.hello.Node.Profile, string(l.n.cfg.Profile)
	switch {
	case theirs != "" && ours != "" && theirs != ours:
		s.put(func(o *outbox) {
			o.refused = fmt.Sprintf("its profile is %s, the cluster's is %s: join with --profile %s, or correct node.json", theirs, ours, ours)
		})
		return true
	case l.contacts[id] == nil && len(l.contacts) >= maxContacts:
		metrics.LimitContacts.Reached()
		s.put(func(o *outbox) { o.refused = "the leader knows too many nodes" })
		return true
	case l.refuseOld(s), l.refuseCopy(s):
		return true
	}
	return false
}

// onNodeUp handles the result of the NodeUp command of a session.
func (l *leader) onNodeUp(c *contact, s *session, r fsm.Result, err error) {
	id := s.hello.Node.ID
	switch {
	case errors.As(err, new(*halted)) && c.session == s:
		l.keepLeased(id, c)
	case err != nil:
		s.conn.Close()
	case l.refuseOld(s): // the level has risen meanwhile
	case r.Err != nil:
		s.put(func(o *outbox) { o.refused, o.left = r.Err.Error(), errors.Is(r.Err, fsm.ErrLeft) })
	case l.contacts[id] == c && c.session == s:
		l.admit(id, c)
	}
}

// endSession ends the session of a node that was just declared lost. If the node was only
// paused, it dials again when it continues, and its hello brings it back into the cluster. In
// the old session nothing would do that.
func (l *leader) endSession(id string, err error) {
	if c := l.contacts[id]; err == nil && c != nil && c.session != nil {
		c.admitted = false
		c.session.conn.Close()
	}
}

// admit sends a node all its orders.
func (l *leader) admit(id string, c *contact) {
	c.admitted = true
	l.provide(c)
	l.n.rep.m.View(func(v fsm.View) {
		l.admitPorts(v, c)
		orders := v.Orders(id)
		c.session.put(func(o *outbox) {
			o.full, o.index, o.gone = true, v.Index(), l.gone
			for _, ord := range orders {
				o.order(ord)
			}
		})
		for _, ord := range orders {
			l.ordered[ord.Path] = sent{id, ord.Ref}
		}
	})
}

func (l *leader) proposeEvents(m sessionNews) {
	s, seq := m.s, m.up.Seq
	l.propose(&proposal{
		cmd: fsm.Command{Type: fsm.TypeEvents, Events: m.up.Events, Worker: s.worker()},
		then: func(_ fsm.Result, err error) {
			if err == nil {
				s.put(func(o *outbox) { o.ack = max(o.ack, seq) })
			}
		},
	})
}

// due returns the commands that the leader itself must propose now.
func (l *leader) due() []fsm.Command {
	sums := l.checksum()
	if l.halted.Load() != nil {
		return sums
	}
	var cmds []fsm.Command
	l.n.rep.m.View(func(v fsm.View) {
		next := l.decider.NextOfTrees
		if l.judged != v.Roster() {
			next, l.sights, l.judged = l.decider.Next, l.seen(v), v.Roster()
			l.noteUnheard(l.sights)
		}
		cmds = append(l.jobs.Due(v, l.now(), time.Now()), next(v, l.now(), l.sights)...)
	})
	if cmd, ok := l.raiseDue(time.Now()); ok {
		cmds = append(cmds, cmd)
	}
	return append(cmds, sums...)
}

// seen collects what is known about each node, for package decide.
func (l *leader) seen(v fsm.View) map[string]decide.Seen {
	now := time.Now()
	seen := l.leased(v)
	for id, c := range l.contacts { // order-free: each by itself
		s := seen[id]
		s.Session, s.Silent, s.Refused, s.Stayed = c.session != nil, now.Sub(c.heard), c.refused, c.stayed
		s.Bye, s.Empty, s.Returns = c.bye, c.bye && !c.holds, c.returns
		s.Stopping = c.stopping
		s.Worker = keys.IsWorker(id)
		if !c.gone.IsZero() {
			s.Gone = max(1, now.Sub(c.gone))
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
