package cluster

import (
	"errors"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

// leadWithProfile starts n1 as the only node, after stopping it if it runs.
func (l *lab) leadWithProfile(profile gossip.Profile, changes ...func(*Config)) *Node {
	if end := l.ends["n1"]; end != nil {
		end()
	}
	l.config = func(c *Config) {
		c.Profile, c.Self.Profile = profile, string(profile)
		for _, change := range changes {
			change(c)
		}
	}
	return l.leader()
}

// registerNode puts a node into the state, with its profile.
func (l *lab) registerNode(n *Node) *Node {
	if _, err := n.Submit(l.t.Context(), fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: n.cfg.Self}}); err != nil {
		l.t.Fatal(err)
	}
	return n
}

func suspendsLeases(n *Node) (isSuspended bool) {
	n.rep.m.View(func(v fsm.View) { isSuspended = n.leading.Load().inQuarantine(v) })
	return isSuspended
}

// wantQuarantine fails the test unless leases are suspended from now on for the W of a profile.
func (l *lab) wantQuarantine(n *Node, profile gossip.Profile) {
	l.t.Helper()
	const margin = 100 * time.Millisecond
	pass(decide.TimesOf(profile).W() - margin)
	before := suspendsLeases(n)
	pass(2 * margin)
	if after := suspendsLeases(n); !before || after {
		l.t.Errorf("leases are suspended just before the W of %s: %v, and just after it: %v", profile, before, after)
	}
}

func TestRestoreFromBeforeAChangeOfProfile(t *testing.T) {
	for _, c := range []struct {
		from, to, want gossip.Profile
		isRegistered   bool
	}{
		{gossip.LAN, gossip.Cloud, gossip.Cloud, false}, {gossip.LAN, gossip.Cloud, gossip.Cloud, true},
		{gossip.Cloud, gossip.LAN, gossip.Cloud, false}, {gossip.Cloud, gossip.LAN, gossip.LAN, true},
	} {
		inLab(t, func(l *lab) {
			saved, saveErr := l.registerNode(l.leadWithProfile(c.from)).SaveSnapshot(l.t.Context())
			n := l.leadWithProfile(c.to)
			if c.isRegistered {
				l.registerNode(n)
			}
			for range 2 { // the second restore sees the profiles that the first has left
				if err := errors.Join(saveErr, n.RestoreSnapshot(l.t.Context(), saved)); err != nil {
					l.t.Fatal(err)
				}
				l.wantQuarantine(n, c.want)
			}
		})
	}
}

func TestRecoveryWaitsForTheLongestProfile(t *testing.T) {
	for _, c := range []struct{ inLog, atRecovery, atStart gossip.Profile }{
		{gossip.Cloud, gossip.LAN, gossip.LAN}, {gossip.LAN, gossip.Cloud, gossip.LAN}, {gossip.LAN, gossip.LAN, gossip.Cloud},
	} {
		inLab(t, func(l *lab) {
			l.registerNode(l.leadWithProfile(c.inLog))
			l.ends["n1"]()
			store, err := l.disks["n1"].Open(raftstore.Config{})
			if err == nil {
				err = errors.Join(Recover(store, "n1", l.addr("n1"), c.atRecovery), store.Close())
			}
			if err != nil {
				l.t.Fatal(err)
			}
			l.wantQuarantine(l.leadWithProfile(c.atStart), gossip.Cloud)
		})
	}
}

func TestTimesDerivedFromCloud(t *testing.T) {
	for _, profile := range []gossip.Profile{gossip.Cloud, gossip.Patient} {
		if got, want := electionTimeout(profile, 15*time.Second), electionTimeout(gossip.LAN, 15*time.Second); got != want {
			t.Errorf("after a vote during a pause, a candidate waits for %v, want %v", got, want)
		}
	}
	gaps, err := decide.GapsOf("cloud", true)
	if err != nil {
		t.Fatal(err)
	}
	for _, gap := range gaps {
		if gap.Length()+10*time.Second > tree.DefaultHold("cloud") {
			t.Errorf("%s: after %v, the hold leaves a database too little time to start", gap.Fault, gap.Length())
		}
	}
}
