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
func (dp *deploys) recordServed(next *rollout) {
	if next.Phase == tree.RolloutReverting {
		next.Served = dp.updates.rollout.Served
	} else {
		next.Served = dp.listServed()
	}
}

// wasFailingByOldRules is wasFailing for a rollout that began below failingLevel. Once the level has risen, the rollout ends by
// today's rules, and the services that had not served count as failing.
func (dp *deploys) wasFailingByOldRules(n *node) bool {
	switch {
	case dp.level < failingLevel:
		return false
	case len(dp.updates.rollout.Served) == 0:
		return dp.compose.isCorrecting()
	}
	return !dp.updates.hasServed(n) && !dp.startOrder.mustFinish(n) && dp.updates.isInBase(n)
}

// isInBase reports whether the revision that a rollback restores has the child of the worker n.
func (up *updates) isInBase(n *node) bool {
	found, _ := childAt(*cmp.Or(up.rollbackSpec(), &up.nodes.spec), n.pathInSpec())
	return found != nil
}

// listServed returns rollout.Served for a rollout that replaces the current one. It keeps the services of the current rollout, which are
// about the same revision, because that rollout may be restarting them.
func (dp *deploys) listServed() (paths []string) {
	if dp.level < servedLevel || !dp.compose.IsProject {
		return nil
	}
	if dp.updates.rollout != nil {
		paths = slices.Clone(dp.updates.rollout.Served)
	}
	base := dp.nodes.spec
	if previous := dp.updates.rollbackSpec(); previous != nil {
		base = *previous
	}
	outline := dp.pools.currentShape().Outline(base)
	worksWithBase := func(n *node) bool {
		return dp.hasSameWorker(outline, n.pathInSpec(), n.spec) && dp.compose.hasWorked(n, 0)
	}
	for _, path := range appendMigrationPaths(nil, base.Name, base.Children) {
		if m := dp.nodes.byPath[path]; m == nil || !slices.ContainsFunc(m.workersInSubtree(), worksWithBase) {
			return paths // a rollback would run a migration that has never succeeded
		}
	}
	for _, n := range dp.nodes.root.workersInSubtree() {
		if n.job == nil && !dp.startOrder.mustFinish(n) && !n.life.hasFinished() && worksWithBase(n) {
			paths = append(paths, n.pathInSpec())
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// hasServed reports whether the worker n, which may be nil, belongs to a service in rollout.Served.
func (up *updates) hasServed(n *node) bool {
	return n != nil && slices.Contains(up.rollout.Served, n.pathInSpec())
}

// isExcusedByOldRules takes the place of isExcusedFromRollback.
func (up *updates) isExcusedByOldRules(n *node) bool {
	return up.rollout.Phase == tree.RolloutReverting && len(up.rollout.Served) > 0 && !up.hasServed(n) && !up.startOrder.mustFinish(n)
}

// continueTrialsOfServed lets the trials of the services that have served go on in a correction that was just halted.
func (up *updates) continueTrialsOfServed() {
	for _, w := range up.groups {
		for _, n := range w.updating {
			up.setOutlastsHalt(n, w.policy.AutoRevert && up.hasServed(n) && !up.startOrder.hasRunMinReady(n, w.policy))
		}
	}
}

func (up *updates) setOutlastsHalt(n *node, outlasts bool) {
	if n.watch.OutlastsHalt != outlasts {
		n.watch.OutlastsHalt = outlasts
		up.changes.invalidateDigest(n)
	}
}

// endTrialIfPassed ends a trial that has outlasted a halt, if n has passed it or no longer has to run. Later failures of n
// then roll nothing back. Its update is completed only when the rollout is resumed, because nobody checks the answers of a
// site during a halt.
func (up *updates) endTrialIfPassed(n *node, p tree.UpdatePolicy) {
	if n.needsNoUpdateCheck() || up.startOrder.hasRunMinReady(n, p) {
		up.setOutlastsHalt(n, false)
	}
}

// nextCheckDuringHalt returns the next time at which a trial that has outlasted a halt passes or fails.
func (dp *deploys) nextCheckDuringHalt() (at time.Duration, ok bool) {
	for _, w := range dp.updates.groups {
		for _, n := range w.updating {
			if !n.watch.OutlastsHalt {
				continue
			}
			if d, due := dp.nextUpdateCheck(n, w.policy); due && (!ok || d < at) {
				at, ok = d, true
			}
		}
	}
	return at, ok
}
