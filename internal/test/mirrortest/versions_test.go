package mirrortest

import (
	"errors"
	"testing"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestNodesOfTwoVersions lets the previous release create a mirror, and upgrades only its home. The mirror then grows, and
// fails over in both directions, first under a leader of the previous release.
func TestNodesOfTwoVersions(t *testing.T) {
	c := newMachines(t, hardware{})
	present := c.program
	c.program = buildPreviousRelease(t)
	c.startNodes(gossip.WAN)
	c.applyTree(sqlite.child(sqlite.size))
	w := c.startWriter(sqlite)
	w.waitForWrites()
	home, _ := c.waitUntilProtected()
	home.installProgram(present)
	home.run("selfware-node upgrade --hold --data /run/system/node")
	home.waitForSuccess("test $(pgrep -c -x selfware-guard) = 1") // the old guard stays, unless its lock has a new number
	for _, size := range []string{"80", "96"} {
		c.applyTree(sqlite.child(size + "MiB"))
		home.waitForSuccess("test $(cat /sys/block/drbd0/size) = $((" + size + " * 2048)) && grep -q UpToDate/UpToDate /proc/drbd")
		w.interrupt(interruption{"power-cut", true, func(s scene) { s.home.cutPower() }})
		c.checkCopiesAreIdentical()
		c.program = present
		c.command("upgrade", "--hold")
	}
}

// buildPreviousRelease builds that release from the project's history, and returns its binary.
func buildPreviousRelease(t *testing.T) string {
	source, binary := t.TempDir(), programs+"/selfware-node-"+frozen.Newest
	err := frozen.Unpack(lab.Root(), source)
	if errors.Is(err, frozen.ErrNoHistory) {
		t.Skip(err)
	}
	check(t, err)
	check(t, lab.Build(source, binary, "-trimpath"))
	return binary
}
