package supervisor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

var errDisk = errors.New("no disk")

// deviceError is an error with a type that errors.As can look for.
type deviceError struct{ name string }

func (e deviceError) Error() string { return e.name + " is gone" }

// TestErrorsReachRun: what made a supervisor give up is found in its error, from any depth, and the
// words stay those that say why.
func TestErrorsReachRun(t *testing.T) {
	for name, f := range map[string]func() error{
		"returned":        func() error { return errDisk },
		"escalated":       func() error { return Escalate(fmt.Errorf("store: %w", errDisk)) },
		"panicked":        func() error { panic(errDisk) },
		"with a canceled": func() error { return errors.Join(errDisk, context.Canceled) },
	} {
		synctest.Test(t, func(t *testing.T) {
			db, err := New("db").WithRestartPolicy(policy(0)).AddChild("store", newDiary().failing("store", 0, f)).Build()
			if err != nil {
				t.Fatal(err)
			}
			h := start(t, New("t").WithRestartPolicy(policy(0)).AddChild("db", db).AddChild("web", newDiary().worker("web")))
			for _, err := range []error{h.Wait(), h.Stop(t.Context()), h.Ready(t.Context())} {
				if !errors.Is(err, errDisk) || !errors.Is(err, ErrExhausted) || errors.Unwrap(err) != ErrExhausted ||
					!strings.HasPrefix(err.Error(), "supervisor gave up: t has failed: ") {
					t.Errorf("%s: %v", name, err)
				}
				if p, ok := errors.AsType[*PanicError](err); ok != (name == "panicked") || ok && len(p.Stack) == 0 {
					t.Errorf("%s: %v", name, err)
				}
			}
		})
	}
}

// TestErrorsOfStops: a clean-up that failed is an error of the stop. That a component was told to
// stop, and says so in whatever way, is none.
func TestErrorsOfStops(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(ctx context.Context) error
		want string // "" is no error
	}{
		"nil":             {func(context.Context) error { return nil }, ""},
		"its context":     {func(ctx context.Context) error { return fmt.Errorf("web: %w", ctx.Err()) }, ""},
		"the cause":       {context.Cause, ""},
		"a verdict":       {func(context.Context) error { return DoNotRestart(errDisk) }, ""},
		"a closed server": {func(context.Context) error { return errors.New("http: Server closed") }, ""},
		"a failure":       {func(context.Context) error { return deviceError{"disk"} }, "t/a: disk is gone"},
		"both":            {func(ctx context.Context) error { return errors.Join(ctx.Err(), deviceError{"disk"}) }, "t/a: disk is gone"},
		"both, wrapped": {func(ctx context.Context) error {
			return fmt.Errorf("a: %w", errors.Join(ctx.Err(), deviceError{"disk"}))
		}, "t/a: disk is gone"},
		"a panic":          {func(context.Context) error { panic(deviceError{"disk"}) }, "t/a: panic: disk is gone"},
		"too late to wait": {func(ctx context.Context) error { <-time.After(time.Minute); return deviceError{"disk"} }, "t/a: disk is gone"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := start(t, New("t").AddChild("a", ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); return c.end(ctx) })).
					AddChild("b", newDiary().worker("b")))
				synctest.Wait()
				err := h.Stop(t.Context())
				if c.want == "" {
					if err != nil {
						t.Error(err)
					}
					return
				}
				if _, ok := errors.AsType[deviceError](err); !ok || errors.Is(err, context.Canceled) || err.Error() != "t has stopped with errors: "+c.want {
					t.Errorf("%v", err)
				}
			})
		})
	}
}

// TestErrorsOfOuterContext: a component that watches the context of its supervisor, and not its own,
// may return before it is told to stop. That is no failure either.
func TestErrorsOfOuterContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l lines
		outer, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		sup, err := New("t").WithLogger(slog.New(&l)).
			AddChild("a", ComponentFunc(func(context.Context) error { <-outer.Done(); return fmt.Errorf("a: %w", outer.Err()) })).
			AddChild("b", ComponentFunc(func(context.Context) error { <-outer.Done(); return nil })).Build()
		if err != nil {
			t.Fatal(err)
		}
		if err := sup.Run(outer); err != nil {
			t.Error(err)
		}
		expect(t, l.read(), "")
	})
}

// rudeError panics when somebody compares it.
type rudeError struct{}

func (rudeError) Error() string { return "rude" }
func (rudeError) Is(error) bool { panic("no") }

