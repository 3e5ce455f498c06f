package supervisor

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree"
)

// failingCheck returns a check that fails every second, and is Unhealthy after the second failure.
func failingCheck(s health.Severity) *health.Config {
	check := health.Func("db", func(context.Context) error { return errBroken })
	return &health.Config{Check: check, Interval: time.Second, FailureThreshold: 2, Severity: s}
}

func TestLocalCheckSeverities(t *testing.T) {
	for severity, want := range map[health.Severity]string{
		health.Warning:  "0s +a",
		health.Critical: "0s +a, 2s -a, 2s +a, 4s -a, 4s +a",
		health.Fatal:    "0s +a, 2s -a",
	} {
		synctest.Test(t, func(t *testing.T) {
			d := newDiary()
			h := start(t, New("t").WithRestartPolicy(policy(5)).Add(Child{ID: "a", Component: d.worker("a"), Check: failingCheck(severity)}))
			time.Sleep(5 * time.Second)
			expect(t, d.read(), want)
			if severity != health.Fatal {
				stop(t, h)
				return
			}
			if err := h.Wait(); !errors.Is(err, ErrExhausted) || !strings.Contains(err.Error(), "health check: Unhealthy (Fatal): broken") {
				t.Error(err)
			}
		})
	}
}

func TestLocalCheckBeginsWhenEachReplicaIsUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		slow := ComponentFunc(func(ctx context.Context) error {
			time.Sleep(map[string]time.Duration{"1": time.Second, "2": time.Minute}[Instance(ctx)])
			Ready(ctx)
			<-ctx.Done()
			return nil
		})
		check := ComponentFunc(func(ctx context.Context) error { d.note("check %s", Instance(ctx)); return nil })
		h := start(t, New("t").Add(Child{ID: "a", Replicas: 2, Ready: true, Component: slow, Check: check}))
		expectError(t, h.Ready(t.Context()), nil)
		expectError(t, h.Send(tree.ChildEvent{Path: "a/1", Type: tree.EventStarted}), nil)
		expect(t, d.read(), "1s check 1, 1m0s check 2")
		expect(t, fmt.Sprint(h.Alive()), "[t/a/1 t/a/2]")
		stop(t, h)
	})
}

func TestLocalCheckResults(t *testing.T) {
	for name, c := range map[string]struct {
		end   func() error
		phase tree.Phase
	}{
		"error":        {broken, tree.PhaseBackoff},
		"panic":        {func() error { panic(errBroken) }, tree.PhaseBackoff},
		"finish":       {func() error { return Finish(errBroken) }, tree.PhaseFinished},
		"doNotRestart": {func() error { return DoNotRestart(errBroken) }, tree.PhaseFailed},
		"escalate":     {func() error { return Escalate(errBroken) }, tree.PhaseFailed},
	} {
		synctest.Test(t, func(t *testing.T) {
			var cause error
			component := ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); cause = context.Cause(ctx); return nil })
			h := start(t, New("t").Add(Child{ID: "a", RestartType: tree.Transient, Component: component, Check: OfFunc(c.end)}))
			synctest.Wait()
			expectError(t, cause, errBroken)
			if s, _ := h.Child("a"); s.Phase != c.phase {
				t.Errorf("%s: %+v", name, s)
			}
			if err := h.Stop(t.Context()); errors.Is(err, errBroken) != (name == "escalate") {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestLocalRunEndsWhenItsCheckHasReturned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, log := newDiary(), &lines{}
		h := start(t, New("t").WithLogger(slog.New(log)).WithRestartPolicy(policy(1)).
			Add(Child{ID: "a", Component: newDiary().failing("a", time.Second, broken), Check: d.deaf("check", 15*time.Second)}))
		expectError(t, h.Wait(), errBroken)
		expect(t, d.read(), "0s +check, 16s -check, 16s +check, 32s -check")
		want := "WARN the check of t/a was told to stop and has not returned after 10s: waiting for it\nWARN t/a failed: broken; restart now"
		if got := log.read(); !strings.HasPrefix(got, want) {
			t.Error(got)
		}
	})
}

