package supervisor

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestTroubled: of a host are the workers that ran there last and do not run although they should.
func TestTroubled(t *testing.T) {
	spec, err := parseSpec("shop one_for_one backoff=fixed:3s\n  web run=web\n  once run=once temporary\n  api run=api")
	if err != nil {
		t.Fatal(err)
	}
	r, err := newRig(t, spec)
	if err != nil {
		t.Fatal(err)
	}
	troubled := func(host string, want ...string) {
		t.Helper()
		var got []string
		for _, s := range r.tree.Troubled(host) {
			got = append(got, s.Path+" "+string(s.Phase))
		}
		if !slices.Equal(got, want) {
			t.Errorf("on %q: %q, want %q", host, got, want)
		}
	}
	r.must(tree.Start{Path: "shop"})
	troubled("", "shop/web pending", "shop/once pending", "shop/api pending")
	for did := true; did; {
		did, _ = r.obey([]string{"n1"})
	}
	troubled("")
	troubled("n1")
	for _, path := range []string{"shop/once", "shop/api"} {
		c, _ := r.tree.Child(path)
		r.must(tree.ChildEvent{Path: path, Epoch: c.Epoch, Type: tree.EventCrashed})
	}
	troubled("n1", "shop/once failed", "shop/api backoff")
	troubled("n2")
	r.must(tree.Stop{Path: "shop"})
	for did := true; did; {
		did, _ = r.obey([]string{"n1"})
	}
	troubled("n1")
}
