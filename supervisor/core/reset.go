package core

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// onReset empties the restart windows at and below a path. It does not change loans and tallies;
// disconnected.go explains why no restart limit is exceeded.
func (is *inputs) onReset(in tree.Reset) error {
	n, err := is.nodes.findInSpec(in.Path)
	if err != nil {
		return err
	}
	if err := is.nodes.validateOperatorChange(in.Why); err != nil {
		return err
	}
	cause := tree.Cause{Kind: tree.CauseOperator, Path: in.Path, Detail: string(describeRequester(in.By, in.Why))}
	spent := make(map[*node]tree.Budget) // the windows that are not empty, before any is cleared
	n.walk(func(x *node) {
		if x.parent == nil {
			return
		}
		if b := x.budgetNow(is.at.Time); b.Used > 0 || x.life.Crashes > 0 {
			spent[x] = b
		}
	})
	n.walk(is.resetRestartCounts)
	if _, told := spent[n]; !told {
		spent[n] = n.budgetNow(is.at.Time)
	}
	for _, x := range slices.SortedFunc(maps.Keys(spent), compareStartOrder) {
		is.journal.storeDecision(x, tree.Decision{
			Stamp: is.at, Path: x.path, Verdict: tree.VerdictReset, Epoch: x.life.Epoch, Node: x.life.Node,
			Cause: cause, Before: spent[x], After: x.restartBudget(), Sentence: string(x.describeReset(x == n)),
		})
	}
	return nil
}

// budgetNow is like restartBudget, but leaves out the restarts that have expired by now.
func (x *node) budgetNow(now time.Duration) tree.Budget {
	b := x.restartBudget()
	if x.parent == nil {
		return b
	}
	for _, at := range x.restartWindow() {
		if at < now-b.Period {
			b.Used--
		}
	}
	return b
}

// resetRestartCounts empties the window that x's restarts are added to, and x's count of crashes in a
// row.
func (is *inputs) resetRestartCounts(x *node) {
	is.changes.markChanged(x)
	if !is.retries.waitsForRetry(x) {
		is.retries.setRetry(x, nil)
	}
	if x.parent == nil {
		return
	}
	*x.mutableWindow() = nil
	if l := x.life; l.Crashes > 0 {
		l.Crashes = 0
		is.setLife(x, l)
	}
}

// describeReset returns the message for the reset of x.
func (x *node) describeReset(namedByOperator bool) text {
	id, with, held, still := "reset", text(""), text(""), text("")
	switch {
	case x.parent == nil:
		id = "reset.tree"
	case x.parent.policy.Shared():
		with = text(x.parent.path)
	}
	if x.restartBudget().Held > 0 {
		held = newMessage("reset.held")
	}
	if phase, at := x.findDownPath(); namedByOperator && phase != "" {
		still = newMessage("reset.still", text(at), text(phase))
	}
	return newMessage(id, with, held, still)
}

// findDownPath checks whether x has failed or was stopped, alone or with a supervisor above, so that it
// will not run without an operator. If so, it returns that phase and the path that the operator must
// start.
func (x *node) findDownPath() (phase tree.Phase, path string) {
	p := x.life.phaseAfterStop()
	if x.isWorker() && (p == tree.PhaseFailed || p == tree.PhaseStopped) {
		phase, path = p, x.path
	}
	for s := x; s != nil; s = s.parent {
		if s.down != "" {
			phase, path = s.down, s.path
		}
	}
	return phase, path
}
