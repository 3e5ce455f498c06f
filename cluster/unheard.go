package cluster

import (
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
)

// livenessChecks is the result of the leader's last check of all nodes. That check costs time for each
// node, so its result is reused until something changes.
type livenessChecks struct {
	seen map[string]decide.Seen // by node id
	// roster holds the records of the nodes at the last check. It is nil if the check must be repeated,
	// because a node has reported something or time has passed.
	roster *fsm.Roster
	// unheard is the result of Node.Unheard. Any goroutine may read it.
	unheard atomic.Pointer[[]string]
}

// invalidate makes the leader check all nodes again when it next looks for due commands.
func (c *livenessChecks) invalidate() { c.roster = nil }

// Unheard returns the ids of the nodes that this leader has had no message from, or no session with, for
// a while, regardless of their state in gossip. It returns nil if this node does not lead. Callers must
// not modify the result.
func (n *Node) Unheard() []string {
	if l := n.leading.Load(); l != nil {
		if ids := l.liveness.unheard.Load(); ids != nil {
			return *ids
		}
	}
	return nil
}

// update stores the result of a check. A node counts as unheard if it has sent nothing, or has had no
// session, for at least silence.
func (c *livenessChecks) update(seen map[string]decide.Seen, roster *fsm.Roster, silence time.Duration) {
	c.seen, c.roster = seen, roster
	var ids []string
	for id, s := range seen { // order-free: it is a set
		if max(s.Silent, s.Apart) >= silence {
			ids = append(ids, id)
		}
	}
	c.unheard.Store(&ids)
}
