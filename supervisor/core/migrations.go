package core

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file keeps deploys and rollbacks of a Compose project from interrupting a migration, which is a worker that a
// sibling names with UntilFinished. A running migration *protects* itself and the children that it starts after:
//
//   - A protected worker that an edit changes keeps its previous spec, and gets no turn.
//   - A protected worker that an edit must stop, usually because it removes the worker, is *spared*: it is stopping, but
//     its node gets no order to stop it. If a later edit brings it back, it keeps running.
//   - No other migration starts while a migration of an earlier revision has a process.
//
// Crashes, drains and the commands of operators end a run as usual. kept_migrations.go is about lost nodes, and
// migration_wait.go limits the wait.

// migrationRun is a life of a migration that may have a process. It keeps what later specs may no longer say.
type migrationRun struct {
	tree.Ref
	Revision int `json:"revision"`
	// Needs has the paths of the children that the migration starts after, directly or through others.
	Needs []string `json:"needs,omitempty"`
	// Skips is the program that a rollback has restored, and that must not run when this life is over.
	Skips *tree.Program `json:"skips,omitempty"`
}

// dependenciesOf returns the paths of the children that the worker n starts after, directly or through others.
func (ni *nodeIndex) dependenciesOf(n *node) (paths []string) {
	for queue := []*node{n}; len(queue) > 0; queue = queue[1:] {
		for _, on := range queue[0].spec.StartsAfter {
			if sibling := ni.siblingOf(n.childInSpec(), on.ID); !slices.Contains(paths, sibling.path) {
				paths = append(paths, sibling.path)
				queue = append(queue, sibling.workersInSubtree()...)
			}
		}
	}
	return paths
}

// indexOfMigration returns the index of n's run in cp.Migrations, or -1.
func (cp *composeProject) indexOfMigration(n *node) int {
	return slices.IndexFunc(cp.Migrations, func(m migrationRun) bool { return m.Path == n.path && m.Epoch == n.life.Epoch })
}

// recordMigrations adds the migrations that have got their order to start.
func (cp *composeProject) recordMigrations() {
	if !cp.IsProject {
		return
	}
	for _, child := range slices.SortedFunc(maps.Keys(cp.startOrder.finishers), compareStartOrder) {
		for _, n := range child.workersInSubtree() {
			if n.life.orderedAction() == tree.Run && cp.indexOfMigration(n) < 0 {
				run := migrationRun{Path: n.path, Epoch: n.life.Epoch, Revision: cp.revisions.revisionOf(n), Needs: cp.nodes.dependenciesOf(n)}
				cp.Migrations = append(slices.Clip(cp.Migrations), run)
			}
		}
	}
}

// recordSuccesses updates compose.Succeeded.
func (cp *composeProject) recordSuccesses() {
	before := cp.Succeeded
	cp.Succeeded = nil
	if !cp.hasDeployRules() || len(cp.startOrder.finishers) == 0 {
		return
	}
	succeeded := make(map[string]*tree.Program)
	for child := range cp.startOrder.finishers { // order-free: a map is filled
		for _, n := range child.workersInSubtree() {
			if n.life.hasFinished() {
				succeeded[n.path] = n.spec.Program
			} else if program := before[n.path]; program != nil {
				succeeded[n.path] = program
			}
		}
	}
	if len(succeeded) > 0 {
		cp.Succeeded = succeeded
	}
}

// hasMigrated reports whether n is a migration whose newest program has succeeded, even if it now runs again, as for a
// new secret.
func (cp *composeProject) hasMigrated(n *node) bool {
	program := cp.Succeeded[n.path]
	return program != nil && cp.sameProgramExceptSecrets(program, cmp.Or(n.nextSpec, n.spec).Program)
}

// workerOf returns the worker of a run, or nil if the run is over.
func (cp *composeProject) workerOf(m migrationRun) *node {
	if n := cp.nodes.nodeWithLife(m.Path); n != nil && n.life.Epoch == m.Epoch && n.life.mayHaveProcess() {
		return n
	}
	return nil
}

