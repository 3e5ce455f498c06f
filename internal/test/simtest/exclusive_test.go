package simtest

import (
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// runExclusiveScenes runs scenes that also have a tree "one" of three exclusive children, on machines whose
// clocks drift. f receives a machine on which one of the children runs: the leader's if leads is set,
// otherwise another.
func runExclusiveScenes(t *testing.T, leads bool, f func(s *sim, m *machine, path string)) {
	t.Helper()
	runExclusiveScenesWith(t, options{}, leads, f)
}

// runExclusiveScenesWith is runExclusiveScenes with further options.
func runExclusiveScenesWith(t *testing.T, opt options, leads bool, f func(s *sim, m *machine, path string)) {
	t.Helper()
	for _, profile := range []gossip.Profile{gossip.LAN, gossip.Fast} {
		for seed := range uint64(4) {
			opt.seed, opt.nodes, opt.profile, opt.drift = seed+1, 3, profile, true
			scene(t, opt, func(s *sim) {
				spec := flatTree("one", tree.OneForOne, 3) // one on each
				spec.Exclusive = true
				s.apply(spec)
				s.waitUntilSettled(20 * time.Second)
				for _, path := range workers(spec) {
					st, _ := s.status(path)
					if m := s.machineNamed(st.Node); (m == s.leader()) == leads {
						f(s, m, path)
						s.waitUntilSettled(30 * time.Second)
						s.checkPromises()
						return
					}
				}
				s.t.Fatal("no exclusive child is where it should be")
			})
		}
	}
}

// waitUntilMoved waits until a child runs on another machine, and no longer than promised.
func (s *sim) waitUntilMoved(m *machine, path string) {
	s.t.Helper()
	took := s.waitUntil(s.fenceBound(), path+" runs elsewhere", func() bool {
		st, _ := s.status(path)
		return st.Phase == tree.PhaseRunning && st.Node != m.id
	})
	s.t.Logf("seed %d, %s: elsewhere after %v", s.opt.seed, s.opt.profile, took)
}

// TestExclusiveOfPausedAgent: the agent stands still, be it the leader's; its keeper
// ends the exclusive life before another begins.
func TestExclusiveOfPausedAgent(t *testing.T) {
	for _, leads := range []bool{false, true} {
		runExclusiveScenes(t, leads, func(s *sim, m *machine, path string) {
			m.pause()
			s.waitUntilMoved(m, path)
			if s.procs.Counts().Fenced == 0 {
				s.failf("no keeper has ended an exclusive life")
			}
			time.Sleep(10 * time.Second)
			m.resume()
		})
	}
}

// TestExclusiveOfKilledAgent: an agent that is soon back finds its children as they
// were; of one that stays away, the keeper ends the exclusive ones.
func TestExclusiveOfKilledAgent(t *testing.T) {
	runExclusiveScenes(t, false, func(s *sim, m *machine, path string) {
		was, _ := s.status(path)
		m.killAgent()
		time.Sleep(100 * time.Millisecond)
		m.boot()
		s.waitUntilSettled(20 * time.Second)
		if now, _ := s.status(path); now.Epoch != was.Epoch || s.procs.Counts().Adopted == 0 {
			s.failf("%s@%v is @%v after the agent's restart; %d lives adopted", path, was.Epoch, now.Epoch, s.procs.Counts().Adopted)
		}
		m.killAgent()
		s.waitUntilMoved(m, path)
		m.boot()
	})
}

// TestExclusiveOfDeadLeader: the machine that leads loses its power.
func TestExclusiveOfDeadLeader(t *testing.T) {
	runExclusiveScenes(t, true, func(s *sim, m *machine, path string) {
		m.cutPower()
		s.waitUntilMoved(m, path)
		m.boot()
	})
}

// TestExclusiveOfFrozenMachine: a whole machine stands still for longer than its lease.
// The old life may run beside the new one after the thaw, for less than 100 ms, and
// does: else this would show nothing.
func TestExclusiveOfFrozenMachine(t *testing.T) {
	longest, runs := time.Duration(0), 0
	runExclusiveScenes(t, false, func(s *sim, m *machine, path string) {
		s.procs.Script(path, simproc.Script{Hang: true})
		m.freeze()
		s.waitUntilMoved(m, path)
		time.Sleep(5 * time.Second)
		m.thaw()
		time.Sleep(time.Second)
		longest = max(longest, s.checkExclusiveLives())
		runs++
	})
	t.Logf("longest overlap after a thaw, of %d: %v", runs, longest)
	if longest == 0 {
		t.Error("no life overlapped another: nothing is shown")
	}
}

// TestExclusiveOfCutSession: only the session is cut; the node's other children stay
// until it is lost, its exclusive ones do not.
func TestExclusiveOfCutSession(t *testing.T) {
	for _, way := range []string{"", "-in", "-out"} {
		runExclusiveScenes(t, false, func(s *sim, m *machine, path string) {
			undo := s.cutClass(m, "session", way)
			s.waitUntilMoved(m, path)
			undo()
		})
	}
}
