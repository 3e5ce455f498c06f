package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/cluster/raftstore"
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
	if err := errors.Join(Recover(store, id, l.addr(id)), store.Close()); err != nil {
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
