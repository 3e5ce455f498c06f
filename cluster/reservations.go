package cluster

import "github.com/selfware/selfware/fsm"

// An agent without a leader restarts children by itself after Times.Alone, and these restarts count
// against the restart limits. The leader supports this as follows:
//
//   - When a node is lost, the field Apart of NodeLost says whether its agent may still run. The agent
//     may run unless it announced that it stops, or its port refuses connections, which proves that no
//     process is left. If it may run, the state reserves restarts for it.
//   - When an agent starts again, the field Apart of NodeUp says whether the previous agent may have
//     been disconnected. The leader can rule that out only if it received a message from the previous
//     agent a moment ago.
//   - An agent that exits cleanly, for an upgrade or a stop, knows whether all its restarts were
//     acknowledged. If they were, later agents of the node name it in their hello, and NodeUp has Reported
//     set. Then nothing is reserved for it, whichever node leads.
//   - When a lost node is back and has carried out its orders (Obeyed), the command TypeReturned
//     releases the reserved restarts.
//   - An event of a connected node can reserve restarts too: for example, a child crashes during a pause, and
//     the node would restart it if it were disconnected before its new orders arrive. The leader sends those
//     orders when the event is committed. A session keeps its order, so the answer to a later ping shows that
//     the node has them. Then TypeReturned releases these restarts as well.

// reservationCheck tracks when the restarts that a node's events have reserved may be released.
type reservationCheck struct {
	// needed is set if the node has sent events since the leader last found that nothing is reserved for it.
	needed bool
	// uncommitted counts the node's messages with events that are proposed and not yet committed.
	uncommitted int
	// ping is the number of a ping that was sent after the orders for all of the node's events, or 0.
	ping uint64
}

// noteProposedEvents voids the ping, because these events may reserve more restarts, and TypeReturned releases all.
func (r *reservationCheck) noteProposedEvents() {
	r.needed, r.ping = true, 0
	r.uncommitted++
}

// isAnsweredBy reports whether pong shows that the node has the orders for all of its events.
func (r *reservationCheck) isAnsweredBy(pong uint64) bool { return r.ping != 0 && pong >= r.ping }

// checkReservations is called before a node gets the next ping. If restarts are reserved for the node, the answer to that
// ping will release them.
func (l *leader) checkReservations(c *contact) {
	r := &c.reserved
	if !r.needed || r.uncommitted > 0 || r.ping != 0 || !c.admitted || !c.obeyed {
		return
	}
	r.needed = l.hasReservedRestarts(c.session.hello.Node.ID)
	if r.needed {
		r.ping = l.lastPing.number
	}
}

// onOrdersCarriedOut is called when a node has carried out its orders and reported everything it did
// before them.
func (l *leader) onOrdersCarriedOut(c *contact) {
	c.reserved.ping = 0
	n := c.session.hello.Node
	if l.hasReservedRestarts(n.ID) {
		l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeReturned, Node: &fsm.NodeRef{ID: n.ID, Boot: n.Boot}}})
	}
}

func (l *leader) hasReservedRestarts(nodeID string) (reserved bool) {
	l.n.rep.m.View(func(v fsm.View) { reserved = v.Lent(nodeID) })
	return reserved
}
