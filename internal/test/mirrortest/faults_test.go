package mirrortest

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/test/seed"
)

// scene is where a fault happens: the two nodes of one database.
type scene struct {
	*cluster
	path          string
	home, standby *guest
}

func (g *guest) killProcess(role string) {
	_, _ = g.tryRun("kill -9 $(cat /run/system/node/run/" + role + ".pid)") // an earlier fault may have ended it
}

// failStoreDisk makes the store's disk fail for a while. The file system on it works again only after a reboot.
func (s scene) failStoreDisk(g *guest) {
	g.setStoreDisk("error")
	s.letFaultLast()
	g.cutPower()
}

// letFaultLast lets a fault last longer than a lease.
func (s scene) letFaultLast() {
	wait.Sleep(s.t.Context(), decide.TimesOf(gossip.LAN).W()+4*time.Second)
}

// beginCatchUp leaves the standby with a slow disk, in the middle of catching up.
func (s scene) beginCatchUp() {
	s.standby.setStoreDisk("delay $disk 0 0 $disk 0 100")
	s.standby.setLink("nomaster")
	s.waitForVolumes("the standby is dropped", func(v volume) bool { return !isProtected(v) })
	_, _ = s.home.tryRun("dd if=/dev/urandom of=" + s.dataDir() + "/filler bs=1M count=16 conv=fsync") // the home may lose its lease too
	s.standby.setLink("master lab")
	s.home.run("timeout 200 sh -c 'until grep -q cs:SyncSource /proc/drbd; do sleep 0.2; done'")
}

func (s scene) dataDir() string { return "/run/disk/store/volumes/" + s.path + "/data" }

// freezeWithoutAgent lets a write wait for a frozen volume while no agent runs. The guard must end that.
func (s scene) freezeWithoutAgent() {
	s.home.run("touch /run/disabled; kill -9 $(cat /run/system/node/run/keeper.pid); while pgrep -f '^selfware-node agent' >/dev/null; do sleep 0.1; done")
	s.standby.cutPower()
	if output, err := s.home.tryRun("dd if=/dev/zero of=" + s.dataDir() + "/frozen count=1 conv=fsync"); err == nil {
		s.t.Fatalf("a write has succeeded without the standby: %s", output)
	}
	s.home.run("sync; rm /run/disabled")
}

func (s scene) beginMove() {
	_, _ = s.tryCommand("move", s.path, "--timeout", "0") // an election may refuse it, and the fault still counts
	wait.Sleep(s.t.Context(), time.Duration(time.Now().UnixNano()%2000)*time.Millisecond)
}

func (s scene) killLeader() {
	for _, g := range s.guests {
		if nodes, _ := s.tryCommand("nodes"); slices.ContainsFunc(strings.Split(nodes, "\n"), func(line string) bool {
			return strings.HasPrefix(line, g.name()) && strings.Contains(line, "leader")
		}) {
			g.killProcess("agent")
			return
		}
	}
	s.killOutside()
}

func (s scene) cutLinkBetweenGuests() {
	for _, g := range s.guests {
		g.setLink("type bridge_slave isolated on")
	}
}

func (g *guest) beginUpgrade() {
	g.run("selfware-node upgrade --data /run/system/node >/dev/null 2>&1 &")
}

