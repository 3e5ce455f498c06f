package show

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

// LastKnown prints a notice that the following output is the last state that a node knows, with the time
// of that state.
func LastKnown(w io.Writer, asOf time.Time, s Style) {
	text := "last known state"
	if !asOf.IsZero() {
		text += fmt.Sprintf(", as of %s (%s ago)", asOf.Local().Format(dateTimeLayout), s.formatAge(asOf))
	}
	fmt.Fprintln(w, s.colorize(red, text+": the cluster has no leader, so it makes no decisions, and later changes are not shown"))
}

// dateTimeLayout formats a time for people, with its date and zone.
const dateTimeLayout = "2006-01-02 15:04:05.000 -07:00"

// Doubt sets the status of children to "unknown" where it cannot be known. With a leader, those are the children that
// count as running on a node that is suspect or lost. Without a leader, they are all children on such nodes, and exclusive
// children.
func Doubt(nodes []apitype.NodeStatus, trees []apitype.TreeStatus) {
	hasLeader := slices.ContainsFunc(nodes, func(n apitype.NodeStatus) bool { return n.Leader })
	statusOf := make(map[string]apitype.NodeState)
	for _, n := range nodes {
		statusOf[n.Name] = n.Status
	}
	for i := range trees {
		t := &trees[i]
		for j := range t.Children {
			ch := &t.Children[j]
			if ch.Supervisor || !ch.HasRun() || hasLeader && ch.Status != tree.PhaseRunning {
				continue
			}
			switch node := statusOf[ch.Node]; {
			case node == apitype.NodeSuspect && hasLeader:
				ch.Reason = fmt.Sprintf("it was %s when last seen, but its node %s is suspect", ch.Status, ch.Node)
			case node == apitype.NodeSuspect, node == apitype.NodeLost:
				ch.Reason = fmt.Sprintf("it was %s when last seen, but %s is unreachable", ch.Status, ch.Node)
			case ch.Exclusive && !hasLeader:
				ch.Reason = fmt.Sprintf("it was %s when last seen, but exclusive children stop when there is no leader", ch.Status)
			default:
				continue
			}
			ch.Status = apitype.PhaseUnknown
			if !hasLeader {
				t.Status = apitype.TreeUnknown
			} else if t.Status == tree.TreeRunning {
				t.Status = tree.TreeDegraded
			}
		}
	}
}

// NoMajority explains why there is no leader, if too many voters are unreachable. Otherwise it returns
// "".
func NoMajority(nodes []apitype.NodeStatus) string {
	var silent []string
	voters, after := 0, "see `selfware-node recover --help`"
	for _, n := range nodes {
		if n.Copy != nil {
			after = fmt.Sprintf("stop %s and run `selfware-node recover` there to continue with its copy of the state", Clean(n.Name))
		}
		if n.Voter {
			voters++
		}
		if n.Voter && n.Status == apitype.NodeSuspect {
			silent = append(silent, Clean(n.Name))
		}
	}
	if 2*len(silent) < voters || voters == 0 {
		return ""
	}
	if voters == 1 {
		return fmt.Sprintf("the cluster has no leader, because %s, the only voter, does not answer: start it again. If it is lost for good, %s", silent[0], after)
	}
	slices.Sort(silent)
	return fmt.Sprintf("the cluster has no leader, because %d of its %d voters do not answer (%s): start them again. "+
		"If they are lost for good, %s", len(silent), voters, strings.Join(silent, ", "), after)
}
