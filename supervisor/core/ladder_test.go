package core

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestLadder checks the restart limits from a worker up to the root.
func TestLadder(t *testing.T) {
	p := newPlayer(t, `shop max=2 in=1m retry_after=1h one_for_all
  first
  s supervisor rest_for_one max=3 in=10s backoff=exponential:1s:1m
    a
    b
    c replicas=2`, "start", "settle", "at 2s", "crash shop/s/b", "settle", "at 5s", "crash shop/s/b")
	top := Rung{Path: "shop/s", Budget: tree.Budget{Max: 2, Period: time.Minute}, Workers: 5, Ends: "shop", RetryAfter: time.Hour}
	for now, want := range map[time.Duration]Rung{
		12 * time.Second: {Budget: tree.Budget{Used: 2}, Frees: 12 * time.Second, Delay: 4 * time.Second},
		13 * time.Second: {Budget: tree.Budget{Used: 1}, Frees: 15 * time.Second, Delay: 2 * time.Second},
		16 * time.Second: {Delay: time.Second},
	} {
		want.Path, want.Workers, want.Budget.Max, want.Budget.Period = "shop/s/b", 3, 3, 10*time.Second
		if got := p.tree.Ladder("shop/s/b", now); !slices.Equal(got, []Rung{want, top}) {
			t.Errorf("at %v: got %+v, want %+v", now, got, []Rung{want, top})
		}
	}
}

// TestLadderEnds checks where the escalation of each child ends.
func TestLadderEnds(t *testing.T) {
	p := newPlayer(t, `shop
  own on_exhausted=5m
  retried supervisor on_exhausted=10m
    a
  batch supervisor transient
    a
  once temporary
  job schedule=manual`)
	for path, want := range map[string]string{"shop/own": "1 shop/own 5m0s", "shop/retried/a": "1 shop/retried 10m0s", "shop/batch/a": "1 shop/batch 0s"} {
		rungs := p.tree.Ladder(path, 0)
		p.expect(want, len(rungs), rungs[0].Ends, rungs[0].RetryAfter)
	}
	for _, path := range []string{"shop", "shop/x", "shop/once", "shop/job"} {
		p.expect("[]", p.tree.Ladder(path, 0))
	}
}

func TestOutline(t *testing.T) {
	p := newPlayer(t, "shop one_for_all in=10s\n  a", "start", "settle", "crash shop/a")
	root, ok := p.tree.Outline("shop", 0)
	p.expect("true shop one_for_all 1", ok, root.Path, root.Strategy, root.Below.Len())
	early, _ := p.tree.Outline("shop/a", 10*time.Second)
	late, _ := p.tree.Outline("shop/a", 11*time.Second)
	p.expect("1 0", early.Budget.Used, late.Budget.Used)
	_, ok = p.tree.Outline("shop/x", 0)
	p.expect("false", ok)
}
