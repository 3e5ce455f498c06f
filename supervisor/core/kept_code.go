package core

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file keeps an automatic rollback from giving old code the data that newer code may have converted. A worker that owns
// a volume (see ownersOf) *keeps* the last code that has run on that volume.
//
//   - An update records each start of other code on such a volume, and whether that code has worked there (code_records.go).
//   - A worker whose new code has not worked yet finishes its trial during the rollback. Only if it fails does it go back, to the
//     last code that worked for it.
//   - The worker keeps the whole program, because that is what is known to work. If only its settings have changed, it goes back.
//   - The update halts if the failed worker must keep its program, or if the previous spec has no place for a kept program.
//
// The rollback completes as usual. Afterwards the kept programs take the place of those in the spec, until the next Edit gives
// their workers a turn. The records last until an update completes. An operator's revert forgets only what its update has recorded.
// The leader asks for a confirmation before such an Edit or revert (downgrades.go).

func (up *updates) setCodeRecords(records codeRecords) {
	up.codeRecords = records
	up.changes.invalidateCodeRecords()
}

// recordStart is called when the worker n is ordered to start, and may convert its volumes from then on.
func (up *updates) recordStart(n *node) {
	if up.oldRulesLackKeptCode() {
		return
	}
	base := up.rollbackSpec()
	if base == nil || len(up.ownVolumes(n)) == 0 || n.job != nil && n.job.Attempt.Program != nil { // that run has an earlier program
		return
	}
	volumes, p := up.ownVolumes(n), shallowCopy(n.spec.Program)
	p.SecretVersion = 0
	if tried := up.codeRecords.tried(volumes...); tried != nil {
		if up.sameProgram(tried.Program, p) {
			return
		}
		up.setCodeRecords(up.codeRecords.withoutTried(volumes))
	}
	if up.hasUnprovenCode(n) {
		up.setCodeRecords(up.codeRecords.with(codeRecord{Revision: up.revisions.revisionOf(n), Program: p, Volumes: volumes}))
	}
	if n.job != nil { // it has no trial
		up.recordSuccess(n)
	}
}

// hasUnprovenCode reports whether, during an update, the worker n has other code than the last that has worked on its volumes.
func (up *updates) hasUnprovenCode(n *node) bool {
	if worked := up.codeRecords.worked(up.ownVolumes(n)...); worked != nil {
		return !sameCode(worked.Program, n.spec.Program)
	}
	owners := ownersOf(up.rollout.Base)
	return slices.ContainsFunc(up.ownVolumes(n), func(volume string) bool {
		before := owners.of(volume).program
		return before != nil && !sameCode(before, n.spec.Program)
	})
}

// findTriedCode returns the record of the code that the worker n has now, if that has run and has not worked yet. Otherwise it
// returns nil.
func (up *updates) findTriedCode(n *node) *codeRecord {
	if len(up.codeRecords) == 0 {
		return nil
	}
	if tried := up.codeRecords.tried(up.ownVolumes(n)...); tried != nil && sameCode(tried.Program, n.spec.Program) {
		return tried
	}
	return nil
}

// recordSuccess records that the code of the worker n has worked. From then on, no automatic rollback takes it away.
func (up *updates) recordSuccess(n *node) {
	tried := up.findTriedCode(n)
	if tried == nil {
		return
	}
	volumes, base := up.ownVolumes(n), up.baseRevision()
	records := up.codeRecords.without(func(r *codeRecord, volume string) bool {
		return (!r.HasWorked || r.Revision > base) && slices.Contains(volumes, volume) // an operator's revert needs the earlier records
	})
	up.setCodeRecords(records.with(codeRecord{tried.Revision, tried.Program, true, volumes}))
}

// recordIfWorking is like recordSuccess, if the worker n has finished or has served for MinReady.
func (up *updates) recordIfWorking(n *node) {
	if up.findTriedCode(n) == nil || n.watch != nil && n.watch.Failed != "" {
		return
	}
	if _, policy := up.nodes.plannedPolicy(n, tree.CauseUpdate); n.life.hasFinished() || up.startOrder.hasRunMinReady(n, policy) {
		up.recordSuccess(n)
	}
}

// recordServedCode is called before the worker n, which has served, fails the update. That is no reason to give it older code.
func (up *updates) recordServedCode(n *node) {
	up.recordStart(n) // an earlier release may have started it
	up.recordSuccess(n)
}

// reviewCodeRecords brings the records up to date before the spec changes. failed is the worker that has failed the update, or nil.
func (up *updates) reviewCodeRecords(failed *node) {
	up.nodes.root.walk(func(n *node) {
		if !n.hasVolumes() || n == failed {
			return
		}
		if n.life.isActive() {
			up.recordStart(n) // an earlier release may have started it
		}
		up.recordIfWorking(n)
	})
}

// baseRevision returns the revision that the tree has if the current update, if any, is rolled back.
func (up *updates) baseRevision() int {
	if up.rollbackSpec() != nil {
		return up.rollout.BaseRevision
	}
	return up.revisions.currentNumber()
}

