package core

import (
	"cmp"
	"slices"
)

// This file keeps the order of children while library_edits.go adds and drops them, without renumbering the tree.
// A dropped child leaves a gap among its siblings. An added child takes any free value of node.ord, so its place in
// the start order follows only from node.pos. A tree in a cluster has neither gaps nor added nodes.

// gap stands in node.children for a dropped child, so that its siblings keep their pos. It is never the last child,
// and its counters are 0. All trees share it, so nothing may change it: use walk or withoutGaps to visit children.
var gap = new(node)

// withoutGaps returns the children in a part of n.children. Do not change the result.
func (n *node) withoutGaps(part []*node) []*node {
	if len(part) == 0 || n.gaps == 0 {
		return part
	}
	return slices.DeleteFunc(slices.Clone(part), isGap)
}

func isGap(n *node) bool { return n == gap }

// hasSiblings reports whether the supervisor of n has other children.
func (n *node) hasSiblings() bool { return len(n.parent.children)-n.parent.gaps > 1 }

// removeChildAt replaces the child at pos by a gap. When more than half of the entries are gaps, it closes them all,
// so the average cost of a removal is constant.
func (n *node) removeChildAt(pos int) {
	n.children[pos] = gap
	n.gaps++
	for n.gaps > 0 && isGap(n.children[len(n.children)-1]) {
		n.children = n.children[:len(n.children)-1]
		n.gaps--
	}
	n.lastEnding = min(n.lastEnding, len(n.children)-1)
	if 2*n.gaps > len(n.children) {
		n.children = slices.DeleteFunc(n.children, isGap)
		n.gaps, n.firstUnready, n.lastEnding = 0, 0, len(n.children)-1
		n.renumberChildren()
	}
}

// renumberChildren sets pos of each child of n. There must be no gaps.
func (n *node) renumberChildren() {
	for i, c := range n.children {
		c.pos = i
	}
}

// comparePositions compares two nodes of a tree by start order, without using ord.
func comparePositions(a, b *node) int {
	depthA, depthB := a.countAncestors(), b.countAncestors()
	for range depthA - depthB {
		a = a.parent
	}
	for range depthB - depthA {
		b = b.parent
	}
	for a.parent != b.parent {
		a, b = a.parent, b.parent
	}
	return cmp.Or(cmp.Compare(a.pos, b.pos), cmp.Compare(depthA, depthB))
}

func (n *node) countAncestors() (count int) {
	for ; n.parent != nil; n = n.parent {
		count++
	}
	return count
}
