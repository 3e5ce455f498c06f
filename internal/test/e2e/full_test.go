package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api"
)

// TestFullDiskUnderANode: the disk of a node is full while the cluster goes on deciding, and its agent
// is killed, too. The node stays in the cluster, says what is wrong, and none of its children notices,
// exclusive ones included.
func TestFullDiskUnderANode(t *testing.T) {
	c := startCluster(t, 49, 3, calm)
	p := c.Nodes[2]
	c.Kill9(p)
	if err := os.RemoveAll(p.Dir); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(p.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", p.Dir, "tmpfs", 0, "size=100m"); err != nil {
		t.Skipf("cannot mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(p.Dir, syscall.MNT_DETACH) })
	c.Join(p, calm)
	c.Start(p)
	c.Until(60*time.Second, "the new n3 to vote", func(s api.Status) string { return c.AllVote(s, 3) })
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)

	other := filepath.Join(p.Dir, "other")
	if err := os.WriteFile(other, make([]byte, 100<<20), 0o600); err == nil {
		t.Fatal("the disk is not full")
	}
	for i := range 10 { // each takes as much of the log as some hundred restarts
		c.Put(fmt.Sprintf("name: large%d\nchildren: [{id: a, run: 'true', restart_type: temporary, env: {BIG: %s}}]\n", i, strings.Repeat("x", 90_000)))
	}
	kill9(t, c.AgentOf(p))
	isNow := func(health string) {
		t.Helper()
		c.Until(60*time.Second, "n3 is "+health, func(s api.Status) string {
			for _, n := range s.Nodes {
				if n.Name == p.Name && n.Health != health {
					return "it is " + n.Health
				}
			}
			return c.AllVote(s, 3)
		})
		if after := c.settledOn("the children", paths); !slices.Equal(before, after) {
			t.Errorf("n3 is %s; the children were\n%s\nand are\n%s", health, strings.Join(before, "\n"), strings.Join(after, "\n"))
		}
	}
	isNow("unhealthy")
	if err := os.Remove(other); err != nil {
		t.Fatal(err)
	}
	isNow("healthy")
}
