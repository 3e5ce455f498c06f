package supervisor

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// onEdit gives the tree a new spec. A child keeps its life, its window and its history if its
// program and placement are the same and it is as exclusive as before. A child that changed
// restarts alone; a new one starts; one that was removed stops and leaves.
func (t *Tree) onEdit(in tree.Edit) error {
	sh := t.shapingOn(&in)
	if err := t.editable(in.Spec, sh, t.level); err != nil {
		return err
	}
	t.members = sh.Members
	base := t.spec
	r := &rollout{Phase: tree.RolloutUpdating, By: in.By, Base: &base, Policies: updatePolicies(in.Spec.Expand())}
	if t.rollout.active() && t.rollout.Base != nil {
		r.Base, r.Stopped = t.rollout.Base, t.rollout.Stopped
	}
	t.keepSpec(&in.Spec, in.By)
	t.edit(in.Spec, nil, tree.Cause{Kind: tree.CauseUpdate, Detail: string(outside(in.By))}, r)
	return nil
}

// CanEdit returns the error that an Edit would get at a level, and changes nothing.
func (t *Tree) CanEdit(in tree.Edit, level int) error {
	return t.editable(in.Spec, t.shapingOn(&in), level)
}

func (t *Tree) shapingOn(in *tree.Edit) tree.Shape {
	sh := t.shaping(&in.Spec)
	if in.Spec.EachNode() && in.Members != nil {
		sh.Members = sorted(in.Members)
	}
	return sh
}

// edit carries out an Edit or a revert. In a revert, failed is the child whose failure caused it
// and which restarts at once; it may be nil. r is the rollout that follows if children have to
// wait for their update.
func (t *Tree) edit(spec tree.Spec, failed *node, cause tree.Cause, r *rollout) {
	sh := t.shaping(&spec)
	wasFailed := t.failed
	t.failed, t.rollout = false, r
	e := t.reshape(spec, sh, cause, failed)
	t.forgetDeps()
	e.begin(wasFailed)
	e.rollOut(wasFailed)
}

// reshape gives the tree the shape of a spec and of what determines its instances. It starts
// nothing yet: begin starts what is new or changed.
func (t *Tree) reshape(spec tree.Spec, sh tree.Shape, cause tree.Cause, failed *node) *edit {
	old := t.byPath
	e := &edit{t: t, old: old, cause: cause, failed: failed}
	t.spec, t.scaled, t.members = spec, sh.Scaled, sh.Members
	t.byPath = make(map[string]*node, len(old))
	t.root.strategy, t.root.exclusive, t.root.auto = spec.Strategy, spec.Exclusive, spec.AutoShutdown
	t.root.follow(spec.RestartPolicy)
	t.byPath[t.root.path] = t.root
	t.root.children = e.children(t.root, sh.Outline(spec).Children)
	t.number()
	e.dismiss()
	e.dismissFormer()
	t.recount()
	t.touch(t.root)
	for _, n := range e.touched {
		t.touch(n)
	}
	return e
}

// editable refuses an Edit that is not possible, before anything changes.
func (t *Tree) editable(s tree.Spec, sh tree.Shape, level int) error {
	switch err := s.Validate(); {
	case t.deleting:
		return refuse("deleting", text(t.spec.Name))
	case err != nil:
		return refuse("spec", message.Of(err))
	case s.Name != t.spec.Name:
		return refuse("other-name", text(t.spec.Name), text(s.Name))
	}
	if err := fitsOn(&s, len(sh.Members)); err != nil {
		return refuse("spec", message.Of(err))
	}
	return t.sameKinds(s.Name, sh.Expand(s).Children, level)
}

// sameKinds refuses that a child changes its form (forms.go): at level 0 always, from level 1 on only
// if something of it runs during a pause, since that must go on.
func (t *Tree) sameKinds(parent string, children []tree.ChildSpec, level int) error {
	for i := range children {
		c := &children[i]
		path := parent + "/" + c.ID
		switch n := t.byPath[path]; {
		case n == nil || n.worker() == (c.Program != nil) && n.spec.Many() == c.Many() && (n.job != nil) == (c.Job != nil):
		case level > 0:
			if err := n.refuseForm(); err != nil {
				return err
			}
		case !n.worker() && c.Program == nil:
			return refuse("kind.supervisor", text(path))
		case c.Many() || n.spec.Many():
			return refuse("kind.instances", text(path))
		default:
			return refuse("kind.worker", text(path))
		}
		if err := t.sameKinds(path, c.Children, level); err != nil {
			return err
		}
	}
	return nil
}

