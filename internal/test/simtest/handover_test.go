package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/supervisor/core"
)

// These scenarios show which ends of an agent leave restarts reserved (P3).

// reservedRestarts adds up the restarts that are reserved for the children of tree "t".
func (s *sim) reservedRestarts() (held int) {
	s.viewTree("t", func(t *core.Tree) {
		for _, c := range t.Children() {
			held += c.Budget.Held
		}
	})
	return held
}

// bootAndRest starts a machine's node, and waits until the leader has accepted it and all is quiet.
func (s *sim) bootAndRest(m *machine) {
	s.t.Helper()
	m.boot()
	time.Sleep(5 * time.Second)
	s.waitUntilSettled(30 * time.Second)
}

// TestOrderlyEndReservesNoRestarts: each node, the leader included, ends in order three times. A child
// has all its restarts afterwards.
func TestOrderlyEndReservesNoRestarts(t *testing.T) {
	ends := []struct {
		name string
		end  func(*machine)
	}{
		{"upgrade", (*machine).handOver},
		{"stop", (*machine).stop},
		{"upgrade so slow that the node is lost", func(m *machine) { m.handOver(); time.Sleep(30 * time.Second) }},
	}
	for _, tt := range ends {
		for _, nodes := range []int{1, 3} {
			t.Run(fmt.Sprintf("%s, %d nodes", tt.name, nodes), func(t *testing.T) {
				cutScene(t, 1, nodes, gossip.LAN, func(s *sim) {
					for round := range 3 * nodes {
						m := s.machines[round%nodes]
						tt.end(m)
						s.bootAndRest(m)
						if held := s.reservedRestarts(); held != 0 {
							s.failf("round %d, %s: %d restarts are reserved", round, m.name, held)
						}
					}
					if n := s.crashUntilTreeFails(s.procs.Running()[0].Path); n != 5 {
						s.failf("%d restarts, want 5", n)
					}
					s.waitUntilSettled(30 * time.Second)
				})
			})
		}
	}
}

// TestCrashedAgentKeepsRestartsReserved: nobody knows what a crashed agent did, even if the next agent
// ends in order before it has reached a leader.
func TestCrashedAgentKeepsRestartsReserved(t *testing.T) {
	cutScene(t, 1, 1, gossip.LAN, func(s *sim) {
		m := s.machines[0]
		m.killAgent()
		m.boot()
		m.handOver()
		s.bootAndRest(m)
		if held := s.reservedRestarts(); held != 6*2 {
			s.failf("%d restarts are reserved, want 2 for each of 6 children", held)
		}
	})
}

// TestUpgradeWithUnreportedRestarts: a disconnected node restarts a child twice, and is upgraded before
// it can report that. The child gets only the rest of its five restarts.
func TestUpgradeWithUnreportedRestarts(t *testing.T) {
	cutScene(t, 1, 3, gossip.LAN, func(s *sim) {
		m := s.followers()[0]
		path := s.anyOn(m)
		undo := s.cut(m, "alone")
		for range 20 {
			time.Sleep(time.Second)
			m.p.procs.Kill(path, "SIGKILL")
		}
		if n := s.aloneOf(path); n != 2 {
			s.failf("%s was restarted %d times without a leader, want 2", path, n)
		}
		m.handOver()
		undo()
		s.bootAndRest(m)
		s.spendUntilDelayed(path, 3)
		time.Sleep(10 * time.Minute) // the period of the restart limit
		s.waitUntilSettled(30 * time.Second)
	})
}
