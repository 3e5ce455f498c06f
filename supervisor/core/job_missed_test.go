package core

import (
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestDueTimeSkippedForALostRun: the leader skips a due time before it learns that the previous run has
// died with its node.
func TestDueTimeSkippedForALostRun(t *testing.T) {
	for name, c := range map[string]struct {
		level    int
		settings string
		later    time.Duration
		want     string
	}{
		"one run makes up for it": {2, "temporary", 0, "[2:queued 1:failed]"},
		"at the last moment":      {2, "temporary", makeUpWithin, "[2:queued 1:failed]"},
		"level 1":                 {1, "temporary", 0, "[1:failed]"},
		"missed: skip":            {2, "temporary missed=skip", 0, "[1:failed]"},
		"the lost run is retried": {2, "transient", 0, "[1:starting]"},
		"the node is lost later":  {2, "temporary", time.Hour, "[1:failed]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayer(t, "shop\n  job schedule=@hourly "+c.settings)
			p.level, p.rig.level = c.level, c.level
			p.play("start", "due shop/job", "settle", "due shop/job")
			p.now += c.later
			p.play("lose n1")
			p.expect(c.want, p.runResults())
		})
	}
}

func TestJobTotalsOutlastTheStoredRuns(t *testing.T) {
	p := newPlayer(t, "shop\n  job temporary schedule=manual", "start")
	n := p.tree.nodes.byPath["shop/job"]
	p.tree.SetWall(3000)
	n.storeRunResult(&p.tree.stepEnv, tree.JobRun{Started: 1000}, tree.RunSucceeded, "")
	p.expect("{0 0 0 0 3000 2s}", p.job().Totals())
	p.tree.SetLevel(2)
	for range 2 * minStoredResults {
		n.storeRunResult(&p.tree.stepEnv, tree.JobRun{}, tree.RunFailed, "")
	}
	p.expect("{0 40 0 0 3000 2s}", p.job().Totals())
}

func TestJobTotalsCountEachResult(t *testing.T) {
	p := newPlayerAt(t, 2, "shop\n  job temporary schedule=manual", "start")
	p.tree.SetWall(3000)
	for status, times := range map[tree.RunStatus]int{tree.RunSucceeded: 1, tree.RunFailed: 2, tree.RunTimedOut: 3, tree.RunCancelled: 4} {
		for range times {
			p.tree.nodes.byPath["shop/job"].storeRunResult(&p.tree.stepEnv, tree.JobRun{Started: 3000}, status, "")
		}
	}
	p.expect("{1 2 3 4 3000 0s}", p.job().Totals())
}