// edit is the Edit that is being carried out.
type edit struct {
	t       *Tree
	old     map[string]*node
	cause   tree.Cause
	failed  *node
	touched []*node
	added   []*node
	changed []change
	mended  []*node // supervisors that had given up (exhausted.go)
	turned  []*node // children that have another form (forms.go)
	rests   []*node // children with a new form that an operator had stopped
	jobs    []*node // jobs with another program or placement
	reforms []*node // supervisors whose children become instances, or are none any more
}

// change is a worker that must restart. stay keeps it on its node. now: it is updated at once,
// whatever the policy says; otherwise it keeps was until its update. waited: it was already
// waiting for an update.
type change struct {
	n      *node
	stay   bool
	now    bool
	waited bool
	was    former
}

// children rebuilds the children of s, and takes over the nodes that were there before.
func (e *edit) children(s *node, specs []tree.ChildSpec) []*node {
	nodes := make([]*node, 0, len(specs))
	e.t.eachChild(s, specs, func(path, home string, c *tree.ChildSpec) {
		n := e.old[path]
		if e.sameSpec() && n != nil && n.parent == s && n.worker() && n.next == nil && n.home == home {
			n.spec = c
		} else {
			n = e.child(s, path, home, c)
		}
		e.t.byPath[n.path] = n
		nodes = append(nodes, n)
	})
	return nodes
}

// sameSpec reports whether only instances come and go: by Scale or Nodes.
func (e *edit) sameSpec() bool {
	return e.cause.Kind == tree.CauseOperator || e.cause.Kind == tree.CauseNodes
}

// child builds or updates one child of s.
func (e *edit) child(s *node, path, home string, c *tree.ChildSpec) *node {
	old := e.old[path]
	n := old
	if n != nil && n.worker() != (c.Program != nil) {
		n = e.newForm(old)
	}
	exclusive := s.exclusive || c.Exclusive
	if n == nil {
		n = e.t.build(path, s, c, nil)
		n.born, n.home = e.t.epoch, home
		n.comeDown(s.down)
		e.added = append(e.added, n)
	} else {
		e.update(n, c, exclusive, home)
	}
	n.parent, n.spec, n.exclusive = s, c, exclusive
	e.touched = append(e.touched, n)
	if old != nil && old != n {
		e.takeOver(n, old)
	}
	if c.Supervisor != nil {
		n.strategy, n.auto = c.Supervisor.Strategy, c.Supervisor.AutoShutdown
		n.follow(c.Supervisor.RestartPolicy)
		n.children = e.children(n, c.Children)
	}
	return n
}

// follow gives a supervisor a new policy. If its children begin to share a budget, the charges of
// all of them count in it. If they stop sharing one, its charges are dropped, since nobody knows
// which child they were for.
func (n *node) follow(p tree.RestartPolicy) {
	switch {
	case p.Shared() && !n.policy.Shared():
		for _, c := range n.children {
			n.editRestarts().shared = append(n.restarts().shared, c.restarts().window...)
			c.editRestarts().window = nil
		}
		slices.Sort(n.restarts().shared)
	case !p.Shared():
		n.editRestarts().shared = nil
	}
	n.policy = p
}

// comeDown gives a child that is added to a supervisor which does not run the same state. It
// starts together with the supervisor.
func (n *node) comeDown(down tree.Phase) {
	switch {
	case down == "":
	case n.worker():
		n.life.Phase = down
	default:
		n.down = down
	}
}

