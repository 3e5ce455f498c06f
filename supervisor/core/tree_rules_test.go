package core

import (
	"testing"

	"github.com/selfware/selfware/internal/base/release"
)

const migrationAndClient = "m transient; web starts_after=m:finished"

func TestStepRecordsTheRunsOfAMigration(t *testing.T) {
	p := newProjectWith(t, 8, migrationAndClient)
	p.expect("1 0", len(p.tree.compose.Migrations), len(p.tree.compose.Succeeded))
	p.play("exit t/m")
	p.expect("0", len(p.tree.compose.Migrations))
	p.play("restart t/m")
	p.expect("true", p.tree.compose.hasMigrated(p.inspect("t/m").n))
}

func TestFirstDeployIsFinishedBeforeACrashIsHandled(t *testing.T) {
	p := newProjectWith(t, 8, "web")
	p.play("at 10s", "crash t/web")
	p.expect("finished", p.tree.compose.FirstDeploy)
}

func TestStepBeginsTheWaitForARunningMigration(t *testing.T) {
	p := newProjectWith(t, 8, migrationAndClient)
	p.playHistory("at 5s, apply m transient run=2; web starts_after=m:finished")
	p.expect("1m5s", p.tree.updates.rollout.Migration.Until)
}

func TestStepEndsTheKeptRunsThatItHasStopped(t *testing.T) {
	for _, path := range []string{"t/j", "t/m"} {
		p := newProjectWith(t, keptJobsLevel, "j schedule=manual; "+migrationAndClient)
		p.play("run-job t/j", "settle now", "lose n1 tied=(t/j,t/m)", "stop "+path)
		p.expect(path+" stopped", path, p.child(path).Phase)
	}
}

func TestEarlyRetryEndsTheBackoffAtTheNewestLevel(t *testing.T) {
	p := newPlayerAt(t, release.Level, "t\n  a max_restarts=0 on_exhausted=10s retry_max=1m", "boot", "crash t/a")
	p.play("at 1s", "retry t/a", "settle now")
	p.expect("running", p.child("t/a").Phase)
}

func TestTickStopsAnOverdueRunAtTheNewestLevel(t *testing.T) {
	p := newJobOnItsNode(t, release.Level, "timeout=1m")
	p.play("at 1m", "tick t/j")
	p.expect("stopping", p.child("t/j").Phase)
}
