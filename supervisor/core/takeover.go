package core

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file is about a single worker that becomes a set of instances while it serves. The worker leaves the tree as in
// any change of form (forms.go), but it *lingers*: it gets no order to stop, stays behind the child's addresses, and the
// instances do not wait for it. It is stopped when an instance has taken over, or when none can. If it exits before
// that, it is not restarted.

// lingeringAt returns the worker that lingers at the path of a set of instances, or nil.
func (ni *nodeIndex) lingeringAt(path string) *node {
	if n := ni.outgoing[path]; n != nil && n.life.Lingers {
		return n
	}
	return nil
}

// needsTakeover reports whether the single worker n, whose path now belongs to a supervisor, must linger.
func (e *edit) needsTakeover(n *node) bool {
	s := e.nodes.byPath[n.path]
	if e.oldRulesLackTakeovers() {
		return false
	}
	if !n.life.isServing() || !e.forms.mayOverlapWithInstances(n) || len(s.children) == 0 {
		return false
	}
	instance := s.children[0]
	_, policy := e.nodes.nearestUpdatePolicy(instance)
	if e.cause.Kind == tree.CauseOperator || policy != nil && e.extras.startsFirst(instance, *policy) {
		return true
	}
	mayMixPrograms := policy != nil || e.sameProgram(n.spec.Program, instance.spec.Program)
	return e.nodes.spec.HasServiceRules() && len(s.children) > 1 && mayMixPrograms
}

// mayOverlapWithInstances reports whether the path of the outgoing worker n has instances that may run beside it.
func (fm *forms) mayOverlapWithInstances(n *node) bool {
	s := fm.nodes.byPath[n.path]
	if s == nil || !s.spec.Many() || s.spec.EachNode {
		return false
	}
	return n.spec.SeveralInstancesConflict(n.life.Exclusive && !n.needsLeaseOnlyForMirror()) == "" && s.spec.Children[0].SeveralInstancesConflict(s.exclusive) == ""
}

// stopLingering lets the order to stop go to the outgoing worker n.
func (sv *supervision) stopLingering(n *node) {
	l := n.life
	l.Lingers = false
	sv.setLife(n, l)
}

// stopAllLingering calls stopLingering for every worker that lingers.
func (sv *supervision) stopAllLingering() {
	for _, n := range sv.nodes.leavingNodes() {
		if n.life.Lingers {
			sv.stopLingering(n)
		}
	}
}

// reinstateLingering takes the lingering worker n back into the tree in place of its instances s, as in a rollback. Its
// node has never had an order to stop it, so it keeps running.
func (sv *supervision) reinstateLingering(n, s *node) {
	sv.stopLingering(n)
	if s.down != "" {
		return
	}
	l := n.life
	l.Phase, l.Next, l.Then = tree.PhaseRunning, 0, ""
	l.Spared = false
	sv.setLife(n, l)
	n.parent = s.parent
}

// finishTakeovers stops the lingering workers that are no longer needed.
func (p *schedule) finishTakeovers() {
	for _, path := range slices.Sorted(maps.Keys(p.nodes.outgoing)) {
		n, s := p.nodes.lingeringAt(path), p.nodes.byPath[path]
		if n != nil && (slices.ContainsFunc(s.children, p.endsTakeover) || !slices.ContainsFunc(s.children, p.mayTakeOver)) {
			p.add(func() { p.stopLingering(n) })
		}
	}
}

// endsTakeover reports whether the instance n has proved that it serves, or moves with volumes, whose last pass waits for
// every process that uses them.
func (p *schedule) endsTakeover(n *node) bool {
	return p.isInService(n) && !n.isOnTrial() || n.hasVolumes() && n.plannedMove() != nil
}

// mayTakeOver reports whether the instance n can still come to serve while the single worker keeps its room.
func (p *schedule) mayTakeOver(n *node) bool {
	isPaused := n.life.Phase == tree.PhasePaused || n.life.Then == tree.PhasePaused
	return isPaused || n.shouldServe() && !p.findsNoRoom(n)
}
