package core

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestOnlyARecentCrashPostponesTheTrialOfANamedInstance(t *testing.T) {
	for wait, want := range map[string]string{"30s": "[t/p/b]", "2m": "[t/p/a]"} {
		p := newTenants(t, "p named=4")
		p.playHistory("crash t/p/a, settle now, wait " + wait + ", apply p named=4 run=2")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Trying)
	}
}

func TestNewNameGetsTheRevisionOnceAnInstanceHasPassedItsTrial(t *testing.T) {
	p := newTenants(t, "p named=4")
	p.playHistory("apply p named=4 run=2, settle now, wait 10s, names t/p add=(d)")
	p.expect("[2]", p.tree.Program("t/p/d").Argv)
}

func TestEditDuringATrialStartsItsDeadlineAgain(t *testing.T) {
	p := newShop(t, failingLevel, "a")
	p.playHistory("apply a run=2, wait 30s, apply a run=2")
	r, _ := p.tree.Rollout()
	p.expect("1m0s", r.Next-p.now)
}

func TestEditThatRemovesTheUpdatePolicyEndsTheTrials(t *testing.T) {
	p := newShop(t, failingLevel, "a")
	p.playHistory("apply a run=2")
	p.edit("t\n  a run=2")
	p.expect("", p.child("t/a").Turn)
}

func TestRestartByADisconnectedNodeFailsTheTrialAtTheNextAdvance(t *testing.T) {
	p := newShop(t, failingLevel, "a")
	p.playHistory("apply a run=2, settle now, alone t/a 1 ages=(0s), advance")
	p.expectOutcome("reverting a=v1")
}

func TestStalledRolloutIsCheckedAtItsDeadline(t *testing.T) {
	p := newShop(t, failingLevel, "db; a starts_after=db:ready")
	p.playHistory("unready t/db, apply db; a run=2 starts_after=db:ready")
	r, _ := p.tree.Rollout()
	p.expect("1m0s", r.Next-p.now)
}

func TestAdvanceCompletesARolloutThatHasNoWorkerLeft(t *testing.T) {
	p := newShop(t, failingLevel, "a")
	p.playHistory("apply a run=2, settle now, at 1h, crash t/a, advance")
	p.expectOutcome("done a=2")
}

// The turn of b changes no counter of the tree, because b has no node. The rig checks that Changed names the tree all the same.
func TestTurnOfAnUnplacedWorkerChangesTheStatusOfTheTree(t *testing.T) {
	p := newPlayer(t, "t update=1:10s\n  a\n  b", "start", "place t/a n1", "up t/a")
	p.edit("t update=1:10s\n  a run=2\n  b run=2")
	p.play("stopped t/a", "up t/a", "at 10s", "crash t/a", "advance")
	r, _ := p.tree.Rollout()
	p.expect("[t/b]", r.Trying)
}

func TestRevertRecordsThatItWentOnWithoutAFailingWorker(t *testing.T) {
	p := newShop(t, failingLevel, "web; side")
	p.playHistory("crash t/side, settle now, crash t/side, apply web run=2; side run=2, settle now")
	isLeftBehind := func(d tree.Decision) bool { return d.Verdict == tree.VerdictUpdate }
	p.expect("false", slices.ContainsFunc(p.tree.History("t/side"), isLeftBehind))
	p.play("crash t/web", "settle now")
	p.expect("true", slices.ContainsFunc(p.tree.History("t/side"), isLeftBehind))
}

func TestWorkerThatIsOvertakenByABrokenWorkerStillGetsItsTurn(t *testing.T) {
	p := newPlayerAt(t, failingLevel, "t update=1:10s\n  a\n  b", "boot", "crash t/b")
	p.edit("t update=1:10s\n  a run=2\n  b run=2")
	p.expect("waits tries", p.child("t/a").Turn, p.child("t/b").Turn)
	p.play("settle")
	p.expect("[2] [2]", p.tree.Program("t/a").Argv, p.tree.Program("t/b").Argv)
}

func TestStoppedWorkerIsNoLongerSkippedAfterItsTurn(t *testing.T) {
	const policy = "t update=1:10s:revert"
	p := newPlayerAt(t, failingLevel, policy+"\n  a\n  m transient", "boot", "exit t/m")
	p.edit(policy + "\n  a\n  m transient run=2")
	p.play("settle now", "crash t/m", "settle")
	p.edit(policy + "\n  a run=3\n  m transient run=3")
	p.play("stop t/m")
	p.expect("[t/m]", p.tree.Skipped())
	p.play("settle")
	p.expect("[] stopped", p.tree.Skipped(), p.child("t/m").Phase)
}

// The first edit has no update policy, so it holds the next start of the paused worker. The second edit gives it a turn instead.
func TestWorkerWaitsForNoSiblingOnceItHasItsTurn(t *testing.T) {
	const children = "\n  db\n  web starts_after=db:ready"
	p := newPlayerAt(t, failingLevel, "t"+children, "boot", "rest t/web")
	p.edit("t" + children + " run=2")
	p.edit("t update=1:10s" + children + " run=2")
	p.play("wake t/web", "advance", "unready t/db", "settle now")
	p.expect("running [2]", p.child("t/web").Phase, p.tree.Program("t/web").Argv)
}
