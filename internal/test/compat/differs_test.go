package compat

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/bug"
	"github.com/selfware/selfware/internal/test/lab"
)

// crashing fills the log with the two thousand entries after which replicas are compared.
const crashing = `name: crashing
restart_policy: {max_restarts: 10000, max_seconds: 600, backoff: {fixed: 0s}}
children:
  - {id: x, run: [sh, -c, "exit 7"], env: MARK}
  - {id: y, run: [sh, -c, "exit 7"], env: MARK}
`

// TestCopiedFromReleased: replicas of two versions are compared, and a present one that
// differs, by a bug that is seeded into it, takes over the state of a released leader.
func TestCopiedFromReleased(t *testing.T) {
	needWhole(t)
	fromEachRelease(t, 47, testCopiedFromReleased)
}

func testCopiedFromReleased(t *testing.T, old, now build, block int) {
	overlay, err := bug.Overlay(lab.Root(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	odd, err := compile(lab.Root(), "odd", filepath.Join(t.TempDir(), "selfware-node"), "-overlay", overlay)
	if err != nil {
		t.Fatal(err)
	}
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Block: block, Nodes: 3, Profile: "fast"})
	s, err := c.Status()
	if err != nil {
		t.Fatal(err)
	}
	p := c.Nodes[0]
	if p.Name == s.Cluster.Leader {
		p = c.Nodes[1]
	}
	c.Kill9(p)
	p.Bin, p.Env = odd.bin, []string{bug.Variable + "=charge-twice"}
	c.Start(p)
	c.Until(settling, "the odd node to be back", func(s api.Status) string {
		for _, n := range s.Nodes {
			if n.Name == p.Name && n.Version != odd.version {
				return "it runs " + n.Version
			}
		}
		return c.AllVote(s, 3)
	})
	agent := c.AgentOf(p)
	c.Put(crashing)
	c.Until(2*settling, "the replica to be copied", func(api.Status) string {
		var s api.Status
		if err := lab.Get(p.API()+"/v1/status?stale=true", &s); err != nil {
			return err.Error()
		}
		for _, n := range s.Nodes {
			if strings.Contains(n.Replica, "replaced with the leader's: trees[crashing]") {
				return ""
			}
		}
		return "it has not differed yet"
	})
	if now := c.AgentOf(p); now != agent {
		t.Errorf("its agent was %d and is %d", agent, now)
	}
}
