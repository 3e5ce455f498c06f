package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/gossip"
)

const (
	serviceTree = "service"
	servicePath = serviceTree + "/server"
	// servicePort is published. Nodes on one machine share the address of a port, so only there can a client
	// choose its relay.
	servicePort = 7410
)

// service is a cluster with the program of server.go as a child.
type service struct {
	*ours
	heard string // serverConfig.Heard
}

// withService measures a new cluster, whose first node runs the server.
func (l *lab) withService(ctx context.Context, profile gossip.Profile, exclusive bool, measure func(*service) error) error {
	return l.withPair(profile, func(_, c *ours) error {
		if err := c.grow(ctx, size); err != nil {
			return err
		}
		s := &service{ours: c, heard: filepath.Join(c.dir, "heard")}
		arg, _ := json.Marshal(serverConfig{Listen: "127.0.0.1:$(PORT)", Heard: s.heard})
		text := fmt.Sprintf("name: %s\nchildren:\n  - {id: server, exclusive: %t, min_uptime: 0s, run: [%q, %s, %s, %q], ports: {main: {at: '%s:%d', publish: %d}}}\n",
			serviceTree, exclusive, l.self, hidden, roleServer, arg, s.spareIP(), servicePort-1, servicePort)
		if err := c.settle(ctx, serviceTree, text); err != nil {
			return err
		}
		if err := s.moveTo(ctx, c.nodes[0]); err != nil {
			return err
		}
		for _, m := range c.nodes {
			if _, err := answers(ctx, m.published()); err != nil {
				return err
			}
		}
		return measure(s)
	})
}

// spareIP is an address in the cluster's block that no node has.
func (s *service) spareIP() string { return addrOf(s.block, size) }

// moveTo returns when the server runs on a node.
func (s *service) moveTo(ctx context.Context, m *machine) error {
	ctx, cancel := context.WithTimeout(ctx, ready)
	defer cancel()
	for asked := false; ; asked = true {
		where, err := s.running(ctx, serviceTree)
		if err != nil || len(where[m.name]) > 0 {
			return err
		}
		if !asked {
			if _, err := m.client.Verb(ctx, "move", servicePath, m.name); err != nil {
				return err
			}
		}
		_ = pause(ctx, 100*time.Millisecond) // asking during the move would slow it down
	}
}

// answers waits until the server is reached at an address.
func answers(ctx context.Context, addr string) (stamp, error) {
	for deadline := now() + clientTime; ; {
		if v := visitAt(addr); v.err == nil || now() > deadline || pause(ctx, 20*time.Millisecond) != nil {
			return v.by, v.err
		}
	}
}

func (m *machine) published() string { return fmt.Sprint(m.ip, ":", servicePort) }

// relay returns the pid of the node's relay.
func (m *machine) relay() (int, error) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		if text, _ := os.ReadFile(file); strings.Contains(string(text), "\x00relay\x00"+m.dir+"/") {
			return strconv.Atoi(strings.Split(file, "/")[2])
		}
	}
	return 0, fmt.Errorf("cannot find the relay of node %s", m.name)
}

// reportNone reports counts of what must not happen.
func (l *lab) reportNone(row, what string, counts ...float64) {
	l.report(Result{Row: row, What: what, Ours: summarize(counts), goal: goal{none: true}})
}
