package e2e

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/patch"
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

// settledOn waits until all nodes are alive and vote and the children run, and says
// which processes they are.
func (c *cluster) settledOn(what string, paths []string) []string {
	c.T.Helper()
	c.Until(30*time.Second, what, func(s api.Status) string {
		return cmp.Or(c.AllVote(s, len(c.Nodes)), c.EveryChildRuns(s, paths))
	})
	return c.Processes()
}

// TestAgentsKilledUnderTheirChildren: kill -9 of agents, the leader's every other
// time, disturbs no child, exclusive ones included.
func TestAgentsKilledUnderTheirChildren(t *testing.T) {
	c := startCluster(t, 27, 3, calm)
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)
	for round := range 6 {
		s, err := c.Status()
		if err != nil {
			t.Fatal(err)
		}
		victim := c.Nodes[round%3]
		if round%2 == 0 {
			victim = c.Leader(s)
		}
		old := c.AgentOf(victim)
		kill9(t, old)
		c.Until(20*time.Second, "another agent", func(api.Status) string {
			if c.AgentOf(victim) == old {
				return "it is the same"
			}
			if err := lab.Get(victim.API()+"/v1/status", new(api.Status)); err != nil { // the others may not have noticed
				return err.Error()
			}
			return ""
		})
		after := c.settledOn(fmt.Sprintf("round %d", round), paths)
		if !slices.Equal(before, after) {
			t.Fatalf("round %d, agent of %s: the children were\n%s\nand are\n%s", round, victim.Name, strings.Join(before, "\n"), strings.Join(after, "\n"))
		}
		before = c.afterSessions(after, paths)
	}
}

// afterSessions restarts a child on each node, and returns the processes then. So every agent has had a session
// to renew its lease in, which would not outlast several elections in a row.
func (c *cluster) afterSessions(processes, paths []string) []string {
	for _, p := range c.Nodes {
		i := slices.IndexFunc(processes, func(line string) bool { return strings.Contains(line, " on "+p.Name+":") })
		c.CLI("restart", strings.Fields(processes[i])[0], "--data", p.Dir)
	}
	return c.settledOn("a restart on each node", paths)
}

// TestUpgradeOfAllNodes: another binary takes over on node after node, the leader
// last, and no child is restarted, moved or signalled.
func TestUpgradeOfAllNodes(t *testing.T) {
	c := startCluster(t, 28, 3, calm)
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)
	s, err := c.Status()
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(c.Bin)
	if err != nil {
		t.Fatal(err)
	}
	order := slices.Clone(c.Nodes)
	last := c.Leader(s)
	slices.SortFunc(order, func(a, b *lab.Node) int { return cmp.Compare(b2i(a == last), b2i(b == last)) })
	for _, p := range order {
		next := filepath.Join(t.TempDir(), "selfware-node-next")
		if err := os.WriteFile(next, program, 0o755); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		c.CLI("upgrade", "--data", p.Dir, "--binary", next)
		t.Logf("%s was upgraded within %v", p.Name, time.Since(began).Round(time.Millisecond))
		if exe, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", p.PID())); err != nil || exe != next {
			t.Errorf("the keeper of %s runs %s, %v", p.Name, exe, err)
		}
		after := c.settledOn("upgrade of "+p.Name, paths)
		if !slices.Equal(before, after) {
			t.Fatalf("the children were\n%s\nand are\n%s", strings.Join(before, "\n"), strings.Join(after, "\n"))
		}
	}
	s, err = c.Status()
	if err != nil {
		t.Fatal(err)
	}
	for path, child := range workers(s) {
		if child.Restarts != 0 || child.Moves != 0 {
			t.Errorf("%s: %d restarts, %d moves", path, child.Restarts, child.Moves)
		}
	}
	_, errOut, code := lab.Run(t, c.Bin, "upgrade", "--data", order[0].Dir, "--binary", "/bin/true")
	if code != 1 || !strings.Contains(errOut, "cannot upgrade") {
		t.Errorf("a binary that is none: exit %d, %s", code, errOut)
	}
	if after := c.settledOn("after a refusal", paths); !slices.Equal(before, after) {
		t.Errorf("a refused upgrade has changed something")
	}
}

