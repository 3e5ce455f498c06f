package core

import (
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// stepsToFail returns the steps after which the worker at a path below t is failing, and down.
func stepsToFail(path string) string { return "crash t/" + path + ", settle now, crash t/" + path }

func TestWhoWaitsForAFailingWorkerInADeploy(t *testing.T) {
	const updatesReplicas = ", apply side replicas=2 run=2"
	bothFail := stepsToFail("side/1") + ", settle now, " + stepsToFail("side/2") + updatesReplicas
	for name, c := range map[string]struct {
		children, steps, worker string
		isAwaited               bool
	}{
		"nobody": {"side; web", stepsToFail("side") + ", apply side run=2; web run=2", "t/side", false},
		"a changed sibling that starts after it": {"side; web starts_after=side:ready",
			stepsToFail("side") + ", apply side run=2; web run=2 starts_after=side:ready", "t/side", true},
		"a new sibling that starts after it": {"side", stepsToFail("side") + ", apply side run=2; web starts_after=side:ready", "t/side", true},
		"an instance that works, even if it has just started": {"side replicas=2",
			"restart t/side/1, settle now, " + stepsToFail("side/2") + updatesReplicas, "t/side/2", true},
		"no instance that was failing too":     {"side replicas=2", bothFail + ", wait 9s", "t/side/2", false},
		"an instance that has since recovered": {"side replicas=2", bothFail + ", wait 10s", "t/side/2", true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, failingLevel, c.children)
			p.playHistory(c.steps)
			n := p.tree.nodes.byPath[c.worker]
			p.expect("true true", p.tree.wasFailing(n), p.tree.holdsUpNobody(n) != c.isAwaited)
		})
	}
}

func TestRollbackGivesUpOnAnExtraInstanceAtItsFirstCrashOrItsDeadline(t *testing.T) {
	p := newShop(t, failingLevel, "web; side")
	p.playHistory(stepsToFail("side") + ", apply web run=2; side run=2, settle now, crash t/web")
	for name, c := range map[string]struct {
		path     string
		restarts int
		waited   time.Duration
		want     bool
	}{
		"it is starting":            {"t/side", 0, time.Minute - 1, false},
		"it has crashed":            {"t/side", 1, 0, true},
		"it has missed a deadline":  {"t/side", 0, time.Minute, true},
		"its child was not failing": {"t/web", 1, time.Minute, false},
	} {
		extra := *p.tree.nodes.byPath[c.path]
		extra.life = life{Phase: tree.PhaseStarting, Since: p.now, Restarts: c.restarts}
		due := schedule{updater: &p.tree.updater, now: p.now + c.waited}
		if got := due.hasFailedAsExpected(&extra); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestOperatorsRollbackTriesAFailingWorkerOnlyIfAnotherStartsAfterIt(t *testing.T) {
	for condition, want := range map[string]string{"": "[t/web]", " starts_after=side:ready": "[t/side]"} {
		p := newShop(t, failingLevel, "side; web"+condition)
		p.playHistory("apply side run=2; web run=2" + condition + ", settle, " + stepsToFail("side") + ", revert-to 1, stopped t/side, wait 1s")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Trying)
	}
}

func TestRollbackTriesAFailingInstanceIfItsExtraInstanceServes(t *testing.T) {
	const side = "side replicas=2 update=1:10s:start_first"
	p := newShop(t, failingLevel, side)
	p.playHistory("apply " + side + " run=2, settle, " + stepsToFail("side/1") + ", revert-to 1, stopped t/side/1")
	failing := p.tree.nodes.byPath["t/side/1"]
	p.expect("true", p.tree.isExcusedFromRollback(failing))
	p.play("place t/side/3 n1", "up t/side/3")
	p.expect("false", p.tree.isExcusedFromRollback(failing))
}

func TestOperatorsRollbackExcusesFailingWorkersAndHarmlessAdditions(t *testing.T) {
	p := newShop(t, failingLevel, "web; side; added on_exhausted=10s")
	p.playHistory("apply web run=2; side run=2, settle, " + stepsToFail("side") + ", revert-to 1")
	for path, want := range map[string]string{"t/web": "false", "t/side": "true", "t/added": "true"} {
		p.expect(path+" "+want, path, p.tree.isFailureExcused(p.tree.nodes.byPath[path]))
	}
}

func TestWorkerThatWasDownIsFailingOnceTheRevertHasTriedIt(t *testing.T) {
	p := newShop(t, failingLevel, "web; side")
	p.playHistory("restart t/side, stopped t/side, apply web run=2; side run=2, stopped t/web, up t/web, stopped t/side, wait 1m")
	p.expect("reverting []", p.tree.updates.rollout.Phase, p.tree.updates.rollout.Failing)
	p.playHistory("stopped t/side, wait 1m")
	p.expect("reverting [t/side]", p.tree.updates.rollout.Phase, p.tree.updates.rollout.Failing)
}

func TestRevertSkipsABrokenServiceButRecordsThatOnlySinceLevel8(t *testing.T) {
	for level, want := range map[int]string{failingLevel - 1: "[t/web] false false", failingLevel: "[t/web] true true"} {
		p := newProjectWith(t, level, "web; side")
		p.playHistory(stepsToFail("side") + ", apply web run=2; side run=2, settle now, crash t/web, settle now, wait 2s")
		r, _ := p.tree.Rollout()
		isRecorded := slices.ContainsFunc(p.tree.History("t/side"), func(d tree.Decision) bool { return d.Verdict == tree.VerdictUpdate })
		p.expect(want, r.Trying, isRecorded, p.tree.isFailureExcused(p.tree.nodes.byPath["t/side"]))
	}
}

func TestInstanceOnAnAbsentNodeReliesOnTheTrialOfAnother(t *testing.T) {
	for name, c := range map[string]struct {
		level       int
		steps, want string
	}{
		"another instance runs":         {failingLevel, "settle now", "done e=2"},
		"the other instance is stopped": {failingLevel, "stop t/e/n1", "updating e=2"},
		"level 7 needs no trial":        {failingLevel - 1, "stop t/e/n1", "done e=2"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, c.level, servedPolicy+"\n  e each_node", "start", "nodes are=(n1,!n2)")
			p.playHistory(c.steps + ", apply e each_node run=2, settle now, wait 10s")
			p.expectOutcome(c.want)
		})
	}
}
