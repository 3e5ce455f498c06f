package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file has the rules of level 7 (old_rules.go) for a Compose project in which a side service does not work, while the
// other services do.
//
//   - An update stores which services serve when it begins, if all migrations have succeeded.
//   - If one of those services fails its trial, even a correction (first_deploy.go) is rolled back like any other update.
//   - If another service halts the correction, the trials of those services go on until they pass or fail. Services often
//     share an image, so it is chance which of them fails first.
//   - A rollback does not wait for the other services, which may never serve with the revision that it restores.

// recordServed takes the place of recordFailing.
func (t *Tree) recordServed(next *rollout) {
	if next.Phase == tree.RolloutReverting {
		next.Served = t.rollout.Served
	} else {
		next.Served = t.listServed()
	}
}

// wasFailingByOldRules is wasFailing for a rollout that began below failingLevel. Once the level has risen, the rollout ends by
// today's rules, and the services that had not served count as failing.
func (t *Tree) wasFailingByOldRules(n *node) bool {
	switch {
	case t.level < failingLevel:
		return false
	case len(t.rollout.Served) == 0:
		return t.isCorrecting()
	}
	return !t.hasServed(n) && !t.mustFinish(n) && t.isInBase(n)
}

// isInBase reports whether the revision that a rollback restores has the child of the worker n.
func (t *Tree) isInBase(n *node) bool {
	found, _ := childAt(*cmp.Or(t.rollbackSpec(), &t.spec), n.pathInSpec())
	return found != nil
}

// listServed returns rollout.Served for a rollout that replaces t.rollout. It keeps the services of t.rollout, which are
// about the same revision, because that rollout may be restarting them.
func (t *Tree) listServed() (paths []string) {
	if t.level < servedLevel || !t.compose.IsProject {
		return nil
	}
	if t.rollout != nil {
		paths = slices.Clone(t.rollout.Served)
	}
	base := t.spec
	if previous := t.rollbackSpec(); previous != nil {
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

// hasServed reports whether the worker n, which may be nil, belongs to a service in rollout.Served.
func (t *Tree) hasServed(n *node) bool {
	return n != nil && slices.Contains(t.rollout.Served, n.pathInSpec())
}

// isExcusedByOldRules takes the place of isExcusedFromRollback.
func (t *Tree) isExcusedByOldRules(n *node) bool {
	return t.rollout.Phase == tree.RolloutReverting && len(t.rollout.Served) > 0 && !t.hasServed(n) && !t.mustFinish(n)
}

// continueTrialsOfServed lets the trials of the services that have served go on in a correction that was just halted.
func (t *Tree) continueTrialsOfServed() {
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
