package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about a *correction*: an update of a Compose project whose first deploy has not finished. No revision of
// such a project has worked as a whole, so a correction that fails is halted, unless its rollback would help a service that
// worked. A correction that a running migration holds up stays pending, and continues when that run is over.

// firstDeployStage says how far the first deploy of a Compose project has come. It is empty until that is known.
type firstDeployStage string

const (
	firstDeployUnfinished firstDeployStage = "unfinished"
	firstDeployFinished   firstDeployStage = "finished"
)

// hasDeployRules reports whether the rules for the deploys of a Compose project apply to the tree.
func (cp *composeProject) hasDeployRules() bool {
	if cp.oldRulesLackDeployRules() {
		return false
	}
	return cp.IsProject
}

// isCorrecting reports whether the rollout is a correction.
func (cp *composeProject) isCorrecting() bool {
	return cp.IsProject && cp.FirstDeploy == firstDeployUnfinished && cp.updates.rollbackSpec() != nil
}

// isCorrectionWorthRollback reports whether a correction that has failed has changed a service that worked before it. It is
// false while a migration has never succeeded, because the rollback would run that migration again. failed may be nil.
func (dp *deploys) isCorrectionWorthRollback(failed *node) bool {
	if dp.oldRulesLackFailing() {
		return dp.updates.hasServed(failed)
	}
	for _, path := range appendMigrationPaths(nil, dp.nodes.spec.Name, dp.updates.rollout.Base.Children) {
		if m := dp.nodes.byPath[path]; m == nil || slices.ContainsFunc(m.workersInSubtree(), dp.wasFailing) {
			return false
		}
	}
	base := dp.pools.currentShape().Outline(*dp.updates.rollout.Base)
	return slices.ContainsFunc(dp.nodes.root.workersInSubtree(), func(n *node) bool {
		was, _ := childAt(base, n.pathInSpec())
		return was != nil && n.job == nil && !dp.startOrder.mustFinish(n) && !dp.wasFailing(n) && !dp.hasSameWorker(base, n.pathInSpec(), n.spec)
	})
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

// haltCorrection halts a correction in place of its rollback.
func (ur *updater) haltCorrection(cause tree.Cause, why text) {
	ur.updates.haltRollout(cause, newMessage("halted.first", why))
	if ur.oldRulesLackFailing() {
		ur.updates.continueTrialsOfServed()
	}
}

// trackFirstDeploy updates compose.FirstDeploy. A service counts as working once it has served for minReady.
func (cp *composeProject) trackFirstDeploy(minReady time.Duration) {
	if !cp.hasDeployRules() || cp.FirstDeploy == firstDeployFinished || cp.isCorrecting() {
		return
	}
	if cp.isFirstDeployUnfinished(minReady) {
		cp.FirstDeploy = firstDeployUnfinished
	} else {
		cp.FirstDeploy = firstDeployFinished
	}
}

// isFirstDeployUnfinished reports whether an essential service has never started, or does not work with the first spec.
func (cp *composeProject) isFirstDeployUnfinished(minReady time.Duration) bool {
	hasReturned := cp.FirstDeploy == firstDeployUnfinished && cp.revisions.isRollback()
	hasFirstSpec := cp.revisions.currentNumber() == 1 || hasReturned
	return slices.ContainsFunc(cp.nodes.root.workersInSubtree(), func(n *node) bool {
		switch base := cp.updates.rollbackSpec(); {
		case !cp.isEssential(n):
			return false
		case base != nil: // tracking began during this update, which may have added n
			previous, _ := childAt(*base, n.pathInSpec())
			return previous != nil && n.isServiceUnstarted()
		}
		return n.isServiceUnstarted() || hasFirstSpec && !cp.hasWorked(n, minReady)
	})
}

// isServiceUnstarted reports whether the worker n and all other instances of its service still wait for their first start.
func (n *node) isServiceUnstarted() bool {
	hasStarted := func(y *node) bool { return y.heldStart() != heldFirstStart }
	return !hasStarted(n) && !slices.ContainsFunc(n.childInSpec().workersInSubtree(), hasStarted)
}

// isEssential reports whether the first deploy cannot finish without the worker n. A project whose sites serve has a
// revision that is worth a rollback, even if another service is broken.
func (cp *composeProject) isEssential(n *node) bool {
	inFile, _ := childAt(cp.nodes.spec, n.pathInSpec())
	return n.job == nil && (len(cp.nodes.routes) == 0 || len(inFile.Sites) > 0 || cp.startOrder.mustFinish(n))
}

// hasWorked reports whether the worker n has finished, or is a service of which an instance has served for minReady.
// A service that has crashed needs DefaultMinReady, because it may only be between two crashes.
func (cp *composeProject) hasWorked(n *node, minReady time.Duration) bool {
	if n.life.hasFinished() && n.nextSpec == nil || cp.hasMigrated(n) {
		return true
	}
	if n.life.Restarts > 0 {
		minReady = tree.DefaultMinReady
	}
	return slices.ContainsFunc(n.childInSpec().workersInSubtree(), func(y *node) bool {
		return cp.startOrder.hasRunMinReady(y, tree.UpdatePolicy{MinReady: minReady})
	})
}

// keepCorrectionPending is called when the rollout has waited for the worker n until a Deadline. If the rollout is a
// correction and a running migration is the reason, it marks the wait as overdue and returns true.
func (ur *updater) keepCorrectionPending(n *node) bool {
	if !ur.compose.isCorrecting() || !ur.compose.isHeldUpByMigration(n) || ur.updates.rollout.Migration.IsOverdue {
		return false
	}
	ur.updates.rollout.Migration, ur.updates.rollout.StalledUntil = migrationWait{Until: ur.at.Time, IsOverdue: true}, 0
	ur.changes.markChanged(ur.nodes.root)
	return true
}

// isHeldUpByMigration reports whether n is a migration that runs, or that must wait for an earlier migration.
func (cp *composeProject) isHeldUpByMigration(n *node) bool {
	return cp.startOrder.mustFinish(n) && (cp.isProtected(n) || cp.findEarlierMigration(n) != nil)
}

// isCorrectionPending reports whether a correction has waited for a migration for longer than its Deadline.
func (cp *composeProject) isCorrectionPending() bool {
	return cp.isCorrecting() && cp.updates.rollout.Migration.IsOverdue
}
