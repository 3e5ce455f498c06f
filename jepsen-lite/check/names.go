package check

import (
	"math/bits"
	"path"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// nameSet is the state of a named pool, with one bit for each named child of the run.
type nameSet uint64

// poolCall is a call to the named pool. If its Kind is history.Write, it is a forced recovery, which sets the pool to names.
type poolCall struct {
	call
	names nameSet // that it adds, removes or has listed
}

// checkNames checks P37: the pool behaves like one set that each request changes completely or not at all, and in the end each
// listed name runs once and no other name runs.
func checkNames(in *Input, v *Verdict) {
	calls := in.poolCalls(v)
	var ops []porcupine.Operation
	var final *poolCall
	done, refused, unknown := make(map[history.Kind]int), 0, 0
	for i, c := range calls {
		ops = append(ops, porcupine.Operation{ClientId: c.Process, Input: c, Call: int64(c.Time), Return: int64(c.returned)})
		switch c.outcome {
		case history.OK:
			done[c.Kind]++
		case history.Fail:
			refused++
		default:
			unknown++
		}
		if c.Final {
			final = &calls[i]
		}
	}
	model := porcupine.Model{
		Init: func() any { return nameSet(0) },
		Step: func(state, input, _ any) (bool, any) { return input.(poolCall).step(state.(nameSet), in.Run.MaxNames) },
	}
	switch porcupine.CheckOperationsTimeout(model, ops, searchTimeout) {
	case porcupine.Illegal:
		v.addFinding("no order of the %d operations on the named pool explains their answers", len(ops))
	case porcupine.Unknown:
		v.addFinding("cannot decide on the %d operations on the named pool within the time", len(ops))
	}
	adds, removals := done[history.AddNames], done[history.RemoveNames]
	v.requireCoverage(adds > 0 && removals > 0, "%d adds and %d removals were acknowledged", adds, removals)
	v.requireCoverage(final != nil, "the names were not listed at the end")
	if final != nil {
		in.checkListedNamesRun(final.answer.Values, v)
	}
	v.addCount("adds", adds)
	v.addCount("removals", removals)
	v.addCount("lists", done[history.ListNames])
	v.addCount("refused at the limit", refused)
	v.addCount("unknown outcomes", unknown)
}

// step reports whether the answer to c is possible in a state, and returns the next state.
func (c poolCall) step(state nameSet, maxNames int) (bool, nameSet) {
	switch c.Kind {
	case history.AddNames:
		if bits.OnesCount64(uint64(state|c.names)) > maxNames {
			return c.outcome != history.OK, state
		}
		return c.outcome != history.Fail, state | c.names
	case history.RemoveNames:
		return c.outcome != history.Fail, state &^ c.names
	case history.ListNames:
		return c.names == state, state
	}
	return true, c.names
}

// poolCalls returns the calls that may have changed the pool, and those whose answer depends on its state. A call with an
// unknown outcome never returns, so the search may order it after all others, as if it had not happened.
func (in *Input) poolCalls(v *Verdict) (all []poolCall) {
	written := in.appliedCommandsByOp()
	for _, c := range in.pairCalls() {
		names := c.Values
		switch {
		case c.Kind == history.ListNames && c.outcome == history.OK:
			names = c.answer.Values
		case c.Kind != history.AddNames && c.Kind != history.RemoveNames:
			continue
		case c.outcome == history.Fail && c.answer.Error != history.Refused:
			continue
		case c.outcome == history.Info && in.isMissingFromLog(c, written):
			continue
		case c.outcome == history.Info:
			c.returned = in.latestEffectTime(c, written)
		}
		all = append(all, poolCall{c, in.toNameSet(names, v)})
	}
	for _, r := range in.forcedRecoveries() {
		recovery := call{Kind: history.Write, Time: r.To + 1, outcome: history.OK, returned: r.To + 2}
		all = append(all, poolCall{recovery, in.namesAt(r.Index, v)})
	}
	return all
}

// namesAt returns the names in the pool after the log entry at index.
func (in *Input) namesAt(index uint64, v *Verdict) (names nameSet) {
	for _, c := range in.callsAppliedUntil(index) {
		switch c.Kind {
		case history.AddNames:
			names |= in.toNameSet(c.Values, v)
		case history.RemoveNames:
			names &^= in.toNameSet(c.Values, v)
		}
	}
	return names
}

// toNameSet reports a name that the workload does not have, or that occurs twice.
func (in *Input) toNameSet(names []string, v *Verdict) (set nameSet) {
	for _, name := range names {
		i := slices.IndexFunc(in.Run.Children, func(c history.Child) bool { return c.Named && path.Base(c.Path) == name })
		if i < 0 || set&(1<<i) != 0 {
			v.addFinding("the names %q have %q twice, or no client uses that name", names, name)
			continue
		}
		set |= 1 << i
	}
	return set
}

// checkListedNamesRun compares the last list with the lives that ran when the nodes were killed.
func (in *Input) checkListedNamesRun(listed []string, v *Verdict) {
	byChild := in.livesByChild()
	for _, c := range in.Run.Children {
		if !c.Named {
			continue
		}
		running := len(slices.DeleteFunc(byChild[c.Path], func(l *life) bool { return l.gone < in.Run.Killed }))
		isListed := slices.Contains(listed, path.Base(c.Path))
		if isListed && running != 1 {
			v.addFinding("%s is listed at the end, and has %d lives", c.Path, running)
		} else if !isListed && running > 0 {
			v.addFinding("%s runs at the end, but is not listed", c.Path)
		}
	}
	v.addCount("names at the end", len(listed))
}
