package problems

import (
	"github.com/selfware/selfware/view"
)

// listGroups returns the ids of the problems as people see them. A consequence is indented, and has its commands.
func listGroups(o view.Overview) (lines []string) {
	for _, group := range GroupByLostNode(o) {
		lines = append(lines, string(group.Severity)+" "+group.ID)
		for _, p := range group.Consequences {
			line := "  " + string(p.Severity) + " " + p.ID
			for _, r := range p.Remedies {
				line += "; " + r.Command
			}
			lines = append(lines, line)
		}
	}
	return lines
}
