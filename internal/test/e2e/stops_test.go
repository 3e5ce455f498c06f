package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// TestStopMovesEachChildAsItEnds: while one child of a node that stops takes its time, the other
// runs elsewhere already.
func TestStopMovesEachChildAsItEnds(t *testing.T) {
	c := startCluster(t, 3, "lan")
	busy := filepath.Join(t.TempDir(), "busy")
	if err := os.WriteFile(busy, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	c.Apply(fmt.Sprintf(`name: good
children:
  - {id: fast, run: [sleep, "100000"], nodes: [n2], env: MARK}
  - id: slow
    run: [sh, -c, "trap 'stops=1' TERM; touch ready; until test -n \"$stops\" -a ! -e busy; do sleep 0.1; done"]
    dir: %s
    probe: {exec: [test, -e, ready], interval: 100ms} # the signal must not come before the trap
    nodes: [n2]
    env: MARK
    grace: 5m
    exclusive: true
`, filepath.Dir(busy)))
	n2 := c.Nodes[1]
	if err := syscall.Kill(n2.PID(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	c.Wait("one to run elsewhere while the other stops", func(s apitype.Status) string {
		fast, slow := s.Trees[0].Children[0], s.Trees[0].Children[1]
		if fast.Status != "running" || fast.Node == "n2" {
			return fmt.Sprintf("%+v", fast)
		}
		if slow.Node != "n2" || slow.Status != "stopping" {
			t.Errorf("the other did not stop so long: %+v", slow)
		}
		return ""
	})
	if err := os.Remove(busy); err != nil {
		t.Fatal(err)
	}
	if code := c.WaitForExit(n2); code != 0 {
		t.Errorf("n2: exit code %d", code)
	}
	c.Wait("both to run elsewhere", func(s apitype.Status) string {
		return c.MissingChildren(s, []string{"good/fast", "good/slow"})
	})
}

// TestWorkerNodeStopsInOrderWithoutALeader: such a node has no copy of the trees.
func TestWorkerNodeStopsInOrderWithoutALeader(t *testing.T) {
	c, dir := startCluster(t, 1, "lan"), t.TempDir()
	worker := c.NewNode("w", 2)
	token := strings.TrimSpace(c.CLI("token", "--data", c.Nodes[0].Dir, "--worker", "--label", "role=shop"))
	c.CLI("join", c.Nodes[0].IP, "--token", token, "--data", worker.Dir, "--name", worker.Name, "--bind", worker.IP, "--no-run")
	c.Nodes = append(c.Nodes, worker)
	c.Start(worker)
	child := func(id, delay string) string {
		return fmt.Sprintf(`{id: %[1]s, dir: %[3]s, needs: {role: shop}, probe: {exec: [test, -e, %[1]s], interval: 100ms},
  run: [sh, -c, "trap 'sleep %[2]s; echo %[1]s >>exits; exit' TERM; touch %[1]s; while :; do sleep 0.1; done"]}`, id, delay, dir)
	}
	c.Apply("{name: shop, strategy: rest_for_one, children: [" + child("db", "0") + ", " + child("app", "0.3") + "]}")
	c.Stop(c.Nodes[0])
	c.Stop(worker)
	if got, err := os.ReadFile(filepath.Join(dir, "exits")); string(got) != "app\ndb\n" {
		t.Errorf("the order of the exits is %q, %v", got, err)
	}
}
