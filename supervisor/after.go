package supervisor

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about trees that come after other trees (Spec.After). The rules are those of
// rest_for_one among siblings.
//
//   - Depend tells a tree the state of the paths that it comes after. While one of them is not
//     up, nothing of the tree starts. When one restarts or fails, the whole tree restarts, as a
//     supervisor does when an earlier sibling restarts.
//   - Follow tells a tree which of its own paths other trees come after. When such a path
//     restarts, it waits until those trees have ended.
//
// Both inputs carry the complete current state, not changes, and say nothing about the inside of
// other trees. Whoever calls Step for all trees sends them (package fsm).

// anew reports whether a dependency has restarted or failed since it was like was.
func anew(d, was tree.Dependency) bool {
	return d.Begun != 0 && d.Begun != was.Begun || d.Begun == was.Begun && d.Alone > was.Alone || d.Failed && !was.Failed
}

// Dependency returns the state of a path in this tree, for a tree that comes after it.
func (t *Tree) Dependency(path string) tree.Dependency {
	d := tree.Dependency{Path: path}
	n := t.byPath[path]
	if n == nil || n.parent == nil && n != t.root {
		return d
	}
	d.Begun, d.Failed = n.began(), n.down == tree.PhaseFailed
	if l := &n.life; n.worker() {
		d.Failed = l.Phase == tree.PhaseFailed || l.Phase == tree.PhaseStopping && l.Then == tree.PhaseFailed
		if !l.returning() {
			d.Alone = l.Alone
		}
	}
	over := n.down != "" && n.down != tree.PhaseFinished
	d.Up = n.unsettled == 0 && n.amiss == 0 && !over && !d.Failed && !t.deleting
	return d
}

// began returns the batch in which n last started, or is about to.
func (n *node) began() tree.Epoch {
	switch {
	case !n.worker(), n.job != nil:
		return n.born
	case n.life.returning():
		return n.life.Next
	}
	return n.life.Epoch
}

// notUp reports whether a worker rests in a state that trees which come after it do not accept as
// up.
func (n *node) notUp(l *life) bool {
	return l.Phase == tree.PhaseStopped || l.Phase == tree.PhasePaused || l.Phase == tree.PhaseFailed && n.spec.RestartType != tree.Temporary
}

// Dependencies returns what the tree was last told about the paths that it comes after; Follows
// returns what it was told about its own paths. Do not change the results.
func (t *Tree) Dependencies() []tree.Dependency { return t.deps }

// Follows belongs to Dependencies.
func (t *Tree) Follows() []tree.Followed { return t.follows }

// Ending reports whether any life of the tree is still ending.
func (t *Tree) Ending() bool { return t.root.ending > 0 }

// WaitsFor lists the paths that the tree comes after and that are not up. Nothing of the tree
// starts before they are.
func (t *Tree) WaitsFor() []string {
	var paths []string
	for _, path := range t.spec.After {
		if d, ok := dependency(t.deps, path); !ok || !d.Up {
			paths = append(paths, path)
		}
	}
	return paths
}

func dependency(deps []tree.Dependency, path string) (tree.Dependency, bool) {
	i := slices.IndexFunc(deps, func(d tree.Dependency) bool { return d.Path == path })
	if i < 0 {
		return tree.Dependency{}, false
	}
	return deps[i], true
}

// onDepend takes the new state of the dependencies. A path that the tree hears of for the first
// time changes nothing that runs.
func (t *Tree) onDepend(in tree.Depend) error {
	var deps []tree.Dependency
	var cause tree.Cause
	for _, path := range t.spec.After {
		was, known := dependency(t.deps, path)
		now, told := dependency(in.On, path)
		switch {
		case told && known && anew(now, was) && cause.Kind == "":
			cause = tree.Cause{Kind: tree.CauseDependency, Path: path, Detail: string(say("after.anew"))}
			if now.Failed {
				cause.Detail = string(say("after.failed"))
			}
		case !told && known:
			now = was
		case !told:
			continue
		}
		deps = append(deps, now)
	}
	if slices.Equal(deps, t.deps) {
		return tree.ErrStale
	}
	t.prolong()
	t.deps = deps
	t.touch(t.root)
	t.gate()
	if cause.Kind != "" {
		t.followOn(cause)
	}
	return nil
}

