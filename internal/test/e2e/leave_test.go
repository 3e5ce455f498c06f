package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestThreeNodesBecomeOneAndTwo: each time the leader leaves, and what it ran goes on elsewhere, an
// exclusive child never twice. The second of two nodes keeps a copy, with which it goes on when the
// first one is lost.
func TestThreeNodesBecomeOneAndTwo(t *testing.T) {
	need.Program(t, "flock")
	c := startCluster(t, 3, "lan")
	twice := filepath.Join(t.TempDir(), "twice")
	c.Apply(fmt.Sprintf(`name: good
children:
  - {id: a, run: [sleep, "100000"], env: MARK}
  - id: only
    exclusive: true
    env: MARK
    run: [sh, -c, "exec 9>>%[1]s.lock; flock -n 9 || echo twice >>%[1]s; exec sleep 100000"]
`, twice))
	all := []string{"good/a", "good/only"}
	for left := 2; left > 0; left-- {
		c.Settled()
		leader := c.Leader()
		c.CLI("leave", "--data", leader.Dir)
		if code := c.WaitForExit(leader); code != 0 {
			t.Fatalf("%s has left with exit code %d", leader.Name, code)
		}
		c.Wait("the rest to run everything with one voter", func(s apitype.Status) string {
			if n := lab.Voters(s); len(n) != 1 {
				return fmt.Sprint("voters: ", n)
			}
			return c.MissingChildren(s, all)
		})
	}
	i := slices.IndexFunc(c.Nodes, (*lab.Node).IsRunning)
	first, second := c.Nodes[i], c.Nodes[(i+1)%3]
	c.Nodes = []*lab.Node{first, second}
	if err := os.RemoveAll(second.Dir); err != nil {
		t.Fatal(err)
	}
	c.Join(second)
	c.Start(second)
	c.Wait("a copy of everything", func(s apitype.Status) string {
		for _, n := range s.Nodes {
			if n.Copy != nil && n.Copy.Lacks != nil && *n.Copy.Lacks == 0 {
				return ""
			}
		}
		return fmt.Sprintf("%+v", s.Nodes)
	})
	c.Kill(first)
	c.Stop(second)
	c.CLI("recover", "--data", second.Dir, "--yes")
	c.Start(second)
	c.Wait("the copy to run everything", func(s apitype.Status) string { return c.MissingChildren(s, all) })
	c.Start(first)
	c.WaitForExit(first) // the lost voter must not go on beside the recovered cluster
	if text, err := os.ReadFile(twice); err == nil {
		t.Errorf("good/only ran %s", text)
	}
}
