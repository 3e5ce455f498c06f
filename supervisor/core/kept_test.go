package core

import (
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// testdata/level5_kept.txt has the rules for kept lives. These tests are for what no script prints.

func newKeptDatabase(t *testing.T, directives ...string) player {
	p := newPlayerAt(t, 5, "shop\n  db volume port=5432", "boot")
	p.play(directives...)
	p.play("at 10s", "lose n1 tied=(shop/db)")
	return p
}

func TestConnectionsWaitForAPausedKeptWorker(t *testing.T) {
	p := newKeptDatabase(t, "rest shop/db")
	backends, wanted := p.tree.Backends("shop/db")
	p.expect("0 true", len(backends), wanted)
}

func TestContinuedRunKeepsItsAge(t *testing.T) {
	p := newKeptDatabase(t)
	p.play("at 20s", "kept n1 continue=(shop/db)")
	status, _ := p.tree.Child("shop/db")
	servingSince, _ := p.tree.ServingSince("shop/db")
	p.expect("0s 20s []", status.Since, servingSince, p.tree.nodes.byPath["shop/db"].readRestartState().tallies)
}

func TestContinuedRunKeepsAReset(t *testing.T) {
	p := newKeptDatabase(t, "crash shop/db", "settle now")
	p.play("reset shop/db", "kept n1 continue=(shop/db)")
	p.expect("0", p.tree.nodes.byPath["shop/db"].life.Crashes)
}

func TestKeptWorkerGivesUpItsMove(t *testing.T) {
	p := newPlayerAt(t, 5, "shop\n  db replicas=2", "boot", "drain n1")
	waiting := p.tree.nodes.byPath["shop/db/2"]
	p.expect("true", waiting.waitsToMove())
	p.play("lose n1 tied=(shop/db/2)")
	p.expect("true false", waiting.life.Kept != nil, waiting.plannedMove() != nil)
}

func TestUprootedTreeHasNoKeptLife(t *testing.T) {
	l := newKeptDatabase(t).tree.State().Uproot("elsewhere", time.Minute).Nodes[0].Life
	if l.Kept != nil || l.Phase != tree.PhaseRunning || l.Node != "elsewhere" {
		t.Errorf("the life is %+v", l)
	}
}

func TestPausedKeptWorkerKeepsItsPlannedRestart(t *testing.T) {
	p := newPlayerAt(t, 5, "shop update=1:10s\n  db volume replicas=3", "boot", "stop shop/db/3", "settle")
	p.play("restart shop/db rolling", "lose n1 tied=(shop/db/2)", "rest shop/db/2", "place shop/db/1 n2", "up shop/db/1", "at 10s", "advance")
	p.expect("true false", p.tree.nodes.byPath["shop/db/2"].plannedRestart() != nil, p.tree.nodes.byPath["shop/db/3"].plannedRestart() != nil)
}

func TestRollingRestartPlansNothingForAStoppedWorker(t *testing.T) {
	p := newPlayerAt(t, 5, "shop update=1:10s\n  db replicas=2", "boot", "stop shop/db/2", "settle")
	workers := p.tree.workersToRestartInTurns(p.tree.nodes.byPath["shop/db"], tree.Restart{Rolling: true})
	p.expect("1 shop/db/1", len(workers), workers[0].path)
}

func TestDueTimeThatAKeptRunSkippedIsMadeUpAfterALongWait(t *testing.T) {
	p := newPlayerAt(t, keptJobsLevel, "t\n  j schedule=@hourly temporary volume", "start", "due t/j", "settle now")
	job := p.inspect("t/j").n.job
	p.play("lose n1 tied=(t/j)", "due t/j")
	p.expect("1 0", job.Skipped, len(job.Queue))
	p.play("at 1h", "kept n1 end=(t/j)")
	p.expect("1", len(job.Queue))
}

func TestWhichLostRunsWouldBeReplaced(t *testing.T) {
	const run = "run-job t/a, settle now"
	for name, c := range map[string]struct{ children, steps, want string }{
		"a worker":                    {"a", "wait 1s", "true"},
		"a path without a worker":     {"b", "wait 1s", "true"},
		"a paused worker":             {"a", "rest t/a", "false"},
		"a migration":                 {"a transient; b starts_after=a:finished", "wait 1s", "false"},
		"a job with a retry left":     {"a schedule=manual max_restarts=1", run, "true"},
		"a job in its last attempt":   {"a schedule=manual max_restarts=1", run + ", crash t/a, settle now", "false"},
		"a job that is not retried":   {"a schedule=manual temporary", run, "false"},
		"a job with a run that waits": {"a schedule=manual temporary overlap=queue", run + ", run-job t/a", "true"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProjectWith(t, keptJobsLevel, c.children)
			p.playHistory(c.steps)
			p.expect(c.want, p.tree.WouldBeReplaced("t/a"))
		})
	}
}
