package problems

import (
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file finds crashes that a lost node explains: a worker often exits while a child that it uses is
// down. Once both run again, there is nothing for an operator to fix.

// outageSlack widens an outage at both ends. A node is declared lost some seconds after it has failed, and
// a worker may need some seconds to exit after a connection has failed.
const outageSlack = 10 * time.Second

// crashedDuringOutage reports whether the crashes from first to last happened while a child that the worker
// uses was down because its node was lost. That child must be serving again.
func (w *treeWalk) crashedDuringOutage(c core.Inspected, first, last time.Duration) bool {
	for _, use := range c.Spec().Program.Used() {
		address := w.v.Address(use)
		if address == nil {
			continue
		}
		t := w.v.Tree(tree.TreeName(use))
		servingSince, serves := t.ServingSince(address.Path)
		if !serves {
			continue
		}
		used, _ := t.Find(address.Path)
		for instance := range used.All() {
			lost, up := findOutageAround(t.Decisions(instance, nil), first)
			// If an instance has served since before the loss, the worker could connect to it.
			if up > 0 && servingSince >= lost && last <= up+outageSlack {
				return true
			}
		}
	}
	return false
}

// findOutageAround searches a worker's history for the loss of its node around the time at. It returns when
// the node was lost and when the worker was up again, or zeros if there is no such outage.
func findOutageAround(history []tree.Decision, at time.Duration) (lost, up time.Duration) {
	isDown := false
	for _, d := range history {
		switch {
		case !isDown && d.Cause.Kind == tree.CauseNodeLost:
			lost, isDown = d.FirstTime(), true
		case isDown && d.Verdict == tree.VerdictUp:
			if lost-outageSlack <= at && at <= d.Time+outageSlack {
				return lost, d.Time
			}
			isDown = false
		}
	}
	return 0, 0
}
