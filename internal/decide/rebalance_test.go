package decide

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// newCrowdedCluster returns a cluster in which n1 has all instances of shop/web, and n2 has just joined.
func newCrowdedCluster(t *testing.T, top, keys string) *testCluster {
	c := newTestCluster(t, "n1")
	c.applyFile(top + "name: shop\nchildren:\n  - {id: web, run: x, " + keys + "}\n")
	c.Node("n2", nil)
	c.settle()
	return c
}

func (c *testCluster) rebalances(path string) (moves []string) {
	c.M.View(func(v fsm.View) {
		for _, r := range ListRebalances(v, path) {
			moves = append(moves, fmt.Sprintf("%s %s>%s", r.Path, r.From, r.To))
		}
	})
	return moves
}

// skip lets time pass in one step.
func (c *testCluster) skip(d time.Duration) {
	c.T.Helper()
	c.Clock += d
	c.settle()
}

func TestListRebalances(t *testing.T) {
	for keys, want := range map[string][]string{
		"replicas: 5":                    {"shop/web/5 n1>n2", "shop/web/4 n1>n2"},
		"replicas: 1":                    nil,
		"replicas: 2, exclusive: true":   nil,
		"replicas: 2, move_after: never": nil,
		"replicas: 2, placement: pack":   nil,
		"replicas: 2, nodes: [n1]":       nil,
	} {
		c := newCrowdedCluster(t, "", keys)
		c.wait(2 * rebalanceAfter) // edition 1 does not rebalance by itself
		if got := c.rebalances("shop"); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
		if got := c.rebalances("shop/we"); got != nil {
			t.Errorf("%s: for another path: %q", keys, got)
		}
	}
}

func TestRebalancesShareTheRoom(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile("name: shop\nchildren:\n  - {id: a, run: x, replicas: 2, memory: 2GiB}\n  - {id: b, run: x, replicas: 2, memory: 2GiB}\n")
	c.Node("n2", nil)
	c.applyFile("name: big\nchildren:\n  - {id: cache, run: x, memory: 5GiB}\n")
	if got := c.rebalances(""); !slices.Equal(got, []string{"shop/a/2 n1>n2"}) {
		t.Errorf("got %q", got)
	}
}

func TestLeaderRebalancesAfterAHealthyMinute(t *testing.T) {
	c := newCrowdedCluster(t, "edition: 2\n", "replicas: 4")
	c.wait(50 * time.Second)
	c.drain(fsm.NodeRef{ID: "n2", On: true})
	c.wait(time.Second)
	c.drain(fsm.NodeRef{ID: "n2"})
	c.wait(rebalanceAfter)
	c.expectOn("n2", "")
	c.wait(2 * time.Second)
	c.expectOn("n2", "shop/web/4")
	c.wait(time.Minute)
	c.expectOn("n2", "shop/web/3 shop/web/4")
}

func TestRebalanceRespectsAnOperatorsMove(t *testing.T) {
	c := newCrowdedCluster(t, "edition: 2\n", "replicas: 2")
	c.wait(70 * time.Second)
	c.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "move", Path: "shop/web/2", To: "n1"}, By: "ann"})
	c.settle()
	c.skip(operatorHold - time.Second)
	c.expectOn("n2", "")
	c.skip(time.Second)
	c.expectOn("n2", "shop/web/2")
}

func TestRebalanceBacksOffAfterCrashes(t *testing.T) {
	c := newCrowdedCluster(t, "edition: 2\n", "replicas: 2, move_after: 1")
	c.wait(70 * time.Second)
	for _, hold := range []time.Duration{10 * time.Minute, time.Hour, 24 * time.Hour} {
		c.expectOn("n2", "shop/web/2")
		var crash tree.ChildEvent
		c.M.View(func(v fsm.View) {
			crash = tree.ChildEvent{Path: "shop/web/2", Epoch: v.Orders("n2")[0].Epoch, Type: tree.EventExited, Code: 1}
		})
		c.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{crash}})
		c.settle()
		c.skip(hold - time.Second)
		c.expectOn("n2", "")
		c.skip(time.Second)
	}
}

func TestRebalanceSearchIsFreeWhileNothingChanges(t *testing.T) {
	c := newCrowdedCluster(t, "edition: 2\n", "replicas: 2")
	c.wait(70 * time.Second)
	c.M.View(func(v fsm.View) {
		if allocs := testing.AllocsPerRun(5, func() { c.decider.moves.rebalances.dueEvictions(v, c.Clock+time.Hour) }); allocs > 0 {
			t.Errorf("a search makes %v allocations", allocs)
		}
	})
}

func TestLeaderRebalancesAPool(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile("edition: 2\nname: shop\nchildren:\n  - {id: jobs, pool: {size: 2, template: {run: x}}}\n")
	c.Node("n2", nil)
	c.wait(70 * time.Second)
	c.expectOn("n2", "shop/jobs/2")
}
