package core

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// onEdit gives the tree a new spec. A child keeps its life, its restart window and its history if its
// program, its placement and its exclusiveness are unchanged. A changed child restarts without its
// siblings, a new child starts, and a removed child stops and leaves the tree.
func (t *Tree) onEdit(in tree.Edit) error {
	sh := t.shapeForEdit(&in)
	if err := t.validateEdit(in.Spec, sh); err != nil {
		return err
	}
	t.acceptRevision(&in.Spec)
	t.members = sh.Members
	base := t.spec
	r := &rollout{Phase: tree.RolloutUpdating, By: in.By, Base: &base, Policies: updatePolicies(sh.WithScaledWorkers(in.Spec).Expand())}
	r.BaseRevision = t.currentNumber()
	if old := t.rollout; old.isActive() && old.Base != nil {
		r.Base, r.BaseRevision, r.Stopped = old.Base, old.BaseRevision, old.Stopped
	}
	if old := t.rollout; old.isActive() && old.Phase != tree.RolloutReverting && t.continuesRollout(in.Spec) {
		r.Begun, r.Approved = old.Begun, old.Approved
		r.keepHalted(old, old.Paused != "")
		if equalJSON(&t.spec, &in.Spec) {
			r.Done, r.Proven = old.Done, old.Proven
		}
	}
	r.Approved = r.Approved || in.Restores > 0 // a rollback has no canaries
	var restored *Version
	if in.Restores > 0 {
		restored = t.restoredRevision(in.Restores)
	} else {
		r.Baseline = t.chooseBaseline(in.Baseline)
		t.compose.IsProject = in.Compose
	}
	t.recordMigrations() // the tree may have become a Compose project only now
	t.trackFirstDeploy(0)
	t.recordFailing(r, r.Base)
	t.saveVersionForEdit(&in)
	t.retryExtras()
	t.applySpec(in.Spec, restored, nil, updateCause(in.By), r)
	return nil
}

// CanEdit returns the error that Step would return for the Edit. It changes nothing.
func (t *Tree) CanEdit(in tree.Edit) error {
	return t.validateEdit(in.Spec, t.shapeForEdit(&in))
}

func (t *Tree) shapeForEdit(in *tree.Edit) tree.Shape {
	sh := t.shapeForSpec(&in.Spec)
	if in.Spec.EachNode() && in.Members != nil {
		sh.Members = sortedMembers(in.Members)
	}
	return sh
}

// applySpec carries out an Edit or a revert. In a revert, failed is the child whose failure caused it,
// or nil; that child restarts at once. r is the rollout that follows if children have to wait for their
// update. restored is the result of restoredRevision for a rollback, and otherwise nil.
func (t *Tree) applySpec(spec tree.Spec, restored *Version, failed *node, cause tree.Cause, r *rollout) {
	if t.oldRulesLackTurns() {
		r.forgetProgress()
	}
	sh := t.shapeForSpec(&spec)
	wasFailed := t.failed
	t.failed, t.rollout = false, r
	t.chooseOldForms(sh.WithScaledWorkers(spec))
	sh.Extra = t.extrasForSpec(&spec) // they depend on the old forms
	protected := t.spareProtected(failed)
	e := t.rebuildNodes(spec, sh, cause, failed)
	t.dropRemovedDependencies()
	if restored != nil {
		e.isRollback = true
		e.skipFinished(restored)
	}
	e.startAddedAndChanged(wasFailed)
	for _, n := range protected {
		t.setSpared(n, n.life.Phase == tree.PhaseStopping)
	}
	t.startRollout(cause, wasFailed)
	t.resetCheckedAnswers()
}

// rebuildNodes makes the nodes of the tree match a spec and a shape. It starts nothing: call
// startAddedAndChanged on the result for that.
func (t *Tree) rebuildNodes(spec tree.Spec, sh tree.Shape, cause tree.Cause, failed *node) *edit {
	e := t.newEdit(cause)
	e.failed = failed
	t.spec = spec
	t.setShape(sh)
	t.byPath, t.leaving = make(map[string]*node, len(e.old)), nil
	t.root.strategy, t.root.exclusive, t.root.autoShutdown = spec.Strategy, spec.Exclusive, spec.AutoShutdown
	t.root.setRestartPolicy(spec.RestartPolicy)
	t.byPath[t.root.path] = t.root
	t.root.children = e.rebuildChildren(t.root, sh.Outline(t.compose.withOldForms(spec)).Children)
	t.renumberNodes()
	e.removeDroppedChildren()
	e.removeOldForms()
	t.forgetPlansOfRemoved()
	t.recomputeCounters()
	t.markChanged(t.root)
	for _, n := range e.touched {
		t.markChanged(n)
	}
	return e
}

