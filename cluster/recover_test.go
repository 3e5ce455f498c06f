package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
)

// TestTheLostMajorityComesBack after n1 was recovered alone. Together the other two could outvote
// it, and what was acknowledged since would be gone. They stop instead, whether they are started
// before n1 or after it.
func TestTheLostMajorityComesBack(t *testing.T) {
	for _, first := range []string{"n1", "n2, n3"} {
		t.Run(first+" first", func(t *testing.T) {
			inLab(t, func(l *lab) {
				nodes := l.three()
				if _, err := apply(nodes[0], statetest.Shop("a"), ""); err != nil {
					t.Fatal(err)
				}
				for _, id := range []string{"n2", "n3", "n1"} {
					l.ends[id]()
				}
				l.recover("n1")
				alone := func() *Node { return l.recovered("n1") }
				var n1 *Node
				var lost []*Node
				if first == "n1" {
					n1 = alone()
					l.leads([]*Node{n1})
					lost = l.again("n2", "n3")
				} else {
					lost = l.again("n2", "n3")
					n1 = alone()
				}
				for _, n := range lost {
					l.untilLeft(n)
					if d := n.Departure(); !strings.Contains(d.Why, "recovered without this node") || d.Through != l.addr("n1") {
						t.Errorf("%s is told: %+v", n.cfg.Self.ID, d)
					}
				}
				l.leads([]*Node{n1})
				if _, err := apply(n1, statetest.Shop("a", "b"), ""); err != nil {
					t.Fatal(err)
				}
				l.later(30 * time.Second)
				if !n1.hasChild("shop/b") || !n1.Leads() {
					t.Error("the recovered node was overwritten")
				}
			})
		})
	}
}

// recover makes a stopped node the only voter.
func (l *lab) recover(id string) {
	l.t.Helper()
	store, err := l.disks[id].Open(raftstore.Config{})
	if err != nil {
		l.t.Fatal(err)
	}
	if err := errors.Join(Recover(store, id, l.addr(id), gossip.LAN), store.Close()); err != nil {
		l.t.Fatal(err)
	}
}

// recovered starts a node after recover.
func (l *lab) recovered(id string) *Node {
	l.t.Helper()
	l.config = func(c *Config) { c.ClusterID = mux.RecoveredID("c") }
	defer func() { l.config = nil }()
	return l.again(id)[0]
}

// TestTheOnlyVoterComesBack after the other node was recovered from its copy. It needs nobody to go on
// leading, so it must find out by itself, whether it was down or only cut off.
func TestTheOnlyVoterComesBack(t *testing.T) {
	for _, cutOff := range []bool{false, true} {
		t.Run(fmt.Sprint("cut off ", cutOff), func(t *testing.T) {
			inLab(t, func(l *lab) {
				nodes := l.two()
				if _, err := apply(nodes[0], statetest.Shop("a"), ""); err != nil {
					t.Fatal(err)
				}
				l.until("n2 has a copy of it", func() bool { return nodes[1].hasChild("shop/a") })
				l.net.Partition([]string{"10.0.0.1"}, []string{"10.0.0.2"})
				if !cutOff {
					l.ends["n1"]()
				}
				l.ends["n2"]()
				l.recover("n2")
				n2 := l.recovered("n2")
				l.leads([]*Node{n2})
				l.later(time.Minute)
				l.net.HealAll()
				if !cutOff {
					nodes[0] = l.again("n1")[0]
				}
				l.untilLeft(nodes[0])
				if l.write(n2); !n2.hasChild("shop/a") {
					t.Error("the copy lacks what was acknowledged")
				}
			})
		})
	}
}

// recoveredWithKeys is recovered for a lab whose nodes have keys.
func (l *lab) recoveredWithKeys(id string) *Node {
	l.t.Helper()
	withKeys := l.config
	l.config = func(c *Config) { withKeys(c); c.ClusterID = mux.RecoveredID("c") }
	defer func() { l.config = withKeys }()
	n := l.again(id)[0]
	l.leads([]*Node{n})
	l.later(5 * time.Second)
	return n
}

