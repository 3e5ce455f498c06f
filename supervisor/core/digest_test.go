package core

import (
	"encoding/json"
	"hash/maphash"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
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
	r.twin.nodes.root.walk(func(n *node) { n.digest, n.outdated = Digest{}, n.parent != nil })
	r.twin.changes.sumChildDigests()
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

// recordingHasher is a jsonHasher that keeps the JSON of everything that it hashes.
type recordingHasher struct {
	jsonHasher
	hashed []string
}

func (h *recordingHasher) Hash(v any, more string) Digest {
	data, _ := json.Marshal(v) // jsonHasher reports an error
	h.hashed = append(h.hashed, string(data))
	return h.jsonHasher.Hash(v, more)
}

// hashedByDigest returns what a call of Digest hashes.
func (p player) hashedByDigest() []string {
	h := &recordingHasher{jsonHasher: jsonHasher{p.t}}
	p.tree.Digest(h)
	return h.hashed
}

// TestDigestHashesOnlyChanges checks that an event hashes neither the current spec again, nor the spec that
// a revert would restore.
func TestDigestHashesOnlyChanges(t *testing.T) {
	p := newPlayer(t, "shop update=1:10s\n  a\n  b run=only-in-specs", "start", "settle")
	p.edit("shop update=1:10s\n  a run=v2\n  b run=only-in-specs")
	p.expect("[]", p.hashedByDigest())
	if _, err := p.tree.Step(tree.ChildEvent{Path: "shop/a", Epoch: p.epoch("shop/a"), Type: tree.EventExited}, tree.Stamp{Index: p.index + 1}); err != nil {
		t.Fatal(err)
	}
	if hashed := p.hashedByDigest(); len(hashed) != 2 || strings.Contains(strings.Join(hashed, ""), "only-in-specs") {
		t.Errorf("want a and the root without specs, got %q", hashed)
	}
}

// TestRecheck checks that part 0 is the specs and the root, and that each further part is one child.
func TestRecheck(t *testing.T) {
	p := newPlayer(t, "shop\n  a\n  s supervisor\n    b\n    c\n  d", "start")
	p.expect("true 2", p.tree.Recheck(0), len(p.hashedByDigest()))
	for i, path := range []string{"shop/a", "shop/s", "shop/s/b", "shop/s/c", "shop/d"} {
		exists := p.tree.Recheck(i + 1)
		if hashed := p.hashedByDigest(); !exists || len(hashed) != 1 || !strings.HasPrefix(hashed[0], `{"path":"`+path+`"`) {
			t.Errorf("part %d: %v, and hashed %q; want %s", i+1, exists, hashed, path)
		}
	}
	p.expect("false []", p.tree.Recheck(6), p.hashedByDigest())
}
