package e2e

import (
	"fmt"
	"os"
	"testing"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestRegressions are faults that other systems had, by the names they are known
// under.
func TestRegressions(t *testing.T) {
	t.Parallel()
	t.Run("tigerbeetle-lost-disk", wipedDiskJoinsAnew)
}

// wipedDiskJoinsAnew loses a voter's disk: a fresh data dir of the same name on the
// same address is a new node, and takes the old one's vote. (What is left of a disk
// that is half wiped is refused: TestHalfADataDir in package node.)
func wipedDiskJoinsAnew(t *testing.T) {
	c := startCluster(t, 3, "lan")
	c.Apply(goodTree)
	p := c.Nodes[2]
	before := c.Status()
	c.Kill(p)
	if err := os.RemoveAll(p.Dir); err != nil {
		t.Fatal(err)
	}
	c.Join(p)
	c.Start(p)
	c.Wait("the new n3 to vote", func(s api.Status) string {
		for _, n := range s.Nodes {
			if n.Name == p.Name && (n.ID == before.Nodes[2].ID || !n.Voter) {
				return fmt.Sprintf("%+v", n)
			}
		}
		if missing := lab.MissingVoters(s, 3); missing != "" {
			return missing
		}
		return c.MissingChildren(s, []string{"good/a", "good/b"})
	})
	var peers []api.Peer
	if err := lab.Get(c.Nodes[0].API()+"/v1/raft/peers", &peers); err != nil {
		t.Fatal(err)
	}
	if len(peers) != 3 {
		t.Errorf("the wiped voter is still there: %+v", peers)
	}
}
