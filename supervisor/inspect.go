package supervisor

import (
	"cmp"
	"iter"

	"github.com/selfware/selfware/tree"
)

// Inspected reads the state of a child without copying it or putting it into words, for those who look
// at all children often. It is valid until the next Step, and so is all that it returns.
type Inspected struct{ n *node }

// Inspect lists the root and all children in start order.
func (t *Tree) Inspect() iter.Seq[Inspected] { return Inspected{t.root}.All() }

// All lists c and everything below it in start order.
func (c Inspected) All() iter.Seq[Inspected] {
	return func(yield func(Inspected) bool) {
		more := true
		c.n.walk(func(n *node) { more = more && yield(Inspected{n}) })
	}
}

// Path returns its path.
func (c Inspected) Path() string { return c.n.path }

// Worker reports whether it has a program.
func (c Inspected) Worker() bool { return c.n.worker() }

// Phase is that of Status, but pending or starting where that says backoff or away. A supervisor has
// one only while it is down.
func (c Inspected) Phase() tree.Phase {
	if !c.n.worker() {
		return c.n.down
	}
	return c.n.life.Phase
}

// Wanted reports whether it is a worker that runs or should run.
func (c Inspected) Wanted() bool {
	phase := c.n.life.Phase
	if phase == tree.PhaseStopping {
		phase = c.n.life.Then
	}
	switch phase {
	case tree.PhaseStopped, tree.PhaseFinished, tree.PhaseScheduled, phaseRemoved:
		return false
	}
	return c.n.worker()
}

// Epoch returns that of its present run.
func (c Inspected) Epoch() tree.Epoch { return c.n.life.Epoch }

// Node returns the node that it is on, was on last, or belongs to.
func (c Inspected) Node() string { return cmp.Or(c.n.life.Node, c.n.life.Last, c.n.home) }
