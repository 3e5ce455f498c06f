package supervisor_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/supervisor"
)

// The store fails at every start. The supervisor restarts it five times, together with the api, and then gives up.
func ExampleNew() {
	starts := 0
	store := func(context.Context) error {
		starts++
		return os.ErrPermission
	}
	api := func(ctx context.Context) error {
		<-ctx.Done()
		return nil
	}
	runShop := func(ctx context.Context) error {
		sup, err := supervisor.New("shop").
			WithStrategy(supervisor.RestForOne).
			WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 5, MaxSeconds: time.Minute}).
			AddChild("store", supervisor.ComponentFunc(store)).
			AddChild("api", supervisor.ComponentFunc(api)).
			Build()
		if err != nil {
			return err
		}
		return sup.Run(ctx) // until ctx is cancelled, or the supervisor gives up
	}
	err := runShop(context.Background())
	fmt.Println(starts, errors.Is(err, os.ErrPermission))
	// Output: 6 true
}

// A component that fails is restarted, up to its restart limit. The channel receives each event
// and each decision.
func ExampleBuilder_WithLog() {
	attempt := 0
	worker := supervisor.ComponentFunc(func(ctx context.Context) error {
		if attempt++; attempt < 3 {
			return fmt.Errorf("attempt %d failed", attempt)
		}
		<-ctx.Done()
		return nil
	})
	log := make(chan supervisor.Entry, 100)
	sup, err := supervisor.New("shop").
		WithStrategy(supervisor.OneForOne).
		WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 5, MaxSeconds: time.Minute}).
		WithLog(log).
		AddChild("worker", worker).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	for e := range log {
		if d := e.Decision; d == nil {
			fmt.Println(e)
		} else if d.Verdict == supervisor.VerdictRestart {
			fmt.Println("  ", d.Sentence)
		} else if d.Verdict == supervisor.VerdictUp && d.After.Used == 2 {
			break
		}
	}
	fmt.Println(h.Stop(context.Background()))
	// Output:
	// shop/worker started
	// shop/worker exited error: attempt 1 failed
	//    shop/worker failed on local (attempt 1 failed): restarting it; restarts used: 1 of 5 in 1m0s
	// shop/worker started
	// shop/worker exited error: attempt 2 failed
	//    shop/worker failed on local (attempt 2 failed): restarting it; restarts used: 2 of 5 in 1m0s
	// shop/worker started
	// <nil>
}

// A child that reaches its restart limit escalates. The outermost supervisor then gives up, and its
// error says why. A panic counts as a crash.
func ExampleSupervisor_Run() {
	sup, err := supervisor.New("shop").
		WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 1, MaxSeconds: time.Minute}).
		AddChild("web", supervisor.ComponentFunc(func(context.Context) error { panic("no such host") })).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	err = sup.Run(context.Background())
	fmt.Println(errors.Is(err, supervisor.ErrExhausted))
	fmt.Println(err)
	// Output:
	// true
	// supervisor gave up: shop has failed: shop/web reached its restart limit: panic: no such host; all its children stop
}

// Supervisors can be nested: when "db" gives up, it escalates to "shop". With one_for_all and
// rest_for_one, each child starts when the previous child is up, and children stop in reverse order.
func ExampleBuilder_AddChild() {
	component := func(id string) supervisor.Child {
		return supervisor.Child{ID: id, Ready: true, Component: supervisor.ComponentFunc(func(ctx context.Context) error {
			fmt.Println(id, "is up")
			supervisor.Ready(ctx)
			<-ctx.Done()
			fmt.Println(id, "stops")
			return nil
		})}
	}
	db, err := supervisor.New("db").WithStrategy(supervisor.OneForAll).
		Add(component("store")).
		Add(component("cache")).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	up := make(chan struct{})
	shop, err := supervisor.New("shop").WithStrategy(supervisor.RestForOne).
		AddChild("db", db).
		Add(component("web")).
		AddChild("last", supervisor.ComponentFunc(func(ctx context.Context) error {
			close(up)
			<-ctx.Done()
			return nil
		})).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	h, err := shop.Start(ctx)
	if err != nil {
		fmt.Println(err)
		return
	}
	<-up
	cancel()
	fmt.Println(h.Wait())
	// Output:
	// store is up
	// cache is up
	// web is up
	// web stops
	// cache stops
	// store stops
	// <nil>
}

