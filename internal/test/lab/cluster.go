package lab

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api"
)

// Config says what cluster a test needs.
type Config struct {
	// Bin is the selfware-node binary.
	Bin string
	// Block chooses the addresses, 127.0.Block.1 and so on: clusters that may run at
	// the same time have blocks of their own.
	Block, Nodes int
	Profile      string
	// Env is what the environment of a node has besides the test's, by the name of the node.
	Env map[string][]string
	// Logs is a folder for the logs of the nodes, which stay there; empty: they are
	// printed if the test fails.
	Logs string
}

// Cluster is real nodes on loopback addresses of their own.
type Cluster struct {
	T     *testing.T
	Bin   string
	Nodes []*Node

	mark string // environment mark of this cluster's children
	logs string
	kept bool // the logs stay
}

// NewCluster gives the nodes names, data dirs and addresses, and starts none. Those that
// are started end with the test.
func NewCluster(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	base := t.TempDir()
	c := &Cluster{
		T: t, Bin: cfg.Bin, mark: fmt.Sprintf("E2E_MARK=%d-%d-%d", os.Getpid(), cfg.Block, time.Now().UnixNano()),
		logs: cmp.Or(cfg.Logs, base), kept: cfg.Logs != "",
	}
	t.Cleanup(c.end)
	for i := range cfg.Nodes {
		name := fmt.Sprintf("n%d", i+1)
		c.Nodes = append(c.Nodes, &Node{Name: name, Dir: filepath.Join(base, name), IP: fmt.Sprintf("127.0.%d.%d", cfg.Block, i+1), Env: cfg.Env[name]})
	}
	return c
}

// StartCluster starts the nodes and waits until all are alive and vote.
func StartCluster(t *testing.T, cfg Config) *Cluster {
	t.Helper()
	c := NewCluster(t, cfg)
	first := c.Nodes[0]
	c.CLI("init", "--data", first.Dir, "--name", first.Name, "--bind", first.IP, "--profile", cfg.Profile, "--no-run")
	c.Start(first)
	for _, p := range c.Nodes[1:] {
		c.Join(p, cfg.Profile)
		c.Start(p)
	}
	c.Until(30*time.Second, "all nodes alive and voting", func(s api.Status) string { return c.AllVote(s, cfg.Nodes) })
	return c
}

// Join prepares the data dir of a node that is to join by the first one.
func (c *Cluster) Join(p *Node, profile string) {
	c.T.Helper()
	first := c.Nodes[0]
	token := strings.TrimSpace(c.CLI("token", "--data", first.Dir))
	c.CLI("join", first.IP, "--token", token, "--data", p.Dir, "--name", p.Name, "--bind", p.IP, "--profile", profile, "--no-run")
}

// AllVote says what keeps n nodes from being alive and voting, with a leader.
func (c *Cluster) AllVote(s api.Status, n int) string {
	alive, voters := 0, 0
	for _, node := range s.Nodes {
		if node.Status == "alive" {
			alive++
		}
		if node.Voter {
			voters++
		}
	}
	if alive != n || voters != n || s.Cluster.Leader == "" {
		return fmt.Sprintf("%d alive, %d voters, leader %q", alive, voters, s.Cluster.Leader)
	}
	return ""
}

// CLI runs the binary and fails the test if it fails.
func (c *Cluster) CLI(args ...string) string {
	c.T.Helper()
	out, errOut, code := Run(c.T, c.Bin, args...)
	if code != 0 {
		c.T.Fatalf("selfware-node %s: exit %d\n%s%s", strings.Join(args, " "), code, out, errOut)
	}
	return out
}

// end ends all nodes and looks for what they left.
func (c *Cluster) end() {
	for _, p := range c.Nodes {
		if p.Runs() {
			c.Stop(p)
		}
	}
	if c.T.Failed() {
		c.showLogs()
	}
	c.killOrphans()
}

func (c *Cluster) showLogs() {
	if c.kept {
		c.T.Logf("the logs of the nodes are in %s", c.logs)
		return
	}
	for _, p := range c.Nodes {
		data, _ := os.ReadFile(c.LogFile(p))
		if len(data) > 12<<10 {
			data = data[len(data)-12<<10:]
		}
		c.T.Logf("--- log of %s\n%s", p.Name, data)
	}
}

// Status asks any node that runs.
func (c *Cluster) Status() (api.Status, error) {
	var last error
	for _, p := range c.Nodes {
		if !p.Runs() {
			continue
		}
		var s api.Status
		if last = Get(p.API()+"/v1/status", &s); last == nil {
			return s, nil
		}
	}
	return api.Status{}, last
}

var httpClient = &http.Client{Timeout: 15 * time.Second}

// Get decodes the answer of an API.
func Get(url string, into any) error {
	resp, err := httpClient.Get(url)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, resp.Status)
	}
	return json.NewDecoder(resp.Body).Decode(into)
}

// Until polls the status until check finds nothing missing.
func (c *Cluster) Until(limit time.Duration, what string, check func(api.Status) string) api.Status {
	c.T.Helper()
	deadline := time.Now().Add(limit)
	missing := "no answer"
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for time.Now().Before(deadline) {
		s, err := c.Status()
		if err != nil {
			missing = err.Error()
		} else if missing = check(s); missing == "" {
			return s
		}
		<-tick.C
	}
	c.T.Fatalf("%s: not within %v: %s", what, limit, missing)
	return api.Status{}
}

// Leader is the node that leads.
func (c *Cluster) Leader(s api.Status) *Node {
	c.T.Helper()
	for _, p := range c.Nodes {
		if p.Name == s.Cluster.Leader {
			return p
		}
	}
	c.T.Fatalf("unknown leader %q", s.Cluster.Leader)
	return nil
}
