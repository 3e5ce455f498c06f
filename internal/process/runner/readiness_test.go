package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

// TestReadiness: a child whose start is over is up when it is ready, however late, and not
// before. When it is not any more, that is shown, and it runs on.
func TestReadiness(t *testing.T) {
	g := newRig(t, Config{})
	p := newPatient(t)
	p.ill.Store(true)
	const limit = 200 * time.Millisecond
	g.start(Spec{
		Argv: []string{"sleep", "1000"}, Probe: &Probe{Exec: []string{"true"}, StartTimeout: limit},
		Readiness: &Readiness{HTTP: p.URL, Interval: probeOften, FailureThreshold: 2},
	})
	begun := g.wait("c", Spawned)
	unready := func() string { return g.Live()[0].NotReady }
	eventually(t, "it is found not to be ready", func() bool { return strings.Contains(unready(), "503") })
	<-time.After(time.Until(begun.At.Add(2 * limit))) // the time of its start is no matter any more
	if live := g.Live(); len(live) != 1 || live[0].Up {
		t.Fatalf("not ready, and %+v", live)
	}
	p.ill.Store(false)
	if up := g.wait("c", Up); up.PID != begun.PID || unready() != "" {
		t.Errorf("up as %s, not ready: %q", up, unready())
	}
	p.ill.Store(true)
	eventually(t, "it is not ready any more", func() bool { return strings.Contains(unready(), "503") })
	p.ill.Store(false)
	eventually(t, "it is ready again", func() bool { return unready() == "" })
	if live := g.Live(); len(live) != 1 || live[0].PID != begun.PID || live[0].Stopping {
		t.Errorf("it runs on as %+v", live)
	}
}

// TestReadinessIsNotLiveness: a child that is not ready yet may already be unhealthy. Both checks
// run programs, at the same time.
func TestReadinessIsNotLiveness(t *testing.T) {
	g := newRig(t, Config{})
	g.start(Spec{
		Argv:      []string{"sleep", "1000"},
		Readiness: &Readiness{Exec: []string{"sleep", "1000"}, Timeout: time.Minute},
		Liveness:  &Liveness{Exec: []string{"false"}, Interval: probeOften, FailureThreshold: 2, Severity: health.Fatal},
	})
	if e := g.wait("c", Up, Exited); e.Kind != Exited || !e.BeforeUp || e.Requested || e.Unwell.Severity != health.Fatal {
		t.Errorf("got %s", e)
	}
	for want, q := range map[string]*Readiness{
		"exactly one":          {},
		"must not be negative": {TCP: "h:1", FailureThreshold: -1},
	} {
		g.start(Spec{Argv: []string{"true"}, Readiness: q})
		if e := g.wait("c", Failed); !strings.Contains(e.Err, want) {
			t.Errorf("got %s, want %s", e, want)
		}
		g.seen = nil
	}
}

// TestReadinessOutlivesTheAgent: the next runner goes on with the checks, and reports that the
// child is up.
func TestReadinessOutlivesTheAgent(t *testing.T) {
	h := newHeirs(t, 2)
	p := newPatient(t)
	p.ill.Store(true)
	g := h.next()
	g.start(Spec{Argv: []string{"sleep", "1000"}, Readiness: &Readiness{HTTP: p.URL, Interval: probeOften}})
	pid := g.wait("c", Spawned).PID
	p.askedAgain(t)
	h.crash(g)
	g = h.next()
	p.askedAgain(t)
	if live := g.Live(); len(live) != 1 || live[0].Up || live[0].NotReady == "" {
		t.Errorf("adopted as %+v", live)
	}
	p.ill.Store(false)
	if up := g.wait("c", Up); up.PID != pid {
		t.Errorf("got %s", up)
	}
}

// TestReadinessChangesAreReported: each change is an event, and the next runner knows the last state
// before it has checked the child.
func TestReadinessChangesAreReported(t *testing.T) {
	h := newHeirs(t, 2)
	p := newPatient(t)
	g := h.next()
	g.start(Spec{Argv: []string{"sleep", "1000"}, Readiness: &Readiness{HTTP: p.URL, Interval: probeOften, FailureThreshold: 20}})
	g.wait("c", Up)
	p.ill.Store(true)
	if e := g.wait("c", ReadinessChanged); !strings.Contains(e.Err, "503") {
		t.Errorf("got %s", e)
	}
	p.askedAgain(t)
	h.crash(g)
	g = h.next()
	if live := g.Live(); len(live) != 1 || !live[0].Up || !strings.Contains(live[0].NotReady, "503") || g.Serves("c") {
		t.Errorf("adopted as %+v", live)
	}
	p.ill.Store(false)
	if e := g.wait("c", ReadinessChanged); e.Err != "" {
		t.Errorf("got %s", e)
	}
}
