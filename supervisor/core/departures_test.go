package core

import (
	"testing"
	"time"
)

// handOn lets n1 shut down at 10 s, and n2 take over its worker t/a.
var handOn = []string{"boot nodes=(n1)", "at 10s", "drain n1 why=stops", "stopped t/a", "place t/a n2", "up t/a"}

// describeReturn gives the phase of t/a, and the node that it should return to at the cluster time now.
func (p player) describeReturn(now time.Duration) string {
	return string(p.child("t/a").Phase) + " " + p.tree.NodeBeforeShutdown("t/a", now)
}

func TestGuestLeavesANodeThatRestarts(t *testing.T) {
	tests := []struct {
		name       string
		directives []string
		now        time.Duration
		want       string
	}{
		{"its node restarts", []string{"lose n2 restarted"}, 10 * time.Second, "pending n1"},
		{"its node is lost", []string{"lose n2"}, 10 * time.Second, "pending n1"},
		{"its node stops too", []string{"at 60s", "drain n2 why=stops", "stopped t/a"}, 130 * time.Second, "pending n1"},
		{"the leader asks too late", []string{"lose n2 restarted"}, 131 * time.Second, "pending "},
		{"a restore has set the clock back", []string{"lose n2 restarted"}, 9 * time.Second, "pending "},
		{"its node restarts much later", []string{"at 131s", "lose n2 restarted"}, 131 * time.Second, "starting "},
		{"its node stops much later", []string{"at 131s", "drain n2 why=stops", "stopped t/a"}, 131 * time.Second, "pending n2"},
		{"it was being restarted", []string{"restart t/a at-once", "lose n2 restarted"}, 10 * time.Second, "pending "},
		{"it has returned", []string{"lose n2", "place t/a n1", "up t/a", "lose n1"}, 10 * time.Second, "pending "},
		{"it is moved", []string{"move t/a", "stopped t/a"}, 10 * time.Second, "pending "},
		{"it was moved", []string{"move t/a to=n3", "stopped t/a", "place t/a n3", "up t/a", "lose n3 restarted"}, 10 * time.Second, "starting "},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := newPlayerAt(t, departureLevel, "t\n  a", handOn...)
			p.refresh()
			p.play(tt.directives...)
			p.expect(tt.want, p.describeReturn(tt.now))
		})
	}
}

func TestGuestRestartsInPlaceBelowItsLevel(t *testing.T) {
	p := newPlayerAt(t, departureLevel-1, "t\n  a", handOn...)
	p.play("lose n2 restarted")
	p.expect("starting ", p.describeReturn(10*time.Second))
}

func TestOnlyAShutdownIsADeparture(t *testing.T) {
	for _, leave := range [][]string{{"drain n1 force", "stopped t/a"}, {"lose n1"}} {
		p := newPlayerAt(t, departureLevel, "t\n  a", "boot nodes=(n1)")
		p.play(leave...)
		p.play("place t/a n2", "up t/a", "lose n2 restarted")
		p.expect("starting ", p.describeReturn(0))
	}
}

func TestTiedWorkerHasNoDeparture(t *testing.T) {
	for _, worker := range []string{"a stays", "a volume", "a temporary"} {
		p := newPlayerAt(t, departureLevel, "t\n  "+worker, "boot nodes=(n1)", "drain n1 why=stops")
		p.expect("true", p.tree.State().Nodes[0].Departure == nil)
	}
}

// TestGuestThatWaitsForItsGroupReturns: t/b has a node, but no order to start, because t/a is not up.
func TestGuestThatWaitsForItsGroupReturns(t *testing.T) {
	p := newPlayerAt(t, departureLevel, "t one_for_all\n  a\n  b", "boot nodes=(n1)", "drain n1 why=stops", "stopped t/b", "stopped t/a", "place t/b n2")
	p.play("lose n2 restarted")
	p.expect("pending n1", p.child("t/b").Phase, p.tree.NodeBeforeShutdown("t/b", 0))
	p.expect("pending n1", p.describeReturn(0))
}
