package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// drainTime is how long a program that is being stopped may keep serving connections that it has already
// received.
const drainTime = 100 * time.Millisecond

// checkConnections checks P18 for new connections during planned moves and after the cluster has
// settled.
func checkConnections(in *Input, v *Verdict) {
	var moved, excused int
	var longest time.Duration
	starved, last := in.cpuStarvedSpans(), make(map[string]bool)
	for _, x := range in.Exchanges {
		s := span{x.Began, x.Ended}
		planned, struck := in.faultsDuring(s)
		settled := in.Run.Settled != 0 && x.Ended > in.Run.Settled
		switch {
		case !x.Fresh:
		case x.Error == "":
			last[x.Node] = last[x.Node] || settled
			if planned && !struck {
				moved++
				longest = max(longest, s.length())
			}
		case struck || !planned && !settled:
		case s.length() > drainTime && slices.ContainsFunc(starved, s.touches):
			excused++
		default:
			v.addFinding("a connection made on %s at %d was lost after %v without a fault: %s", x.Node, x.Began, s.length(), x.Error)
		}
	}
	for _, node := range in.Run.Nodes {
		if !last[node] {
			v.addFinding("no new connection on %s was served after the last fault", node)
		}
	}
	v.requireCoverage(moved > 0 || !slices.ContainsFunc(in.Faults, func(f history.Fault) bool { return f.Planned }), "nobody connected during a planned move")
	v.addCount("served in planned moves", moved)
	v.addCount("longest wait there, ms", int(longest.Milliseconds()))
	v.addCount("lost without a processor", excused)
}

func (s span) touches(o span) bool { return s.intersect(o).length() >= 0 }

// faultsDuring reports whether s overlaps a planned move, and whether it overlaps another fault or the
// recovery time after it.
func (in *Input) faultsDuring(s span) (planned, struck bool) {
	for _, f := range in.Faults {
		planned = planned || f.Planned && s.touches(span{f.Start, f.End})
		struck = struck || !f.Planned && s.touches(span{f.Start, f.End.Add(BoundsOf(in.Run.Profile).Other)})
	}
	return planned, struck
}

// checkSuccession checks P19. A reply may be in transit for a long time, so the time at which it was
// sent counts.
func checkSuccession(in *Input, v *Verdict) {
	heard := slices.DeleteFunc(slices.Clone(in.Exchanges), func(x history.Exchange) bool { return x.Error != "" })
	slices.SortFunc(heard, func(a, b history.Exchange) int { return cmp.Compare(a.Ended, b.Ended) })
	var firsts []history.Exchange // the first reply from each newer process
	for _, x := range heard {
		if len(firsts) == 0 || firsts[len(firsts)-1].Reply.Before(x.Reply) {
			firsts = append(firsts, x)
		}
		i := slices.IndexFunc(firsts, func(first history.Exchange) bool { return x.Reply.Before(first.Reply) })
		if i >= 0 && firsts[i].Ended < x.Reply.Said {
			v.addFinding("%s heard what epoch %d said at %d, %v after %s had heard epoch %d",
				x.Node, x.Reply.Epoch, x.Reply.Said, x.Reply.Said.Sub(firsts[i].Ended), firsts[i].Node, firsts[i].Reply.Epoch)
		}
	}
	ops := portOperations(in.Exchanges)
	switch porcupine.CheckOperationsTimeout(registerModel, ops, searchTimeout) {
	case porcupine.Illegal:
		v.addFinding("no order of the %d operations through the port explains their answers", len(ops))
	case porcupine.Unknown:
		v.addFinding("cannot decide on the %d operations through the port within the time", len(ops))
	}
	v.requireCoverage(len(heard) >= 20, "%d requests through the port were answered", len(heard))
	v.addCount("answers", len(heard))
	v.addCount("requests without one", len(in.Exchanges)-len(heard))
	v.addCount("processes heard", len(firsts))
}

// portOperations converts exchanges for the linearizability check. A write without a reply counts only
// if some client read its value.
func portOperations(all []history.Exchange) (ops []porcupine.Operation) {
	seen := make(map[string]bool)
	for _, x := range all {
		seen[x.Reply.Value] = true
	}
	for _, x := range all {
		out := registerOutput{history.OK, x.Reply.Value}
		if x.Error != "" {
			if x.Kind == history.Read || !seen[x.Value] {
				continue
			}
			out.outcome, x.Ended = history.Info, history.Never
		}
		ops = append(ops, porcupine.Operation{Input: registerInput{kind: x.Kind, value: x.Value}, Call: int64(x.Began), Output: out, Return: int64(x.Ended)})
	}
	return ops
}
