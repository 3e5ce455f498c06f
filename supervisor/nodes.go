package supervisor

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file has what a tree knows about the nodes of the cluster. Only each_node needs it;
// without such a child the tree knows nothing about nodes.

func countEach(children []tree.ChildSpec) (n int) {
	for i := range children {
		n += bool2int(children[i].EachNode) + countEach(children[i].Children)
	}
	return n
}

// EachNode counts the children with each_node.
func (t *Tree) EachNode() int { return t.each }

// NewTreeOn is like NewTree, for a cluster with these nodes.
func NewTreeOn(spec tree.Spec, members []tree.Member) (*Tree, error) {
	return NewTreeIn(spec, members, nil)
}

// NewTreeIn is like NewTreeOn, for a cluster that has these secrets of the tree.
func NewTreeIn(spec tree.Spec, members []tree.Member, secrets []tree.Secret) (*Tree, error) {
	if !spec.EachNode() {
		return newTree(spec, tree.Shape{Secrets: secrets})
	}
	if err := fitsOn(&spec, len(members)); err != nil {
		return nil, err
	}
	return newTree(spec, tree.Shape{Members: sorted(members), Secrets: secrets})
}

// fitsOn refuses a spec that would have too many children on this number of nodes.
func fitsOn(spec *tree.Spec, nodes int) error {
	if most := spec.SizeOn(nodes); most > tree.MaxChildren {
		return unfit("spec.children.nodes", text(spec.Name), num(most), num(nodes), num(tree.MaxChildren))
	}
	return nil
}

// FollowsNodes reports whether the tree must be told about the nodes of the cluster.
func (t *Tree) FollowsNodes() bool { return t.each > 0 || t.members != nil }

// known returns the members if a spec needs them, or if the tree may go back to a spec that does.
func (t *Tree) known(spec *tree.Spec) []tree.Member {
	if spec.EachNode() || t.each > 0 || t.rollout.active() && t.rollout.Base != nil && t.rollout.Base.EachNode() {
		return t.members
	}
	return nil
}

// away reports whether n belongs to a node that is not here. Then it waits where it is.
func (t *Tree) away(n *node) bool {
	if n.home == "" {
		return false
	}
	i, found := slices.BinarySearchFunc(t.members, n.home, func(m tree.Member, id string) int { return cmp.Compare(m.ID, id) })
	return !found || !t.members[i].Here
}

// sorted returns the members sorted by id, as a tree stores them.
func sorted(members []tree.Member) []tree.Member {
	members = slices.Clone(members)
	slices.SortFunc(members, func(a, b tree.Member) int { return cmp.Compare(a.ID, b.ID) })
	return members
}

// onNodes takes the new list of nodes. It is stale if nothing changed that concerns the tree.
func (t *Tree) onNodes(in tree.Nodes) error {
	members := sorted(in.Members)
	if t.deleting || !t.FollowsNodes() || same(t.members, members) {
		return tree.ErrStale
	}
	if err := fitsOn(&t.spec, len(members)); err != nil {
		return refuse("spec", message.Of(err))
	}
	sh := t.shaping(&t.spec)
	sh.Members = members
	t.reshape(t.spec, sh, tree.Cause{Kind: tree.CauseNodes, Detail: string(say("nodes-changed"))}, nil).begin(false)
	t.regroup()
	t.awaitNodes()
	return nil
}

// awaitNodes updates which children wait for a node that is not here.
func (t *Tree) awaitNodes() {
	t.root.walk(func(n *node) {
		if n.home != "" && n.life.Phase == tree.PhasePending && n.life.Away != t.away(n) {
			t.become(n, n.life)
		}
	})
}
