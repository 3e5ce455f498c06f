package runner

import (
	"strings"
	"testing"
)

// TestLimitsWithoutCgroups: internal/test/cgrouptest has the nodes that can enforce them.
func TestLimitsWithoutCgroups(t *testing.T) {
	t.Setenv("RUNNER_TEST_GROUPS", "1")
	g := newRig(t, Config{})
	s := Spec{Argv: []string{"sleep", "100"}, Resources: &Resources{Processes: 5, Required: true}}
	for _, s.Hooks = range []*Hooks{{BeforeStart: []Hook{{Argv: []string{"true"}}}}, nil} {
		g.start(s)
		if e := g.wait("c", Failed); !e.Unfit || !e.Unenforced || e.PID != 0 {
			t.Errorf("%#v", e)
		}
	}
	s.Resources, s.NoNewPrivs = &Resources{Processes: 5}, true
	g.start(s)
	g.wait("c", Up)
	if why := g.Live()[0].NotEnforced; !strings.Contains(why, "cannot create cgroups") {
		t.Errorf("not enforced: %q", why)
	}
}
