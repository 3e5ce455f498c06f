package problems

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file is about nodes that do not answer but are not lost yet, and about the stand-ins of their children.

// IsSuspect reports whether a node does not answer, but is not lost. All commands, the dashboard and the metrics use this answer.
//
// The suspicion in the log is not enough: some profiles have none, it does not begin while many nodes are unreachable, and it
// needs a leader. So what the reporting node has seen counts too. The leader and the nodes that answer it are never suspect.
func (r *Reports) IsSuspect(n *fsm.Node) bool {
	return n != nil && n.State == fsm.NodeAlive && n.ID != r.Leader && (n.Suspect || r.Silent[n.ID] && !r.Heard[n.ID])
}

// isReachable reports whether a node is alive and not suspect, and gossip reaches it too.
func (r *Reports) isReachable(n *fsm.Node) bool {
	return n.State == fsm.NodeAlive && !r.IsSuspect(n) && (n.ID == r.Leader || !r.Heard[n.ID])
}

// NodesAwaitedByUpdate returns the names of the suspect nodes that hold up the update of a tree.
func (r *Reports) NodesAwaitedByUpdate(v fsm.View, t *core.Tree) (names []string) {
	for _, n := range v.Roster().All() {
		if r.IsSuspect(n) && t.UpdateWaitsFor(n.ID) {
			names = append(names, n.Name)
		}
	}
	slices.Sort(names)
	return names
}

// DescribeAwaitedNodes says that an update waits for the suspect nodes with these names. It returns "" if there are none.
func DescribeAwaitedNodes(names []string) string {
	switch len(names) {
	case 0:
		return ""
	case 1:
		return "it waits until the suspect node " + names[0] + " answers or is lost"
	}
	return "it waits until the suspect nodes " + textutil.ShortList(names) + " answer or are lost"
}

// DescribeStandIn says that the worker at path is a stand-in, which instance stands in for it, or why it has no stand-in although
// the leader suspects its node. Otherwise it returns "". The sentence may contain node ids.
func DescribeStandIn(v fsm.View, path string) string {
	t := v.Tree(tree.TreeName(path))
	c, found := t.Find(path)
	if !found || !c.Worker() {
		return ""
	}
	standIn, hasStandIn := t.StandInFor(c)
	switch n := v.Roster().Node(v.Where()[path]); {
	case t.IsStandIn(c):
		return "it is a stand-in, which only runs until another instance of " + c.Pool() + " serves again"
	case hasStandIn && standIn.Phase() == tree.PhaseRunning:
		return standIn.Path() + " stands in for it on " + standIn.Node()
	case hasStandIn:
		return "its stand-in " + standIn.Path() + " is starting"
	case n == nil || !n.Suspect:
		return ""
	}
	if why := decide.WhyNoStandIn(v, path); why != "" {
		return "it has no stand-in: " + why
	}
	return ""
}

// isBrieflySuspect reports whether a node will answer again or be lost within seconds. A paused node is not declared lost, and
// neither is a node that only gossip cannot reach.
func isBrieflySuspect(n *fsm.Node) bool { return n != nil && n.Suspect && n.Paused == nil }

// explainSuspicion completes the finding about a node that may only have paused.
func (s *survey) explainSuspicion(f *finding, n *fsm.Node) {
	f.Cause = textutil.JoinClauses("it is suspect, and may only have paused", f.Cause)
	f.addRemedies(commandRemedy("Wait: "+n.Name+" answers again or is lost within seconds", "events --follow"))
}

// deferConsequencesOfSuspicions turns the critical problems that a suspect node explains into warnings. They end with the pause
// of that node, or become critical when it is lost. It must run after all checks.
func (s *survey) deferConsequencesOfSuspicions() {
	for _, f := range s.findings {
		if f.Severity == view.Act && f.loss != nil && isBrieflySuspect(s.v.Roster().Node(f.loss.Node)) {
			f.Severity = view.Watch
		}
	}
}
