package supervisor

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Inspected reads the state of a child without copying it or putting it into words, for those who look
// at all children often. It is valid until the next Step, and so is all that it returns.
type Inspected struct{ n *node }

// Inspect lists the root and all children in start order.
func (t *Tree) Inspect() iter.Seq[Inspected] { return Inspected{t.root}.All() }

// Root returns the supervisor of the whole tree.
func (t *Tree) Root() Inspected { return Inspected{t.root} }

// Len returns the number of children right below it.
func (c Inspected) Len() int { return len(c.n.children) }

// Child returns one of them, by its place in start order.
func (c Inspected) Child(i int) Inspected { return Inspected{c.n.children[i]} }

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

// Spec returns its spec; nil for the root. That of an instance has no ID. Do not change it.
func (c Inspected) Spec() *tree.ChildSpec { return c.n.spec }

// Pool returns the path of the child that it is an instance of, or else its own.
func (c Inspected) Pool() string { return cmp.Or(c.n.kin(), c.n.path) }

// Since returns when a worker entered its phase.
func (c Inspected) Since() time.Duration { return c.n.life.Since }

// StartReason returns why its present run was started, or the next one will be.
func (c Inspected) StartReason() tree.CauseKind { return tree.CauseKind(c.n.life.Start) }

// Spawned reports whether its node has reported a process of this run.
func (c Inspected) Spawned() bool { return c.n.life.Spawned }

// Exclusive reports whether this run needs a lease.
func (c Inspected) Exclusive() bool { return c.n.life.Exclusive }

// PerNode reports whether it belongs to a node (each_node).
func (c Inspected) PerNode() bool { return c.n.home != "" }

// Queued reports whether its order to start or to stop waits for other children.
func (c Inspected) Queued() bool { return c.n.waits() }

// Ordered reports whether it is a supervisor whose children wait for each other.
func (c Inspected) Ordered() bool { return !c.n.worker() && c.n.strategy.Ordered() }

// OwnPause returns the pause of this very path; nil if there is none.
func (c Inspected) OwnPause() *tree.PauseStatus { return c.n.pause }

// Paused is that of Status.
func (c Inspected) Paused() *tree.PauseStatus { return c.n.paused() }

// Charges returns the times in its own restart window, oldest first. Some may have expired.
func (c Inspected) Charges() []time.Duration { return c.n.restarts().window }

// Budget returns its budget at a cluster time.
func (c Inspected) Budget(now time.Duration) tree.Budget {
	b := c.n.budget()
	if b.Used > 0 {
		expired, _ := slices.BinarySearch(c.n.charged(), now-b.Period)
		b.Used -= expired
	}
	return b
}

// Find returns the child at a path; false if there is none.
func (t *Tree) Find(path string) (Inspected, bool) {
	n := t.byPath[path]
	return Inspected{n}, n != nil
}

// Decisions appends the history of c to ds as it is stored: see Decision.InWords.
func (t *Tree) Decisions(c Inspected, ds []tree.Decision) []tree.Decision {
	return t.decisions(c.n, ds)
}
