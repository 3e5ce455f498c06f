package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestNewPIDIsStoredFromLevel1(t *testing.T) {
	for level, want := range map[int]string{messagesLevel - 1: "7", messagesLevel: "8"} {
		p := newPlayerAt(t, level, "t\n  a", "boot")
		p.try("new-pid t/a")
		p.expect(want, p.inspect("t/a").n.life.PID)
	}
}

func TestReadinessIsStoredFromLevel2(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "", admissionLevel: "status 503"} {
		p := newPlayerAt(t, level, "t\n  a", "start", "place t/a n1", "unready t/a")
		p.expect(want, p.child("t/a").NotReady)
	}
}

func TestRevertWithoutAnUpdateHasItsOwnRefusalFromLevel1(t *testing.T) {
	for level, want := range map[int]string{messagesLevel - 1: "true", messagesLevel: "false"} {
		p := newPlayerAt(t, level, "t\n  a", "start")
		p.expectRefusal(tree.Rollout{Path: "t", Verb: tree.RolloutRevert, By: "ann"}, "no update of t is under way")
		p.expect(want, p.try("revert") == p.try("pause"))
	}
}

func TestUpdateStoresItsPauseAndThePreviousRevisionFromLevel2(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "halted false 0", admissionLevel: "halted true 1"} {
		p := newPlayerAt(t, level, "t update=1:10s\n  a\n  b", "boot")
		p.edit("t update=1:10s\n  a run=2\n  b run=2")
		p.play("pause")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Phase, r.Paused, p.inspect("t/b").n.previousSpec().Revision)
	}
}
