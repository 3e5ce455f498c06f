package supervisor

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

func cancelledContext() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func expectError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got the error %v, want %v", got, want)
	}
}

func buildNested(t *testing.T, b *Builder) *Supervisor {
	t.Helper()
	s, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// readyChild returns a child that notes its start before it is up, and needs a second to stop.
func (d *diary) readyChild(id string) Child {
	return Child{ID: id, Ready: true, Component: ComponentFunc(func(ctx context.Context) error {
		d.note("+%s", id)
		Ready(ctx)
		<-ctx.Done()
		time.Sleep(time.Second)
		d.note("-%s", id)
		return nil
	})}
}

func TestLocalEditKeepsSiblingsAndWindows(t *testing.T) {
	for _, strategy := range []tree.Strategy{tree.OneForOne, tree.OneForAll, tree.RestForOne} {
		synctest.Test(t, func(t *testing.T) {
			d, b := newDiary(), New("t").WithStrategy(strategy).WithRestartPolicy(policy(1))
			for _, id := range []string{"a", "b", "c", "d"} { // the last three share one spec
				b.AddChild(id, d.worker(id))
			}
			h := start(t, b)
			d.read()
			expectError(t, h.Send(Crashed("d", nil)), nil)
			d.read()
			history := fmt.Sprint(h.Why("d"))
			expectError(t, h.Remove(t.Context(), "b"), nil)
			expectError(t, h.Add("", d.readyChild("e")), nil)
			expect(t, d.read(), "0s -b, 0s +e")
			expect(t, fmt.Sprint(h.Alive()), "[t/a t/c t/d t/e]")
			expect(t, fmt.Sprint(h.Why("d")), history)
			expectError(t, h.Send(Crashed("d", nil)), nil)
			expectError(t, h.Wait(), ErrExhausted)

			h, err := h.loop.sup.Start(t.Context())
			expectError(t, err, nil)
			d.read()
			expect(t, fmt.Sprint(h.Alive()), "[t/a t/b t/c t/d]")
			stop(t, h)
		})
	}
}

func TestLocalRemoveKeepsTheIDUntilReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").AddChild("a", d.deaf("a", time.Hour)))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		expectError(t, h.Remove(ctx, "a"), context.DeadlineExceeded)
		expectError(t, h.Add("", d.readyChild("a")), ErrRefused)
		_, err := h.Do(tree.Start{Path: "a"})
		expectError(t, err, ErrRefused)
		_, err = h.Do(tree.Start{Path: "t"})
		expectError(t, err, nil)
		expectError(t, h.Ready(t.Context()), nil)
		expect(t, fmt.Sprint(h.Alive()), "[t/a]")
		expectError(t, h.Remove(t.Context(), "a"), nil)
		expectError(t, h.Send(Crashed("a", nil)), ErrUnknown)
		expectError(t, h.Add("", d.readyChild("a")), nil)
		expect(t, d.read(), "0s +a, 1h0m0s -a, 1h0m0s +a")
		stop(t, h)
	})
}

func TestLocalReadyDoesNotWaitForARemovedChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").AddChild("a", d.deaf("a", time.Hour)).AddChild("b", d.worker("b")))
		d.read()
		expectError(t, h.Remove(cancelledContext(), "a"), context.Canceled)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		expectError(t, h.Ready(ctx), nil)
		expectError(t, h.Remove(t.Context(), "a"), nil)
		stop(t, h)
	})
}

func TestLocalEditNestedSupervisor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, decisions := newDiary(), newDiary()
		h := start(t, New("t").AddChild("outer", buildNested(t, New("outer"))))
		inner := buildNested(t, New("inner").WithStrategy(tree.RestForOne).Add(d.readyChild("a")).WithEvents(func(e Entry) {
			if e.Decision != nil && e.Decision.Path == "t/outer/inner/a" {
				decisions.note("%s", e.Decision.Verdict)
			}
		}))
		expectError(t, h.Add("outer", Child{ID: "inner", Component: inner}), nil)
		expectError(t, h.Add("outer/inner", d.readyChild("b")), nil)
		expectError(t, h.Ready(t.Context()), nil)
		expectError(t, h.Remove(cancelledContext(), "outer"), context.Canceled)
		expectError(t, h.Add("outer/inner", d.readyChild("c")), ErrRefused)
		expectError(t, h.Remove(t.Context(), "outer/inner/a"), nil)
		expect(t, d.read(), "0s +a, 0s +b, 1s -b, 2s -a")
		expect(t, decisions.read(), "0s start, 0s up, 0s stop, 2s stopped, 2s remove")
		stop(t, h)
		if len(h.Children()) > 0 || len(h.loop.log.listeners) > 0 {
			t.Errorf("left over: %v, %v", h.Children(), h.loop.log.listeners)
		}
	})
}

func TestLocalEditDuringRestartAndShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").WithStrategy(tree.OneForAll).Add(d.readyChild("a")).Add(d.readyChild("b")))
		d.read()
		_, err := h.Do(tree.Restart{Path: "t"})
		expectError(t, err, nil)
		expectError(t, h.Add("", d.readyChild("c")), nil)
		expectError(t, h.Remove(t.Context(), "b"), nil)
		expectError(t, h.Ready(t.Context()), nil)
		expect(t, d.read(), "1s -b, 2s -a, 2s +a, 2s +c")

		var calls sync.WaitGroup
		calls.Go(func() { expectError(t, h.Remove(t.Context(), "c"), nil) })
		synctest.Wait()
		calls.Go(func() { stop(t, h) })
		for _, wait := range []func(){synctest.Wait, calls.Wait} {
			wait()
			expectError(t, h.Add("", d.readyChild("late")), ErrStopped)
			expectError(t, h.Remove(t.Context(), "a"), ErrStopped)
		}
		expect(t, d.read(), "3s -c, 4s -a")
	})
}

func TestLocalEditFromAComponent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").WithStrategy(tree.OneForAll))
		expectError(t, h.Add("", Child{ID: "first", Ready: true, Component: ComponentFunc(func(ctx context.Context) error {
			expectError(t, h.Add("", d.readyChild("next")), nil)
			expectError(t, h.Remove(ctx, "first"), context.Canceled)
			return nil
		})}), nil)
		expect(t, d.read(), "0s +next")
		expect(t, fmt.Sprint(len(h.Children()), h.Alive()), "1 [t/next]")
		stop(t, h)
	})
}

func TestLocalEditRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		idle := newDiary().worker("idle")
		h := start(t, New("t").WithRestartPolicy(tree.RestartPolicy{MaxSeconds: 1}).AddChild("a", idle).
			Add(Child{ID: "many", Replicas: 2, Component: idle}).AddChild("down", buildNested(t, New("down"))))
		_, err := h.Do(tree.Stop{Path: "down"})
		expectError(t, err, nil)
		for parent, want := range map[string]error{"": ErrRefused, "a": ErrRefused, "many": ErrRefused, "down": ErrRefused, "none": ErrUnknown} {
			expectError(t, h.Add(parent, Child{ID: "a", Component: idle}), want)
		}
		for path, want := range map[string]error{"t": ErrRefused, "many/1": ErrRefused, "none": ErrUnknown, "": ErrUnknown} {
			expectError(t, h.Remove(t.Context(), path), want)
		}
		for want, c := range map[string]Child{
			"t/b: it has no component": {ID: "b"},
			"has '/'":                  {ID: "b/c", Component: idle},
			"significant":              {ID: "b", Component: idle, Significant: true},
			"MaxSeconds is 1ns":        {ID: "b", Component: idle, MaxRestarts: new(1)},
			"100000":                   {ID: "b", Component: idle, Replicas: tree.MaxChildren},
		} {
			if err := h.Add("", c); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
		expect(t, fmt.Sprint(len(h.Children()), h.Alive()), "5 [t/a t/many/1 t/many/2]")
		stop(t, h)
	})
}

func TestLocalEditConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := start(t, New("t").WithStrategy(tree.RestForOne))
		var running sync.Map
		var callers sync.WaitGroup
		for caller := range 8 {
			id := fmt.Sprint("c", caller/2) // two callers compete for each id
			c := Child{ID: id, Replicas: 2, Component: ComponentFunc(func(ctx context.Context) error {
				if _, twice := running.LoadOrStore(id+Instance(ctx), true); twice {
					t.Errorf("%s runs twice", id)
				}
				<-ctx.Done()
				running.Delete(id + Instance(ctx))
				return nil
			})}
			callers.Go(func() {
				for range 50 {
					if err := h.Add("", c); err != nil {
						expectError(t, err, ErrRefused)
						_ = h.Send(Heartbeat(id + "/1")) // the other caller may have removed it by now
						continue
					}
					_, err := h.Do(tree.Restart{Path: id, Group: true})
					expectError(t, err, nil)
					expectError(t, h.Remove(t.Context(), id), nil)
				}
			})
		}
		callers.Wait()
		expect(t, fmt.Sprint(h.Children()), "[]")
		stop(t, h)
	})
}
