package check

import (
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// selfCheck is how long a node's checks of its clock and disk take to reach the list.
const selfCheck = 25 * time.Second

// problems: the list names each fault that keeps a node from serving for long, and each clock that is
// set; in the end it is empty. A fault that the cluster rides out may be named or not.
func problems(in *Input, v *Verdict) {
	named := 0
	for _, f := range in.Faults {
		switch {
		case slices.ContainsFunc(in.Run.Listed, func(l history.Listed) bool { return namesFault(l, f) }):
			named++
		case f.Nemesis == "clock-wall" || longestOutage(in.Probes, f) > BoundsOf(in.Run.Profile).Ready:
			v.bad("no list named %s: %s", f.Nemesis, f.What)
		}
	}
	for _, left := range in.Run.Uncured {
		v.bad("after the cure, %s", left)
	}
	v.need(named > 0, "no list named any fault")
	v.count("faults", len(in.Faults))
	v.count("named", named)
	v.count("listed after the cure", len(in.Run.Uncured))
}

// namesFault: the problem is of the fault's time, of one of its nodes, and of a kind that it can cause.
func namesFault(l history.Listed, f history.Fault) bool {
	clock, disk := strings.HasPrefix(f.Nemesis, "clock-"), strings.HasPrefix(f.Nemesis, "disk-")
	node, late, fits := l.Node, time.Duration(0), false
	switch l.Kind {
	case "no_quorum":
		node, fits = l.By, !clock
	case "node_lost", "no_margin", "exclusive_waits", "drained":
		fits = !clock
	case "node_degraded":
		late, fits = selfCheck, clock || disk
	case "disk_slow":
		fits = disk
	}
	return fits && (slices.Contains(f.Nodes, node) || f.Quorum) && l.To >= f.Start && l.From.Sub(f.End) <= late
}

// longestOutage is the longest time during a fault for which one of its nodes was not ready, while
// another one answered.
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
