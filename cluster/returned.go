package cluster

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
)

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
//     acknowledged. If they were, later agents of the node name it in their hello, and from level 2 on
//     NodeUp has Reported set. Then nothing is reserved for it, whichever node leads.
//   - When a lost node is back and has carried out its orders (Obeyed), the command TypeReturned
//     releases the reserved restarts.

// onOrdersCarriedOut is called when a node has carried out its orders and reported everything it did
// before them.
func (l *leader) onOrdersCarriedOut(n link.Node) {
	lent := false
	l.n.rep.m.View(func(v fsm.View) { lent = v.Lent(n.ID) })
	if lent {
		l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeReturned, Node: &fsm.NodeRef{ID: n.ID, Boot: n.Boot}}})
	}
}
