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
func (t *Tree) findBlockingMigration(n *node) *node {
	switch {
	case n.nextSpec != nil, n.life.Spared:
		return t.findProtector(n)
	case n.shouldServe() && !n.life.mayHaveProcess():
		return t.findEarlierMigration(n)
	}
	return nil
}

// findAwaitedMigration returns a migration that keeps the rollout from completing, or nil.
func (t *Tree) findAwaitedMigration() *node {
	if len(t.compose.Migrations) == 0 || !t.rollout.isActive() {
		return nil
	}
	for _, n := range t.allWorkers() {
		if m := t.findBlockingMigration(n); m != nil {
			return m
		}
		if t.isCorrectionPending() && t.mustFinish(n) && t.isProtected(n) {
			return t.findProtector(n)
		}
		if n.hasHeldStart() && t.rollout.Phase == tree.RolloutReverting { // it returns to a first deploy that is still migrating
			if y := t.newSearch().findUnmet(n).worker; y != nil && t.isProtected(y) {
				return t.findProtector(y)
			}
		}
	}
	return nil
}

func (t *Tree) migrationDeadline() time.Duration {
	return cmp.Or(t.rollout.Policies[t.root.path].Deadline, tree.DefaultUpdateTime)
}

// trackMigrationWait begins and ends rollout.Migration.
func (t *Tree) trackMigrationWait() {
	r := t.rollout
	switch waits := r.isProgressing() && t.findAwaitedMigration() != nil; {
	case waits:
		r.Migration.Until = cmp.Or(r.Migration.Until, t.at.Time+t.migrationDeadline())
		t.markChanged(t.root)
	case !waits && r != nil && r.Migration != migrationWait{}:
		r.Migration = migrationWait{}
		_ = t.onExtendDeadlines() // the wait does not count against the workers that can start only now
		t.markChanged(t.root)
	}
}

// endOverdueMigrationWait handles a wait that has reached its Deadline, and reports whether there is such a wait.
func (t *Tree) endOverdueMigrationWait() bool {
	r, m := t.rollout, t.findAwaitedMigration()
	if m == nil || !r.isProgressing() || r.Migration.IsOverdue || t.at.Time < r.Migration.Until {
		return false
	}
	why := newMessage("migration.overdue", text(m.path), durationText(t.migrationDeadline()))
	switch cause := (tree.Cause{Kind: tree.CauseUpdate, Path: t.root.path, Detail: string(why)}); {
	case !t.deploysRevision(), t.isCorrecting():
	case r.Policies[t.root.path].AutoRevert:
		t.revertRollout(nil, cause, why)
	default:
		t.haltRollout(cause, why)
	}
	t.rollout.Migration.IsOverdue = true // a rollback does not wait for another Deadline before it says so
	t.markChanged(t.root)
	return true
}

// addMigrationWait adds the wait for a migration to the status of the rollout.
func (t *Tree) addMigrationWait(s *tree.RolloutStatus) {
	m := t.findAwaitedMigration()
	if m == nil || !t.rollout.isProgressing() {
		return
	}
	s.Migration = m.path
	isBusy := slices.ContainsFunc(s.Trying, func(path string) bool { return path != m.path && !t.byPath[path].awaitsOrder() })
	switch {
	case t.rollout.Migration.IsOverdue && !isBusy:
		s.Phase = tree.RolloutHalted
		s.Why = cmp.Or(s.Why, renderText(newMessage("migration.overdue", text(m.path), durationText(t.migrationDeadline()))))
	case !slices.Contains(s.Trying, m.path):
		s.Trying = append(s.Trying, m.path)
	}
}

// isOvertakenByRollback reports whether a rollback goes on with the children that start after y, although y still waits for a
// migration. It does not if y is a migration that the rollback will run.
func (t *Tree) isOvertakenByRollback(y *node) bool {
	return t.isRollback() && t.isProtected(y) && (!t.mustFinish(y) || t.hasPostponedSkip(y))
}