// isAtWork reports whether the life is meant to keep running, and is not known to be in its back-off.
func (l *life) isAtWork() bool {
	isInBackoff := l.Delayed && !l.Spawned && !l.Stranded
	return l.orderedAction() == tree.Run && (l.Spared || l.Phase != tree.PhaseStopping && !isInBackoff)
}

func (n *node) isAtOrBelow(path string) bool { return strings.HasPrefix(n.path+"/", path+"/") }

// findProtector returns a running migration that is n or needs n, or nil.
func (cp *composeProject) findProtector(n *node) *node {
	if cp.oldRulesLeaveUnprotected(n) {
		return nil
	}
	mayWork := n.life.isAtWork() || n.life.Kept != nil
	for _, m := range cp.Migrations {
		if y := cp.workerOf(m); y != nil && y.life.isAtWork() && mayWork && (y == n || slices.ContainsFunc(m.Needs, n.isAtOrBelow)) {
			return y
		}
	}
	return nil
}

func (cp *composeProject) isProtected(n *node) bool { return cp.findProtector(n) != nil }

// findEarlierMigration returns a migration of an earlier revision beside which n must not start, or nil.
func (cp *composeProject) findEarlierMigration(n *node) *node {
	for _, m := range cp.Migrations {
		if y := cp.workerOf(m); y != nil && y != n && m.Revision != cp.revisions.currentNumber() && cp.startOrder.mustFinish(n) {
			return y
		}
	}
	return nil
}

// holdsBackMigration reports whether n is a migration that must not start now. A migration that waits for its update is not
// tried again with its previous program.
func (dp *deploys) holdsBackMigration(n *node) bool {
	isOutdated := dp.compose.IsProject && n.nextSpec != nil && dp.updates.isInRollout(n) && dp.startOrder.mustFinish(n)
	return isOutdated || dp.compose.findEarlierMigration(n) != nil || dp.yieldsToDependency(n)
}

// yieldsToDependency reports whether the migration n must wait for the update of a child that it starts after. It waits
// for an update that has begun. Unless n has its own turn, it also waits for an update that is due, because its next
// run would protect that child again, and no restart could end the wait.
func (dp *deploys) yieldsToDependency(n *node) bool {
	if !dp.compose.hasDeployRules() || !dp.startOrder.mustFinish(n) {
		return false
	}
	y := dp.newSearch().search(conditionQuery{child: n.childInSpec(), onlyUpdates: true}).worker
	return y != nil && (y.watch != nil || n.watch == nil && dp.updates.rollout.isProgressing())
}

// spareProtected marks the protected workers as spared before an edit, and returns them. Afterwards, the caller leaves the
// mark only on those that are stopping. failed is as for applySpec.
func (cp *composeProject) spareProtected(failed *node) []*node {
	if len(cp.Migrations) == 0 {
		return nil
	}
	protected := slices.DeleteFunc(cp.nodes.allWorkers(), func(n *node) bool { return !cp.isProtected(n) })
	for _, n := range protected {
		cp.setSpared(n, true)
	}
	cp.updates.rollout.Migration.IsOverdue = slices.Contains(protected, failed) && cp.startOrder.mustFinish(failed) // it has missed its own Deadline
	return protected
}

func (cp *composeProject) setSpared(n *node, isSpared bool) {
	if n.life.Spared != isSpared {
		n.life.Spared = isSpared
		cp.changes.markChanged(n)
	}
}

// interruptSpared lets the order to stop go to n for a restart or a move, even if an edit has spared n.
func (cp *composeProject) interruptSpared(n *node) {
	if cp.oldRulesLackDeployRules() {
		return
	}
	cp.setSpared(n, false)
}

// stopSparingVolumeUsers ends the removed workers that share a volume with workers that must move. The
// last pass of the move waits for every user, so the others would be down for the rest of the migration.
func (cp *composeProject) stopSparingVolumeUsers(moving []*node) {
	for _, n := range cp.nodes.leavingNodes() {
		isOwn := func(name string) bool { return slices.Contains(n.volumeNames(), name) }
		sharesVolume := func(y *node) bool {
			return y.life.Node == n.life.Node && slices.ContainsFunc(y.volumeNames(), isOwn)
		}
		if n.life.Spared && slices.ContainsFunc(moving, sharesVolume) {
			cp.interruptSpared(n)
		}
	}
}