// Other code can report that a component has failed. The supervisor stops the component, and
// records the reported reason for its exit.
func ExampleHandle_Send() {
	sup, err := supervisor.New("shop").
		WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 0, MaxSeconds: time.Minute}).
		AddChild("web", supervisor.ComponentFunc(func(ctx context.Context) error {
			<-ctx.Done()
			fmt.Println("web was stopped:", context.Cause(ctx))
			return nil
		})).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	if err := h.Send(supervisor.Crashed("web", errors.New("it answers nobody"))); err != nil {
		fmt.Println(err)
	}
	fmt.Println(h.Wait())
	// Output:
	// web was stopped: it answers nobody
	// supervisor gave up: shop has failed: shop/web reached its restart limit: it answers nobody; all its children stop
}

// A child can be required to send heartbeats. If it misses them, it is stopped with the reason
// supervisor.ExitTimeout.
func ExampleBeat() {
	sup, err := supervisor.New("shop").
		WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 0, MaxSeconds: time.Minute}).
		Add(supervisor.Child{ID: "poller", Heartbeat: 20 * time.Millisecond, Component: supervisor.ComponentFunc(
			func(ctx context.Context) error {
				supervisor.Beat(ctx) // once, and never again
				<-ctx.Done()
				fmt.Println(context.Cause(ctx) != nil)
				return nil
			})}).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(errors.Is(sup.Run(context.Background()), supervisor.ErrExhausted))
	// Output:
	// true
	// true
}

// A component can decide what follows its exit. Finish, DoNotRestart and Escalate override its
// restart type.
func ExampleDoNotRestart() {
	log := make(chan supervisor.Entry, 100)
	sup, err := supervisor.New("shop").
		WithStrategy(supervisor.RestForOne).
		WithLog(log).
		AddChild("import", supervisor.ComponentFunc(func(context.Context) error {
			return supervisor.Finish(nil)
		})).
		AddChild("mail", supervisor.ComponentFunc(func(context.Context) error {
			return supervisor.DoNotRestart(errors.New("no password"))
		})).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	for over := 0; over < 2; {
		e := <-log
		if d := e.Decision; d != nil && (d.Verdict == supervisor.VerdictFinish || d.Verdict == supervisor.VerdictFail) {
			fmt.Println(d.Sentence)
			over++
		}
	}
	fmt.Println(h.Stop(context.Background()))
	// Unordered output:
	// shop/import exited normally (finish; it says finish): it is finished
	// shop/mail failed permanently (no password; it says fail): it is not restarted
	// <nil>
}

// A supervisor can exit when the last of its significant children has finished.
// A significant child that fails is restarted as usual.
func ExampleBuilder_WithAutoShutdown() {
	tries := 0
	sup, err := supervisor.New("import").
		WithAutoShutdown(supervisor.AutoAll).
		WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 3, MaxSeconds: time.Minute}).
		AddChild("queue", supervisor.ComponentFunc(func(ctx context.Context) error {
			<-ctx.Done()
			fmt.Println("queue stops")
			return nil
		})).
		Add(supervisor.Child{ID: "orders", RestartType: supervisor.Transient, Significant: true, Component: supervisor.ComponentFunc(
			func(context.Context) error {
				if tries++; tries == 1 {
					return errors.New("no connection")
				}
				fmt.Println("orders are done")
				return nil
			})}).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(sup.Run(context.Background()))
	// Output:
	// orders are done
	// queue stops
	// <nil>
}

// Ready waits until every child is up. A child with Ready is up when its component reports that it
// is ready. With an ordered strategy, later children start only then.
func ExampleHandle_Ready() {
	cache := supervisor.ComponentFunc(func(ctx context.Context) error {
		fmt.Println("the cache is filled")
		supervisor.Ready(ctx)
		<-ctx.Done()
		return nil
	})
	sup, err := supervisor.New("shop").
		Add(supervisor.Child{ID: "cache", Ready: true, Component: cache}).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("up:", h.Ready(context.Background()))
	fmt.Println("stopped:", h.Stop(context.Background()))
	// Output:
	// the cache is filled
	// up: <nil>
	// stopped: <nil>
}

