package cluster

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
)

// An agent without a leader restarts children by itself after Times.Alone, and these restarts
// count against the restart budgets. The leader's part in this:
//
//   - When a node is lost, the command NodeLost says in Apart whether its agent may still run.
//     It may, unless the agent said that it stops, or its port refuses connections, which
//     proves that no process is left. The state then reserves restarts for the disconnected
//     agent.
//   - When an agent starts again, NodeUp says in Apart whether it may have been disconnected
//     before. Only a leader that heard from the former agent a moment ago, in its own session,
//     knows that it was not.
//   - An agent that ends in order, for an upgrade or a stop, knows whether all its restarts were
//     acknowledged. If so, later agents of the node name it in their hello, and from level 2 on
//     NodeUp says Reported. Then nothing is reserved for it, whichever node leads.
//   - When a lost node is back and has carried out its orders (Obeyed), the command
//     TypeReturned releases the reserved restarts.

// onObeyed is called when a node has carried out its orders and reported everything it did
// before them.
func (l *leader) onObeyed(n link.Node) {
	lent := false
	l.n.rep.m.View(func(v fsm.View) { lent = v.Lent(n.ID) })
	if lent {
		l.propose(&proposal{cmd: fsm.Command{Type: fsm.TypeReturned, Node: &fsm.NodeRef{ID: n.ID, Boot: n.Boot}}})
	}
}
