package simulate

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/tree"
)

// leadership is a leader in one term. It handles sessions, entries and orders. decide.Decider
// makes the decisions.
type leadership struct {
	w        *world
	host     *host
	began    time.Duration
	base     time.Duration // cluster time at the beginning of the term
	decider  *decide.Decider
	jobs     decide.Scheduler
	contacts map[*host]*contact
	ordered  map[string]sentOrder
	waiting  []proposal
	inFlight bool
	idle     bool // nothing has changed that the leader could act on
}

// contact is what the leader knows about a node from its own connection.
type contact struct {
	session, admitted bool
	lastSeenAt        time.Duration // the last sign of life from the node
	sessionEndedAt    time.Duration // when the node's last session ended
	// renewedAt is when the node last renewed its lease. fencing is true if the node's exclusive
	// children are about to be declared ended, so its lease is not renewed.
	renewedAt   time.Duration
	fencing     bool
	wasAdmitted bool // the node has had a session in this term and carried out its orders
}

// sentOrder is an order that was sent to a node.
type sentOrder struct {
	host *host
	ref  tree.Ref
}

// proposal is a command, with callbacks. onApplied runs when its entry has been applied. onRefused also
// runs if the command was refused.
type proposal struct {
	cmd       fsm.Command
	onApplied func()
	onRefused func(error)
}

func newLeadership(w *world, h *host) *leadership {
	l := &leadership{
		w: w, host: h, began: w.now, decider: decide.NewDecider(w.times),
		contacts: make(map[*host]*contact), ordered: make(map[string]sentOrder),
	}
	w.machine.View(func(v fsm.View) { l.base = v.Clock() })
	w.machine.TakeChanged() // each node gets all its orders as it is admitted
	return l
}

func (l *leadership) clusterTime() time.Duration { return l.base + l.w.now - l.began }

// addContact creates the contact for a node. The time without a sign of life counts from now.
func (l *leadership) addContact(h *host) *contact {
	c := &contact{lastSeenAt: l.w.now, sessionEndedAt: l.w.now, renewedAt: l.w.now}
	l.contacts[h] = c
	return c
}

// addContactsFromState creates a contact for each node in the state. For the previous leader, the time
// without a sign of life counts from its last message.
func (l *leadership) addContactsFromState() {
	l.w.machine.View(func(v fsm.View) {
		for _, n := range v.Nodes() {
			h := l.w.hostByName(n.ID)
			if c := l.addContact(h); h == l.w.previousLeader {
				c.lastSeenAt = l.began - profiles.InheritedSilence(l.w.times, l.began-l.w.leaderLostAt)
			}
		}
	})
}

// tickPeriodically checks what is due, now and at every Times.Tick until the term ends.
func (l *leadership) tickPeriodically() {
	if l.w.lead != l {
		return
	}
	l.idle = false
	l.proposeNext()
	l.w.scheduleAfter(l.w.times.Tick, l.tickPeriodically)
}

func (l *leadership) propose(cmd fsm.Command, onApplied func()) {
	l.waiting = append(l.waiting, proposal{cmd: cmd, onApplied: onApplied})
	l.proposeNext()
}

// proposeNext commits the next entry, unless an entry is in flight. The entry holds the waiting
// commands, the commands that the leader finds due, and the events that nodes have reported.
func (l *leadership) proposeNext() {
	if l.inFlight {
		return
	}
	if !l.idle {
		l.idle = true
		var due []fsm.Command
		l.w.machine.View(func(v fsm.View) {
			due = append(l.jobs.Due(v, l.clusterTime(), l.w.wallClock()), l.decider.Next(v, l.clusterTime(), l.observeNodes(v))...)
			due = append(due, l.dueTransferCommands(v)...)
		})
		for _, cmd := range due {
			l.waiting = append(l.waiting, l.proposalFor(cmd))
		}
	}
	entry := l.waiting
	for _, h := range l.w.hosts {
		if c := l.contacts[h]; c != nil && c.admitted && len(h.outbox) > 0 {
			events, session := h.eventsToReport(), h.session
			entry = append(entry, proposal{cmd: fsm.Command{Type: fsm.TypeEvents, Events: events}, onApplied: func() { h.acknowledgeEvents(len(events), session) }})
		}
	}
	if len(entry) == 0 {
		return
	}
	l.waiting, l.inFlight = nil, true
	l.w.scheduleAfter(l.w.delays.Trip, func() { l.commitEntry(entry) })
}

// proposalFor returns the proposal for one of the leader's own commands. If the command declares a node
// lost or fenced, the node's session ends once the command is applied, and the node must report again
// what it holds. If the command ends the node's exclusive children, its lease is not renewed meanwhile.
func (l *leadership) proposalFor(cmd fsm.Command) proposal {
	if cmd.Type != fsm.TypeNodeLost && cmd.Type != fsm.TypeNodeFenced {
		return proposal{cmd: cmd}
	}
	h := l.w.hostByName(cmd.Node.ID)
	c := l.contacts[h]
	c.fencing = c.fencing || cmd.Type == fsm.TypeNodeFenced || !cmd.Node.Leased
	return proposal{cmd: cmd, onApplied: func() {
		c.fencing = false
		if c.session {
			c.session = false
			c.admitted = false
			c.sessionEndedAt = l.w.now
			if h.hasSession {
				h.hasSession = false
				l.w.dialLeaderAfter(h, l.w.delays.Trip)
			}
		}
	}}
}

