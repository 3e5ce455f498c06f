package supervisor_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/thejerf/suture/v4"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// These benchmarks compare with suture. In each iteration both have their turn, one right
// after the other, and each begins with a heap that was just collected: so whatever else
// the machine does meets both. What they report is the median of the turns. Where others
// use the machine as well, the time on a processor (cpu) says more than that on the clock.

// worker is a component of either. Both are given its name.
type worker struct {
	name string
	run  func(context.Context) error
}

func (w *worker) String() string                  { return w.name }
func (w *worker) Run(ctx context.Context) error   { return w.run(ctx) }
func (w *worker) Serve(ctx context.Context) error { return w.run(ctx) }

func newWorkers(n int, run func(context.Context) error) []*worker {
	workers := make([]*worker, n)
	for i := range workers {
		workers[i] = &worker{fmt.Sprint("c", i), run}
	}
	return workers
}

// rival is a supervisor of goroutines: it starts workers under one supervisor and gives
// what stops them all and waits for it.
type rival struct {
	name  string
	start func(b *testing.B, workers []*worker) (stop func())
}

var rivals = []rival{{"ours", startOurs}, {"suture", startSuture}}

// startOurs restarts at once and for ever, and logs nothing: its budget is more restarts in a
// millisecond than it can make.
func startOurs(b *testing.B, workers []*worker) func() {
	_, stop := startHandle(b, workers)
	return stop
}

