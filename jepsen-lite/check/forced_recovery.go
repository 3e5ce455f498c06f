package check

import (
	"slices"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// A forced recovery resets the cluster to the log of one node. The log that is checked is that node's
// log plus all later entries. So a command that was acknowledged before the recovery and is not in this
// log is lost as documented, and a command that is in the log must still have its effect. For the
// registers, the recovery counts as a write of the values that the node had.

// forcedRecoveries returns the forced recoveries in order.
func (in *Input) forcedRecoveries() []history.Effect { return in.effectsOfKind(history.Recovered) }

// wasLostInRecovery reports whether c is missing from the log and was made before a recovery, which
// excuses that.
func (in *Input) wasLostInRecovery(c call, written map[string][]history.Command) bool {
	return len(written[c.ID]) == 0 && slices.ContainsFunc(in.forcedRecoveries(), func(r history.Effect) bool { return c.Time < r.To })
}

// latestEffectTime returns the time after which a call with an unknown outcome cannot take effect. That
// is the next recovery, unless the call was applied after it.
func (in *Input) latestEffectTime(c call, written map[string][]history.Command) history.Time {
	for _, r := range in.forcedRecoveries() {
		later := func(cmd history.Command) bool { return cmd.Index > r.Index }
		if c.Time < r.To && !slices.ContainsFunc(written[c.ID], later) {
			return r.To
		}
	}
	return history.Never
}

// wasUndoneByRecovery reports whether the log entry at index, observed at the given time, was discarded
// by a later recovery.
func (in *Input) wasUndoneByRecovery(at history.Time, index uint64) bool {
	return slices.ContainsFunc(in.forcedRecoveries(), func(r history.Effect) bool { return at < r.To && index > r.Index })
}

// hasRecoveryBetween reports whether there was a recovery between two times.
func (in *Input) hasRecoveryBetween(from, to history.Time) bool {
	return slices.ContainsFunc(in.forcedRecoveries(), func(r history.Effect) bool { return from < r.To && r.To <= to })
}

// callsAppliedUntil returns the calls that the log entries up to index have carried out, in log order.
func (in *Input) callsAppliedUntil(index uint64) (applied []call) {
	asked := make(map[string]call)
	for _, c := range in.pairCalls() {
		asked[c.ID] = c
	}
	done := make(map[string]bool) // a repeat changes nothing
	for _, cmd := range in.Log.Commands {
		c, ok := asked[cmd.By]
		if !ok || cmd.Error != "" || cmd.Index > index || done[cmd.Request] {
			continue
		}
		done[cmd.Request] = true
		applied = append(applied, c)
	}
	return applied
}

// registerValueAt returns the value of a register after the log entry at index.
func (in *Input) registerValueAt(key string, index uint64) (value string) {
	for _, c := range in.callsAppliedUntil(index) {
		switch {
		case c.Key != key:
		case c.Kind == history.Write, c.Kind == history.Swap:
			value = c.Value
		case c.Kind == history.Delete:
			value = ""
		}
	}
	return value
}

// The exit codes of a copy that has found its original, and of a node that is no longer in its cluster.
const exitAlreadyRuns, exitNotMember = 1, 44

// checkOutsiders checks that nodes that must not run beside the cluster detect that and exit
// permanently.
func checkOutsiders(in *Input, v *Verdict) {
	ended, met := 0, 0
	for _, f := range in.Faults {
		for _, e := range f.Exits {
			switch {
			case e.Code == exitNotMember:
				ended++
			case e.Code == exitAlreadyRuns && e.Met:
				met++
			case e.Code == history.Endless:
				v.addFinding("%s went on (%s)", e.Node, f.What)
			default:
				v.addFinding("%s ended with exit code %d, not %d (%s)", e.Node, e.Code, exitNotMember, f.What)
			}
		}
	}
	v.requireCoverage(ended+met > 0, "nothing was refused")
	v.addCount("ended with 44", ended)
	v.addCount("copies that found their original", met)
}
