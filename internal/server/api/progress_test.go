package api_test

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/internal/server/api"
)

// TestVoterThatCatchesUp is shown as such, since it cannot yet replace another voter.
func TestVoterThatCatchesUp(t *testing.T) {
	behind := map[string]uint64{"NODE2ID": 9000, "NODE3ID": 2}
	w := newWorld(t, 3, func(c *setup) {
		peers := c.Peers
		c.Peers = func() []api.RaftServer {
			all := peers()
			for i, p := range all {
				if lacks, known := behind[p.ID]; known {
					all[i].Progress = &cluster.Progress{Behind: lacks}
				}
			}
			return all
		}
	})
	st := must(w.nodes[0].client(t).Status(t.Context()))(t)
	for i, want := range []string{"", "its log is 9000 entries behind", ""} {
		if n := st.Nodes[i]; n.Reason != want || strings.Contains(want, "behind") != (n.Behind > 0) {
			t.Errorf("%s: %q, behind %d", n.Name, n.Reason, n.Behind)
		}
	}
	if peers := must(w.nodes[0].client(t).Peers(t.Context()))(t); peers[1].Behind != 9000 {
		t.Errorf("peers: %+v", peers)
	}
}

// TestCopyWithoutAVote is shown with what it lacks, also if that is little.
func TestCopyWithoutAVote(t *testing.T) {
	progress := map[string]cluster.Progress{
		"NODE2ID": {Behind: 2, Known: true}, "NODE3ID": {Behind: 9, Silent: time.Minute},
	}
	w := newWorld(t, 3, func(c *setup) {
		peers := c.Peers
		c.Peers = func() []api.RaftServer {
			all := peers()
			for i, s := range all {
				if p, ok := progress[s.ID]; ok {
					all[i].Voter, all[i].Progress = false, &p
				}
			}
			return all
		}
	})
	nodes := must(w.nodes[0].client(t).Status(t.Context()))(t).Nodes
	if nodes[0].Copy != nil {
		t.Errorf("a voter: %+v", nodes[0].Copy)
	}
	if c := nodes[1].Copy; c == nil || c.Lacks == nil || *c.Lacks != 2 || c.Silent != 0 {
		t.Errorf("one that answers: %+v", c)
	}
	if c := nodes[2].Copy; c == nil || c.Lacks != nil || c.Silent != time.Minute {
		t.Errorf("one that has not answered: %+v", c)
	}
}
