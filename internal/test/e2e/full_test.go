package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestFullDiskUnderANode: the disk of a node is full while the cluster goes on deciding, and its agent
// is killed, too. The node stays in the cluster, says what is wrong, and none of its children notices,
// exclusive ones included.
func TestFullDiskUnderANode(t *testing.T) {
	need.Root(t)
	c := startCluster(t, 3, calm)
	p := c.Nodes[2]
	c.Kill(p)
	if err := os.RemoveAll(p.Dir); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(p.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", p.Dir, "tmpfs", 0, "size=100m"); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(p.Dir, syscall.MNT_DETACH) })
	c.joinUnderOldName(p)
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)

	other := filepath.Join(p.Dir, "other")
	if err := os.WriteFile(other, make([]byte, 100<<20), 0o600); err == nil {
		t.Fatal("the disk is not full")
	}
	for i := range 10 { // each takes as much of the log as some hundred restarts
		c.Submit(fmt.Sprintf("name: large%d\nchildren: [{id: a, run: 'true', restart_type: temporary, env: {BIG: %s}}]\n", i, strings.Repeat("x", 90_000)))
	}
	c.KillAgent(p)
	isNow := func(health string) {
		t.Helper()
		c.Wait("n3 is "+health, func(s api.Status) string {
			for _, n := range s.Nodes {
				if n.Name == p.Name && n.Health != health {
					return "it is " + n.Health
				}
			}
			return lab.MissingVoters(s, 3)
		})
		c.RequireSameProcesses("n3 is "+health, before, c.settledOn("the children", paths))
	}
	isNow("unhealthy")
	if err := os.Remove(other); err != nil {
		t.Fatal(err)
	}
	isNow("healthy")
}
