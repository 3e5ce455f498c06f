package cluster

import (
	"slices"

	"github.com/selfware/selfware/fsm"
)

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
}

// goneList is the list of nodes that have left, as the leader last sent it.
type goneList struct {
	ids      []string
	lastLeft uint64 // fsm.View.LastLeft when ids was read
}

// announceDepartures notifies nodes that have left the cluster and ends their sessions. It sends the new
// list of departed nodes to all other nodes.
func (l *leader) announceDepartures() {
	if !l.refreshGoneNodes() {
		return
	}
	for id, c := range l.contacts { // order-free: each by itself
		switch {
		case c.session == nil:
		case slices.Contains(l.gone.ids, id):
			c.session.updateOutbox(func(o *outbox) { o.refused, o.left = "it has left the cluster", true })
		case c.admitted:
			c.session.updateOutbox(func(o *outbox) { o.gone = l.gone.ids })
		}
	}
}

// refreshGoneNodes updates l.gone from the replica, and reports whether it changed.
func (l *leader) refreshGoneNodes() bool {
	var at uint64
	l.n.rep.m.View(func(v fsm.View) { at = v.LastLeft() })
	if at == l.gone.lastLeft {
		return false
	}
	l.gone = goneList{ids: l.n.goneNodeIDs(), lastLeft: at}
	return true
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
