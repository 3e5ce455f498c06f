package core

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about trees that come after other trees (Spec.After). The rules are those of
// rest_for_one among siblings.
//
//   - Depend gives a tree the state of the paths that it comes after. While one of these paths is not
//     up, no child of the tree starts. When one restarts or fails, the whole tree restarts, as a
//     supervisor does when an earlier sibling restarts.
//   - Follow gives a tree the list of its own paths that other trees come after. When such a path
//     restarts, it waits until those trees have stopped.
//
// Both inputs carry the complete current state rather than changes, and reveal nothing about the inside
// of other trees. Package fsm, which calls Step for all trees, sends them.

// otherTrees is what a tree knows about the trees before and after it.
type otherTrees struct {
	*bookkeeping

	// deps is the last known state of the paths that the tree comes after. follows lists the tree's own
	// paths that other trees come after.
	deps    []tree.Dependency
	follows []tree.Followed
	// While startsBlocked is set, no child starts. nothingStarted says that no child has started since the
	// whole tree had to wait.
	startsBlocked, nothingStarted bool
}

// hasRestartedOrFailed compares two states of a dependency, and reports whether it has restarted or
// failed in between.
func hasRestartedOrFailed(now, before tree.Dependency) bool {
	if now.Failed && !before.Failed {
		return true
	}
	if now.Begun == before.Begun {
		return now.Alone > before.Alone
	}
	return now.Begun != 0
}

// Dependency returns the state of a path in this tree, for a tree that comes after it.
func (t *Tree) Dependency(path string) tree.Dependency {
	d := tree.Dependency{Path: path}
	n := t.nodes.byPath[path]
	if n == nil || n.parent == nil && n != t.nodes.root {
		return d
	}
	d.Begun, d.Failed = n.startEpoch(), n.down == tree.PhaseFailed
	if l := &n.life; n.isWorker() {
		d.Failed = l.phaseAfterStop() == tree.PhaseFailed
		if !l.isRestarting() {
			d.Alone = l.Alone
		}
	}
	over := n.down != "" && n.down != tree.PhaseFinished
	d.Up = n.unsettled == 0 && n.notUp == 0 && !over && !d.Failed && !t.nodes.deleting
	return d
}

// startEpoch returns the batch in which n last started, or is about to start.
func (n *node) startEpoch() tree.Epoch {
	switch {
	case !n.isWorker(), n.job != nil:
		return n.startedIn
	case n.life.isRestarting():
		return n.life.Next
	}
	return n.life.Epoch
}

// isDownForDependents reports whether a worker with the life l is stopped, paused or failed, so that
// trees which come after it must wait. A failed temporary worker does not make them wait, nor does a named instance.
func (n *node) isDownForDependents(l *life) bool {
	if n.isNamed() {
		return false
	}
	return l.Phase == tree.PhaseStopped || l.Phase == tree.PhasePaused || l.Phase == tree.PhaseFailed && n.spec.RestartType != tree.Temporary
}

// Dependencies returns the last known state of the paths that the tree comes after. Do not change the
// result.
func (t *Tree) Dependencies() []tree.Dependency { return t.otherTrees.deps }

// Follows returns the paths of this tree that other trees come after, as the last Follow input gave
// them. Do not change the result.
func (t *Tree) Follows() []tree.Followed { return t.otherTrees.follows }

// Ending reports whether any worker of the tree is still stopping.
func (t *Tree) Ending() bool { return t.nodes.root.ending > 0 }

// WaitsFor lists the paths that the tree comes after and that are not up. No child of the tree starts
// until the list is empty.
func (t *Tree) WaitsFor() []string { return t.otherTrees.listNotUp() }

func (ot *otherTrees) listNotUp() []string {
	var paths []string
	for _, path := range ot.nodes.spec.After {
		if d, ok := findDependency(ot.deps, path); !ok || !d.Up {
			paths = append(paths, path)
		}
	}
	return paths
}

func findDependency(deps []tree.Dependency, path string) (tree.Dependency, bool) {
	i := slices.IndexFunc(deps, func(d tree.Dependency) bool { return d.Path == path })
	if i < 0 {
		return tree.Dependency{}, false
	}
	return deps[i], true
}

// onDependencyStates stores the new state of the dependencies. The first report about a path restarts nothing.
func (t *Tree) onDependencyStates(in tree.Depend) error {
	deps, cause := t.otherTrees.mergeDependencies(in)
	if slices.Equal(deps, t.otherTrees.deps) {
		return tree.ErrStale
	}
	t.extendUpdateDeadlines()
	t.otherTrees.setDependencies(deps)
	t.changes.markChanged(t.nodes.root)
	if cause.Kind != "" {
		t.restartWithDependency(cause)
	}
	return nil
}

// mergeDependencies returns the state of the dependencies after an input. cause is set if one has restarted or failed.
func (ot *otherTrees) mergeDependencies(in tree.Depend) (deps []tree.Dependency, cause tree.Cause) {
	for _, path := range ot.nodes.spec.After {
		was, known := findDependency(ot.deps, path)
		now, told := findDependency(in.On, path)
		switch {
		case told && known && hasRestartedOrFailed(now, was) && cause.Kind == "":
			cause = tree.Cause{Kind: tree.CauseDependency, Path: path, Detail: string(newMessage("after.anew"))}
			if now.Failed {
				cause.Detail = string(newMessage("after.failed"))
			}
		case !told && known:
			now = was
		case !told:
			continue
		}
		deps = append(deps, now)
	}
	return deps, cause
}

