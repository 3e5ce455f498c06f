package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/patch"
	"github.com/selfware/selfware/internal/test/poll"
)

// calm is the slow profile, for tests in which no child may be disturbed: on a busy machine a
// shorter lease may run out, and exclusive children end, as they must.
const calm = "wan"

// keptTree has twenty children, some of them exclusive.
func keptTree() (text string, paths []string) {
	var b strings.Builder
	b.WriteString("name: kept\nrestart_policy: {backoff: {fixed: 0s}}\nchildren:\n")
	for i := range 20 {
		fmt.Fprintf(&b, "  - {id: c%02d, run: [sleep, \"100000\"], env: MARK, exclusive: %v}\n", i, i%4 == 0)
		paths = append(paths, fmt.Sprintf("kept/c%02d", i))
	}
	return b.String(), paths
}

// settledWithAllVoters waits until all nodes vote and the cluster has settled.
func (c *cluster) settledWithAllVoters() {
	c.T.Helper()
	c.Wait("all nodes to vote", func(s apitype.Status) string { return lab.MissingVoters(s, len(c.Nodes)) })
	c.Settled()
}

// settledOn waits until all nodes vote, the cluster has settled and the children run. It returns their processes.
func (c *cluster) settledOn(what string, paths []string) []string {
	c.T.Helper()
	c.settledWithAllVoters()
	c.waitForChildren(what, paths...)
	return c.DescribeProcesses()
}

// requireBinary checks which file a node's keeper runs. A keeper shows that only to root.
func (c *cluster) requireBinary(p *lab.Node, want string) {
	c.T.Helper()
	got, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", p.PID()))
	if got != want && !os.IsPermission(err) {
		c.T.Errorf("the keeper of %s runs %q (%v), want %s", p.Name, got, err, want)
	}
}

// requireNoRestarts checks that the cluster has counted no restart and no move.
func (c *cluster) requireNoRestarts() {
	c.T.Helper()
	for path, child := range lab.Workers(c.Status()) {
		if child.Restarts != 0 || child.Moves != 0 {
			c.T.Errorf("%s: %d restarts, %d moves", path, child.Restarts, child.Moves)
		}
	}
}

// TestAgentsKilledUnderTheirChildren: kill -9 of agents, the leader's every other
// time, disturbs no child, exclusive ones included.
func TestAgentsKilledUnderTheirChildren(t *testing.T) {
	c := startCluster(t, 3, calm)
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)
	rounds := 3
	if need.IsTestAll() {
		rounds = 6
	}
	for round := range rounds {
		victim := c.Nodes[round%3]
		if round%2 == 0 {
			victim = c.Leader()
		}
		c.KillAgent(victim)
		what := fmt.Sprintf("round %d, agent of %s", round, victim.Name)
		c.RequireSameProcesses(what, before, c.settledOn(what, paths))
	}
}

