package cluster

import "github.com/selfware/selfware/cluster/decide"

// Unheard returns the ids of the nodes that this leader has not heard for a while, whatever gossip says
// of them; none if it does not lead. Do not change them.
func (n *Node) Unheard() []string {
	if l := n.leading.Load(); l != nil {
		if ids := l.unheard.Load(); ids != nil {
			return *ids
		}
	}
	return nil
}

func (l *leader) noteUnheard(seen map[string]decide.Seen) {
	var ids []string
	for id, s := range seen { // order-free: it is a set
		if max(s.Silent, s.Apart) >= l.n.times.Silence {
			ids = append(ids, id)
		}
	}
	l.unheard.Store(&ids)
}
