package cluster

import "github.com/selfware/selfware/cluster/decide"

// Unheard returns the ids of the nodes that this leader has had no message from, or no session with, for
// a while, regardless of their state in gossip. It returns nil if this node does not lead. Callers must
// not modify the result.
func (n *Node) Unheard() []string {
	if l := n.leading.Load(); l != nil {
		if ids := l.unheard.Load(); ids != nil {
			return *ids
		}
	}
	return nil
}

func (l *leader) publishUnheard(seen map[string]decide.Seen) {
	var ids []string
	for id, s := range seen { // order-free: it is a set
		if max(s.Silent, s.Apart) >= l.n.times.Silence {
			ids = append(ids, id)
		}
	}
	l.unheard.Store(&ids)
}
