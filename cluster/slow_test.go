package cluster

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// TestSlowFollowersKeepTheirLeader: each write of both followers takes longer than the leader's
// lease, or as long as the store allows. Writes are slow then, but nobody campaigns.
func TestSlowFollowersKeepTheirLeader(t *testing.T) {
	for _, slow := range []time.Duration{180 * time.Millisecond, 390 * time.Millisecond, 1900 * time.Millisecond} {
		t.Run(slow.String(), func(t *testing.T) {
			inLab(t, func(l *lab) {
				n := l.whole()
				l.pass(3 * time.Second)
				for _, id := range []string{"n2", "n3"} {
					l.disks[id].OnWrite(func(string) error { <-time.After(slow); return nil })
					defer l.disks[id].OnWrite(nil)
				}
				term := n.Term()
				for range 20 {
					if took := l.write(n); took > 2*slow+time.Second {
						t.Errorf("a write took %v", took)
					}
					l.pass(time.Second)
				}
				if n.Term() != term || !n.Leads() {
					t.Errorf("it led in term %d; now it leads: %t, in term %d", term, n.Leads(), n.Term())
				}
			})
		})
	}
}

// TestSlowVotersFindLeader: votes are written to disk before they are sent. If that takes
// longer than an election may, the candidates wait longer, and return to their usual time
// afterwards.
func TestSlowVotersFindLeader(t *testing.T) {
	for _, slow := range []time.Duration{220 * time.Millisecond, 400 * time.Millisecond} {
		t.Run(slow.String(), func(t *testing.T) {
			inLab(t, func(l *lab) {
				nodes := l.three()
				l.pass(3 * time.Second)
				for _, id := range []string{"n2", "n3"} {
					l.disks[id].OnWrite(func(string) error { <-time.After(slow); return nil })
					defer l.disks[id].OnWrite(nil)
				}
				l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2", "10.0.0.3"})
				if took := l.write(nodes[1:]...); took > 30*time.Second {
					t.Errorf("no write for %v", took)
				}
				l.pass(time.Second)
				for _, n := range nodes[1:] {
					if got := n.raft.ReloadableConfig().ElectionTimeout; got != n.times.Election {
						t.Errorf("%s waits for votes for %v", n.cfg.Self.ID, got)
					}
				}
				l.net.HealAll()
			})
		})
	}
}

// TestSlowLeaderRenewsLeases: raft's loop waits for the leader's disk, and a renewal is answered meanwhile.
func TestSlowLeaderRenewsLeases(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.whole()
		s := l.tenant("n4")
		writing, finish, written := make(chan struct{}, 1), make(chan struct{}), make(chan time.Duration)
		l.disks["n1"].OnWrite(func(string) error { wait.Wake(writing); <-finish; return nil })
		defer l.disks["n1"].OnWrite(nil)
		go func() { written <- l.write(n) }()
		<-writing
		began := time.Now()
		time.AfterFunc(1900*time.Millisecond, func() { close(finish) })
		l.renew(s, 42)
		if d := l.recv(s); d.Grant != 42 || time.Since(began) > n.times.Renew {
			t.Errorf("after %v the answer is %+v", time.Since(began), d)
		}
		<-written
	})
}
