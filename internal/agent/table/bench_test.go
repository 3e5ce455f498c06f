package table

import (
	"context"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/process/functions"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/test/keepertest"
	"github.com/selfware/selfware/tree"
)

func TestMain(m *testing.M) {
	keepertest.Main()
	os.Exit(m.Run())
}

// BenchmarkStart compares the start of a function with that of a process, as an agent
// sees it: from its order to the word that the child is up. Both have their turn in each
// iteration, one right after the other. Of a process that is its exec: what the program
// does to come up is not in it.
func BenchmarkStart(b *testing.B) {
	tables := map[string]agent.Processes{"function": functionTable(b), "process": processes(b)}
	programs := map[string]*tree.Program{"function": {Func: "f"}, "process": {Argv: []string{"sleep", "1000"}}}
	took := make(map[string][]time.Duration)
	epoch := tree.Epoch(0)
	for b.Loop() {
		for _, kind := range []string{"function", "process"} {
			epoch++
			l, table := agent.Launch{Path: "t/c", Epoch: epoch, Program: programs[kind]}, tables[kind]
			begun := time.Now()
			if err := table.Start(l); err != nil {
				b.Fatal(err)
			}
			await(b, table, runner.Up)
			took[kind] = append(took[kind], time.Since(begun))
			table.Stop(l.Ref, "the benchmark")
			await(b, table, runner.Exited)
		}
	}
	b.ReportMetric(0, "ns/op") // of both together
	for kind, all := range took {
		slices.Sort(all)
		b.ReportMetric(float64(all[len(all)/2])/1e3, kind+"-median-µs")
		b.ReportMetric(float64(all[len(all)*99/100])/1e3, kind+"-p99-µs")
	}
}

func await(b *testing.B, table agent.Processes, kind runner.EventKind) {
	b.Helper()
	for e := range table.Events() {
		switch e.Kind {
		case kind:
			return
		case runner.Exited, runner.Failed:
			b.Fatalf("%v instead of %v", e, kind)
		}
	}
}

func functionTable(b *testing.B) agent.Processes {
	funcs := new(functions.Registry)
	if err := funcs.Register("f", untilDone); err != nil {
		b.Fatal(err)
	}
	t, err := New(Config{Node: "n1", Functions: funcs, Fatal: func(err error) { panic(err) }})
	if err != nil {
		b.Fatal(err)
	}
	runs(b, t.Run)
	return t
}

func processes(b *testing.B) agent.Processes {
	dir := b.TempDir()
	_, conns := keepertest.Start(b, dir, 1, keepertest.Options{})
	k, err := runner.Attach(conns[0])
	if err != nil {
		b.Fatal(err)
	}
	r, err := runner.New(runner.Config{Dir: dir, Keeper: k})
	if err != nil {
		b.Fatal(err)
	}
	runs(b, r.Run)
	return agent.Adapter(r)
}

// runs runs a table until the benchmark ends.
func runs(b *testing.B, run func(context.Context) error) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()
	b.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			b.Error(err)
		}
	})
}
