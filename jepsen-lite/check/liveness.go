package check

import (
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// Bounds are the time limits of a profile. Exclusive and Other limit the downtime of a permanent child
// after one fault. Final is how long after the last fault all children must run.
type Bounds struct {
	Exclusive, Other, Final time.Duration
	// Unready and Ready limit how late a node's health response may change. A node that is cut off first
	// gives up its leader and then its session (Unready). A node that is healthy again needs at most one
	// election (Ready).
	Unready, Ready time.Duration
	// Braked replaces Other if many nodes fall silent together, because the leader then waits longer until it counts them as lost.
	Braked time.Duration
}

// BoundsOf returns the bounds that a profile promises.
func BoundsOf(profile string) Bounds {
	switch profile {
	case "fast":
		return Bounds{3 * time.Second, 5 * time.Second, 10 * time.Second, 2 * time.Second, 2500 * time.Millisecond, 15 * time.Second}
	case "cloud":
		return Bounds{28 * time.Second, 12 * time.Second, 40 * time.Second, 4 * time.Second, 5 * time.Second, 29 * time.Second}
	case "patient":
		return Bounds{28 * time.Second, 27 * time.Second, 40 * time.Second, 4 * time.Second, 5 * time.Second, 29 * time.Second}
	case "wan":
		return Bounds{40 * time.Second, 40 * time.Second, 90 * time.Second, 16 * time.Second, 25 * time.Second, 90 * time.Second}
	}
	return Bounds{8 * time.Second, 12 * time.Second, 20 * time.Second, 4 * time.Second, 5 * time.Second, 29 * time.Second}
}

// Recovery summarizes the downtimes of permanent children that one kind of fault caused.
type Recovery struct {
	Nemesis   string        `json:"nemesis"`
	Exclusive bool          `json:"exclusive"`
	N         int           `json:"n"`
	Median    time.Duration `json:"median"`
	Max       time.Duration `json:"max"`
}

// downtime is a span in which no process of a child ran.
type downtime struct {
	span
	child history.Child
	fault *history.Fault // the cause; nil if it is not known
	// startup is the last part of the span, from the fork of the next process until its first line ran.
	startup time.Duration
}

// minDowntime is the shortest downtime that counts. Shorter ones come from restarts in place or a busy
// machine.
const minDowntime = 100 * time.Millisecond

// findDowntimes returns the downtimes of all permanent children, from each child's first life to the end
// of the run.
func (in *Input) findDowntimes() []downtime {
	return in.findDowntimesOf(func(c history.Child) bool { return c.Permanent })
}

// findDowntimesOf is like findDowntimes, for the children that match.
func (in *Input) findDowntimesOf(match func(history.Child) bool) []downtime {
	var all []downtime
	byChild := in.livesByChild()
	for _, c := range in.Run.Children {
		if !match(c) {
			continue
		}
		var ran []span
		startups := make(map[history.Time]time.Duration)
		for _, l := range byChild[c.Path] {
			ran = append(ran, l.segments...)
			startups[l.Time] = l.SinceFork
		}
		slices.SortFunc(ran, func(a, b span) int { return int(a.from - b.from) })
		if len(ran) == 0 {
			continue
		}
		end := ran[0].to
		for _, s := range append(ran[1:], span{in.Run.Ended, in.Run.Ended}) {
			if g := (span{end, s.from}); g.length() > minDowntime {
				all = append(all, downtime{g, c, in.faultCausing(g), startups[g.to]})
			}
			end = max(end, s.to)
		}
	}
	return all
}

// faultCausing returns the last fault that began before the downtime and was not long over, or nil.
func (in *Input) faultCausing(g span) *history.Fault {
	var last *history.Fault
	for i := range in.Faults {
		f := &in.Faults[i]
		if f.Start <= g.from.Add(time.Second) && g.from <= f.End.Add(BoundsOf(in.Run.Profile).Final) && (last == nil || f.Start > last.Start) {
			last = f
		}
	}
	return last
}

// downtimeDeadline returns when a downtime must be over. That is bound after the latest of: its start,
// the start of a fault during it, the end of a fault that broke the quorum (or, for an exclusive child,
// skewed a clock), and the end of CPU starvation.
func (in *Input) downtimeDeadline(g downtime, bound time.Duration) history.Time {
	due := g.from.Add(bound)
	for _, f := range in.Faults {
		if f.Start > g.to || f.End.Add(faultAftermath) < g.from {
			continue
		}
		due = max(due, f.Start.Add(bound))
		if f.Quorum || g.child.Exclusive && len(in.Faults) > 0 && f.Clock {
			due = max(due, f.End.Add(bound))
		}
	}
	for _, s := range in.cpuStarvedSpans() {
		if s.from < g.to && s.to > g.from {
			due = max(due, s.to.Add(bound))
		}
	}
	return due
}

// mayHaveBraked reports whether the faults during s may have silenced more than a third of the nodes, and at least two. A node
// that is merely down is not silent, because its machine refuses connections.
func (in *Input) mayHaveBraked(s span) bool {
	silent := make(map[string]bool)
	for _, f := range in.Faults {
		if f.Benign || f.Down || !s.touches(span{f.Start, f.End}) {
			continue
		}
		for _, node := range f.Nodes {
			silent[node] = true
		}
	}
	return len(silent) >= 2 && 3*len(silent) > len(in.Run.Nodes)
}

// maxCPUWaitShare is the share of time for which an agent may wait for a processor. Above it, the
// machine counts as too busy for any bound to hold, since pauses of 200 ms are enough to lose an
// election.
const maxCPUWaitShare = 0.25

// cpuStarvedSpans returns the times in which an agent could not run because the machine was busy. It leaves
// out the times of loads from children, which a node must withstand (P26).
func (in *Input) cpuStarvedSpans() []span {
	var all []span
	last := make(map[string]history.Sample)
	for _, s := range in.Samples {
		l, ok := last[s.Node]
		last[s.Node] = s
		if !ok || l.PID != s.PID || in.isDuringLoad(span{l.Time, s.Time}) {
			continue
		}
		if took := s.Time.Sub(l.Time); float64(s.Waited-l.Waited) > maxCPUWaitShare*float64(took) {
			all = append(all, span{l.Time, s.Time})
		}
	}
	return all
}

// checkLiveness checks P5: permanent children run again within the bounds.
func checkLiveness(in *Input, v *Verdict) {
	bounds := BoundsOf(in.Run.Profile)
	permanent := 0
	byChild := in.livesByChild()
	for _, c := range in.Run.Children {
		if c.Permanent {
			permanent++
			v.requireCoverage(len(byChild[c.Path]) > 0, "%s never ran", c.Path)
		}
	}
	var longest time.Duration
	gaps := in.findDowntimes()
	for _, g := range gaps {
		bound := bounds.Other
		switch {
		case g.child.Exclusive: // it waits for a lease, which the brake does not extend
			bound = bounds.Exclusive
		case in.mayHaveBraked(g.span):
			bound = bounds.Braked
		}
		longest = max(longest, g.length())
		forked := g.to.Add(-g.startup) // the promise is a process, however long a busy machine delays its first line
		if late := forked.Sub(in.downtimeDeadline(g, bound)); late > 0 {
			v.addFinding("%s did not run for %v from %d, %v more than is promised%s", g.child.Path, g.length(), g.from, late, g.describeCause())
		}
	}
	switch {
	case in.Run.Settled == 0:
		v.addFinding("not all ran again after the last fault")
	case in.Run.Settled.Sub(in.Run.Healed) > bounds.Final:
		v.addFinding("all ran again only %v after the last fault, promised are %v", in.Run.Settled.Sub(in.Run.Healed), bounds.Final)
	case in.Run.Ended.Sub(in.Run.Settled) < 2*time.Second:
		v.addFinding("vacuous: nobody looked for 2 s whether all goes on")
	}
	v.requireCoverage(permanent > 0, "the workload has no permanent child")
	v.addCount("permanent children", permanent)
	v.addCount("times away", len(gaps))
	v.addCount("node seconds without a processor", len(in.cpuStarvedSpans()))
	v.addCount("longest time away, ms", int(longest.Milliseconds()))
	v.addCount("all again after the last fault, ms", int(in.Run.Settled.Sub(in.Run.Healed).Milliseconds()))
}

func (g downtime) describeCause() string {
	if g.fault == nil {
		return ", because of no fault"
	}
	return " (" + g.fault.Name() + ": " + g.fault.What + ")"
}

// Recoveries summarizes the downtimes by kind of fault.
func (in *Input) Recoveries() []Recovery {
	type key struct {
		nemesis   string
		exclusive bool
	}
	times := make(map[key][]time.Duration)
	var keys []key
	for _, g := range in.findDowntimes() {
		if g.fault == nil {
			continue
		}
		k := key{g.fault.Name(), g.child.Exclusive}
		if times[k] == nil {
			keys = append(keys, k)
		}
		times[k] = append(times[k], g.length())
	}
	var all []Recovery
	for _, k := range keys {
		t := times[k]
		slices.Sort(t)
		all = append(all, Recovery{k.nemesis, k.exclusive, len(t), t[len(t)/2], t[len(t)-1]})
	}
	return all
}
