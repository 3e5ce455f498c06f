package check

import "github.com/selfware/selfware/jepsen-lite/history"

// call is one operation, from its invocation to its outcome.
type call struct {
	history.Op // the invocation
	outcome    history.OpType
	returned   history.Time
	answer     history.Op // the outcome, if there is one
}

// pairCalls pairs each invocation with its outcome. An operation that never ended may have taken effect.
func (in *Input) pairCalls() []call {
	var all []call
	open := make(map[string]int)
	for _, op := range in.Ops {
		if op.Type == history.Invoke {
			open[op.ID] = len(all)
			all = append(all, call{Op: op, outcome: history.Info, returned: history.Never})
			continue
		}
		i, ok := open[op.ID]
		if !ok {
			continue
		}
		delete(open, op.ID)
		all[i].outcome, all[i].answer = op.Type, op
		if op.Type != history.Info {
			all[i].returned = op.Time
		}
	}
	return all
}

// isMutation reports whether an operation of kind k changes the cluster's state.
func isMutation(k history.Kind) bool {
	switch k {
	case history.Write, history.Delete, history.Swap, history.Add, history.Start, history.Stop, history.Pause, history.Resume,
		history.Reset, history.AddNames, history.RemoveNames:
		return true
	}
	return false
}

// isMissingFromLog reports whether the log proves that a call with an unknown outcome had no effect.
func (in *Input) isMissingFromLog(c call, written map[string][]history.Command) bool {
	return in.Log.Complete && len(written[c.ID]) == 0 && !in.wasLostInRecovery(c, written)
}

// appliedCommandsByOp returns the commands in the log that were not refused, by the ID of the operation
// that sent them.
func (in *Input) appliedCommandsByOp() map[string][]history.Command {
	byOp := make(map[string][]history.Command)
	for _, c := range in.Log.Commands {
		if c.Error == "" {
			byOp[c.By] = append(byOp[c.By], c)
		}
	}
	return byOp
}