// commitEntry applies an entry, unless the term has ended, and sends the resulting orders.
func (l *leadership) commitEntry(entry []proposal) {
	if l.w.lead != l {
		return
	}
	cmds := make([]fsm.Command, len(entry))
	for i := range entry {
		cmds[i] = entry[i].cmd
	}
	results, err := l.w.applyEntry(cmds)
	if err != nil {
		panic(fmt.Sprintf("simulate: the state machine takes no entry more: %v", err)) // the simulation made the commands itself
	}
	for i := range entry { // commands that these callbacks propose wait until all callbacks have run
		if entry[i].onApplied != nil {
			entry[i].onApplied()
		}
		if err := results[i].Err; err != nil && entry[i].onRefused != nil {
			entry[i].onRefused(err)
		}
	}
	l.inFlight, l.idle = false, false
	l.sendChangedOrders()
	l.proposeNext()
}

// sendChangedOrders sends each node its orders that have changed.
func (l *leadership) sendChangedOrders() {
	paths, _ := l.w.machine.TakeChanged()
	for _, path := range paths {
		var node string
		var o tree.Order
		var ok bool
		l.w.machine.View(func(v fsm.View) { node, o, ok = v.Order(path) })
		l.sendOrder(path, node, o, ok)
	}
}

func (l *leadership) sendOrder(path, node string, o tree.Order, ok bool) {
	if was, had := l.ordered[path]; had && (!ok || was.host.id != node || was.ref != o.Ref) {
		delete(l.ordered, path)
		if l.canSendTo(was.host) {
			was.host.dropOrder(was.ref)
		}
	}
	if !ok {
		return
	}
	h := l.w.hostByName(node)
	l.ordered[path] = sentOrder{h, o.Ref}
	if l.canSendTo(h) {
		h.applyOrder(o)
	}
}

// canSendTo reports whether the node receives what the leader sends.
func (l *leadership) canSendTo(h *host) bool {
	c := l.contacts[h]
	return c != nil && c.admitted && h.hasSession
}

// openSession opens a node's session: the node reports what it holds, and then gets all its orders.
func (l *leadership) openSession(h *host) {
	c := l.contacts[h]
	if c == nil {
		c = l.addContact(h)
	}
	up := h.nodeUpCommand()
	up.Apart = !c.wasAdmitted || l.w.now-c.lastSeenAt >= l.w.times.Alone/2
	c.session = true
	c.admitted = false
	c.lastSeenAt = l.w.now
	h.hasSession = true
	h.session++
	l.propose(fsm.Command{Type: fsm.TypeNodeUp, Up: up}, func() {
		if l.contacts[h] == c && c.session && h.hasSession {
			l.admitNode(h)
		}
	})
}

// admitNode marks a node's session as admitted and sends the node all its orders.
func (l *leadership) admitNode(h *host) {
	c := l.contacts[h]
	c.session = true
	c.admitted = true
	c.wasAdmitted = true
	h.hasSession = true
	var orders []tree.Order
	lent := false
	l.w.machine.View(func(v fsm.View) { orders, lent = v.Orders(h.id), v.Lent(h.id) })
	for _, o := range orders {
		l.ordered[o.Path] = sentOrder{h, o.Ref}
	}
	h.applyAllOrders(orders)
	if lent {
		l.propose(fsm.Command{Type: fsm.TypeReturned, Node: &fsm.NodeRef{ID: h.id, Boot: h.nodeDescription().Boot}}, nil)
	}
}

// markUnreachable handles a node that can no longer be reached. Its session stays open, like a
// connection that nobody closes.
func (l *leadership) markUnreachable(h *host) {
	c := l.contacts[h]
	c.lastSeenAt, c.admitted = l.w.now, false
	if !c.fencing {
		c.renewedAt = l.w.now + l.w.delays.Heard
	}
}

// observeNodes returns what the leader sees of each node.
func (l *leadership) observeNodes(v fsm.View) map[string]decide.Seen {
	seen := make(map[string]decide.Seen, len(l.contacts))
	for h, c := range l.contacts { // order-free: a map is filled
		if h.hasSession && c.session {
			c.lastSeenAt = l.w.now
			if c.admitted && !c.fencing {
				c.renewedAt = l.w.now
			}
		}
		s := decide.Seen{Session: c.session, Silent: l.w.now - c.lastSeenAt, Leased: l.w.now < max(l.began, c.renewedAt)+l.w.times.W()}
		if !c.session {
			s.Apart = l.w.now - c.sessionEndedAt
		}
		if since, cut := l.w.unreachableSince[orderedPair(l.host, h)]; cut && h != l.host {
			s.DeadFor = l.w.now - since - l.w.delays.Detect
			s.Dead = s.DeadFor >= 0
		}
		s.Overdue = !s.Leased && v.Leased(h.id)
		seen[h.id] = s
	}
	return seen
}
