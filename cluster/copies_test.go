package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
)

// twin starts a copy of n3 on a machine of its own, beside the original, and returns it. Gossip
// then knows only the copy.
func (l *lab) twin(times uint64, address string) *Node {
	l.t.Helper()
	l.copied, l.moved = "x", map[string]string{"n3": address}
	defer func() { l.copied = "" }()
	for range times - 1 {
		l.node("n3")
		l.ends["n3"]()
	}
	return l.again("n3")[0]
}

// TestACopyHasNoVote: the machine of n3 is stopped and copied, and both are started again. The
// first one that the cluster accepts stays the true one, however often the other is started, and
// even if all members are told that the other one is newer.
func TestACopyHasNoVote(t *testing.T) {
	need.NoRaceDetector(t, raftAddressRace)
	for _, starts := range []uint64{1, 2, 5} {
		inLab(t, func(l *lab) {
			nodes := l.three()
			l.ends["n3"]()
			disk, seq, before := l.disks["n3"].Copy(), l.seq["n3"], l.lineages["n3"]
			l.moved = map[string]string{"n3": "10.0.0.4"}
			original := l.again("n3")[0]
			l.until("the original is back", func() bool { return original.session.Load() != nil })

			l.disks["n3"], l.seq["n3"], l.lineages["n3"] = disk, seq, before
			twin := l.twin(starts, "10.0.0.5")
			l.until("the copy is told to stop", func() bool {
				select {
				case <-twin.Left():
					return true
				default:
					return false
				}
			})
			if why := twin.Departure().Why; !strings.Contains(why, "copy") || !strings.Contains(why, "10.0.0.4:7401") {
				t.Errorf("the copy is told: %s", why)
			}
			l.net.Partition([]string{"10.0.0.2"}, []string{"10.0.0.1", "10.0.0.3", "10.0.0.4", "10.0.0.5"})
			l.later(2 * time.Second)
			l.net.HealAll()
			lead := l.leads([]*Node{nodes[0], nodes[1], original})
			if _, err := apply(lead, statetest.Shop("a"), ""); err != nil {
				t.Fatal(err)
			}
			for _, n := range []*Node{nodes[0], nodes[1], original} {
				l.until(n.cfg.Self.Address+" has what was acknowledged", func() bool { return n.hasChild("shop/a") })
			}
			if twin.hasChild("shop/a") || twin.Leads() {
				t.Error("raft talks to the copy")
			}
		})
	}
}

// TestMachinePutBackBeforeItsLastStart: the node is not told that it runs at its own address, and the leader remembers why it
// has exited. It is started several times, so that the number of its start does not give it away in the handshake.
func TestMachinePutBackBeforeItsLastStart(t *testing.T) {
	need.NoRaceDetector(t, raftAddressRace)
	inLab(t, func(l *lab) {
		nodes := l.three()
		l.ends["n3"]()
		seq, before := l.seq["n3"], l.lineages["n3"]
		rebooted := l.again("n3")[0]
		l.until("n3 is back", func() bool { return rebooted.session.Load() != nil })
		l.ends["n3"]()

		l.seq["n3"], l.lineages["n3"] = seq, before
		restored := l.twin(2, "10.0.0.3")
		l.until("n3 is told to stop", func() bool {
			select {
			case <-restored.Left():
				return true
			default:
				return false
			}
		})
		if d := restored.Departure(); d.Copy || !strings.Contains(d.Why, "put back to a snapshot") {
			t.Errorf("the departure is %+v", d)
		}
		if got := l.leads(nodes[:2]).WentBack(); !slices.Equal(got, []string{"n3"}) {
			t.Errorf("the leader lists %q as put back", got)
		}
	})
}

// TestACopyOfARunningMachine cannot take the place of the original as long as that runs.
func TestACopyOfARunningMachine(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes := l.three()
		l.disks["n3"] = l.disks["n3"].Copy()
		twin := l.twin(1, "10.0.0.5")
		l.later(30 * time.Second)
		if twin.session.Load() != nil || nodes[2].session.Load() == nil {
			t.Error("the copy has taken the place of the original")
		}
	})
}