var faults = map[string]func(scene){
	"power cut of the home":    func(s scene) { s.home.cutPower() },
	"power cut of the standby": func(s scene) { s.standby.cutPower() },
	"power cut of both":        func(s scene) { s.home.cutPower(); s.standby.cutPower() },
	"quick reboot of the home": func(s scene) { s.home.cutPower(); s.home.powerOn() },
	"home cut off":             func(s scene) { s.home.setLink("nomaster") },
	"standby cut off":          func(s scene) { s.standby.setLink("nomaster") },
	"link between the two cut": scene.cutLinkBetweenGuests,
	"home frozen":              func(s scene) { s.home.sendSignal(syscall.SIGSTOP) },
	"standby frozen":           func(s scene) { s.standby.sendSignal(syscall.SIGSTOP) },
	"home's agent killed":      func(s scene) { s.home.killProcess("agent") },
	"home's keeper killed":     func(s scene) { s.home.killProcess("keeper") },
	"leader killed":            scene.killLeader,
	"home's disk fails":        func(s scene) { s.failStoreDisk(s.home) },
	"standby's disk fails":     func(s scene) { s.failStoreDisk(s.standby) },
	"home's disk slow, standby cut off": func(s scene) {
		s.home.setStoreDisk("delay $disk 0 0 $disk 0 0 $disk 0 100")
		s.standby.setLink("nomaster")
	},
	"standby's disk slow, power cut of the home": func(s scene) {
		s.standby.setStoreDisk("delay $disk 0 0 $disk 0 50")
		s.home.cutPower()
	},
	"standby cut off, home's agent killed":    func(s scene) { s.standby.setLink("nomaster"); s.home.killProcess("agent") },
	"standby cut off, home's keeper killed":   func(s scene) { s.standby.setLink("nomaster"); s.home.killProcess("keeper") },
	"standby cut off, home's node stays down": scene.freezeWithoutAgent,
	"quorum lost, link cut":                   func(s scene) { s.killOutside(); s.cutLinkBetweenGuests() },
	"catch-up, power cut of the home":         func(s scene) { s.beginCatchUp(); s.home.cutPower() },
	"catch-up, power cut of the standby":      func(s scene) { s.beginCatchUp(); s.standby.cutPower() },
	"move, power cut of the home":             func(s scene) { s.beginMove(); s.home.cutPower() },
	"move, standby cut off":                   func(s scene) { s.beginMove(); s.standby.setLink("nomaster") },
	"upgrade of the home, standby cut off":    func(s scene) { s.home.beginUpgrade(); s.standby.setLink("nomaster") },
	"upgrade of the standby, home cut off":    func(s scene) { s.standby.beginUpgrade(); s.home.setLink("nomaster") },
}

// TestRandomFaults checks P29 and P30 under three databases. It goes through all kinds of faults in a random order before
// it repeats one. SELFWARE_MIRROR_FAULT selects the kinds that contain a text, and SELFWARE_MIRROR_DATABASE one database.
func TestRandomFaults(t *testing.T) {
	random, c := seed.Rand(t), newCluster(t)
	var databases []database
	var children []string
	for _, d := range []database{sqlite, postgres, mariadb} {
		if only := os.Getenv("SELFWARE_MIRROR_DATABASE"); only == "" || only == d.name {
			databases, children = append(databases, d), append(children, d.child(d.size))
		}
	}
	c.applyTree(children...)
	// No writer starts before all databases are set up, because it would leave an emulated guest too little time for initdb.
	for _, d := range databases {
		waitUntil(t, d.name+" listens", func() bool {
			return slices.ContainsFunc(c.guests, func(g *guest) bool { return g.acceptsConnections(d.port) })
		})
	}
	var writers []*writer
	for _, d := range databases {
		w := c.startWriter(d)
		w.pause.Store(int64(200 * time.Millisecond))
		w.waitForWrites()
		writers = append(writers, w)
	}
	var kinds []string
	for round := 1; round <= randomFaults; round++ {
		if len(kinds) == 0 {
			kinds = slices.DeleteFunc(slices.Sorted(maps.Keys(faults)), func(kind string) bool { return !strings.Contains(kind, os.Getenv("SELFWARE_MIRROR_FAULT")) })
			random.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
		}
		target := c.waitForVolumes("all volumes are protected", isProtected)[random.IntN(len(writers))]
		s := scene{c, target.User, c.guests[0], c.guests[1]}
		if target.Node != s.home.name() {
			s.home, s.standby = s.standby, s.home
		}
		t.Logf("%s: fault %d: %s, for %s on %s", time.Now().Format(time.TimeOnly), round, kinds[0], s.path, s.home.name())
		faults[kinds[0]](s)
		if random.IntN(2) == 0 {
			s.letFaultLast()
		} else { // the fault ends while the nodes are still reacting to it
			wait.Sleep(t.Context(), time.Duration(random.IntN(10))*time.Second)
		}
		c.repairEverything()
		for _, g := range c.guests {
			g.setStoreDisk("linear $disk 0")
		}
		var counts []string
		for _, w := range writers {
			w.checkNothingIsLost()
			counts = append(counts, fmt.Sprint(len(w.confirmedSoFar())))
		}
		c.checkNothingHangs()
		if round%5 == 0 || round == randomFaults {
			c.checkCopiesAreIdentical()
			t.Log("the copies are identical")
		}
		t.Logf("passed: %s; confirmed rows: %s", kinds[0], strings.Join(counts, ", "))
		kinds = kinds[1:]
	}
}

// checkNothingHangs fails the test unless both guests can sync all their file systems, which a frozen device prevents (P30).
func (c *cluster) checkNothingHangs() {
	c.t.Helper()
	for _, g := range c.guests {
		g.run("sync")
	}
}
