package supervisor

import "github.com/selfware/selfware/tree"

// Reason is Status.Reason before it is put into words, which is most of what a status costs. It stays as it
// is when the tree changes, so a reader need not hold a lock for that.
type Reason struct {
	path, stored string
	history      history
}

func (r Reason) String() string {
	var f fields
	for h := r.history; h != ""; {
		h = f.read(h)
	}
	if last := f.decision(r.path); text(last.Sentence).IsMessage() {
		return last.InWords().Sentence
	}
	return r.stored
}

// EachStatus visits what Children returns, with the reasons apart.
func (t *Tree) EachStatus(visit func(tree.Status, Reason)) {
	one := func(n *node) {
		r := Reason{n.path, n.life.Reason, n.history}
		if t.openings != nil {
			r = Reason{stored: t.reason(n)}
		}
		visit(t.statusWith(n, ""), r)
	}
	for _, c := range t.root.children {
		c.walk(one)
	}
	for _, n := range t.leaving() {
		if t.outgoing[n.path] == nil { // the supervisor that has its path is stopping
			one(n)
		}
	}
}
