package view

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/operator/diskreport"
	"github.com/selfware/selfware/internal/operator/eventcode"
	"github.com/selfware/selfware/internal/operator/notice"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/tree/message"
)

// limitAdvice is part of the cause, because an alert has no texts of remedies.
const limitAdvice = "set or lower its memory limit (limits.memory in a tree file, mem_limit in a Compose file), so that a leak kills only that child"

// checkMemory reports a node that stays short of memory. The problem has an id of its own, so that the alerts about a node's
// memory and about its disk do not hide each other.
//
// The node's health shows that a fault has lasted. But it has only one reason, from the last change of its level, so the
// node's current figures count too.
func (s *survey) checkMemory(n *fsm.Node) {
	figures := s.findNotice(n, notice.MemoryShort).Detail
	isDataDiskFull := slices.ContainsFunc(s.r.Nodes[n.ID].Disks.Full, func(d diskreport.Disk) bool { return !d.StoreOnly })
	if isReasonOfMemoryCheck(n.Health.Reason) && !isDataDiskFull {
		figures = cmp.Or(figures, n.Health.Reason)
	}
	if n.Health.Level == link.HealthWell || figures == "" {
		return
	}
	since, effect := eventcode.LastChange(s.v, n.ID, eventcode.Degraded), "so other nodes are preferred for new children"
	if n.Health.Level == link.HealthUnhealthy {
		since, effect = s.v.Circuit(n.ID, s.now).Since, "and gets no new children"
	}
	s.addFinding(NodeDegraded, n.Name+":memory", Watch, since, func(f *finding) {
		f.Node, f.Headline, f.Cause = n.ID, n.Name+" is short of memory, "+effect, figures
		f.isShortOfRoom = true
		if largest := s.findNotice(n, notice.LargestChild); s.v.Where()[largest.Subject] == n.ID && isVisible(s.r.Tree, largest.Subject) {
			f.Cause += "; the largest child is " + largest.Subject + " with " + largest.Detail + "; " + limitAdvice
		}
		f.addRemedies(commandRemedy("See what each child uses, then limit its memory, or add memory", "top"), checkMachineRemedy(n.Name))
	})
}

// findNotice returns a node's notice of a kind, or the zero Notice.
func (s *survey) findNotice(node *fsm.Node, kind notice.Kind) notice.Notice {
	for _, n := range s.r.Nodes[node.ID].Notices {
		if n.Kind == kind {
			n.Detail = message.Clip(n.Detail, maxNoticeDetail)
			return n
		}
	}
	return notice.Notice{}
}

// isReasonOfMemoryCheck is like isReasonOfDiskCheck, for a node's memory.
func isReasonOfMemoryCheck(reason string) bool { return strings.HasPrefix(reason, "memory: ") }
