package core

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// onEdit gives the tree a new spec. A child keeps its life, its restart window and its history if its
// program, its placement and its exclusiveness are unchanged. A changed child restarts without its
// siblings, a new child starts, and a removed child stops and leaves the tree.
func (ur *updater) onEdit(in tree.Edit) error {
	sh := ur.pools.shapeForEdit(&in)
	if err := ur.validateEdit(in.Spec, sh); err != nil {
		return err
	}
	ur.acceptRevision(&in.Spec)
	ur.updates.reviewCodeRecords(nil)
	ur.pools.members = sh.Members
	base := ur.nodes.spec
	r := &rollout{Phase: tree.RolloutUpdating, By: in.By, Base: &base, Policies: updatePolicies(sh.WithScaledWorkers(in.Spec).Expand())}
	r.BaseRevision = ur.revisions.currentNumber()
	if old := ur.updates.rollout; old.isActive() && old.Base != nil {
		r.Base, r.BaseRevision, r.Stopped = old.Base, old.BaseRevision, old.Stopped
	}
	if old := ur.updates.rollout; old.isActive() && old.Phase != tree.RolloutReverting && ur.continuesRollout(in.Spec) {
		r.Begun, r.Approved = old.Begun, old.Approved
		r.keepHalted(old, old.Paused != "")
		if equalJSON(&ur.nodes.spec, &in.Spec) {
			r.Done, r.Proven = old.Done, old.Proven
		}
	}
	r.Approved = r.Approved || in.Restores > 0 // a rollback has no canaries
	var restored *Version
	if in.Restores > 0 {
		restored = ur.revisions.restoredRevision(in.Restores)
	} else {
		r.Baseline = ur.updates.chooseBaseline(in.Baseline)
		ur.compose.IsProject = in.Compose
	}
	ur.compose.recordMigrations() // the tree may have become a Compose project only now
	ur.compose.trackFirstDeploy(0)
	ur.recordFailing(r, r.Base)
	ur.saveVersionForEdit(&in)
	ur.extras.retryExtras()
	ur.applySpec(in.Spec, restored, nil, updateCause(in.By), r)
	return nil
}

// CanEdit returns the error that Step would return for the Edit. It changes nothing.
func (t *Tree) CanEdit(in tree.Edit) error {
	return t.validateEdit(in.Spec, t.pools.shapeForEdit(&in))
}

func (ps *pools) shapeForEdit(in *tree.Edit) tree.Shape {
	sh := ps.shapeForSpec(&in.Spec)
	if in.Spec.EachNode() && in.Members != nil {
		sh.Members = sortedMembers(in.Members)
	}
	return sh
}

// applySpec carries out an Edit or a revert. In a revert, failed is the child whose failure caused it,
// or nil; that child restarts at once. r is the rollout that follows if children have to wait for their
// update. restored is the result of restoredRevision for a rollback, and otherwise nil.
func (ur *updater) applySpec(spec tree.Spec, restored *Version, failed *node, cause tree.Cause, r *rollout) {
	if ur.oldRulesLackTurns() {
		r.forgetProgress()
	}
	sh := ur.pools.shapeForSpec(&spec)
	wasFailed := ur.nodes.failed
	r.Networks = ur.updates.rollout.networksToKeep(&ur.nodes.spec, &spec)
	ur.nodes.failed, ur.updates.rollout = false, r
	ur.chooseOldForms(sh.WithScaledWorkers(spec))
	sh.Extra = ur.pools.extrasForSpec(&spec) // they depend on the old forms
	protected := ur.compose.spareProtected(failed)
	e := ur.rebuildNodes(spec, sh, cause, failed)
	ur.otherTrees.dropRemovedDependencies()
	if restored != nil {
		e.isRollback = true
		e.skipFinished(restored)
	}
	e.startAddedAndChanged(wasFailed)
	for _, n := range protected {
		ur.compose.setSpared(n, n.life.Phase == tree.PhaseStopping)
	}
	ur.startRollout(cause, wasFailed)
	ur.updates.resetCheckedAnswers()
}

// edit is the state of an Edit while it is being carried out.
type edit struct {
	*updater
	old              map[string]*node
	cause            tree.Cause
	failed           *node
	isRollback       bool
	keepsSpec        bool // it only replaces an old form (old_forms.go)
	touched          []*node
	added            []*node
	changed          []change
	fixedSupervisors []*node // supervisors that had given up and have a new spec (exhausted.go)
	newForms         []*node // children that have a new form (forms.go)
	keepStopped      []*node // children with a new form that an operator had stopped
	changedJobs      []*node // jobs with a new program or placement
	instancesToggled []*node // supervisors whose children become instances, or stop being instances
	// triesUpdate gives added instances the newest spec. Otherwise they get provenSpec, the outline of the spec
	// before the rollout, which is computed when it is first needed.
	triesUpdate bool
	provenSpec  *tree.Spec
}

