package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// Each test in this file plays the same inputs at the first level that has a rule, and at the level before it.

func TestHistoryIsFoldedFromLevel1(t *testing.T) {
	for level, want := range map[int]string{messagesLevel - 1: "16", messagesLevel: "1"} {
		p := newPlayerAt(t, level, "t\n  a", "start")
		a := p.inspect("t/a").n
		p.tree.journal.setHistory(a, nil)
		for range foldFrom {
			p.tree.journal.addToHistory(a, &tree.Decision{Verdict: tree.VerdictRestart})
		}
		p.expect(want, len(p.tree.journal.appendHistory(a, nil)))
	}
}

func TestNewLifeInTheSamePhaseHasItsOwnTimeFromLevel2(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "pending 0s", admissionLevel: "pending 5s"} {
		p := newPlayerAt(t, level, "t\n  a", "start", "at 5s", "restart t/a")
		p.expect(want, p.inspect("t/a").Phase(), p.inspect("t/a").Since())
	}
}

func TestFinishedWorkerKeepsItsPlaceInAnUpdateFromLevel4(t *testing.T) {
	for level, want := range map[int]string{finishedLevel - 1: "[t/m]", finishedLevel: "[t/a]"} {
		p := newPlayerAt(t, level, "t update=1:10s\n  a\n  m transient", "boot", "exit t/m")
		p.edit("t update=1:10s\n  a run=2\n  m transient run=2")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Trying)
	}
}

func TestRenamedWorkerWaitsForThePreviousUserOfItsVolumeFromLevel4(t *testing.T) {
	for level, want := range map[int]string{finishedLevel - 1: "false", finishedLevel: "true"} {
		p := newPlayerAt(t, level, "t\n  old shared=data", "boot")
		p.edit("t\n  new shared=data")
		p.play("place t/new n1")
		p.expect(want, p.inspect("t/new").Queued())
	}
}

func TestExpiryOfReservedRestartsIsScheduledFromLevel5(t *testing.T) {
	for level, want := range map[int]string{expiryLevel - 1: "false", expiryLevel: "true"} {
		p := newPlayerAt(t, level, "t\n  a", "boot", "lose n1 restarted apart")
		_, isScheduled := p.tree.NextAt()
		p.expect(want, isScheduled)
	}
}

func TestLackOfRoomForAnExtraInstanceIsForgottenFromLevel7(t *testing.T) {
	for level, want := range map[int]string{servedLevel - 1: "map[t/web:0]", servedLevel: "map[]"} {
		p := newPlayerAt(t, level, "t\n  web replicas=2", "start")
		p.tree.extras.counts = map[string]int{"t/web": noRoomForExtras}
		p.tree.extras.retryExtras()
		p.expect(want, p.tree.extras.counts)
	}
}

func TestUpdateListsFailingWorkersFromLevel8(t *testing.T) {
	for level, want := range map[int]string{failingLevel - 1: "[]", failingLevel: "[t/a]"} {
		p := newShop(t, level, "a")
		p.playHistory("crash t/a, settle now, crash t/a, apply a run=2")
		p.expect(want, p.tree.State().Rollout.Failing)
	}
}

func TestWorkerThatRunsAgainHasUntilItsDeadlineFromLevel8(t *testing.T) {
	for level, want := range map[int]string{rerunLevel - 1: "10s", rerunLevel: "1m0s"} {
		p := newShop(t, level, "m transient")
		p.playHistory("exit t/m, apply m transient run=2, settle now")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Next-p.now)
	}
}

func TestRollbackKeepsTheLongerAgeOfLogsFromLevel8(t *testing.T) {
	for level, want := range map[int]string{protectionLevel - 1: "1h0m0s", protectionLevel: "2h0m0s"} {
		p := newShop(t, level, "a log_age=1h")
		p.playHistory("apply a run=2 log_age=2h, revert")
		p.expect(want, p.tree.Spec().Children[0].Program.Log.MaxAge)
	}
}

func TestScaleOfAJobHasItsOwnRefusalFromLevel8(t *testing.T) {
	for level, want := range map[int]string{jobRefusalLevel - 1: "false", jobRefusalLevel: "true"} {
		p := newPlayerAt(t, level, "t\n  j schedule=manual", "start")
		p.expect(want, strings.Contains(p.try("scale t/j 2"), "is a job, so it has no instances"))
	}
}
