package simtest

import (
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
)

// TestCrashedLeaderIsReplacedAtOnce: one election, which ends before any voter's timeout, even while entries are on
// their way.
func TestCrashedLeaderIsReplacedAtOnce(t *testing.T) {
	for _, nodes := range []int{3, 5} {
		for seed := range uint64(4) {
			scene(t, options{seed: seed + 1, nodes: nodes, profile: gossip.LAN}, func(s *sim) {
				old := s.leader()
				term := old.p.node.Term()
				s.client.send(drainCommand(old.id, false))
				<-time.After(time.Duration(seed) * 300 * time.Microsecond)
				old.crash()
				s.waitUntil(decide.TimesOf(gossip.LAN).Heartbeat/4, "a new leader", func() bool { return s.leader() != nil })
				s.awayFrom(old, 500*time.Millisecond)
				if got := s.leader().p.node.Term(); got != term+1 {
					s.failf("the term went from %d to %d", term, got)
				}
			})
		}
	}
}

// TestBadLinksStartNoElection: faults that look like a crash of the leader to a minority of the voters at a time, or
// only partly.
func TestBadLinksStartNoElection(t *testing.T) {
	// block is a firewall that resets the connections between two machines and rejects new ones.
	block := func(s *sim, a, b *machine, d time.Duration) {
		s.net.Reject(a.ip, b.ip, true)
		s.net.Reject(b.ip, a.ip, true)
		s.net.Reset(a.ip, b.ip, "")
		<-time.After(d)
		s.net.Reject(a.ip, b.ip, false)
		s.net.Reject(b.ip, a.ip, false)
	}
	for name, fault := range map[string]func(s *sim, leader *machine, others []*machine){
		"one-sided partition": func(s *sim, leader *machine, others []*machine) {
			s.net.Cut(leader.ip, others[0].ip, true)
			s.net.Reset(leader.ip, others[0].ip, "")
			<-time.After(2 * time.Second)
			s.net.HealAll()
		},
		"firewall before one voter": func(s *sim, leader *machine, others []*machine) {
			block(s, leader, others[0], 2*time.Second)
		},
		"leader rejects new connections, and one voter loses its old ones": func(s *sim, leader *machine, others []*machine) {
			s.net.Reject(others[1].ip, leader.ip, true)
			block(s, leader, others[0], 2*time.Second)
			s.net.Reject(others[1].ip, leader.ip, false)
		},
		"all connections are reset": func(s *sim, leader *machine, others []*machine) {
			s.net.Reset(leader.ip, others[0].ip, "")
			s.net.Reset(leader.ip, others[1].ip, "")
		},
		"two links fail one after the other": func(s *sim, leader *machine, others []*machine) {
			block(s, leader, others[0], 10*time.Millisecond)
			block(s, leader, others[1], 10*time.Millisecond)
		},
		"flapping link": func(s *sim, leader *machine, others []*machine) {
			for range 20 {
				block(s, leader, others[0], 50*time.Millisecond)
				<-time.After(150 * time.Millisecond)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(3) {
				scene(t, options{seed: seed + 1, nodes: 3, profile: gossip.LAN}, func(s *sim) {
					leader := s.leader()
					term := leader.p.node.Term()
					fault(s, leader, s.followers())
					<-time.After(2 * time.Second)
					if got := leader.p.node.Term(); got != term || s.leader() != leader {
						s.failf("the term went from %d to %d", term, got)
					}
				})
			}
		})
	}
}
