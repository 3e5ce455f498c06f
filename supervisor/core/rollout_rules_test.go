package core

import (
	"strings"
	"testing"
)

func TestUpdatePolicyOfANestedSupervisorApplies(t *testing.T) {
	const supervisors = "t\n  g supervisor\n    h supervisor update=1:10s"
	p := newPlayerAt(t, failingLevel, supervisors+"\n      a\n      b", "boot")
	p.edit(supervisors + "\n      a run=2\n      b run=2")
	p.expect("tries waits", p.child("t/g/h/a").Turn, p.child("t/g/h/b").Turn)
}

func TestRolloutStandsStillBelowAStoppedSupervisor(t *testing.T) {
	p := newShop(t, failingLevel, "g supervisor;   a")
	p.playHistory("apply g supervisor;   a run=2, stop t/g, settle now, wait 1h")
	p.expect("tries", p.child("t/g/a").Turn)
}

// The instance crashes after min_ready, but before the leader has proposed an Advance.
func TestNamedInstanceThatCrashesAfterItsTrialHasProvenTheRevision(t *testing.T) {
	p := newTenants(t, "p named=4")
	p.playHistory("apply p named=4 run=2, settle now, at 1h, crash t/p/a, names t/p add=(d)")
	p.expect("[2]", p.tree.Program("t/p/d").Argv)
}

func TestTrialThatOutlastsAHaltEndsAfterMinReady(t *testing.T) {
	for steps, want := range map[string]string{
		"crash t/web":                      "reverting",
		"at 1h, crash t/web":               "halted",
		"wait 10s, restart t/web, wait 1h": "halted",
	} {
		t.Run(steps, func(t *testing.T) {
			p := newProjectWith(t, servedLevel, "web; side")
			p.playHistory("crash t/side, apply web run=2; side run=2, settle now, crash t/side, " + steps)
			p.expect(want, p.tree.updates.rollout.Phase)
		})
	}
}

func TestOnlyACrashAfterTheTrialHaltsTheUpdateOfAServiceWithAVolume(t *testing.T) {
	for wait, want := range map[string]string{"9s": "reverting", "10s": "halted"} {
		p := newProjectWith(t, failingLevel, "db volume; web")
		p.playHistory("wait 1m, apply db volume run=2; web run=2, stopped t/db, up t/db, wait " + wait + ", crash t/db")
		p.expect(want, p.tree.updates.rollout.Phase)
	}
}

func TestRevertIsRecordedWithItsReason(t *testing.T) {
	p := newShop(t, failingLevel, "a")
	p.playHistory("apply a run=2, settle now, crash t/a")
	if got, want := p.why("t"), "t rolls back to the previous revision: t/a"; !strings.Contains(got, want) {
		t.Errorf("the history lacks %q:\n%s", want, got)
	}
}

func TestRevertKeepsTheCurrentAfter(t *testing.T) {
	p := newPlayerAt(t, failingLevel, "t update=1:10s after=base\n  a", "dependency base begun=1 up", "boot")
	p.edit("t update=1:10s\n  a run=2")
	p.play("revert")
	p.expect("[v1] []", p.tree.Spec().Children[0].Program.Argv, p.tree.Spec().After)
}

// The node on which the worker has failed may restart it too, if that node is disconnected before it gets the new order.
func TestRevertReservesRestartsIfTheFailedWorkerLeavesItsNode(t *testing.T) {
	for needs, want := range map[string]string{"ssd": "false", "gpu": "true"} {
		p := newShop(t, failingLevel, "a needs=ssd")
		p.playHistory("apply a run=2 needs=" + needs + ", settle now, crash t/a")
		p.expect(want, p.child("t/a").Budget.Held > 0)
	}
}

func TestChildAtFindsANestedChildAndItsExclusiveness(t *testing.T) {
	spec, err := parseSpec("t\n  g supervisor exclusive\n    a")
	if err != nil {
		t.Fatal(err)
	}
	if found, exclusive := childAt(spec, "t/g/a"); found != &spec.Children[0].Children[0] || !exclusive {
		t.Errorf("got %+v and exclusive %v, want the exclusive worker a", found, exclusive)
	}
}
