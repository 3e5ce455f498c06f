package supervisor

import (
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// served is a type that suture can supervise.
type served struct{ d *diary }

func (s served) Serve(ctx context.Context) error { return s.d.worker("served").Run(ctx) }

// byValue has its method on the value, so a nil pointer to it can only panic.
type byValue struct{}

func (byValue) Run(ctx context.Context) error { <-ctx.Done(); return nil }

// byPointer works without a value.
type byPointer struct{}

func (*byPointer) Run(ctx context.Context) error { <-ctx.Done(); return nil }

// TestNilIsRefused: what could only panic is found when the supervisor is built.
func TestNilIsRefused(t *testing.T) {
	for want, c := range map[string]Component{
		"cannot use t/a: its function is nil":                        ComponentFunc(nil),
		"cannot use t/a: its component is a nil *supervisor.byValue": (*byValue)(nil),
		"cannot use t/a: it has no component":                        OfService(nil),
		"cannot use t/a: its component is a nil *supervisor.served":  OfService((*served)(nil)),
		"cannot use t/a: one of its two functions is nil":            OfActor(func() error { return nil }, nil),
		"": (*byPointer)(nil),
	} {
		if _, err := New("t").AddChild("a", c).Build(); err == nil && want != "" || err != nil && err.Error() != want {
			t.Errorf("%v, not %s", err, want)
		}
	}
	if _, err := New("t").AddChild("a", OfFunc(nil)).Build(); err == nil {
		t.Error("a nil function was taken")
	}
}

// TestComponentsOfOthers: they start, stop and fail like any other.
func TestComponentsOfOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		var quit chan struct{}
		actor := OfActor(func() error {
			quit = make(chan struct{})
			d.note("+actor")
			select {
			case <-quit:
				return nil
			case <-time.After(time.Second):
				return errBroken
			}
		}, func(err error) { d.note("interrupt: %v", err); close(quit) })
		h := start(t, New("t").WithRestartPolicy(policy(1)).AddService("served", served{d}).AddChild("actor", actor).
			Add(Child{ID: "func", RestartType: Transient, Component: OfFunc(func() error { d.note("func"); return nil })}))
		time.Sleep(1500 * time.Millisecond)
		stop(t, h)
		got := d.read()
		for _, want := range []string{"0s +served", "0s func", "0s +actor", "1s interrupt: broken, 1s +actor", "1.5s interrupt: asked by Handle.Stop", "1.5s -served"} {
			if !strings.Contains(got, want) {
				t.Errorf("%q is missing in %s", want, got)
			}
		}
	})
}

// TestActorPanics: a panic of either function is a crash of the child, with its stack.
func TestActorPanics(t *testing.T) {
	for name, c := range map[string]Component{
		"execute":   OfActor(func() error { panicInside(); return nil }, func(error) {}),
		"interrupt": OfActor(func() error { return nil }, func(error) { panicInside() }),
	} {
		synctest.Test(t, func(t *testing.T) {
			err := start(t, New("t").WithRestartPolicy(policy(0)).AddChild("a", c)).Wait()
			if p, ok := errors.AsType[*PanicError](err); !ok || !strings.Contains(string(p.Stack), "panicInside") {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

// TestLinksNoServer: a program that supervises goroutines has no use for raft or a web server.
func TestLinksNoServer(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	for p := range strings.FieldsSeq(string(out)) {
		if p == "net/netip" || p == "net/url" { // they only parse text
			continue
		}
		first, _, _ := strings.Cut(p, "/")
		if own := strings.HasPrefix(p, "github.com/selfware/selfware/"); p == "net" || strings.HasPrefix(p, "net/") || !own && strings.Contains(first, ".") {
			t.Errorf("it needs %s", p)
		}
	}
}
