package supervisor

import (
	"sort"

	"github.com/selfware/selfware/tree"
)

// This file keeps a digest of the State that costs what has changed: the sum of one for each child,
// one for the specs, and one for the rest. Whoever changes the NodeState of a child must call touch
// or outdate, or equal replicas would seem to differ.

// Digest is a hash that can be added to others. It finds accidents, not forgeries.
type Digest [2]uint64

// Plus returns the digest of both together, in any order.
func (d Digest) Plus(e Digest) Digest { return Digest{d[0] + e[0], d[1] + e[1]} }

func (d Digest) minus(e Digest) Digest { return Digest{d[0] - e[0], d[1] - e[1]} }

// Hasher makes digests. All calls for one tree must use the same kind.
type Hasher interface {
	// Hash returns the digest of the canonical encoding of v, followed by more.
	Hash(v any, more string) Digest
}

// digests are the parts of the digest of a tree. specs and rest are zero while they are outdated.
type digests struct {
	children, specs, rest Digest
	outdated              []*node
	base                  *tree.Spec // of the rollout, when specs was computed
	child                 NodeState  // a buffer
}

// outdate notes that the NodeState of n may have changed.
func (t *Tree) outdate(n *node) {
	if t.host == "" && n.parent != nil && !n.outdated {
		n.outdated = true
		t.digests.outdated = append(t.digests.outdated, n)
	}
}

// sumChildren adds up the digests again, after the shape of the tree changed.
func (t *Tree) sumChildren() {
	t.digests = digests{}
	t.root.walk(func(n *node) {
		if t.digests.children = t.digests.children.Plus(n.digest); n.outdated {
			t.digests.outdated = append(t.digests.outdated, n)
		}
	})
}

// Digest returns a digest that depends on nothing but the State. Like Step, it must not run beside
// other calls.
func (t *Tree) Digest(h Hasher) Digest {
	d := &t.digests
	for _, n := range d.outdated {
		d.child = n.state()
		now := h.Hash(&d.child, string(n.history))
		d.children, n.digest, n.outdated = d.children.minus(n.digest).Plus(now), now, false
	}
	d.outdated = d.outdated[:0]
	if d.rest == (Digest{}) {
		t.digestRest(h)
	}
	return d.children.Plus(d.specs).Plus(d.rest)
}

func (t *Tree) digestRest(h Hasher) {
	d, rest := &t.digests, t.stateOfRoot()
	specs := State{Spec: rest.Spec, Versions: rest.Versions, Members: rest.Members, Rollout: &rollout{}}
	rest.Spec, rest.Versions, rest.Members = tree.Spec{Name: t.spec.Name}, nil, nil
	if rest.Rollout = copyOf(rest.Rollout); rest.Rollout != nil {
		specs.Rollout.Base, rest.Rollout.Base = rest.Rollout.Base, nil
	}
	if d.specs == (Digest{}) || d.base != specs.Rollout.Base {
		d.specs, d.base = h.Hash(&specs, ""), specs.Rollout.Base
	}
	d.rest = h.Hash(&rest, "")
}

// Recheck makes the next Digest read a part again, in case it has changed without a Step, as by faulty
// memory. Parts are numbered from 0; it returns false if there is no such part.
func (t *Tree) Recheck(part int) bool {
	if part >= t.size {
		return false
	}
	if part == 0 {
		t.digests.specs, t.digests.rest = Digest{}, Digest{}
	}
	n := t.root
	for n.ord != part {
		n = n.children[sort.Search(len(n.children), func(i int) bool { return n.children[i].ord > part })-1]
	}
	t.outdate(n)
	return true
}
