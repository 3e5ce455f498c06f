package check

import (
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// toleratedByCloud has, for each kind of fault that kills no child, how long an exclusive child must survive it with the
// profile cloud.
var toleratedByCloud = map[string]time.Duration{"freeze": 15 * time.Second, "disk-stall": 7 * time.Second, "partition": 10 * time.Second}

// injectionTime is how much longer than --hold a fault may last, for its injection and its healing.
const injectionTime = 2 * time.Second

// checkNeedlessRestarts counts the restarts of exclusive children, and of children with a plain volume.
func checkNeedlessRestarts(in *Input, v *Verdict) {
	byChild := in.livesByChild()
	children, restarts := make(map[bool]int), make(map[bool]int) // by Child.Exclusive
	for _, c := range in.Run.Children {
		if !c.Exclusive && !slices.ContainsFunc(in.Stored, func(s history.Stored) bool { return s.Child == c.Path }) {
			continue
		}
		children[c.Exclusive]++
		for _, l := range byChild[c.Path] {
			if l.Time <= in.Run.Faults {
				continue
			}
			restarts[c.Exclusive]++
			isExcused := slices.ContainsFunc(in.Faults, func(f history.Fault) bool {
				return f.Start < l.Time && l.Time < f.End.Add(BoundsOf(in.Run.Profile).Final) && !in.mustSurvive(c, f)
			})
			if !isExcused {
				v.addFinding("%s was restarted needlessly on %s at %d", c.Path, l.Node, l.Time)
			}
		}
	}
	v.requireCoverage(children[false] > 0 && children[true] > 0, "the run lacks an exclusive child or a child with a plain volume")
	v.addCount("restarts with a plain volume", restarts[false])
	v.addCount("restarts of exclusive children", restarts[true])
}

// mustSurvive reports whether a child that is exclusive or has a plain volume must keep its process in a fault.
func (in *Input) mustSurvive(c history.Child, f history.Fault) bool {
	for kind, limit := range toleratedByCloud { // order-free: at most one matches
		if matchesNemesisName(kind, f.Name()) {
			return !c.Exclusive || in.Run.Profile == "cloud" && f.End.Sub(f.Start) <= limit+injectionTime
		}
	}
	return f.Benign
}
