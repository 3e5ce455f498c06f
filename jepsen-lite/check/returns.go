package check

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// departureLifetime is how long a child remembers a stopping node that it had to leave.
const departureLifetime = 2 * time.Minute

// checkReturns checks that each child is on its node again after a restart of all nodes.
func checkReturns(in *Input, v *Verdict) {
	returned, excused := 0, 0
	for _, f := range in.Faults {
		for _, path := range slices.Sorted(maps.Keys(f.Returns)) {
			switch before, after := f.Returns[path][0], f.Returns[path][1]; {
			case before == after:
				returned++
			case in.wasStoppedBefore(after, f):
				excused++
			default:
				v.addFinding("%s ran on %s, and afterwards on %s (%s)", path, before, after, f.What)
			}
		}
	}
	v.requireCoverage(returned > 0, "no child was compared")
	v.addCount("children that returned", returned)
	v.addCount("children that returned to an earlier node", excused)
}

// wasStoppedBefore reports whether another kind of fault has shut down a node so shortly before f that its children may still
// return to it. Cluster time stands still while a majority is down, so twice the lifetime of a departure counts.
func (in *Input) wasStoppedBefore(node string, f history.Fault) bool {
	return slices.ContainsFunc(in.Faults, func(other history.Fault) bool {
		isRecent := other.Start < f.Start && f.Start < other.End+history.Time(2*departureLifetime)
		shutsDown := strings.HasPrefix(other.Nemesis, "restart-") || slices.Contains([]string{"clone", "swap", "recover"}, other.Nemesis)
		return isRecent && shutsDown && slices.Contains(other.Nodes, node)
	})
}