// chooseKeptCode returns the records that a revert to base leaves. failed is the worker that has failed the update, or nil. If
// obstacle is not empty, it says why the update must halt instead.
func (ur *updater) chooseKeptCode(base *tree.Spec, failed *node, byOperator bool) (records codeRecords, obstacle text) {
	up, owners := &ur.updates, ownersOf(base)
	up.reviewCodeRecords(failed)
	if byOperator {
		return up.codeRecords.upTo(up.baseRevision()).neededBy(owners), ""
	}
	records = up.codeRecords
	for _, n := range ur.nodes.root.workersInSubtree() {
		if (n == failed || n.life.Phase == tree.PhaseFailed) && up.findTriedCode(n) != nil {
			records = records.withoutTried(up.ownVolumes(n))
		}
	}
	records = records.neededBy(owners)
	if failed != nil {
		if r := records.latest(up.ownVolumes(failed)...); r != nil && r.Revision > up.baseRevision() && up.runsProgramOf(failed, r) {
			return nil, newMessage("errors.volume", text(failed.path))
		}
	}
	for _, r := range records {
		if i := slices.IndexFunc(r.Volumes, func(volume string) bool { return !canReplace(r.Program, owners.of(volume).program, base) }); i >= 0 {
			return nil, newMessage("errors.volume.misfit", text(owners.of(r.Volumes[i]).path))
		}
	}
	return records, ""
}

// canReplace reports whether the program kept can run in place of a program of base. The rest of the cluster takes a child's ports
// and volumes from the spec.
func canReplace(kept, restored *tree.Program, base *tree.Spec) bool {
	sameVolume := func(a, b tree.Volume) bool { return a.Name == b.Name && a.Shared == b.Shared }
	isMissing := func(address string) bool {
		path, _, _ := strings.Cut(address, ":")
		c, _ := childAt(*base, path)
		return c == nil && tree.TreeName(path) == base.Name && !slices.Contains(restored.Used(), address)
	}
	return slices.EqualFunc(kept.Volumes, restored.Volumes, sameVolume) && (kept.Mirror > 0) == (restored.Mirror > 0) &&
		equalJSON(kept.Ports, restored.Ports) && !slices.ContainsFunc(kept.Used(), isMissing)
}

// watchUnprovenCode is called before a revert. It puts each worker on trial whose new code has not worked yet, so that the
// worker either finishes that trial, or goes back at once. If it waited for its turn, it could start the new code meanwhile.
func (ur *updater) watchUnprovenCode() {
	if ur.oldRulesLackKeptCode() {
		return
	}
	for _, n := range ur.nodes.root.workersInSubtree() {
		willRun := n.job == nil && (!n.life.isAtRest() || n.life.Away)
		if willRun && n.hasVolumes() && ur.updates.isInRollout(n) && ur.updates.hasUnprovenCode(n) {
			n.watch = cmp.Or(n.watch, &watch{})
			n.watch.New = true // other workers need not wait for it
		}
	}
}

// triesKeptCode reports whether the worker n finishes the trial of an update that has been rolled back.
func (up *updates) triesKeptCode(n *node) bool {
	return up.rollbackSpec() == nil && up.findTriedCode(n) != nil
}

// revertAlone gives the worker n the last code that worked for it, because it has failed the trial that it was allowed to finish.
func (ur *updater) revertAlone(n *node, failure tree.Cause) {
	ur.updates.setCodeRecords(ur.updates.codeRecords.withoutTried(ur.updates.ownVolumes(n)))
	c, _ := childAt(ur.pools.currentShape().Outline(ur.nodes.spec), n.pathInSpec())
	if c.Many() {
		c = &c.Children[0]
	}
	e := ur.newEdit(tree.Cause{Kind: tree.CauseRevert, Detail: string(newMessage("spoilt", text(n.path), text(failure.Detail)))})
	e.failed, e.isRollback = n, true
	n.watch = &watch{Since: ur.at.Time, New: n.watch.New}
	e.rebuildChild(n.parent, n.path, n.home, ur.pools.withKeptCode(c, n.path, n.instanceName()))
	e.skipFinished(ur.revisions.restoredRevision(ur.revisions.origin.Restores))
	e.startAddedAndChanged(false)
	ur.updates.recountRollout()
}

// settleCodeRecords is called before the rollout ends. After an update, all workers have the code of the spec. After a revert, the
// code that a worker has kept counts as working.
func (up *updates) settleCodeRecords() {
	var settled codeRecords
	if up.rollbackSpec() == nil {
		for _, r := range up.codeRecords.without(func(r *codeRecord, volume string) bool { return r != up.codeRecords.latest(volume) }) {
			settled = settled.with(codeRecord{r.Revision, r.Program, true, r.Volumes})
		}
	}
	if len(up.codeRecords) > 0 {
		up.setCodeRecords(settled.neededBy(ownersOf(&up.nodes.spec)))
	}
}

