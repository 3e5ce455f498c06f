package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about watch_files. The node of a worker notices that a file has changed. If the order has
// Reloads set, the node reloads the program, and the tree is not involved. Otherwise the node asks for a
// restart (EventAsked with VerdictRestart), and repeats the request until it is granted. So the tree
// need not store a request that has to wait for the end of a pause. Under an update policy, the request
// becomes a planned restart (planned.go).

// reloadsOnFileChange reports whether a worker reloads, rather than restarts, when its watched files
// change. The nearest update policy that sets How decides.
func (ni *nodeIndex) reloadsOnFileChange(n *node) bool {
	if p := n.spec.Program; len(p.WatchFiles) == 0 || p.Reload == nil {
		return false
	}
	how := n.spec.Update.HowOr("")
	for s, p := ni.nearestUpdatePolicy(n); how == "" && s != nil; s, p = ni.nearestUpdatePolicy(s) {
		how = p.How
	}
	return how == tree.UpdateByReload
}

// onFilesChanged restarts a worker as a change of its program would: no sibling restarts, and the
// restart does not count.
func (ur *updater) onFilesChanged(n *node, ev tree.ChildEvent, nodeUsable bool) error {
	if n.life.Phase == tree.PhaseStopping || !nodeUsable || n.isUpdateBlocked() || ur.otherTrees.startsBlocked {
		return tree.ErrStale
	}
	cause := tree.Cause{Kind: tree.CauseFiles, Path: n.path, Detail: string(plainText(ev.Because))}
	if ur.plansFileRestart(n) {
		if n.plannedRestart() != nil && !n.hasBegunRestart() {
			return tree.ErrStale
		}
		ur.planRestarts([]*node{n}, cause)
		return nil
	}
	if ur.waitsForOtherFileRestarts(n) {
		return tree.ErrStale
	}
	ur.startNextLife(n, startOptions{stay: true, reason: string(tree.CauseFiles)})
	ur.journal.recordDecision(n, tree.VerdictRestart, cause, newMessage("changed.files"))
	return nil
}

// plansFileRestart reports whether a changed file gives n a planned restart, which waits for its turn.
func (ur *updater) plansFileRestart(n *node) bool {
	if ur.oldRulesLackTurns() {
		return false
	}
	_, policy := ur.nodes.nearestUpdatePolicy(n)
	return policy != nil && n.job == nil
}

// waitsForOtherFileRestarts reports whether the restart of the running worker n has to wait. It has to
// wait if, under its update policy, Parallel other workers watch the same files, have restarted, and
// have not run for MinReady since. A crash counts as such a restart, so that a broken file does not
// reach the remaining workers.
func (ur *updater) waitsForOtherFileRestarts(n *node) bool {
	s, p := ur.nodes.nearestUpdatePolicy(n)
	if s == nil || n.life.Phase != tree.PhaseRunning {
		return false
	}
	trying := 0
	s.walk(func(w *node) {
		if w == n || !w.isWorker() || !slices.Equal(w.spec.Program.WatchFiles, n.spec.Program.WatchFiles) {
			return
		}
		restarted := w.life.Start == string(tree.CauseFiles) || w.life.Start == string(tree.CauseCrash)
		trying += boolToInt(restarted && !w.needsNoUpdateCheck() && !ur.startOrder.hasRunMinReady(w, *p))
	})
	return trying >= p.Parallel
}
