package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

// runWithExclusiveOnEach runs a scene in which each of three machines has an exclusive child.
func runWithExclusiveOnEach(t *testing.T, profile gossip.Profile, f func(s *sim, paths []string)) {
	t.Helper()
	scene(t, options{seed: 1, nodes: 3, profile: profile, drift: true}, func(s *sim) {
		spec := flatTree("one", tree.OneForOne, 3)
		spec.Exclusive = true
		s.apply(spec)
		s.waitUntilSettled(20 * time.Second)
		f(s, workers(spec))
	})
}

// TestProfilesKeepExclusiveRuns checks the table in docs/benchmarks.md.
func TestProfilesKeepExclusiveRuns(t *testing.T) {
	for profile, seconds := range map[gossip.Profile][3]float64{
		gossip.Fast: {0.4, 0.4, 0.2}, gossip.LAN: {2, 1.5, 1}, gossip.Cloud: {15, 7, 10}, gossip.WAN: {5, 4, 5},
	} {
		for i, what := range []string{"freeze", "disk-stall", "alone"} {
			t.Run(fmt.Sprint(profile, " ", what), func(t *testing.T) {
				runWithExclusiveOnEach(t, profile, func(s *sim, paths []string) {
					s.checkRunsSurvive(Fault{What: what, For: time.Duration(seconds[i] * float64(time.Second))}, paths)
				})
			})
		}
	}
}

// checkRunsSurvive injects a fault into the leader, into a follower, and into all machines at once.
func (s *sim) checkRunsSurvive(f Fault, paths []string) {
	for round := range 3 {
		var undos []func()
		for _, m := range [][]*machine{{s.leader()}, s.followers()[:1], s.machines}[round] {
			undos = append(undos, s.injectMachineFault(m, f))
		}
		s.killOnce(fmt.Sprint("shop/c", round+1)) // causes a write to the log
		time.Sleep(f.For)
		for _, undo := range undos {
			undo()
		}
		time.Sleep(decide.TimesOf(s.opt.profile).W() + 5*time.Second)
		s.checkFirstRuns(paths)
	}
}

// checkFirstRuns fails the test if one of the children was restarted.
func (s *sim) checkFirstRuns(paths []string) {
	for _, path := range paths {
		if runs := s.countLives(path); runs != 1 {
			s.t.Fatalf("%s has had %d runs", path, runs)
		}
	}
}

// ordinaryChildren are the children of a scene that checkRunsSurvive does not kill.
var ordinaryChildren = []string{"shop/c4", "shop/c5", "shop/c6"}

func TestPatientKeepsAllRuns(t *testing.T) {
	for what, seconds := range map[string]time.Duration{"freeze": 15, "disk-stall": 7, "alone": 10, "one-way-in": 10, "one-way-out": 10, "pair": 10} {
		t.Run(what, func(t *testing.T) {
			runWithExclusiveOnEach(t, gossip.Patient, func(s *sim, paths []string) {
				s.checkRunsSurvive(Fault{What: what, For: seconds * time.Second}, append(paths, ordinaryChildren...))
				s.noLoss()
			})
		})
	}
}

// TestPatientWaitsForASlowUpgrade pauses a machine just after its new agent has started. It takes a follower, because a new
// leader would probe the port of the previous leader, which only a real keeper holds open during an upgrade.
func TestPatientWaitsForASlowUpgrade(t *testing.T) {
	runWithExclusiveOnEach(t, gossip.Patient, func(s *sim, paths []string) {
		m := s.followers()[0]
		s.reload(m)
		resume := s.injectMachineFault(m, Fault{What: "freeze"})
		time.Sleep(15 * time.Second)
		resume()
		time.Sleep(30 * time.Second)
		s.checkFirstRuns(append(paths, ordinaryChildren...))
		s.noLoss()
	})
}

// reload replaces the agents of some machines at once, as `systemctl reload` does.
func (s *sim) reload(machines ...*machine) {
	for _, m := range machines {
		m.beginHandOver()
	}
	time.Sleep(decide.TimesOf(s.opt.profile).Grace / 2) // unlike a real keeper, the simulated one does not hold the port meanwhile
	for _, m := range machines {
		m.end("exec", (*process).die)
		m.boot()
	}
}