// withKeptCode returns the spec c of the child or the instance at path, with the program that this worker keeps, if any.
func (ps *pools) withKeptCode(c *tree.ChildSpec, path, instance string) *tree.ChildSpec {
	if len(ps.updates.codeRecords) == 0 || ps.updates.rollbackSpec() != nil {
		return c
	}
	r := ps.updates.codeRecords.latest(listOwnVolumes(&ps.nodes.spec, c.Program, path, instance)...)
	if r == nil || sameCode(r.Program, c.Program) {
		return c
	}
	c = shallowCopy(c)
	c.Program = ps.restoreProgram(r, c.Program)
	return c
}

// restoreProgram returns the program of r, ready to run in place of another program. Logs stay as long as that program says
// (protections.go).
func (ps *pools) restoreProgram(r *codeRecord, replaced *tree.Program) *tree.Program {
	p := shallowCopy(r.Program)
	p.SecretVersion, p.Log = p.Restarting(ps.secrets), p.Log.WithMaxAge(cmp.Or(replaced.Log, &tree.Log{}).MaxAge)
	return p
}

// keepRecordedCode lets the new instance n wait for its update with the code that has last run on its volumes. It returns false if
// there is no record of them.
func (e *edit) keepRecordedCode(n *node) bool {
	r := e.updates.codeRecords.latest(e.updates.ownVolumes(n)...)
	if r != nil && !e.runsProgramOf(n, r) {
		n.keepPreviousSpec(former{e.pools.restoreProgram(r, n.spec.Program), n.spec.Placement, n.exclusive, r.Revision})
	}
	return r != nil
}

func (env *stepEnv) runsProgramOf(n *node, r *codeRecord) bool {
	return env.sameProgramExceptSecrets(r.Program, n.spec.Program)
}

// recordedRevision returns the revision in which the program of the worker n has run on its volumes, or 0 if there is no record.
func (up *updates) recordedRevision(n *node) int {
	if len(up.codeRecords) == 0 {
		return 0
	}
	if r := up.codeRecords.latest(up.ownVolumes(n)...); r != nil && up.runsProgramOf(n, r) {
		return r.Revision
	}
	return 0
}

// keepsItsProgram reports whether the program of the worker n has worked on its volumes, so that it stays in an automatic rollback.
func (up *updates) keepsItsProgram(n *node) bool {
	return up.recordedRevision(n) != 0 && up.findTriedCode(n) == nil
}

// keptRevision returns the revision whose code the worker n has kept in a rollback, or 0. It is 0 once the next update has begun.
func (up *updates) keptRevision(n *node) int {
	if up.rollbackSpec() != nil || up.recordedRevision(n) == 0 {
		return 0
	}
	inSpec, _ := childAt(up.nodes.spec, n.pathInSpec())
	if inSpec == nil || inSpec.Program == nil || sameCode(inSpec.Program, n.spec.Program) { // an operator has asked for that code
		return 0
	}
	return up.recordedRevision(n)
}

// KeptWorkers lists the workers that have kept newer code than the spec has, in start order.
func (t *Tree) KeptWorkers() (paths []string) {
	if !t.HasKeptCode() {
		return nil
	}
	t.nodes.root.walk(func(n *node) {
		if t.updates.keptRevision(n) != 0 {
			paths = append(paths, n.path)
		}
	})
	return paths
}

// HasKeptCode reports whether a rollback has left newer code with a volume, and no update has begun since. The volume may have
// no worker at present.
func (t *Tree) HasKeptCode() bool { return t.updates.hasKeptCode() }

func (up *updates) hasKeptCode() bool { return len(up.codeRecords) > 0 && up.rollbackSpec() == nil }

// KeptSpecs describes the programs of earlier revisions that workers keep, or would keep in a rollback. It returns one spec for each
// such revision, which is the spec after the rollback with those programs in place. Do not change them.
func (t *Tree) KeptSpecs() (specs []tree.Spec) {
	records := t.updates.codeRecords.upTo(t.Version() - 1)
	for len(records) > 0 {
		spec, revision := *cmp.Or(t.RollbackSpec(), &t.nodes.spec), records[0].Revision
		owners, programs := ownersOf(&spec), make(map[*tree.Program]*tree.Program)
		records = records.without(func(r *codeRecord, volume string) bool {
			if replaced := owners.of(volume).program; replaced != nil && r.Revision == revision {
				programs[replaced] = r.Program
			}
			return r.Revision == revision
		})
		spec.Children = replacePrograms(spec.Children, programs)
		specs = append(specs, spec)
	}
	return specs
}

// replacePrograms returns a copy of children in which the values of programs have replaced their keys.
func replacePrograms(children []tree.ChildSpec, programs map[*tree.Program]*tree.Program) []tree.ChildSpec {
	children = slices.Clone(children)
	for i := range children {
		c := &children[i]
		c.Program, c.Children = cmp.Or(programs[c.Program], c.Program), replacePrograms(c.Children, programs)
	}
	return children
}
