package agent

import (
	"cmp"

	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// This file applies the effects of orders on processes other than starts and stops.

// updateStopSettings gives running lives the stop signal and the grace of their latest orders.
func (a *Agent) updateStopSettings(orders []link.Order) {
	for i := range orders {
		o := &orders[i]
		if e := a.table.children[o.Path]; e != nil && e.findLife(o.Epoch) != nil && o.Program != nil {
			a.cfg.Runner.SetStop(o.Ref, o.Program)
		}
	}
}

// updateLogAges gives running lives the maximum age of logs from their latest orders.
func (a *Agent) updateLogAges(orders []link.Order) {
	for i := range orders {
		if o := &orders[i]; o.Program != nil {
			a.cfg.Runner.SetLogAge(o.Ref, cmp.Or(o.Program.Log, &tree.Log{}).MaxAge)
		}
	}
}

// updateSites gives the ports of running lives the URLs from their latest orders.
func (a *Agent) updateSites(orders []link.Order) {
	for i := range orders {
		if o := &orders[i]; o.Program != nil && len(o.Program.Ports) > 0 {
			a.cfg.Ports.SetSites(o.Ref, o.Program, o.Sites)
		}
	}
}

// updatePauses passes the pauses in the latest orders on to the running lives.
func (a *Agent) updatePauses(orders []link.Order) {
	for i := range orders {
		a.cfg.Runner.SetPaused(orders[i].Ref, orders[i].Paused)
	}
}

// freeUnneededResources frees what the process table keeps for children that, according to the orders
// and the lease, will not start here again. Otherwise their ports or locks would stay taken. A sleeper keeps
// nothing either: a stored listener would be on the wrong port at its wake, or block the right one.
func (a *Agent) freeUnneededResources() {
	a.cfg.Runner.Retain(func(path string) bool {
		e := a.table.children[path]
		if e == nil || len(e.child.orders) == 0 {
			return !a.hasSettledSession() || a.cfg.Placed != nil && a.cfg.Placed(path)
		}
		if l := e.findLife(e.newestOrderedEpoch()); l != nil && (l.sleep.phase == dozing || l.sleep.phase == asleep) {
			return false
		}
		return !e.findOrder(e.newestOrderedEpoch()).exclusive || a.lease.state != leaseExpired
	})
}