// reinstateSpared takes n back into the supervisor s, if an earlier edit has removed and spared it.
func (sv *supervision) reinstateSpared(n, s *node) {
	l := n.life
	if n.parent != nil || !l.Spared || l.Halted || s.down != "" {
		return
	}
	l.Phase, l.Next, l.Then, l.Spared = tree.PhaseRunning, 0, "", false
	sv.setLife(n, l)
	n.parent = s
	n.exclusive = l.Exclusive && (s.exclusive || n.spec.Exclusive)
}

// postponeSkip makes a rollback skip n only when its run is over. It returns false unless n is a running migration.
func (cp *composeProject) postponeSkip(n *node) bool {
	i := cp.indexOfMigration(n)
	if i < 0 || !cp.keepsRunningForMigration(n) {
		return false
	}
	cp.Migrations = slices.Clone(cp.Migrations)
	cp.Migrations[i].Skips = n.spec.Program
	return true
}

// keepsRunningForMigration reports whether the changed worker n must wait for a turn, even if it has had one or has failed.
func (cp *composeProject) keepsRunningForMigration(n *node) bool {
	return cp.isProtected(n) && n.life.isActive() && cp.updates.isInRollout(n)
}

// hasPostponedSkip reports whether n waits for an update to a program that a rollback skips.
func (cp *composeProject) hasPostponedSkip(n *node) bool {
	return n.nextSpec != nil && slices.ContainsFunc(cp.Migrations, func(m migrationRun) bool {
		return m.Path == n.path && m.Skips != nil && cp.sameProgramExceptSecrets(m.Skips, n.nextSpec.Program)
	})
}

// forgetEndedMigrations drops the runs that are over, and carries out their postponed skips.
func (ur *updater) forgetEndedMigrations() {
	var running []migrationRun
	for _, m := range ur.compose.Migrations {
		switch n := ur.nodes.byPath[m.Path]; {
		case ur.compose.workerOf(m) != nil:
			running = append(running, m)
		case n != nil && ur.compose.hasPostponedSkip(n):
			ur.skipEndedMigration(n)
		}
	}
	if len(running) < len(ur.compose.Migrations) && ur.compose.isCorrectionPending() {
		ur.updates.rollout.Migration.IsOverdue = false // the next migration has a Deadline of its own
	}
	ur.compose.Migrations = running
}

// skipEndedMigration completes the rollback of n. It cancels a restart that this Step may have decided.
func (ur *updater) skipEndedMigration(n *node) {
	n.takeNextSpec()
	ur.newEdit(tree.Cause{Kind: tree.CauseRevert}).skipWorker(n, n.life.isStoppedByOperator())
	ur.updates.rollout.Done++
	ur.updates.recountRollout()
}

// noteLateFinish corrects Version.Finished if n is a migration that finishes after its revision was replaced. A rollback to
// that revision then skips n.
func (cp *composeProject) noteLateFinish(n *node, ev *tree.ChildEvent) {
	if cp.indexOfMigration(n) >= 0 && !n.life.Halted && n.classifyEnd(ev).finished {
		cp.revisions.markFinished(n)
	}
}

// markFinished adds n to Version.Finished of each previous revision that has its program.
func (rv *revisions) markFinished(n *node) {
	rv.versions = slices.Clone(rv.versions)
	rv.changes.invalidateSpecs()
	for i, v := range rv.versions {
		if c, _ := childAt(v.Spec, n.pathInSpec()); c != nil && c.Program != nil && rv.sameProgramExceptSecrets(n.spec.Program, c.Program) {
			finished := make(map[string]bool)
			maps.Copy(finished, v.Finished)
			finished[n.pathInSpec()] = true
			rv.versions[i].Finished = finished
		}
	}
}
