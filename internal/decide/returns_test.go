package decide

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/wire/link"
)

// newStoppedCluster runs children on three nodes, and shuts down n1 and n2. n3 then has all of them, and the log ends. It
// returns the nodes that the children had before.
func newStoppedCluster(t *testing.T) (c *testCluster, before map[string]string) {
	c = newProjectCluster(t)
	c.applyFile("{name: shop, children: [{id: web, run: x, replicas: 5}, {id: mail, run: x}]}")
	c.wait(time.Minute)
	before = c.nodesOfChildren()
	for _, id := range []string{"n1", "n2"} {
		c.do(fsm.Command{Type: fsm.TypeNodeStops, Node: &fsm.NodeRef{ID: id, Boot: "b1"}})
		c.do(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: id, Boot: "b1"}})
	}
	return c, before
}

func (c *testCluster) nodesOfChildren() (nodes map[string]string) {
	c.M.View(func(v fsm.View) { nodes = maps.Clone(v.Where()) })
	return nodes
}

func (c *testCluster) reboot(id string) {
	c.do(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: id, Name: id, Boot: "b2", BootSeq: 2}}})
}

func (c *testCluster) countChildren() string {
	counts := make(map[string]int)
	for _, node := range c.nodesOfChildren() {
		counts[node]++
	}
	return fmt.Sprint(counts)
}

func TestChildrenReturnInAnyOrderOfBoots(t *testing.T) {
	for _, order := range [][]string{{"n1", "n2", "n3"}, {"n3", "n2", "n1"}, {"n2", "n3", "n1"}} {
		c, before := newStoppedCluster(t)
		for _, id := range order {
			c.reboot(id)
			c.wait(time.Second)
		}
		if after := c.nodesOfChildren(); !maps.Equal(before, after) {
			t.Errorf("boots in the order %v: the children ran on %v, and now run on %v", order, before, after)
		}
	}
}

func TestWaitForANodeEnds(t *testing.T) {
	c, _ := newStoppedCluster(t)
	c.reboot("n3")
	c.reboot("n2")
	c.Clock += TimesOf(gossip.LAN).Silence - time.Millisecond
	c.settle()
	if got := c.countChildren(); got != "map[n2:2 n3:2]" {
		t.Errorf("while n1 may still come, the nodes have %s", got)
	}
	c.Clock += time.Millisecond
	c.settle()
	if got := c.countChildren(); got != "map[n2:3 n3:3]" {
		t.Errorf("after the wait, the nodes have %s", got)
	}
}

// TestFailoverWaitsOnlyWithoutASettledNode: n1 is lost just after n2 has restarted. All depends on n3.
func TestFailoverWaitsOnlyWithoutASettledNode(t *testing.T) {
	for n3, waits := range map[Seen]bool{{Session: true}: false, {Unconfirmed: true}: true, {Session: true, Stopping: true}: true} {
		c := newProjectCluster(t)
		c.applyFile("{name: shop, children: [{id: a, run: x, nodes: [n1]}]}")
		c.wait(time.Minute)
		c.reboot("n2")
		c.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "n1", Boot: "b1"}})
		if cmds := c.next(inputs{now: c.Clock, seen: map[string]Seen{"n3": n3}}); (len(cmds) == 0) != waits {
			t.Errorf("with n3 as %+v, the leader proposes %+v", n3, cmds)
		}
	}
}

func TestChildrenWaitForAMachineThatIsLateButNotLost(t *testing.T) {
	patient := TimesOf(gossip.Patient)
	for late, want := range map[time.Duration]string{patient.Silence - time.Second: "map[n1:2 n2:2 n3:2]", patient.Silence: "map[n2:3 n3:3]"} {
		c, _ := newStoppedCluster(t)
		c.decider = NewDecider(patient)
		c.reboot("n3")
		c.reboot("n2")
		c.Clock += late
		c.settle()
		c.reboot("n1")
		if got := c.countChildren(); got != want {
			t.Errorf("n1 is %s late, and the nodes have %s", late, got)
		}
	}
}

func TestWorkerNodeMayBeLateUntilItWouldBeLost(t *testing.T) {
	start := clusterStart{times: TimesOf(gossip.LAN), age: TimesOf(gossip.LAN).Silence}
	if start.isRecentFor(&fsm.Node{}) || !start.isRecentFor(&fsm.Node{Worker: true}) {
		t.Error("want a wait for a worker node only")
	}
}
