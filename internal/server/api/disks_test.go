package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/nodereport"
)

// The consumers of a disk belong to all trees, so only the list of problems may show them: it filters them.
func TestFullDisksOfAllNodesAreProblems(t *testing.T) {
	w := newWorld(t, 2, func(c *setup) {
		c.Usage = func() *nodereport.Sample { return new(nodereport.Sample) }
		c.Disks = func() diskreport.NodeDisks {
			consumers := []diskreport.Consumer{{Kind: diskreport.Volume, Name: "shop/data", Amount: 9}}
			return diskreport.NodeDisks{Full: []diskreport.Disk{{Used: 9, Size: 9, StoreOnly: true, Consumers: consumers}}}
		}
	})
	if page := w.nodes[0].scrape("/v1/usage", `"n2"`); strings.Contains(page, "shop/data") {
		t.Error(page)
	}
	w.nodes[0].scrape("/v1/problems", "node_degraded:n1:store", "node_degraded:n2:store", "the volume shop/data (9 B)")
}
