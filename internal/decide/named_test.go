package decide

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
)

func TestSingleNamesGoToTheNodeWithTheFewest(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile("{name: other, children: [{id: a, run: x, replicas: 9, rebalance: false}]}")
	c.Node("n2", nil)
	c.applyFile("{name: saas, children: [{id: p, pool: {named: true, template: {run: x}}}]}")
	for i := range 6 {
		c.Apply(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "saas/p", Add: []string{fmt.Sprint("name-", i)}}})
		c.settle()
	}
	c.M.View(func(v fsm.View) {
		if counts, _ := v.Tree("saas").CountPlacedNames("saas/p"); counts["n1"] != 3 || counts["n2"] != 3 {
			t.Errorf("got %v, want 3 on each node", counts)
		}
	})
}
