package core

import (
	"errors"
	"fmt"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestOnlyANamedPoolHasNames(t *testing.T) {
	p := newTenants(t, "p named=4; w")
	for path, want := range map[string]string{"t/p": "[a b c] true map[n1:3] true", "t/w": "[] false map[] false", "t/none": "[] false map[] false"} {
		names, hasNames := p.tree.Names(path)
		counts, hasCounts := p.tree.CountPlacedNames(path)
		p.expect(want, names, hasNames, counts, hasCounts)
	}
	p.expect("map[t/p:[a b c]]", p.tree.AllNames())
	_, err := p.step(tree.ChangeNames{Path: "t/none", Add: []string{"a"}})
	p.expect("true", errors.Is(err, tree.ErrUnknown))
}

func TestNamesAboveMaxCountAgainstTheLimitOfChildren(t *testing.T) {
	p := newTenants(t, "p named=4")
	for pool, want := range map[string]string{"p named=4": "0", "p named=3": "0", "p named=1": "2"} {
		p.expect(want, p.tree.CountNamesAboveMax(new(p.editOf(pool).Spec)))
	}
	const room = tree.MaxChildren - 5 // two pools and three names
	p.expect("<nil>", p.tree.CanEdit(p.editOf(fmt.Sprint("p named=1\n  q pool=0:", room))))
	p.expectRefusal(p.editOf(fmt.Sprint("p named=1\n  q pool=0:", room+1)), "above their max")
}

// The pool is stopped, so no start marks the new instance. The rig takes the changes itself, so this test steps the tree directly.
func TestNewNameChangesItsInstanceItsPoolAndTheTree(t *testing.T) {
	p := newShop(t, failingLevel, "p named=4")
	p.play("stop t/p")
	_, err := p.tree.Step(tree.ChangeNames{Path: "t/p", Add: []string{"a"}}, tree.Stamp{Index: p.index + 1, Time: p.now})
	p.expect("<nil> [t t/p t/p/a]", err, sortedChanges(p.tree))
}

// After each step, the rig compares the counters and the digest with a recount.
func TestNameCanLeaveAndReturnWhileItsProcessStops(t *testing.T) {
	p := newTenants(t, "p named=4")
	pool := p.tree.nodes.byPath["t/p"]
	p.play("restart t/p/a", "names t/p remove=(a)")
	p.expect("0 map[]", pool.ending, batches(p.tree))
	p.play("names t/p add=(a)")
	p.expect("1", pool.ending)
	p.play("settle now")
	p.expectPool("done a=v1 b=v1 c=v1")
}

func TestRemovedNameLosesItsPlannedRestart(t *testing.T) {
	p := newTenants(t, "p named=4")
	p.play("restart t/p rolling")
	p.expect("3", len(p.tree.Planned()))
	p.play("names t/p remove=(c)")
	p.expect("2", len(p.tree.Planned()))
}

func TestNewNameIsNotTakenForAnExtraInstance(t *testing.T) {
	const spec = "t\n  p named=4\n  web replicas=2 update=1:10s:start_first"
	p := newPlayerAt(t, failingLevel, spec, "boot")
	p.edit(spec + " run=2")
	p.play("names t/p add=(a)")
	p.expect("true false", p.child("t/web/3").Extra, p.child("t/p/a").Extra)
}
