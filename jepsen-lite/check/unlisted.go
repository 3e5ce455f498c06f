package check

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// maxListAge is how old the list of a node may be, as after a pause of that node.
const maxListAge = 2 * time.Second

// checkAbsentChildrenAreListed compares the lists with what the witnesses saw (P25). A witness that hangs is as silent as one
// that is missing. Once it has been silent for the time in which the profile restarts an ordinary child, every node that answers
// must list a problem that explains it.
func checkAbsentChildrenAreListed(in *Input, v *Verdict) {
	bound, judged := BoundsOf(in.Run.Profile).Other, 0
	for _, g := range in.findDowntimesOf(func(c history.Child) bool { return c.Permanent || c.Watched }) {
		overdue := span{g.from.Add(bound), g.to.Add(-g.startup)}
		if overdue.length() <= maxListAge {
			continue
		}
		judged++
		unlisted := make(map[string]time.Duration) // by node
		for _, s := range in.Run.Summaries {
			explains := func(l history.Listed) bool {
				return l.By == s.By && l.From <= s.From && l.To >= s.To && explainsAbsence(l, g.child.Path)
			}
			length := overdue.intersect(span{s.From, s.To}).length()
			if length <= 0 || slices.ContainsFunc(in.Run.Listed, explains) {
				continue
			}
			unlisted[s.By] += length
			if unlisted[s.By] > maxListAge {
				v.addFinding("%s was hung or missing for %v%s, and %s said: %s", g.child.Path, g.length().Round(time.Second), g.describeCause(), s.By, s.Sentence)
				break
			}
		}
	}
	v.addCount("children absent for long", judged)
}

// explainsAbsence reports whether a problem may be why the child at path does no work.
func explainsAbsence(l history.Listed, path string) bool {
	if l.Path == "" {
		return l.HasDown || slices.Contains([]string{"no_quorum", "node_lost", "no_margin"}, l.Kind)
	}
	return strings.HasPrefix(path+"/", l.Path+"/") && (l.HasDown || !l.IsInfo)
}
