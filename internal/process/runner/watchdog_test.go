package runner

import (
	"testing"
	"time"
)

// TestRegressionUnknownWrapper: it is asked to restart, and then has no WATCHDOG_PID. If that does not help,
// it is unhealthy, and gets the variable again.
func TestRegressionUnknownWrapper(t *testing.T) {
	withAndWithoutCgroups(t, func(t *testing.T, g *rig) {
		w := speaking(t, "sleep 1000 & say READY=1; wait # no WATCHDOG=1")
		w.Liveness = &Liveness{Heartbeat: 20 * time.Millisecond}
		for run, first := range []EventKind{Silent, Exited, Silent} {
			g.start(w.Spec)
			e := g.wait("c", Silent, Exited)
			if e.Kind != first {
				t.Fatalf("run %d: %s", run, e)
			}
			if e.Kind == Silent { // and nobody restarts it
				e = g.wait("c", Exited)
			}
			if e.Unwell.IsHealthy() {
				t.Errorf("run %d: %s", run, e)
			}
		}
	})
}
