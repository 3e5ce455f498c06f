package cluster

import "github.com/selfware/selfware/fsm"

// sendChangedOrders sends each node the orders that changed.
func (l *leader) sendChangedOrders() {
	if l.replicas.halted.Load() != nil {
		return // see restartSessions
	}
	paths, nodes := l.n.rep.m.TakeChanged()
	if nodes {
		l.announceDepartures()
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
	if l.n.shipping != nil {
		l.n.shipping.NoteChangedPaths(paths)
	}
}

// sendOrder sends the current order for a path to its node. It withdraws the previous order if that was
// for another node or another run.
func (l *leader) sendOrder(v fsm.View, path string) {
	node, order, ok := v.Order(path)
	if was, had := l.ordered[path]; had && (!ok || was.node != node || was.ref != order.Ref) {
		l.sendToNode(was.node, func(o *outbox) {
			o.withdrawOrder(was.ref)
			o.index = v.Index()
		})
		delete(l.ordered, path)
	}
	if !ok {
		return
	}
	l.ordered[path] = sentOrder{node, order.Ref}
	l.sendToNode(node, func(o *outbox) {
		o.addOrder(order)
		o.index = v.Index()
	})
}

// sendToNode changes a node's outbox, if the node has a session and is admitted.
func (l *leader) sendToNode(id string, change func(*outbox)) {
	if c := l.contacts[id]; c != nil && c.session != nil && c.admitted {
		c.session.updateOutbox(change)
	}
}
