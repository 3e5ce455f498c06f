package agent

import (
	"context"

	"github.com/selfware/selfware/internal/decide/stoporder"
	"github.com/selfware/selfware/tree"
)

// This file handles the stop of the node, which stops its children. The agent first announces the stop
// (link.Up.Stops). The leader then orders it to stop all children, and starts each child elsewhere when
// its exit is reported.
//
// A leader that does not understand the announcement, or has no other node for the children, orders
// nothing. It would take an exit for a failure, and restart the child here. So the agent only reports
// the exits of children that it was ordered to stop. Everything else follows from Bye, the last message.

// stopsChildrenOnExit reports whether the children stop with this agent. Otherwise another agent takes
// them over.
func (a *Agent) stopsChildrenOnExit() bool { return a.cfg.End != nil && !a.returns.Load() }

// stopChildren stops all children, and reports their ends meanwhile.
func (a *Agent) stopChildren(ctx context.Context) {
	a.stopping = true
	a.sendPending()
	ending, ended := context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer ended()
		a.cfg.End()
	}()
	if a.runLoop(ending) != nil {
		<-ending.Done()
	}
}

// StopSequence returns the order in which the children must stop. Only Config.End may call it.
func (a *Agent) StopSequence() *stoporder.Sequence { return a.stopSequence }

// newStopSequence copies what it needs from the orders, because the leader may withdraw them while the node stops.
func (a *Agent) newStopSequence() *stoporder.Sequence {
	children := make(map[tree.Ref]stoporder.Child)
	for _, e := range a.table.children {
		for _, o := range e.orders {
			if o.program != nil {
				children[tree.Ref{Path: e.path, Epoch: o.epoch}] = stoporder.Child{
					Position: o.position, HasLease: o.exclusive, Grace: o.program.Grace, Uses: o.program.Used(),
				}
			}
		}
	}
	return stoporder.New(a.cfg.Node.Name, children)
}

// withholdExitReport returns true, and marks the order as answered, if the end of a life must not be
// reported now. If the leader later orders the life to stop, its end is reported then.
func (a *Agent) withholdExitReport(e *entry, l *life) bool {
	o := e.findOrder(l.epoch)
	if !a.stopping || o == nil || o.halt {
		return false
	}
	o.answered = true
	return true
}
