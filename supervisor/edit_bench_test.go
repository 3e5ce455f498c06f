package supervisor_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/thejerf/suture/v4"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// editor adds and removes the workers of a running supervisor, by their index. remove waits until the worker has
// returned.
type editor struct {
	add, remove func(i int) error
	stop        func()
}

func newOurEditor(b *testing.B, workers []*worker) editor {
	h, stop := startHandle(b, nil)
	return editor{
		add:    func(i int) error { return h.Add("", supervisor.Child{ID: workers[i].name, Component: workers[i]}) },
		remove: func(i int) error { return h.Remove(context.Background(), workers[i].name) },
		stop:   stop,
	}
}

func newSutureEditor(b *testing.B, workers []*worker) editor {
	serves := make(chan struct{})
	sup, stop := serveSuture(b, newWorkers(1, func(context.Context) error { close(serves); return suture.ErrDoNotRestart }))
	<-serves
	tokens := make([]suture.ServiceToken, len(workers))
	return editor{
		add:    func(i int) error { tokens[i] = sup.Add(workers[i]); return nil },
		remove: func(i int) error { return sup.RemoveAndWait(tokens[i], 0) },
		stop:   stop,
	}
}

// BenchmarkLocalEdit: children are added one by one. Then, again and again, a random child is removed and returns, and
// a new child is added and runs. A turn has enough such pairs for several collections.
func BenchmarkLocalEdit(b *testing.B) {
	up := make(chan struct{})
	run := func(ctx context.Context) error {
		up <- struct{}{}
		<-ctx.Done()
		return nil
	}
	for _, n := range []int{100, 1_000, 10_000, tree.MaxChildren} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			f, workers := make(figures), newWorkers(n, run)
			for b.Loop() {
				benchEdit(b, rivals[0], newOurEditor(b, workers), n, up, f)
				benchEdit(b, rivals[1], newSutureEditor(b, workers), n, up, f)
			}
			f.report(b)
		})
	}
}

func benchEdit(b *testing.B, r rival, e editor, n int, up <-chan struct{}, f figures) {
	defer e.stop()
	addAndWait := func(i int) {
		if err := e.add(i); err != nil {
			b.Fatal(err)
		}
		<-up
	}
	var fill, churn span
	runtime.GC()
	begun := look()
	for i := range n {
		addAndWait(i)
	}
	fill.since(begun)

	var before, after runtime.MemStats
	random, pairs := rand.New(rand.NewPCG(1, 2)), max(20_000, 2*n)
	runtime.ReadMemStats(&before)
	begun = look()
	for range pairs {
		i := random.IntN(n)
		if err := e.remove(i); err != nil {
			b.Fatal(err)
		}
		addAndWait(i)
	}
	churn.since(begun)
	runtime.ReadMemStats(&after)
	f.add(r, "add-cpu-ns", float64(fill.cpu)/float64(n))
	f.add(r, "pair-cpu-ns", float64(churn.cpu)/float64(pairs))
	f.add(r, "B", float64(after.TotalAlloc-before.TotalAlloc)/float64(pairs))
	f.add(r, "allocs", float64(after.Mallocs-before.Mallocs)/float64(pairs))
}

// BenchmarkLocalRemoveAll: all children are removed in random order without waiting, and return only after that.
func BenchmarkLocalRemoveAll(b *testing.B) {
	noWait, cancel := context.WithCancel(context.Background())
	cancel()
	for _, n := range []int{1_000, 10_000, tree.MaxChildren} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			f := make(figures)
			for b.Loop() {
				r, order := newRound(n), rand.New(rand.NewPCG(1, 2)).Perm(n)
				workers := newWorkers(n, func(context.Context) error { r.up.Done(); <-r.end; return nil })
				h, stop := startHandle(b, workers)
				r.up.Wait()
				runtime.GC()
				var all span
				begun := look()
				for _, i := range order {
					_ = h.Remove(noWait, workers[i].name) // the error says that it is still stopping
				}
				close(r.end)
				stop()
				all.since(begun)
				f.took(all, rivals[0], "each", n)
			}
			f.report(b)
		})
	}
}
