package core

import (
	"strings"
	"testing"
)

func TestFailureWithANewProgramCountsAsARestartOnlyBelowLevel2(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "1", admissionLevel: "0"} {
		p := newPlayerAt(t, level, "t update=1:10s\n  a", "boot")
		p.edit("t update=1:10s\n  a run=2")
		p.play("settle now", "crash t/a")
		p.expect(want, p.child("t/a").Budget.Used)
	}
}

// The paused instance keeps its previous program, but no rollout waits for it.
func TestFailureCountsAsARestartIfTheChangeHasNoRollout(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  a replicas=2", "boot", "rest t/a/1")
	p.edit("t\n  a replicas=2 run=2")
	p.play("settle now", "crash t/a/2")
	p.expect("true 1", p.inspect("t/a/1").n.isInUpdate(), p.child("t/a/2").Budget.Used)
}

func TestUpdateThatNoNodeCouldTrySaysSo(t *testing.T) {
	const logs = "logs each_node needs=on-n1"
	p := newShop(t, failingLevel, logs)
	p.play("lose n1", "nodes are=(!n1,n2)")
	p.playHistory("apply " + logs + " run=2, wait 1m")
	if r, _ := p.tree.Rollout(); !strings.Contains(r.Why, "its node was not available for 1m") {
		t.Errorf("the rollout is %+v", r)
	}
}

func TestLostServerPreventsAnEscalationFromLevel2(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "failed", admissionLevel: "degraded"} {
		p := newPlayerAt(t, level, "t max=0\n  db port=1\n  web uses=t/db", "boot")
		p.isLost = func(string) bool { return true }
		p.play("crash t/web")
		p.expect(want, p.tree.Status())
	}
}
