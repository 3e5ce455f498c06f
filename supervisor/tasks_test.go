package supervisor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

// slowServer returns a child that takes a second to start, and fails its first starts.
func slowServer(failures int) Child {
	return Child{ID: "db", Ready: true, Component: ComponentFunc(func(ctx context.Context) error {
		time.Sleep(time.Second)
		if failures > 0 {
			failures--
			return errBroken
		}
		Ready(ctx)
		<-ctx.Done()
		return nil
	})}
}

func TestLocalTaskRunsOnceAfterItsSiblingHasFailed(t *testing.T) {
	for _, strategy := range []tree.Strategy{tree.OneForAll, tree.RestForOne} {
		for name, c := range map[string]struct {
			restarts           int
			retryAfter         time.Duration
			isNested, isPaused bool
			want               string
		}{
			"the group restarts":             {restarts: 5, want: "3s +task; db"},
			"the supervisor is retried":      {retryAfter: time.Second, want: "5s +task; db"},
			"the supervisor above restarts":  {isNested: true, want: "3s +task; s s/db"},
			"the sibling fails in its pause": {restarts: 5, isPaused: true, want: "12s +task; db"},
		} {
			t.Run(string(strategy)+"/"+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					d, parent := newDiary(), ""
					b := New("t").WithStrategy(strategy).WithRestartPolicy(policy(c.restarts)).WithRetryAfter(c.retryAfter).Add(slowServer(2))
					if c.isNested {
						b, parent = New("t").WithRestartPolicy(policy(5)).AddChild("s", buildNested(t, b)), "s"
					}
					h := start(t, b)
					expectError(t, h.Add(parent, autoRemoved("task", d.failing("task", 0, func() error { return nil }))), nil)
					if c.isPaused {
						doInLoop(t, h, tree.Pause{Path: "t"})
						time.Sleep(10 * time.Second)
						doInLoop(t, h, tree.Resume{Path: "t"})
					}
					time.Sleep(time.Minute)
					doInLoop(t, h, tree.Restart{Path: "t"})
					time.Sleep(time.Minute)
					expect(t, d.read()+"; "+listPaths(h), c.want)
					stop(t, h)
				})
			})
		}
	}
}

func TestLocalTaskThatIsStoppedBeforeItsRunLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDiary()
		h := start(t, New("t").WithStrategy(tree.OneForAll).Add(slowServer(0)).Add(autoRemoved("task", d.worker("task"))))
		doInLoop(t, h, tree.Stop{Path: "task"})
		time.Sleep(time.Minute)
		expect(t, d.read()+"; "+listPaths(h), "; db")
		stop(t, h)
	})
}

func doInLoop(t *testing.T, h *Handle, in tree.Input) {
	t.Helper()
	_, err := h.Do(in)
	expectError(t, err, nil)
}