// forgetDeps drops the dependencies that an edit has removed.
func (t *Tree) forgetDeps() {
	t.deps = slices.DeleteFunc(slices.Clone(t.deps), func(d tree.Dependency) bool { return !slices.Contains(t.spec.After, d.Path) })
	t.gate()
}

// gate sets shut: nothing of the tree may start while one of its dependencies is not up.
func (t *Tree) gate() {
	t.unblockAll()
	t.shut = len(t.WaitsFor()) > 0
	if !t.shut {
		t.unbegun = false
	}
}

// followOn restarts the whole tree because a dependency restarted, as a supervisor restarts with
// an earlier sibling (restartSupervisorInGroup). If nothing of the tree has started since the
// last time it had to wait, there is nothing to restart.
func (t *Tree) followOn(cause tree.Cause) {
	switch {
	case t.unbegun, t.deleting, t.root.pause != nil:
		return
	case t.root.down == tree.PhaseStopped, t.root.down == tree.PhaseFinished: // until somebody starts it
		t.rejoin(t.root)
		return
	}
	t.failed = false
	t.restartSupervisor(t.root, renewal{stay: true, start: string(tree.CauseDependency)}, cause)
	t.unbegun = t.shut
}

// onFollow takes which paths other trees come after, and for which of them those trees have
// ended.
func (t *Tree) onFollow(in tree.Follow) error {
	if slices.Equal(in.Paths, t.follows) {
		return tree.ErrStale
	}
	t.prolong()
	t.follows = slices.Clone(in.Paths)
	t.unblockAll()
	return nil
}

// barred reports whether other trees keep n, which should start, from starting.
func (t *Tree) barred(n *node) bool { return t.shut || t.obstructed(n, n.began()) }

// prolong gives children that are being updated, and that other trees keep from starting, their
// full time again.
func (t *Tree) prolong() {
	for _, w := range t.waves {
		for _, n := range w.watched {
			if t.barred(n) {
				n.watch.Since = t.at.Time
				t.outdate(n)
				t.touch(t.root)
			}
		}
	}
}

// obstructed reports whether n must wait because it is at or below a path that has restarted in
// this batch, and trees that come after that path are still ending.
func (t *Tree) obstructed(n *node, b tree.Epoch) bool {
	if len(t.follows) == 0 {
		return false
	}
	for x := n; x != nil; x = x.parent {
		if x.began() != b {
			continue
		}
		for _, f := range t.follows {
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
	n := t.byPath[path]
	if n == nil || n.worker() && !n.waits() && n.life.Phase != tree.PhasePending {
		return nil
	}
	for x, b := n, n.began(); x != nil; x = x.parent {
		if x.began() == b && t.obstructed(x, b) {
			paths = append(paths, x.path)
		}
	}
	return paths
}

// NotUp says why a path of this tree is not up; missing is true if there is no such path.
func (t *Tree) NotUp(path string) (why string, missing bool) {
	n := t.byPath[path]
	if n == nil || n.parent == nil && n != t.root {
		return fmt.Sprintf("tree %s has no %s", t.spec.Name, path), true
	}
	if n.worker() || n.down != "" {
		return path + " is " + string(t.status(n).Phase), false
	}
	first := true
	why = path + " was not up when it was last asked for"
	n.walk(func(x *node) {
		if x.worker() && (x.holdsUp(&x.life) || x.notUp(&x.life)) && first {
			first = false
			why = x.path + " is " + string(t.status(x).Phase)
		}
	})
	return why, false
}
