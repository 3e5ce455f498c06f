package supervisor

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/selfware/selfware/tree"
)

// rotten is an error that panics when it is asked for its words, as a nil pointer that was
// returned as an error does.
type rotten struct{ words string }

func (e *rotten) Error() string { return e.words }

// asking is an error that does something to say its words.
type asking func() string

func (e asking) Error() string { return e() }

// TestLocalForeignErrors: an error is the component's code. It runs in the component's
// goroutine: what it panics with is a crash of that child, and it may ask the supervisor.
func TestLocalForeignErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h *Handle
		var worst asking
		worst = func() string { panic(worst) }
		for name, c := range map[string]struct {
			err  error
			want string
		}{
			"a typed nil":     {(*rotten)(nil), "t/a crashed: panic: runtime error: invalid memory address or nil pointer dereference"},
			"panics in panic": {worst, "t/a crashed: panic: a supervisor.asking, which panics when it is formatted"},
			"ends all":        {asking(func() string { runtime.Goexit(); return "" }), "t/a crashed: its goroutine ended with runtime.Goexit"},
			"asks":            {asking(func() string { return strings.Join(h.Alive(), " ") }), "t/a exited error: t/a t/b"},
		} {
			log, begin := make(chan Entry, 100), make(chan bool)
			h = start(t, New("t").WithLog(log).
				Add(Child{ID: "a", RestartType: tree.Temporary, Component: ComponentFunc(func(context.Context) error { <-begin; return c.err })}).
				AddChild("b", newDiary().worker("b")))
			close(begin)
			synctest.Wait()
			if got := read(log, false); !strings.Contains(got, c.want) {
				t.Errorf("%s:\n%s", name, got)
			}
			if got := strings.Join(h.Alive(), " "); got != "t/b" {
				t.Errorf("%s: %s run", name, got)
			}
			stop(t, h)
		}
	})
	if ev := Crashed("a", (*rotten)(nil)); ev.Detail != "<nil>" {
		t.Errorf("%+v", ev)
	}
	if ev := Crashed("a", errors.New("no")); ev.Detail != "no" {
		t.Errorf("%+v", ev)
	}
}
