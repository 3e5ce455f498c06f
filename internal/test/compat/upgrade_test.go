package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestUpgradeInEachOrder upgrades a cluster of the previous release with its leader last, takes it back, and upgrades it with
// its leader first. Then it raises the level, and replaces all keys.
func TestUpgradeInEachOrder(t *testing.T) {
	needWhole(t)
	old, now := previousAndPresent(t)
	m := start(t, old, 200)
	m.check()
	for _, p := range m.inOrder(false) {
		m.upgrade(p, now)
	}
	for _, p := range m.inOrder(true) { // the leader first: the others lead, or follow, the former version
		m.upgrade(p, old)
	}
	defer func() {
		written, again, _ := m.client.says()
		t.Logf("%d requests succeeded, %d attempts were made again", written, again)
	}()
	order := m.inOrder(true)
	m.upgrade(order[0], now)
	m.lead(order[0])
	m.check()
	for _, p := range order[1:] {
		m.upgrade(p, now)
	}
	m.finish(now, fsm.MaxLevel)
	m.CLI("rotate", "--data", m.Nodes[1].Dir)
	m.check()
}

// TestCommandShipsFilesToPreviousRelease applies a tree with files through a leader of the previous release. Version 0.9
// refuses such a file unless the command marks it with "edition: 2".
func TestCommandShipsFilesToPreviousRelease(t *testing.T) {
	needWhole(t)
	old, now := previousAndPresent(t)
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: profile})
	files := t.TempDir()
	if err := os.WriteFile(filepath.Join(files, "word"), []byte("shipped\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	c.Bin = now.bin
	c.Apply(fmt.Sprintf("name: t\nchildren:\n  - {id: a, files: %q, run: sleep 100000, env: MARK}\n", files))
	waitForOutput(c, "t/a", "shipped\n", "cat word")
}

// TestUpgradedKeeperLeavesNothing: what a node of the released version has started ends with its
// keeper once that was upgraded, also programs that the kernel does not end.
func TestUpgradedKeeperLeavesNothing(t *testing.T) {
	needWhole(t)
	need.Root(t)
	need.Program(t, "setpriv", "setsid")
	old, now := previousAndPresent(t)
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: profile})
	c.Apply(`name: kept
children:
  - {id: wrapped, env: MARK, run: [sh, -c, 'sleep 100000 & wait']}
  - {id: nobody, env: MARK, run: [setpriv, --reuid=65534, --regid=65534, --clear-groups, sleep, "100000"]}
  - {id: daemon, env: MARK, run: [sh, -c, '(setsid sleep 100000 &); exec sleep 100000']}
`)
	const processes = 5
	missing := func(apitype.Status) string {
		if n := len(c.Processes()); n != processes {
			return "not all processes have begun"
		}
		return ""
	}
	c.Wait("the children", missing)
	c.CLI("upgrade", "--data", c.Nodes[0].Dir, "--binary", now.bin)
	c.Wait("the children after the upgrade", missing)
	c.Kill(c.Nodes[0])
	poll.Until(t, "the death of all children", func() bool { return len(c.Processes()) == 0 })
}
