package supervisor

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestLocalExhausted: of three children that always fail, one takes nobody along and stays down, one
// is tried again each minute, and so is a supervisor of one. The server beside them never stops.
func TestLocalExhausted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w works
		ran := make(map[string]int)
		broken := func(id string) Component {
			return ComponentFunc(func(context.Context) error {
				w.mu.Lock()
				defer w.mu.Unlock()
				ran[id]++
				return errors.New("no such table")
			})
		}
		once := tree.RestartPolicy{MaxRestarts: 1, MaxSeconds: 10 * time.Second, Backoff: tree.Backoff{Kind: tree.Fixed, Base: time.Second}}
		inner, err := New("inner").WithRestartPolicy(once).WithRetryAfter(time.Minute).AddChild("c", broken("c")).Build()
		if err != nil {
			t.Fatal(err)
		}
		sup, err := New("t").WithRestartPolicy(once).
			Add(w.helper("web")).
			Add(Child{ID: "a", OnExhausted: &tree.Exhausted{}, Component: broken("a")}).
			Add(Child{ID: "b", OnExhausted: &tree.Exhausted{RetryAfter: time.Minute}, Component: broken("b")}).
			AddChild("inner", inner).
			Build()
		if err != nil {
			t.Fatal(err)
		}
		h, err := sup.Start(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(90 * time.Second)
		synctest.Wait()
		for id, want := range map[string]int{"a": 2, "b": 4, "c": 4} { // at 0s, 1s, and again a minute later
			if ran[id] != want {
				t.Errorf("%s ran %d times, not %d", id, ran[id], want)
			}
		}
		if len(w.stops) > 0 {
			t.Errorf("%v were told to stop", w.stops)
		}
		if err := h.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	})
}
