package node

import (
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/usage"
)

// monitoring is what the API needs for usage, metrics and notifications.
func (n *Node) monitoring() api.Monitoring { return api.Monitoring{Usage: n.meter.Read} }

// runs lists the children that have processes; the functions of an embedded node have none.
func (n *Node) runs() (runs []usage.Run) {
	if n.runner == nil {
		return nil
	}
	for _, p := range n.runner.Live() {
		if p.PID != 0 {
			runs = append(runs, usage.Run{Path: p.Name, PID: p.PID, Started: p.Since, NotEnforced: p.Unenforced})
		}
	}
	return runs
}
