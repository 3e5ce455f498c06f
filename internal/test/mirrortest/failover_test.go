package mirrortest

import "testing"

// startDatabase returns a cluster in which one database is protected and confirms writes.
func startDatabase(t *testing.T, d database) (c *cluster, w *writer, home, standby *guest) {
	c = newCluster(t)
	c.applyTree(d.child(d.size))
	w = c.startWriter(d)
	w.waitForWrites()
	home, standby = c.waitUntilProtected()
	w.waitForWrites()
	w.takeLongestGap()
	return c, w, home, standby
}

func TestFailoverReturnMoveAndDrain(t *testing.T) {
	c, w, first, second := startDatabase(t, postgres)
	finishStep := func(what string, home *guest) {
		t.Helper()
		c.waitUntilHomeIs(home)
		w.checkNothingIsLost()
		t.Logf("%s: no commit for %v", what, w.takeLongestGap())
		c.repairEverything()
		c.waitUntilProtected()
		w.waitForWrites()
		w.takeLongestGap()
	}
	first.cutPower()
	finishStep("the home loses its power", second)
	second.setLink("nomaster")
	finishStep("the home is cut off", first)
	second.setLink("nomaster")
	c.waitForVolumes("the standby is dropped", func(v volume) bool { return !isProtected(v) })
	finishStep("the standby is cut off", first)
	c.command("restart", "t/postgres")
	finishStep("restart", first)
	c.command("move", "t/postgres")
	finishStep("move", second)
	c.command("drain", second.name())
	finishStep("drain", first)
	c.command("undrain", second.name())
	first.run("selfware-node upgrade --data /run/system/node")
	finishStep("upgrade", first)
	first.run("kill $(cat /run/system/node/run/keeper.pid)")
	finishStep("the home's node stops", second)
	c.checkCopiesAreIdentical()
}