// validateEdit returns an error if the tree cannot take the spec s. It changes nothing.
func (t *Tree) validateEdit(s tree.Spec, sh tree.Shape) error {
	switch err := s.Validate(); {
	case t.deleting:
		return refusalError("deleting", text(t.spec.Name))
	case err != nil:
		return refusalError("spec", message.Of(err))
	case s.Name != t.spec.Name:
		return refusalError("other-name", text(t.spec.Name), text(s.Name))
	}
	if err := checkSizeOnNodes(&s, len(sh.Members)); err != nil {
		return refusalError("spec", message.Of(err))
	}
	if err := t.validateKeepsNames(&s, len(sh.Members)); err != nil {
		return err
	}
	return t.validateFormChanges(s.Name, sh.Expand(s).Children)
}

// edit is the state of an Edit while it is being carried out.
type edit struct {
	t                *Tree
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

func (t *Tree) newEdit(cause tree.Cause) *edit { return &edit{t: t, old: t.byPath, cause: cause} }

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
	e.t.eachChild(s, specs, func(path, home string, c *tree.ChildSpec) {
		n := e.old[path]
		samePlace := n != nil && n.parent == s && n.home == home
		if e.onlyInstancesChange() && samePlace && n.isWorker() && c.Program != nil && n.nextSpec == nil {
			n.spec = c
		} else {
			n = e.rebuildChild(s, path, home, c)
		}
		e.t.byPath[n.path] = n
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
		n = e.t.buildSubtree(path, s, c, nil)
		n.startedIn, n.home = e.t.epoch, home
		n.inheritDownPhase(s.down)
		e.added = append(e.added, n)
	} else {
		e.t.reinstateSpared(n, s)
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
		if n.hasGivenUp() && (e.cause.Kind == tree.CauseUpdate || e.cause.Kind == tree.CauseRevert) && !equalJSON(e.t.withoutRetryMax(n.spec), e.t.withoutRetryMax(c)) {
			e.fixedSupervisors = append(e.fixedSupervisors, n)
		}
		return
	}
	if n.job != nil || c.Job != nil {
		e.t.setSkipped(n, false)
		e.updateJob(n, c, home)
		return
	}
	waited := n.nextSpec != nil
	previous := former{Program: n.spec.Program, Placement: n.spec.Placement, Exclusive: n.exclusive, Revision: int(n.previousRevision)}
	if !waited {
		previous.Revision = e.t.revisionBefore
	}
	n.nextSpec = nil
	leaving := n.parent == nil // it had been removed from the spec, and is back
	moves := n.home != home    // a different node has the instance's name now
	fits := !moves && samePlacement(n.spec, c)
	over := n.life.phaseAfterStop()
	revive := c.RestartType == tree.Permanent && (over == tree.PhaseFinished || over == tree.PhaseFailed) &&
		!sameRestartRules(e.t.withoutRetryMax(n.spec), e.t.withoutRetryMax(c)) // without such a change, the rule or exit request that ended it still applies
	now := leaving || revive || moves || n == e.failed || slices.Contains(e.instancesToggled, n.parent)
	n.home = home
	if now || !fits || n.exclusive != exclusive || !e.t.sameProgram(n.spec.Program, c.Program) || e.t.hasOldForm(n) {
		e.changed = append(e.changed, change{n: n, stay: fits, immediate: now, waited: waited, returns: leaving, previous: previous})
	}
}

// sameRestartRules reports whether two specs agree on when a worker that has exited is restarted.
func sameRestartRules(a, b *tree.ChildSpec) bool {
	return a.RestartType == b.RestartType && equalJSON(a.Exits, b.Exits) && equalJSON(a.OnExhausted, b.OnExhausted)
}

// sameProgram reports whether a process that was started with the program before can keep running under
// the program after. The stop signal, the grace period and the maximum age of logs may differ, since the
// node takes them from the latest order. It does not use Container.Info.
func (t *Tree) sameProgram(before, after *tree.Program) bool {
	if t.oldRulesRestartForLogAge() {
		return t.sameProgramByOldRules(before, after)
	}
	rest := *after
	rest.StopSignal, rest.Grace = before.StopSignal, before.Grace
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
		if e.t.byPath[path] == nil {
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
	t, wasLeaving := e.t, n.parent == nil
	if e.cause.Kind == tree.CauseUpdate && (n.life.isStoppedByOperator() && n.isWorker() || n.down == tree.PhaseStopped) {
		t.rollout.Stopped = append(t.rollout.Stopped, n.path)
	}
	n.detachFromTree()
	if !n.isWorker() {
		return
	}
	t.keepUntilStopped(n)
	if !wasLeaving {
		t.recordDecision(n, tree.VerdictRemove, e.cause, newMessage("leaves"))
		t.stopLife(n, phaseRemoved, startOptions{})
	}
}

// keepUntilStopped lists the removed worker n under its path. forgetRemovedWorker undoes that.
func (t *Tree) keepUntilStopped(n *node) {
	t.byPath[n.path] = n
	setMember(&t.leaving, n, true)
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
	t := e.t
	e.reviewSkipped(wasFailed)
	if wasFailed {
		t.restartSupervisor(t.root, startOptions{stay: true, reason: string(e.cause.Kind)}, e.cause)
	}
	e.startFixedSupervisors()
	e.reviseUnstartedRuns()
	for _, c := range e.changed {
		e.restartChanged(c, wasFailed || t.isRenewedInThisStep(c.n))
	}
	for _, n := range e.added {
		e.startAdded(n, wasFailed || t.isRenewedInThisStep(n))
	}
	e.holdStarts()
}

// restartChanged restarts a changed worker, unless the worker must wait or stay stopped.
func (e *edit) restartChanged(c change, wasFailed bool) {
	t := e.t
	switch down := c.n.parent.down; {
	case c.waited && !c.immediate && e.onlyInstancesChange():
		c.n.keepPreviousSpec(c.previous)
		return
	case down != "":
		if c.n.life.Then == phaseRemoved { // it is in the spec again, but its supervisor does not run
			t.stopLife(c.n, down, startOptions{})
		}
		return
	case c.n.life.isStoppedByOperator(), wasFailed && c.stay, c.n.staysFinished() && !c.immediate:
		return
	case e.staysStopped(c.n):
		t.stopLife(c.n, tree.PhaseStopped, startOptions{})
		return
	case c.n.job != nil:
		if !t.isRenewedInThisStep(c.n) {
			t.scheduleJob(c.n, e.cause)
		}
		return
	case !c.immediate && !wasFailed && e.waitsForRollout(c.n), t.keepsRunningForMigration(c.n):
		c.n.watch = nil
		c.n.keepPreviousSpec(c.previous)
		return
	case c.n.effectivePause() != nil:
		if l := c.n.life; !c.stay && l.Stay { // it is stopping, and was going to restart on the same node
			l.Stay = false
			t.setLife(c.n, l)
		}
		t.keepSpecUntilResume(c.n, c.previous, e.cause)
		return
	case c.returns && !wasFailed:
		e.keepProvenRevision(c.n)
	}
	t.startNextLife(c.n, startOptions{stay: c.stay, reason: string(e.cause.Kind)})
	if !wasFailed {
		t.recordDecision(c.n, tree.VerdictRestart, e.cause, e.describeRestart(c.n))
	}
}

// startAdded starts a new child, unless it must stay stopped.
func (e *edit) startAdded(n *node, wasFailed bool) {
	t := e.t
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
			t.startWorker(n, e.cause)
		}
		if e.cause.Kind == tree.CauseUpdate && !wasFailed && n.job == nil && n.nextSpec == nil && t.rollout.policyOwner(n) != nil {
			n.watch = &watch{Since: t.at.Time, New: true}
		}
	}
}

// staysStopped reports whether an operator had stopped n before it got a new form, or before it was
// removed by the edit that is now being reverted.
func (e *edit) staysStopped(n *node) bool {
	return slices.Contains(e.keepStopped, n) || e.cause.Kind == tree.CauseRevert && slices.Contains(e.t.rollout.Stopped, n.path)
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
	if e.t.rollout.onlySecretsChanged() {
		return newMessage("changed.secrets")
	}
	return newMessage("changed")
}
