package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// shippedProgram records each start in its volume, if it has one.
const shippedProgram = `#!/bin/sh
[ "$GREETING" = hello ] && [ "$1" -ef run ] || exit 1
[ -z "$VOLUME_DATA" ] || echo started >>"$VOLUME_DATA/starts"
exec sleep 600
`

const shippedTree = `
name: shop
update: none
children:
  - {id: api, files: %[1]q, run: ./run $(FILES)/run, env_file: env, env: MARK, before_start: [[test, -x, run]]}
  - {id: db, files: %[1]q, run: ./run $(FILES)/run, env_file: env, env: MARK, volumes: [data]}
`

func TestShippedFilesAndVolumes(t *testing.T) {
	c := startCluster(t, 3, "lan")
	for _, n := range c.Nodes {
		if _, err := os.Stat(n.Dir + ".store"); err == nil || len(n.StorePIDs()) > 0 {
			t.Errorf("%s has a store although the cluster has no files", n.Name)
		}
	}
	source := t.TempDir()
	for name, text := range map[string]string{"run": shippedProgram, "env": "GREETING=hello\n"} {
		if err := os.WriteFile(filepath.Join(source, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	c.Apply(fmt.Sprintf(shippedTree, source))
	if err := os.RemoveAll(source); err != nil {
		t.Fatal(err)
	}
	workers := lab.Workers(c.waitForChildren("the shipped programs", "shop/api", "shop/db"))
	home := c.Node(workers["shop/db"].Node)
	waitForStarts := func(want int) {
		t.Helper()
		poll.Until(t, fmt.Sprint(want, " starts in the volume"), func() bool {
			starts, _ := os.ReadFile(filepath.Join(volume.Path(home.Dir+".store", "shop/data"), "starts"))
			return strings.Count(string(starts), "started") == want
		})
	}
	waitForStarts(1)

	// Children outlive the store's process and the agent, and each of those is replaced.
	before, old := c.DescribeProcesses(), home.StorePIDs()
	kill9(t, old[0])
	old = waitForAnotherStore(t, home, old)
	c.KillAgent(home)
	waitForAnotherStore(t, home, old)
	c.Settled()
	c.RequireSameProcesses("after the store and the agent were killed", before, c.DescribeProcesses())

	kill9(t, workers["shop/db"].PID)
	waitForStarts(2)
	if got := c.CLI("exec", "--data", home.Dir, "shop/db", "--", "sh", "-c", `cat env "$VOLUME_DATA/starts"`); got != "GREETING=hello\nstarted\nstarted\n" {
		t.Errorf("exec printed %q", got)
	}

	lost := c.Node(workers["shop/api"].Node)
	c.Kill(lost)
	c.Wait("the shipped program on another node", func(s apitype.Status) string {
		if api := lab.Workers(s)["shop/api"]; api.Node == lost.Name || api.Status != "running" {
			return fmt.Sprintf("it is %s on %s", api.Status, api.Node)
		}
		return ""
	})
}

// waitForAnotherStore waits until a node has one store process, which is not among old.
func waitForAnotherStore(t *testing.T, n *lab.Node, old []int) (pids []int) {
	t.Helper()
	poll.Until(t, "another store process on "+n.Name, func() bool {
		pids = n.StorePIDs()
		return len(pids) == 1 && !slices.Contains(old, pids[0])
	})
	return pids
}

// The test waits until the leader gives up on the store, which takes 10 s.
func TestUnusableStoreIsAProblem(t *testing.T) {
	need.TestAll(t)
	c := startCluster(t, 1, "lan")
	blocker := c.Nodes[0].Dir + ".store"
	if err := os.WriteFile(blocker, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	c.Submit("{name: shop, children: [{id: db, run: sleep 600, env: MARK, volumes: [data]}]}")
	poll.Wait(t, "a problem that says what to do", func() string {
		if status := c.CLI("status", "--data", c.Nodes[0].Dir); !strings.Contains(status, "--store") {
			return status
		}
		return ""
	})
	if err := os.Remove(blocker); err != nil {
		t.Fatal(err)
	}
	c.waitForChildren("the child, once the store can be created", "shop/db")
}