// TestErrorsMayPanic: a method of an error that panics after the component was told to stop takes
// nobody along.
func TestErrorsMayPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := start(t, New("t").AddChild("a", ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); return rudeError{} })))
		synctest.Wait()
		if err := h.Stop(t.Context()); err == nil || err.Error() != "t has stopped with errors: t/a: rude" {
			t.Error(err)
		}
	})
}

// TestErrorsOfSilence: a supervisor that gives up for a component which neither sends heartbeats nor
// returns does not name the error of another one.
func TestErrorsOfSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := start(t, New("t").WithRestartPolicy(policy(0)).
			Add(Child{ID: "a", Heartbeat: time.Minute, Component: newDiary().deaf("a", time.Hour)}).
			Add(Child{ID: "b", RestartType: Temporary, Component: newDiary().failing("b", time.Second, broken)}))
		if err := h.Wait(); !errors.Is(err, ErrExhausted) || errors.Is(err, errBroken) || !strings.Contains(err.Error(), "no heartbeat for 1m") {
			t.Error(err)
		}
	})
}

// TestErrorsBeforeTheirTurn: a component that fails while it waits to be told to stop is not silent.
func TestErrorsBeforeTheirTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l lines
		h := start(t, New("t").WithStrategy(RestForOne).WithLogger(slog.New(&l)).
			AddChild("a", newDiary().failing("a", 3*time.Second, broken)).AddChild("b", newDiary().deaf("b", 5*time.Second)))
		synctest.Wait()
		if err := h.Stop(t.Context()); !errors.Is(err, errBroken) {
			t.Error(err)
		}
		expect(t, l.read(), "WARN t/a failed while it stopped: broken")
	})
}

// TestErrorsOfBoth: a supervisor that gives up also tells what failed while it stopped the others.
func TestErrorsOfBoth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := start(t, New("t").WithRestartPolicy(policy(0)).AddChild("a", ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); return errDisk })).
			AddChild("b", newDiary().failing("b", time.Second, broken)).
			AddChild("c", ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); runtime.Goexit(); return nil })))
		err := h.Wait()
		if !errors.Is(err, ErrExhausted) || !errors.Is(err, errBroken) || !errors.Is(err, errDisk) || !errors.Is(err, errGoexit) {
			t.Error(err)
		}
		if want := "; while they stopped: t/"; !strings.Contains(err.Error(), want) {
			t.Errorf("%v", err)
		}
	})
}

// TestCauses: a component learns why it must stop, and the error of the sibling that it stops for.
func TestCauses(t *testing.T) {
	overload := errors.New("overload")
	for name, c := range map[string]struct {
		strategy tree.Strategy
		do       func(h *Handle, cancel context.CancelCauseFunc)
		want     string
		is       error
	}{
		"stop":      {OneForOne, func(h *Handle, _ context.CancelCauseFunc) { _ = h.Stop(context.Background()) }, "asked by Handle.Stop", context.Canceled},
		"operator":  {OneForOne, func(h *Handle, _ context.CancelCauseFunc) { _, _ = h.Do(tree.Restart{Path: "a", By: "ann"}) }, "asked by ann", context.Canceled},
		"its end":   {OneForOne, func(_ *Handle, cancel context.CancelCauseFunc) { cancel(overload) }, "asked by its context, which has ended", overload},
		"a sibling": {OneForAll, func(*Handle, context.CancelCauseFunc) { time.Sleep(time.Hour) }, "t/b has ended: broken", errBroken},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				causes := make(chan error, 100)
				ctx, cancel := context.WithCancelCause(t.Context())
				defer cancel(nil)
				sup, err := New("t").WithStrategy(c.strategy).WithRestartPolicy(policy(0)).
					AddChild("a", ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); causes <- context.Cause(ctx); return nil })).
					AddChild("b", newDiary().failing("b", time.Minute, broken)).Build()
				if err != nil {
					t.Fatal(err)
				}
				h, err := sup.Start(ctx)
				if err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
				c.do(h, cancel)
				got := <-causes
				if got.Error() != c.want || !errors.Is(got, c.is) || !errors.Is(got, context.Canceled) {
					t.Errorf("%v", got)
				}
				cancel(nil)
				_ = h.Wait()
			})
		})
	}
}

// TestDoNamesAnInputThatItRefuses: the error said "cannot do <nil>" for every such input.
func TestDoNamesAnInputThatItRefuses(t *testing.T) {
	sup, err := New("t").AddChild("a", ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); return nil })).Build()
	if err != nil {
		t.Fatal(err)
	}
	h, err := sup.Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := h.Do(tree.ChildEvent{}); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), "tree.ChildEvent") {
		t.Errorf("got %v", err)
	}
	if err := h.Stop(t.Context()); err != nil {
		t.Error(err)
	}
}