// change is a worker that must restart because of an edit.
type change struct {
	n         *node
	stay      bool   // it stays on its node
	immediate bool   // it is updated at once, whatever the update policy says
	waited    bool   // it was already waiting for an update
	returns   bool   // it had been removed from the spec, and is still stopping
	previous  former // what it keeps until its update, unless it is updated at once
}

// rebuildChildren returns the new children of the supervisor s. It reuses existing nodes.
func (e *edit) rebuildChildren(s *node, specs []tree.ChildSpec) []*node {
	nodes := make([]*node, 0, len(specs))
	e.pools.eachChild(s, specs, func(path, home string, c *tree.ChildSpec) {
		n := e.old[path]
		samePlace := n != nil && n.parent == s && n.home == home
		if e.onlyInstancesChange() && samePlace && n.isWorker() && c.Program != nil && n.nextSpec == nil {
			n.spec = c
		} else {
			n = e.rebuildChild(s, path, home, c)
		}
		e.nodes.byPath[n.path] = n
		nodes = append(nodes, n)
	})
	return nodes
}

// onlyInstancesChange reports whether the edit only adds and removes instances, and leaves the spec
// unchanged.
func (e *edit) onlyInstancesChange() bool {
	kind := e.cause.Kind
	return e.keepsSpec || kind == tree.CauseOperator || kind == tree.CauseNodes || kind == tree.CauseExtra
}

// rebuildChild builds or updates one child of the supervisor s.
func (e *edit) rebuildChild(s *node, path, home string, c *tree.ChildSpec) *node {
	old := e.old[path]
	n := old
	if n != nil && n.isWorker() != (c.Program != nil) {
		n = e.nodeForNewForm(old)
	}
	exclusive := s.exclusive || c.Exclusive
	if n == nil {
		n = e.buildSubtree(path, s, c, nil)
		n.startedIn, n.home = e.epoch, home
		n.inheritDownPhase(s.down)
		e.added = append(e.added, n)
	} else {
		e.reinstateSpared(n, s)
		e.noteChanges(n, c, exclusive, home)
	}
	n.parent, n.spec, n.exclusive = s, c, exclusive
	e.touched = append(e.touched, n)
	if old != nil && old != n {
		e.inheritFromOldForm(n, old)
	}
	if c.Supervisor != nil {
		n.strategy, n.autoShutdown = c.Supervisor.Strategy, c.Supervisor.AutoShutdown
		n.setRestartPolicy(c.Supervisor.RestartPolicy)
		n.children = e.rebuildChildren(n, c.Children)
	}
	return n
}

// setRestartPolicy gives a supervisor a new policy. If its children begin to share a restart limit,
// their windows are merged. If they stop sharing it, the shared window is dropped, since it does not
// record which child restarted.
func (n *node) setRestartPolicy(p tree.RestartPolicy) {
	switch {
	case p.Shared() && !n.policy.Shared():
		for _, c := range n.children {
			n.mutableRestartState().shared = append(n.readRestartState().shared, c.readRestartState().window...)
			c.mutableRestartState().window = nil
		}
		slices.Sort(n.readRestartState().shared)
	case !p.Shared():
		n.mutableRestartState().shared = nil
	}
	n.policy = p
}

// inheritDownPhase gives a new child the phase of its supervisor, if that supervisor does not run. The
// child then starts together with the supervisor.
func (n *node) inheritDownPhase(down tree.Phase) {
	switch {
	case down == "":
	case n.isWorker():
		n.life.Phase = down
	default:
		n.down = down
	}
}

