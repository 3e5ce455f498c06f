package cluster

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/link"
)

// maxHealthReason is the largest length, in bytes, of a health reason that goes into the log.
const maxHealthReason = 512

// onHealthReport handles a node's report about its own health. A report that changes nothing does not
// go into the log.
func (l *leader) onHealthReport(n link.Node, h link.Health) {
	if len(h.Reason) > maxHealthReason {
		h.Reason = h.Reason[:maxHealthReason]
	}
	isNews := false
	l.n.rep.m.View(func(v fsm.View) { isNews = healthDiffers(v, n.ID, &h) })
	if isNews {
		l.propose(&proposal{cmd: fsm.Command{
			Type: fsm.TypeNodeHealth, Node: &fsm.NodeRef{ID: n.ID, Boot: n.Boot}, Health: &h,
		}})
	}
}

// healthDiffers reports whether h differs from the health that the state has for the node.
func healthDiffers(v fsm.View, id string, h *link.Health) bool {
	n, err := v.Node(id)
	return err == nil && n.Health != *h
}
