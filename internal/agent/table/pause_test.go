package table

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/tree"
)

func TestPauseSuspendsChecks(t *testing.T) {
	for _, c := range []struct {
		program                tree.Program
		untilLimit, afterLimit string
	}{
		{tree.Program{Liveness: &tree.Liveness{Heartbeat: 5 * time.Second}}, "spawned up", "hangs~ exited:1(context canceled)~"},
		{tree.Program{Probe: &tree.Probe{Notify: true, StartTimeout: 10 * time.Second}}, "spawned", "failed(not ready within 10s: it has not called Ready)"},
	} {
		for _, startsPaused := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t)
				if err := r.funcs.Register("f", untilDone); err != nil {
					t.Fatal(err)
				}
				l := launch("t/a", 1, c.program)
				l.Paused = startsPaused
				r.start(l)
				if !startsPaused {
					time.Sleep(9 * time.Second)
					r.SetPaused(l.Ref, true)
				}
				time.Sleep(time.Minute)
				r.SetPaused(l.Ref, false)
				time.Sleep(9 * time.Second)
				r.expect(c.untilLimit)
				time.Sleep(2 * time.Second)
				r.expect(c.afterLimit)
				if err := r.end(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}
