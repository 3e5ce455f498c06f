package decide

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
)

func TestPlacementThatRulesOutTheHomeIsRefused(t *testing.T) {
	const a, b, web = "{id: a, run: x, volumes: [a], nodes: [n1]", "{id: b, run: x, volumes: [b], nodes: [n1]", "{id: web, run: x, nodes: [n1]"
	file := func(keysOfA, keysOfB, keysOfWeb string) string {
		return a + keysOfA + "}, " + b + keysOfB + "}, " + web + keysOfWeb + "}"
	}
	c := newPinCluster(t)
	c.applyFile(shopOf(file("", "", "")))
	c.finishTransfers()
	c.expectOn("n1", "shop/a shop/b shop/web")

	c.expectPins(file("", ", apart_from: a", ""), "shop/b would be stopped and could not start again: its volume shop/b is on n1, which cannot take it: must be apart from shop/a")
	c.expectPins(file(", apart_from: b", "", ""), "`selfware-node move shop/a --to n3`")
	c.expectPins(file(", apart_from: web", "", ""), "must be apart from shop/web")
	c.expectPins(file(", needs: {disk: tape}", "", ""), "No other node fits either")
	c.expectPins(file("", "", ", apart_from: a"), "")                                     // web can go elsewhere
	c.expectPins(b+", apart_from: other/a}", "")                                          // so far, there is no such child
	c.expectPins(strings.Replace(file(", apart_from: b", "", ""), "[a]", "[new]", 1), "") // a new volume has no home yet

	c.do(verbCommand("move", "shop/a", "n2"))
	c.finishTransfers()
	c.expectPins(file(", apart_from: b", "", ""), "")
	apart := c.applyCommand(shopOf(file("", ", apart_from: a", ""))).Tree
	c.do(verbCommand("move", "shop/a", "n1"))
	c.finishTransfers()
	c.M.View(func(v fsm.View) {
		if err := CheckPlacementOfRollback(v, apart); err == nil {
			t.Error("a rollback may stop shop/b")
		}
	})
	c.do(verbCommand("stop", "shop/b", ""))
	c.expectPins(file("", ", apart_from: a", ""), "")
}

func TestInstancesMustFitOnTheirHome(t *testing.T) {
	c := newTestCluster(t)
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	c.Node("n1", nil) // it has 4 cores
	const other = "{id: other, run: x, cpu: 1}"
	c.applyFile(shopOf("{id: db, run: x, volumes: [a], replicas: 2, cpu: 1}, {id: cache, run: x, move_after: never}, " + other))
	c.finishTransfers()
	c.expectOn("n1", "shop/cache shop/db/1 shop/db/2 shop/other")

	c.expectPins("{id: db, run: x, volumes: [a], replicas: 2, cpu: 1.5}, "+other, "")
	c.expectPins("{id: db, run: x, volumes: [a], replicas: 2, cpu: 2}, "+other, "shop/db/2 would be stopped")
	c.expectPins("{id: db, run: x, volumes: [a], replicas: 2, cpu: 2}", "")
	c.expectPins("{id: db, run: x, volumes: [a], replicas: 1, cpu: 3}, "+other, "")
	c.expectPins("{id: db, run: x, volumes: [a], replicas: 2, cpu: 1, spread: strict}", "each must be on a node of its own")
	c.expectPins("{id: cache, run: x, move_after: never, cpu: 5}", "shop/cache would be stopped")
}

func TestWorkerThatMayMoveMustFitSomewhere(t *testing.T) {
	c := newTestCluster(t)
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	c.Node("n1", nil) // each node has 4 cores
	const web, api = "{id: web, run: x, replicas: 2, ", "{id: api, run: x, "
	c.applyFile(shopOf(web + "cpu: 1}, " + api + "cpu: 1}"))
	c.Node("n2", map[string]string{"disk": "ssd"})
	c.expectOn("n1", "shop/api shop/web/1 shop/web/2")

	c.expectPins(api+"needs: {disk: tape}}", "shop/api would be stopped and could not start again")
	c.expectPins(api+"needs: {disk: ssd}}", "")
	c.expectPins(api+"cpu: 5}", "shop/api would be stopped")
	c.expectPins(web+"cpu: 3}, "+api+"cpu: 1}", "")
	c.expectPins(web+"cpu: 4}, "+api+"cpu: 1}", "shop/web/2 would be stopped")
	c.expectPins(web+"cpu: 4}", "")
	c.expectPins(web+"cpu: 1, spread: strict}", "")
	c.expectPins(web+"cpu: 1, spread: strict, needs: {disk: ssd}}", "shop/web/2 would be stopped")
	c.expectPins("{id: new, run: x, needs: {disk: tape}}", "") // nothing is stopped for it

	c.do(lostCommand("n2"))
	c.expectPins(api+"needs: {disk: ssd}}", "lost")
	c.do(verbCommand("stop", "shop/api", ""))
	c.expectPins(api+"needs: {disk: tape}}", "")
}
