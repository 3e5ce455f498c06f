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
func (t *Tree) EachNode() int { return t.pools.eachNodeChildren }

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
func (t *Tree) FollowsNodes() bool { return t.pools.followsNodes() }

func (ps *pools) followsNodes() bool { return ps.eachNodeChildren > 0 || ps.members != nil }

// membersIfNeeded returns ps.members if each_node is used by spec, by the current spec, or by the spec
// that a revert would restore. Otherwise it returns nil.
func (ps *pools) membersIfNeeded(spec *tree.Spec) []tree.Member {
	if spec.EachNode() || ps.eachNodeChildren > 0 || ps.updates.rollbackSpec() != nil && ps.updates.rollout.Base.EachNode() {
		return ps.members
	}
	return nil
}

// isHomeNodeAway reports whether n is an each_node instance whose node cannot run children now. Such an
// instance waits for its node.
func (ps *pools) isHomeNodeAway(n *node) bool {
	if n.home == "" {
		return false
	}
	i, found := slices.BinarySearchFunc(ps.members, n.home, func(m tree.Member, id string) int { return cmp.Compare(m.ID, id) })
	return !found || !ps.members[i].Here
}

// sortedMembers returns the members sorted by id, as a tree stores them.
func sortedMembers(members []tree.Member) []tree.Member {
	members = slices.Clone(members)
	slices.SortFunc(members, func(a, b tree.Member) int { return cmp.Compare(a.ID, b.ID) })
	return members
}

// onMembersChanged stores the new list of nodes. The input is stale if nothing changed that concerns the tree.
func (ur *updater) onMembersChanged(in tree.Nodes) error {
	members := sortedMembers(in.Members)
	if ur.nodes.deleting || !ur.pools.followsNodes() || equalJSON(ur.pools.members, members) {
		return tree.ErrStale
	}
	if err := checkSizeOnNodes(&ur.nodes.spec, len(members)); err != nil {
		return refusalError("spec", message.Of(err))
	}
	sh := ur.pools.shapeForSpec(&ur.nodes.spec)
	sh.Members = members
	ur.rebuildNodes(ur.nodes.spec, sh, tree.Cause{Kind: tree.CauseNodes, Detail: string(newMessage("nodes-changed"))}, nil).startAddedAndChanged(false)
	ur.continueWithNewInstances()
	ur.updateAwayFlags()
	return nil
}

// updateAwayFlags updates life.Away for the each_node instances that wait for their node.
func (sv *supervision) updateAwayFlags() {
	sv.nodes.root.walk(func(n *node) {
		if n.home != "" && n.life.Phase == tree.PhasePending && n.life.Away != sv.pools.isHomeNodeAway(n) {
			sv.setLife(n, n.life)
		}
	})
}
