package route

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/internal/wire/link"
)

func TestStories(t *testing.T) {
	table := make(Table)
	datadriven.RunTest(t, "testdata/exclusive.txt", func(t *testing.T, d *datadriven.TestData) (out string) {
		var run fence.Token
		if d.ScanArgs(t, "run", &run.Epoch); table.Raise("w", run) {
			out = "open connections must end\n"
		}
		switch d.Cmd {
		case "enter":
			out += [...]string{"admit", "wait", "refuse"}[table.Enter("w", run)]
		case "leave":
			table.Leave("w", run)
		}
		return out
	})
}

// TestNeverBackNeverTwo: under random routes, answers and ends, a connection is admitted exactly if its run is the
// latest that was named, and no other is heard.
func TestNeverBackNeverTwo(t *testing.T) {
	admitted := reach.NewCounter(t, "admissions")
	refused := reach.NewCounter(t, "refusals")
	for seed := range uint64(300) {
		rng, table := rand.New(rand.NewPCG(seed, 0)), make(Table)
		var named, open []fence.Token
		for step := range uint64(200) {
			if len(open) > 0 && rng.IntN(3) == 0 {
				table.Leave("w", open[0])
				open = open[1:]
			}
			at := step/10 + rng.Uint64N(3)
			run := fence.Token{Generation: 1 + at/5, Epoch: at % 5}
			table.Raise("w", run)
			if named = append(named, run); rng.IntN(3) == 0 {
				continue // it was a route
			}
			want := run == slices.MaxFunc(named, fence.Token.Compare) && !slices.ContainsFunc(open, func(o fence.Token) bool { return o != run })
			admitted.CountIf(want)
			refused.CountIf(!want)
			if got := table.Enter("w", run); (got == Admit) != want {
				t.Fatalf("seed %d, step %d: verdict %d for %v, with %v open", seed, step, got, run, open)
			} else if want {
				open = append(open, run)
			}
		}
	}
}

func TestNext(t *testing.T) {
	table, rng := make(Table), rand.New(rand.NewPCG(1, 0))
	var route []link.Backend
	for _, path := range []string{"avoided", "busy", "a", "b"} {
		route = append(route, link.Backend{Path: path})
	}
	table.Avoid("avoided", 10)
	table.Count("busy", 1)
	var chosen [4]int
	for range 1000 {
		chosen[table.Next(route, 9, rng.IntN)]++
	}
	if chosen[0]+chosen[1] > 0 || min(chosen[2], chosen[3]) < 400 || table.Next(route[:2], 10, rng.IntN) != 0 {
		t.Error(chosen)
	}
}
