package table

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/process/functions"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/tree"
)

// rig is a table in a bubble, and what it was told of.
type rig struct {
	*Table
	t     *testing.T
	funcs *functions.Registry
	fatal []error
	over  context.CancelFunc
	ended chan error
}

func newRig(t *testing.T) *rig {
	began := time.Now()
	r := &rig{t: t, funcs: new(functions.Registry), ended: make(chan error, 1)}
	var err error
	r.Table, err = New(Config{
		Node: "n1", Functions: r.funcs, Fatal: func(err error) { r.fatal = append(r.fatal, err) },
		Clock: func() time.Duration { return time.Hour + time.Since(began) },
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	r.over = cancel
	go func() { r.ended <- r.Run(ctx) }()
	return r
}

// end ends the table, and finds what it could not end.
func (r *rig) end() error {
	r.over()
	return <-r.ended
}

func launch(path string, epoch uint64, p tree.Program) agent.Launch {
	if p.Func == "" {
		p.Func = "f"
	}
	return agent.Launch{
		Path: path, Epoch: tree.Epoch(epoch), Program: &p,
		Env: []string{
			"A=b=c", "SELFWARE_ATTEMPT=2", fence.Env + "=" + fence.Token{Generation: 1, Epoch: epoch}.String(),
			"SELFWARE_START_REASON=crash",
		},
	}
}

func (r *rig) start(l agent.Launch) {
	r.t.Helper()
	if err := r.Start(l); err != nil {
		r.t.Fatal(err)
	}
}

// told is what the table has told by now.
func (r *rig) told() string {
	synctest.Wait()
	var all []string
	for {
		select {
		case e := <-r.Events():
			s := e.Kind.String()
			if e.Kind == runner.Exited {
				s += fmt.Sprint(":", e.Code)
			}
			if e.Kind == runner.ReadinessChanged && strings.HasPrefix(e.Err, "its liveness check failed: the last heartbeat") {
				s, e.Err = "hangs", ""
			}
			if e.Word != "" {
				s += ":" + e.Word
			}
			if e.Err != "" {
				s += "(" + e.Err + ")"
			}
			for flag, on := range map[string]bool{"!": e.Requested, "^": e.Fenced, "?": e.Unfit, "~": !e.Unwell.IsHealthy()} {
				if on {
					s += flag
				}
			}
			all = append(all, s)
		default:
			return strings.Join(all, " ")
		}
	}
}

func (r *rig) expect(want string) {
	r.t.Helper()
	if got := r.told(); got != want {
		r.t.Errorf("\ngot  %s\nwant %s", got, want)
	}
}

func untilDone(ctx context.Context, _ function.Life) error {
	<-ctx.Done()
	return ctx.Err()
}

// TestEnds: each way to end is reported correctly.
func TestEnds(t *testing.T) {
	for name, c := range map[string]struct {
		f    function.Func
		p    tree.Program
		stop bool
		want string
	}{
		"nil":            {func(context.Context, function.Life) error { return nil }, tree.Program{}, false, "spawned up exited:0(returned nil)"},
		"error":          {func(context.Context, function.Life) error { return errors.New("no") }, tree.Program{}, false, "spawned up exited:1(no)"},
		"a word":         {func(context.Context, function.Life) error { return supervisor.DoNotRestart(errors.New("no such host")) }, tree.Program{}, false, "spawned up exited:1:fail(no such host)"},
		"goexit":         {func(context.Context, function.Life) error { runtime.Goexit(); return nil }, tree.Program{}, false, "spawned up failed(its goroutine ended with runtime.Goexit)"},
		"stop":           {untilDone, tree.Program{}, true, "spawned up exited:0(returned when told to)!"},
		"stop, nil":      {func(ctx context.Context, l function.Life) error { <-ctx.Done(); return nil }, tree.Program{}, true, "spawned up exited:0(returned nil)!"},
		"young":          {func(context.Context, function.Life) error { return nil }, tree.Program{MinUptime: time.Second}, false, "spawned exited:0(returned nil)"},
		"grown":          {untilDone, tree.Program{MinUptime: time.Second}, true, "spawned up exited:0(returned when told to)!"},
		"never ready":    {untilDone, tree.Program{Probe: &tree.Probe{Notify: true, StartTimeout: time.Second}}, false, "spawned failed(not ready within 1s: it has not called Ready)"},
		"ready":          {func(ctx context.Context, l function.Life) error { l.Ready(); return untilDone(ctx, l) }, tree.Program{Probe: &tree.Probe{Notify: true}}, true, "spawned up exited:0(returned when told to)!"},
		"ready by ctx":   {func(ctx context.Context, l function.Life) error { supervisor.Ready(ctx); return untilDone(ctx, l) }, tree.Program{Probe: &tree.Probe{Notify: true}}, true, "spawned up exited:0(returned when told to)!"},
		"silent":         {untilDone, tree.Program{Liveness: &tree.Liveness{Heartbeat: 100 * time.Millisecond}}, false, "spawned up hangs~ exited:1(context canceled)~"},
		"silent, warned": {untilDone, tree.Program{Liveness: &tree.Liveness{Heartbeat: 100 * time.Millisecond, Severity: tree.SeverityWarning}}, true, "spawned up exited:0(returned when told to)!"},
		"beats":          {beating, tree.Program{Liveness: &tree.Liveness{Heartbeat: 100 * time.Millisecond}}, true, "spawned up exited:0(returned when told to)!"},
		"unregistered":   {nil, tree.Program{Func: "g"}, false, "failed(this program has not registered g, though it did before)?"},
		"gives up":       {nil, tree.Program{Func: "g"}, true, "failed(stopped before it was started)!"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t)
				if c.f != nil {
					if err := r.funcs.Register("f", c.f); err != nil {
						t.Fatal(err)
					}
				}
				l := launch("t/a", 1, c.p)
				r.start(l)
				time.Sleep(2 * time.Second)
				if c.stop {
					r.Stop(l.Ref, "test")
				}
				time.Sleep(time.Minute)
				r.expect(c.want)
				if len(r.Live()) > 0 || r.end() != nil {
					t.Error("something is left")
				}
			})
		})
	}
}

