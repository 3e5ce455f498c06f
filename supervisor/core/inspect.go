package core

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// Inspected reads the state of a child without copying it or building sentences. It is for callers that
// often look at all children. An Inspected, and everything that its methods return, is valid until the
// next Step.
type Inspected struct{ n *node }

// Inspect lists the root and all children in start order.
func (t *Tree) Inspect() iter.Seq[Inspected] { return Inspected{t.nodes.root}.All() }

// IsExtra reports whether a child of the tree is an extra instance, which only runs while the other
// instances are replaced.
func (t *Tree) IsExtra(c Inspected) bool { return t.extras.isExtra(c.n) }

// ReadyDeadline returns the cluster time at which the update or the planned restart of a worker fails, unless the
// worker becomes ready. It returns false if the worker is ready, or if there is no such deadline.
func (t *Tree) ReadyDeadline(c Inspected) (time.Duration, bool) {
	n := c.n
	if n.life.isServing() || t.isHeldUpByMemory(n) {
		return 0, false
	}
	for _, group := range t.updates.groups {
		if slices.Contains(group.updating, n) {
			at, due := t.nextUpdateCheck(n, group.policy)
			return at, due && at > 0
		}
	}
	if r := n.plannedRestart(); r != nil && r.Failed == "" && n.hasBegunRestart() {
		_, policy := t.nodes.plannedPolicy(n, r.Cause.Kind)
		return r.Since + policy.Deadline, true
	}
	return 0, false
}

// Root returns the supervisor of the whole tree.
func (t *Tree) Root() Inspected { return Inspected{t.nodes.root} }

// Len returns the number of direct children of c.
func (c Inspected) Len() int { return len(c.n.children) }

// Child returns the direct child of c with index i in start order.
func (c Inspected) Child(i int) Inspected { return Inspected{c.n.children[i]} }

// All lists c and everything below it in start order.
func (c Inspected) All() iter.Seq[Inspected] {
	return func(yield func(Inspected) bool) {
		more := true
		c.n.walk(func(n *node) { more = more && yield(Inspected{n}) })
	}
}

// Path returns the path of the child.
func (c Inspected) Path() string { return c.n.path }

// Worker reports whether the child is a worker, and not a supervisor.
func (c Inspected) Worker() bool { return c.n.isWorker() }

// Phase is like Status.Phase, but returns pending or starting instead of backoff and away. For a
// supervisor it is empty unless the supervisor is down.
func (c Inspected) Phase() tree.Phase {
	if !c.n.isWorker() {
		return c.n.down
	}
	return c.n.life.Phase
}

// Wanted reports whether the child is a worker that runs or should run.
func (c Inspected) Wanted() bool {
	switch c.n.life.phaseAfterStop() {
	case tree.PhaseStopped, tree.PhaseFinished, tree.PhaseScheduled, phaseRemoved:
		return false
	}
	return c.n.isWorker()
}

// Epoch returns the epoch of the child's current life.
func (c Inspected) Epoch() tree.Epoch { return c.n.life.Epoch }

// Node returns the child's current node, or else its last node, or else the node that it belongs to.
func (c Inspected) Node() string { return cmp.Or(c.n.life.Node, c.n.life.Last, c.n.home) }

// Spec returns the spec of the child, or nil for the root. The spec of an instance has no ID. Do not
// change the result.
func (c Inspected) Spec() *tree.ChildSpec { return c.n.spec }

// Pool returns, for an instance, the path of the child that it is an instance of. For any other child it
// returns the child's own path.
func (c Inspected) Pool() string { return c.n.pathInSpec() }

// Since returns when a worker entered its phase.
func (c Inspected) Since() time.Duration { return c.n.life.Since }

// StartReason returns why the child's current life was started, or why its next life will be started.
func (c Inspected) StartReason() tree.CauseKind { return tree.CauseKind(c.n.life.Start) }

// Spawned reports whether the child's node has reported a process for the current life.
func (c Inspected) Spawned() bool { return c.n.life.Spawned }

// NotReady returns why a running worker fails its readiness check, and since when. The reason is empty if
// the worker is ready.
func (c Inspected) NotReady() (reason string, since time.Duration) {
	if r := c.n.life.Readiness; r != nil {
		return r.NotReady, r.Since
	}
	return "", 0
}

// Exclusive reports whether the child's current life needs a lease.
func (c Inspected) Exclusive() bool { return c.n.life.Exclusive }

// PerNode reports whether the child is an each_node instance.
func (c Inspected) PerNode() bool { return c.n.home != "" }

// Named reports whether the child is an instance of a named pool.
func (c Inspected) Named() bool { return c.n.isNamed() }

// Queued reports whether the child's order to start or to stop waits for other children.
func (c Inspected) Queued() bool { return c.n.awaitsOrder() }

// Ordered reports whether the child is a supervisor whose children wait for each other.
func (c Inspected) Ordered() bool { return !c.n.isWorker() && c.n.strategy.Ordered() }

// OwnPause returns the pause of exactly this path, or nil. It ignores pauses of supervisors above and of
// nodes.
func (c Inspected) OwnPause() *tree.PauseStatus { return c.n.pause }

// Paused returns the pause that applies to the child, or nil, like Status.Paused.
func (c Inspected) Paused() *tree.PauseStatus { return c.n.effectivePause() }

// Charges returns the times in the child's own restart window, oldest first. Some may have expired.
func (c Inspected) Charges() []time.Duration { return c.n.readRestartState().window }

// Budget returns the child's restart limit and how much of it is used at the cluster time now.
func (c Inspected) Budget(now time.Duration) tree.Budget {
	b := c.n.restartBudget()
	if b.Used > 0 {
		expired, _ := slices.BinarySearch(c.n.restartWindow(), now-b.Period)
		b.Used -= expired
	}
	return b
}

// Find returns the child at a path; false if there is none.
func (t *Tree) Find(path string) (Inspected, bool) {
	n := t.nodes.byPath[path]
	return Inspected{n}, n != nil
}

// Decisions appends the history of c to ds as it is stored: see Decision.InWords.
func (t *Tree) Decisions(c Inspected, ds []tree.Decision) []tree.Decision {
	return t.journal.appendHistory(c.n, ds)
}

// UpdateWaitsFor reports whether the update cannot finish while the given node does not answer. A worker there is not updated
// yet, or the instances on other nodes get no turn because it is out of service.
func (t *Tree) UpdateWaitsFor(host string) bool {
	if !t.updates.rollout.isProgressing() {
		return false
	}
	isTrying := slices.ContainsFunc(t.updates.groups, func(g *rolloutGroup) bool { return len(g.updating) > 0 })
	return slices.ContainsFunc(t.hosts.workersOnHost(host), func(n *node) bool {
		holdsUpOthers := !isTrying && n.isInterchangeable() && t.isUnheard(n) && t.extras.hasInstanceInRollout(n.parent)
		return n.rolloutTurn() != "" && n.effectivePause() == nil || holdsUpOthers
	})
}
