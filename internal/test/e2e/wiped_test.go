package e2e

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/selfware/selfware/api/apitype"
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
	c.Kill(p)
	if err := os.RemoveAll(p.Dir); err != nil {
		t.Fatal(err)
	}
	c.joinUnderOldName(p)
	c.Wait("the children to run", func(s apitype.Status) string { return c.MissingChildren(s, []string{"good/a", "good/b"}) })
	var peers []apitype.Peer
	if err := lab.Get(c.Nodes[0].API()+"/v1/raft/peers", &peers); err != nil {
		t.Fatal(err)
	}
	if len(peers) != 3 {
		t.Errorf("the wiped voter is still there: %+v", peers)
	}
}

// joinUnderOldName joins and starts a killed node whose data directory was emptied. It waits until the new node has
// replaced the old one, all nodes vote, and the cluster has settled.
//
// Counting voters is not enough, because the status shows the old node as alive until gossip notices its death.
func (c *cluster) joinUnderOldName(n *lab.Node) {
	c.T.Helper()
	before := c.Status().Nodes
	oldIndex := slices.IndexFunc(before, func(listed apitype.NodeStatus) bool { return listed.Name == n.Name })
	if oldIndex < 0 {
		c.T.Fatalf("the status does not list the old %s: %+v", n.Name, before)
	}
	c.Join(n)
	c.Start(n)
	c.Wait("the new "+n.Name+" to replace the old one", func(s apitype.Status) string {
		for _, listed := range s.Nodes {
			if listed.ID == before[oldIndex].ID {
				return fmt.Sprintf("the old node is still listed: %+v", listed)
			}
		}
		return ""
	})
	c.settledWithAllVoters()
}
