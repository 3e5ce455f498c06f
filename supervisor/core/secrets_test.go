package core

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestLacksSecret(t *testing.T) {
	p := newPlayer(t, "shop\n  a secret=shop/db secret_env=shop/key\n  b")
	p.expect("shop/db", p.tree.LacksSecret("shop/a"))
	p.play("secrets shop/db=1")
	p.expect("shop/key", p.tree.LacksSecret("shop/a"))
	p.play("secrets shop/db=1 shop/key=2")
	for _, path := range []string{"shop/a", "shop/b", "shop", "shop/x"} {
		p.expect("", p.tree.LacksSecret(path))
	}
}

// TestSecretUsers checks that a secret counts as used by the current program of a worker, by the program
// that the worker waits for, and by the program that a revert would restore.
func TestSecretUsers(t *testing.T) {
	p := newPlayer(t, "shop update=1:10s\n  a secret=shop/first\n  s supervisor\n    b secret=shop/old", "start", "settle")
	p.expect("[shop/a] []", p.tree.SecretUsers("shop/first"), p.tree.SecretUsers("shop/new"))
	p.edit("shop update=1:10s\n  a\n  s supervisor\n    b secret=shop/new")
	p.expect("[shop/a] [shop/s/b] [shop/s/b]", p.tree.SecretUsers("shop/first"), p.tree.SecretUsers("shop/old"), p.tree.SecretUsers("shop/new"))
	p.play("settle")
	p.expect("[] [] [shop/s/b]", p.tree.SecretUsers("shop/first"), p.tree.SecretUsers("shop/old"), p.tree.SecretUsers("shop/new"))
}

// TestSignalledWorkerGetsNewOrder checks that a new value changes the order of a worker that does not
// restart for it, and no other order.
func TestSignalledWorkerGetsNewOrder(t *testing.T) {
	p := newPlayer(t, "shop\n  a secret=shop/db on_secret=SIGHUP\n  b secret=shop/key on_secret=SIGHUP", "secrets shop/db=1 shop/key=2", "start", "settle")
	in := tree.Secrets{List: []tree.Secret{{Name: "shop/db", Version: 3}, {Name: "shop/key", Version: 2}}}
	ds, err := p.tree.Step(in, tree.Stamp{Index: p.index + 1})
	if changed := p.tree.Changed(); err != nil || len(ds) > 0 || !slices.Equal(changed, []string{"shop/a"}) {
		t.Errorf("changed: %q, decisions: %v, error: %v", changed, ds, err)
	}
}

// TestNewValueReachesWaitingProgram changes a secret that is used only by a program that a worker still
// waits for. The worker must get that program with the new version.
func TestNewValueReachesWaitingProgram(t *testing.T) {
	p := newPlayer(t, "shop update=1:10s\n  a\n  b", "secrets shop/db=1", "start", "settle")
	p.edit("shop update=1:10s\n  a run=v2\n  b secret=shop/db")
	p.play("secrets shop/db=2", "settle")
	p.expect("2", p.tree.Program("shop/b").SecretVersion)
}
