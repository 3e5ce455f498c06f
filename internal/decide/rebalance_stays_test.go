package decide

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
)

func TestRebalanceAllSpreadsExclusiveAndNamedInstances(t *testing.T) {
	for _, keys := range []string{"run: x, replicas: 6, exclusive: true", "pool: {named: true, template: {run: x}}"} {
		c := newTestCluster(t, "n1")
		c.applyFile("{name: shop, children: [{id: p, " + keys + "}]}")
		if strings.Contains(keys, "named") {
			c.Apply(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "shop/p", Add: strings.Fields("a b c d e f")}})
			c.settle()
		}
		c.Node("n2", nil)
		c.M.View(func(v fsm.View) {
			if moves := ListRebalances(v, ""); moves != nil {
				t.Errorf("%s: without --all, got %+v", keys, moves)
			}
		})
		if moved := c.rebalanceAll(""); len(moved) != 3 {
			t.Errorf("%s: %q move, want 3", keys, moved)
		}
		c.settle()
		c.M.View(func(v fsm.View) {
			if got, stays := v.Used("n2").Children, ListStays(v, "", nil); got != 3 || stays != nil {
				t.Errorf("%s: n2 has %d children, and %v stay", keys, got, stays)
			}
		})
	}
}

// newCrowdedNamedPool returns a cluster with twelve named instances on n1, and the empty node n2.
func newCrowdedNamedPool(t *testing.T) *testCluster {
	c := newTestCluster(t, "n1")
	c.applyFile("{name: shop, children: [{id: p, pool: {named: true, template: {run: x}}}]}")
	c.Apply(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "shop/p", Add: strings.Fields("a b c d e f g h i j k l")}})
	c.settle()
	c.Node("n2", nil)
	return c
}

func TestRepeatedRebalanceMovesNoFurtherNames(t *testing.T) {
	c := newCrowdedNamedPool(t)
	if first, second := c.rebalanceAll(""), c.rebalanceAll(""); len(first) != 6 || second != nil {
		t.Errorf("%q move, and then %q", first, second)
	}
}

func TestStayOfOneInstanceDoesNotDescribeItsPool(t *testing.T) {
	c := newCrowdedNamedPool(t)
	c.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "pause", Path: "shop/p/a"}})
	c.M.View(func(v fsm.View) {
		if stays := ListStays(v, "", nil); !slices.Contains(stays, Stay{"shop/p", "an instance is paused"}) {
			t.Errorf("got %q", stays)
		}
	})
}

func TestListStays(t *testing.T) {
	c := newTestCluster(t)
	c.Node("n1", map[string]string{"disk": "ssd"})
	c.applyFile(`{name: shop, children: [{id: db, run: x, volumes: data}, {id: pin, run: x, move_after: never, replicas: 2},
  {id: ssd, run: x, needs: {disk: ssd}}, {id: once, run: x, restart_type: transient}, {id: free, run: x},
  {id: s, supervisor: {strategy: one_for_all}, children: [{id: a, run: x}, {id: b, run: x}]}]}`)
	c.Node("n2", nil)
	var got []string
	c.M.View(func(v fsm.View) {
		for _, stay := range ListStays(v, "", slices.Concat(ListAllRebalances(v, ""))) {
			got = append(got, fmt.Sprintf("%s: %.19s", stay.Path, stay.Why))
		}
	})
	want := []string{
		"shop/db: it has volumes; `se", "shop/pin: it has move_after: ", "shop/ssd: no node with at lea", "shop/once: it is not permanent",
		"shop/s/a: other children woul", "shop/s/b: other children woul",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
