package check

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// searchTimeout limits the search for a linearization.
const searchTimeout = 60 * time.Second

// The input and the output of an operation on a register.
type (
	registerInput struct {
		kind          history.Kind
		value, expect string
	}
	registerOutput struct {
		outcome history.OpType
		value   string
	}
)

// registerModel models a single copy of a register. The state is "" while the register does not exist.
var registerModel = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		switch in, out := input.(registerInput), output.(registerOutput); in.kind {
		case history.Write:
			return true, in.value
		case history.Delete:
			return out.outcome != history.OK || state != "", ""
		case history.Swap:
			if state == in.expect {
				return out.outcome != history.Fail, in.value
			}
			return out.outcome != history.OK, state
		default:
			return out.value == state, state
		}
	},
	DescribeOperation: func(input, output any) string {
		switch in, out := input.(registerInput), output.(registerOutput); {
		case in.kind == history.Read:
			return "read: " + valueOrNone(out.value)
		case in.kind == history.Swap:
			return fmt.Sprintf("swap %s for %s: %s", valueOrNone(in.expect), in.value, out.outcome)
		case out.outcome == history.Info:
			return string(in.kind) + " " + in.value + " (not known)"
		default:
			return string(in.kind) + " " + in.value
		}
	},
	DescribeState: func(state any) string { return valueOrNone(state.(string)) },
}

func valueOrNone(value string) string {
	if value == "" {
		return "none"
	}
	return value
}

// Registers returns the operations of each register, prepared for porcupine. An operation with an
// unknown outcome is left out if the log is complete and lacks it. open counts such operations that were
// kept, and dropped those that were left out.
func (in *Input) Registers() (byKey map[string][]porcupine.Operation, open, dropped int) {
	byKey = make(map[string][]porcupine.Operation)
	written := in.appliedCommandsByOp()
	for _, c := range in.pairCalls() {
		switch c.Kind {
		case history.Write, history.Delete, history.Read, history.Swap:
		default:
			continue
		}
		refused := c.Kind == history.Swap && c.outcome == history.Fail && c.answer.Error == history.Conflict
		if c.outcome == history.Fail && !refused || c.outcome == history.Info && c.Kind == history.Read {
			continue
		}
		if c.outcome == history.Info {
			if in.isMissingFromLog(c, written) {
				dropped++
				continue
			}
			open++
			c.returned = in.latestEffectTime(c, written)
		}
		byKey[c.Key] = append(byKey[c.Key], porcupine.Operation{
			ClientId: c.Process, Input: registerInput{c.Kind, c.Value, c.Expect}, Call: int64(c.Time),
			Output: registerOutput{c.outcome, c.answer.Value}, Return: int64(c.returned), Metadata: c.Node,
		})
	}
	for key := range byKey { // order-free: each gets its own
		for _, r := range in.forcedRecoveries() {
			byKey[key] = append(byKey[key], porcupine.Operation{
				Input: registerInput{kind: history.Write, value: in.registerValueAt(key, r.Index)}, Call: int64(r.To) + 1,
				Output: registerOutput{outcome: history.OK}, Return: int64(r.To) + 2, Metadata: "recovery of " + r.Nodes[0],
			})
		}
	}
	return byKey, open, dropped
}

// Model returns the porcupine model for the operations from Registers.
func Model() porcupine.Model { return registerModel }

// checkLinearizable checks P6: each register behaves like a single copy.
func checkLinearizable(in *Input, v *Verdict) {
	byKey, open, dropped := in.Registers()
	kinds, swapped := make(map[history.Kind]int), 0
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		for _, op := range byKey[key] {
			kinds[op.Input.(registerInput).kind]++
			if op.Input.(registerInput).kind == history.Swap && op.Output.(registerOutput).outcome == history.OK {
				swapped++
			}
		}
		switch porcupine.CheckOperationsTimeout(registerModel, byKey[key], searchTimeout/time.Duration(len(byKey))) {
		case porcupine.Illegal:
			v.addFinding("no order of the %d operations on register %s explains their answers", len(byKey[key]), key)
		case porcupine.Unknown:
			v.addFinding("cannot decide on the %d operations on register %s within the time", len(byKey[key]), key)
		}
	}
	reads, writes, swaps := kinds[history.Read], kinds[history.Write]+kinds[history.Delete], kinds[history.Swap]
	v.requireCoverage(reads >= 5 && writes >= 5, "%d reads and %d writes", reads, writes)
	v.requireCoverage(swaps == 0 || swapped > 0 && swapped < swaps, "%d of %d swaps done", swapped, swaps)
	v.addCount("registers", len(byKey))
	v.addCount("reads", reads)
	v.addCount("writes", writes)
	v.addCount("swaps", swaps)
	v.addCount("swaps done", swapped)
	v.addCount("unknown outcomes", open)
	v.addCount("left out, not in the log", dropped)
}
