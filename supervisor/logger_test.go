package supervisor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// lines is a slog.Handler that keeps level and text. A test may make it do something before.
type lines struct {
	mu     sync.Mutex
	all    []string
	level  slog.Level
	before func(slog.Record)
}

func (l *lines) Enabled(_ context.Context, level slog.Level) bool { return level >= l.level }
func (l *lines) WithAttrs([]slog.Attr) slog.Handler               { return l }
func (l *lines) WithGroup(string) slog.Handler                    { return l }
func (l *lines) Handle(_ context.Context, r slog.Record) error {
	if l.before != nil {
		l.before(r)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, fmt.Sprint(r.Level, " ", r.Message))
	return nil
}

func (l *lines) read() string {
	synctest.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	text := strings.Join(l.all, "\n")
	l.all = nil
	return text
}

// TestLogNeedsNoOption: a program that sets nothing learns that a component panicked, and where.
func TestLogNeedsNoOption(t *testing.T) {
	var out bytes.Buffer
	defer log.SetOutput(log.Writer())
	log.SetOutput(&out)
	sup, err := New("shop").WithRestartPolicy(policy(0)).AddChild("mail", ComponentFunc(func(context.Context) error { panicInside(); return nil })).Build()
	if err != nil {
		t.Fatal(err)
	}
	if err := sup.Run(t.Context()); !errors.Is(err, ErrExhausted) {
		t.Error(err)
	}
	for _, want := range []string{"ERROR shop/mail panicked: broken; it may not restart, so shop gives up", "child=shop/mail", "supervisor_test.go:", "panicInside"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in %s", want, out.String())
		}
	}
}

// TestLogWords: what the log says, and how loud, in each situation.
func TestLogWords(t *testing.T) {
	minute := &tree.Exhausted{RetryAfter: time.Minute}
	nested := func(b *Builder) Component {
		s, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for name, c := range map[string]struct {
		b    func(d *diary) *Builder
		want string
	}{
		"all is well": {func(d *diary) *Builder {
			return New("t").AddChild("a", d.worker("a")).Add(Child{ID: "b", RestartType: Transient, Component: d.failing("b", time.Second, func() error { return nil })})
		}, ""},
		"back-off": {func(d *diary) *Builder {
			return New("t").AddChild("a", d.failing("a", 50*time.Second, broken))
		}, "WARN t/a failed: broken; restart in 1s (1 of 5 in 1m)"},
		"gives up": {func(d *diary) *Builder {
			return New("t").WithRestartPolicy(policy(1)).AddChild("a", d.failing("a", time.Second, broken))
		}, "WARN t/a failed: broken; restart now (1 of 1 in 1m)\nERROR t/a failed: broken; its limit of 1 restart in 1m is reached, so t gives up\nERROR t gave up; all its children stop"},
		"a group": {func(d *diary) *Builder {
			return New("t").WithStrategy(RestForOne).AddChild("a", d.failing("a", 50*time.Second, broken)).AddChild("b", d.worker("b"))
		}, "WARN t/a failed: broken; restart in 1s with the siblings after it (1 of 5 in 1m)"},
		"ended for good": {func(d *diary) *Builder {
			return New("t").Add(Child{ID: "a", RestartType: Temporary, Component: d.failing("a", 0, broken)}).
				AddChild("b", d.failing("b", time.Second, func() error { return DoNotRestart(errBroken) }))
		}, "WARN t/a failed: broken; it is not restarted, since it is temporary\nERROR t/b failed: broken; it is not restarted"},
		"a permanent one returns nil": {func(d *diary) *Builder {
			return New("t").AddChild("a", d.failing("a", 50*time.Second, func() error { return nil }))
		}, "WARN t/a ended: returned nil; restart in 1s (1 of 5 in 1m)"},
		"nested": {func(d *diary) *Builder {
			return New("t").AddChild("db", nested(New("db").WithRestartPolicy(policy(0)).AddChild("a", d.failing("a", 50*time.Second, broken))))
		}, "ERROR t/db/a failed: broken; it may not restart, so t/db gives up\nWARN t/db gave up; restart in 1s (1 of 5 in 1m)"},
		"tries again later": {func(d *diary) *Builder {
			return New("t").WithRestartPolicy(policy(0)).Add(Child{ID: "a", OnExhausted: minute, Component: d.failing("a", 50*time.Second, broken)})
		}, "ERROR t/a failed: broken; next attempt in 1m"},
		"its heart stands still": {func(d *diary) *Builder {
			return New("t").Add(Child{ID: "a", Heartbeat: 40 * time.Second, Component: d.worker("a")})
		}, "WARN t/a failed: no heartbeat for 40s; restart in 1s (1 of 5 in 1m)"},
		"never ready": {func(d *diary) *Builder {
			return New("t").WithStrategy(RestForOne).Add(Child{ID: "a", Ready: true, Component: d.worker("a")}).AddChild("b", d.worker("b"))
		}, "WARN t/a is not up after 10s: it has not called supervisor.Ready; one child waits for it"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var l lines
				h := start(t, c.b(newDiary()).WithLogger(slog.New(&l)))
				time.Sleep(time.Minute - time.Second)
				expect(t, l.read(), c.want)
				if err := h.Stop(t.Context()); err != nil && !errors.Is(err, ErrExhausted) {
					t.Error(err)
				}
				expect(t, l.read(), "")
			})
		})
	}
}

