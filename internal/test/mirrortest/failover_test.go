package mirrortest

import (
	"slices"
	"testing"
	"time"
)

// startDatabase returns a cluster in which one database is protected and confirms writes.
func startDatabase(t testing.TB, d database) (c *cluster, w *writer, home, standby *guest) {
	c = newCluster(t)
	c.applyTree(d.child(d.size))
	w = c.startWriter(d)
	w.waitForWrites()
	home, standby = c.waitUntilProtected()
	w.waitForWrites()
	w.takeLongestGap()
	return c, w, home, standby
}

// interruption is something that makes PostgreSQL pause. After it, the two nodes have the same roles, or have swapped them.
type interruption struct {
	name       string
	swapsRoles bool
	begin      func(scene)
}

var interruptions = []interruption{
	{"crash", false, func(s scene) { s.home.run("pkill -9 -x postgres") }},
	{"power-cut", true, func(s scene) { s.home.cutPower() }},
	{"home-cut-off", true, func(s scene) { s.home.setLink("nomaster") }},
	{"standby-cut-off", false, func(s scene) {
		s.standby.setLink("nomaster")
		s.waitForVolumes("the standby is dropped", func(v volume) bool { return !isProtected(v) })
	}},
	{"restart", false, func(s scene) { s.command("restart", s.path) }},
	{"move", true, func(s scene) { s.command("move", s.path) }},
	{"drain", true, func(s scene) { s.command("drain", s.home.name()); s.command("undrain", s.home.name()) }},
	{"upgrade", false, func(s scene) { s.home.run("selfware-node upgrade --data /run/system/node") }},
	{"node-stops", true, func(s scene) { s.home.run("kill $(cat /run/system/node/run/keeper.pid)") }},
}

// interrupt returns for how long the database has confirmed no write. The volume is protected before and afterwards.
func (w *writer) interrupt(i interruption) (pause time.Duration) {
	home, standby := w.c.waitUntilProtected()
	w.waitForWrites()
	w.takeLongestGap()
	i.begin(scene{w.c, "t/" + w.name, home, standby})
	if i.swapsRoles {
		home = standby
	}
	w.waitForWrites()
	w.c.waitUntilHomeIs(home)
	w.waitForWrites()
	pause = w.takeLongestGap()
	w.checkNothingIsLost()
	w.c.repairEverything()
	w.c.waitUntilProtected()
	return pause
}

func TestFailoverReturnMoveAndDrain(t *testing.T) {
	c, w, _, _ := startDatabase(t, postgres)
	for _, i := range interruptions {
		t.Logf("%s: no commit for %v", i.name, w.interrupt(i))
	}
	c.checkCopiesAreIdentical()
}

// BenchmarkPauses reports the median pause of each interruption, in seconds. The floor of a failover is the lease plus
// the pause of a crash, and the floor of a move is the pause of a restart.
func BenchmarkPauses(b *testing.B) {
	_, w, _, _ := startDatabase(b, postgres)
	pauses := make(map[string][]time.Duration)
	for b.Loop() {
		for _, i := range interruptions[:6] {
			pauses[i.name] = append(pauses[i.name], w.interrupt(i))
		}
	}
	b.Log(pauses)
	b.ReportMetric(0, "ns/op")
	for name, all := range pauses {
		slices.Sort(all)
		b.ReportMetric(all[len(all)/2].Seconds(), "s/"+name)
	}
}

// TestWritesWithoutFsyncSurviveAPowerCut changes blocks that a file has already. ext4 commits the new size within a second, but
// by itself it would keep the bytes in memory for 30 seconds.
func TestWritesWithoutFsyncSurviveAPowerCut(t *testing.T) {
	c := newCluster(t)
	c.applyTree("  - {id: idle, run: sleep 100000, volumes: [data], mirror: 64MiB}\n")
	home, standby := c.waitUntilProtected()
	const enterVolume = "cd /run/disk/store/volumes/t/data/data && "
	home.run(enterVolume + "echo first >appended && echo old >overwritten && sync")
	home.run(enterVolume + "echo second >>appended && echo new 1<>overwritten && sleep 6")
	home.cutPower()
	c.waitUntilHomeIs(standby)
	var got string
	waitFor(t, "the standby has the files", func() (err error) {
		got, err = standby.tryRun(enterVolume + "cat -v appended overwritten")
		return err
	})
	if want := "first\nsecond\nnew"; got != want {
		t.Errorf("after the failover, the files have %q, want %q", got, want)
	}
}