func TestLocalCheckThatWaitsForItsComponent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, never := newDiary(), make(chan struct{})
		defer close(never)
		hangs := health.Func("lock", func(context.Context) error { <-never; return nil })
		h := start(t, New("t").WithRestartPolicy(policy(1)).
			Add(Child{ID: "a", Component: d.worker("a"), Check: &health.Config{Check: hangs, FailureThreshold: 1}}))
		expectError(t, h.Wait(), ErrExhausted)
		expect(t, d.read(), "0s +a, 12s -a, 12s +a, 24s -a")
	})
}

func TestLocalFailedCheckKeepsTheStopOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		db := d.readyChild("db")
		db.Check = failingCheck(health.Fatal)
		h := start(t, New("t").WithStrategy(tree.RestForOne).Add(db).AddChild("web", d.deaf("web", 5*time.Second)))
		d.read()
		stop(t, h)
		expect(t, d.read(), "5s -web, 6s -db")
	})
}

func TestLocalInvalidCheckOrAutoRemove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		idle, nested := newDiary().worker("idle"), buildNested(t, New("n"))
		h := start(t, New("t"))
		for want, c := range map[string]Child{
			"t/a: its check is a nil *health.Config":           {Component: idle, Check: (*health.Config)(nil)},
			"t/a: its check is a nil supervisor.ComponentFunc": {Component: idle, Check: ComponentFunc(nil)},
			"t/a: cannot use health config: Check is missing":  {Component: idle, Check: &health.Config{}},
			"t/a: a supervisor cannot have a Check":            {Component: nested, Check: idle},
			"set its RestartType to Temporary":                 {Component: idle, AutoRemove: true},
			"not for a supervisor":                             {Component: nested, AutoRemove: true, RestartType: tree.Temporary},
			"or replicas":                                      {Component: idle, AutoRemove: true, RestartType: tree.Temporary, Replicas: 1},
		} {
			c.ID = "a"
			_, buildErr := New("t").Add(c).Build()
			for _, err := range []error{buildErr, h.Add("", c)} {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want %s", err, want)
				}
			}
		}
		expect(t, listPaths(h), "")
		stop(t, h)
	})
}

// TestLogHasTheStackOfEveryPanic covers the panics that are not the reason for the end of a run.
func TestLogHasTheStackOfEveryPanic(t *testing.T) {
	panics := ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); panic("boom") })
	panicsLate := ComponentFunc(func(ctx context.Context) error { <-ctx.Done(); time.Sleep(time.Minute); panic("boom") })
	remove := func(h *Handle) { _ = h.Remove(context.Background(), "a") }
	crash := func(h *Handle) { _ = h.Send(Crashed("a", nil)) }
	for name, c := range map[string]struct {
		component, check Component
		act              func(*Handle)
	}{
		"shutdown":       {panics, nil, func(*Handle) {}},
		"removal":        {panics, nil, remove},
		"reported crash": {panics, nil, crash},
		"stuck":          {panicsLate, nil, crash},
		"check":          {newDiary().worker("a"), panics, remove},
	} {
		synctest.Test(t, func(t *testing.T) {
			var places []string
			log := &lines{before: func(r slog.Record) {
				attrs := make(map[string]string)
				r.Attrs(func(a slog.Attr) bool { attrs[a.Key] = a.Value.String(); return true })
				if strings.Contains(r.Message, "boom") && strings.Contains(attrs["stack"], "TestLogHasTheStack") {
					places = append(places, attrs["at"])
				}
			}}
			h := start(t, New("t").WithLogger(slog.New(log)).Add(Child{ID: "a", RestartType: tree.Temporary, Component: c.component, Check: c.check}))
			synctest.Wait()
			c.act(h)
			time.Sleep(time.Hour)
			_ = h.Stop(t.Context()) // it returns the panic of the shutdown
			if len(places) != 1 || !strings.Contains(places[0], "check_test.go:") {
				t.Errorf("%s: the panic is logged at %q:\n%s", name, places, log.read())
			}
		})
	}
}