// TestLogAtDebug: normal starts and stops are there for those who want them, without nodes and
// processes, which a program has not.
func TestLogAtDebug(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := lines{level: slog.LevelDebug}
		h := start(t, New("t").WithLogger(slog.New(&l)).AddChild("a", newDiary().worker("a")))
		synctest.Wait()
		stop(t, h)
		expect(t, l.read(), "DEBUG t/a starts (initial)\nDEBUG t/a is up\nDEBUG t/a stops (asked by Handle.Stop)\nDEBUG t/a has stopped")
	})
}

// TestLogNamesWhoHangs: Run waits for a component that ignores its context, and says for which.
func TestLogNamesWhoHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l lines
		h := start(t, New("t").WithLogger(slog.New(&l)).AddChild("a", newDiary().deaf("a", time.Minute)))
		synctest.Wait()
		go func() { _ = h.Stop(context.Background()) }()
		time.Sleep(30 * time.Second)
		expect(t, l.read(), "WARN t/a was told to stop and has not returned after 10s: waiting for it")
		if err := h.Wait(); err != nil {
			t.Error(err)
		}
		expect(t, l.read(), "INFO t/a has finally returned")
	})
}

// TestLogHandlerMayHang: a handler that never returns delays neither restarts nor, for long, the
// end. What does not fit is counted.
func TestLogHandlerMayHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		free := make(chan struct{})
		l := lines{before: func(slog.Record) { <-free }}
		runs := 0
		h := start(t, New("t").WithLogger(slog.New(&l)).WithRestartPolicy(tree.RestartPolicy{MaxRestarts: 2 * lineLimit, MaxSeconds: time.Minute}).
			AddChild("a", ComponentFunc(func(context.Context) error { runs++; return errBroken })))
		began := time.Now()
		if err := h.Wait(); !errors.Is(err, ErrExhausted) || runs != 2*lineLimit+1 || time.Since(began) > 2*flushTimeout {
			t.Errorf("after %v and %d runs: %v", time.Since(began), runs, err)
		}
		close(free)
		// The queue holds lineLimit lines. The handler has one more, unless it first ran after the queue was full.
		if got := strings.Count(l.read(), "\n") + 1; got != lineLimit && got != lineLimit+1 {
			t.Errorf("%d lines", got)
		}
	})
}

