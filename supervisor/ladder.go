package supervisor

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// Rung is one of the restart budgets through which the failures of a child escalate.
type Rung struct {
	Path string
	// Budget is as of the time that was asked for. Its oldest charge counts until Frees.
	Budget tree.Budget
	Frees  time.Duration
	// Delay is the back-off of the next restart, and Workers the size of the group that restarts.
	Delay   time.Duration
	Workers int
	// Ends is what stops when this budget is spent; empty if the next rung is charged instead.
	// It starts again after RetryAfter, unless that is 0.
	Ends       string
	RetryAfter time.Duration
}

// Ladder returns the budgets that stand between a child and its end at the cluster time now, its
// own first. It follows fail and giveUp. What is never restarted has none.
func (t *Tree) Ladder(path string, now time.Duration) (rungs []Rung) {
	n := t.byPath[path]
	if n == nil || n.parent == nil || n.spec == nil || n.job != nil || n.spec.RestartType == tree.Temporary {
		return nil
	}
	for ; ; n = n.parent {
		r := Rung{Path: n.path, Budget: Inspected{n}.Budget(now)}
		if charges := n.charged(); r.Budget.Used > 0 {
			r.Frees = charges[len(charges)-r.Budget.Used] + r.Budget.Period
		}
		r.Delay = n.parent.policy.Backoff.Duration(r.Budget.Used)
		for _, y := range group(n.parent, n.pos) {
			y.walk(func(n *node) {
				if n.worker() {
					r.Workers++
				}
			})
		}
		switch s := n.parent; {
		case n.spec.OnExhausted != nil:
			r.Ends, r.RetryAfter = n.path, n.spec.OnExhausted.RetryAfter
		case s.parent == nil:
			r.Ends, r.RetryAfter = s.path, t.spec.RetryAfter
		case s.spec.OnExhausted != nil:
			r.Ends, r.RetryAfter = s.path, s.spec.OnExhausted.RetryAfter
		case s.spec.RestartType != tree.Permanent:
			r.Ends = s.path
		}
		if rungs = append(rungs, r); r.Ends != "" {
			return rungs
		}
	}
}

// Outline is the status of a child with its budget as of a given time, and the way to what is below it.
type Outline struct {
	tree.Status
	Strategy tree.Strategy // of a supervisor
	Below    Inspected
}

// Outline returns that of a child at the cluster time now.
func (t *Tree) Outline(path string, now time.Duration) (Outline, bool) {
	n := t.byPath[path]
	if n == nil {
		return Outline{}, false
	}
	o := Outline{Status: t.status(n), Below: Inspected{n}}
	if o.Budget = o.Below.Budget(now); !n.worker() {
		o.Strategy = n.strategy
	}
	return o, true
}
