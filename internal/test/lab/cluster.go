package lab

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// Config describes the cluster that a test needs.
type Config struct {
	// Bin is the selfware-node binary. The default is Binary.
	Bin string
	// Nodes is the number of nodes. They are named n1, n2 and so on.
	Nodes int
	// Profile is the timing profile. The default is "lan".
	Profile string
	// Env has additional environment variables for each node, by its name.
	Env map[string][]string
	// Logs is a folder in which the nodes' logs are kept. If it is empty, a failed test prints them.
	Logs string
	// Block is only for a test that needs particular addresses. By default a free block is reserved.
	Block loopback.Block
}

// Cluster is a set of real nodes that stop when the test ends.
type Cluster struct {
	T     *testing.T
	Bin   string
	Nodes []*Node
	// Block has the cluster's addresses. Node ni has host number i; a test may use the others.
	Block loopback.Block

	profile    string
	dir        string // contains the data dirs
	mark       string // the environment variable, with its value, that marks this cluster's children
	logDir     string
	keepsLogs  bool
	wasKilled  bool // Kill was called for some node
	starvation starvationMeter
}

// NewCluster gives the nodes their names, data dirs and addresses, but does not prepare or start them.
// It skips the test under -short.
func NewCluster(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	need.NotShort(t)
	if cfg.Bin == "" {
		cfg.Bin = Binary(t)
	}
	if cfg.Block == (loopback.Block{}) {
		cfg.Block = loopback.Reserve(t)
	}
	dir := t.TempDir()
	t.Cleanup(func() { MakeFoldersWritable(dir) })
	c := &Cluster{
		T: t, Bin: cfg.Bin, Block: cfg.Block, profile: cmp.Or(cfg.Profile, "lan"), dir: dir,
		mark:   fmt.Sprintf("E2E_MARK=%s%d", cfg.Block.Prefix(), time.Now().UnixNano()),
		logDir: cmp.Or(cfg.Logs, dir), keepsLogs: cfg.Logs != "",
	}
	c.starvation.start(t)
	t.Cleanup(c.shutDown)
	for host := 1; host <= cfg.Nodes; host++ {
		n := c.NewNode(fmt.Sprint("n", host), host)
		n.Env = cfg.Env[n.Name]
		c.Nodes = append(c.Nodes, n)
	}
	return c
}

// StartCluster is NewCluster followed by Form for all nodes.
func StartCluster(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	c := NewCluster(t, cfg)
	c.Form(len(c.Nodes))
	return c
}

// Form starts the first count nodes as a new cluster. It returns when the cluster has its voters and
// its keys, and has settled.
func (c *Cluster) Form(count int) {
	c.T.Helper()
	c.Init()
	c.Start(c.Nodes[0])
	c.Settled()
	for _, n := range c.Nodes[1:count] {
		c.Join(n)
		c.Start(n)
	}
	voters := count - (count+1)%2 // a cluster keeps the number of voters odd
	c.Wait("the voters of the new cluster", func(s apitype.Status) string {
		if names := Voters(s); len(names) != voters {
			return fmt.Sprintf("want %d, have %q", voters, names)
		}
		return ""
	})
	c.waitForKeys()
	c.Settled()
}

// waitForKeys waits until a new cluster has made its keys.
func (c *Cluster) waitForKeys() {
	c.T.Helper()
	first := c.Nodes[0]
	poll.Wait(c.T, "the keys of the new cluster", func() string {
		_, stderr, code := Run(c.T, c.Bin, "access", "ca", "--data", first.Dir)
		if code != 0 {
			return fmt.Sprintf("exit code %d: %s", code, stderr)
		}
		return ""
	})
}

// NewNode returns a node with a host number in the cluster's block. The caller adds it to Nodes.
func (c *Cluster) NewNode(name string, host int) *Node {
	return &Node{Name: name, Dir: filepath.Join(c.dir, name), IP: c.Block.IP(host)}
}

// Init prepares the data dir of the first node for a new cluster.
func (c *Cluster) Init() {
	c.T.Helper()
	n := c.Nodes[0]
	c.CLI("init", "--data", n.Dir, "--name", n.Name, "--bind", n.IP, "--profile", c.profile, "--no-run")
}

// Join prepares the data dir of a node that joins through the first node.
func (c *Cluster) Join(n *Node) {
	c.T.Helper()
	first := c.Nodes[0]
	token := strings.TrimSpace(c.CLI("token", "--data", first.Dir))
	c.CLI("join", first.IP, "--token", token, "--data", n.Dir, "--name", n.Name, "--bind", n.IP, "--profile", c.profile, "--no-run")
}

// RunningNodes returns the nodes that were started and have not been stopped.
func (c *Cluster) RunningNodes() []*Node {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Node) bool { return !n.IsRunning() })
}

// CLI runs a command of the cluster's binary and returns its output. The test fails if the command does.
func (c *Cluster) CLI(args ...string) string {
	c.T.Helper()
	return c.CLIWithInput("", nil, args...)
}

// missedDeadline matches the errors of commands that a starved machine causes: a leader that was too late
// with its heartbeats, or a new agent that was too late for an upgrade.
var missedDeadline = regexp.MustCompile(`no leader|the leader \S+ did not answer|did not (run|start) within`)

// CLIWithInput is CLI with standard input and additional environment variables.
func (c *Cluster) CLIWithInput(stdin string, env []string, args ...string) string {
	c.T.Helper()
	stdout, stderr, code := RunWithInput(c.T, stdin, env, c.Bin, args...)
	if code == 0 {
		return stdout
	}
	message := fmt.Sprintf("selfware-node %s: exit %d\n%s%s", strings.Join(args, " "), code, stdout, stderr)
	if missedDeadline.MatchString(stderr) {
		c.SkipIfStarved(message)
	}
	c.T.Fatal(message)
	return ""
}

// Apply applies the text of a tree file, and waits until the tree runs.
func (c *Cluster) Apply(text string) {
	c.T.Helper()
	c.Submit(text, "--wait", "--timeout", poll.Deadline.String())
}

// Submit runs the command apply with these flags on the text of a tree file. Without --wait, it returns
// before the tree runs.
func (c *Cluster) Submit(text string, flags ...string) {
	c.T.Helper()
	file := filepath.Join(c.T.TempDir(), "tree.yaml")
	if err := os.WriteFile(file, []byte(c.ExpandMark(text)), 0o644); err != nil {
		c.T.Fatal(err)
	}
	c.CLI(append([]string{"apply", file, "--data", c.RunningNodes()[0].Dir}, flags...)...)
}

// StopAll stops all nodes together, and waits until they have exited.
func (c *Cluster) StopAll() {
	// Signal all nodes first. Stopped one by one, they would move their children to each other.
	running := c.RunningNodes()
	for _, n := range running {
		_ = n.cmd.Process.Signal(syscall.SIGTERM) // it may have exited by itself
	}
	for _, n := range running {
		c.waitForStop(n)
	}
}

// shutDown stops all nodes, and checks that they have left no process behind.
func (c *Cluster) shutDown() {
	c.StopAll()
	c.killOrphans()
	if c.T.Failed() {
		c.T.Log(c.starvation.describe())
		c.printLogs()
	}
}

func (c *Cluster) printLogs() {
	if c.keepsLogs {
		c.T.Logf("the logs of the nodes are in %s", c.logDir)
		return
	}
	for _, n := range c.Nodes {
		data, _ := os.ReadFile(c.LogFile(n)) // a node that never started has no log
		c.T.Logf("--- log of %s\n%s", n.Name, data[max(0, len(data)-12<<10):])
	}
}
