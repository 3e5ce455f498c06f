package cluster

import (
	"slices"

	"github.com/selfware/selfware/fsm"
)

// distribute sends each node the orders that changed.
func (l *leader) distribute() {
	if l.halted.Load() != nil {
		return // see restartSessions
	}
	paths, nodes := l.n.rep.m.TakeChanged()
	if nodes {
		l.dismiss()
	}
	if len(paths) == 0 && !nodes {
		return
	}
	l.n.rep.m.View(func(v fsm.View) {
		l.sendPorts(v, paths, nodes) // first: a program may connect as soon as it starts
		for _, path := range paths {
			l.sendOrder(v, path)
		}
	})
}

// dismiss tells nodes that have left the cluster that they have, and ends their sessions. The others
// hear of it, too.
func (l *leader) dismiss() {
	if !l.noteGone() {
		return
	}
	for id, c := range l.contacts { // order-free: each by itself
		switch {
		case c.session == nil:
		case slices.Contains(l.gone, id):
			c.session.put(func(o *outbox) { o.refused, o.left = "it has left the cluster", true })
		case c.admitted:
			c.session.put(func(o *outbox) { o.gone = l.gone })
		}
	}
}

// noteGone brings l.gone up to date, and tells whether it was not.
func (l *leader) noteGone() bool {
	var at uint64
	l.n.rep.m.View(func(v fsm.View) { at = v.LastLeft() })
	if at == l.goneAt {
		return false
	}
	l.gone, l.goneAt = l.n.gone(), at
	return true
}

// sendOrder sends the present order for a path to its node, and takes back the previous order
// if it has changed.
func (l *leader) sendOrder(v fsm.View, path string) {
	node, order, ok := v.Order(path)
	if was, had := l.ordered[path]; had && (!ok || was.node != node || was.ref != order.Ref) {
		l.toNode(was.node, func(o *outbox) {
			o.drop(was.ref)
			o.index = v.Index()
		})
		delete(l.ordered, path)
	}
	if !ok {
		return
	}
	l.ordered[path] = sent{node, order.Ref}
	l.toNode(node, func(o *outbox) {
		o.order(order)
		o.index = v.Index()
	})
}

// toNode changes what is to be sent to a node, if it has a session and gets orders.
func (l *leader) toNode(id string, change func(*outbox)) {
	if c := l.contacts[id]; c != nil && c.session != nil && c.admitted {
		c.session.put(change)
	}
}
