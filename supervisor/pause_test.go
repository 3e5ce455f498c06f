package supervisor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestLocalPauseSuspendsChecks has children that are stopped 10 s after their checks have begun.
func TestLocalPauseSuspendsChecks(t *testing.T) {
	for name, c := range map[string]Child{
		"heartbeat": {Heartbeat: 10 * time.Second},
		"check":     {Check: ComponentFunc(func(ctx context.Context) error { return newDiary().failing("", 10*time.Second, broken).Run(ctx) })},
	} {
		for _, path := range []string{"a", "t"} {
			for pause, want := range map[time.Duration]string{0: "19s -a", 100 * time.Second: "1m59s -a"} {
				t.Run(name+"/"+path+"/"+pause.String(), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						d := newDiary()
						c.ID, c.Component, c.RestartType = "a", d.worker("a"), tree.Temporary
						h := start(t, New("t").Add(c))
						time.Sleep(9 * time.Second)
						doInLoop(t, h, tree.Pause{Path: path})
						time.Sleep(pause)
						doInLoop(t, h, tree.Resume{Path: path})
						time.Sleep(time.Minute)
						expect(t, d.read(), "0s +a, "+want)
						stop(t, h)
					})
				})
			}
		}
	}
}
