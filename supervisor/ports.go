package supervisor

import "github.com/selfware/selfware/tree"

// This file tells what is behind the addresses of a tree. No decision of the tree depends on them.

// Addresses returns those of the spec. Do not change them.
func (t *Tree) Addresses() []tree.Address { return t.addresses }

// FormerAddresses returns those of the spec that an update which is under way may go back to.
func (t *Tree) FormerAddresses() []tree.Address {
	if !t.rollout.active() || t.rollout.Base == nil {
		return nil
	}
	return t.rollout.Base.Addresses()
}

// Backends returns the runs at and below a path that have a node. wanted is false if none runs, and none
// will before something else happens.
func (t *Tree) Backends(path string) (all []tree.Backend, wanted bool) {
	top := t.byPath[path]
	if top == nil {
		return nil, false
	}
	top.walk(func(n *node) {
		l := &n.life
		if !n.worker() {
			return
		}
		// A run that waits for its turn to stop still serves those that stop before it.
		wanted = wanted || l.Phase == tree.PhasePending || l.Phase == tree.PhaseStarting || l.returning() || l.action() == tree.Run
		if l.Node == "" {
			return
		}
		b := tree.Backend{Path: n.path, Node: l.Node}
		if l.Exclusive {
			b.Generation, b.Epoch = l.Generation, l.Epoch
		}
		all = append(all, b)
	})
	return all, wanted
}

// Program returns what a worker runs now; nil if there is no such worker.
func (t *Tree) Program(path string) *tree.Program {
	if n := t.holder(path); n != nil && n.worker() {
		return n.spec.Program
	}
	return nil
}