// TestCloudAndPatientMix also checks that the state never has the name patient, which version 0.6 would take for lan.
func TestCloudAndPatientMix(t *testing.T) {
	runWithExclusiveOnEach(t, gossip.Cloud, func(s *sim, paths []string) {
		for _, s.opt.profile = range []gossip.Profile{gossip.Patient, gossip.Cloud} {
			for _, m := range s.machines {
				s.reload(m)
				time.Sleep(30 * time.Second)
				s.checkFirstRuns(append(paths, ordinaryChildren...))
				if recorded := s.leader().p.node.Machine().Roster().Node(m.id).Profile; recorded != "cloud" {
					s.t.Fatalf("the state has the profile %q for %s", recorded, m.name)
				}
			}
		}
	})
}

// TestReloadFromLANToPatient follows docs/guides/maintenance.md.
func TestReloadFromLANToPatient(t *testing.T) {
	runWithExclusiveOnEach(t, gossip.LAN, func(s *sim, paths []string) {
		s.opt.profile = gossip.Patient
		first := s.followers()[0]
		s.reload(first)
		time.Sleep(time.Second) // the leader refuses it meanwhile
		s.reload(s.others(first)...)
		time.Sleep(10 * time.Second)
		s.checkRunsSurvive(Fault{What: "freeze", For: 15 * time.Second}, append(paths, ordinaryChildren...))
	})
}

// TestPatientDelaysNoMirror cuts the power of a mirror's home or standby, and waits until the other machine may write alone.
func TestPatientDelaysNoMirror(t *testing.T) {
	const volume = "shop/data"
	for _, role := range []string{"home", "standby"} {
		took := make(map[gossip.Profile]time.Duration)
		for _, profile := range []gossip.Profile{gossip.Cloud, gossip.Patient} {
			bubble(t, options{seed: 1, nodes: 3, profile: profile, stores: true, mirrors: true}, func(s *sim) {
				s.formCluster()
				s.waitForMirrorHosts()
				s.apply(mirroredTree(1))
				s.waitUntilSettled(time.Minute)
				dead, began := s.machineWithCopy(role+" of "+volume), time.Now()
				dead.cutPower()
				s.waitUntil(time.Minute, "the child runs with one copy", func() (isAlone bool) {
					s.view(func(v fsm.View) { now, _ := v.Volume(volume); isAlone = !now.Mirror.IsProtected() })
					child, _ := s.status("shop/c1")
					return isAlone && child.Phase == tree.PhaseRunning && child.Node != dead.id
				})
				took[profile] = time.Since(began)
			})
		}
		t.Logf("without the %s: %v", role, took)
		if took[gossip.Patient] > took[gossip.Cloud]+5*time.Second { // only one of the two may need an election
			t.Errorf("the loss of the %s takes longer with patient", role)
		}
	}
}

// TestChangeOfProfileInAnyOrder changes the profile of one machine after the other, with a stop of the node or only of its
// agent. The last machine is cut off meanwhile, and keeps its lease.
func TestChangeOfProfileInAnyOrder(t *testing.T) {
	for from, to := range map[gossip.Profile]gossip.Profile{gossip.LAN: gossip.Cloud, gossip.Cloud: gossip.LAN, gossip.Patient: gossip.LAN} {
		for how, end := range map[string]func(*machine){"stop": (*machine).crash, "handover": (*machine).handOver} {
			for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
				t.Run(fmt.Sprint(from, " to ", to, " ", how, " ", order), func(t *testing.T) {
					runWithExclusiveOnEach(t, from, func(s *sim, _ []string) {
						heal := s.cut(s.machines[order[2]], "alone")
						s.opt.profile = to
						for step, i := range order {
							if step == 2 {
								time.Sleep(30 * time.Second)
								heal()
							}
							end(s.machines[i])
							s.machines[i].boot()
							time.Sleep(time.Second)
						}
						s.waitUntilSettled(time.Minute)
						s.checkExclusiveLives()
					})
				})
			}
		}
	}
}

// TestAdoptedChildKeepsItsLongLease kills an agent with a shorter profile between its admission and its first renewal.
func TestAdoptedChildKeepsItsLongLease(t *testing.T) {
	runWithExclusiveOnEach(t, gossip.Cloud, func(s *sim, _ []string) {
		m := s.followers()[0]
		m.killAgent()
		s.opt.profile = gossip.LAN
		for _, other := range s.others(m) {
			other.crash()
			other.boot()
		}
		time.Sleep(3 * time.Second)
		s.net.SetLatency(50*time.Millisecond, 0)
		m.boot()
		s.waitUntil(time.Minute, "the node is admitted", func() bool {
			return s.leader() != nil && s.leader().p.node.Machine().Roster().Node(m.id).Profile == "lan"
		})
		m.killAgent()
		time.Sleep(30 * time.Second)
		s.checkExclusiveLives()
	})
}
