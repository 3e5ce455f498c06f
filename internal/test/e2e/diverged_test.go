package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/bug"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// crashingTree has children that crash all the time, because replicas are compared only after 2,048 log entries.
const crashingTree = `name: crashing
restart_policy: {max_restarts: 10000, max_seconds: 1200, backoff: {fixed: 0s}}
children:
  - {id: x, run: [sh, -c, "exit 7"], env: MARK}
  - {id: y, run: [sh, -c, "exit 7"], env: MARK}
`

// steadyTree has a child on every node, and one that is exclusive.
const steadyTree = `name: steady
children:
  - {id: each, run: [sleep, "3000"], env: MARK, each_node: true}
  - {id: one, run: [sleep, "3000"], env: MARK, exclusive: true}
`

// TestDivergedReplicaIsCopied (P9): one node of three applies crashes otherwise than the
// others do, by a bug that is active only there. It finds out by itself, says what differed
// and has the others' state, again and again while there are crashes: as a follower, after
// its agent was killed, and as the leader, which it is not for long then. Its children
// notice nothing.
func TestDivergedReplicaIsCopied(t *testing.T) {
	t.Parallel()
	c := &cluster{lab.StartCluster(t, lab.Config{Bin: withBugs(t), Nodes: 3})}
	odd := c.Follower()
	c.Kill(odd)
	odd.Env = []string{bug.Variable + "=charge-twice"}
	c.Start(odd)
	c.settledWithAllVoters()
	c.Apply(steadyTree)
	before := c.steady()
	c.Submit(crashingTree) // it never settles

	said := c.differs(odd, "")
	if !strings.Contains(said, "trees[crashing].nodes[crashing/") || !strings.Contains(said, ".window: ") {
		t.Errorf("it does not say that the windows differed: %s", said)
	}
	c.KillAgent(odd)
	said = c.differs(odd, said)
	c.Settled()
	c.CLI("raft", "transfer", odd.Name, "--data", c.Nodes[0].Dir)
	c.differs(odd, said)
	c.Wait("another to lead", func(s apitype.Status) string {
		if s.Cluster.Leader == odd.Name || s.Cluster.Leader == "" {
			return "the leader is " + s.Cluster.Leader
		}
		return ""
	})

	c.CLI("delete", "crashing", "--data", c.Nodes[0].Dir)
	c.Wait("all replicas to be equal", func(apitype.Status) string { return c.sameHash() })
	if len(before) != 4 {
		t.Fatalf("want four processes, have %q", before)
	}
	c.RequireSameProcesses("after the repairs", before, c.steady())
}

// TestNoMajorityIsEndedByHand: of three nodes one is off, and the replicas of the others
// differ. Whoever asks for something is told what to do, and it works.
func TestNoMajorityIsEndedByHand(t *testing.T) {
	t.Parallel()
	c := &cluster{lab.StartCluster(t, lab.Config{Bin: withBugs(t), Nodes: 3})}
	odd := c.Follower()
	c.Kill(odd)
	odd.Env = []string{bug.Variable + "=charge-twice"}
	c.Start(odd)
	c.settledWithAllVoters()
	c.Apply(steadyTree)
	if c.Leader() == odd { // it was elected, so there would be no follower with the bug
		other := c.Follower()
		c.CLI("raft", "transfer", other.Name, "--data", other.Dir)
		c.WaitForLeader(other)
	}
	leader := c.Leader()
	for _, p := range c.Nodes {
		if p != odd && p != leader {
			c.Kill(p)
		}
	}
	c.Submit(crashingTree)
	c.Wait("nothing to be decided", func(s apitype.Status) string {
		if s.Cluster.Undecided == "" {
			return "it is"
		}
		return ""
	})
	_, says, code := lab.Run(t, c.Bin, "delete", "crashing", "--data", leader.Dir)
	for _, want := range []string{"no decisions are made at the moment", "raft transfer NODE", "raft snapshot save", "raft snapshot restore"} {
		if code == 0 || !strings.Contains(says, want) {
			t.Errorf("a request: code %d, and it is not told %q: %s", code, want, says)
		}
	}
	state := filepath.Join(t.TempDir(), "state")
	if c.Leader() != odd { // it may have been elected meanwhile
		c.CLI("raft", "transfer", odd.Name, "--data", leader.Dir)
	}
	c.WaitForLeader(odd)
	c.CLI("raft", "snapshot", "save", state, "--data", leader.Dir)
	c.CLI("raft", "snapshot", "restore", state, "--yes", "--data", leader.Dir)
	c.CLI("delete", "crashing", "--data", leader.Dir)
}

// steady are the processes of steadyTree.
func (c *cluster) steady() []string {
	return slices.DeleteFunc(c.DescribeProcesses(), func(p string) bool { return !strings.HasPrefix(p, "steady/") })
}

// differs waits until the cluster says of a node's replica in what it differed, other than
// was said before.
func (c *cluster) differs(odd *lab.Node, before string) (said string) {
	c.T.Helper()
	c.Wait(odd.Name+" to say what differed", func(s apitype.Status) string {
		for _, n := range s.Nodes {
			if n.Name == odd.Name && strings.Contains(n.Replica, "replaced with the leader's: ") && n.Replica != before {
				said = n.Replica
				return ""
			}
		}
		return "it says nothing new"
	})
	return said
}

// sameHash says which nodes have another state at the same entry, or are not at it.
func (c *cluster) sameHash() string {
	var first apitype.Hash
	for i, p := range c.Nodes {
		var h apitype.Hash
		if err := lab.Get(p.API()+"/v1/hash", &h); err != nil {
			return err.Error()
		}
		if i == 0 {
			first = h
		}
		if h != first {
			return fmt.Sprintf("%s has %+v, %s has %+v", p.Name, h, c.Nodes[0].Name, first)
		}
	}
	return ""
}

// withBugs returns a binary with all seeded bugs. SELFWARE_BUG chooses the one that is active. Call it
// before the cluster starts, or the build takes the processor from the nodes.
func withBugs(t *testing.T) string {
	t.Helper()
	need.NotShort(t)
	need.TestAll(t) // the build compiles most of the product again
	bin, err := buildWithBugs()
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

var buildWithBugs = sync.OnceValues(func() (string, error) {
	dir := lab.SharedFile("bugs")
	if err := os.Mkdir(dir, 0o755); err != nil {
		return "", err
	}
	overlay, err := bug.Overlay(lab.Root(), dir)
	if err != nil {
		return "", err
	}
	bin := filepath.Join(dir, "selfware-node")
	return bin, lab.Build(lab.Root(), bin, "-trimpath", "-overlay", overlay)
})
