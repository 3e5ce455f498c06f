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
func (t *Tree) hasDeployRules() bool {
	if t.oldRulesLackDeployRules() {
		return false
	}
	return t.compose.IsProject
}

// isCorrecting reports whether the rollout is a correction.
func (t *Tree) isCorrecting() bool {
	return t.compose.IsProject && t.compose.FirstDeploy == firstDeployUnfinished && t.rollbackSpec() != nil
}

// isCorrectionWorthRollback reports whether a correction that has failed has changed a service that worked before it. It is
// false while a migration has never succeeded, because the rollback would run that migration again. failed may be nil.
func (t *Tree) isCorrectionWorthRollback(failed *node) bool {
	if t.oldRulesLackFailing() {
		return t.hasServed(failed)
	}
	for _, path := range appendMigrationPaths(nil, t.spec.Name, t.rollout.Base.Children) {
		if m := t.byPath[path]; m == nil || slices.ContainsFunc(m.workersInSubtree(), t.wasFailing) {
			return false
		}
	}
	base := t.currentShape().Outline(*t.rollout.Base)
	return slices.ContainsFunc(t.root.workersInSubtree(), func(n *node) bool {
		was, _ := childAt(base, n.pathInSpec())
		return was != nil && n.job == nil && !t.mustFinish(n) && !t.wasFailing(n) && !t.hasSameWorker(base, n.pathInSpec(), n.spec)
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
func (t *Tree) haltCorrection(cause tree.Cause, why text) {
	t.haltRollout(cause, newMessage("halted.first", why))
	if t.oldRulesLackFailing() {
		t.continueTrialsOfServed()
	}
}

// trackFirstDeploy updates compose.FirstDeploy. A service counts as working once it has served for minReady.
func (t *Tree) trackFirstDeploy(minReady time.Duration) {
	if !t.hasDeployRules() || t.compose.FirstDeploy == firstDeployFinished || t.isCorrecting() {
		return
	}
	if t.isFirstDeployUnfinished(minReady) {
		t.compose.FirstDeploy = firstDeployUnfinished
	} else {
		t.compose.FirstDeploy = firstDeployFinished
	}
}

// isFirstDeployUnfinished reports whether an essential service has never started, or does not work with the first spec.
func (t *Tree) isFirstDeployUnfinished(minReady time.Duration) bool {
	hasReturned := t.compose.FirstDeploy == firstDeployUnfinished && t.isRollback()
	hasFirstSpec := t.currentNumber() == 1 || hasReturned
	return slices.ContainsFunc(t.root.workersInSubtree(), func(n *node) bool {
		switch base := t.rollbackSpec(); {
		case !t.isEssential(n):
			return false
		case base != nil: // tracking began during this update, which may have added n
			previous, _ := childAt(*base, n.pathInSpec())
			return previous != nil && n.isServiceUnstarted()
		}
		return n.isServiceUnstarted() || hasFirstSpec && !t.hasWorked(n, minReady)
	})
}

// isServiceUnstarted reports whether the worker n and all other instances of its service still wait for their first start.
func (n *node) isServiceUnstarted() bool {
	hasStarted := func(y *node) bool { return y.heldStart() != heldFirstStart }
	return !hasStarted(n) && !slices.ContainsFunc(n.childInSpec().workersInSubtree(), hasStarted)
}

// isEssential reports whether the first deploy cannot finish without the worker n. A project whose sites serve has a
// revision that is worth a rollback, even if another service is broken.
func (t *Tree) isEssential(n *node) bool {
	inFile, _ := childAt(t.spec, n.pathInSpec())
	return n.job == nil && (len(t.routes) == 0 || len(inFile.Sites) > 0 || t.mustFinish(n))
}

// hasWorked reports whether the worker n has finished, or is a service of which an instance has served for minReady.
// A service that has crashed needs DefaultMinReady, because it may only be between two crashes.
func (t *Tree) hasWorked(n *node, minReady time.Duration) bool {
	if n.life.hasFinished() && n.nextSpec == nil || t.hasMigrated(n) {
		return true
	}
	if n.life.Restarts > 0 {
		minReady = tree.DefaultMinReady
	}
	return slices.ContainsFunc(n.childInSpec().workersInSubtree(), func(y *node) bool {
		return t.hasRunMinReady(y, tree.UpdatePolicy{MinReady: minReady})
	})
}

// keepCorrectionPending is called when the rollout has waited for the worker n until a Deadline. If the rollout is a
// correction and a running migration is the reason, it marks the wait as overdue and returns true.
func (t *Tree) keepCorrectionPending(n *node) bool {
	if !t.isCorrecting() || !t.isHeldUpByMigration(n) || t.rollout.Migration.IsOverdue {
		return false
	}
	t.rollout.Migration, t.rollout.StalledUntil = migrationWait{Until: t.at.Time, IsOverdue: true}, 0
	t.markChanged(t.root)
	return true
}

// isHeldUpByMigration reports whether n is a migration that runs, or that must wait for an earlier migration.
func (t *Tree) isHeldUpByMigration(n *node) bool {
	return t.mustFinish(n) && (t.isProtected(n) || t.findEarlierMigration(n) != nil)
}

// isCorrectionPending reports whether a correction has waited for a migration for longer than its Deadline.
func (t *Tree) isCorrectionPending() bool { return t.isCorrecting() && t.rollout.Migration.IsOverdue }
