package core

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file has what a tree knows about the nodes of the cluster. Only each_node needs it;
// without such a child the tree knows nothing about nodes.

func countEachNodeChildren(children []tree.ChildSpec) (n int) {
	for i := range children {
		n += boolToInt(children[i].EachNode) + countEachNodeChildren(children[i].Children)
	}
	return n
}

// EachNode counts the children with each_node.
func (t *Tree) EachNode() int { return t.eachNodeChildren }

// NewTreeOn is like NewTree, for a cluster with the given nodes.
func NewTreeOn(spec tree.Spec, members []tree.Member) (*Tree, error) {
	return NewTreeIn(spec, members, nil)
}

// NewTreeIn is like NewTreeOn, but also takes the versions of the tree's secrets.
func NewTreeIn(spec tree.Spec, members []tree.Member, secrets []tree.Secret) (*Tree, error) {
	if !spec.EachNode() {
		return newTree(spec, tree.Shape{Secrets: secrets})
	}
	if err := checkSizeOnNodes(&spec, len(members)); err != nil {
		return nil, err
	}
	return newTree(spec, tree.Shape{Members: sortedMembers(members), Secrets: secrets})
}

// checkSizeOnNodes returns an error if the spec would have too many children in a cluster with this
// number of nodes.
func checkSizeOnNodes(spec *tree.Spec, nodes int) error {
	if most := spec.SizeOn(nodes); most > tree.MaxChildren {
		return specError("spec.children.nodes", text(spec.Name), numberText(most), numberText(nodes), numberText(tree.MaxChildren))
	}
	return nil
}

// FollowsNodes reports whether the tree needs a Nodes input when the nodes of the cluster change.
func (t *Tree) FollowsNodes() bool { return t.followsNodes() }

func (t *Tree) followsNodes() bool { return t.eachNodeChildren > 0 || t.members != nil }

// membersIfNeeded returns t.members if each_node is used by spec, by the current spec, or by the spec
// that a revert would restore. Otherwise it returns nil.
func (t *Tree) membersIfNeeded(spec *tree.Spec) []tree.Member {
	if spec.EachNode() || t.eachNodeChildren > 0 || t.rollbackSpec() != nil && t.rollout.Base.EachNode() {
		return t.members
	}
	return nil
}

// isHomeNodeAway reports whether n is an each_node instance whose node cannot run children now. Such an
// instance waits for its node.
func (t *Tree) isHomeNodeAway(n *node) bool {
	if n.home == "" {
		return false
	}
	i, found := slices.BinarySearchFunc(t.members, n.home, func(m tree.Member, id string) int { return cmp.Compare(m.ID, id) })
	return !found || !t.members[i].Here
}

// sortedMembers returns the members sorted by id, as a tree stores them.
func sortedMembers(members []tree.Member) []tree.Member {
	members = slices.Clone(members)
	slices.SortFunc(members, func(a, b tree.Member) int { return cmp.Compare(a.ID, b.ID) })
	return members
}

// onMembersChanged stores the new list of nodes. The input is stale if nothing changed that concerns the tree.
func (t *Tree) onMembersChanged(in tree.Nodes) error {
	members := sortedMembers(in.Members)
	if t.deleting || !t.followsNodes() || equalJSON(t.members, members) {
		return tree.ErrStale
	}
	if err := checkSizeOnNodes(&t.spec, len(members)); err != nil {
		return refusalError("spec", message.Of(err))
	}
	sh := t.shapeForSpec(&t.spec)
	sh.Members = members
	t.rebuildNodes(t.spec, sh, tree.Cause{Kind: tree.CauseNodes, Detail: string(newMessage("nodes-changed"))}, nil).startAddedAndChanged(false)
	t.continueWithNewInstances()
	t.updateAwayFlags()
	return nil
}

// updateAwayFlags updates life.Away for the each_node instances that wait for their node.
func (t *Tree) updateAwayFlags() {
	t.root.walk(func(n *node) {
		if n.home != "" && n.life.Phase == tree.PhasePending && n.life.Away != t.isHomeNodeAway(n) {
			t.setLife(n, n.life)
		}
	})
}
