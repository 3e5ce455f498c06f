package core

import (
	"sort"

	"github.com/selfware/selfware/tree"
)

// This file maintains a digest of the State, at a cost that depends only on what has changed. The digest
// is the sum of a digest for each child, a digest for the specs, and a digest for the rest. Code that
// changes the NodeState of a child must call markChanged or invalidateDigest. Otherwise equal replicas
// would seem to differ.

// Digest is a hash that can be added to other digests. It detects accidental changes, not forgeries.
type Digest [2]uint64

// Plus returns the sum of two digests. The order of the operands does not matter.
func (d Digest) Plus(e Digest) Digest { return Digest{d[0] + e[0], d[1] + e[1]} }

func (d Digest) minus(e Digest) Digest { return Digest{d[0] - e[0], d[1] - e[1]} }

// Hasher computes digests. All calls for one tree must use the same hash function.
type Hasher interface {
	// Hash returns the digest of the canonical encoding of v, followed by more.
	Hash(v any, more string) Digest
}

// digests are the parts of the digest of a tree. All but children are zero while they are outdated.
type digests struct {
	children, specs, codeRecords, rest Digest
	outdated                           []*node
	base                               *tree.Spec // rollout.Base at the time when specs was computed
	child                              NodeState  // a buffer
}

// invalidateDigest notes that the NodeState of n may have changed.
func (cs *changeSet) invalidateDigest(n *node) {
	if cs.host == "" && n.parent != nil && !n.outdated {
		n.outdated = true
		cs.digests.outdated = append(cs.digests.outdated, n)
	}
}

// invalidateSpecs notes that the spec, a previous spec or the members may have changed.
func (cs *changeSet) invalidateSpecs() { cs.digests.specs = Digest{} }

// invalidateCodeRecords notes that the CodeRecords have changed. They have a digest of their own, because they may be long.
func (cs *changeSet) invalidateCodeRecords() { cs.digests.codeRecords = Digest{} }

// invalidateRest notes that the State may have changed outside its specs and its Nodes.
func (cs *changeSet) invalidateRest() { cs.digests.rest = Digest{} }

// includeInDigest is for a child that joins the tree without a call of sumChildDigests.
func (cs *changeSet) includeInDigest(n *node) {
	n.digest, n.outdated = Digest{}, false
	cs.invalidateDigest(n)
}

// excludeFromDigest is for a child that leaves the tree without a call of sumChildDigests.
func (cs *changeSet) excludeFromDigest(n *node) {
	cs.digests.children = cs.digests.children.minus(n.digest)
	n.digest = Digest{}
}

// sumChildDigests adds up the digests of the children again, after the shape of the tree has changed.
func (cs *changeSet) sumChildDigests() {
	cs.digests = digests{}
	cs.nodes.root.walk(func(n *node) {
		cs.digests.children = cs.digests.children.Plus(n.digest)
		if n.outdated {
			cs.digests.outdated = append(cs.digests.outdated, n)
		}
	})
}

// Digest returns a digest that depends only on the State. Like Step, it must not run concurrently with
// other methods.
func (t *Tree) Digest(h Hasher) Digest {
	d := &t.changes.digests
	for _, n := range d.outdated {
		if n.parent == nil || !n.outdated { // it has left the tree since, or is listed twice
			continue
		}
		d.child = n.stateWithoutHistory()
		now := h.Hash(&d.child, string(n.history))
		d.children, n.digest, n.outdated = d.children.minus(n.digest).Plus(now), now, false
	}
	d.outdated = d.outdated[:0]
	if d.rest == (Digest{}) {
		t.hashSpecsAndRoot(h)
	}
	if d.codeRecords == (Digest{}) && len(t.updates.codeRecords) > 0 {
		d.codeRecords = h.Hash(&State{CodeRecords: t.updates.codeRecords}, "")
	}
	return d.children.Plus(d.specs).Plus(d.codeRecords).Plus(d.rest)
}

func (t *Tree) hashSpecsAndRoot(h Hasher) {
	d, rest := &t.changes.digests, t.stateWithoutNodes()
	specs := State{Spec: rest.Spec, Versions: rest.Versions, Members: rest.Members, Rollout: &rollout{}}
	rest.Spec, rest.Versions, rest.Members, rest.CodeRecords = tree.Spec{Name: t.nodes.spec.Name}, nil, nil, nil
	rest.Rollout = shallowCopy(rest.Rollout)
	if rest.Rollout != nil {
		specs.Rollout.Base, rest.Rollout.Base = rest.Rollout.Base, nil
	}
	if d.specs == (Digest{}) || d.base != specs.Rollout.Base {
		d.specs, d.base = h.Hash(&specs, ""), specs.Rollout.Base
	}
	d.rest = h.Hash(&rest, "")
}

// Recheck makes the next call of Digest hash one part of the tree again, in case the part has changed
// without a Step, for example through faulty memory. Parts are numbered from 0. Recheck returns false if
// there is no such part.
func (t *Tree) Recheck(part int) bool {
	if part >= t.nodes.size {
		return false
	}
	if part == 0 {
		t.changes.invalidateSpecs()
		t.changes.invalidateCodeRecords()
		t.changes.invalidateRest()
	}
	if numbered := t.nodes.size - t.named.countInstances(); part >= numbered {
		t.changes.invalidateDigest(t.named.instanceAt(part - numbered))
		return true
	}
	n := t.nodes.root
	for n.ord != part {
		n = n.children[sort.Search(len(n.children), func(i int) bool { return n.children[i].ord > part })-1]
	}
	t.changes.invalidateDigest(n)
	return true
}
