package check

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/tree"
)

// toleratedFaults has, for each kind of fault that kills no child, how long an exclusive child must survive it with the
// profile cloud, and every child with patient.
var toleratedFaults = map[string]time.Duration{"freeze": 15 * time.Second, "disk-stall": 7 * time.Second, "partition": 10 * time.Second}

// injectionTime is how much longer than --hold a fault may last, for its injection and its healing.
const injectionTime = 2 * time.Second

// checkNeedlessStops counts the stops of each kind of child, and the connections that were reset. The workload has a tree
// for each kind, and its children never exit by themselves.
func checkNeedlessStops(in *Input, v *Verdict) {
	byChild, stops := in.livesByChild(), make(map[string]int)
	for _, c := range in.Run.Children {
		v.requireCoverage(len(byChild[c.Path]) > 0, "%s never ran", c.Path)
		times := in.listStops(byChild[c.Path])
		stops[tree.TreeName(c.Path)] += len(times)
		for _, at := range times {
			if !in.isStopExcused(c, at) {
				v.addFinding("%s was stopped or replaced needlessly at %d", c.Path, at)
			}
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(stops)) {
		v.addCount(kind+" stops", stops[kind])
	}
	resets := 0
	for _, x := range in.Exchanges {
		if x.Error == "" || x.Ended <= in.Run.Faults {
			continue
		}
		resets++
		if !in.isStopExcused(history.Child{}, x.Ended) { // like an ordinary child, a connection ends when its node is lost
			v.addFinding("a connection on %s was reset needlessly at %d: %s", x.Node, x.Ended, x.Error)
		}
	}
	v.requireCoverage(len(in.Exchanges) > resets, "no request through a port was answered")
	v.addCount("reset connections", resets)
}

// listStops returns when each process of a child exited or got a successor, from the first fault to the end of the run.
func (in *Input) listStops(lives []*life) (times []history.Time) {
	for i, l := range lives {
		end := l.gone
		if i+1 < len(lives) {
			end = min(end, lives[i+1].Time)
		}
		if in.Run.Faults < end && end < in.Run.Ended {
			times = append(times, end)
		}
	}
	return times
}

// isStopExcused reports whether a stop follows a fault that the child need not survive.
func (in *Input) isStopExcused(c history.Child, at history.Time) bool {
	return slices.ContainsFunc(in.Faults, func(f history.Fault) bool {
		return f.Start < at && at < f.End.Add(BoundsOf(in.Run.Profile).Final) && !in.mustSurvive(c, f)
	})
}

// mustSurvive reports whether a child must keep its process in a fault.
func (in *Input) mustSurvive(c history.Child, f history.Fault) bool {
	isKept := !c.Exclusive && slices.ContainsFunc(in.Stored, func(s history.Stored) bool { return s.Child == c.Path })
	isCovered := in.Run.Profile == "patient" || in.Run.Profile == "cloud" && c.Exclusive
	for kind, limit := range toleratedFaults { // order-free: at most one matches
		if matchesNemesisName(kind, f.Name()) {
			return isKept || isCovered && f.End.Sub(f.Start) <= limit+injectionTime
		}
	}
	return f.Benign
}
