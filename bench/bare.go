package bench

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/selfware/selfware/gossip"
)

// bareCluster is a cluster of bare nodes, with a client.
type bareCluster struct {
	self    string
	dir     string
	profile gossip.Profile
	ourLog  bool
	hosts   []string
	nodes   []*proc
	client  *bareClient
}

func startBare(ctx context.Context, self, dir string, block int, profile gossip.Profile) (*bareCluster, error) {
	c := &bareCluster{self: self, dir: dir, profile: profile}
	return c, c.form(ctx, block)
}

// form starts all nodes, and waits for them.
func (c *bareCluster) form(ctx context.Context, block int) error {
	for i := range size {
		c.hosts = append(c.hosts, addrOf(block, i))
	}
	c.client = newBareClient(c.hosts)
	c.nodes = make([]*proc, size)
	for i := range size {
		if err := c.start(i); err != nil {
			return err
		}
	}
	_, err := c.whole(ctx)
	return err
}

func (c *bareCluster) start(i int) error {
	dir := filepath.Join(c.dir, fmt.Sprint("bare", i))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	var err error
	c.nodes[i], err = startPart(c.self, roleBareNode, bareConfig{Dir: dir, Hosts: c.hosts, Self: i, Profile: c.profile, OurLog: c.ourLog})
	return err
}

func (c *bareCluster) stop() {
	for _, n := range c.nodes {
		if n != nil {
			n.kill()
		}
	}
	c.client.close()
}

// whole waits until all nodes see each other and one of them leads.
func (c *bareCluster) whole(ctx context.Context) (leader int, err error) {
	if err := c.client.untilAlive(ctx, -1, size); err != nil {
		return 0, err
	}
	return c.client.untilWrite(ctx, -1)
}

// bareSupervisor is the benchmark's connection to a bare supervisor process.
type bareSupervisor struct {
	*proc
	lines *bufio.Scanner
}

func startBareSupervisor(self string, cfg superConfig) (*bareSupervisor, error) {
	p, err := startPart(self, roleSupervisor, cfg)
	if err != nil {
		return nil, err
	}
	return &bareSupervisor{p, bufio.NewScanner(p.out)}, nil
}

// tell sends a command; answered waits until it has been carried out.
func (s *bareSupervisor) tell(format string, args ...any) error {
	_, err := fmt.Fprintf(s.in, format+"\n", args...)
	return err
}

func (s *bareSupervisor) answered() error {
	if !s.lines.Scan() || s.lines.Text() != "ok" {
		return fmt.Errorf("cannot go on: the bare supervisor ended")
	}
	return nil
}

// startAll starts n children and waits until all have started.
func (l *lab) startAll(ctx context.Context, s *bareSupervisor, prefix string, n int) (took time.Duration, names []string, err error) {
	for i := range n {
		names = append(names, fmt.Sprint(prefix, i))
	}
	w := l.childStarts.expect(names...)
	t0 := now()
	if err := s.tell("start %d", n); err != nil {
		return 0, nil, err
	}
	got, err := w.wait(ctx, ready)
	if err != nil {
		return 0, nil, err
	}
	return lastOf(got) - t0, names, s.answered()
}

func (s *bareSupervisor) stopAll() error {
	if err := s.tell("stop"); err != nil {
		return err
	}
	return s.answered()
}

// killAndWait kills the present process of each name and returns how long each took to come
// back.
func (l *lab) killAndWait(ctx context.Context, names ...string) ([]time.Duration, error) {
	w := l.childStarts.expect(names...)
	killed := make([]time.Duration, len(names))
	for i, name := range names {
		pid := l.childStarts.pid(name)
		killed[i] = now()
		if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
			return nil, fmt.Errorf("cannot kill %s (%d): %w", name, pid, err)
		}
	}
	got, err := w.wait(ctx, ready)
	if err != nil {
		return nil, err
	}
	back := make([]time.Duration, len(names))
	for i, name := range names {
		back[i] = got[name].at - killed[i]
	}
	return back, nil
}
