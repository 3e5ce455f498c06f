package main

import (
	"go/token"
	"slices"
	"testing"
	"time"
)

func TestTestsThatCaughtANeighbourComeFirst(t *testing.T) {
	cheap := test{name: testPattern("TestCheap"), cost: 10 * time.Millisecond}
	script := test{name: scriptPattern("pause.txt"), cost: 20 * time.Millisecond}
	property := test{name: testPattern("TestProperty"), cost: 200 * time.Millisecond}
	in := func(file, fn string) *mutant { return &mutant{fn: fn, pos: token.Position{Filename: file}} }
	var c catches
	c.addFailures(in("a.go", "first"), []byte("--- FAIL: TestScripts (0.01s)\n    --- FAIL: TestScripts/pause.txt/1 (0.01s)\n"))
	c.addFailures(in("a.go", "second"), []byte("--- FAIL: TestProperty (0.20s)\n"))
	for m, want := range map[*mutant][]test{
		in("b.go", "other"):  {cheap, script, property},
		in("a.go", "first"):  {script, cheap, property},
		in("a.go", "second"): {script, property, cheap},
	} {
		if got := c.sortTests(m, []test{property, script, cheap}); !slices.Equal(got, want) {
			t.Errorf("for %s: got %v, want %v", m.fn, got, want)
		}
	}
}
