package mirrortest

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/gossip"
)

func TestStatusAndBackupDuringPowerCuts(t *testing.T) {
	c := newClusterWith(t, 640, gossip.Cloud)
	c.applyTree(sqlite.child(sqlite.size) + slowBackup)
	home, standby := c.waitUntilProtected()
	c.waitForOutput("status", "1 of 1 child running", true)
	c.makeLeader("outside")

	t.Log("status announces the failover, and a backup waits for it")
	home.cutPower()
	c.waitForOutput("status", "the standby "+standby.name()+" will take over t/sqlite in about", true)
	if output := c.command("status"); !strings.Contains(output, "0 of 1 child runs") || !strings.Contains(output, "0 of 1 child running") {
		t.Errorf("the summary or the table counts the child as running:\n%s", output)
	}
	_, err := c.tryCommandFor(2*patience, "run-job", "t/sqlite/backup")
	check(t, err)
	c.repairEverything()
	home, standby = c.waitUntilProtected()

	t.Log("a backup waits while the home has booted, but cannot mount the volume without its standby")
	home.cutPower()
	standby.cutPower()
	home.powerOn()
	c.waitForOutput("status --check --json", "--node "+home.name()+" --lose-writes", true)
	if output := c.command("tree") + c.command("volumes"); strings.Contains(output, "is missing") {
		t.Errorf("the volume is called missing:\n%s", output)
	}
	standby.powerOn()
	_, err = c.tryCommandFor(2*patience, "run-job", "t/sqlite/backup")
	check(t, err)
}