// ofAnotherFormat builds a later version of the program, as it were, which takes over
// and whose agent then refuses the data dir.
func ofAnotherFormat(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	overlay, err := patch.Write(lab.Root(), dir, []patch.Patch{
		patch.In("internal/node/settings.go", "const Format = 1\n", "const Format = 2\n"),
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(dir, "selfware-node-later")
	if err := lab.Build(lab.Root(), bin, "-trimpath", "-overlay", overlay); err != nil {
		t.Fatal(err)
	}
	return bin
}

// TestUpgradeThatFails: the agent of the new binary does not start. The node goes back
// by itself, on a follower and on the leader, and no child notices, exclusive ones
// included.
func TestUpgradeThatFails(t *testing.T) {
	need.NotShort(t)
	t.Parallel()
	later := ofAnotherFormat(t)
	c := &cluster{lab.StartCluster(t, lab.Config{Nodes: 3, Profile: calm})}
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)
	for _, p := range []*lab.Node{c.Follower(), c.Leader()} {
		agent, began := c.AgentPID(p), time.Now()
		_, errOut, code := lab.Run(t, c.Bin, "upgrade", "--data", p.Dir, "--binary", later)
		t.Logf("%s went back within %v: %s", p.Name, time.Since(began).Round(time.Millisecond), errOut)
		for _, want := range []string{"cannot upgrade: the new agent exited: exit code 1", "it has format 1, this build knows 2", "the node was rolled back to the previous binary"} {
			if code != 1 || !strings.Contains(errOut, want) {
				t.Errorf("exit %d, and not %q", code, want)
			}
		}
		c.requireBinary(p, c.Bin)
		if c.AgentPID(p) == agent {
			t.Error("it is the same agent, so nothing was tried")
		}
		what := "the return of " + p.Name
		c.RequireSameProcesses(what, before, c.settledOn(what, paths))
	}
	c.requireNoRestarts()
}

// TestPausedAgent: an agent that stands still loses its exclusive children, which its
// keeper ends, to other nodes, and never do two of one run; when it goes on, all is
// in order again.
func TestPausedAgent(t *testing.T) {
	c := startCluster(t, 3, "lan")
	text, paths := keptTree()
	c.Apply(text)
	c.settledOn("first start", paths)
	victim := c.Follower()
	agent := c.AgentPID(victim)
	poll.StopProcess(t, agent)
	defer func() { _ = syscall.Kill(agent, syscall.SIGCONT) }()
	exclusive := func(path string) bool {
		var i int
		_, err := fmt.Sscanf(path, "kept/c%d", &i)
		return err == nil && i%4 == 0
	}
	moved := 0
	c.Wait("exclusive children elsewhere", func(s apitype.Status) string {
		seen := make(map[string]int)
		for _, l := range c.Processes() {
			if exclusive(l.Path) {
				seen[l.Path]++
			}
		}
		moved = 0
		for path, child := range lab.Workers(s) {
			switch {
			case !exclusive(path):
			case seen[path] > 1:
				t.Errorf("%s runs twice", path)
			case child.Status != "running" || child.Node == victim.Name || seen[path] != 1:
				return fmt.Sprintf("%s is %s on %s", path, child.Status, child.Node)
			default:
				moved++
			}
		}
		return ""
	})
	if moved == 0 {
		t.Error("there was no exclusive child")
	}
	_ = syscall.Kill(agent, syscall.SIGCONT) // its keeper may have replaced it
	c.settledOn("the agent goes on", paths)
}

// TestHungAgentIsReplaced: with the default profile, the next agent is there before the node counts as lost, and before its
// lease expires.
func TestHungAgentIsReplaced(t *testing.T) {
	need.TestAll(t)
	c := startCluster(t, 3, "patient")
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)
	for _, victim := range []*lab.Node{c.Follower(), c.Leader()} {
		hung := c.AgentPID(victim)
		poll.StopProcess(t, hung)
		poll.Until(t, "P5: another agent on "+victim.Name, func() bool { return c.AgentPID(victim) != hung })
		what := "the replacement of the agent of " + victim.Name
		c.RequireSameProcesses(what, before, c.settledOn(what, paths))
	}
	c.requireNoRestarts()
}

// escapingTree has exclusive children whose programs the kernel does not end with their keeper:
// one behind a shell, one of another user, and a daemon with a session of its own.
const escapingTree = `name: kept
children:
  - {id: wrapped, exclusive: true, env: MARK, run: [sh, -c, 'sleep 100000 & wait']}
  - {id: nobody, exclusive: true, env: MARK, run: [setpriv, --reuid=65534, --regid=65534, --clear-groups, sleep, "100000"]}
  - {id: daemon, exclusive: true, env: MARK, run: [sh, -c, '(setsid sleep 100000 &); exec sleep 100000']}
`

// TestExclusiveChildrenEndWithTheirKeeper: keepers are killed, and no process of an exclusive child
// is left when the next run of that child begins on another node.
func TestExclusiveChildrenEndWithTheirKeeper(t *testing.T) {
	need.Root(t)
	need.Program(t, "setpriv", "setsid")
	c := startCluster(t, 3, "lan")
	c.Apply(escapingTree)
	paths := []string{"kept/wrapped", "kept/nobody", "kept/daemon"}
	for range 3 {
		s := c.Wait("all nodes and children", func(s apitype.Status) string {
			for _, path := range paths {
				if lab.Workers(s)[path].Status != "running" {
					return path + " does not run"
				}
			}
			return lab.MissingVoters(s, 3)
		})
		home := lab.Workers(s)["kept/wrapped"].Node
		victim := c.Node(home)
		c.Kill(victim)
		c.Wait("the children run elsewhere", func(s apitype.Status) string {
			epochs := make(map[string]string)
			for _, l := range c.Processes() {
				if other := epochs[l.Path]; other != "" && other != l.Epoch {
					t.Errorf("runs %s and %s of %s exist at the same time", other, l.Epoch, l.Path)
				}
				epochs[l.Path] = l.Epoch
			}
			for _, path := range paths {
				if child := lab.Workers(s)[path]; child.Status != "running" || child.Node == home || epochs[path] == "" {
					return fmt.Sprintf("%s is %s on %s", path, child.Status, child.Node)
				}
			}
			return ""
		})
		c.Start(victim)
		c.Settled()
	}
}
