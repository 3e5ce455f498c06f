package fsm

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func secretSet(name string, size int) Command {
	return Command{Type: TypeSecret, By: "ann", Secret: &SecretChange{Name: name, Data: make([]byte, size)}}
}

// withSecret is a tree whose first child has a secret as a file, and whose second has it as a variable.
func withSecret(name string) tree.Spec {
	s := treeOf("shop", "a", "b", "c")
	s.Children[0].Program.Secrets = map[string]string{"db": name}
	s.Children[1].Program.SecretEnv = map[string]string{"DB": name}
	return s
}

// TestTreeNeedsItsSecrets: a tree with a secret that does not exist is refused, with what to type, and
// one that it uses stays.
func TestTreeNeedsItsSecrets(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1))
	err := h.refused(tree.ErrRefused, applyTree(withSecret("shop/db")))
	if !strings.Contains(err.Error(), "shop/a needs the secret shop/db, which does not exist; set it first: selfware-node secret set shop/db") {
		t.Errorf("%v", err)
	}
	h.refused(tree.ErrRefused, Command{Type: TypeBatch, Batch: []Command{applyTree(withSecret("shop/db"))}})
	h.must(secretSet("shop/db", 9), applyTree(withSecret("shop/db")))
	if err = h.refused(tree.ErrRefused, secretSet("shop/db", 0)); !strings.Contains(err.Error(), "the secret shop/db is used by shop/a and 1 more") {
		t.Errorf("%v", err)
	}
	h.must(applyTree(treeOf("shop", "a")), secretSet("shop/db", 0))
}

// TestSecretNames: the first part is a tree, which need not exist.
func TestSecretNames(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1), secretSet("to-come/a/b.c", 1), secretSet("x/"+strings.Repeat("y", 64), 1))
	for _, name := range []string{"db", "/db", "shop/", "shop//db", "shop/a b", "shop/..", "x/" + strings.Repeat("y", 65), strings.Repeat("y/", 130) + "y"} {
		h.refused(tree.ErrRefused, secretSet(name, 1))
	}
}

// TestNewSecretRestartsItsChildren, and no others; those of another tree neither.
func TestNewSecretRestartsItsChildren(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(1), secretSet("shop/db", 9), applyTree(withSecret("shop/db")), applyTree(treeOf("mill", "a")))
	h.placeAll("n1")
	h.must(event(h.ref("shop/a"), tree.EventStarted), event(h.ref("shop/b"), tree.EventStarted), event(h.ref("shop/c"), tree.EventStarted))
	h.must(secretSet("mill/db", 9), secretSet("shop/other", 9))
	res := h.must(secretSet("shop/db", 9))
	var paths []string
	for _, d := range res[0].Decisions {
		paths = append(paths, d.Path)
	}
	if strings.Join(paths, " ") != "shop/a shop/b" {
		t.Errorf("restarted: %v", paths)
	}
	if next := h.restored(); next.snapshot() == nil || string(next.snapshot()) != string(h.snapshot()) {
		t.Error("a restored state is another one")
	}
}

// TestSecretsOfAnotherCluster cannot be read here. What needs them waits, and goes on once they are set.
func TestSecretsOfAnotherCluster(t *testing.T) {
	h := newHarness(t, "old1")
	h.must(raiseTo(1), secretSet("shop/db", 9), applyTree(withSecret("shop/db")))
	h.placeAll("old1")
	there := &harness{failer: t, m: New()}
	there.must(initial("new", 1), nodeUp("n1", 1), raiseTo(1), secretSet("shop/mine", 3))
	next := &harness{failer: t, m: moved(t, h.snapshot(), there.m), index: h.index + 2}
	waiting := func() (paths []string) {
		next.m.View(func(v View) {
			for _, r := range v.Pending(10) {
				paths = append(paths, r.Path)
			}
		})
		return paths
	}
	next.m.View(func(v View) {
		if _, found := v.Secret("shop/db"); found || len(v.Secrets()) != 1 || v.Tree("shop").LacksSecret("shop/a") != "shop/db" {
			t.Errorf("secrets %+v", v.Secrets())
		}
	})
	if got := waiting(); strings.Join(got, " ") != "shop/c" {
		t.Errorf("%v wait for a node", got)
	}
	next.must(secretSet("shop/db", 9))
	if got := waiting(); len(got) != 3 {
		t.Errorf("then %v wait for a node", got)
	}
}

// TestSecretNeedsALevel: a cluster at level 0 has no place for it.
func TestSecretNeedsALevel(t *testing.T) {
	for _, c := range []Command{secretSet("shop/db", 1), applyTree(withSecret("shop/db"))} {
		if n := c.Needs(); n.Level != 1 {
			t.Errorf("%v needs %+v", c.Type, n)
		}
	}
}

// secretsSet sets several secrets in one command.
func secretsSet(changes ...SecretChange) Command {
	return Command{Type: TypeSecret, By: "ann", Secrets: changes}
}

// TestSeveralSecrets checks that secrets which are set together restart a child once, and that a refused
// command sets none of them.
func TestSeveralSecrets(t *testing.T) {
	h, value := newHarness(t, "n1"), []byte("sealed")
	shop := withSecret("shop/db")
	shop.Children[0].Program.Secrets["user"] = "shop/user"
	both := secretsSet(SecretChange{Name: "shop/db", Data: value}, SecretChange{Name: "shop/user", Data: value})
	if need := both.Needs(); need.Level != 2 {
		t.Errorf("the command needs %+v", need)
	}
	h.must(raiseTo(2), both, applyTree(shop))
	h.placeAll("n1")
	for _, bad := range []SecretChange{{Name: "db", Data: value}, {Name: "shop/empty"}, {Name: "shop/large", Data: make([]byte, MaxSecret+1)}} {
		h.refused(tree.ErrRefused, secretsSet(both.Secrets[0], bad))
		h.is("shop", "a running, b running, c running")
		if version := h.m.s.secrets[0].Version; version == h.index {
			t.Errorf("shop/db was set together with %s", bad.Name)
		}
	}
	restarts := 0
	for _, d := range h.must(both)[0].Decisions {
		if d.Path == "shop/a" && d.Verdict == tree.VerdictRestart {
			restarts++
		}
	}
	if restarts != 1 {
		t.Errorf("shop/a restarts %d times", restarts)
	}
}

// TestUnchangedSecret checks that an unchanged value restarts nothing, unless another value was committed
// after the leader compared them.
func TestUnchangedSecret(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(2), secretSet("shop/db", 9), applyTree(withSecret("shop/db")))
	same := secretSet("shop/db", 9)
	same.Secret.SameAs = h.index
	h.placeAll("n1")
	if res := h.must(same)[0]; len(res.Unchanged) != 1 || len(res.Decisions) > 0 || h.m.s.secrets[0].Version != same.Secret.SameAs {
		t.Errorf("the same value: %+v", res)
	}
	h.must(secretSet("shop/db", 5))
	if res := h.must(same)[0]; len(res.Unchanged) > 0 || h.m.s.secrets[0].Version != h.index {
		t.Errorf("after another value: %+v", res)
	}
}