func (e *edit) update(n *node, c *tree.ChildSpec, exclusive bool, home string) {
	if !n.worker() {
		if n.spec.Many() != c.Many() {
			e.reforms = append(e.reforms, n)
		}
		if n.gaveUp() && (e.cause.Kind == tree.CauseUpdate || e.cause.Kind == tree.CauseRevert) && !same(n.spec, c) {
			e.mended = append(e.mended, n)
		}
		return
	}
	if n.job != nil || c.Job != nil {
		e.updateJob(n, c, home)
		return
	}
	waited := n.next != nil
	n.next = nil
	leaving := n.parent == nil // it had left the spec and is in it again
	moves := n.home != home    // another node has the name now
	fits := !moves && samePlace(n.spec, c)
	over := n.life.Phase // or will be, once it has stopped
	if over == tree.PhaseStopping {
		over = n.life.Then
	}
	revive := c.RestartType == tree.Permanent && (over == tree.PhaseFinished || over == tree.PhaseFailed) &&
		(n.spec.RestartType != tree.Permanent || !same(n.spec.Exits, c.Exits) || !same(n.spec.OnExhausted, c.OnExhausted)) // otherwise it ended for good because of one of these rules, or its exit request
	now := leaving || revive || moves || n == e.failed || slices.Contains(e.reforms, n.parent)
	n.home = home
	if now || !fits || n.exclusive != exclusive || !e.t.sameProgram(n.spec.Program, c.Program) {
		e.changed = append(e.changed, change{n, fits, now, waited, former{n.spec.Program, n.spec.Placement, n.exclusive}})
	}
}

// sameProgram reports whether a process that was started for was can go on as one of is. From level 1
// on, its node takes the stop signal and the grace from the latest order.
func (t *Tree) sameProgram(was, is *tree.Program) bool {
	if t.level == 0 {
		return same(was, is)
	}
	rest := *is
	rest.StopSignal, rest.Grace = was.StopSignal, was.Grace
	return same(was, &rest)
}

