package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// Rung is one of the restart limits through which the failures of a child escalate.
type Rung struct {
	Path string
	// Budget is the restart window at the time that was passed to Ladder. Its oldest restart counts
	// until Frees.
	Budget tree.Budget
	Frees  time.Duration
	// Delay is the back-off of the next restart, and Workers the size of the group that restarts.
	Delay   time.Duration
	Workers int
	// Ends is the path that stops when this limit is exceeded. It is empty if the failure escalates to
	// the next rung instead. The path starts again after RetryAfter, unless that is 0.
	Ends       string
	RetryAfter time.Duration
}

// Ladder returns the restart limits that a child's failures must exceed until it stays down, as of the
// cluster time now. The child's own limit comes first. Ladder mirrors handleFailure and giveUp. The
// root, jobs and temporary children have no rungs.
func (t *Tree) Ladder(path string, now time.Duration) (rungs []Rung) {
	n := t.nodes.byPath[path]
	if n == nil || n.parent == nil || n.spec == nil || n.job != nil || n.spec.RestartType == tree.Temporary {
		return nil
	}
	for ; ; n = n.parent {
		r := Rung{Path: n.path, Budget: Inspected{n}.Budget(now)}
		if charges := n.restartWindow(); r.Budget.Used > 0 {
			r.Frees = charges[len(charges)-r.Budget.Used] + r.Budget.Period
		}
		r.Delay = n.parent.policy.Backoff.Duration(r.Budget.Used)
		for _, y := range n.listRestartGroup() {
			y.walk(func(n *node) {
				if n.isWorker() {
					r.Workers++
				}
			})
		}
		switch s := n.parent; {
		case n.spec.OnExhausted != nil:
			r.Ends, r.RetryAfter = n.path, n.retryDelayAt(now, n.spec.OnExhausted.RetryAfter, n.spec.OnExhausted.RetryMax)
		case n.isNamed():
			r.Ends = n.path
		case s.parent == nil:
			r.Ends, r.RetryAfter = s.path, s.retryDelayAt(now, t.nodes.spec.RetryAfter, t.nodes.spec.RetryMax)
		case s.spec.OnExhausted != nil:
			r.Ends, r.RetryAfter = s.path, s.retryDelayAt(now, s.spec.OnExhausted.RetryAfter, s.spec.OnExhausted.RetryMax)
		case s.spec.RestartType != tree.Permanent:
			r.Ends = s.path
		}
		rungs = append(rungs, r)
		if r.Ends != "" {
			return rungs
		}
	}
}

// Outline is the status of a child, with its restart window at a given time. Below gives access to its
// children.
type Outline struct {
	tree.Status
	Strategy tree.Strategy // of a supervisor
	Below    Inspected
}

// Outline returns the outline of the child at path at the cluster time now, or false if there is no such
// child.
func (t *Tree) Outline(path string, now time.Duration) (Outline, bool) {
	n := t.nodes.byPath[path]
	if n == nil {
		return Outline{}, false
	}
	o := Outline{Status: t.statusOf(n), Below: Inspected{n}}
	o.Budget = o.Below.Budget(now)
	if !n.isWorker() {
		o.Strategy = n.strategy
	}
	return o, true
}