// TestLogHandlerMayPanic: the next line comes all the same.
func TestLogHandlerMayPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := true
		l := lines{before: func(slog.Record) {
			if first {
				first = false
				panic("no disk")
			}
		}}
		h := start(t, New("t").WithLogger(slog.New(&l)).WithRestartPolicy(policy(1)).AddChild("a", newDiary().failing("a", 0, broken)))
		if err := h.Wait(); !errors.Is(err, ErrExhausted) {
			t.Error(err)
		}
		expect(t, l.read(), "ERROR t/a failed: broken; its limit of 1 restart in 1m is reached, so t gives up\nERROR t gave up; all its children stop")
	})
}

// TestLogOfOddSettings: what 042555e ran although it cannot do what it says is told once, with the
// arithmetic.
func TestLogOfOddSettings(t *testing.T) {
	more := DefaultRestartPolicy()
	more.MaxRestarts++
	for name, c := range map[string]struct {
		p    tree.RestartPolicy
		want string
	}{
		"the defaults": {DefaultRestartPolicy(), ""},
		"a budget that is never spent": {more, "WARN t/a may restart 6 times in 1m but can never reach that limit, because it waits before each restart: " +
			"1s + 2s + 4s + 8s + 16s + 32s = 1m3s. If it always fails, it restarts forever; lower MaxRestarts, or raise MaxSeconds"},
		"the same with a fixed wait": {tree.RestartPolicy{MaxRestarts: 100, MaxSeconds: time.Minute, Backoff: tree.Backoff{Kind: Fixed, Base: 5 * time.Second}},
			"WARN t/a may restart 100 times in 1m but can never reach that limit, because it waits before each restart: " +
				"5s + 5s + 5s + 5s + ... + 5s + 5s = 1m5s. If it always fails, it restarts forever; lower MaxRestarts, or raise MaxSeconds"},
		"a low maximum": {tree.RestartPolicy{MaxRestarts: 3, MaxSeconds: time.Minute, Backoff: tree.Backoff{Kind: Exponential, Base: 2 * time.Second, Max: time.Second}},
			"WARN t: Backoff.Max is 1s, less than the Base of 2s: each restart comes after 1s, without a back-off; set Max to the longest wait, such as time.Minute"},
		"no unit": {tree.RestartPolicy{MaxRestarts: 3, MaxSeconds: time.Minute, Backoff: tree.Backoff{Kind: Fixed, Base: 5}},
			"WARN t: Backoff.Base is 5ns; if it is meant to be 5 seconds, write 5 * time.Second"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var l lines
				sup, err := New("t").WithLogger(slog.New(&l)).WithRestartPolicy(c.p).AddChild("a", newDiary().worker("a")).AddChild("b", newDiary().worker("b")).Build()
				if err != nil {
					t.Fatal(err)
				}
				for _, want := range []string{c.want, ""} {
					h, err := sup.Start(t.Context())
					if err != nil {
						t.Fatal(err)
					}
					expect(t, l.read(), want)
					stop(t, h)
				}
			})
		})
	}
}

func TestRestartMentionsOnlySiblingsThatAreLeft(t *testing.T) {
	for _, c := range []struct {
		strategy tree.Strategy
		ids      []string
		want     string
	}{
		{tree.OneForAll, []string{"a", "dropped"}, ""},
		{tree.OneForAll, []string{"a", "dropped", "z"}, " with all its siblings"},
		{tree.RestForOne, []string{"a", "dropped"}, ""},
		{tree.RestForOne, []string{"a", "dropped", "z"}, " with the siblings after it"},
	} {
		b := New("shop").WithStrategy(c.strategy)
		for _, id := range c.ids {
			b.AddChild(id, ComponentFunc(func(context.Context) error { return nil }))
		}
		s, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		local := newLocalTree(s)
		if _, err := local.Step(&core.LocalDrop{Path: "shop/dropped"}, tree.Stamp{Index: 1}); err != nil {
			t.Fatal(err)
		}
		if got := describeRestartGroup(local.Lookup("shop/a")); got != c.want {
			t.Errorf("%s %q: a restarts %q, want %q", c.strategy, c.ids, got, c.want)
		}
	}
}