// ofAnotherFormat builds a later version of the program, as it were, which takes over
// and whose agent then refuses the data dir.
func ofAnotherFormat(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	overlay, err := patch.Write(lab.Root(), dir, []patch.Patch{
		patch.In("node/settings.go", "const Format = 1\n", "const Format = 2\n"),
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(dir, "selfware-node-later")
	if err := lab.Build(lab.Root(), bin, "-overlay", overlay); err != nil {
		t.Fatal(err)
	}
	return bin
}

// TestUpgradeThatFails: the agent of the new binary does not start. The node goes back
// by itself, on a follower and on the leader, and no child notices, exclusive ones
// included.
func TestUpgradeThatFails(t *testing.T) {
	c := startCluster(t, 37, 3, calm)
	later := ofAnotherFormat(t)
	text, paths := keptTree()
	c.Apply(text)
	before := c.settledOn("first start", paths)
	s, err := c.Status()
	if err != nil {
		t.Fatal(err)
	}
	leader := c.Leader(s)
	follower := c.Nodes[0]
	if follower == leader {
		follower = c.Nodes[1]
	}
	for _, p := range []*lab.Node{follower, leader} {
		agent, began := c.AgentOf(p), time.Now()
		_, errOut, code := lab.Run(t, c.Bin, "upgrade", "--data", p.Dir, "--binary", later)
		t.Logf("%s went back within %v: %s", p.Name, time.Since(began).Round(time.Millisecond), errOut)
		for _, want := range []string{"cannot upgrade: the new agent does not stay: exit code 1", "it has format 1, this build knows 2", "the node runs the former binary again"} {
			if code != 1 || !strings.Contains(errOut, want) {
				t.Errorf("exit %d, and not %q", code, want)
			}
		}
		if exe, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", p.PID())); err != nil || exe != c.Bin {
			t.Errorf("the keeper of %s runs %s, %v", p.Name, exe, err)
		}
		if c.AgentOf(p) == agent {
			t.Error("it is the same agent, so nothing was tried")
		}
		after := c.settledOn("the return of "+p.Name, paths)
		if !slices.Equal(before, after) {
			t.Fatalf("the children were\n%s\nand are\n%s", strings.Join(before, "\n"), strings.Join(after, "\n"))
		}
	}
	if s, err = c.Status(); err != nil {
		t.Fatal(err)
	}
	for path, child := range workers(s) {
		if child.Restarts != 0 || child.Moves != 0 {
			t.Errorf("%s: %d restarts, %d moves", path, child.Restarts, child.Moves)
		}
	}
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

// TestPausedAgent: an agent that stands still loses its exclusive children, which its
// keeper ends, to other nodes, and never do two of one run; when it goes on, all is
// in order again.
func TestPausedAgent(t *testing.T) {
	c := startCluster(t, 29, 3, "fast")
	text, paths := keptTree()
	c.Apply(text)
	c.settledOn("first start", paths)
	s, err := c.Status()
	if err != nil {
		t.Fatal(err)
	}
	victim := c.Nodes[0]
	if victim == c.Leader(s) {
		victim = c.Nodes[1]
	}
	agent := c.AgentOf(victim)
	if err := syscall.Kill(agent, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Kill(agent, syscall.SIGCONT) }()
	exclusive := func(path string) bool {
		var i int
		_, err := fmt.Sscanf(path, "kept/c%d", &i)
		return err == nil && i%4 == 0
	}
	moved := 0
	c.Until(20*time.Second, "exclusive children elsewhere", func(s api.Status) string {
		seen := make(map[string]int)
		for _, l := range c.Lives() {
			if exclusive(l.Path) {
				seen[l.Path]++
			}
		}
		moved = 0
		for path, child := range workers(s) {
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
	if err := syscall.Kill(agent, syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	c.settledOn("the agent goes on", paths)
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
	c := startCluster(t, 40, 3, "fast")
	c.Apply(escapingTree)
	paths := []string{"kept/wrapped", "kept/nobody", "kept/daemon"}
	for range 3 {
		s := c.Until(30*time.Second, "all nodes and children", func(s api.Status) string {
			for _, path := range paths {
				if workers(s)[path].Status != "running" {
					return path + " does not run"
				}
			}
			return c.AllVote(s, 3)
		})
		home := workers(s)["kept/wrapped"].Node
		victim := c.Nodes[slices.IndexFunc(c.Nodes, func(p *lab.Node) bool { return p.Name == home })]
		c.Kill9(victim)
		c.Until(30*time.Second, "the children run elsewhere", func(s api.Status) string {
			epochs := make(map[string]string)
			for _, l := range c.Lives() {
				if other := epochs[l.Path]; other != "" && other != l.Epoch {
					t.Errorf("runs %s and %s of %s exist at the same time", other, l.Epoch, l.Path)
				}
				epochs[l.Path] = l.Epoch
			}
			for _, path := range paths {
				if child := workers(s)[path]; child.Status != "running" || child.Node == home || epochs[path] == "" {
					return fmt.Sprintf("%s is %s on %s", path, child.Status, child.Node)
				}
			}
			return ""
		})
		c.Start(victim)
	}
}
