package supervisor

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

// hangs never returns until free is closed.
func (d *diary) hangs(id string, free <-chan struct{}) Component {
	return ComponentFunc(func(context.Context) error { d.note("+%s", id); <-free; return nil })
}

// TestStopTellsAllInTime: one component hangs. Those that must wait for it are told while there is
// still time to clean up, and the error names only who hangs.
func TestStopTellsAllInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, free := newDiary(), make(chan struct{})
		h := start(t, New("t").WithStrategy(RestForOne).AddChild("store", d.deaf("store", time.Second)).AddChild("web", d.hangs("web", free)).
			Add(d.ready("last")))
		d.read()
		ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
		defer cancel()
		err := h.Stop(ctx)
		if err == nil || err.Error() != "cannot stop t: context deadline exceeded: these have not returned: t/web" || !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		expect(t, d.read(), "0s -last, 7s -store")
		close(free)
		if err := h.Wait(); err != nil {
			t.Error(err)
		}
	})
}

// TestStopWithoutDeadline: the end of a context that had no deadline is the end of the order, too.
func TestStopWithoutDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, free := newDiary(), make(chan struct{})
		h := start(t, New("t").WithStrategy(OneForAll).AddChild("store", d.worker("store")).AddChild("web", d.hangs("web", free)))
		d.read()
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(3*time.Second, cancel)
		if err := h.Stop(ctx); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		expect(t, d.read(), "3s -store")
		close(free)
		_ = h.Wait()
	})
}

// TestStopTimeout: with a limit, Run returns when it is over, whoever still runs; and the next run
// waits until nobody does.
func TestStopTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l lines
		d, free := newDiary(), make(chan struct{})
		sup, err := New("t").WithStopTimeout(4*time.Second).WithLogger(slog.New(&l)).WithStrategy(OneForAll).
			AddChild("store", d.worker("store")).AddChild("web", d.hangs("web", free)).Build()
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		err = sup.Run(ctx)
		if !errors.Is(err, context.DeadlineExceeded) || err.Error() != "t did not stop within 4s: these have not returned: t/web" {
			t.Error(err)
		}
		if got := d.read(); !strings.HasSuffix(got, ", 4s -store") {
			t.Error(got)
		}
		expect(t, l.read(), "WARN t/web was told to stop and has not returned after 4s: waiting for it")
		if err := sup.Run(ctx); !errors.Is(err, tree.ErrRefused) {
			t.Error(err)
		}
		close(free)
		synctest.Wait()
		if err := sup.Run(ctx); err != nil {
			t.Error(err)
		}
	})
	if _, err := New("t").WithStopTimeout(30).Build(); err == nil || !strings.Contains(err.Error(), "StopTimeout is 30ns") {
		t.Error(err)
	}
}

// TestGrace: a component sees how long it may take, and has a context for that time.
func TestGrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		type key struct{}
		var before, told, later, clean time.Duration
		value := any(nil)
		h := start(t, New("t").Add(Child{ID: "a", Grace: 20 * time.Second, Component: ComponentFunc(func(ctx context.Context) error {
			ctx = context.WithValue(ctx, key{}, 1)
			before = GraceLeft(ctx)
			<-ctx.Done()
			told = GraceLeft(ctx)
			if d, ok := ctx.Deadline(); !ok || time.Until(d) != told {
				t.Errorf("the deadline is %v", d)
			}
			time.Sleep(5 * time.Second)
			later = GraceLeft(ctx)
			began := time.Now()
			ctx, cancel := WithGrace(ctx)
			defer cancel()
			value = ctx.Value(key{})
			<-ctx.Done()
			clean = time.Since(began)
			return nil
		})}))
		synctest.Wait()
		stop(t, h)
		if before != 20*time.Second || told != 20*time.Second || later != 15*time.Second || clean != 14250*time.Millisecond || value != 1 {
			t.Error(before, told, later, clean, value)
		}
	})
	if GraceLeft(t.Context()) != tree.DefaultGrace {
		t.Error(GraceLeft(t.Context()))
	}
}

// TestGraceOfShortStop: a stop that is shorter than the grace leaves less.
func TestGraceOfShortStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		left := make(chan time.Duration, 1)
		h := start(t, New("t").AddChild("a", ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); left <- GraceLeft(ctx); return nil })))
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if err := h.Stop(ctx); err != nil {
			t.Error(err)
		}
		if got := <-left; got > 3*time.Second || got < 2*time.Second {
			t.Error(got)
		}
	})
}

// TestReadyWaitsForAll: until each child is up, or cannot be.
func TestReadyWaitsForAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := func(id string, after time.Duration) Child {
			return Child{ID: id, Ready: true, Component: ComponentFunc(func(ctx context.Context) error {
				time.Sleep(after)
				Ready(ctx)
				<-ctx.Done()
				return nil
			})}
		}
		began := time.Now()
		h := start(t, New("t").Add(slow("a", time.Second)).Add(slow("b", 3*time.Second)).AddChild("c", newDiary().worker("c")))
		short, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if err := h.Ready(short); !errors.Is(err, context.DeadlineExceeded) || !strings.HasPrefix(err.Error(), "t is not up: context deadline exceeded: t/b is starting") || strings.Contains(err.Error(), "t/a") {
			t.Error(err)
		}
		if err := h.Ready(t.Context()); err != nil || time.Since(began) != 3*time.Second {
			t.Error(time.Since(began), err)
		}
		stop(t, h)
		if err := h.Ready(t.Context()); !errors.Is(err, ErrStopped) {
			t.Error(err)
		}
		h = start(t, New("t").AddChild("a", newDiary().worker("a")).AddChild("b", newDiary().failing("b", 0, func() error { return DoNotRestart(errBroken) })))
		synctest.Wait()
		if err := h.Ready(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "t is not up: t/b is failed (t/b failed permanently") {
			t.Error(err)
		}
		stop(t, h)
		if err := start(t, New("t")).Ready(t.Context()); err != nil {
			t.Errorf("without children: %v", err)
		}
	})
}

// TestOneNameEverywhere: each method takes the short path of a child, and the sentences name somebody.
func TestOneNameEverywhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, err := New("in").AddChild("a", newDiary().worker("a")).Build()
		if err != nil {
			t.Fatal(err)
		}
		h := start(t, New("t").AddChild("in", in).AddChild("t", newDiary().worker("t")))
		for _, path := range []string{"in/a", "t/in/a", "in", "t/t"} {
			for _, in := range []tree.Input{tree.Restart{Path: path}, tree.Pause{Path: path}, tree.Resume{Path: path}, tree.Reset{Path: path}, tree.Stop{Path: path}, tree.Start{Path: path}} {
				synctest.Wait()
				ds, err := h.Do(in)
				if err != nil {
					t.Errorf("%T of %s: %v", in, path, err)
				}
				for _, d := range ds {
					if strings.Contains(d.Sentence, "by )") || !strings.Contains(d.Sentence, "by the program") {
						t.Errorf("%T: %s", in, d.Sentence)
					}
				}
			}
			if s, ok := h.Child(path); !ok || s.Path != "t/"+strings.TrimPrefix(path, "t/") || path != "in" && len(h.Why(path)) == 0 {
				t.Errorf("%s: %+v", path, s)
			}
		}
		if s, _ := h.Child("t"); !s.Supervisor {
			t.Error("t is the whole tree, as ever, and t/t its child")
		}
		stop(t, h)
	})
}
