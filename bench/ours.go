package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/node"
)

// size is the number of nodes in each cluster.
const size = 3

// ready limits the wait for a complete cluster.
const ready = 60 * time.Second

// machine is one of our nodes.
type machine struct {
	name, dir, ip string
	proc          *proc // its keeper, which forks everything else
	client        *client.Client
}

// agent returns the pid of the node's agent.
func (m *machine) agent() (int, error) { return m.pid("agent") }

// pid returns the pid of a process of the node: keeper, watcher or agent.
func (m *machine) pid(which string) (int, error) {
	text, err := os.ReadFile(filepath.Join(m.dir, "run", which+".pid"))
	if err != nil {
		return 0, fmt.Errorf("cannot find the %s of node %s: %w", which, m.name, err)
	}
	return strconv.Atoi(strings.TrimSpace(string(text)))
}

// memory returns that of a node, all its processes together, in KiB.
func (m *machine) memory() (sum float64, err error) {
	for _, process := range []string{"keeper", "watcher", "agent"} {
		pid, err := m.pid(process)
		if err != nil {
			return 0, err
		}
		kib, err := memory(pid)
		if err != nil {
			return 0, err
		}
		sum += kib
	}
	return sum, nil
}

// ours is a cluster of real node processes.
type ours struct {
	self, dir string
	block     int // of its addresses
	profile   gossip.Profile
	plain     bool // without TLS
	nodes     []*machine
}

// grow starts nodes until there are n, and waits for them.
func (c *ours) grow(ctx context.Context, n int) error {
	for len(c.nodes) < n {
		if err := c.add(); err != nil {
			return err
		}
	}
	_, err := c.whole(ctx)
	return err
}

// add prepares a data dir and starts a node on it.
func (c *ours) add() (err error) {
	name := fmt.Sprintf("n%d", len(c.nodes)+1)
	m := &machine{name: name, dir: filepath.Join(c.dir, name), ip: addrOf(c.block, len(c.nodes))}
	opt, token := node.Options{Name: name, Bind: m.ip, Profile: string(c.profile)}, ""
	if len(c.nodes) == 0 {
		_, err = node.Init(m.dir, opt)
	} else if token, err = node.Token(c.nodes[0].dir); err == nil {
		_, err = node.Join(m.dir, c.nodes[0].ip, token, opt)
	}
	if err == nil && c.plain {
		err = node.WithoutTLS(m.dir)
	}
	if err != nil {
		return err
	}
	if m.client, err = client.New(client.Config{API: fmt.Sprintf("%s:%d", m.ip, node.APIPort), By: "bench"}); err != nil {
		return err
	}
	c.nodes = append(c.nodes, m)
	return c.start(m)
}

func (c *ours) start(m *machine) error {
	var err error
	m.proc, err = start(m.dir+".log", c.self, "run", "--data", m.dir)
	return err
}

func (c *ours) stop() {
	for _, m := range c.nodes {
		if m.proc != nil {
			m.proc.kill()
		}
		m.client.Close()
	}
}

// whole waits until all nodes are alive, enough of them vote, and some node leads.
func (c *ours) whole(ctx context.Context) (api.Status, error) {
	return c.until(ctx, "all nodes are alive and vote", func(s api.Status) bool {
		alive, voters := 0, 0
		for _, n := range s.Nodes {
			if n.Status == "alive" {
				alive++
			}
			if n.Voter {
				voters++
			}
		}
		return alive == len(c.nodes) && voters == decide.VotersOf(alive) && s.Cluster.Leader != ""
	})
}

// until polls any node that answers until check is true.
func (c *ours) until(ctx context.Context, what string, check func(api.Status) bool) (api.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, ready)
	defer cancel()
	last := "no node answers"
	for {
		for _, m := range c.nodes {
			if m.proc.ended() {
				return api.Status{}, fmt.Errorf("cannot go on: node %s has ended: %s", m.name, tail(m.dir+".log"))
			}
			one, end := context.WithTimeout(ctx, time.Second)
			s, err := m.client.Status(one)
			end()
			switch {
			case err == nil && check(s):
				return s, nil
			case err == nil:
				last = brief(s)
			case ctx.Err() == nil:
				last = err.Error()
			}
		}
		if err := pause(ctx, 20*time.Millisecond); err != nil {
			return api.Status{}, fmt.Errorf("cannot go on: %w; not so within %v: %s; %s", err, ready, what, last)
		}
	}
}

// brief describes the state of a cluster in one line.
func brief(s api.Status) string {
	text := fmt.Sprintf("leader %q", s.Cluster.Leader)
	for _, n := range s.Nodes {
		text += fmt.Sprintf(", %s %s", n.Name, n.Status)
	}
	for _, t := range s.Trees {
		text += fmt.Sprintf(", tree %s %s", t.Name, t.Status)
	}
	return text
}

// tail returns the end of a log, for messages.
func tail(path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	return strings.Join(lines[max(0, len(lines)-5):], "; ")
}

// machineOf returns a node by name.
func (c *ours) machineOf(name string) *machine {
	i := slices.IndexFunc(c.nodes, func(m *machine) bool { return m.name == name })
	return c.nodes[max(0, i)]
}

// roles returns the leader and a follower.
func (c *ours) roles(s api.Status) (leader, follower *machine) {
	leader = c.machineOf(s.Cluster.Leader)
	for _, m := range c.nodes {
		if m != leader {
			return leader, m
		}
	}
	return leader, nil
}

// tree returns a tree file with n equal children that restart at once and for ever. on is the
// preferred node; if it is empty, the children are spread.
func tree(name string, argv []string, n int, on string) (text string, paths []string) {
	var b strings.Builder
	fmt.Fprintf(&b, "name: %s\nrestart_policy: {max_restarts: 10000, max_seconds: 1, backoff: {fixed: 0s}}\nchildren:\n", name)
	for i := range n {
		path := fmt.Sprintf("%s/c%d", name, i)
		paths = append(paths, path)
		fmt.Fprintf(&b, "  - {id: c%d, min_uptime: 0s, run: [", i)
		for _, word := range argv {
			fmt.Fprintf(&b, "%q, ", word)
		}
		fmt.Fprintf(&b, "%q]", path)
		if on != "" {
			fmt.Fprintf(&b, ", nodes: [%s]", on)
		}
		b.WriteString("}\n")
	}
	return b.String(), paths
}

// forget deletes a tree and waits until it is gone.
func (c *ours) forget(ctx context.Context, name string) error {
	s, err := c.whole(ctx)
	if err != nil {
		return err
	}
	has := func(s api.Status) bool {
		return slices.ContainsFunc(s.Trees, func(t api.TreeStatus) bool { return t.Name == name })
	}
	if !has(s) {
		return nil
	}
	if _, err := c.machineOf(s.Cluster.Leader).client.Delete(ctx, name); err != nil {
		return err
	}
	_, err = c.until(ctx, "tree "+name+" is gone", func(s api.Status) bool { return !has(s) })
	return err
}

// running waits until every child of a tree runs, and returns the children by node.
func (c *ours) running(ctx context.Context, name string) (where map[string][]string, err error) {
	_, err = c.until(ctx, "tree "+name+" runs", func(s api.Status) bool {
		where = make(map[string][]string)
		for _, t := range s.Trees {
			for _, child := range t.Children {
				if t.Name != name || child.Supervisor {
					continue
				}
				if child.Status != "running" {
					return false
				}
				where[child.Node] = append(where[child.Node], child.Path)
			}
		}
		return len(where) > 0
	})
	return where, err
}
