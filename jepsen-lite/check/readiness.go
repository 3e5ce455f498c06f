package check

import (
	"slices"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// maxAgentBackoff is the longest that a keeper waits before it restarts an agent that keeps exiting, as
// on a bad disk.
const maxAgentBackoff = 5 * time.Second

// checkReadiness checks that the nodes' health responses are true. A node that reaches no majority must
// soon report that it has no leader. A node must report a leader when there has been no fault for a
// while. "busy" counts as neither, because it only means too many requests.
func checkReadiness(in *Input, v *Verdict) {
	r := readinessCheck{in: in, v: v, bounds: BoundsOf(in.Run.Profile), cuts: in.effectsOfKind(history.CutOff), starved: in.cpuStarvedSpans()}
	for _, p := range in.Probes {
		if p.Says == "busy" {
			r.busy++
			continue
		}
		r.checkProbeDuringCut(p)
		r.checkProbeWithoutFault(p)
	}
	r.checkReadyAfterCuts()
	v.requireCoverage(r.probesWithoutFault > 0, "no node was asked while all was well")
	v.requireCoverage(r.unreadyDuringCut > 0 || !r.hasLongCut(), "no node that was cut off for long said that it hears no leader")
	v.addCount("answers", len(in.Probes))
	v.addCount("ready while well", r.probesWithoutFault)
	v.addCount("not ready on a busy machine", r.excused)
	v.addCount("not ready while cut off", r.unreadyDuringCut)
	v.addCount("ready again after a cut", r.readyAfterCut)
	v.addCount("longest until ready again, ms", int(r.longest.Milliseconds()))
	v.addCount("busy", r.busy)
}

// readinessCheck holds the state of checkReadiness.
type readinessCheck struct {
	in      *Input
	v       *Verdict
	bounds  Bounds
	cuts    []history.Effect
	starved []span

	probesWithoutFault, excused, unreadyDuringCut, readyAfterCut, busy int
	longest                                                            time.Duration
}

// readyDeadline returns when all nodes must be ready after a fault. The deadline is later if the fault,
// or one combined with it, terminates agents.
func (r *readinessCheck) readyDeadline(f history.Fault) history.Time {
	bound := r.bounds.Ready
	if slices.ContainsFunc(r.in.Faults, func(g history.Fault) bool { return g.Down && g.Name() == f.Name() }) {
		bound += maxAgentBackoff
	}
	return r.deadlineAllowingStarvation(r.combinedEndTime(f), bound)
}

// combinedEndTime returns when a fault and all faults combined with it were over.
func (r *readinessCheck) combinedEndTime(f history.Fault) history.Time {
	end := f.End
	for _, g := range r.in.Faults {
		if g.Name() == f.Name() && g.Start <= f.End && f.Start <= g.End {
			end = max(end, g.End)
		}
	}
	return end
}

// hasLongCut reports whether a cut lasted so long that its nodes must have reported it. Combined faults
// do not count, because the other fault may have kept the nodes from responding.
func (r *readinessCheck) hasLongCut() bool {
	return slices.ContainsFunc(r.in.Faults, func(f history.Fault) bool {
		return f.With == "" && slices.ContainsFunc(f.Effects, func(e history.Effect) bool {
			return e.Kind == history.CutOff && r.deadlineAllowingStarvation(e.From, r.bounds.Unready).Add(2*time.Second) < e.To
		})
	})
}

// checkProbeDuringCut checks the response of a node that reaches no majority and has had time to notice.
func (r *readinessCheck) checkProbeDuringCut(p history.Probe) {
	for _, e := range r.cuts {
		if !slices.Contains(e.Nodes, p.Node) || p.Time < r.deadlineAllowingStarvation(e.From, r.bounds.Unready) || p.Answered > e.To {
			continue
		}
		switch {
		case p.Ready():
			r.v.addFinding("%s said at %d that it hears the leader %s, cut off with %v for %v", p.Node, p.Time, p.Leader, e.Nodes, p.Time.Sub(e.From))
		case p.Status != 0:
			r.unreadyDuringCut++
		}
	}
}

// checkProbeWithoutFault checks a response from a time when no fault had been active for a while.
func (r *readinessCheck) checkProbeWithoutFault(p history.Probe) {
	for _, f := range r.in.Faults {
		if f.Start < p.Answered && p.Time < r.readyDeadline(f) {
			return
		}
	}
	if p.Time < r.in.Run.Began {
		return
	}
	// A busy machine excuses a node that is not ready. A node that is ready counts as usual.
	busy := slices.ContainsFunc(r.starved, func(s span) bool { return s.from < p.Answered && p.Time < s.to.Add(r.bounds.Ready) })
	switch {
	case p.Ready():
		r.probesWithoutFault++
	case busy:
		r.excused++
	default:
		r.probesWithoutFault++
		r.v.addFinding("%s said %q (%d) at %d, though %s", p.Node, p.Says, p.Status, p.Time, r.describeWhyReadyExpected(p))
	}
}

// describeWhyReadyExpected says why the node should have been ready.
func (r *readinessCheck) describeWhyReadyExpected(p history.Probe) string {
	if slices.ContainsFunc(r.in.Faults, func(f history.Fault) bool { return f.Start < p.Time }) {
		return "all faults were long over"
	}
	return "no fault had come yet and nobody saw the machine too busy"
}

// checkReadyAfterCuts checks how soon nodes report ready after a cut, unless another fault intervened.
func (r *readinessCheck) checkReadyAfterCuts() {
	for _, f := range r.in.Faults {
		end, due := r.combinedEndTime(f), r.readyDeadline(f)
		if r.in.Run.Ended < due || r.hasFaultBetween(end, due) {
			continue
		}
		for _, node := range nodesCutOffBy(f) {
			r.checkReadyInTime(node, end, due)
		}
	}
}

// hasFaultBetween reports whether a fault was active between two times.
func (r *readinessCheck) hasFaultBetween(from, until history.Time) bool {
	return slices.ContainsFunc(r.in.Faults, func(f history.Fault) bool { return f.End > from && f.Start < until })
}

// nodesCutOffBy returns the nodes that a fault cut off, each once.
func nodesCutOffBy(f history.Fault) (nodes []string) {
	for _, e := range f.Effects {
		if e.Kind == history.CutOff {
			nodes = append(nodes, e.Nodes...)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// checkReadyInTime checks that a node reported ready between healed and due.
func (r *readinessCheck) checkReadyInTime(node string, healed, due history.Time) {
	i := slices.IndexFunc(r.in.Probes, func(p history.Probe) bool { return p.Node == node && p.Time >= healed && p.Ready() })
	if i < 0 || r.in.Probes[i].Answered > due {
		r.v.addFinding("%s, cut off until %d, did not say within %v that it is ready again", node, healed, due.Sub(healed))
		return
	}
	r.readyAfterCut++
	r.longest = max(r.longest, r.in.Probes[i].Answered.Sub(healed))
}

// deadlineAllowingStarvation returns from plus bound. If the machine starved a node of CPU before that
// deadline, the bound starts again when the starvation ends.
func (r *readinessCheck) deadlineAllowingStarvation(from history.Time, bound time.Duration) history.Time {
	due := from.Add(bound)
	for _, s := range r.starved {
		if s.from < due && s.to > from {
			due = max(due, s.to.Add(bound))
		}
	}
	return due
}
