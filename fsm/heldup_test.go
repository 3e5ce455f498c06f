package fsm

import (
	"slices"
	"testing"
)

// TestHeldUpBy: a crashed child names the trees that it waits for, until they have stopped.
func TestHeldUpBy(t *testing.T) {
	h := chain(t)
	check := func(path string, want ...string) {
		t.Helper()
		h.m.View(func(v View) {
			if got := v.HeldUpBy(path); !slices.Equal(got, want) {
				t.Errorf("index %d: %s is held up by %q, want %q", h.index, path, got, want)
			}
		})
	}
	check("a/x")
	check("a/unknown")
	check("unknown/x")
	h.end("a/y")
	h.end("a/x")
	check("a/x", "b", "c")
	check("a/y") // no tree comes after it
	check("b/x", "c")
	check("c/x")
	h.end("c/x")
	check("a/x", "b")
	check("b/x")
	h.end("b/x")
	check("a/x")
}
