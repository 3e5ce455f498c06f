package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// editNetworks applies a tree whose workers run from images. networks has the network of each worker, in order.
func editNetworks(t *testing.T, p player, text, networks string) {
	t.Helper()
	spec, err := parseSpec(text)
	if err != nil {
		t.Fatal(err)
	}
	spec.Networks = make(map[string]tree.Network)
	for i, name := range strings.Fields(networks) {
		c := &spec.Children[i]
		spec.Networks[name] = tree.Network{Internal: name == "back"}
		c.Networks, c.Program.Container = []string{name}, &tree.Container{Image: "box"}
	}
	p.must(tree.Edit{Spec: spec, By: "ann"})
}

// describeReach lists what the worker a reaches.
func describeReach(p player) string {
	var all []string
	for _, id := range []string{"b", "c"} {
		if p.tree.Reach().Connects("shop/a", "shop/"+id) {
			all = append(all, id)
		}
	}
	if p.tree.Reach().LeadsOutside("shop/a") {
		all = append(all, "outside")
	}
	return strings.Join(all, " ")
}

func TestEarlierNetworksLastUntilTheRolloutEnds(t *testing.T) {
	const first, second = "shop update=1:10s\n  a\n  b\n  c", "shop update=1:10s\n  a run=v2\n  b run=v2\n  c"
	finish := func(p player) {
		for range 4 {
			p.playHistory("settle now, wait 10s")
		}
	}
	p := newPlayerAt(t, 9, first, "start", "settle")
	editNetworks(t, p, first, "back back front")
	p.expect("b c outside", describeReach(p))
	finish(p)
	p.expect("b", describeReach(p))

	editNetworks(t, p, second, "front back front")
	p.expect("b c outside", describeReach(p))
	p.play("settle now", "revert")
	p.expect("b c outside", describeReach(p))
	finish(p)
	p.expect("b", describeReach(p))

	editNetworks(t, p, first, "front back front")
	p.expect("c outside", describeReach(p))
}

func TestRemovedWorkerKeepsItsNetworksWhileItStops(t *testing.T) {
	p := newPlayerAt(t, 9, "shop\n  b\n  c\n  a", "start", "settle")
	editNetworks(t, p, "shop\n  b\n  c\n  a", "back front back")
	p.play("settle")
	editNetworks(t, p, "shop\n  b\n  c", "back front")
	p.expect("b", describeReach(p))
	p.play("settle")
	p.expect("", describeReach(p))
}
