package simtest

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// longestDelayedRestart is how long a restart may wait for its restart limit. The longest max_seconds of a plan is a
// minute, and the wait is rounded up to the next second.
const longestDelayedRestart = time.Minute + 2*time.Second

// hasDelayedRestart reports whether a child is in a back-off, and has had to wait for its restart limit.
func (s *sim) hasDelayedRestart() (found bool) {
	wasDelayed := func(d tree.Decision) bool { return isDelayed(new(d.InWords())) }
	s.view(func(v fsm.View) {
		for _, name := range v.TreeNames() {
			t := v.Tree(name)
			for _, c := range t.Children() {
				found = found || c.Phase == tree.PhaseBackoff && slices.ContainsFunc(t.History(c.Path), wasDelayed)
			}
		}
	})
	return found
}

// TestCrashDuringPauseLeavesRestartLimitWhole covers restarts that are reserved for a node which never lost its session.
// The node has not learned of the pause when it reports the crash, so restarts are reserved until it has its new orders.
func TestCrashDuringPauseLeavesRestartLimitWhole(t *testing.T) {
	cutScene(t, 1, 3, gossip.LAN, func(s *sim) {
		m := s.followers()[0]
		path := s.anyOn(m)
		if err := s.runVerb("pause", path, ""); err != nil {
			t.Fatal(err)
		}
		m.p.procs.Kill(path, "SIGKILL")
		s.waitUntil(5*time.Second, path+" waits for the resume", func() bool {
			st, _ := s.status(path)
			return st.Phase == tree.PhasePaused
		})
		s.waitUntil(5*time.Second, "no restarts are reserved", func() bool {
			st, _ := s.status(path)
			return st.Budget.Held == 0
		})
		if err := s.runVerb("resume", path, ""); err != nil {
			t.Fatal(err)
		}
		s.waitUntilSettled(10 * time.Second)
		if n := s.crashUntilTreeFails(path); n != 5 {
			s.failf("%d restarts after the pause, want all 5", n)
		}
		s.waitUntilSettled(30 * time.Second)
	})
}
