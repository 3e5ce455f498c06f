package node

import (
	"testing"

	"github.com/selfware/selfware/fsm"
)

// TestReplicaIsCopied: the leader gives another node the whole state, though the API is closed to all who
// have no rights.
func TestReplicaIsCopied(t *testing.T) {
	l := newLab(t, nil, nil, nil)
	leader, other := l.nodes[0], l.nodes[1]
	l.until("the cluster is closed", func() (closed bool) {
		leader.cluster.Machine().View(func(v fsm.View) { closed = v.Access().Closed })
		return closed
	})
	if state, err := other.fetchLeaderSnapshot(t.Context(), leader.self.ID, leader.self.Address); err != nil || len(state) == 0 {
		t.Errorf("%d bytes, %v", len(state), err)
	}
}
