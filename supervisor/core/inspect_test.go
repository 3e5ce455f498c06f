package core

import "testing"

// pathsWhere returns the paths of the root and the children for which matches returns true.
func pathsWhere(t *Tree, matches func(Inspected) bool) (paths []string) {
	for c := range t.Inspect() {
		if matches(c) {
			paths = append(paths, c.Path())
		}
	}
	return paths
}

// TestInspectShape checks what Inspected says about the place of each child in a tree that is starting.
func TestInspectShape(t *testing.T) {
	p := newPlayer(t, "shop rest_for_one\n  db exclusive\n  web\n  logs each_node needs=on-n2",
		"start", "place shop/db n1", "place shop/web n1", "spawned shop/db")
	p.expect("[shop/db shop/web shop/logs/n2]", pathsWhere(p.tree, Inspected.Worker))
	p.expect("[shop]", pathsWhere(p.tree, Inspected.Ordered))
	p.expect("[shop/logs/n2]", pathsWhere(p.tree, Inspected.PerNode))
	p.expect("[shop/db]", pathsWhere(p.tree, Inspected.Exclusive))
	p.expect("[shop/db]", pathsWhere(p.tree, Inspected.Spawned))
	p.expect("[shop/web]", pathsWhere(p.tree, Inspected.Queued))
	for c := range p.tree.Inspect() { // a caller may stop early
		p.expect("shop", c.Path())
		break
	}
	instance, found := p.tree.Find("shop/logs/n2")
	p.expect("true shop/logs n2", found, instance.Pool(), instance.Node())
	_, found = p.tree.Find("shop/x")
	p.expect("false", found)
}

// TestInspectWanted checks that a worker is wanted unless it is meant to be down.
func TestInspectWanted(t *testing.T) {
	p := newPlayer(t, "shop\n  runs\n  restarts\n  stops\n  done transient\n  failed temporary\n  job schedule=manual\n  s supervisor", "start", "settle",
		"restart shop/restarts", "stop shop/stops", "exit shop/done", "crash shop/failed", "stop shop/s")
	p.expect("[shop/runs shop/restarts shop/failed]", pathsWhere(p.tree, Inspected.Wanted))
	var phases []string
	for c := range p.tree.Inspect() {
		phases = append(phases, string(c.Phase()))
	}
	p.expect("[ running stopping stopping finished failed scheduled stopped]", phases)
}

func TestKinAndInOrder(t *testing.T) {
	p := newPlayer(t, "shop\n  a\n  s supervisor one_for_all\n    web replicas=2")
	p.expect("shop/s/web", p.tree.Kin("shop/s/web/1"))
	p.expect("", p.tree.Kin("shop/s/web")+p.tree.Kin("shop/x"))
	p.expect("true false false false", p.tree.InOrder("shop/s/web/1"), p.tree.InOrder("shop/s"), p.tree.InOrder("shop/a"), p.tree.InOrder("shop/x"))
}

func TestOnlyTheInstancesOfANamedPoolAreNamed(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  p named=5\n  r replicas=2", "start", "names t/p add=(a)")
	p.expect("true false false", p.inspect("t/p/a").Named(), p.inspect("t/p").Named(), p.inspect("t/r/1").Named())
}
