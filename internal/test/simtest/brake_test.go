package simtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// This file checks the brake, which holds back suspicions and losses while many nodes are silent.

// runBrakeScenes runs a scene with lan and with patient. Each machine has a child of the tree "plain", and an exclusive child of
// the tree "one".
func runBrakeScenes(t *testing.T, opt options, f func(s *sim)) {
	t.Helper()
	need.NotShort(t)
	for _, opt.profile = range []gossip.Profile{gossip.LAN, gossip.Patient} {
		t.Run(string(opt.profile), func(t *testing.T) {
			opt.verbose = verbose()
			bubble(t, opt, func(s *sim) {
				s.formCluster()
				for _, name := range []string{"plain", "one"} {
					spec := flatTree(name, tree.OneForOne, opt.nodes)
					spec.Exclusive = name == "one"
					s.apply(spec)
					s.waitUntilSettled(20 * time.Second)
				}
				time.Sleep(chanceOf(opt.seed).between(time.Second, 2*time.Second))
				f(s)
				s.checkExclusiveLives()
			})
		})
	}
}

// checkBrakeHeld checks that no node was suspected or lost, and that only exclusive children have restarted.
func (s *sim) checkBrakeHeld() {
	s.waitUntilSettled(time.Minute)
	for _, l := range s.procs.Lives() {
		if !l.Exclusive && !stoppedAt(&l).IsZero() {
			s.failf("P16: many nodes were silent together, and a healthy child was restarted: %v", &l)
			break
		}
	}
	s.checkOnlySuspect(nil, s.began)
	s.noLoss()
}

// TestBrakeOutlastsSilentVoters silences two of five voters for almost as long as the brake allows.
func TestBrakeOutlastsSilentVoters(t *testing.T) {
	for i, what := range []string{"freeze", "alone"} {
		t.Run(what, func(t *testing.T) {
			runBrakeScenes(t, options{seed: uint64(i + 1), nodes: 5, drift: true}, func(s *sim) {
				length := decide.TimesOf(s.opt.profile).Unreachable - 3*time.Second
				if what == "alone" {
					length -= 2 * time.Second // a dial that began during the cut has to time out
				}
				plan := Plan{Safety: length + 5*time.Second}
				for _, m := range s.followers()[:2] {
					plan.add(Fault{What: what, Who: m.name, For: length})
				}
				s.runFaultPhase(plan)
				s.checkBrakeHeld()
			})
		})
	}
}

// TestBrakeOutlastsSlowReturn silences half of the worker nodes. They come back one by one, so for most of the time fewer than a
// third of the nodes are silent.
func TestBrakeOutlastsSlowReturn(t *testing.T) {
	runBrakeScenes(t, options{seed: 1, nodes: 63, workerNodes: 60}, func(s *sim) {
		plan := Plan{Safety: 20 * time.Second}
		for i, m := range s.workerNodes()[:30] {
			plan.add(Fault{What: "freeze", Who: m.name, For: 3*time.Second + time.Duration(i)*450*time.Millisecond})
		}
		s.runFaultPhase(plan)
		s.checkBrakeHeld()
	})
}

// TestBrakeHandlesRealLosses cuts the power of two of five machines.
func TestBrakeHandlesRealLosses(t *testing.T) {
	runBrakeScenes(t, options{seed: 1, nodes: 5}, func(s *sim) {
		times, dead, began := decide.TimesOf(s.opt.profile), s.followers()[:2], time.Now()
		for _, m := range dead {
			m.cutPower()
		}
		s.runFaultPhase(Plan{Safety: max(times.Unreachable, times.W()) + 2*time.Second})
		s.checkFailedOver("plain", began, times.Unreachable+time.Second)
		s.checkFailedOver("one", began, times.W()+time.Second)
	})
}

// TestBrakeIgnoresCrashes kills two of five nodes. Their ports refuse connections, so there is no reason to wait.
func TestBrakeIgnoresCrashes(t *testing.T) {
	runBrakeScenes(t, options{seed: 1, nodes: 5}, func(s *sim) {
		began := time.Now()
		for _, m := range s.followers()[:2] {
			m.crash()
		}
		s.runFaultPhase(Plan{Safety: 2 * time.Second})
		s.checkFailedOver("plain", began, time.Second)
	})
}

// TestBrakeDelaysNoSingleLoss cuts the power of the leader. All other nodes then need a new session, and worker nodes notice
// that only after seconds.
func TestBrakeDelaysNoSingleLoss(t *testing.T) {
	for seed, workerNodes := range []int{0, 2, 2, 9} {
		t.Run(fmt.Sprintf("seed %d with %d worker nodes", seed+1, workerNodes), func(t *testing.T) {
			runBrakeScenes(t, options{seed: uint64(seed + 1), nodes: 3 + workerNodes, workerNodes: workerNodes}, func(s *sim) {
				limit := map[gossip.Profile]time.Duration{gossip.LAN: s.silenceBound(), gossip.Patient: 18500 * time.Millisecond}[s.opt.profile]
				dead, began := s.leader(), time.Now()
				dead.cutPower()
				s.runFaultPhase(Plan{Safety: reactionLimit})
				if s.opt.profile == gossip.Patient && len(s.oracle.suspicions) == 0 {
					s.failf("P38: the previous leader is not suspect after %v", reactionLimit)
				}
				s.runFaultPhase(Plan{Safety: limit})
				s.checkFailedOver("plain", began, limit)
				s.checkOnlySuspect(dead, began)
			})
		})
	}
}

// checkFailedOver checks that a fault has ended some children of a tree, and that each had a new process within limit.
func (s *sim) checkFailedOver(name string, fault time.Time, limit time.Duration) {
	lives := slices.DeleteFunc(s.procs.Lives(), func(l simproc.Life) bool { return tree.TreeName(l.Path) != name })
	ended := slices.DeleteFunc(slices.Clone(lives), func(l simproc.Life) bool { return !l.End.Equal(fault) })
	if len(ended) == 0 {
		s.failf("the fault ended no child of %s, so nothing is shown", name)
	}
	for _, old := range ended {
		i := slices.IndexFunc(lives, func(l simproc.Life) bool { return l.Path == old.Path && l.Start.After(fault) })
		if i < 0 || lives[i].Start.Sub(fault) > limit {
			s.failf("P5: %s has no new process within %v of the loss of its machine", old.Path, limit)
		}
	}
}
