package compat

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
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
	old, _ := previousAndPresent(t)
	overlay, err := bug.Overlay(lab.Root(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	odd, err := compile(lab.Root(), "odd", filepath.Join(t.TempDir(), "selfware-node"), "-overlay", overlay)
	if err != nil {
		t.Fatal(err)
	}
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 3, Profile: "lan"})
	p := c.Follower()
	c.Kill(p)
	p.Bin, p.Env = odd.bin, []string{bug.Variable + "=charge-twice"}
	c.Start(p)
	c.Wait("the odd node to be back", func(s apitype.Status) string {
		for _, n := range s.Nodes {
			if n.Name == p.Name && n.Version != odd.version {
				return "it runs " + n.Version
			}
		}
		return lab.MissingVoters(s, 3)
	})
	c.Settled()
	agent := c.AgentPID(p)
	c.Submit(crashing)
	c.Wait("the replica to be copied", func(apitype.Status) string {
		var s apitype.Status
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
	if now := c.AgentPID(p); now != agent {
		t.Errorf("its agent was %d and is %d", agent, now)
	}
}
