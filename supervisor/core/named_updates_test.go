package core

import "testing"

const (
	updateOfTenants = "apply p named=9:100 run=2"
	// twoBrokenTenants leaves only a and b in the pool, and both are failing.
	twoBrokenTenants = "names t/p remove=(c), crash t/p/a, crash t/p/b, settle now, crash t/p/a, crash t/p/b, settle now"
)

func TestNamedInstanceThatIsDownDoesNotHaveTheFirstTrial(t *testing.T) {
	p := newTenants(t, "p named=9:100")
	p.playHistory("unready t/p/a, " + updateOfTenants)
	p.expectPool("updating a=v1 b=2:stopping c=v1")
}

func TestNamedInstanceThatHasCrashedWaitsForTheTrialOfAHealthyOne(t *testing.T) {
	const file = "t update=2:10s\n  p named=9"
	p := newPlayerAt(t, failingLevel, file, "start", "names t/p add=(a,b)", "settle now", "crash t/p/a", "settle now")
	p.edit(file + " run=2")
	p.expectPool("updating a=v1 b=2:stopping")
}

func TestForgettingOldRestartsChangesOnlyInstancesThatHaveRestarted(t *testing.T) {
	p := newTenants(t, "p named=9")
	p.playHistory("crash t/p/a, wait 2m")
	for _, n := range p.tree.nodes.root.workersInSubtree() {
		p.tree.forgetOldRestarts(n)
	}
	p.expect("[] [t/p/a]", p.inspect("t/p/a").Charges(), p.tree.Changed())
}

func TestPassedCanaryProvesNothingWhileAnotherCanaryIsOnTrial(t *testing.T) {
	const file = "t update=1:10s:canary2\n  p named=9"
	p := newPlayerAt(t, failingLevel, file, "start", "names t/p add=(a,b)", "settle now")
	p.edit(file + " run=2")
	p.playHistory("settle now, wait 10s, names t/p add=(c)")
	p.expectPool("updating a=2 b=2:stopping c=v1:pending")
}

func TestProvenRevisionReachesAnUnhealthyInstanceWithoutATrial(t *testing.T) {
	p := newTenants(t, "p named=9:100")
	p.playHistory("crash t/p/c, settle now, " + updateOfTenants + ", settle now, wait 10s")
	p.expectPool("updating a=2 b=2:stopping c=2:stopping")
	r, _ := p.tree.Rollout()
	p.expect("[t/p/b]", r.Trying)
}

func TestNamedInstanceThatRestartsGetsTheProvenRevisionInTheNextStep(t *testing.T) {
	p := newTenants(t, "p named=9:100")
	p.playHistory(updateOfTenants + ", settle now, wait 10s, settle now, unready t/p/c, restart t/p/c rolling")
	p.expectPool("updating a=2 b=2 c=v1:stopping")
	p.play("advance")
	p.expectPool("updating a=2 b=2 c=2:stopping")
}

func TestProvenRevisionEndsTheTrialOfAFailingInstanceThatIsDown(t *testing.T) {
	p := newTenants(t, "p named=9:100")
	p.playHistory(twoBrokenTenants + ", " + updateOfTenants + ", stopped t/p/a, up t/p/a, stopped t/p/b, rest t/p/b, wait 10s")
	p.expectPool("updating a=2 b=2:starting") // no update touches a paused instance

	p.play("wake t/p/b")
	due := schedule{updater: &p.tree.updater, now: p.now}
	p.expect("true", due.skipNamedTrials(p.tree.updates.groups[0], p.tree.newSearch()))
	p.play("advance")
	p.expectPool("done a=2 b=2:starting")
	p.expect(string(newMessage("names.untried")), p.tree.journal.lastDecision(p.inspect("t/p/b").n).Sentence)
}

func TestFirstNameOfAPoolGetsTheRevisionFromBeforeTheUpdate(t *testing.T) {
	p := newShop(t, failingLevel, "w; p named=9")
	p.playHistory("apply w run=2; p named=9 run=2, pause, names t/p add=(a)")
	p.expectPool("halted a=v1:pending")
}

func TestNewNameGetsTheNewRevisionIfNoInstanceHasEverStarted(t *testing.T) {
	p := newShop(t, failingLevel, "m transient; p named=9 starts_after=m:finished")
	p.playHistory("names t/p add=(a), apply m transient run=2; p named=9 run=2 starts_after=m:finished, names t/p add=(b)")
	p.expectPool("updating a=2:pending b=2:pending")
}

func TestRollingRestartDoesNotWaitForABrokenNamedInstance(t *testing.T) {
	for name, c := range map[string]struct{ steps, want string }{
		"it is healthy":   {"wait 1s", "a=v1:stopping b=v1 c=v1"},
		"it is not ready": {"unready t/p/a", "a=v1:stopping b=v1:stopping c=v1"},
		"it is failing":   {"crash t/p/a, settle now, crash t/p/a, settle now", "a=v1:stopping b=v1:stopping c=v1"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newTenants(t, "p named=9:100")
			p.playHistory(c.steps + ", restart t/p rolling")
			p.expectPool("done " + c.want)
		})
	}
}
