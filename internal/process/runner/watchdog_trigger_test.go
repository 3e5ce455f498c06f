package runner

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

// TestTriggerNeedsNoHeartbeat: WATCHDOG=trigger stops every child that has a NOTIFY_SOCKET.
func TestTriggerNeedsNoHeartbeat(t *testing.T) {
	g := newRig(t, Config{})
	for _, c := range []struct {
		name     string
		starting bool // it never sends READY=1
		noProbe  bool
		liveness *Liveness
		want     health.Severity
	}{
		{name: "probe", want: health.Critical},
		{name: "socket-only", noProbe: true, want: health.Critical},
		{name: "starting", starting: true, want: health.Critical},
		{name: "starting-with-heartbeat", starting: true, liveness: &Liveness{Heartbeat: time.Hour}, want: health.Critical},
		{name: "other-check", liveness: &Liveness{Exec: []string{"true"}, Severity: health.Fatal}, want: health.Fatal},
	} {
		s := speaker(t, "READY=1", "WATCHDOG=trigger")
		if c.starting {
			s = speaker(t, "WATCHDOG=trigger")
		}
		if c.noProbe {
			s.Probe, s.Notify = nil, true
		}
		s.Key, s.Liveness = c.name, c.liveness
		g.start(s)
		if e := g.wait(c.name, Exited); e.Unwell.Reason != triggerReason || e.Unwell.Severity != c.want || e.Requested {
			t.Errorf("%s, want severity %s", e, c.want)
		}
	}
}

// TestTriggerAsWarning: with severity Warning the child keeps running, and WATCHDOG=1 ends the warning.
func TestTriggerAsWarning(t *testing.T) {
	g, file := newRig(t, Config{}), filepath.Join(t.TempDir(), "go")
	s := speaker(t, "READY=1", "WATCHDOG=trigger", "@"+file, "WATCHDOG=1")
	s.Liveness = &Liveness{Exec: []string{"true"}, Interval: time.Hour, Severity: health.Warning}
	g.start(s)
	g.wait("c", Up)
	eventually(t, "it is unhealthy", func() bool { return g.Live()[0].Health == "Unhealthy" })
	touch(t, file)
	eventually(t, "it is healthy again", func() bool { return g.Live()[0].Health == "Healthy" })
}
