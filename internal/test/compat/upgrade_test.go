package compat

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestReleasedAndPresent takes a cluster of the released version over, node by node, and
// back: with an old leader, which is last, and with a new one, which leads old followers.
func TestReleasedAndPresent(t *testing.T) {
	needWhole(t)
	fromEachRelease(t, testReleasedAndPresent)
}

func testReleasedAndPresent(t *testing.T, old, now build) {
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
}

// TestUpgradedKeeperLeavesNothing: what a node of the released version has started ends with its
// keeper once that was upgraded, also programs that the kernel does not end.
func TestUpgradedKeeperLeavesNothing(t *testing.T) {
	needWhole(t)
	need.Root(t)
	need.Program(t, "setpriv", "setsid")
	fromEachRelease(t, testUpgradedKeeperLeavesNothing)
}

func testUpgradedKeeperLeavesNothing(t *testing.T, old, now build) {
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