func startHandle(b *testing.B, workers []*worker) (h *supervisor.Handle, stop func()) {
	build := supervisor.New("bench").WithLogger(slog.New(slog.DiscardHandler)).
		WithRestartPolicy(tree.RestartPolicy{MaxRestarts: tree.MaxRestarts, MaxSeconds: time.Millisecond})
	for _, w := range workers {
		build.AddChild(w.name, w)
	}
	sup, err := build.Build()
	if err != nil {
		b.Fatal(err)
	}
	h, err = sup.Start(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	return h, func() {
		if err := h.Stop(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
}

// startSuture restarts at once and for ever, and logs nothing.
func startSuture(b *testing.B, workers []*worker) func() {
	_, stop := serveSuture(b, workers)
	return stop
}

func serveSuture(b *testing.B, workers []*worker) (sup *suture.Supervisor, stop func()) {
	sup = suture.New("bench", suture.Spec{EventHook: func(suture.Event) {}, FailureThreshold: 1e18})
	for _, w := range workers {
		sup.Add(w)
	}
	ctx, cancel := context.WithCancel(b.Context())
	over := sup.ServeBackground(ctx)
	return sup, func() {
		cancel()
		if err := <-over; !errors.Is(err, context.Canceled) {
			b.Fatal(err)
		}
	}
}

// startBare is the floor: a goroutine and a context for each worker, and no supervisor.
func startBare(_ *testing.B, workers []*worker) func() {
	var all sync.WaitGroup
	cancels := make([]context.CancelFunc, len(workers))
	for i, w := range workers {
		ctx, cancel := context.WithCancel(context.Background())
		cancels[i] = cancel
		all.Go(func() {
			for w.run(ctx) != nil {
			}
		})
	}
	return func() {
		for _, cancel := range cancels {
			cancel()
		}
		all.Wait()
	}
}

// figures are what was measured, by unit: one value a turn.
type figures map[string][]float64

func (f figures) add(r rival, unit string, value float64) {
	f[r.name+"-"+unit] = append(f[r.name+"-"+unit], value)
}

func (f figures) report(b *testing.B) {
	b.ReportMetric(0, "ns/op") // of both together
	for unit, values := range f {
		slices.Sort(values)
		b.ReportMetric(values[len(values)/2], unit)
	}
}

// watch has the time on the clock and on a processor.
type watch struct {
	clock time.Time
	cpu   time.Duration
}

func look() watch {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return watch{time.Now(), time.Duration(u.Utime.Nano() + u.Stime.Nano())}
}

// span is how long something took, all its parts together.
type span struct{ clock, cpu time.Duration }

func (s *span) since(w watch) {
	now := look()
	s.clock += now.clock.Sub(w.clock)
	s.cpu += now.cpu - w.cpu
}

// took adds what one of n took.
func (f figures) took(s span, r rival, what string, n int) {
	f.add(r, what+"-ns", float64(s.clock)/float64(n))
	f.add(r, what+"-cpu-ns", float64(s.cpu)/float64(n))
}

var errBench = errors.New("failed")

// BenchmarkLocalRestart: one child fails again and again. In a storm it does so at once:
// each is from one call of its Run to the next. Calm, it does so when it is told to,
// after a moment in which its supervisor has nothing to do. Latency is from its
// return, or its panic, to the next call.
func BenchmarkLocalRestart(b *testing.B) {
	for _, c := range []struct {
		name string
		calm bool
		fail func() error
	}{
		{"calm/error", true, func() error { return errBench }},
		{"calm/panic", true, func() error { panic(errBench) }},
		{"storm/error", false, func() error { return errBench }},
		{"storm/panic", false, func() error { panic(errBench) }},
	} {
		b.Run(c.name, func(b *testing.B) {
			f := make(figures)
			for b.Loop() {
				for _, r := range rivals {
					benchRestart(b, r, c.calm, c.fail, f)
				}
			}
			f.report(b)
		})
	}
}

// restarts is how many there are in one turn: enough for several collections.
const restarts = 10_000

func benchRestart(b *testing.B, r rival, calm bool, fail func() error, f figures) {
	var failed time.Time
	came := make(chan int, 1)
	die := make(chan struct{})
	samples := make([]time.Duration, 0, restarts)
	component := func(ctx context.Context) error {
		if !failed.IsZero() {
			samples = append(samples, time.Since(failed))
		}
		n := len(samples)
		if calm || n == restarts {
			came <- n
			select {
			case <-ctx.Done():
				return nil
			case <-die:
			}
		}
		failed = time.Now()
		return fail()
	}
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	begun := look()
	stop := r.start(b, newWorkers(1, component))
	for n := range came {
		if n == restarts {
			break
		}
		for range 100 { // let the supervisor come to rest
			runtime.Gosched()
		}
		die <- struct{}{}
	}
	if !calm {
		var all span
		all.since(begun)
		f.took(all, r, "each", restarts)
	}
	runtime.ReadMemStats(&after)
	stop()
	slices.Sort(samples)
	f.add(r, "median-ns", float64(samples[restarts/2]))
	f.add(r, "p99-ns", float64(samples[restarts*99/100]))
	f.add(r, "B", float64(after.TotalAlloc-before.TotalAlloc)/restarts)
}

// round is what all children are in until it ends: then all fail.
type round struct {
	up  sync.WaitGroup
	end chan struct{}
}

func newRound(n int) *round {
	r := &round{end: make(chan struct{})}
	r.up.Add(n)
	return r
}

// BenchmarkLocalMany: many children under one supervisor start, all fail at once and
// are restarted, and stop. 1,000 do so again and again in one turn, for several
// collections: into a single start falls one or none, which a few bytes decide.
func BenchmarkLocalMany(b *testing.B) {
	empty := inUse()
	for _, n := range []int{1_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			f := make(figures)
			for b.Loop() {
				for _, r := range append(rivals, rival{"bare", startBare}) {
					benchMany(b, r, n, empty, f)
				}
			}
			f.report(b)
		})
	}
}

// starts is how many children are started in one turn, if they are not more at once.
const starts = 20_000

func benchMany(b *testing.B, r rival, n int, empty int64, f figures) {
	var now atomic.Pointer[round]
	workers := newWorkers(n, func(ctx context.Context) error {
		r := now.Load()
		r.up.Done()
		select {
		case <-ctx.Done():
			return nil
		case <-r.end:
			return errBench
		}
	})
	runtime.GC()
	var start, restart, halt span
	rounds := max(1, starts/n)
	for i := range rounds {
		first, second := newRound(n), newRound(n)
		now.Store(first)
		begun := look()
		stop := r.start(b, workers)
		first.up.Wait()
		start.since(begun)
		if i == 0 {
			f.add(r, "B", float64(inUse()-empty)/float64(n))
		}

		now.Store(second)
		begun = look()
		close(first.end)
		second.up.Wait()
		restart.since(begun)

		begun = look()
		stop()
		halt.since(begun)
	}
	f.took(start, r, "start", n*rounds)
	f.took(restart, r, "restart", n*rounds)
	f.took(halt, r, "stop", n*rounds)
}

// inUse is the memory of heap and stacks after a collection. What the runtime keeps of
// goroutines that have ended counts: the next turn uses it again.
func inUse() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}
