package mirrortest

import (
	"testing"

	"github.com/selfware/selfware/gossip"
)

// TestFreezeEndsWithTheLease takes the standby and the quorum away from the home. The child must start again when only the quorum
// returns. In the second round, no agent runs during the freeze, and the home loses its power afterwards.
func TestFreezeEndsWithTheLease(t *testing.T) {
	c := newClusterWith(t, 640, gossip.WAN)
	c.applyTree(sqlite.child(sqlite.size))
	w := c.startWriter(sqlite)
	for _, losesNode := range []bool{false, true} {
		home, standby := c.waitUntilProtected()
		w.waitForWrites()
		c.killOutside()
		standby.cutPower()
		if losesNode {
			home.run("touch /run/disabled; kill -9 $(cat /run/system/node/run/keeper.pid)")
		}
		t.Log(home.run(`until dmesg | grep -q 'marked.*current'; do sleep 1; done; sync; dmesg -c | grep -E 'susp|selfware-node:'`))
		if losesNode {
			home.cutPower()
			home.powerOn()
			home.waitForBoot()
		}
		c.startOutside("run")
		w.checkNothingIsLost()
		c.repairEverything()
		c.checkCopiesAreIdentical()
	}
}
