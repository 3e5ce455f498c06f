package node

import (
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/runner"
)

// TestStatusLine: one line says how many children run, what is wrong, and who leads.
func TestStatusLine(t *testing.T) {
	at := time.Date(2026, 1, 2, 14, 3, 20, 0, time.Local)
	ending := []runner.Process{
		{Name: "shop/api", Stopping: true, KillAt: at.Add(-time.Minute)}, {Name: "shop/db", Stopping: true, KillAt: at}, {Name: "new", Stopping: true},
	}
	for want, s := range map[string]statusSummary{
		"no children run; leader n2": {leader: "n2"},
		"1 child runs; no leader":    {running: 1},
		"12 children run; 1 waits: shop/api failed (exit code 3): restart it after 2s; leader n2": {
			running: 12, leader: "n2", waiting: problemCount{1, "shop/api failed (exit code 3): restart it after 2s"},
		},
		"2 children run, 3 are stopping; 2 failed, such as: a failed; 1 is paused: b is paused; this node is drained; leader n1": {
			running: 2, stopping: ending, leader: "n1", failed: problemCount{2, "a failed"}, paused: problemCount{1, "b is paused"}, notes: []string{"this node is drained"},
		},
		"stopping: waiting for 3 children; shop/db has until 14:03:20": {nodeStopping: true, stopping: ending, leader: "n1"},
		"stopping: waiting for 1 child":                                {nodeStopping: true, running: 1},
		"stopping: no children are left":                               {nodeStopping: true},
	} {
		if got := s.String(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	long := "shop/api failed on n1 (exit code 0: it left; stay (so)): restart it after 2s; budget 4 of 5 used"
	if got := shortenReason(long); got != "shop/api failed on n1 (exit code 0: it left; stay (so)): restart it after 2s" {
		t.Errorf("shortened: %s", got)
	}
}
