package check

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/test/faults"
	"github.com/selfware/selfware/jepsen-lite/history"
)

// selfCheckDelay is how long a node's checks of its clock and disk take to reach the list of problems.
const selfCheckDelay = 25 * time.Second

// checkProblemList checks that the list of problems names each fault that keeps a node from serving for
// long, and each jump of the wall clock. The list must be empty at the end. A fault that the cluster
// tolerates need not be listed.
func checkProblemList(in *Input, v *Verdict) {
	named := 0
	for _, f := range in.Faults {
		switch {
		case slices.ContainsFunc(in.Run.Listed, func(l history.Listed) bool { return problemMatchesFault(l, f) }):
			named++
		case f.Nemesis == "clock-wall" || longestOutage(in.Probes, f) > BoundsOf(in.Run.Profile).Ready:
			v.addFinding("no list named %s: %s", f.Nemesis, f.What)
		}
	}
	checkAbsentChildrenAreListed(in, v)
	for _, left := range in.Run.Uncured {
		v.addFinding("after the cure, %s", left)
	}
	v.requireCoverage(named > 0, "no list named any fault")
	v.addCount("faults", len(in.Faults))
	v.addCount("named", named)
	v.addCount("listed after the cure", len(in.Run.Uncured))
}

// problemMatchesFault reports whether a listed problem fits the fault's time and nodes, and is of a kind
// that the fault can cause.
func problemMatchesFault(l history.Listed, f history.Fault) bool {
	if l.Path != "" {
		return f.Nemesis == faults.HangChild && l.Kind == "not_ready" && l.To >= f.Start && l.From <= f.End
	}
	clock, disk := strings.HasPrefix(f.Nemesis, "clock-"), strings.HasPrefix(f.Nemesis, "disk-")
	node, late, fits := l.Node, time.Duration(0), false
	switch l.Kind {
	case "no_quorum":
		node, fits = l.By, !clock
	case "node_lost", "no_margin", "exclusive_waits", "drained":
		fits = !clock
	case "node_degraded":
		late, fits = selfCheckDelay, clock || disk
	case "disk_slow":
		fits = disk
	}
	return fits && (slices.Contains(f.Nodes, node) || f.Quorum) && l.To >= f.Start && l.From.Sub(f.End) <= late
}

// longestOutage returns the longest time during a fault for which one of its nodes was not ready while
// some node responded.
func longestOutage(probes []history.Probe, f history.Fault) (longest time.Duration) {
	probes = slices.DeleteFunc(slices.Clone(probes), func(p history.Probe) bool { return p.Time < f.Start || p.Time > f.End })
	slices.SortFunc(probes, func(a, b history.Probe) int { return int(a.Time - b.Time) })
	since := make(map[string]history.Time)
	for _, p := range probes {
		if p.Ready() {
			delete(since, p.Node)
		} else if since[p.Node] == 0 && slices.Contains(f.Nodes, p.Node) {
			since[p.Node] = p.Time
		}
		for _, from := range since {
			if p.Status != 0 {
				longest = max(longest, p.Time.Sub(from))
			}
		}
	}
	return longest
}