func beating(ctx context.Context, l function.Life) error {
	for tick := time.NewTicker(50 * time.Millisecond); ; {
		select {
		case <-ctx.Done():
			tick.Stop()
			return ctx.Err()
		case <-tick.C:
			l.Heartbeat()
		}
	}
}

// fault is an error that has no words if it is nil.
type fault struct{ words string }

func (f *fault) Error() string { return f.words }

// TestPanicTellsItsPlace: a panic is a crash, and its event has the line; the same for an error
// whose Error method panics.
func TestPanicTellsItsPlace(t *testing.T) {
	for _, f := range []function.Func{
		func(context.Context, function.Life) error { return (*rig)(nil).fatal[7] },
		func(context.Context, function.Life) error { return (*fault)(nil) },
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t)
			if err := r.funcs.Register("f", f); err != nil {
				t.Fatal(err)
			}
			r.start(launch("t/a", 1, tree.Program{}))
			got := r.told()
			if !strings.Contains(got, "failed(panic: runtime error: invalid memory address") || !strings.Contains(got, "table_test.go:") {
				t.Errorf("told %s", got)
			}
			if err := r.end(); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestLife: a function is told about its run, and why it must end.
func TestLife(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		var life function.Life
		var why error
		err := r.funcs.Register("f", func(ctx context.Context, l function.Life) error {
			life = l
			<-ctx.Done()
			why = context.Cause(ctx)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		l := launch("t/a", 9, tree.Program{})
		r.start(l)
		if err := r.Start(l); err == nil {
			t.Error("it was started twice")
		}
		if err := r.Start(agent.Launch{Path: "t/b", Program: &tree.Program{Argv: []string{"x"}}}); err == nil ||
			!strings.Contains(err.Error(), "functions only") {
			t.Errorf("a process: %v", err)
		}
		synctest.Wait()
		r.Stop(l.Ref, "asked by ann")
		if err := r.end(); err != nil {
			t.Error(err)
		}
		if life.Path != "t/a" || life.Node != "n1" || life.Epoch() != 9 || life.Generation() != 1 || life.Attempt != 2 ||
			life.Reason != "crash" || life.Env["A"] != "b=c" || why == nil || why.Error() != "asked by ann" {
			t.Errorf("%+v, ended for %v", life, why)
		}
		if err := r.Start(launch("t/c", 1, tree.Program{})); !errors.Is(err, ErrClosed) {
			t.Errorf("after the end: %v", err)
		}
	})
}

// TestLateRegistration: a run waits for its function.
func TestLateRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.start(launch("t/a", 1, tree.Program{}))
		time.Sleep(9 * time.Second)
		r.expect("")
		if err := r.funcs.Register("f", untilDone); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		r.expect("spawned up")
		if err := r.end(); err != nil {
			t.Error(err)
		}
	})
}

