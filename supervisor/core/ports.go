package core

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file reports the addresses of a tree and the workers behind them. No decision of the tree depends
// on addresses.

// Addresses returns the addresses of the current spec. Do not change them.
func (t *Tree) Addresses() []tree.Address { return t.nodes.addresses }

// FormerAddresses returns the addresses of the spec that the current rollout would restore in a revert,
// or nil if there is no such spec.
func (t *Tree) FormerAddresses() []tree.Address {
	if base := t.updates.rollbackSpec(); base != nil {
		return base.Addresses()
	}
	return nil
}

// Backends returns the workers at and below a path that have a node. wanted is false if no worker runs
// there, and none is on its way to start.
func (t *Tree) Backends(path string) (all []tree.Backend, wanted bool) {
	top := t.nodes.byPath[path]
	if top == nil {
		return nil, false
	}
	top.walk(func(n *node) {
		l := &n.life
		if !n.isWorker() {
			return
		}
		// A worker that waits for its turn to stop still serves the workers that stop before it.
		wanted = wanted || l.Phase == tree.PhasePending || l.Phase == tree.PhaseStarting || l.isRestarting() || l.orderedAction() == tree.Run
		wanted = wanted || l.Kept != nil
		if l.Node == "" {
			return
		}
		b := tree.Backend{Path: n.path, Node: l.Node}
		if l.Exclusive {
			b.Generation, b.Epoch = l.Generation, l.Epoch
		}
		all = append(all, b)
	})
	if n := t.nodes.lingeringAt(path); n != nil {
		all, wanted = append(all, tree.Backend{Path: path, Node: n.life.Node}), true
	}
	return all, wanted
}

// Program returns what a worker runs now; nil if there is no such worker.
func (t *Tree) Program(path string) *tree.Program {
	if n := t.nodes.nodeWithLife(path); n != nil && n.isWorker() {
		return n.spec.Program
	}
	return nil
}

// ClosesListen reports whether nodes close the tree's fixed ports (tree.Port.Listen) to other machines. The ports of a tree
// that version 0.8 has stored stay open until it is applied again, because clients may depend on them.
func (t *Tree) ClosesListen() bool { return t.closesListen }

// CloseListen makes ClosesListen true from now on, if the tree has a fixed port. Call it after the Step of an apply.
func (t *Tree) CloseListen() {
	t.closesListen = t.closesListen || slices.ContainsFunc(t.nodes.addresses, func(a tree.Address) bool { return a.Listen != 0 })
	t.changes.invalidateRest()
}
