package supervisor

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file is about a child that stands for many: replicas, a pool or each_node. It is a
// one_for_one supervisor whose children are the instances. Shape.Expand makes this plain tree
// from the spec, and all other code supervises the plain tree. So for events, operators and edits
// an instance is a child like any other, and for the supervisor above all instances together are
// one child.
//
// The number of instances of a pool is in the spec, unless a Scale has changed it since
// (scale.go). With each_node there is one instance for each node that the tree was told of
// (nodes.go). It never leaves its node; if the node is away, it waits for it, and nobody waits
// for the instance.

// Kin returns the path of the child that the one at path is an instance of; empty if it is no
// instance.
func (t *Tree) Kin(path string) string {
	if n := t.byPath[path]; n != nil {
		return n.kin()
	}
	return ""
}

// kin returns the path of the child that n is an instance of; empty if n is no instance.
func (n *node) kin() string {
	if s := n.parent; s != nil && s.spec != nil && s.spec.Many() {
		return s.path
	}
	return ""
}

// instance returns the name of the instance n; empty if n is no instance.
func (n *node) instance() string {
	if n.kin() == "" {
		return ""
	}
	return n.path[strings.LastIndexByte(n.path, '/')+1:]
}

// eachChild visits the children that s must have, by its specs in an outline. home is the id of the
// node that an instance belongs to, if any.
func (t *Tree) eachChild(s *node, specs []tree.ChildSpec, visit func(path, home string, c *tree.ChildSpec)) {
	if s.spec == nil || !s.spec.Many() {
		for i := range specs {
			visit(s.path+"/"+specs[i].ID, "", &specs[i])
		}
		return
	}
	homes := make(map[string]string)
	if s.spec.EachNode {
		for _, m := range slices.Backward(t.members) {
			homes[m.Name] = m.ID
		}
	}
	for _, name := range t.shape().Instances(s.path, s.spec) {
		visit(s.path+"/"+name, homes[name], &specs[0])
	}
}
