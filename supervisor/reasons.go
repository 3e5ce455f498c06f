package supervisor

import "github.com/selfware/selfware/tree"

// Reason is Status.Reason before it is rendered as a sentence, which is the most expensive part of a
// status. A Reason does not change when the tree changes, so a reader can call String without holding a
// lock.
type Reason struct {
	path, stored string
	history      history
}

func (r Reason) String() string {
	var f decisionFields
	for h := r.history; h != ""; {
		h = f.readDelta(h)
	}
	if last := f.toDecision(r.path); text(last.Sentence).IsMessage() {
		return last.InWords().Sentence
	}
	return r.stored
}

// EachStatus visits the statuses that Children returns, but passes each reason separately and does not
// render it.
func (t *Tree) EachStatus(visit func(tree.Status, Reason)) {
	one := func(n *node) {
		r := Reason{n.path, n.life.Reason, n.history}
		if t.compactHistories != nil {
			r = Reason{stored: t.lastReason(n)}
		}
		visit(t.statusWithReason(n, ""), r)
	}
	for _, c := range t.root.children {
		c.walk(one)
	}
	for _, n := range t.leavingNodes() {
		if t.outgoing[n.path] == nil { // the supervisor that has its path is stopping
			one(n)
		}
	}
}
