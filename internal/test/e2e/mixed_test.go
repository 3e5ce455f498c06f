package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/node"
)

// mixedTree has a process between two functions, in the order of rest_for_one.
const mixedTree = `
name: mixed
strategy: rest_for_one
restart_policy: {max_restarts: 5, max_seconds: 60, backoff: {fixed: 100ms}}
children:
  - {id: first, func: work, probe: {notify: true}}
  - {id: middle, run: sleep 1000, env: MARK}
  - {id: last, func: work, probe: {notify: true}, exclusive: true}
`

// TestMixedCluster: nodes of selfware-node and nodes within a Go program are one cluster.
// Processes run on the ones and functions on the others, one tree orders them, the
// program's end is a node loss like any other, and a function that does not return shows.
func TestMixedCluster(t *testing.T) {
	c := startCluster(t, 3, "lan")
	token := strings.TrimSpace(c.CLI("token", "--data", c.Nodes[0].Dir))
	free := make(chan struct{})
	functions := map[string]function.Func{
		"work": func(ctx context.Context, life function.Life) error {
			life.Ready()
			<-ctx.Done()
			return ctx.Err()
		},
		"deaf": func(context.Context, function.Life) error { <-free; return errors.New("free at last") },
	}
	programs := make(map[string]*node.Node)
	for i, name := range []string{"p1", "p2"} {
		n, err := node.Start(t.Context(), node.Embed{
			Dir:  filepath.Join(t.TempDir(), name),
			Name: name, Profile: "lan", Bind: c.Block.IP(11 + i),
			Join: c.Nodes[0].IP, Token: token, Functions: functions,
		})
		if err != nil {
			t.Fatal(err)
		}
		programs[name] = n
		t.Cleanup(func() { n.Close() })
	}
	c.Wait("all five vote", func(s apitype.Status) string { return lab.MissingVoters(s, 5) })
	c.Apply(mixedTree)
	before := c.mixed(nil)
	if l := c.Processes(); len(l) != 1 || l[0].Path != "mixed/middle" {
		t.Errorf("processes: %+v", l)
	}

	kill9(t, before["mixed/middle"].PID)
	after := c.mixed(func(now map[string]apitype.ChildStatus) string {
		if now["mixed/last"].Epoch == before["mixed/last"].Epoch {
			return "mixed/last has not restarted"
		}
		return ""
	})
	if after["mixed/first"].Epoch != before["mixed/first"].Epoch || after["mixed/last"].Epoch != after["mixed/middle"].Epoch {
		t.Errorf("one tree, another order: %+v, then %+v", before, after)
	}

	c.Apply("{name: deaf, children: [{id: one, func: deaf, grace: 300ms}]}")
	c.CLI("stop", "deaf/one", "--data", c.Nodes[0].Dir)
	stuck := func(args ...string) {
		t.Helper()
		c.untilPrinted("it is stuck: it was told to end", args...)
	}
	stuck("status")
	stuck("why", "deaf/one")
	close(free)
	c.Wait("deaf/one has returned", func(s apitype.Status) string {
		if st := s.Trees[0].Children[0]; st.Path != "deaf/one" || st.Status != "stopped" {
			return fmt.Sprintf("%+v", st)
		}
		return ""
	})
	gone := after["mixed/last"].Node
	if err := programs[gone].Close(); err != nil {
		t.Error(err)
	}
	c.mixed(func(now map[string]apitype.ChildStatus) string {
		if now["mixed/last"].Node == gone {
			return "mixed/last is still on " + gone
		}
		return ""
	})
}

// mixed waits until all of the tree runs where it can, and check finds nothing missing.
func (c *cluster) mixed(check func(map[string]apitype.ChildStatus) string) map[string]apitype.ChildStatus {
	c.T.Helper()
	var now map[string]apitype.ChildStatus
	c.Wait("all run where they can", func(s apitype.Status) string {
		now = make(map[string]apitype.ChildStatus)
		for _, child := range s.Trees[len(s.Trees)-1].Children {
			now[child.Path] = child
			if program := strings.HasPrefix(child.Node, "p"); child.Status != "running" || program != (child.Path != "mixed/middle") {
				return fmt.Sprintf("%s is %s on %s", child.Path, child.Status, child.Node)
			}
		}
		if check == nil {
			return ""
		}
		return check(now)
	})
	return now
}
