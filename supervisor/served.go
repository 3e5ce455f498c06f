package supervisor

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about a Compose project in which a side service does not work, while the other services do.
//
//   - An update stores which services serve when it begins, if all migrations have succeeded.
//   - If one of those services fails its trial, even a correction (first_deploy.go) is rolled back like any other update.
//   - If another service halts the correction, the trials of those services go on until they pass or fail. Services often
//     share an image, so it is chance which of them fails first.
//   - A rollback does not wait for the other services, which may never serve with the revision that it restores.

// listServed returns rollout.Served for a rollout that replaces t.rollout. It keeps the services of t.rollout, which are
// about the same revision, because that rollout may be restarting them.
func (t *Tree) listServed() (paths []string) {
	if t.oldRulesLackServed() {
		return nil
	}
	if !t.compose.IsProject {
		return nil
	}
	if t.rollout != nil {
		paths = slices.Clone(t.rollout.Served)
	}
	base := t.spec
	if previous := t.RollbackSpec(); previous != nil {
		base = *previous
	}
	outline := t.currentShape().Outline(base)
	worksWithBase := func(n *node) bool { return t.hasSameWorker(outline, n.pathInSpec(), n.spec) && t.hasWorked(n, 0) }
	for _, path := range appendMigrationPaths(nil, base.Name, base.Children) {
		if m := t.byPath[path]; m == nil || !slices.ContainsFunc(m.workersInSubtree(), worksWithBase) {
			return paths // a rollback would run a migration that has never succeeded
		}
	}
	for _, n := range t.root.workersInSubtree() {
		if n.job == nil && !t.mustFinish(n) && !n.life.hasFinished() && worksWithBase(n) {
			paths = append(paths, n.pathInSpec())
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// appendMigrationPaths appends the paths of the children, at any depth, that a sibling names with UntilFinished.
func appendMigrationPaths(paths []string, parent string, children []tree.ChildSpec) []string {
	for _, c := range children {
		for _, on := range c.StartsAfter {
			if on.Until == tree.UntilFinished {
				paths = append(paths, parent+"/"+on.ID)
			}
		}
		paths = appendMigrationPaths(paths, parent+"/"+c.ID, c.Children)
	}
	return paths
}

// hasServed reports whether the worker n, which may be nil, belongs to a service in rollout.Served.
func (t *Tree) hasServed(n *node) bool {
	return n != nil && slices.Contains(t.rollout.Served, n.pathInSpec())
}

// isExcusedFromRollback reports whether the rollback of the worker n is done as soon as n has its previous program.
func (t *Tree) isExcusedFromRollback(n *node) bool {
	return t.rollout.Phase == tree.RolloutReverting && len(t.rollout.Served) > 0 && !t.hasServed(n) && !t.mustFinish(n)
}

// haltCorrection halts a correction in place of its rollback, and lets the trials of the services that have served go on.
func (t *Tree) haltCorrection(cause tree.Cause, why text) {
	t.haltRollout(cause, newMessage("halted.first", why))
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			t.setOutlastsHalt(n, w.policy.AutoRevert && t.hasServed(n) && !t.hasRunMinReady(n, w.policy))
		}
	}
}

func (t *Tree) setOutlastsHalt(n *node, outlasts bool) {
	if n.watch.OutlastsHalt != outlasts {
		n.watch.OutlastsHalt = outlasts
		t.invalidateDigest(n)
	}
}

// canFailTrial reports whether a failure of n, which is being updated, fails the update now.
func (t *Tree) canFailTrial(n *node) bool {
	return t.rollout.Phase == tree.RolloutUpdating || n.watch.OutlastsHalt
}

// endTrialIfPassed ends a trial that has outlasted a halt, if n has passed it or no longer has to run. Later failures of n
// then roll nothing back. Its update is completed only when the rollout is resumed, because nobody checks the answers of a
// site during a halt.
func (t *Tree) endTrialIfPassed(n *node, p tree.UpdatePolicy) {
	if n.needsNoUpdateCheck() || t.hasRunMinReady(n, p) {
		t.setOutlastsHalt(n, false)
	}
}

// nextCheckDuringHalt returns the next time at which a trial that has outlasted a halt passes or fails.
func (t *Tree) nextCheckDuringHalt() (at time.Duration, ok bool) {
	for _, w := range t.rolloutGroups {
		for _, n := range w.updating {
			if !n.watch.OutlastsHalt {
				continue
			}
			if d, due := t.nextUpdateCheck(n, w.policy); due && (!ok || d < at) {
				at, ok = d, true
			}
		}
	}
	return at, ok
}
