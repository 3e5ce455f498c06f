package mirrortest

import (
	"testing"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestNodesOfTwoVersions lets version 0.4 create a mirror, and upgrades only its home. The mirror then grows, and fails over in
// both directions, first under a leader of version 0.4.
func TestNodesOfTwoVersions(t *testing.T) {
	c := newMachines(t, hardware{})
	present := c.program
	c.program = buildRelease(t, frozen.Version04)
	c.startNodes(gossip.WAN)
	c.applyTree(sqlite.child(sqlite.size))
	w := c.startWriter(sqlite)
	w.waitForWrites()
	home, _ := c.waitUntilProtected()
	oldGuard := home.run("pgrep -x selfware-guard")
	home.installProgram(present)
	home.run("selfware-node upgrade --hold --data /run/system/node")
	home.waitForSuccess("pgrep -x selfware-guard && ! test -e /proc/" + oldGuard + "/exe")
	for _, size := range []string{"80", "96"} {
		c.applyTree(sqlite.child(size + "MiB"))
		home.waitForSuccess("test $(cat /sys/block/drbd0/size) = $((" + size + " * 2048)) && grep -q UpToDate/UpToDate /proc/drbd")
		w.interrupt(interruption{"power-cut", true, func(s scene) { s.home.cutPower() }})
		c.checkCopiesAreIdentical()
		c.program = present
		c.command("upgrade", "--hold")
	}
}

// buildRelease returns the binary of a commit of the project's history.
func buildRelease(t *testing.T, commit string) string {
	source, binary := t.TempDir(), programs+"/selfware-node-"+commit
	if err := runOnHost("git -C " + lab.Root() + " archive " + commit + " | tar x -C " + source); err != nil {
		t.Skipf("needs git, and the commit %s: %v", commit, err)
	}
	check(t, lab.Build(source, binary, "-trimpath"))
	return binary
}
