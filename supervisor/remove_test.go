package supervisor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

// listPaths returns the paths of all children, without the name of the supervisor.
func listPaths(h *Handle) string {
	var paths []string
	for _, c := range h.Children() {
		paths = append(paths, strings.TrimPrefix(c.Path, h.Name()+"/"))
	}
	return strings.Join(paths, " ")
}

func autoRemoved(id string, c Component) Child {
	return Child{ID: id, RestartType: tree.Temporary, AutoRemove: true, Component: c}
}

func TestLocalAutoRemoveAfterAnyEnd(t *testing.T) {
	for verdict, end := range map[string]func() error{
		"finish": func() error { return nil },
		"fail":   func() error { panic("boom") },
	} {
		synctest.Test(t, func(t *testing.T) {
			d, decisions := newDiary(), newDiary()
			h := start(t, New("t").WithEvents(func(e Entry) {
				if e.Decision != nil {
					decisions.note("%s", e.Decision.Verdict)
				}
			}).Add(autoRemoved("a", d.failing("a", time.Second, end))))
			time.Sleep(time.Minute)
			expect(t, decisions.read(), "0s start, 0s up, 1s "+verdict+", 1s remove")
			expect(t, listPaths(h), "")
			expectError(t, h.Ready(t.Context()), nil)
			expectError(t, h.Add("", autoRemoved("a", d.worker("a"))), nil)
			stop(t, h)
		})
	}
}

func TestLocalAutoRemoveNeverRunsAgain(t *testing.T) {
	for _, in := range []tree.Input{
		tree.Stop{Path: "a"}, tree.Restart{Path: "a"}, tree.Restart{Path: "t"}, tree.Restart{Path: "first", Group: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := newDiary()
			h := start(t, New("t").WithStrategy(tree.OneForAll).Add(newDiary().readyChild("first")).Add(autoRemoved("a", d.worker("a"))))
			d.read()
			_, err := h.Do(in)
			expectError(t, err, nil)
			time.Sleep(time.Minute)
			expect(t, d.read()+"; "+listPaths(h), "0s -a; first")
			expectError(t, h.Ready(t.Context()), nil)
			stop(t, h)
		})
	}
}

func TestLocalAutoRemoveKeepsTheIDOfAStuckChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		a := autoRemoved("a", d.deaf("a", time.Hour))
		h := start(t, New("t").Add(a))
		d.read()
		_, err := h.Do(tree.Restart{Path: "t"})
		expectError(t, err, nil)
		time.Sleep(time.Minute)
		expectError(t, h.Add("", a), ErrIDTaken)
		expectError(t, h.Ready(t.Context()), nil)
		time.Sleep(time.Hour)
		expect(t, d.read()+"; "+listPaths(h), "1h0m0s -a; ")
		stop(t, h)
	})
}

func TestLocalAutoRemoveStillEndsItsSupervisor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").Add(autoRemoved("a", d.failing("a", 0, func() error { return Escalate(errBroken) }))))
		expectError(t, h.Wait(), errBroken)

		a := autoRemoved("a", d.failing("a", time.Second, broken))
		a.Significant = true
		h = start(t, New("t").WithAutoShutdown(tree.AutoAny).Add(a))
		d.read()
		_, err := h.Do(tree.Pause{Path: "t"})
		expectError(t, err, nil)
		time.Sleep(time.Minute)
		_, err = h.Do(tree.Resume{Path: "t"})
		expectError(t, err, nil)
		expectError(t, h.Wait(), nil)
		expect(t, listPaths(h), "")
	})
}

func TestLocalSelf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got *Handle
		var path string
		leaves := ComponentFunc(func(ctx context.Context) error {
			got, path = Self(ctx)
			expectError(t, got.Remove(ctx, path), context.Canceled)
			return nil
		})
		h := start(t, New("t").AddChild("s", buildNested(t, New("inner").AddChild("a", leaves))))
		synctest.Wait()
		if got != h || path != "t/s/a" || listPaths(h) != "s" {
			t.Errorf("Self returned %p and %q, not %p; the children are %q", got, path, h, listPaths(h))
		}
		if h, path := Self(WithSigns(t.Context(), Signs{})); h != nil || path != "" {
			t.Errorf("Self returned %p and %q outside a supervisor", h, path)
		}
		stop(t, h)
	})
}

func TestLocalIDTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := Child{ID: "a", Component: newDiary().worker("a")}
		h := start(t, New("t").Add(a))
		err := h.Add("", a)
		expect(t, err.Error(), "refused: cannot add t/a: its id is taken; remove that child first")
		expectError(t, err, ErrIDTaken)
		expectError(t, errors.Unwrap(err), ErrRefused)
		expectError(t, ErrIDTaken, ErrRefused)
		if err := h.Add("a", a); errors.Is(err, ErrIDTaken) {
			t.Errorf("another refusal is ErrIDTaken: %v", err)
		}
		stop(t, h)
	})
}

func TestLocalAddedChildrenKeepTheirOrderInReusedSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").WithStrategy(tree.RestForOne).Add(d.readyChild("a")).Add(d.readyChild("b")).Add(d.readyChild("c")))
		expectError(t, h.Remove(t.Context(), "a"), nil)
		expectError(t, h.Remove(t.Context(), "b"), nil)
		expectError(t, h.Add("", d.readyChild("d")), nil)
		expectError(t, h.Add("", d.readyChild("e")), nil)
		d.read()
		expect(t, fmt.Sprint(h.Alive()), "[t/c t/d t/e]")
		expect(t, fmt.Sprint(len(h.Why("e"))), "2")
		stop(t, h)
	})
}

func TestLocalEachRemovalKeepsItsCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n = 5 * minStopCauses
		d, h := newDiary(), start(t, New("t").WithStrategy(tree.RestForOne))
		slow := ComponentFunc(func(ctx context.Context) error {
			<-ctx.Done()
			d.note("%v", context.Cause(ctx))
			time.Sleep(time.Second)
			return nil
		})
		for i := range n {
			expectError(t, h.Add("", Child{ID: fmt.Sprint(i), Component: slow}), nil)
		}
		expectError(t, h.Ready(t.Context()), nil)
		for i := n - 1; i >= 0; i-- { // each must wait for the later ones
			expectError(t, h.Remove(cancelledContext(), fmt.Sprint(i)), context.Canceled)
		}
		expectError(t, h.Remove(t.Context(), "0"), nil)
		expect(t, fmt.Sprint(strings.Count(d.read(), "asked by Handle.Remove"), listPaths(h)), fmt.Sprint(n))
		stop(t, h)
	})
}

// runShortChildren adds count children with AutoRemove, 100 at a time, and returns the size of the heap afterwards.
// The ids of the children begin with first.
func runShortChildren(t testing.TB, h *Handle, first, count int) int64 {
	for i := first; i < first+count; i += 100 {
		var returned sync.WaitGroup
		returned.Add(100)
		end := make(chan struct{})
		waits := ComponentFunc(func(context.Context) error { <-end; returned.Done(); return nil })
		for id := i; id < i+100; id++ {
			if err := h.Add("", autoRemoved(fmt.Sprint(id), waits)); err != nil {
				t.Fatal(err)
			}
		}
		close(end)
		returned.Wait()
	}
	for len(h.Children()) > 0 { // each component has returned, so the last ones leave in a moment
		runtime.Gosched()
	}
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// measureHeapGrowth returns the size of the heap after the first short children, and after all of them.
func measureHeapGrowth(t testing.TB, first, all int) (before, after int64) {
	s, err := New("t").WithLogger(slog.New(slog.DiscardHandler)).Build()
	if err != nil {
		t.Fatal(err)
	}
	h, _ := s.Start(t.Context()) // it does not run yet, so there is no error
	before, after = runShortChildren(t, h, 0, first), runShortChildren(t, h, first, all-first)
	if err := h.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	return before, after
}

func TestLocalAutoRemoveLeavesNoMemory(t *testing.T) {
	if before, after := measureHeapGrowth(t, 1_000, 11_000); after-before > 300_000 {
		t.Errorf("10,000 children that have left keep %d bytes", after-before)
	}
}

// BenchmarkLocalAutoRemove reports the heap after 10,000 and after a million children that each ran and left.
func BenchmarkLocalAutoRemove(b *testing.B) {
	for b.Loop() {
		before, after := measureHeapGrowth(b, 10_000, 1_000_000)
		b.ReportMetric(float64(before), "first-heap-B")
		b.ReportMetric(float64(after), "last-heap-B")
	}
	b.ReportMetric(0, "ns/op")
}
