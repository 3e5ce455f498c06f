package agent

import (
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree"
)

// This file passes on what orders mean for processes besides a start or a stop.

// StopSetter is a table of processes in which the way to stop a process can change while it runs.
type StopSetter interface {
	// SetStop gives a process the StopSignal and the Grace of p. It ignores unknown ones.
	SetStop(ref tree.Ref, p *tree.Program)
}

// setStops gives running lives the stop signal and the grace of their latest orders.
func (a *Agent) setStops(orders []link.Order) {
	table, can := a.cfg.Runner.(StopSetter)
	if !can {
		return
	}
	for i := range orders {
		o := &orders[i]
		if e := a.table.children[o.Path]; e != nil && e.life(o.Epoch) != nil && o.Program != nil {
			table.SetStop(o.Ref, o.Program)
		}
	}
}

// Retainer is a table of processes that keeps something of a child from one process to the next.
type Retainer interface {
	// Retain frees that for all children but the wanted ones.
	Retain(wanted func(path string) bool)
}

// retain frees what is kept for children that will not start here again, as far as the orders and the
// lease tell. Else a port or a lock of theirs would stay taken.
func (a *Agent) retain() {
	table, can := a.cfg.Runner.(Retainer)
	if !can {
		return
	}
	table.Retain(func(path string) bool {
		e := a.table.children[path]
		if e == nil || len(e.child.orders) == 0 {
			return !a.settled() || a.cfg.Placed != nil && a.cfg.Placed(path)
		}
		return !e.order(e.newest()).exclusive || a.lease.state != leaseExpired
	})
}
