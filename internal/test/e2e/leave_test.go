package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestThreeNodesBecomeOneAndTwo: each time the leader leaves, and what it ran goes on elsewhere, an
// exclusive child never twice. The second of two nodes keeps a copy, with which it goes on when the
// first one is lost.
func TestThreeNodesBecomeOneAndTwo(t *testing.T) {
	c := startCluster(t, 42, 3, "fast")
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
		s, err := c.Status()
		if err != nil {
			t.Fatal(err)
		}
		leader := c.Leader(s)
		c.CLI("leave", "--data", leader.Dir)
		if code, late := leader.Ended(15 * time.Second); late || code != 0 {
			t.Fatalf("%s has left: exit code %d, still runs: %v", leader.Name, code, late)
		}
		c.Until(20*time.Second, "the rest to run everything with one voter", func(s api.Status) string {
			if n := votersOf(s); len(n) != 1 {
				return fmt.Sprint("voters: ", n)
			}
			return c.EveryChildRuns(s, all)
		})
	}
	i := slices.IndexFunc(c.Nodes, (*lab.Node).Runs)
	first, second := c.Nodes[i], c.Nodes[(i+1)%3]
	c.Nodes = []*lab.Node{first, second}
	if err := os.RemoveAll(second.Dir); err != nil {
		t.Fatal(err)
	}
	c.Join(second, "fast")
	c.Start(second)
	c.Until(20*time.Second, "a copy of everything", func(s api.Status) string {
		for _, n := range s.Nodes {
			if n.Copy != nil && n.Copy.Lacks != nil && *n.Copy.Lacks == 0 {
				return ""
			}
		}
		return fmt.Sprintf("%+v", s.Nodes)
	})
	c.Kill9(first)
	c.Stop(second)
	c.CLI("recover", "--data", second.Dir, "--yes")
	c.Start(second)
	c.Until(20*time.Second, "the copy to run everything", func(s api.Status) string { return c.EveryChildRuns(s, all) })
	c.Start(first)
	if _, late := first.Ended(15 * time.Second); late {
		t.Error("the lost voter is back, and goes on beside the recovered cluster")
	}
	if text, err := os.ReadFile(twice); err == nil {
		t.Errorf("good/only ran %s", text)
	}
}

// votersOf lists the names of the voters.
func votersOf(s api.Status) (names []string) {
	for _, n := range s.Nodes {
		if n.Voter {
			names = append(names, n.Name)
		}
	}
	return names
}
