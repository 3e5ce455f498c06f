package simulate

import (
	"fmt"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// leadership is a leader in one term. It handles sessions, entries and orders. decide.Decider
// makes the decisions.
type leadership struct {
	w        *world
	host     *host
	began    time.Duration
	base     time.Duration // cluster time at its start
	decider  *decide.Decider
	jobs     decide.Scheduler
	contacts map[*host]*contact
	ordered  map[string]sent
	waiting  []proposal
	inFlight bool
	idle     bool // nothing has changed that it could act on
}

// contact is what the leader knows about a node at first hand.
type contact struct {
	session, admitted bool
	heard             time.Duration // the last sign of life, while there is no more
	unlinkedSince     time.Duration // since when there is no session
	// renewed is when the node last renewed its lease. ending: its exclusive children are about
	// to be declared over, so its lease is not renewed.
	renewed time.Duration
	ending  bool
	touched bool // it had a session in this term and carried out its orders
}

// sent is an order that was sent to a node.
type sent struct {
	host *host
	ref  tree.Ref
}

// proposal is a command, with functions for when it has been applied or refused.
type proposal struct {
	cmd     fsm.Command
	then    func()
	refused func(error)
}

func newLeadership(w *world, h *host) *leadership {
	l := &leadership{
		w: w, host: h, began: w.now, decider: decide.NewDecider(w.times),
		contacts: make(map[*host]*contact), ordered: make(map[string]sent),
	}
	w.machine.View(func(v fsm.View) { l.base = v.Clock() })
	w.machine.TakeChanged() // each node gets all its orders as it is admitted
	return l
}

// clock returns the cluster time.
func (l *leadership) clock() time.Duration { return l.base + l.w.now - l.began }

// meet starts to count a node's silence from now.
func (l *leadership) meet(h *host) *contact {
	c := &contact{heard: l.w.now, unlinkedSince: l.w.now, renewed: l.w.now}
	l.contacts[h] = c
	return c
}

// inherit meets all nodes in the state. The former leader's silence counts from when it was
// last heard.
func (l *leadership) inherit() {
	l.w.machine.View(func(v fsm.View) {
		for _, n := range v.Nodes() {
			h := l.w.host(n.ID)
			if c := l.meet(h); h == l.w.former {
				c.heard = max(l.w.silent, l.began-l.w.times.Silence)
			}
		}
	})
}

// tick checks what is due, now and regularly from now on.
func (l *leadership) tick() {
	if l.w.lead != l {
		return
	}
	l.idle = false
	l.proposeNext()
	l.w.after(l.w.times.Tick, l.tick)
}

func (l *leadership) propose(cmd fsm.Command, then func()) {
	l.waiting = append(l.waiting, proposal{cmd: cmd, then: then})
	l.proposeNext()
}

// proposeNext commits the next entry: the waiting commands, or else what the leader itself
// finds due.
func (l *leadership) proposeNext() {
	if l.inFlight {
		return
	}
	if !l.idle {
		l.idle = true
		var due []fsm.Command
		l.w.machine.View(func(v fsm.View) {
			due = append(l.jobs.Due(v, l.clock(), l.w.wall()), l.decider.Next(v, l.clock(), l.seen(v))...)
		})
		for _, cmd := range due {
			l.waiting = append(l.waiting, l.proposeLoss(cmd))
		}
	}
	entry := l.waiting
	for _, h := range l.w.hosts {
		if c := l.contacts[h]; c != nil && c.admitted && len(h.outbox) > 0 {
			events, session := h.unsent(), h.session
			entry = append(entry, proposal{cmd: fsm.Command{Type: fsm.TypeEvents, Events: events}, then: func() { h.acknowledge(len(events), session) }})
		}
	}
	if len(entry) == 0 {
		return
	}
	l.waiting, l.inFlight = nil, true
	l.w.after(l.w.delays.Trip, func() { l.commit(entry) })
}

// proposeLoss stops renewing the lease of a node whose exclusive children are to be declared
// over, and ends its session once that is decided. The node must then report again what it
// holds.
func (l *leadership) proposeLoss(cmd fsm.Command) proposal {
	if cmd.Type != fsm.TypeNodeLost && cmd.Type != fsm.TypeNodeFenced {
		return proposal{cmd: cmd}
	}
	h := l.w.host(cmd.Node.ID)
	c := l.contacts[h]
	c.ending = c.ending || cmd.Type == fsm.TypeNodeFenced || !cmd.Node.Leased
	return proposal{cmd: cmd, then: func() {
		c.ending = false
		if c.session {
			c.session, c.admitted, c.unlinkedSince = false, false, l.w.now
			if h.linked {
				h.linked = false
				l.w.dial(h, l.w.delays.Trip)
			}
		}
	}}
}

// commit applies an entry, unless the term has ended, and sends the orders that follow.
func (l *leadership) commit(entry []proposal) {
	if l.w.lead != l {
		return
	}
	cmds := make([]fsm.Command, len(entry))
	for i := range entry {
		cmds[i] = entry[i].cmd
	}
	results, err := l.w.apply(cmds)
	if err != nil {
		panic(fmt.Sprintf("simulate: the state machine takes no entry more: %v", err)) // the simulation made the commands itself
	}
	for i := range entry { // what these functions propose waits until all have run
		if entry[i].then != nil {
			entry[i].then()
		}
		if err := results[i].Err; err != nil && entry[i].refused != nil {
			entry[i].refused(err)
		}
	}
	l.inFlight, l.idle = false, false
	l.distribute()
	l.proposeNext()
}

// distribute sends each node the orders that changed.
func (l *leadership) distribute() {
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
		if l.near(was.host) {
			was.host.drop(was.ref)
		}
	}
	if !ok {
		return
	}
	h := l.w.host(node)
	l.ordered[path] = sent{h, o.Ref}
	if l.near(h) {
		h.obey(o)
	}
}

