package supervisor

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

// failures returns a builder whose only child fails so often, at once.
func failures(restarts int) *Builder {
	return New("t").WithLogger(slog.New(slog.DiscardHandler)).WithRestartPolicy(policy(restarts)).
		AddChild("a", ComponentFunc(func(context.Context) error { return errBroken }))
}

// TestEventsLoseNothing: a function gets every entry, in order, and Wait returns after the last. A
// slow one holds starts up once many entries wait for it.
func TestEventsLoseNothing(t *testing.T) {
	for name, delay := range map[string]time.Duration{"fast": 0, "slow": time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const restarts = 2 * entryLimit
				restarted, most := 0, 0
				var runs atomic.Int64
				b := failures(restarts).WithEvents(func(e Entry) {
					time.Sleep(delay)
					if e.Decision != nil && e.Decision.Verdict == tree.VerdictRestart {
						if restarted++; e.Decision.After.Used != restarted {
							t.Errorf("restart %d after %d", e.Decision.After.Used, restarted)
						}
						most = max(most, int(runs.Load())-restarted)
					}
				})
				b.children[0].Component = ComponentFunc(func(context.Context) error { runs.Add(1); return errBroken })
				h := start(t, b)
				if err := h.Wait(); !errors.Is(err, ErrExhausted) || restarted != restarts {
					t.Errorf("%d restarts: %v", restarted, err)
				}
				if delay > 0 && most > entryLimit {
					t.Errorf("%d restarts were ahead of the function", most)
				}
			})
		})
	}
}

// TestEventsMayPanic: whatever the function does, it gets the next entry, and the log has the panic.
func TestEventsMayPanic(t *testing.T) {
	for name, end := range map[string]func(){"panic": func() { panic("no metric") }, "goexit": runtime.Goexit} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var l lines
				count := 0
				b := failures(1).WithLogger(slog.New(&l)).WithEvents(func(Entry) {
					if count++; count == 1 {
						end()
					}
				})
				if err := start(t, b).Wait(); !errors.Is(err, ErrExhausted) {
					t.Error(err)
				}
				if got := l.read(); count < 8 || name == "panic" && !strings.Contains(got, "ERROR a function of WithEvents panicked: no metric") {
					t.Errorf("%d entries; %s", count, got)
				}
			})
		})
	}
}

// TestEventsMayAsk: the function may use the Handle, also when no component is left.
func TestEventsMayAsk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handle := make(chan *Handle, 1)
		asked := 0
		h := start(t, failures(1).WithEvents(func(e Entry) {
			h := <-handle
			handle <- h
			time.Sleep(time.Second)
			if _, ok := h.Child("a"); ok {
				asked++
			}
			_, _ = h.Do(tree.Start{Path: "a"})
		}))
		handle <- h
		if err := h.Wait(); !errors.Is(err, ErrExhausted) || asked < 8 {
			t.Errorf("%d: %v", asked, err)
		}
	})
}

// TestEventsOfNested: a supervisor that becomes a child of another one still has its functions. They
// hear of its own children only.
func TestEventsOfNested(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all, inner []string
		note := func(paths *[]string) func(Entry) {
			return func(e Entry) {
				if !slices.Contains(*paths, e.childPath()) {
					*paths = append(*paths, e.childPath())
				}
			}
		}
		d := newDiary()
		x, err := New("x").WithEvents(note(&inner)).AddChild("a", d.worker("a")).Build()
		if err != nil {
			t.Fatal(err)
		}
		y, err := New("y").AddChild("x", x).Build()
		if err != nil {
			t.Fatal(err)
		}
		h := start(t, New("t").WithEvents(note(&all)).AddChild("y", y).AddChild("yy", d.worker("yy")))
		synctest.Wait()
		stop(t, h)
		expect(t, strings.Join(inner, " "), "t/y/x/a")
		expect(t, strings.Join(all, " "), "t/y/x/a t/yy")
	})
	if _, err := New("t").WithEvents(nil).Build(); err == nil {
		t.Error("a nil function was taken")
	}
}

// TestLogWithoutBuffer: who reads a channel without a buffer gets all entries. Without a reader the
// supervisor ends all the same.
func TestLogWithoutBuffer(t *testing.T) {
	for _, reads := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			log, counted := make(chan Entry), make(chan int, 1)
			h := start(t, failures(50).WithLog(log))
			if reads {
				go func() {
					n := 0
					for e := range log {
						if e.Decision != nil && e.Decision.Verdict == tree.VerdictRestart {
							n++
						}
					}
					counted <- n
				}()
			}
			if err := h.Wait(); !errors.Is(err, ErrExhausted) {
				t.Error(err)
			}
			close(log)
			if reads {
				if n := <-counted; n != 50 {
					t.Errorf("%d restarts", n)
				}
			}
		})
	}
}

// TestEventSaysOrdered: an end that nobody ordered can be told from one that was.
func TestEventSaysOrdered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ordered := make(map[string]bool)
		d := newDiary()
		h := start(t, New("t").WithRestartPolicy(policy(0)).WithEvents(func(e Entry) {
			if e.Event != nil && e.Event.Type != tree.EventStarted {
				ordered[e.Event.Path] = e.Event.Ordered
			}
		}).AddChild("told", d.worker("told")).
			Add(Child{ID: "silent", Heartbeat: time.Second, RestartType: Temporary, Component: d.worker("silent")}).
			AddChild("fails", d.failing("fails", 2*time.Second, broken)))
		if err := h.Wait(); !errors.Is(err, ErrExhausted) {
			t.Error(err)
		}
		if !ordered["t/told"] || ordered["t/silent"] || ordered["t/fails"] {
			t.Errorf("%v", ordered)
		}
	})
}
