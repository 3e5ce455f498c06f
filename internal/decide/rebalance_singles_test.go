package decide

import (
	"fmt"
	"slices"
	"testing"

	"github.com/selfware/selfware/fsm"
)

// formatWorkers returns the items of a YAML list of workers that have the given keys.
func formatWorkers(prefix string, count int, keys string) (items string) {
	for i := range count {
		items += fmt.Sprintf("{id: %s%d, run: x, %s}, ", prefix, i, keys)
	}
	return items
}

// rebalanceAll begins all moves for a path, and returns the single workers that move.
func (c *testCluster) rebalanceAll(path string) (moved []string) {
	var instances, singles []Rebalance
	c.M.View(func(v fsm.View) { instances, singles = ListAllRebalances(v, path) })
	for _, move := range slices.Concat(instances, singles) {
		c.Apply(move.Command())
	}
	for _, move := range singles {
		moved = append(moved, move.Path)
	}
	return moved
}

func TestRebalanceAllSpreadsTwelveChildren(t *testing.T) {
	for _, children := range []string{
		formatWorkers("w", 12, ""),
		formatWorkers("w", 12, "replicas: 1"),
		formatWorkers("w", 6, "") + formatWorkers("web", 1, "replicas: 6"),
		formatWorkers("w", 8, "") + formatWorkers("db", 4, "needs: {disk: ssd}"),
	} {
		c := newTestCluster(t)
		c.Node("n1", map[string]string{"disk": "ssd"})
		c.applyFile("{name: shop, children: [" + children + "]}")
		for _, added := range []struct {
			node string
			each int
		}{{"n2", 6}, {"n3", 4}} {
			c.Node(added.node, nil)
			c.rebalanceAll("")
			if again := c.rebalanceAll(""); again != nil {
				t.Errorf("%s: while the moves are under way, %q move too", children, again)
			}
			c.settle()
			c.M.View(func(v fsm.View) {
				for _, n := range v.Roster().All() {
					if got := v.Used(n.ID).Children; got != added.each {
						t.Errorf("%s: %s has %d children, want %d", children, n.ID, got, added.each)
					}
				}
			})
		}
	}
}

func TestRebalanceAllMovesNoMoreThanNeeded(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile("{name: shop, children: [" + formatWorkers("w", 90, "") + "]}")
	c.Node("n2", nil)
	c.Node("n3", nil)
	if moved := c.rebalanceAll(""); len(moved) != 60 {
		t.Errorf("%d of 90 workers move, want 60", len(moved))
	}
}

func TestRebalanceAllMovesOnlyIndependentWorkers(t *testing.T) {
	const pair = "children: [{id: a, run: x}, {id: b, run: x}]"
	for _, test := range []struct {
		shop, other, stopped string
		want                 []string
	}{
		{shop: pair, want: []string{"shop/b", "shop/a"}},
		{shop: pair, stopped: "shop/a", want: []string{"shop/b"}},
		{shop: pair, other: "after: shop/b,", want: []string{"shop/a"}},
		{shop: pair + ", after: other/w0", stopped: "other/w0"},
		{shop: pair + ", exclusive: true", want: []string{"shop/b", "shop/a"}},
		{shop: pair + ", strategy: one_for_all"},
		{shop: pair + ", strategy: rest_for_one", want: []string{"shop/b"}},
		{shop: pair + ", strategy: rest_for_one", stopped: "shop/a"},
		{shop: "children: [{id: s, supervisor: {strategy: rest_for_one}, " + pair + "}]", want: []string{"shop/s/b"}},
		{shop: "children: [{id: a, run: x, restart_type: transient}, {id: b, run: x, restart_type: temporary}]"},
		{shop: "children: [{id: a, run: x, volumes: data}, {id: b, run: x, move_after: never}]"},
		{shop: "children: [{id: a, run: x, nodes: [n1]}, {id: b, run: x, placement: pack}]"},
		{shop: "children: [{id: a, run: x, each_node: true}, {id: b, run: x, schedule: '@daily'}]"},
	} {
		c := newTestCluster(t, "n1")
		c.applyFile("{name: other, " + test.other + " children: [" + formatWorkers("w", 6, "") + "]}")
		c.applyFile("{name: shop, " + test.shop + "}")
		c.Node("n2", nil)
		if test.stopped != "" {
			c.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "stop", Path: test.stopped}})
		}
		c.settle()
		if got := c.rebalanceAll("shop"); !slices.Equal(got, test.want) {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
