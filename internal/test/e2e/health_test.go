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

// TestHungChildIsListedUntilItExits: an exclusive child fails its liveness check, and ignores its stop signal. The cluster
// knows that at once and after an upgrade, and the advice ends the wait.
func TestHungChildIsListedUntilItExits(t *testing.T) {
	c, dir := startCluster(t, 1, calm), t.TempDir()
	data := c.Nodes[0].Dir
	file := func(grace string) string {
		return fmt.Sprintf(`{name: shop, update: none, children: [{id: worker, dir: %s, exclusive: true, grace: %s,
  run: [sh, -c, "trap '' TERM; touch well; exec sleep 1000"], probe: {exec: [test, -e, well], interval: 100ms},
  liveness: {exec: [test, -e, well], interval: 100ms, timeout: 1m}}]}`, dir, grace)
	}
	c.Apply(file("1h"))
	if err := os.Remove(filepath.Join(dir, "well")); err != nil {
		t.Fatal(err)
	}
	const reason = "its liveness check failed: test exited with 1"
	expectListed := func() {
		t.Helper()
		c.Wait("the worker to be listed", func(apitype.Status) string {
			out, _, code := lab.Run(t, c.Bin, "status", "--check", "--data", data)
			if code == 0 || !strings.Contains(out, reason) || !strings.Contains(out, "shorter grace") || strings.Contains(out, "selfware-node restart") {
				return out
			}
			return ""
		})
		if out := c.CLI("events", "--data", data); strings.Count(out, reason) != 1 {
			t.Errorf("events prints:\n%s", out)
		}
		if out := c.CLI("why", "shop/worker", "--data", data); !strings.Contains(out, "it is not ready: "+reason) {
			t.Errorf("why prints:\n%s", out)
		}
	}
	expectListed()
	c.CLI("upgrade", "--data", data, "--binary", c.Bin)
	expectListed()
	c.Submit(file("10ms"))
	c.Wait("another run", func(s apitype.Status) string {
		if w := lab.Workers(s)["shop/worker"]; w.Restarts != 1 || w.Status != "running" || w.NotReady != "" {
			return fmt.Sprintf("%+v", w)
		}
		return ""
	})
}

// TestDeleteStopsClientsFirst: the timeout of the command does not cover the wait for a client.
func TestDeleteStopsClientsFirst(t *testing.T) {
	c, dir := startCluster(t, 1, calm), t.TempDir()
	child := func(id, delay, keys string) string {
		return fmt.Sprintf(`{id: %[1]s, dir: %[3]s, probe: {exec: [test, -e, %[1]s], interval: 100ms}, %[4]s,
  run: [sh, -c, "trap 'sleep %[2]s; echo %[1]s >>exits; exit' TERM; touch %[1]s; while :; do sleep 0.1; done"]}`, id, delay, dir, keys)
	}
	c.Apply("{name: shop, children: [" + child("db", "0", "exclusive: true") + ", " + child("app", "2", "starts_after: [db]") + "]}")
	c.CLI("delete", "shop", "--wait", "--timeout", "1s", "--data", c.Nodes[0].Dir)
	if got, err := os.ReadFile(filepath.Join(dir, "exits")); string(got) != "app\ndb\n" {
		t.Errorf("the order of the exits is %q, %v", got, err)
	}
}
