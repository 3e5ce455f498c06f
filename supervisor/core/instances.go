package core

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file is about a child with instances: replicas, a pool or each_node. Such a child becomes a
// one_for_one supervisor whose children are the instances. Shape.Expand makes this expanded tree from
// the spec, and all other code supervises the expanded tree. So for events, operators and edits an
// instance is a child like any other, and for the supervisor above all instances together are one child.
//
// The number of instances of a pool is in the spec, unless a Scale has changed it since (scale.go). A named
// pool has the instances that were added to it (named.go). With
// each_node there is one instance for each suitable node that the tree knows of (nodes.go). Such an
// instance never leaves its node. If the node is away, the instance waits for it, and no other child
// waits for the instance.

// Kin returns, for an instance, the path of the child that it is an instance of. For any other path it
// returns "".
func (t *Tree) Kin(path string) string {
	if n := t.nodes.byPath[path]; n != nil {
		return n.instanceParentPath()
	}
	return ""
}

// instanceParentPath returns the path of the child that n is an instance of, or "" if n is not an
// instance.
func (n *node) instanceParentPath() string {
	if s := n.parent; s != nil && s.spec != nil && s.spec.Many() {
		return s.path
	}
	return ""
}

// isInterchangeable reports whether n is an instance whose siblings can do its work. Named instances cannot.
func (n *node) isInterchangeable() bool { return n.instanceParentPath() != "" && !n.isNamed() }

// instanceName returns the name of the instance n, or "" if n is not an instance.
func (n *node) instanceName() string {
	if n.instanceParentPath() == "" {
		return ""
	}
	return n.path[strings.LastIndexByte(n.path, '/')+1:]
}

// eachChild visits the children that the supervisor s must have. specs come from Shape.Outline. home is
// the id of the node that an each_node instance belongs to, and "" for other children.
func (ps *pools) eachChild(s *node, specs []tree.ChildSpec, visit func(path, home string, c *tree.ChildSpec)) {
	if s.spec == nil || !s.spec.Many() {
		for i := range specs {
			path := s.path + "/" + specs[i].ID
			visit(path, "", ps.withKeptCode(&specs[i], path, ""))
		}
		return
	}
	homes := make(map[string]string)
	if s.spec.EachNode {
		for _, m := range slices.Backward(ps.members) {
			homes[m.Name] = m.ID
		}
	}
	names := ps.currentShape().Instances(s.path, s.spec)
	if s.spec.IsNamedPool() {
		names = ps.named.namesIn(s)
	}
	for _, name := range names {
		path := s.path + "/" + name
		visit(path, homes[name], ps.withKeptCode(&specs[0], path, name))
	}
}
