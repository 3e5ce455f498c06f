package keeper

import "testing"

func TestChildrenComeBeforeTheirNode(t *testing.T) {
	for node, want := range map[int][2]int{nodeOOMScore: {0, 300}, -1000: {0, 300}, 0: {200, 500}, 200: {400, 700}, 1000: {1000, 1000}} {
		if got := [2]int{childOOMScore(node, true), childOOMScore(node, false)}; got != want {
			t.Errorf("on a node with %d, children with and without a volume have %v, not %v", node, got, want)
		}
	}
}
