package supervisor

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// onReset empties windows. Loans and tallies stay as they are; alone.go says why no window is
// exceeded.
func (t *Tree) onReset(in tree.Reset) error {
	n, err := t.member(in.Path)
	if err != nil {
		return err
	}
	if err := t.changeable(in.Why); err != nil {
		return err
	}
	cause := tree.Cause{Kind: tree.CauseOperator, Path: in.Path, Detail: string(asked(in.By, in.Why))}
	spent := make(map[*node]tree.Budget) // of children with charges, before any charge is dropped
	n.walk(func(x *node) {
		if x.parent == nil {
			return
		}
		if b := t.budgetNow(x); b.Used > 0 || x.life.Crashes > 0 {
			spent[x] = b
		}
	})
	n.walk(t.unspend)
	if _, told := spent[n]; !told {
		spent[n] = t.budgetNow(n)
	}
	for _, x := range slices.SortedFunc(maps.Keys(spent), byOrd) {
		t.record(x, tree.Decision{
			Stamp: t.at, Path: x.path, Verdict: tree.VerdictReset, Epoch: x.life.Epoch, Node: x.life.Node,
			Cause: cause, Before: spent[x], After: x.budget(), Sentence: string(t.resetSentence(x, x == n)),
		})
	}
	return nil
}

// budgetNow returns x's budget without the charges that have left its window.
func (t *Tree) budgetNow(x *node) tree.Budget {
	b := x.budget()
	if x.parent == nil {
		return b
	}
	for _, at := range x.charged() {
		if at < t.at.Time-b.Period {
			b.Used--
		}
	}
	return b
}

// unspend empties the window that x is charged to, and its count of crashes in a row.
func (t *Tree) unspend(x *node) {
	t.touch(x)
	if x.parent == nil {
		return
	}
	*x.editCharges() = nil
	if l := x.life; l.Crashes > 0 {
		l.Crashes = 0
		t.become(x, l)
	}
}

// changeable refuses a change by an operator if the tree is being deleted, or if the reason is
// too long.
func (t *Tree) changeable(why string) error {
	switch {
	case t.deleting:
		return refuse("deleting", text(t.spec.Name))
	case len(why) > tree.MaxWhy:
		return refuse("long-reason", num(len(why)), num(tree.MaxWhy))
	}
	return nil
}

// resetSentence describes the reset of x. top says that the operator named x itself.
func (t *Tree) resetSentence(x *node, top bool) text {
	id, with, held, still := "reset", text(""), text(""), text("")
	switch {
	case x.parent == nil:
		id = "reset.tree"
	case x.parent.policy.Shared():
		with = text(x.parent.path)
	}
	if x.budget().Held > 0 {
		held = say("reset.held")
	}
	if phase, at := t.overAt(x); top && phase != "" {
		still = say("reset.still", text(at), text(phase))
	}
	return say(id, with, held, still)
}

// overAt returns the phase of x if it does not run and will not without an operator: it failed or
// was stopped, alone or with a supervisor above. path is what the operator must start.
func (t *Tree) overAt(x *node) (phase tree.Phase, path string) {
	p := x.life.Phase
	if p == tree.PhaseStopping { // or will be
		p = x.life.Then
	}
	if x.worker() && (p == tree.PhaseFailed || p == tree.PhaseStopped) {
		phase, path = p, x.path
	}
	for s := x; s != nil; s = s.parent {
		if s.down != "" {
			phase, path = s.down, s.path
		}
	}
	return phase, path
}
