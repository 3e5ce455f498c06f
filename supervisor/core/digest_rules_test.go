package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

// expectDigestOfRestoredTree checks that a replica which restores the tree from a snapshot computes the same digest.
func (p player) expectDigestOfRestoredTree() {
	p.t.Helper()
	h := jsonHasher{p.t}
	if got, want := p.tree.Digest(h), restore(p.t, encode(p.t, p.tree)).Digest(h); got != want {
		p.t.Errorf("the digest is %x, and %x after a restore", got, want)
	}
}

func TestDigestCoversChildrenThatHaveNeverStarted(t *testing.T) {
	newPlayer(t, "t\n  a\n  s supervisor\n    b").expectDigestOfRestoredTree()
}

func TestDigestFollowsANameThatReturnsWhileItStops(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  p named=2", "start", "names t/p add=(a)", "settle", "restart t/p/a")
	for _, line := range []string{"names t/p remove=(a)", "names t/p add=(a)", "stopped t/p/a"} {
		p.play(line)
		p.expectDigestOfRestoredTree()
	}
}

func TestEventHashesNeitherRevisionsNorMembers(t *testing.T) {
	p := newPlayer(t, "t\n  a\n  b run=previous", "start")
	p.edit("t\n  a\n  b run=current each_node")
	assign := tree.Assign{Path: "t/a", Epoch: p.epoch("t/a"), Node: "n1"}
	if _, err := p.tree.Step(assign, tree.Stamp{Index: p.index + 1}); err != nil {
		t.Fatal(err)
	}
	hashed := strings.Join(p.hashedByDigest(), "\n")
	for _, part := range []string{`["previous"]`, `["current"]`, "on-n1"} {
		if strings.Contains(hashed, part) {
			t.Errorf("%s is hashed again: %s", part, hashed)
		}
	}
	p.expect("0", len(p.tree.changes.digests.outdated)) // the next Digest visits no child
}
