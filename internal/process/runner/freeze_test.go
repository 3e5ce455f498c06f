package runner

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/keepertest"
)

// frozenVolume is the path of the volume of startWriter.
var frozenVolume = []string{"/a"}

// startWriter starts s on frozenVolume, with a daemon that appends to a file. It returns the size of that file, and the
// cgroup of the child.
func (g *rig) startWriter(s Spec) (size func() int64, cgroup string) {
	g.Helper()
	if g.CheckCanFreeze() != nil {
		g.Skip("needs cgroup v2")
	}
	log := filepath.Join(g.TempDir(), "log")
	s.Folders, s.Argv = volumesNamed(1, "a"), []string{"sh", "-c", `setsid sh -c 'while :; do echo >>"$0"; sleep 0.001; done' "$0" & wait`, log}
	g.start(s)
	g.wait("c", Up)
	size = func() int64 {
		info, err := os.Stat(log)
		if err != nil {
			return 0
		}
		return info.Size()
	}
	eventually(g, "the child writes", func() bool { return size() > 0 })
	g.mu.Lock()
	defer g.mu.Unlock()
	return size, g.byKey["c"].family.Cgroup
}

func (g *rig) freeze(limit time.Duration) (thaw func() bool) {
	g.Helper()
	thaw, err := g.FreezeVolumes(g.Context(), frozenVolume, limit)
	if err != nil {
		g.Fatal(err)
	}
	return thaw
}

func (g *rig) expectGrowth(size func() int64) {
	g.Helper()
	before := size()
	eventually(g, "the child writes again", func() bool { return size() > before })
}

func TestFreezeStopsAllProcessesAndHealthChecks(t *testing.T) {
	g, server, clock := newRig(t, Config{Store: newFakeStore(t)}), newPatient(t), newPatient(t)
	size, _ := g.startWriter(Spec{Liveness: &Liveness{HTTP: server.URL, Interval: probeOften, Timeout: patience, FailureThreshold: 1}})
	g.start(Spec{Key: "other", Argv: sleepsLong, Liveness: &Liveness{HTTP: clock.URL, Interval: probeOften, Timeout: patience}})
	thaw := g.freeze(time.Hour)
	server.ill.Store(true)
	before := size()
	clock.askedAgain(t)
	clock.askedAgain(t)
	if size() != before {
		t.Error("P28: a frozen child has written")
	}
	server.ill.Store(false)
	if !thaw() {
		t.Error("the freeze has not held")
	}
	g.expectGrowth(size)
	server.askedAgain(t)
	if live := g.Live(); len(live) != 2 || live[0].Stopping {
		t.Errorf("after the freeze, the children are %+v", live)
	}
	if _, err := g.FreezeVolumes(t.Context(), frozenVolume, 0); err == nil {
		t.Error("a volume with a user counts as unused")
	}
}

func TestFreezeDelaysNoStopAndNoStart(t *testing.T) {
	g := newRig(t, Config{Store: newFakeStore(t)})
	g.startWriter(Spec{Grace: time.Hour})
	thaw := g.freeze(time.Hour)
	g.Stop("c", "test")
	if g.wait("c", Exited); thaw() {
		t.Error("P28: the freeze counts as held, although the child was stopped")
	}
	thaw = g.freeze(0)
	g.start(Spec{Argv: sleepsLong, Folders: volumesNamed(1, "a")})
	if g.wait("c", Up); thaw() {
		t.Error("P28: the freeze counts as held, although a child has started")
	}
}

func TestChildThatStartsIsNotFrozen(t *testing.T) {
	g := newRig(t, Config{Store: newFakeStore(t)})
	if g.CheckCanFreeze() != nil {
		t.Skip("needs cgroup v2")
	}
	g.start(Spec{Argv: sleepsLong, Folders: volumesNamed(1, "a"), MinUptime: time.Hour})
	g.wait("c", Spawned)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := g.FreezeVolumes(ended, frozenVolume, time.Hour); err == nil || !strings.Contains(err.Error(), "still starting") {
		t.Errorf("got %v", err)
	}
}

func TestKeeperThawsWithoutItsAgent(t *testing.T) {
	h := newHeirs(t, 2)
	h.store = newFakeStore(t)
	g := h.next()
	size, cgroup := g.startWriter(Spec{})
	f, err := g.beginFreeze(frozenVolume, 100*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	f.timer.Stop() // as if the agent hung
	eventually(t, "the deadline has passed", func() bool { return BootTime() > f.until })
	g.expectGrowth(size)
	if g.thaw(f) {
		t.Error("P28: the freeze counts as held after its deadline")
	}
	g.freeze(time.Hour)
	h.crash(g)
	eventually(t, "the child is thawed", func() bool { return cgroupHas(cgroup, "cgroup.freeze", "0") })
	h.next().expectGrowth(size)
}

func TestExpiredLeaseKillsAFrozenChild(t *testing.T) {
	g := newRig(t, Config{Store: newFakeStore(t)})
	g.Hold(BootTime() + time.Hour)
	g.startWriter(Spec{Exclusive: true})
	thaw := g.freeze(time.Hour)
	g.Hold(BootTime())
	if end := g.wait("c", Exited); !end.Fenced || thaw() {
		t.Errorf("got %+v, or the freeze counts as held", end)
	}
}

func TestNodeWithoutCgroupsRefusesToFreeze(t *testing.T) {
	h := &heirs{T: t, dir: t.TempDir(), store: newFakeStore(t)}
	h.keeper, h.conns = keepertest.Start(t, h.dir, 1, keepertest.Options{GroupsOnly: true})
	g := h.next()
	g.start(Spec{Argv: sleepsLong, Folders: volumesNamed(1, "a")})
	g.wait("c", Up)
	if _, err := g.FreezeVolumes(t.Context(), frozenVolume, time.Second); err == nil || !strings.Contains(err.Error(), "has no cgroups") {
		t.Errorf("got %v", err)
	}
}
