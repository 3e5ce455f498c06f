package supervisor

import (
	"encoding/json"
	"hash/maphash"
)

var hashSeed = maphash.MakeSeed()

// jsonHasher is a Hasher for tests.
type jsonHasher struct{ failer }

func (h jsonHasher) Hash(v any, more string) Digest {
	data, err := json.Marshal(v)
	if err != nil {
		h.Fatalf("%v", err)
	}
	return Digest{maphash.Bytes(hashSeed, append(data, more...)), 1}
}

// checkDigest: the digest that is kept step by step is the one that is computed from nothing, and
// changes with the state.
func (r *rig) checkDigest(changed bool) {
	r.Helper()
	r.twin.root.walk(func(n *node) { n.digest, n.outdated = Digest{}, n.parent != nil })
	r.twin.sumChildDigests()
	kept, full := r.tree.Digest(jsonHasher{r}), r.twin.Digest(jsonHasher{r})
	if changed && kept == r.digest {
		r.Fatalf("%T%+v has changed the state, but not its digest (P9)", r.last, r.last)
	}
	if r.digest = kept; kept != full {
		r.Fatalf("after %T%+v the digest is %x, computed in full %x: a change lacks markChanged or invalidateDigest (P9)", r.last, r.last, kept, full)
	}
}

// checkCopy: a copy from before a Step still has the state of then, as brief gave it.
func (r *rig) checkCopy(c *Copy, before string) {
	r.Helper()
	s := c.Root
	for ns := range c.Nodes() {
		s.Nodes = append(s.Nodes, *ns)
	}
	if now := briefState(r, s); now != before {
		r.Fatalf("%+v has changed a copy (P8):\n%s\n%s", r.last, before, now)
	}
}
