package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestMissingProgram: a program that one of three nodes lacks runs on another, at once and
// uncharged. One that none has fails as any other that cannot start.
func TestMissingProgram(t *testing.T) {
	t.Parallel()
	first, others := t.TempDir(), t.TempDir()
	install := func(dir string) {
		if err := os.Symlink("/bin/sleep", filepath.Join(dir, "only-two")); err != nil {
			t.Fatal(err)
		}
	}
	install(others)
	path := func(dir string) []string { return []string{"PATH=" + dir + ":" + os.Getenv("PATH")} }
	c := &cluster{lab.StartCluster(t, lab.Config{Nodes: 3, Env: map[string][]string{"n1": path(first), "n2": path(others), "n3": path(others)}})}
	c.Apply(`name: good
restart_policy: {max_restarts: 0}
children:
  - {id: a, run: [only-two, "100000"], nodes: [n1], env: MARK}
`)
	s := c.Status()
	if bad := c.MissingChildren(s, []string{"good/a"}); bad != "" {
		t.Error(bad)
	}
	if a := s.Trees[0].Children[0]; a.Node == "n1" || a.Restarts != 0 || a.Moves != 0 {
		t.Errorf("%+v", a)
	}
	if n := s.Nodes[0]; len(n.Lacks) != 1 || n.Lacks[0].Path != "good/a" || !strings.Contains(n.Reason, `cannot start "only-two": not found in PATH`) {
		t.Errorf("n1 lacks %+v, %q", n.Lacks, n.Reason)
	}
	if why := c.CLI("why", "good/a", "--data", c.Nodes[0].Dir); !strings.Contains(why, "it moves to another node; this does not count as a restart") {
		t.Error(why)
	}
	c.Submit(`name: each
children:
  - {id: a, run: [only-two, "100000"], each_node: true, env: MARK}
`)
	c.Wait("two instances, and one that waits", func(s apitype.Status) string {
		one, two, three := s.Trees[0].Children[0], s.Trees[0].Children[1], s.Trees[0].Children[2]
		if one.Status != "pending" || two.Status != "running" || three.Status != "running" {
			return fmt.Sprintf("%+v", s.Trees[0].Children)
		}
		return ""
	})
	install(first)
	c.Wait("the third instance", func(s apitype.Status) string {
		return c.MissingChildren(s, []string{"each/a/n1", "each/a/n2", "each/a/n3"})
	})
	c.Submit(`name: typo
on_exhausted: stop
restart_policy: {max_restarts: 2, backoff: {fixed: 0s}}
children:
  - {id: a, run: [only-tow, "100000"], on_exhausted: escalate}
`)
	c.Wait("the other tree to fail", func(s apitype.Status) string {
		tree := s.Trees[2]
		if tree.Status != "failed" {
			return string(tree.Status)
		}
		if a := tree.Children[0]; !strings.Contains(a.Reason, "no other node can start it") {
			return fmt.Sprintf("%+v", a)
		}
		return ""
	})
}
