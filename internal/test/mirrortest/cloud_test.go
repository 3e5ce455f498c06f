package mirrortest

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
)

// disturbances are the faults that must not restart a mirrored child with the profile cloud. repairEverything ends them.
var disturbances = []struct {
	name   string
	length time.Duration
	begin  func(scene)
}{
	{"the home pauses", 15 * time.Second, func(s scene) { s.home.sendSignal(syscall.SIGSTOP) }},
	{"the home's disks stall", 7 * time.Second, func(s scene) {
		s.home.run("fsfreeze -f /run/system; (sleep 7; fsfreeze -u /run/system) >/dev/null 2>&1 &")
		s.home.hangStoreDisk()
		go s.tryCommand("undrain", "outside") // changes nothing, but is written to the log
	}},
	{"the home is cut off", 10 * time.Second, func(s scene) { s.home.setLink("nomaster") }},
	{"the whole network is out", 10 * time.Second, func(s scene) { s.home.setLink("nomaster"); s.standby.setLink("nomaster") }},
}

// TestProfileCloud disturbs the home of PostgreSQL, first as a follower and then as the leader. The cluster begins with the
// profile lan, so that the failovers of both profiles can be compared.
func TestProfileCloud(t *testing.T) {
	c, w, _, _ := startDatabase(t, postgres)
	powerCut := interruption{"power-cut", true, func(s scene) { s.makeLeader("outside"); s.home.cutPower() }}
	t.Logf("lan, power cut: no commit for %v", w.interrupt(powerCut))
	c.changeProfile(gossip.Cloud)
	w.checkNothingIsLost()
	home, standby := c.waitUntilProtected()
	const identify = "pgrep -o -x postgres; grep oom_kill /proc/vmstat; dmesg | grep selfware-node:; true"
	before := home.run(identify)
	for _, leader := range []string{"outside", home.name()} {
		for _, d := range disturbances {
			c.makeLeader(leader)
			w.takeLongestGap()
			d.begin(scene{c, "t/postgres", home, standby})
			wait.Sleep(t.Context(), d.length)
			c.repairEverything()
			w.waitForWrites()
			t.Logf("%s leads, %s for %v: no commit for %v", leader, d.name, d.length, w.takeLongestGap())
			now, _ := c.waitUntilProtected()
			w.checkNothingIsLost()
			if after := home.run(identify); now != home || after != before {
				t.Fatalf("%s had the process and the kills\n%s\nand now has\n%s\nThe home is %s.", home.name(), before, after, now.name())
			}
		}
	}
	t.Logf("cloud, power cut: no commit for %v", w.interrupt(powerCut))
	c.checkCopiesAreIdentical()
}

// TestProfilePatient checks that the longer silence of patient delays neither a failover nor the drop of a standby.
func TestProfilePatient(t *testing.T) {
	const tolerance = 8 * time.Second // waiting for the silence would add 15 s
	c, w, _, _ := startDatabase(t, postgres)
	powerCuts := []interruption{
		{"the home", true, func(s scene) { s.makeLeader("outside"); s.home.cutPower() }},
		{"the standby", false, func(s scene) {
			s.makeLeader("outside")
			s.standby.cutPower()
			s.waitForVolumes("the standby is dropped", func(v volume) bool { return !isProtected(v) })
		}},
	}
	pauses := make(map[gossip.Profile][]time.Duration)
	for _, profile := range []gossip.Profile{gossip.Cloud, gossip.Patient} {
		c.changeProfile(profile)
		for _, cut := range powerCuts {
			pauses[profile] = append(pauses[profile], w.interrupt(cut))
		}
	}
	for i, cut := range powerCuts {
		cloud, patient := pauses[gossip.Cloud][i], pauses[gossip.Patient][i]
		t.Logf("%s loses power: no commit for %v with cloud, and %v with patient", cut.name, cloud, patient)
		if patient > cloud+tolerance {
			t.Errorf("the loss of %s takes longer with patient", cut.name)
		}
	}
	c.checkCopiesAreIdentical()
}

// TestLongFreezeUnderMemoryPressure takes the standby and the quorum away from a home that writes at full speed, so that its
// volume stays frozen for longer than the guard waits before it may start the OOM killer.
func TestLongFreezeUnderMemoryPressure(t *testing.T) {
	c := newClusterWith(t, 640, gossip.Cloud)
	c.applyTree(sqlite.child("192MiB"))
	w := c.startWriter(sqlite)
	for round, r := range []struct {
		before, during string
		pauses         bool
	}{{pauses: true}, {}, {before: takeMostMemory}, {before: takeMostMemory, during: takeAllMemory}} {
		w.waitForWrites()
		home, standby := c.waitUntilProtected()
		home.run(keepWriting + "\n" + r.before)
		c.killOutside()
		standby.setLink("nomaster")
		home.run("until grep ' s.....$' /proc/drbd; do sleep 0.2; done\n" + r.during)
		if r.pauses {
			home.sendSignal(syscall.SIGSTOP)
		}
		wait.Sleep(t.Context(), 15*time.Second)
		c.repairEverything()
		w.waitForWrites()
		kills := home.run("rm /run/ballast/file; umount /run/ballast; dmesg -c | grep -E 'OOM killer|Killed process'; true")
		if r.before == "" && kills != "" {
			t.Errorf("the OOM killer has run although memory was free: %s", kills)
		}
		w.checkNothingIsLost()
		c.checkNothingHangs()
		t.Logf("round %d: no commit for %v; kills: %q", round+1, w.takeLongestGap(), kills)
	}
}

func (c *cluster) makeLeader(name string) {
	waitUntil(c.t, name+" leads", func() bool {
		output, _ := c.tryCommand("raft", "transfer", name)
		return strings.Contains(output, "already the leader")
	})
}

// changeProfile changes the profile while the tree and all nodes are stopped.
func (c *cluster) changeProfile(profile gossip.Profile) {
	edit := fmt.Sprintf(`sed -i 's/"profile": "[a-z]*"/"profile": "%s"/' `, profile)
	c.command("stop", "t")
	c.killOutside()
	check(c.t, runOnHost(edit+c.dir+"/outside/node.json"))
	for _, g := range c.guests {
		g.run("touch /run/disabled; keeper=$(cat /run/system/node/run/keeper.pid); kill $keeper; while kill -0 $keeper; do sleep 0.5; done; " +
			edit + "/run/system/node/node.json; sync")
	}
	for _, g := range c.guests {
		g.run("rm /run/disabled")
	}
	c.repairEverything()
	c.command("start", "t")
}
