package mirrortest

import (
	"slices"
	"strings"
	"testing"
)

// TestHungDiskFailsOver also checks that the previous home survives the late answers of its disk.
func TestHungDiskFailsOver(t *testing.T) {
	c, w, _, _ := startDatabase(t, sqlite)
	hang := interruption{"hung-disk", true, func(s scene) { s.home.hangStoreDisk() }}
	for _, i := range []interruption{interruptions[1], hang} {
		t.Logf("%s: no commit for %v", i.name, w.interrupt(i))
	}
	c.checkCopiesAreIdentical()
}

func TestMoveOfBusyVolumeIsGivenUp(t *testing.T) {
	c, w, home, _ := startDatabase(t, sqlite)
	pid := home.run("cd /run/disk/store/volumes/t/*/data; sleep 3600 >/dev/null 2>&1 & echo $!")
	_, _ = c.tryCommand("move", "t/"+w.name) // it fails
	c.waitForVolumes("the failed move names the process", func(v volume) bool {
		return v.Failure != nil && strings.Contains(v.Failure.Why, "process "+pid+` ("sleep")`)
	})
	w.waitForWrites()
	w.checkNothingIsLost()
}

// runOfferedPromotion waits until status offers to promote the copy of a guest. That command must then succeed at once.
func (c *cluster) runOfferedPromotion(name string, g *guest) {
	c.t.Helper()
	command := "volumes promote " + name + " --node " + g.name() + " --lose-writes"
	waitUntil(c.t, "status offers "+command, func() bool {
		output, _ := c.tryCommand("status", "--check", "--json")
		return strings.Contains(output, command)
	})
	_, err := c.tryCommand(strings.Fields(command)...)
	check(c.t, err)
}

func TestPromotionCanBeUndone(t *testing.T) {
	c, w, home, standby := startDatabase(t, sqlite)
	standby.cutPower()
	name := c.waitForVolumes("the standby is dropped", func(v volume) bool { return !v.Mirror.InSync })[0].Name
	w.waitForWrites()
	c.command("stop", "t")
	home.cutPower()
	standby.powerOn()
	c.command("volumes", "promote", name, "--node", standby.name(), "--lose-writes")
	c.repairEverything()
	c.waitForVolumes("the previous home is the standby, and has kept its copy", func(v volume) bool {
		return isProtected(v) && slices.Equal(v.Mirror.Kept().KeptOn, []string{home.name()})
	})
	c.command("volumes", "promote", name, "--node", home.name(), "--lose-writes", "--kept")
	c.command("start", "t")
	w.waitForWrites()
	w.checkNothingIsLost()
	c.checkCopiesAreIdentical()
}

func TestHomeThatReturnsAloneCanBePromoted(t *testing.T) {
	c, w, home, standby := startDatabase(t, sqlite)
	name := c.waitForVolumes("the volume is protected", isProtected)[0].Name
	home.cutPower()
	standby.cutPower()
	home.powerOn()
	c.runOfferedPromotion(name, home)
	w.waitForWrites()
	w.checkNothingIsLost()
}