// TestStuck: a function that does not return does not count as ended, and is not started again.
// If its node ends without it, the node says so.
func TestStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		free := make(chan bool)
		if err := r.funcs.Register("f", func(context.Context, function.Life) error { <-free; return nil }); err != nil {
			t.Fatal(err)
		}
		l := launch("t/a", 1, tree.Program{Grace: time.Second})
		r.start(l)
		r.Stop(l.Ref, "test")
		graceEnd := time.Now().Add(time.Second)
		if n := r.Notices(); len(n) > 0 {
			t.Errorf("notices within the grace period: %+v", n)
		}
		time.Sleep(time.Minute)
		r.expect("spawned up")
		if n := r.Notices(); len(n) != 1 || n[0].Subject != "t/a" || !n[0].Since.Equal(graceEnd) {
			t.Errorf("notices: %+v", n)
		}
		if len(r.Live()) != 1 {
			t.Error("it counts as ended")
		}
		if p := r.Processes(); len(p) != 1 || p[0].Health != "Unhealthy" || !strings.Contains(p[0].Reason, "told to end 1m0s ago, has a grace of 1s") {
			t.Errorf("shown as %+v", p)
		}
		if err := r.end(); !errors.Is(err, ErrStuck) || !strings.Contains(err.Error(), "[t/a]") {
			t.Errorf("the end: %v", err)
		}
		select {
		case <-r.Idle():
			t.Error("idle while it runs")
		default:
		}
		close(free)
		<-r.Idle()
	})
}

// TestLease: exclusive functions may run until the time last passed to Hold; others are not
// affected. One that has not returned by then is fatal, also after the node has ended.
func TestLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		free := make(chan bool)
		for name, f := range map[string]function.Func{
			"f":    untilDone,
			"deaf": func(context.Context, function.Life) error { <-free; return nil },
		} {
			if err := r.funcs.Register(name, f); err != nil {
				t.Fatal(err)
			}
		}
		exclusive := func(path string, p tree.Program) agent.Launch {
			l := launch(path, 1, p)
			l.Exclusive = true
			return l
		}
		const refused = "failed(it is exclusive, and this node has no valid lease)^"
		r.start(exclusive("t/early", tree.Program{}))
		r.expect(refused)
		r.Hold(time.Hour + 10*time.Second)
		r.start(exclusive("t/a", tree.Program{}))
		r.start(launch("t/b", 1, tree.Program{Func: "deaf"}))
		r.start(exclusive("t/late", tree.Program{Func: "g"})) // comes to be too late
		time.Sleep(5 * time.Second)
		r.Hold(time.Hour + 12*time.Second)
		r.Stop(tree.Ref{Path: "t/a", Epoch: 1}, "the lease runs out")
		time.Sleep(8 * time.Second)
		synctest.Wait()
		if len(r.fatal) > 0 {
			t.Errorf("fatal, though it has returned: %v", r.fatal)
		}
		r.told()
		r.start(exclusive("t/again", tree.Program{}))
		r.expect(refused)

		r.Hold(time.Hour + 30*time.Second)
		r.start(exclusive("t/deaf", tree.Program{Func: "deaf"}))
		synctest.Wait()
		if err := r.end(); !errors.Is(err, ErrStuck) {
			t.Errorf("the end: %v", err)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if len(r.fatal) != 1 || !strings.Contains(r.fatal[0].Error(), "[t/deaf]") {
			t.Errorf("fatal: %v", r.fatal)
		}
		close(free)
		<-r.Idle()
	})
}

// TestManyAtOnce starts and ends many runs at once, under the race detector: all events of each
// arrive, in order.
func TestManyAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		var mu sync.Mutex
		inside := make(map[string]int)
		err := r.funcs.Register("f", func(ctx context.Context, l function.Life) error {
			mu.Lock()
			inside[l.Path]++
			mu.Unlock()
			return untilDone(ctx, l)
		})
		if err != nil {
			t.Fatal(err)
		}
		const many = 2000
		var wg sync.WaitGroup
		for i := range many {
			wg.Go(func() {
				l := launch(fmt.Sprint("t/", i), 1, tree.Program{})
				if err := r.Start(l); err != nil {
					t.Error(err)
				}
				r.Stop(l.Ref, "test")
			})
		}
		wg.Wait()
		kinds := make(map[runner.EventKind]int)
		for range 3 * many {
			e := <-r.Events()
			kinds[e.Kind]++
		}
		if err := r.end(); err != nil || kinds[runner.Spawned] != many || kinds[runner.Up] != many || kinds[runner.Exited] != many || len(inside) != many {
			t.Errorf("%v, %v", kinds, err)
		}
	})
}