// same compares the JSON encodings of two values. So nil and empty are equal, and a restored tree
// sees the same children as changed.
func same(a, b any) bool {
	if reflect.DeepEqual(a, b) {
		return true
	}
	x, errX := json.Marshal(a)
	y, errY := json.Marshal(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}

// dismiss detaches the children that the new spec does not have. They leave their group at once,
// so no sibling waits for them. Their lives still end in order.
func (e *edit) dismiss() {
	var gone []*node
	for path, n := range e.old { // order-free: sorted below
		if e.t.byPath[path] == nil {
			gone = append(gone, n)
		}
	}
	slices.SortFunc(gone, func(a, b *node) int { return byOrd(b, a) })
	for _, n := range gone {
		already := n.parent == nil
		if e.cause.Kind == tree.CauseUpdate && (n.life.stopped() && n.worker() || n.down == tree.PhaseStopped) {
			e.t.rollout.Stopped = append(e.t.rollout.Stopped, n.path)
		}
		n.detach(e.t.size)
		if !n.worker() || already {
			if already {
				e.t.byPath[n.path] = n
			}
			continue
		}
		e.t.byPath[n.path] = n
		e.t.decide(n, tree.VerdictRemove, e.cause, say("leaves"))
		e.t.end(n, phaseRemoved, renewal{})
	}
}

// detach takes n out of the tree. ord is its place behind all others.
func (n *node) detach(ord int) {
	if n.spec.ID == "" { // the State has the spec of an instance that is leaving
		n.spec = copyOf(n.spec)
		n.spec.ID = n.path[strings.LastIndexByte(n.path, '/')+1:]
	}
	n.parent, n.children, n.ord, n.exclusive, n.next, n.watch, n.pause = nil, nil, ord, false, nil, nil, nil
}

// begin starts what is new and restarts what changed. If the tree had failed, it starts
// everything.
func (e *edit) begin(wasFailed bool) {
	t := e.t
	if wasFailed {
		t.restartSupervisor(t.root, renewal{stay: true, start: string(e.cause.Kind)}, e.cause)
	}
	e.startMended()
	e.reviseRuns()
	for _, c := range e.changed {
		e.beginChanged(c, wasFailed || t.renewed(c.n))
	}
	for _, n := range e.added {
		e.beginAdded(n, wasFailed || t.renewed(n))
	}
}

// beginChanged restarts a worker that changed, unless it must wait or stay stopped.
func (e *edit) beginChanged(c change, wasFailed bool) {
	t := e.t
	switch down := c.n.parent.down; {
	case c.waited && !c.now && e.sameSpec():
		c.n.hold(c.was)
		return
	case down != "":
		if c.n.life.Then == phaseRemoved { // it is in the spec again, but its supervisor does not run
			t.end(c.n, down, renewal{})
		}
		return
	case c.n.life.stopped(), wasFailed && c.stay:
		return
	case e.staysStopped(c.n):
		t.end(c.n, tree.PhaseStopped, renewal{})
		return
	case c.n.job != nil:
		if !t.renewed(c.n) {
			t.schedule(c.n, e.cause)
		}
		return
	case !c.now && !wasFailed && e.waits(c.n):
		c.n.hold(c.was)
		return
	case c.n.paused() != nil:
		if l := c.n.life; !c.stay && l.Stay { // it is being stopped, and was to start there again
			l.Stay = false
			t.become(c.n, l)
		}
		t.keepFormer(c.n, c.was, e.cause)
		return
	}
	t.renew(c.n, renewal{stay: c.stay, start: string(e.cause.Kind)})
	if !wasFailed {
		t.decide(c.n, tree.VerdictRestart, e.cause, e.renewed(c.n))
	}
}

// beginAdded starts a new worker.
func (e *edit) beginAdded(n *node, wasFailed bool) {
	t := e.t
	switch {
	case !n.worker() && e.staysStopped(n):
		n.down = tree.PhaseStopped
	case n.parent.down != "" || e.staysStopped(n):
	case !n.worker():
		e.turn(n)
	default:
		if !e.turn(n) {
			t.startWorker(n, e.cause)
		}
		if e.cause.Kind == tree.CauseUpdate && !wasFailed && n.job == nil && t.rollout.governor(n) != nil {
			n.watch = &watch{Since: t.at.Time, New: true}
		}
	}
}

// staysStopped reports whether an operator had stopped a child before it got another form, or
// before it left and a revert brings it back.
func (e *edit) staysStopped(n *node) bool {
	return slices.Contains(e.rests, n) || e.cause.Kind == tree.CauseRevert && slices.Contains(e.t.rollout.Stopped, n.path)
}

// renewed says why n restarts at once.
func (e *edit) renewed(n *node) text {
	switch {
	case n == e.failed:
		return say("back.uncharged")
	case e.cause.Kind == tree.CauseRevert:
		return say("back")
	}
	if e.cause.Kind != tree.CauseUpdate {
		return say("wanted")
	}
	if e.t.rollout.ofSecrets() {
		return say("changed.secrets")
	}
	return say("changed")
}

// waits reports whether a changed child must wait for its update. A child that is being updated
// already does not wait, so that no other is down beside it.
func (e *edit) waits(n *node) bool {
	return n.watch == nil && !n.belowDown() && e.t.rollout.active() && e.t.rollout.governor(n) != nil
}

// rollOut starts the rollout for the children that wait for their update. If there are none, the
// rollout is done.
func (e *edit) rollOut(wasFailed bool) {
	t, r := e.t, e.t.rollout
	t.root.walk(func(n *node) {
		if n.watch != nil && (wasFailed || r.governor(n) == nil) {
			n.watch = nil
		}
		if n.watch != nil {
			n.watch = &watch{Since: t.at.Time, New: n.watch.New}
			r.Total++
		}
	})
	t.gather()
	r.Total += t.queued
	switch {
	case r.Total > 0:
		if r.Phase == tree.RolloutUpdating {
			t.decide(t.root, tree.VerdictUpdate, e.cause, say(r.says("updates", "updates.secrets"), num(r.Total)))
		}
		t.proceed()
	case r.Phase == tree.RolloutReverting:
		t.complete()
	default:
		t.rollout = nil
	}
	keeps := r.says("keeps", "keeps.secrets")
	if r.Phase == tree.RolloutReverting {
		keeps = "keeps.new"
	}
	for _, w := range t.waves {
		for _, n := range w.held {
			t.decide(n, tree.VerdictWait, e.cause, say(keeps, text(w.of.path), num(w.policy.Parallel)))
		}
	}
}
