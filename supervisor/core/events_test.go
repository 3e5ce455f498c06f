package core

import "testing"

func TestFailedReadinessCheckIsIgnoredBelowItsLevel(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "", admissionLevel: "status 503"} {
		p := newPlayerAt(t, level, "t\n  a", "start", "place t/a n1", "unready t/a")
		p.expect(want, p.child("t/a").NotReady)
	}
}

func TestMigrationThatFinishesLateCountsForItsOwnRevision(t *testing.T) {
	const project = "t update=1:10s\n  db\n  web starts_after=migrate:finished\n  migrate transient starts_after=db:ready"
	p := newPlayerAt(t, deployLevel, project, "compose", "boot")
	p.edit(project + " run=2")
	p.expect("false", p.tree.Versions()[0].Finished["t/migrate"])
	p.play("exit t/migrate")
	p.expect("true", p.tree.Versions()[0].Finished["t/migrate"])
}

func TestLateReportOfRestartsCountsEachRestartOnce(t *testing.T) {
	p := newPlayer(t, "t\n  a", "boot", "crash t/a", "alone t/a 2 late ages=(0s,0s)")
	p.expect("2", p.child("t/a").Budget.Used)
}

func TestCrashEndsARollingRestart(t *testing.T) {
	p := newPlayerAt(t, admissionLevel, "t update=1:10s\n  web replicas=2", "boot", "restart t/web rolling", "settle now", "crash t/web/1")
	p.expect("t/web/1 (operator) has begun: exit code 1\n", p.planned())
}

func TestExitBeforeTheOrderToStopReservesRestartsUnlessTheWorkerStays(t *testing.T) {
	for directive, want := range map[string]string{"restart t/a": "0", "move t/a": "2", "stop t/a": "2"} {
		p := newPlayer(t, "t\n  a", "boot", directive, "exit t/a")
		p.expect(want, p.child("t/a").Budget.Held)
	}
}

func TestCrashesInARowAreCountedForOneNode(t *testing.T) {
	for node, want := range map[string]string{"n1": "1", "n2": "0"} {
		p := newPlayer(t, "t\n  a move_after=3", "boot", "crash t/a", "up t/a", "restart t/a", "stopped t/a gone", "place t/a "+node)
		_, order, _ := p.tree.Order("t/a")
		p.expect(want, order.Local.Crashes)
	}
}

func TestWorkerForgetsItsDepartureWhenItReturns(t *testing.T) {
	for node, want := range map[string]string{"n1": "false", "n2": "true"} {
		p := newPlayerAt(t, departureLevel, "t\n  a", "boot", "drain n1 why=stops", "stopped t/a", "place t/a "+node)
		p.expect(want, p.tree.State().Nodes[0].Departure != nil)
	}
}
