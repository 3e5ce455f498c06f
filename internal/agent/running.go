package agent

import (
	"cmp"
	"time"

	"github.com/selfware/selfware/internal/model/link"
	"github.com/selfware/selfware/tree"
)

// This file applies the effects of orders on processes other than starts and stops.

// StopSetter is a process table in which the stop settings of a process can change while it runs.
type StopSetter interface {
	// SetStop gives a process the StopSignal and the Grace of p. It ignores unknown processes.
	SetStop(ref tree.Ref, p *tree.Program)
}

// updateStopSettings gives running lives the stop signal and the grace of their latest orders.
func (a *Agent) updateStopSettings(orders []link.Order) {
	if a.opt.stopSetter == nil {
		return
	}
	for i := range orders {
		o := &orders[i]
		if e := a.table.children[o.Path]; e != nil && e.findLife(o.Epoch) != nil && o.Program != nil {
			a.opt.stopSetter.SetStop(o.Ref, o.Program)
		}
	}
}

// logAgeSetter is a process table in which the maximum age of logs can change while a process runs.
type logAgeSetter interface {
	setLogAge(ref tree.Ref, age time.Duration)
}

// updateLogAges gives running lives the maximum age of logs from their latest orders.
func (a *Agent) updateLogAges(orders []link.Order) {
	if a.opt.logAgeSetter == nil {
		return
	}
	for i := range orders {
		if o := &orders[i]; o.Program != nil {
			a.opt.logAgeSetter.setLogAge(o.Ref, cmp.Or(o.Program.Log, &tree.Log{}).MaxAge)
		}
	}
}

// Pauser is a process table that can keep health checks from ending a process.
type Pauser interface {
	// SetPaused changes Launch.Paused for a process. After a pause, each check has its whole time again. SetPaused
	// ignores unknown processes.
	SetPaused(ref tree.Ref, paused bool)
}

// updatePauses passes the pauses in the latest orders on to the running lives.
func (a *Agent) updatePauses(orders []link.Order) {
	if a.opt.pauser == nil {
		return
	}
	for i := range orders {
		a.opt.pauser.SetPaused(orders[i].Ref, orders[i].Paused)
	}
}

// Retainer is a process table that keeps resources of a child from one process to the next.
type Retainer interface {
	// Retain frees the resources of all children for which wanted returns false.
	Retain(wanted func(path string) bool)
}

// freeUnneededResources frees what the process table keeps for children that, according to the orders
// and the lease, will not start here again. Otherwise their ports or locks would stay taken.
func (a *Agent) freeUnneededResources() {
	if a.opt.retainer == nil {
		return
	}
	a.opt.retainer.Retain(func(path string) bool {
		e := a.table.children[path]
		if e == nil || len(e.child.orders) == 0 {
			return !a.hasSettledSession() || a.cfg.Placed != nil && a.cfg.Placed(path)
		}
		return !e.findOrder(e.newestOrderedEpoch()).exclusive || a.lease.state != leaseExpired
	})
}
