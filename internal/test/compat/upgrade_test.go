package compat

import (
	"testing"
	"time"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestReleasedAndPresent takes a cluster of the released version over, node by node, and
// back: with an old leader, which is last, and with a new one, which leads old followers.
func TestReleasedAndPresent(t *testing.T) {
	fromEachRelease(t, 41, testReleasedAndPresent)
}

func testReleasedAndPresent(t *testing.T, old, now build, block int) {
	children := 40
	if whole() {
		children = 200
	}
	m := start(t, old, block, children)
	m.check()
	for _, p := range m.inOrder(false) {
		m.upgrade(p, now)
	}
	first := m.inOrder(true)
	if !whole() {
		first = first[:1]
	}
	for _, p := range first { // the leader first: the others lead, or follow, the former version
		m.upgrade(p, old)
	}
	defer func() {
		written, again, _ := m.client.says()
		t.Logf("%d requests succeeded, %d attempts were made again", written, again)
	}()
	if !whole() {
		return
	}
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
	fromEachRelease(t, 48, testUpgradedKeeperLeavesNothing)
}

func testUpgradedKeeperLeavesNothing(t *testing.T, old, now build, block int) {
	c := lab.StartCluster(t, lab.Config{Bin: old.bin, Block: block, Nodes: 1, Profile: profile})
	c.Apply(`name: kept
children:
  - {id: wrapped, env: MARK, run: [sh, -c, 'sleep 100000 & wait']}
  - {id: nobody, env: MARK, run: [setpriv, --reuid=65534, --regid=65534, --clear-groups, sleep, "100000"]}
  - {id: daemon, env: MARK, run: [sh, -c, '(setsid sleep 100000 &); exec sleep 100000']}
`)
	const processes = 5
	missing := func(api.Status) string {
		if n := len(c.Lives()); n != processes {
			return "not all processes have begun"
		}
		return ""
	}
	c.Until(settling, "the children", missing)
	c.CLI("upgrade", "--data", c.Nodes[0].Dir, "--binary", now.bin)
	c.Until(settling, "the children after the upgrade", missing)
	c.Kill9(c.Nodes[0])
	late := time.After(settling)
	for look := time.NewTicker(5 * time.Millisecond); len(c.Lives()) > 0; {
		select {
		case <-look.C:
		case <-late:
			t.Fatalf("these have outlived their keeper: %+v", c.Lives())
		}
	}
}
