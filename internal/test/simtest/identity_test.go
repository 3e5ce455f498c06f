package simtest

import (
	"testing"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/reach"
)

// TestExclusiveOfSwappedMachines: two machines come back with each other's address.
func TestExclusiveOfSwappedMachines(t *testing.T) {
	need.NoRaceDetector(t, raftAddressRace)
	runExclusiveScenes(t, false, func(s *sim, m *machine, _ string) {
		other := s.followers()[0]
		if other == m {
			other = s.followers()[1]
		}
		m.crash()
		other.crash()
		m.ip, other.ip = other.ip, m.ip
		m.boot()
		other.boot()
	})
}

// TestExclusiveOfMovedMachines: all machines come back, each with a new address.
func TestExclusiveOfMovedMachines(t *testing.T) {
	need.NoRaceDetector(t, raftAddressRace)
	runExclusiveScenes(t, true, func(s *sim, _ *machine, _ string) { s.takeAllDown("crash-all-move")() })
}

// TestExclusiveOfCopiedMachine: a machine is stopped and copied. Either one is started first, at
// another address, and the other one then several times, while a voter stands still now and then.
func TestExclusiveOfCopiedMachine(t *testing.T) {
	need.NoRaceDetector(t, raftAddressRace)
	for _, copyFirst := range []bool{false, true} {
		runExclusiveScenes(t, false, func(s *sim, m *machine, _ string) {
			m.stop()
			img := m.copyDisk()
			twin := newMachine(s, len(s.machines))
			twin.id, twin.name, twin.twin, twin.seq, twin.lineage = m.id, m.name, true, img.seq, img.Lineage
			twin.replaceDisk(img.disk)
			m.changeAddress()
			first, second := m, twin
			if copyFirst {
				first, second = twin, m
			}
			first.boot()
			time.Sleep(3 * time.Second)
			for range 3 {
				second.boot()
				time.Sleep(2 * time.Second)
				if x := s.followers()[0]; x != m {
					x.freeze()
					time.Sleep(time.Second)
					x.thaw()
				}
				second.crash()
			}
			if copyFirst { // who was refused begins anew
				twin.crash()
				m.wipe()
				m.boot()
			}
		})
	}
}

// TestExclusiveOfRecoveredCluster: one node is recovered alone, and runs everything. Its operator may remove the
// majority that it left behind, and replace the keys. Then that majority comes back.
func TestExclusiveOfRecoveredCluster(t *testing.T) {
	steps := make(map[string]int)
	runExclusiveScenesWith(t, options{keys: true}, true, func(s *sim, m *machine, path string) {
		lost := s.followers()
		for _, x := range append(lost, m) {
			x.crash()
		}
		m.recover()
		m.boot()
		s.waitUntilMoved(lost[0], path)
		for _, step := range s.cleanUpAfterRecovery(m, lost) {
			steps[step]++
		}
		for _, x := range lost {
			x.boot()
		}
		for _, x := range lost {
			s.waitUntil(5*time.Second, x.name+" is told to stop", x.hasLeft)
			x.crash()
		}
		for _, x := range lost {
			x.wipe()
			x.cluster, x.ring = m.cluster, newKeyring(s.t, m.ring.token())
			x.boot()
		}
	})
	for _, step := range []string{"leave", "forget", "rotate"} {
		reach.NewCounter(t, step).Add(steps[step])
	}
}

// cleanUpAfterRecovery draws what an operator does about the lost machines, does it on the survivor, and names the steps.
func (s *sim) cleanUpAfterRecovery(survivor *machine, lost []*machine) (steps []string) {
	node, ctx := survivor.p.node, s.t.Context()
	s.waitUntil(time.Minute, "the survivor leads", node.Leads)
	time.Sleep(time.Second) // it has a session with itself
	did := func(step string, err error) {
		s.notef("%s after the recovery", step)
		if err != nil {
			s.t.Fatalf("cannot %s: %v", step, err)
		}
		steps = append(steps, step)
	}
	for _, x := range lost {
		if survivor.randomFraction() < 0.25 {
			continue
		}
		did("leave", node.Leave(ctx, x.id, ""))
		if survivor.randomFraction() < 0.5 {
			_, err := s.client.do(fsm.Command{Type: fsm.TypeForget, Node: &fsm.NodeRef{ID: x.id}})
			did("forget", err)
		}
	}
	if survivor.randomFraction() < 0.5 {
		did("rotate", node.Rotate(ctx, ""))
	}
	return steps
}

// recover makes the machine, which is down, the only voter of its cluster.
func (m *machine) recover() {
	m.s.t.Helper()
	store, err := m.disk.Open(raftstore.Config{})
	if err != nil {
		m.s.t.Fatal(err)
	}
	if err := cluster.Recover(store, m.id, m.ip+":7401", gossip.LAN); err != nil {
		m.s.t.Fatal(err)
	}
	if err := store.Close(); err != nil {
		m.s.t.Fatal(err)
	}
	m.cluster = mux.RecoveredID(m.cluster)
}