// Without WithLogger, the supervisor logs to slog.Default().
func ExampleBuilder_WithLogger() {
	plain := slog.New(slog.NewTextHandler(os.Stdout, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}}))
	tries := 0
	sup, err := supervisor.New("shop").
		WithLogger(plain).
		WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 1, MaxSeconds: time.Minute}).
		AddChild("mail", supervisor.ComponentFunc(func(context.Context) error {
			tries++
			return fmt.Errorf("no such host (%d)", tries)
		})).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	_ = sup.Run(context.Background())
	// Output:
	// level=WARN msg="shop/mail failed: no such host (1); restart now (1 of 1 in 1m)" child=shop/mail
	// level=ERROR msg="shop/mail failed: no such host (2); its limit of 1 restart in 1m is reached, so shop gives up" child=shop/mail
	// level=ERROR msg="shop gave up; all its children stop" child=shop
}

// WithEvents calls a function for every entry and drops none, so it is suitable for metrics.
func ExampleBuilder_WithEvents() {
	restarts := make(map[string]int) // or a counter of your metrics, with the path as label
	sup, err := supervisor.New("shop").
		WithLogger(slog.New(slog.DiscardHandler)).
		WithRestartPolicy(supervisor.RestartPolicy{MaxRestarts: 3, MaxSeconds: time.Minute}).
		WithEvents(func(e supervisor.Entry) {
			if d := e.Decision; d != nil && d.Verdict == supervisor.VerdictRestart {
				restarts[d.Path]++
			}
		}).
		AddChild("mail", supervisor.ComponentFunc(func(context.Context) error { return errors.New("no such host") })).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	_ = sup.Run(context.Background())
	fmt.Println(restarts)
	// Output:
	// map[shop/mail:3]
}

var errNoDisk = errors.New("no disk")

// The error of Run wraps the error that a component returned, or the value of its panic.
func ExampleHandle_Wait() {
	for _, store := range []supervisor.ComponentFunc{
		func(context.Context) error { return supervisor.Escalate(errNoDisk) },
		func(context.Context) error { panic("no disk") },
	} {
		sup, err := supervisor.New("shop").
			WithLogger(slog.New(slog.DiscardHandler)).
			WithRestartPolicy(supervisor.RestartPolicy{MaxSeconds: time.Minute}).
			AddChild("store", store).
			Build()
		if err != nil {
			fmt.Println(err)
			return
		}
		err = sup.Run(context.Background())
		var crash *supervisor.PanicError
		switch {
		case errors.Is(err, errNoDisk):
			fmt.Println("exit code 74")
		case errors.As(err, &crash):
			fmt.Println("a bug; the stack is there:", len(crash.Stack) > 0)
		}
	}
	// Output:
	// exit code 74
	// a bug; the stack is there: true
}

// An actor of oklog/run can be used as a component. A restart calls execute again.
func ExampleOfActor() {
	quit := make(chan struct{})
	sup, err := supervisor.New("shop").
		AddChild("actor", supervisor.OfActor(
			func() error { <-quit; fmt.Println("interrupted"); return nil },
			func(error) { close(quit) },
		)).
		Add(supervisor.Child{ID: "import", RestartType: supervisor.Transient, Component: supervisor.OfFunc(func() error { return nil })}).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(h.Stop(context.Background()))
	// Output:
	// interrupted
	// <nil>
}

// flaky fails twice, and then works.
type flaky struct{ runs int }

func (f *flaky) Serve(ctx context.Context) error {
	if f.runs++; f.runs < 3 {
		return errors.New("no such host")
	}
	<-ctx.Done()
	return nil
}

// Under testing/synctest, restart delays take no real time and are exact.
func TestFlaky(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mail := new(flaky)
		sup, err := supervisor.New("shop").AddService("mail", mail).Build()
		if err != nil {
			t.Fatal(err)
		}
		h, err := sup.Start(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if s, _ := h.Child("mail"); s.Restarts != 2 || s.Since != 3*time.Second {
			t.Errorf("%+v", s)
		}
		if err := h.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// Children can come and go while the supervisor runs.
func ExampleHandle_Remove() {
	ctx := context.Background()
	sup, err := supervisor.New("shop").Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(ctx)
	if err != nil {
		fmt.Println(err)
		return
	}
	feed := supervisor.ComponentFunc(func(ctx context.Context) error {
		<-ctx.Done()
		fmt.Println("feed stops:", context.Cause(ctx))
		return nil
	})
	fmt.Println("added:", h.Add("", supervisor.Child{ID: "feed", Component: feed}))
	fmt.Println("removed:", h.Remove(ctx, "feed")) // waits until feed has returned
	fmt.Println("stopped:", h.Stop(ctx))
	// Output:
	// added: <nil>
	// feed stops: asked by Handle.Remove
	// removed: <nil>
	// stopped: <nil>
}
