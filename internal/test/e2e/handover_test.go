package e2e

import (
	"encoding/json"
	"net"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestUpgradesCostChildrenNothing: a single node is upgraded three times in a row while clients hold
// connections open, and is then stopped and started. The upgrades restart no child, and no restarts
// are reserved at the end.
func TestUpgradesCostChildrenNothing(t *testing.T) {
	c := startCluster(t, 1, calm)
	node := c.Nodes[0]
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)
	for range 3 {
		c.stallConnections(node)
		c.CLI("upgrade", "--data", node.Dir, "--binary", c.Bin)
	}
	c.CLI("restart", paths[0], "--data", node.Dir) // it runs again only when the last agent has its orders
	c.RequireSameProcesses("after three upgrades", before[1:], c.settledOn("three upgrades", paths)[1:])
	c.Stop(node)
	c.Start(node)
	c.settledOn("stop and start", paths)
	var why apitype.Why
	if err := json.Unmarshal([]byte(c.CLI("why", paths[1], "--json", "--data", node.Dir)), &why); err != nil {
		t.Fatal(err)
	}
	if b := why.Budget; b.Max == 0 || b.Used != 0 || b.Held != 0 {
		t.Errorf("restarts of %s: %+v, want none used or reserved", paths[1], b)
	}
}

// stallConnections opens a connection to the cluster port and one to the API, and sends nothing.
func (c *cluster) stallConnections(node *lab.Node) {
	for _, port := range []string{"7401", "7402"} {
		conn, err := net.Dial("tcp", net.JoinHostPort(node.IP, port))
		if err != nil {
			c.T.Fatal(err)
		}
		c.T.Cleanup(func() { conn.Close() })
	}
}
