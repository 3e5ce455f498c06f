package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/gossip"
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
		for _, path := range paths {
			if runs := s.countLives(path); runs != 1 {
				s.t.Fatalf("after round %d, %s has had %d runs", round, path, runs)
			}
		}
	}
}

// TestChangeOfProfileInAnyOrder changes the profile of one machine after the other, with a stop of the node or only of its
// agent. The last machine is cut off meanwhile, and keeps its lease.
func TestChangeOfProfileInAnyOrder(t *testing.T) {
	for from, to := range map[gossip.Profile]gossip.Profile{gossip.LAN: gossip.Cloud, gossip.Cloud: gossip.LAN} {
		for how, end := range map[string]func(*machine){"stop": (*machine).crash, "handover": (*machine).handOver} {
			for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
				t.Run(fmt.Sprint(to, " ", how, " ", order), func(t *testing.T) {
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
