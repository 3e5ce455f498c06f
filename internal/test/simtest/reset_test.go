package simtest

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// loseLeader kills the leader and waits for another one.
func (s *sim) loseLeader() (old *machine) {
	s.t.Helper()
	s.waitUntil(20*time.Second, "a leader", func() bool { return s.leader() != nil })
	old = s.leader()
	old.crash()
	s.waitUntil(20*time.Second, "another leader", func() bool { return s.leader() != nil })
	return old
}

// TestResetOverLeaders: a child has spent its budget and waits for its next restart, while a node
// that is cut off still has what it was lent. An operator resets the tree, the leader dies,
// and the child restarts under the next one, which knows who reset it and why. The restarts
// since then, the node's own among them, are no more than the budget. After another reset
// the child has all of it again.
func TestResetOverLeaders(t *testing.T) {
	for seed := range uint64(4) {
		cutScene(t, seed+1, 5, gossip.Fast, func(s *sim) {
			m := s.followers()[0]
			path := s.anyOn(m)
			undo := s.cut(m, "alone")
			s.waitUntil(10*time.Second, "it runs elsewhere", func() bool {
				st, _ := s.status(path)
				return st.Node != m.id && st.Phase == tree.PhaseRunning
			})
			s.spendUntilDelayed(path, 3)
			old := s.reset(path, "the disk was full")
			if st, _ := s.status(path); st.Phase != tree.PhaseBackoff {
				s.failf("a reset starts nothing, and %s is %s", path, st.Phase)
			}
			if err := s.runVerb("restart", path, ""); err != nil {
				s.failf("cannot restart: %v", err)
			}
			s.waitUntil(10*time.Second, "the tree runs again", func() bool { return s.treeStatus("t") == tree.TreeRunning })
			for range 5 {
				m.procs.Kill(path, "SIGKILL")
				time.Sleep(time.Second)
			}
			for range 3 {
				s.crashOnce(path)
			}
			if st, _ := s.status(path); s.aloneOf(path) != 2 || st.Budget.Used != 3 || st.Budget.Held != 2 {
				s.failf("%d restarts alone, lent 2; budget %v", s.aloneOf(path), st.Budget)
			}
			undo()
			old.boot()
			s.waitUntilSettled(60 * time.Second)
			s.waitUntil(5*time.Second, "all is told", func() bool { return s.hasLocalRestartDecision(path) })
			if st, _ := s.status(path); st.Budget.Used != 5 || st.Budget.Held != 0 {
				s.failf("5 restarts since the reset, and the budget is %v", st.Budget)
			}
			s.reset(path, "a new release").boot()
			s.waitUntilSettled(30 * time.Second)
			if n := s.crashUntilTreeFails(path); n != 5 {
				s.failf("%d restarts after a reset, of 5", n)
			}
			s.waitUntilSettled(30 * time.Second)
			s.fillOutcome(&outcome{})
		})
	}
}

// reset has the restarts in the tree forgotten, and then the leader dies. The decisions
// about a path say who did it and why, to the next one too.
func (s *sim) reset(path, why string) (old *machine) {
	s.t.Helper()
	if _, err := s.client.do(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "reset", Path: "t", Why: why}}); err != nil {
		s.failf("cannot reset: %v", err)
	}
	old = s.loseLeader()
	told := false
	s.viewTree("t", func(t *core.Tree) {
		for _, d := range t.History(path) {
			told = told || d.Verdict == tree.VerdictReset && d.Cause.Detail == "user: "+why
		}
	})
	if !told {
		s.failf("no decision about %s says who reset it, and why", path)
	}
	return old
}
