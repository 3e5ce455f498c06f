package fsm

import (
	"slices"
	"testing"
)

// TestRegressionLargerRangeKeepsBlocks: the nodes got new blocks in the order in which they asked, so a node could get the
// addresses that the running containers of another node had.
func TestRegressionLargerRangeKeepsBlocks(t *testing.T) {
	h := newHarness(t, "n1", "n2")
	h.must(raiseTo(networkLevel))
	for _, step := range []struct {
		change NetworkChange
		owners []string
	}{
		{NetworkChange{Range: "10.208.0.0/20", Blocks: 4, Node: "n2"}, []string{"n2"}},
		{NetworkChange{Range: "10.208.0.0/20", Blocks: 4, Node: "n1"}, []string{"n2", "n1"}},
		{NetworkChange{Range: "10.208.0.0/16", Blocks: 64}, []string{"n2", "n1"}},
		{NetworkChange{Range: "10.100.0.0/16", Blocks: 64}, nil},
	} {
		h.must(Command{Type: TypeNetwork, Network: &step.change})
		h.restored().m.View(func(v View) {
			if got := v.ContainerNetwork(); got.Range != step.change.Range || !slices.Equal(got.Owners, step.owners) {
				t.Fatalf("after %+v the network is %+v, want the owners %q", step.change, got, step.owners)
			}
		})
	}
}
