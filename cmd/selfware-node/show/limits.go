package show

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/textutil"
)

// describeUnenforcedLimits returns a line for each node on which children run without the limits that
// they requested.
func describeUnenforcedLimits(trees []api.TreeStatus) (lines []string) {
	count := make(map[string]int)
	for _, t := range trees {
		for _, ch := range t.Children {
			if ch.Says != nil && ch.Says.NotEnforced != "" {
				count[ch.Node]++
			}
		}
	}
	for _, node := range slices.Sorted(maps.Keys(count)) {
		lines = append(lines, "limit of "+textutil.Count(count[node], "child", "children")+" not enforced on "+node)
	}
	return lines
}
