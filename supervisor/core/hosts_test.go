package core

import "testing"

func TestWorkersOnAHostAreListedInStartOrder(t *testing.T) {
	p := newPlayer(t, "t\n  z\n  y\n  x\n  w", "start", "place t/w n1", "place t/x n1", "place t/y n1", "place t/z n1")
	var paths []string
	for _, n := range p.tree.hosts.workersOnHost("n1") {
		paths = append(paths, n.path)
	}
	p.expect("[t/z t/y t/x t/w]", paths)
}

func TestCountOfPlacedNamesFollowsAMove(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  p named=5", "start", "names t/p add=(a,b)", "settle now")
	p.expect("map[n1:2] true", pair(p.tree.CountPlacedNames("t/p")))
	p.play("crash t/p/a says=move", "place t/p/a n2")
	p.expect("map[n1:1 n2:1] true", pair(p.tree.CountPlacedNames("t/p")))
}
