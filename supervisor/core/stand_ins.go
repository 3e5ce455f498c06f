package core

import (
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about a child that has no instance in service because a node is suspect. If it starts first in updates, it may run
// twice, so it gets an extra instance (extra.go): its *stand-in*. The leader proposes that, because a tree knows neither the room on
// other nodes nor the children of other trees that the stand-in would need.
//
// The regular instance is always the one that stays. The child's outage ends when a regular instance is in service again, on the
// same node after a pause, or on another node after a loss. The stand-in then is an extra instance like any other, and is removed
// unless an update needs it.
//
// A stand-in can harm nothing. It tries no change, and gets no turn (admission.go). It is removed if it exits, and that counts for
// nothing. It gives up its room to a regular instance. Each outage has only one stand-in, so none of this can become a loop.

// outage is the state of a child that has been given a stand-in.
type outage struct {
	// HasStandIn is true until the stand-in is removed. The stand-in is the last instance.
	HasStandIn bool `json:"has_stand_in,omitempty"`
	// End is the cluster time at which the outage counts as over. It is 0 while a node is still suspect.
	End time.Duration `json:"end,omitempty"`
}

// standInOf returns the stand-in among the children of s, or nil.
func (ex *extraInstances) standInOf(s *node) *node {
	if s == nil || !ex.outages[s.path].HasStandIn || ex.counts[s.path] == 0 {
		return nil
	}
	return s.children[len(s.children)-1]
}

func (ex *extraInstances) isStandIn(n *node) bool { return ex.standInOf(n.parent) == n }

// hasHadStandIn reports whether the supervisor of instances s has been given a stand-in in its current outage.
func (ex *extraInstances) hasHadStandIn(s *node) bool {
	_, has := ex.outages[s.path]
	return has
}

// WantedStandIns returns a request for each child that wants a stand-in because of an instance on the given node, in start order.
// It is the request of that instance.
func (t *Tree) WantedStandIns(host string) (reqs []tree.Request) {
	wanted := make(map[*node]bool)
	for _, n := range t.hosts.workersOnHost(host) {
		if !wanted[n.parent] && t.wantsStandIn(n) {
			wanted[n.parent], reqs = true, append(reqs, t.placementRequest(n))
		}
	}
	return reqs
}

// wantsStandIn reports whether n is an unheard instance whose work only a stand-in can do.
func (ur *updater) wantsStandIn(n *node) bool {
	if !ur.isUnheard(n) || !n.isInterchangeable() || !n.shouldServe() || !ur.mayHaveStandIn(n) {
		return false
	}
	s := n.parent
	_, extras := ur.extras.splitInstances(s)
	hasOther := slices.ContainsFunc(extras, func(y *node) bool { return !ur.isUnheard(y) }) || ur.nodes.outgoing[s.path] != nil
	return n.effectivePause() == nil && !ur.otherTrees.startsBlocked && !hasOther && !ur.extras.hasHadStandIn(s) && ur.isInOutage(s)
}

// mayHaveStandIn reports whether the spec of the instance n allows a stand-in, and its child can have extra instances now.
func (ur *updater) mayHaveStandIn(n *node) bool {
	_, policy := ur.nodes.plannedPolicy(n, tree.CauseNodeLost)
	return ur.extras.startsFirst(n, policy) && ur.standInConflict(n) == ""
}

func (ur *updater) standInConflict(n *node) string {
	_, policy := ur.nodes.nearestUpdatePolicy(n)
	return StandInConflict(&ur.nodes.spec, n.parent.spec, n.spec, policy, n.exclusive)
}

// StandInConflict says what in a tree file rules out a stand-in for a worker. It returns "" if nothing does. parent is the
// worker's supervisor in the expanded tree, or nil for the root. policy is the nearest update policy, or nil. exclusive says
// whether a supervisor above makes the worker exclusive.
func StandInConflict(file *tree.Spec, parent, worker *tree.ChildSpec, policy *tree.UpdatePolicy, exclusive bool) string {
	isInstance, key := parent != nil && parent.Many(), worker.StartFirstConflict(exclusive)
	switch {
	case key == "exclusive":
		return "it is exclusive"
	case len(worker.Program.Volumes) > 0:
		return "it has volumes"
	case key != "":
		return "it has `" + key + "`"
	case isInstance && parent.EachNode:
		return "it has `each_node`"
	case isInstance && parent.IsNamedPool():
		return "it is a named instance"
	case worker.RestartType == tree.Temporary: // it would not start again if its node were lost
		return "it is temporary"
	case len(worker.Program.Ports) == 0: // no clients wait for it, and a second process might do its work twice
		return "it has no ports"
	case policy == nil || !asksToStartFirst(file, *policy, worker.Program):
		return "its updates do not have `order: start_first`"
	case !isInstance:
		return "it is a single worker; set `replicas: 1` if two processes may run at once"
	}
	return ""
}

// StandInFor returns the stand-in of the child that the worker c belongs to. It returns false if there is none.
func (t *Tree) StandInFor(c Inspected) (Inspected, bool) {
	standIn := t.extras.standInOf(c.n.parent)
	return Inspected{standIn}, standIn != nil
}

// IsStandIn reports whether a child of the tree is a stand-in.
func (t *Tree) IsStandIn(c Inspected) bool { return t.extras.isStandIn(c.n) }

// WhyNoStandIn says why the tree wants no stand-in for the worker c, whose node is suspect. It returns "" if the tree wants
// one, or if the reason is that c need not run.
func (t *Tree) WhyNoStandIn(c Inspected) string {
	n := c.n
	if n.parent == nil || !n.shouldServe() {
		return ""
	}
	switch conflict := t.standInConflict(n); {
	case conflict != "":
		return conflict
	case t.extras.hasHadStandIn(n.parent):
		return "it has had one, which has exited or could not run; the events say why"
	case slices.ContainsFunc(n.parent.children, t.isInService):
		return "another instance serves"
	case n.effectivePause() != nil:
		return "it is paused"
	}
	return ""
}

// isInOutage reports whether a regular instance of s should serve, and none is in service.
func (ur *updater) isInOutage(s *node) bool {
	regular, _ := ur.extras.splitInstances(s)
	return s.down == "" && !slices.ContainsFunc(regular, ur.isInService) && slices.ContainsFunc(regular, (*node).shouldServe)
}

// onStandIn adds the stand-in for an instance, if it is still wanted.
func (ur *updater) onStandIn(in tree.StandIn) error {
	n := ur.nodes.byPath[in.Path]
	if n == nil || !ur.wantsStandIn(n) {
		return tree.ErrStale
	}
	ur.extras.setOutage(n.parent.path, outage{HasStandIn: true})
	ur.addExtra(n.parent, extraRequest{why: newMessage("stand-in", text(n.path))})
	return nil
}

// onStandInEnd removes the stand-in n, which has exited without an order.
func (ur *updater) onStandInEnd(n *node, how text) {
	ur.setIdlePhase(n, tree.PhaseStopped)
	ur.dropStandIn(n.parent, newMessage("stand-in.ended", how))
}

// dropStandIn removes the stand-in of s. Extra instances of an update stay.
func (ur *updater) dropStandIn(s *node, why text) {
	ur.extras.setOutage(s.path, outage{End: ur.extras.outages[s.path].End})
	sh := ur.pools.shapeForSpec(&ur.nodes.spec)
	sh.Extra[s.path]--
	if sh.Extra[s.path] == 0 { // that entry would mean noRoomForExtras
		delete(sh.Extra, s.path)
	}
	ur.reshapeExtras(sh, why)
}

// removeUselessStandIn removes the stand-in of s if it cannot run, or if no regular instance finds room beside it.
func (p *schedule) removeUselessStandIn(s *node) {
	regular, _ := p.extras.splitInstances(s)
	hasRoom := func(n *node) bool { return n.shouldServe() && !p.findsNoRoom(n) }
	switch {
	case p.cannotServe(p.extras.standInOf(s)):
		p.add(func() { p.dropStandIn(s, newMessage("stand-in.unplaced")) })
	case !slices.ContainsFunc(regular, hasRoom):
		p.add(func() { p.dropStandIn(s, newMessage("stand-in.gives-way")) })
	}
}

// endOutages ends the outages that are over. Once their node is back or lost, the regular instances have the Deadline of an
// update to come up. Without that limit, a stand-in could hold up drains and updates for ever.
func (p *schedule) endOutages() {
	for _, path := range slices.Sorted(maps.Keys(p.extras.outages)) {
		s, o := p.nodes.byPath[path], p.extras.outages[path]
		switch {
		case s == nil || s.isWorker() || !s.spec.Many() || !p.isInOutage(s):
			p.add(func() { p.extras.forgetOutage(path) })
		case slices.ContainsFunc(s.children, p.isUnheard):
		case o.End == 0:
			_, policy := p.nodes.plannedPolicy(s.children[0], tree.CauseNodeLost)
			p.add(func() { p.extras.setOutage(path, outage{HasStandIn: o.HasStandIn, End: p.at.Time + policy.Deadline}) })
		case p.hasReached(o.End):
			p.add(func() { p.extras.forgetOutage(path) })
		}
	}
}

func (ex *extraInstances) setOutage(path string, o outage) {
	outages := make(map[string]outage)
	maps.Copy(outages, ex.outages)
	outages[path] = o
	ex.outages = outages
}

// forgetOutage makes the stand-in of a child an ordinary extra instance.
func (ex *extraInstances) forgetOutage(path string) {
	ex.outages = maps.Clone(ex.outages)
	delete(ex.outages, path)
	if len(ex.outages) == 0 {
		ex.outages = nil
	}
	if s := ex.nodes.byPath[path]; s != nil {
		s.walk(ex.changes.markChanged)
	}
}