// noteChanges compares the existing child n with its new spec c, and notes in e what has to happen to n.
func (e *edit) noteChanges(n *node, c *tree.ChildSpec, exclusive bool, home string) {
	if !n.isWorker() {
		if n.spec.Many() != c.Many() {
			e.instancesToggled = append(e.instancesToggled, n)
		}
		if n.hasGivenUp() && (e.cause.Kind == tree.CauseUpdate || e.cause.Kind == tree.CauseRevert) && !equalJSON(e.withoutRetryMax(n.spec), e.withoutRetryMax(c)) {
			e.fixedSupervisors = append(e.fixedSupervisors, n)
		}
		return
	}
	if n.job != nil || c.Job != nil {
		e.setSkipped(n, false)
		e.updateJob(n, c, home)
		return
	}
	waited := n.nextSpec != nil
	previous := former{Program: n.spec.Program, Placement: n.spec.Placement, Exclusive: n.exclusive, Revision: int(n.previousRevision)}
	if !waited {
		previous.Revision = cmp.Or(e.updates.recordedRevision(n), e.revisionBefore)
	}
	n.nextSpec = nil
	leaving := n.parent == nil // it had been removed from the spec, and is back
	moves := n.home != home    // a different node has the instance's name now
	fits := !moves && e.keepsNodeInUpdate(n, c)
	over := n.life.phaseAfterStop()
	revive := c.RestartType == tree.Permanent && (over == tree.PhaseFinished || over == tree.PhaseFailed) &&
		!sameRestartRules(e.withoutRetryMax(n.spec), e.withoutRetryMax(c)) // without such a change, the rule or exit request that ended it still applies
	now := leaving || revive || moves || n == e.failed || slices.Contains(e.instancesToggled, n.parent)
	n.home = home
	if now || !fits || n.exclusive != exclusive || !e.sameProgram(n.spec.Program, c.Program) || e.compose.hasOldForm(n) {
		e.changed = append(e.changed, change{n: n, stay: fits, immediate: now, waited: waited, returns: leaving, previous: previous})
	}
}

// sameRestartRules reports whether two specs agree on when a worker that has exited is restarted.
func sameRestartRules(a, b *tree.ChildSpec) bool {
	return a.RestartType == b.RestartType && equalJSON(a.Exits, b.Exits) && equalJSON(a.OnExhausted, b.OnExhausted)
}

// sameProgram reports whether a process that was started with the program before can keep running under
// the program after. The stop signal, the grace period, idle and the maximum age of logs may differ, since the
// node takes them from the latest order. It does not use Container.Info.
func (env *stepEnv) sameProgram(before, after *tree.Program) bool {
	if env.oldRulesRestartForLogAge() {
		return env.sameProgramByOldRules(before, after)
	}
	rest := *after
	rest.StopSignal, rest.Grace, rest.Idle = before.StopSignal, before.Grace, before.Idle
	if before.Mirror > 0 && after.Mirror > 0 { // a mirror grows while it is in use
		rest.Mirror = before.Mirror
	}
	if equalJSON(before.Log.WithMaxAge(0), after.Log.WithMaxAge(0)) {
		rest.Log = before.Log
	}
	if before.Container != nil && after.Container != nil && before.Container.Info != after.Container.Info {
		rest.Container = new(*after.Container)
		rest.Container.Info = before.Container.Info
	}
	return equalJSON(before, &rest)
}

// funcName returns p.Func. It returns "" if p is nil or runs a process.
func funcName(p *tree.Program) string {
	if p == nil {
		return ""
	}
	return p.Func
}

// samePlacement reports whether two specs of a worker ask for the same kind of node.
func samePlacement(a, b *tree.ChildSpec) bool {
	return equalJSON(a.Placement, b.Placement) && funcName(a.Program) == funcName(b.Program)
}