// dropRemovedDependencies drops the dependencies that an edit has removed from the spec.
func (ot *otherTrees) dropRemovedDependencies() {
	ot.setDependencies(slices.DeleteFunc(slices.Clone(ot.deps), func(d tree.Dependency) bool { return !slices.Contains(ot.nodes.spec.After, d.Path) }))
}

func (ot *otherTrees) setDependencies(deps []tree.Dependency) {
	ot.deps = deps
	ot.updateStartsBlocked()
}

// markWaiting is called when the whole tree is about to start. If it must wait, nothing has started.
func (ot *otherTrees) markWaiting() { ot.nothingStarted = ot.startsBlocked }

// markStarted notes that a child runs, even if the tree must wait.
func (ot *otherTrees) markStarted() { ot.nothingStarted = false }

// updateStartsBlocked sets startsBlocked: no child may start while a dependency of the tree is not up.
func (ot *otherTrees) updateStartsBlocked() {
	ot.queue.unblockAll()
	ot.startsBlocked = len(ot.listNotUp()) > 0
	if !ot.startsBlocked {
		ot.nothingStarted = false
	}
}

// restartWithDependency restarts the whole tree because a dependency restarted, just as a supervisor
// restarts with an earlier sibling (restartSupervisorInGroup). If no child has started since the tree
// last had to wait, there is nothing to restart.
func (sv *supervision) restartWithDependency(cause tree.Cause) {
	switch {
	case sv.otherTrees.nothingStarted, sv.nodes.deleting, sv.nodes.root.pause != nil:
		return
	case sv.nodes.root.down == tree.PhaseStopped, sv.nodes.root.down == tree.PhaseFinished: // it stays down until somebody starts it
		sv.joinStopsToBatch(sv.nodes.root)
		return
	}
	sv.nodes.failed = false
	sv.restartSupervisor(sv.nodes.root, startOptions{stay: true, reason: string(tree.CauseDependency)}, cause)
	sv.otherTrees.markWaiting()
}

// onDependentsChanged stores which paths other trees come after, and for which of these paths the other trees have
// stopped.
func (t *Tree) onDependentsChanged(in tree.Follow) error {
	if slices.Equal(in.Paths, t.otherTrees.follows) {
		return tree.ErrStale
	}
	t.extendUpdateDeadlines()
	t.otherTrees.follows = slices.Clone(in.Paths)
	t.queue.unblockAll()
	return nil
}

// isBlockedByOtherTrees reports whether other trees keep n, which should start, from starting.
func (ot *otherTrees) isBlockedByOtherTrees(n *node) bool {
	return ot.startsBlocked || ot.waitsForDependents(n, n.startEpoch())
}

// extendUpdateDeadlines restarts the update deadline of each child that is being updated and that other
// trees keep from starting.
func (ur *updater) extendUpdateDeadlines() {
	for _, w := range ur.updates.groups {
		for _, n := range w.updating {
			if ur.otherTrees.isBlockedByOtherTrees(n) {
				n.watch.Since = ur.at.Time
				ur.changes.invalidateDigest(n)
				ur.changes.markChanged(ur.nodes.root)
			}
		}
	}
}

// waitsForDependents reports whether n is at or below a path that restarted in the batch b, while trees
// that come after that path are still stopping.
func (ot *otherTrees) waitsForDependents(n *node, b tree.Epoch) bool {
	if len(ot.follows) == 0 {
		return false
	}
	for x := n; x != nil; x = x.parent {
		if x.startEpoch() != b {
			continue
		}
		for _, f := range ot.follows {
			if f.Path == x.path && f.Clear != b {
				return true
			}
		}
	}
	return false
}

// HeldUpAt returns the paths, at or above a child, whose dependent trees must stop before the child
// can restart. It is empty if the child does not wait for a dependent tree.
func (t *Tree) HeldUpAt(path string) (paths []string) {
	n := t.nodes.byPath[path]
	if n == nil || n.isWorker() && !n.awaitsOrder() && n.life.Phase != tree.PhasePending {
		return nil
	}
	for x, b := n, n.startEpoch(); x != nil; x = x.parent {
		if x.startEpoch() == b && t.otherTrees.waitsForDependents(x, b) {
			paths = append(paths, x.path)
		}
	}
	return paths
}

// NotUp explains why a path of this tree is not up. missing is true if there is no such path.
func (t *Tree) NotUp(path string) (why string, missing bool) {
	n := t.nodes.byPath[path]
	if n == nil || n.parent == nil && n != t.nodes.root {
		return fmt.Sprintf("tree %s has no %s", t.nodes.spec.Name, path), true
	}
	if n.isWorker() || n.down != "" {
		return path + " is " + string(t.statusOf(n).Phase), false
	}
	first := true
	why = path + " was not up when it was last asked for"
	n.walk(func(x *node) {
		if x.isWorker() && (x.blocksLaterSiblings(&x.life) || x.isDownForDependents(&x.life)) && first {
			first = false
			why = x.path + " is " + string(t.statusOf(x).Phase)
		}
	})
	return why, false
}
