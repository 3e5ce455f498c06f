package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file limits how long a rollout waits for a running migration (migrations.go). At its Deadline, a deploy fails. A
// rollback cannot fail, so it is reported as halted until the run is over. The migration keeps running in both cases.
// A correction (first_deploy.go) waits as a rollback does.

// migrationWait is the wait of a rollout for a migration. The zero value means that the rollout does not wait.
type migrationWait struct {
	Until     time.Duration `json:"until,omitempty"`
	IsOverdue bool          `json:"overdue,omitempty"`
}

// findBlockingMigration returns the migration that keeps n from its update, its stop or its start, or nil.
func (dp *deploys) findBlockingMigration(n *node) *node {
	switch {
	case n.nextSpec != nil, n.life.Spared:
		return dp.compose.findProtector(n)
	case n.shouldServe() && !n.life.mayHaveProcess():
		return dp.compose.findEarlierMigration(n)
	}
	return nil
}

// findAwaitedMigration returns a migration that keeps the rollout from completing, or nil.
func (dp *deploys) findAwaitedMigration() *node {
	if len(dp.compose.Migrations) == 0 || !dp.updates.rollout.isActive() {
		return nil
	}
	for _, n := range dp.nodes.allWorkers() {
		if m := dp.findBlockingMigration(n); m != nil {
			return m
		}
		if dp.compose.isCorrectionPending() && dp.startOrder.mustFinish(n) && dp.compose.isProtected(n) {
			return dp.compose.findProtector(n)
		}
		if n.hasHeldStart() && dp.updates.rollout.Phase == tree.RolloutReverting { // it returns to a first deploy that is still migrating
			if y := dp.newSearch().findUnmet(n).worker; y != nil && dp.compose.isProtected(y) {
				return dp.compose.findProtector(y)
			}
		}
	}
	return nil
}

func (up *updates) migrationDeadline() time.Duration {
	return cmp.Or(up.rollout.Policies[up.nodes.root.path].Deadline, tree.DefaultUpdateTime)
}

// trackMigrationWait begins and ends rollout.Migration.
func (ur *updater) trackMigrationWait() {
	r := ur.updates.rollout
	switch waits := r.isProgressing() && ur.findAwaitedMigration() != nil; {
	case waits:
		r.Migration.Until = cmp.Or(r.Migration.Until, ur.at.Time+ur.updates.migrationDeadline())
		ur.changes.markChanged(ur.nodes.root)
	case !waits && r != nil && r.Migration != migrationWait{}:
		r.Migration = migrationWait{}
		_ = ur.updates.onExtendDeadlines() // the wait does not count against the workers that can start only now
		ur.changes.markChanged(ur.nodes.root)
	}
}

// endOverdueMigrationWait handles a wait that has reached its Deadline, and reports whether there is such a wait.
func (ur *updater) endOverdueMigrationWait() bool {
	r, m := ur.updates.rollout, ur.findAwaitedMigration()
	if m == nil || !r.isProgressing() || r.Migration.IsOverdue || ur.at.Time < r.Migration.Until {
		return false
	}
	why := newMessage("migration.overdue", text(m.path), durationText(ur.updates.migrationDeadline()))
	switch cause := (tree.Cause{Kind: tree.CauseUpdate, Path: ur.nodes.root.path, Detail: string(why)}); {
	case !ur.updates.deploysRevision(), ur.compose.isCorrecting():
	case r.Policies[ur.nodes.root.path].AutoRevert:
		ur.revertRollout(nil, cause, why)
	default:
		ur.updates.haltRollout(cause, why)
	}
	ur.updates.rollout.Migration.IsOverdue = true // a rollback does not wait for another Deadline before it says so
	ur.changes.markChanged(ur.nodes.root)
	return true
}

// addMigrationWait adds the wait for a migration to the status of the rollout.
func (dp *deploys) addMigrationWait(s *tree.RolloutStatus) {
	m := dp.findAwaitedMigration()
	if m == nil || !dp.updates.rollout.isProgressing() {
		return
	}
	s.Migration = m.path
	isBusy := slices.ContainsFunc(s.Trying, func(path string) bool { return path != m.path && !dp.nodes.byPath[path].awaitsOrder() })
	switch {
	case dp.updates.rollout.Migration.IsOverdue && !isBusy:
		s.Phase = tree.RolloutHalted
		s.Why = cmp.Or(s.Why, renderText(newMessage("migration.overdue", text(m.path), durationText(dp.updates.migrationDeadline()))))
	case !slices.Contains(s.Trying, m.path):
		s.Trying = append(s.Trying, m.path)
	}
}

// isOvertakenByRollback reports whether a rollback goes on with the children that start after y, although y still waits for a
// migration. It does not if y is a migration that the rollback will run.
func (cp *composeProject) isOvertakenByRollback(y *node) bool {
	return cp.revisions.isRollback() && cp.isProtected(y) && (!cp.startOrder.mustFinish(y) || cp.hasPostponedSkip(y))
}
