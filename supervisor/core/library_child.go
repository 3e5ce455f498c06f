package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// Child is a worker or a supervisor of a Local, or its root. Any goroutine may call Path. The other methods are for the
// goroutine that calls Step.
type Child node

func (c *Child) node() *node { return (*node)(c) }

// Path returns the full path.
func (c *Child) Path() string { return c.path }

// Slot returns an index that no other child has. A child that is added later may get the slot of a dropped child.
func (c *Child) Slot() int { return c.ord }

// Spec returns the spec, or nil for the root. Children may share a spec, so do not change it or rely on its ID.
func (c *Child) Spec() *tree.ChildSpec { return c.spec }

// IsWorker reports whether c is not a supervisor.
func (c *Child) IsWorker() bool { return c.node().isWorker() }

// IsReplica reports whether c is an instance of a child with replicas.
func (c *Child) IsReplica() bool { return c.node().instanceParentPath() != "" }

// Parent returns the supervisor of c. It is nil for the root, and for a dropped child.
func (c *Child) Parent() *Child { return (*Child)(c.parent) }

// LastChild returns the last child of a supervisor that has children.
func (c *Child) LastChild() *Child { return (*Child)(c.children[len(c.children)-1]) }

// Policy returns the restart policy of a supervisor.
func (c *Child) Policy() tree.RestartPolicy { return c.policy }

// Strategy returns the strategy of a supervisor.
func (c *Child) Strategy() tree.Strategy { return c.strategy }

// HasSiblings reports whether the supervisor of c has other children.
func (c *Child) HasSiblings() bool { return c.node().hasSiblings() }

// Walk visits c and everything below it in start order.
func (c *Child) Walk(visit func(*Child)) { c.node().walk(func(n *node) { visit((*Child)(n)) }) }

// Compare sorts the children of a tree by start order. It is faster than compareStartOrder, which also compares paths.
func (c *Child) Compare(other *Child) int {
	if c.isAdded || other.isAdded {
		return comparePositions(c.node(), other.node())
	}
	return c.ord - other.ord
}

// WaitsFor reports whether c has no order yet, and must wait until other is up.
func (c *Child) WaitsFor(other *Child) bool {
	if !c.node().awaitsOrder() {
		return false
	}
	for m, n := c.node(), other.node(); m.parent != nil; m = m.parent {
		if compareStartOrder(m.parent, n) < 0 { // this supervisor is above both
			return compareStartOrder(n, m) < 0 && m.parent.strategy.Ordered()
		}
	}
	return false
}

// Phase returns the phase of a worker's life.
func (c *Child) Phase() tree.Phase { return c.life.Phase }

// Epoch returns the epoch of a worker's life.
func (c *Child) Epoch() tree.Epoch { return c.life.Epoch }

// Action returns what must be done about a worker's life, or "" if there is nothing to do.
func (c *Child) Action() tree.Action { return c.life.orderedAction() }

// NotBefore returns the end of a worker's back-off.
func (c *Child) NotBefore() time.Duration { return c.life.NotBefore }

// StoppedIn returns the epoch of the step that has ordered a stopping worker to stop.
func (c *Child) StoppedIn() tree.Epoch { return c.life.Next }

// IsSettled reports whether a worker is neither starting nor stopping.
func (c *Child) IsSettled() bool { return c.life.isSettled() }

// IsAtRest reports whether a worker has no life that should keep running, and no new life is planned.
func (c *Child) IsAtRest() bool { return c.life.isAtRest() }

// IsStopping reports whether a worker at or below c is stopping.
func (c *Child) IsStopping() bool { return c.ending > 0 }

// IsPaused reports whether a pause applies to c.
func (c *Child) IsPaused() bool { return c.node().effectivePause() != nil }

// IsRetired reports whether a LocalRetire has included c.
func (c *Child) IsRetired() bool { return c.retired }

// Budget returns the restart limit of c, and how much of it is used.
func (c *Child) Budget() tree.Budget { return c.node().restartBudget() }

// SetOwesRun sets whether a temporary worker has yet to run once. Until then no failure of a sibling ends it.
func (c *Child) SetOwesRun(owes bool) { c.owesRun = owes }

// IsStillNeeded reports whether a worker that runs only once, and does not run now, must stay in the tree.
func (c *Child) IsStillNeeded() bool {
	l := &c.life
	// If its supervisor has given up, it runs when that supervisor starts again.
	hasFailed := l.phaseAfterStop() == tree.PhaseFailed
	// An unheeded worker stays until the resume, when its supervisor may end with it.
	return c.owesRun && (!l.isAtRest() || hasFailed) || l.Unheeded
}
