package show

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/api"
)

// unenforced has a line for each node where children run without limits that they asked for.
func unenforced(trees []api.TreeStatus) (lines []string) {
	count := make(map[string]int)
	for _, t := range trees {
		for _, ch := range t.Children {
			if ch.Says != nil && ch.Says.NotEnforced != "" {
				count[ch.Node]++
			}
		}
	}
	for _, node := range slices.Sorted(maps.Keys(count)) {
		lines = append(lines, "limit of "+plural(count[node], "child", "children")+" not enforced on "+node)
	}
	return lines
}