// equalJSON compares the JSON encodings of two values. So omitted nil and empty values are equal, and a
// restored tree sees the same children as changed as the original tree does.
func equalJSON(a, b any) bool {
	if reflect.DeepEqual(a, b) {
		return true
	}
	x, errX := json.Marshal(a)
	y, errY := json.Marshal(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}

// removeDroppedChildren detaches the children that are not in the new spec. They leave their group at
// once, so no sibling waits for them. Their processes are still stopped gracefully.
func (e *edit) removeDroppedChildren() {
	var gone []*node
	for path, n := range e.old { // order-free: sorted below
		if e.nodes.byPath[path] == nil {
			gone = append(gone, n)
		}
	}
	slices.SortFunc(gone, func(a, b *node) int { return compareStartOrder(b, a) })
	for _, n := range gone {
		e.removeChild(n)
	}
}

// removeChild takes n out of the tree, and stops it if it is a worker.
func (e *edit) removeChild(n *node) {
	wasLeaving := n.parent == nil
	if e.cause.Kind == tree.CauseUpdate && (n.life.isStoppedByOperator() && n.isWorker() || n.down == tree.PhaseStopped) {
		e.updates.rollout.Stopped = append(e.updates.rollout.Stopped, n.path)
	}
	n.detachFromTree()
	if !n.isWorker() {
		return
	}
	e.nodes.keepUntilStopped(n)
	if !wasLeaving {
		e.journal.recordDecision(n, tree.VerdictRemove, e.cause, newMessage("leaves"))
		e.stopLife(n, phaseRemoved, startOptions{})
	}
}

// detachFromTree takes n out of the tree. Its new position is after all children of the tree.
func (n *node) detachFromTree() {
	if n.spec.ID == "" { // the State stores the spec of a leaving instance, which needs an ID there
		n.spec = shallowCopy(n.spec)
		n.spec.ID = n.path[strings.LastIndexByte(n.path, '/')+1:]
	}
	n.parent, n.children, n.ord, n.exclusive, n.nextSpec, n.watch, n.pause = nil, nil, leavingOrd, false, nil, nil, nil
}

// startAddedAndChanged starts the new children and restarts the changed children. If the tree had
// failed, it starts all children.
func (e *edit) startAddedAndChanged(wasFailed bool) {
	e.reviewSkipped(wasFailed)
	if wasFailed {
		e.restartSupervisor(e.nodes.root, startOptions{stay: true, reason: string(e.cause.Kind)}, e.cause)
	}
	e.startFixedSupervisors()
	e.reviseUnstartedRuns()
	for _, c := range e.changed {
		e.restartChanged(c, wasFailed || e.isRenewedInThisStep(c.n))
	}
	for _, n := range e.added {
		e.startAdded(n, wasFailed || e.isRenewedInThisStep(n))
	}
	e.holdStarts()
}

// restartChanged restarts a changed worker, unless the worker must wait or stay stopped.
func (e *edit) restartChanged(c change, wasFailed bool) {
	switch down := c.n.parent.down; {
	case c.waited && !c.immediate && e.onlyInstancesChange():
		c.n.keepPreviousSpec(c.previous)
		return
	case down != "":
		if c.n.life.Then == phaseRemoved { // it is in the spec again, but its supervisor does not run
			e.stopLife(c.n, down, startOptions{})
		}
		return
	case c.n.life.isStoppedByOperator(), wasFailed && c.stay, c.n.staysFinished() && !c.immediate:
		return
	case e.staysStopped(c.n):
		e.stopLife(c.n, tree.PhaseStopped, startOptions{})
		return
	case c.n.job != nil:
		if !e.isRenewedInThisStep(c.n) {
			e.scheduleJob(c.n, e.cause)
		}
		return
	case !c.immediate && !wasFailed && e.waitsForRollout(c.n), e.compose.keepsRunningForMigration(c.n):
		c.n.watch = nil
		c.n.keepPreviousSpec(c.previous)
		return
	case c.n.effectivePause() != nil:
		if l := c.n.life; !c.stay && l.Stay { // it is stopping, and was going to restart on the same node
			l.Stay = false
			e.setLife(c.n, l)
		}
		e.keepSpecUntilResume(c.n, c.previous, e.cause)
		return
	case c.returns && !wasFailed:
		e.keepProvenRevision(c.n)
	}
	e.startNextLife(c.n, startOptions{stay: c.stay, reason: string(e.cause.Kind)})
	if !wasFailed {
		e.journal.recordDecision(c.n, tree.VerdictRestart, e.cause, e.describeRestart(c.n))
	}
}

// startAdded starts a new child, unless it must stay stopped.
func (e *edit) startAdded(n *node, wasFailed bool) {
	switch {
	case !n.isWorker() && e.staysStopped(n):
		n.down = tree.PhaseStopped
	case n.parent.down != "" || e.staysStopped(n):
	case !n.isWorker():
		e.restartInNewForm(n)
	default:
		if !wasFailed {
			e.keepProvenRevision(n)
		}
		if !e.restartInNewForm(n) {
			e.startWorker(n, e.cause)
		}
		if e.cause.Kind == tree.CauseUpdate && !wasFailed && n.job == nil && n.nextSpec == nil && e.updates.rollout.policyOwner(n) != nil {
			n.watch = &watch{Since: e.at.Time, New: true}
		}
	}
}

// staysStopped reports whether an operator had stopped n before it got a new form, or before it was
// removed by the edit that is now being reverted.
func (e *edit) staysStopped(n *node) bool {
	return slices.Contains(e.keepStopped, n) || e.cause.Kind == tree.CauseRevert && slices.Contains(e.updates.rollout.Stopped, n.path)
}

// describeRestart explains why n restarts at once.
func (e *edit) describeRestart(n *node) text {
	switch {
	case n == e.failed:
		return newMessage("back.uncharged")
	case e.cause.Kind == tree.CauseRevert:
		return newMessage("back")
	}
	if e.cause.Kind == tree.CauseExtra {
		return newMessage("restarts")
	}
	if e.cause.Kind != tree.CauseUpdate {
		return newMessage("wanted")
	}
	if e.updates.rollout.onlySecretsChanged() {
		return newMessage("changed.secrets")
	}
	return newMessage("changed")
}
