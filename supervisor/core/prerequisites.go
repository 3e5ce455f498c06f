package core

import "github.com/selfware/selfware/tree"

// This file is about children that a node cannot even start: the program, its user, its group, its
// folder or its environment file is missing, or the node may not switch to that user.
//
//   - Such a failed start says nothing about the child, and nothing has run. So it does not count as a
//     restart, no sibling restarts, and even a temporary child gets another try, since its one life has
//     not begun. The child waits for another node, as after any decision to move. Package placement
//     leaves out the nodes that are known to lack what the child needs.
//   - An each_node instance cannot leave its node, and waits there.
//   - If no node can start the child, the program does not exist, or its name is wrong. That is a
//     failure like any other (tree.Nowhere): it counts as a restart, and fails an update. The child
//     restarts on the same node, whatever move_after says, since no other node is better.
//
// A tree does not know which nodes there are. Package fsm does, and decides whether another node is
// worth trying.

// onNodeCannotStart makes n wait for a new placement, since its node cannot start it.
func (is *inputs) onNodeCannotStart(n *node, ev tree.ChildEvent) {
	l := n.life
	host, cause := l.Node, tree.Cause{Kind: tree.CauseNodes, Path: l.Node, Detail: string(describeEnd(ev))}
	l.Phase, l.Node = tree.PhasePending, "" // Last still names the node where n really ran
	is.setLife(n, l)
	if n.effectivePause() != nil {
		is.recordWaitForResume(n, host, false, cause, newMessage("ended-on"))
		return
	}
	is.startNextLife(n, startOptions{reason: l.Start})
	verdict, what := tree.VerdictMove, "unfit"
	if n.home != "" {
		verdict, what = tree.VerdictWait, "unfit.waits"
	}
	is.journal.recordDecisionOn(n, host, verdict, cause, newMessage(what))
}

// onNoNodeCanStart handles a failed start that would fail on every other node too.
func (is *inputs) onNoNodeCanStart(in tree.Nowhere) error {
	is.nowhere = &in
	defer func() { is.nowhere = nil }()
	in.Unfit = false
	return is.onEvent(in.ChildEvent, true)
}

// Asks returns the placement request that a worker would make if it needed a node now. It returns false
// if there is no such worker.
func (t *Tree) Asks(path string) (tree.Request, bool) {
	if n := t.nodes.nodeWithLife(path); n != nil && n.isWorker() {
		return t.placementRequest(n), true
	}
	return tree.Request{}, false
}

// Starts returns what nodes must have to start the children at and below a path.
func (t *Tree) Starts(path string) map[tree.Prerequisites]bool {
	all := make(map[tree.Prerequisites]bool)
	if n := t.nodes.byPath[path]; n != nil {
		for _, w := range n.workersInSubtree() {
			all[w.spec.Program.Prerequisites()] = true
		}
	}
	return all
}
