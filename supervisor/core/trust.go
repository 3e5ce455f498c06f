package core

import (
	"github.com/selfware/selfware/tree"
)

// This file keeps the secrets and volumes of a worker off untrusted worker nodes, where the tree chooses the node without placement.

// SetTrustCheck sets the function that reports whether a node may get the private data of a child with a placement. Without it,
// every node may.
func (t *Tree) SetTrustCheck(mayHold func(node string, p *tree.Placement) bool) { t.mayHold = mayHold }

// isPrivate reports whether a worker with the spec c gets an untrusted node only if it asks for it.
func (b *basics) isPrivate(c *tree.ChildSpec) bool {
	return b.nodes.spec.HasLevel9Rules && c.Program.HasPrivateData()
}

// isOnForbiddenNode reports whether the node of n's life may not get the private data of the spec c.
func (b *basics) isOnForbiddenNode(n *node, c *tree.ChildSpec) bool {
	return b.mayHold != nil && b.isPrivate(c) && !b.mayHold(n.life.Node, &c.Placement)
}

// keepsNodeInUpdate reports whether n may start with the spec next on its present node, without a placement.
func (b *basics) keepsNodeInUpdate(n *node, next *tree.ChildSpec) bool {
	return samePlacement(n.spec, next) && !(b.isOnForbiddenNode(n, next) && next.Program.AddsPrivateData(n.spec.Program))
}