// threeWithKeys starts three voters, and waits until they have the cluster's keys.
func (l *lab) threeWithKeys() ([]*Node, map[string]*ring) {
	rings := l.withKeys()
	nodes := l.three()
	l.until("all have keys", func() bool { return rings["n2"].Version() > 0 && rings["n3"].Version() > 0 })
	return nodes, rings
}

func (l *lab) stopAll(ids ...string) {
	for _, id := range ids {
		l.ends[id]()
	}
}

// expectToStay gives nodes time to meet a recovered cluster, and checks that none of them stops.
func (l *lab) expectToStay(nodes []*Node) {
	l.t.Helper()
	l.later(2 * sparePatience)
	for _, n := range nodes {
		select {
		case <-n.Left():
			l.t.Errorf("%s has stopped: %s", n.cfg.Self.ID, n.Departure().Why)
		default:
		}
	}
}

// TestRemovedVotersComeBack after the survivor has let them leave, and perhaps has replaced the keys too.
func TestRemovedVotersComeBack(t *testing.T) {
	for _, rotations := range []int{0, 2} {
		t.Run(fmt.Sprint(rotations, " rotations"), func(t *testing.T) {
			inLab(t, func(l *lab) {
				l.threeWithKeys()
				l.stopAll("n2", "n3", "n1")
				l.recover("n1")
				n1 := l.recoveredWithKeys("n1")
				l.letLeave(n1, "n2", "n3")
				for range rotations {
					if err := n1.Rotate(l.t.Context(), ""); err != nil {
						t.Fatal(err)
					}
				}
				for _, n := range l.again("n2", "n3") {
					l.untilLeft(n)
				}
				l.write(n1)
			})
		})
	}
}

// TestJoinTokenProvesNoRecovery: a machine at the address of a stopped voter has the join token, and no other key. It may
// claim to be that voter, which the others do not know just after their reboot.
func TestJoinTokenProvesNoRecovery(t *testing.T) {
	need.NotShort(t)
	for _, id := range []string{"x", "n3"} {
		inLab(t, func(l *lab) {
			nodes, _ := l.threeWithKeys()
			l.stopAll("n3")
			lis, err := l.net.Host(l.ip("n3")).Listen(7401)
			if err != nil {
				t.Fatal(err)
			}
			self := mux.Identity{ClusterID: mux.RecoveredID("c"), NodeID: id, Key: testKey}
			other, err := mux.New(mux.Config{Listener: lis, TLS: new(mux.TLS), Self: self})
			if err != nil {
				t.Fatal(err)
			}
			other.Listener(mux.Join)
			other.Listener(mux.Session)
			go other.Run(l.t.Context())
			l.expectToStay(nodes[:2])
			l.stopAll("n1", "n2")
			l.expectToStay(l.again("n1", "n2"))
		})
	}
}

// TestRemovedMachineStopsNobody: somebody runs recover on a machine that is no longer a member. The healthy cluster still
// dials its address, and after a reboot its replicas are empty, or show the machine as a member.
func TestRemovedMachineStopsNobody(t *testing.T) {
	need.NotShort(t)
	tests := []struct {
		name                                   string
		leaves, isNameReused, removesTheOthers bool
	}{
		{name: "it has left", leaves: true},
		{name: "it has left, and removes the others", leaves: true, removesTheOthers: true},
		{name: "it has left, and its name is used again", leaves: true, isNameReused: true, removesTheOthers: true},
		{name: "it was lost, and its name is used again", isNameReused: true},
	}
	for _, tt := range tests {
		for _, snapshot := range []string{"none", "before", "after"} {
			t.Run(tt.name+"/snapshot "+snapshot, func(t *testing.T) {
				inLab(t, func(l *lab) {
					nodes, _ := l.threeWithKeys()
					if snapshot == "before" {
						l.takeSnapshots(nodes)
					}
					l.stopAll("n3")
					nodes = nodes[:2]
					l.removeMachine(nodes, "n3", tt.leaves, tt.isNameReused)
					if snapshot == "after" {
						l.takeSnapshots(nodes)
					}
					l.stopAll("n1", "n2")
					l.recover("n3")
					removed := l.recoveredWithKeys("n3")
					if tt.removesTheOthers {
						l.letLeave(removed, "n1", "n2")
					}
					nodes = l.again("n1", "n2")
					l.expectToStay(nodes)
					l.write(nodes...)
				})
			})
		}
	}
}

