package api

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/netreach"
)

func TestPlanSaysWhatNetworksCutOff(t *testing.T) {
	image := &tree.Program{Container: new(tree.Container)}
	running := &tree.Spec{Name: "shop", Children: []tree.ChildSpec{{ID: "proxy", Program: image}, {ID: "app", Program: image}, {ID: "db", Program: image}}}
	next := &tree.Spec{Name: "shop", Networks: map[string]tree.Network{"back": {Internal: true}}, Children: slices.Clone(running.Children)}
	next.Children[1].Networks, next.Children[2].Networks = []string{"back", tree.DefaultNetwork}, []string{"back"}
	want := []string{
		"because of its networks, shop/proxy will no longer reach db",
		"because of its networks, shop/db will no longer reach proxy and anything outside the tree",
	}
	if got := describeLostReach(running, next); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := describeLostReach(next, next); got != nil {
		t.Errorf("the second deploy has the notes %q", got)
	}
}

func TestPlanSaysThatNamesAreKeptApart(t *testing.T) {
	pool := tree.ChildSpec{ID: "tenants", Pool: &tree.Pool{Named: true}, Program: &tree.Program{Container: new(tree.Container)}}
	running := &tree.Spec{Name: "saas", Children: []tree.ChildSpec{pool}}
	next := &tree.Spec{Name: "saas", HasLevel9Rules: true, Children: running.Children}
	want := "an instance of saas/tenants will no longer reach the instances with other names in tenants; if it must, give their network `across_names: true`"
	if got := describeLostReach(running, next); !netreach.SeparatesContainers(next) || !slices.Equal(got, []string{want}) {
		t.Errorf("got %q", got)
	}
	next.Networks = map[string]tree.Network{tree.DefaultNetwork: {AcrossNames: true}}
	if got := describeLostReach(running, next); got != nil {
		t.Errorf("with across_names: got %q", got)
	}
}
