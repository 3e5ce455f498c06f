package problems

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/eventcode"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

// maxLargestChildren limits the children that a node can name in a problem.
const maxLargestChildren = 3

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
	s.addFinding(view.NodeDegraded, n.Name+":memory", view.Watch, since, func(f *finding) {
		f.Node, f.Headline, f.Cause = n.ID, n.Name+" is short of memory, "+effect, figures
		f.isShortOfRoom = true
		s.explainFullMachine(f, n.ID)
		f.addRemedies(checkMachineRemedy(n.Name))
	})
}

// addMemoryAdvice adds the advice for a crash, if it was a kill for lack of memory. The victim of a full machine is often
// only its largest process, and would gain nothing from a higher limit.
func (w *treeWalk) addMemoryAdvice(f *finding, crash tree.Decision) {
	switch {
	case crash.Cause.Kind != tree.CauseOOM:
	case eventcode.IsStoredCauseFullMachine(crash):
		w.explainFullMachine(f, crash.Node)
	default:
		f.addRemedies(editTreeRemedy("Give it more memory", w.name))
	}
}

// explainFullMachine adds the largest children of a node to a finding. It advises a limit only for a child that keeps growing,
// because a limit would only get a large but healthy child killed.
func (s *survey) explainFullMachine(f *finding, nodeID string) {
	var largest []string
	for _, n := range s.r.Nodes[nodeID].Notices {
		// The child of the finding may have left the node after its kill.
		if !naming.IsVisible(s.r.Tree, n.Subject) || n.Subject != f.Culprit && s.v.Where()[n.Subject] != nodeID {
			continue
		}
		if n.Kind == notice.LargestChild && len(largest) < maxLargestChildren {
			largest = append(largest, n.Subject+" with "+message.Clip(n.Detail, maxNoticeDetail))
		}
	}
	scope := ""
	if s.r.Tree != "" { // the children of other trees may be larger
		scope = " of " + s.r.Tree
	}
	if len(largest) == 1 {
		f.Cause += "; the largest child" + scope + " is " + largest[0]
	} else if len(largest) > 1 {
		f.Cause += "; the largest children" + scope + " are " + textutil.AndList(largest)
	}
	f.addRemedies(commandRemedy("See what the children use. If one keeps growing, set its limits.memory (in Compose, mem_limit) "+
		"above its normal use. Other programs on the machine may take the rest, or it may be too small", "top"))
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
