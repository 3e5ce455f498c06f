package runner

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

// waitForWarning waits until the child c is unhealthy, and expects that it keeps running.
func (g *rig) waitForWarning() {
	g.Helper()
	eventually(g, "it is unhealthy", func() bool {
		live := g.Live()
		return len(live) == 0 || live[0].Health == health.KindUnhealthy.String()
	})
	if live := g.Live(); len(live) == 0 || live[0].Stopping {
		g.Fatalf("the paused child was stopped: %+v", live)
	}
}

func TestPauseKeepsAnUnhealthyChildUntilItFailsAgain(t *testing.T) {
	const wholeTime = 100 * time.Millisecond
	for name, check := range map[string]*Liveness{
		"check":     {Exec: []string{"false"}, Interval: wholeTime / 4, FailureThreshold: 4, Severity: health.Fatal},
		"heartbeat": {Heartbeat: wholeTime / 2},
	} {
		t.Run(name, func(t *testing.T) {
			g := newRig(t, Config{})
			g.start(Spec{Argv: []string{"sleep", "1000"}, Liveness: check, Paused: true})
			g.wait("c", Up)
			g.waitForWarning()
			resumed := time.Now()
			g.SetPaused("c", false)
			if e := g.wait("c", Exited); e.Unwell.Severity != check.severityOrDefault() || e.At.Sub(resumed) < wholeTime {
				t.Errorf("%s after the resume: %s", e.At.Sub(resumed), e)
			}
		})
	}
}

func TestPauseOutlastsTheRunner(t *testing.T) {
	h, server := newHeirs(t, 2), newPatient(t)
	g := h.next()
	g.start(Spec{Argv: []string{"sleep", "1000"}, Liveness: &Liveness{HTTP: server.URL, Interval: probeOften, FailureThreshold: 1}})
	g.wait("c", Up)
	g.SetPaused("c", true)
	g.sh("later", "true") // the keeper reads its messages in order, so it has the note when this has run
	g.wait("later", Exited)
	h.crash(g)
	server.ill.Store(true)
	h.next().waitForWarning()
}

func TestPausePostponesAWatchdogTrigger(t *testing.T) {
	g := newRig(t, Config{})
	g.start(Spec{Argv: []string{"sleep", "1000"}, Liveness: &Liveness{Heartbeat: time.Hour}, Paused: true})
	g.wait("c", Up)
	g.mu.Lock()
	g.handleWatchdog(g.byKey["c"], "trigger")
	g.mu.Unlock()
	g.waitForWarning()
	g.SetPaused("c", false)
	if e := g.wait("c", Exited); e.Unwell.Reason != triggerReason {
		t.Errorf("got %s", e)
	}
}

func TestPauseSuspendsTheStartTimeout(t *testing.T) {
	const limit = 100 * time.Millisecond
	for name, s := range map[string]Spec{
		"check":    {Probe: &Probe{Exec: []string{"false"}, StartTimeout: limit}},
		"notify":   {Probe: &Probe{Notify: true, StartTimeout: limit}},
		"pid file": {Probe: &Probe{Notify: true, StartTimeout: limit}, PIDFile: filepath.Join(t.TempDir(), "pid")},
	} {
		t.Run(name, func(t *testing.T) {
			g := newRig(t, Config{})
			s.Argv, s.Paused = []string{"sleep", "1000"}, true
			g.start(s)
			g.wait("c", Spawned)
			g.start(Spec{Key: "clock", Argv: s.Argv, MinUptime: 5 * limit / 2})
			g.wait("clock", Up)
			resumed := time.Now()
			g.SetPaused("c", false)
			if e := g.wait("c", Failed); e.At.Sub(resumed) < limit {
				t.Errorf("%s after the resume: %s", e.At.Sub(resumed), e)
			}
		})
	}
}