// TestSpareNodeAndRecovery: the fourth node keeps no log, so it cannot tell a removed machine from a survivor. It stays while
// its own cluster answers, and stops if that is gone.
func TestSpareNodeAndRecovery(t *testing.T) {
	inLab(t, func(l *lab) {
		nodes, rings := l.threeWithKeys()
		for _, id := range []string{"n4", "n5"} {
			l.addMember(id)
			l.join(l.node(id))
			l.until(id+" has keys", func() bool { return rings[id].Version() > 0 })
			if id == "n4" {
				l.stopAll("n3")
				l.removeMachine(nodes[:2], "n3", true, false)
				l.vote([]*Node{nodes[0], nodes[1], l.nodes["n4"]})
			}
		}
		l.stopAll("n5", "n4", "n2", "n1")
		l.recover("n3")
		l.recoveredWithKeys("n3")
		spare := l.again("n5")[0]
		l.later(sparePatience / 2)
		l.expectToStay(append(l.again("n1", "n2", "n4"), spare))

		l.stopAll("n3", "n4", "n2", "n1")
		l.recover("n1")
		l.recoveredWithKeys("n1")
		l.later(sparePatience)
		l.untilLeft(spare)
	})
}

func (l *lab) letLeave(leader *Node, ids ...string) {
	l.t.Helper()
	for _, id := range ids {
		if err := leader.Leave(l.t.Context(), id, ""); err != nil {
			l.t.Fatal(err)
		}
	}
}

func (l *lab) takeSnapshots(nodes []*Node) {
	l.t.Helper()
	l.write(nodes...) // raft takes no snapshot directly after a change of the voters
	l.later(time.Second)
	for _, n := range nodes {
		if err := n.raft.Snapshot().Error(); err != nil {
			l.t.Fatal(err)
		}
	}
}

// removeMachine waits until the stopped node id is lost. Then it may let the node leave, and give its name to n4.
func (l *lab) removeMachine(nodes []*Node, id string, leaves, isNameReused bool) {
	l.t.Helper()
	record := func() *fsm.Node { return l.leads(nodes).rep.m.Roster().Node(id) }
	l.until(id+" is lost", func() bool { return record().State == fsm.NodeDown })
	if leaves {
		l.letLeave(l.leads(nodes), id)
	}
	if isNameReused {
		withKeys := l.config
		l.config = func(c *Config) { withKeys(c); c.Self.Name = id }
		l.addMember("n4")
		l.join(l.node("n4"))
		l.config = withKeys
		l.until("the record of "+id+" is dropped", func() bool { return record() == nil })
		l.stopAll("n4")
	}
	l.later(time.Second) // every follower stores the last entry
}

// TestSecondClusterStopsWhenItReachesTheSurvivor: the old nodes have come back while the survivor was off. They have a leader,
// and the fourth node has taken over the survivor's vote, so raft no longer dials the survivor.
func TestSecondClusterStopsWhenItReachesTheSurvivor(t *testing.T) {
	inLab(t, func(l *lab) {
		_, rings := l.threeWithKeys()
		l.addMember("n4")
		l.join(l.node("n4"))
		l.until("n4 has keys", func() bool { return rings["n4"].Version() > 0 })
		l.stopAll("n4", "n3", "n2", "n1")
		l.recover("n1")
		old := l.again("n2", "n3", "n4")
		l.later(time.Minute)
		l.untilServers(old, "n2, n3, n4")
		l.recoveredWithKeys("n1")
		for _, n := range old {
			l.untilLeft(n)
		}
	})
}
