package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// drainTime is how long a program that is to stop may first serve what has entered.
const drainTime = 100 * time.Millisecond

// connections is P18. It judges the new connections of planned moves, and those after all has settled.
func connections(in *Input, v *Verdict) {
	var moved, excused int
	var longest time.Duration
	starved, last := in.starved(), make(map[string]bool)
	for _, x := range in.Exchanges {
		s := span{x.Began, x.Ended}
		planned, struck := in.during(s)
		settled := in.Run.Settled != 0 && x.Ended > in.Run.Settled
		switch {
		case !x.Fresh:
		case x.Error == "":
			if last[x.Node] = last[x.Node] || settled; planned && !struck {
				moved, longest = moved+1, max(longest, s.length())
			}
		case struck || !planned && !settled:
		case s.length() > drainTime && slices.ContainsFunc(starved, s.touches):
			excused++
		default:
			v.bad("a connection made on %s at %d was lost after %v without a fault: %s", x.Node, x.Began, s.length(), x.Error)
		}
	}
	for _, node := range in.Run.Nodes {
		if !last[node] {
			v.bad("no new connection on %s was served after the last fault", node)
		}
	}
	v.need(moved > 0 || !slices.ContainsFunc(in.Faults, func(f history.Fault) bool { return f.Planned }), "nobody connected during a planned move")
	v.count("served in planned moves", moved)
	v.count("longest wait there, ms", int(longest.Milliseconds()))
	v.count("lost without a processor", excused)
}

func (s span) touches(o span) bool { return s.meet(o).length() >= 0 }

// during tells whether a time meets planned moves, and whether it meets another fault or the time to get over one.
func (in *Input) during(s span) (planned, struck bool) {
	for _, f := range in.Faults {
		planned = planned || f.Planned && s.touches(span{f.Start, f.End})
		struck = struck || !f.Planned && s.touches(span{f.Start, f.End.Add(BoundsOf(in.Run.Profile).Other)})
	}
	return planned, struck
}

// succession is P19. A reply may be under way for long, so what counts is when it was said.
func succession(in *Input, v *Verdict) {
	heard := slices.DeleteFunc(slices.Clone(in.Exchanges), func(x history.Exchange) bool { return x.Error != "" })
	slices.SortFunc(heard, func(a, b history.Exchange) int { return cmp.Compare(a.Ended, b.Ended) })
	var firsts []history.Exchange // each was from a later process than all before
	for _, x := range heard {
		if len(firsts) == 0 || firsts[len(firsts)-1].Reply.Before(x.Reply) {
			firsts = append(firsts, x)
		}
		i := slices.IndexFunc(firsts, func(first history.Exchange) bool { return x.Reply.Before(first.Reply) })
		if i >= 0 && firsts[i].Ended < x.Reply.Said {
			v.bad("%s heard what epoch %d said at %d, %v after %s had heard epoch %d",
				x.Node, x.Reply.Epoch, x.Reply.Said, x.Reply.Said.Sub(firsts[i].Ended), firsts[i].Node, firsts[i].Reply.Epoch)
		}
	}
	ops := portOperations(in.Exchanges)
	switch porcupine.CheckOperationsTimeout(register, ops, patience) {
	case porcupine.Illegal:
		v.bad("no order of the %d operations through the port explains their answers", len(ops))
	case porcupine.Unknown:
		v.bad("cannot decide on the %d operations through the port within the time", len(ops))
	}
	v.need(len(heard) >= 20, "%d requests through the port were answered", len(heard))
	v.count("answers", len(heard))
	v.count("requests without one", len(in.Exchanges)-len(heard))
	v.count("processes heard", len(firsts))
}

// portOperations prepares the search. A write without a reply counts only if somebody has read its value.
func portOperations(all []history.Exchange) (ops []porcupine.Operation) {
	seen := make(map[string]bool)
	for _, x := range all {
		seen[x.Reply.Value] = true
	}
	for _, x := range all {
		out := answered{history.OK, x.Reply.Value}
		if x.Error != "" {
			if x.Kind == history.Read || !seen[x.Value] {
				continue
			}
			out.outcome, x.Ended = history.Info, history.Never
		}
		ops = append(ops, porcupine.Operation{Input: asked{kind: x.Kind, value: x.Value}, Call: int64(x.Began), Output: out, Return: int64(x.Ended)})
	}
	return ops
}