// near: the node receives what the leader sends.
func (l *leadership) near(h *host) bool {
	c := l.contacts[h]
	return c != nil && c.admitted && h.linked
}

// join opens a node's session: the node reports what it holds, and then gets all its orders.
func (l *leadership) join(h *host) {
	c := l.contacts[h]
	if c == nil {
		c = l.meet(h)
	}
	up := h.hello()
	up.Apart = !c.touched || l.w.now-c.heard >= l.w.times.Alone/2
	c.session, c.admitted, c.heard = true, false, l.w.now
	h.linked = true
	h.session++
	l.propose(fsm.Command{Type: fsm.TypeNodeUp, Up: up}, func() {
		if l.contacts[h] == c && c.session && h.linked {
			l.admit(h)
		}
	})
}

// admit sends a node all its orders.
func (l *leadership) admit(h *host) {
	c := l.contacts[h]
	c.session, c.admitted, c.touched, h.linked = true, true, true, true
	var orders []tree.Order
	lent := false
	l.w.machine.View(func(v fsm.View) { orders, lent = v.Orders(h.id), v.Lent(h.id) })
	for _, o := range orders {
		l.ordered[o.Path] = sent{h, o.Ref}
	}
	h.settle(orders)
	if lent {
		l.propose(fsm.Command{Type: fsm.TypeReturned, Node: &fsm.NodeRef{ID: h.id, Boot: h.node().Boot}}, nil)
	}
}

// miss handles a node that can no longer be reached. Its session stays open, like a connection
// that nobody closes.
func (l *leadership) miss(h *host) {
	c := l.contacts[h]
	c.heard, c.admitted = l.w.now, false
	if !c.ending {
		c.renewed = l.w.now + l.w.delays.Heard
	}
}

// seen returns what the leader sees of each node.
func (l *leadership) seen(v fsm.View) map[string]decide.Seen {
	seen := make(map[string]decide.Seen, len(l.contacts))
	for h, c := range l.contacts { // order-free: a map is filled
		if h.linked && c.session {
			c.heard = l.w.now
			if c.admitted && !c.ending {
				c.renewed = l.w.now
			}
		}
		s := decide.Seen{Session: c.session, Silent: l.w.now - c.heard, Leased: l.w.now < max(l.began, c.renewed)+l.w.times.W()}
		if !c.session {
			s.Apart = l.w.now - c.unlinkedSince
		}
		if since, cut := l.w.severed[pair(l.host, h)]; cut && h != l.host {
			s.DeadFor = l.w.now - since - l.w.delays.Detect
			s.Dead = s.DeadFor >= 0
		}
		s.Overdue = !s.Leased && v.Leased(h.id)
		seen[h.id] = s
	}
	return seen
}
