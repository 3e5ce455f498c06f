package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// specsWithPorts returns trees that have one port each.
func specsWithPorts(count int) (specs []*tree.Spec) {
	for i := range count {
		specs = append(specs, withPorts(fmt.Sprint("t", i), 0, tree.Port{At: 1000 + i}).Tree)
	}
	return specs
}

func TestCheckOfBatchGrowsLinearly(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(MaxLevel))
	countAllocations := func(trees int) (count float64) {
		specs := specsWithPorts(trees)
		h.m.View(func(v View) { count = testing.AllocsPerRun(1, func() { v.Refusals(specs...) }) })
		return count
	}
	if few, many := countAllocations(30), countAllocations(300); many > 11*few {
		t.Errorf("30 trees need %v allocations, and 300 need %v", few, many)
	}
}

func TestEachSpecOfBatchHasItsOwnRefusal(t *testing.T) {
	h := newHarness(t, "n1")
	h.must(raiseTo(MaxLevel), withPorts("stays", 0, tree.Port{At: 1}), withPorts("moves", 0, tree.Port{At: 2}))
	cases := []struct {
		name  string
		at    int
		owner string // "" if the port is free
	}{
		{"moves", 3, ""},
		{"follows", 2, ""},
		{"a", 1, "stays/a:p0"}, // the tree that runs is named before the other spec
		{"b", 1, "stays/a:p0"},
		{"c", 4, "d/a:p0"},
		{"d", 4, "c/a:p0"},
	}
	var specs []*tree.Spec
	for _, c := range cases {
		specs = append(specs, withPorts(c.name, 0, tree.Port{At: c.at}).Tree)
	}
	h.m.View(func(v View) {
		for i, err := range v.Refusals(specs...) {
			if c := cases[i]; (err == nil) != (c.owner == "") || !strings.Contains(fmt.Sprint(err), c.owner) {
				t.Errorf("%s gets %v, but the owner of its port is %q", c.name, err, c.owner)
			}
		}
	})
}
