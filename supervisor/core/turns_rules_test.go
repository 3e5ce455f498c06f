package core

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// newUpdateOfAll starts children that are updated one at a time, and gives each of them a new program.
func newUpdateOfAll(t *testing.T, level int, children ...string) player {
	const policy = "t update=1:10s max=100\n  "
	p := newPlayerAt(t, level, policy+strings.Join(children, "\n  "), "boot")
	p.edit(policy + strings.Join(children, " run=2\n  ") + " run=2")
	return p
}

func TestRolloutHasTurnsFromLevel2(t *testing.T) {
	for level, want := range map[int]string{admissionLevel - 1: "false", admissionLevel: "true"} {
		p := newUpdateOfAll(t, level, "a")
		p.expect(want, p.tree.hasTurnsToTake())
	}
}

func TestRolloutEndsAtOnceIfItsLastWorkerNeedsNoTrial(t *testing.T) {
	p := newUpdateOfAll(t, 8, "a", "b")
	p.playHistory("stop t/b, settle now, wait 10s")
	p.expectOutcome("done a=2 b=2")
}

func TestTurnThatChangesNoLifeReportsTheTreeAsChanged(t *testing.T) {
	p := newPlayerAt(t, 8, "t update=1:10s\n  a replicas=1", "boot", "restart t/a rolling", "settle now")
	p.expect("1", len(p.tree.Planned()))
	p.tree.at.Time += 10 * time.Second
	p.tree.takeTurns()
	p.expect("0 true", len(p.tree.Planned()), slices.Contains(p.tree.Changed(), "t"))
}

func TestWhichWorkersTakeTheirTurnsFirst(t *testing.T) {
	for name, c := range map[string]struct {
		level       int
		steps, want string
	}{
		"one is down":                  {finishedLevel, "crash t/z", "[t/z t/a t/m]"},
		"one has finished":             {finishedLevel, "exit t/m", "[t/a t/m t/z]"},
		"one has finished, at level 3": {finishedLevel - 1, "exit t/m", "[t/m t/a t/z]"},
		"one serves between crashes": {failingLevel,
			"crash t/z, settle now, crash t/z, apply a run=2; m transient; z, settle now", "[t/z t/a t/m]"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newShop(t, c.level, "a; m transient; z")
			p.playHistory(c.steps)
			var paths []string
			for _, n := range p.tree.brokenFirst(p.tree.nodes.root.workersInSubtree()) {
				paths = append(paths, n.path)
			}
			p.expect(c.want, paths)
		})
	}
}

func TestTurnIsPostponedIfTheStepHasAlreadyDecidedOnThePath(t *testing.T) {
	const restart, remove = "restart t/web at-once", "scale t/web 1"
	for name, c := range map[string]struct {
		level   int
		step    string
		answer  admission
		inStep  bool
		actions string
	}{
		"the worker has restarted":          {deployLevel, restart, admitted, true, "0"},
		"the next step":                     {deployLevel, restart, admitted, false, "1"},
		"an extra instance after a removal": {deployLevel, remove, needsExtra, true, "0"},
		"level 5 adds it in spite of that":  {deployLevel - 1, remove, needsExtra, true, "1"},
		"an extra instance after a restart": {deployLevel, restart, needsExtra, true, "1"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, c.level, "t\n  web replicas=2", "boot", c.step)
			due := &schedule{updater: &p.tree.updater, inStep: c.inStep}
			takesPlace := due.offerTurn(p.inspect("t/web/1").n, c.answer, func() {}, extraRequest{})
			p.expect("true "+c.actions, takesPlace, len(due.actions))
		})
	}
}

func TestPlannedRestartDoesNotContinueAHaltedUpdate(t *testing.T) {
	p := newShop(t, 8, "a replicas=2; b")
	p.playHistory("rest t/b, apply a replicas=2; b run=2, pause, wake t/b, restart t/a rolling")
	p.expect("2 [v1]", len(p.tree.Planned()), p.inspect("t/b").n.spec.Program.Argv)
}

// The tree base holds up the update, so that both workers still wait when the schedule is made.
func TestOnlyAFailingWorkerThatIsDownLeavesItsPlaceToTheNext(t *testing.T) {
	const policy = "t update=1:10s max=100 after=base"
	for steps, want := range map[string]string{
		"crash t/a":                                    "1",
		"crash t/a, settle now, crash t/a":             "2",
		"crash t/a, settle now, crash t/a, settle now": "1",
	} {
		t.Run(steps, func(t *testing.T) {
			p := newPlayerAt(t, failingLevel, policy+"\n  a\n  b", "dependency base up", "boot")
			p.playHistory(steps + ", dependency base")
			p.edit(policy + "\n  a run=2\n  b run=2")
			p.play("dependency base up")
			p.expect(want, len(p.tree.scheduleAt(p.now, false).actions))
		})
	}
}

func TestStoppingMigrationKeepsItsProgramUntilItIsSkippedFromLevel6(t *testing.T) {
	for level, want := range map[int]string{deployLevel - 1: "[v1]", deployLevel: "[2]"} {
		p := newProjectWith(t, level, "m transient; web starts_after=m:finished")
		p.playHistory("exit t/m, settle now, wait 10s, apply m transient run=2; web starts_after=m:finished, settle now")
		p.playHistory("revert, stop t/m, wait 1s")
		p.expect(want, p.inspect("t/m").n.spec.Program.Argv)
	}
}

func TestUpdatedInstanceThatStopsServingGetsTheNextFreePlace(t *testing.T) {
	p := newUpdateOfAll(t, 8, "web replicas=4")
	p.playHistory("settle now, wait 10s, settle now, unready t/web/1, wait 1s")
	r, _ := p.tree.Rollout()
	p.expect("[t/web/2] 1 4", r.Trying, r.Done, r.Total)
	p.playHistory("wait 9s")
	r, _ = p.tree.Rollout()
	p.expect("[t/web/1] 1 4", r.Trying, r.Done, r.Total)
}

func TestUpdatedSingleWorkerGetsNoSecondTrial(t *testing.T) {
	p := newUpdateOfAll(t, 8, "a", "b", "c")
	p.playHistory("settle now, wait 10s, settle now, unready t/a, wait 10s")
	r, _ := p.tree.Rollout()
	p.expect("[t/c]", r.Trying)
}

func TestInstanceThatWasLeftBehindGetsATrialWhenAnotherHasRecovered(t *testing.T) {
	p := newShop(t, failingLevel, "web replicas=2")
	p.playHistory("crash t/web/2, settle now, crash t/web/2, crash t/web/1, settle now, crash t/web/1")
	p.playHistory("apply web replicas=2 run=2, stopped t/web/1, crash t/web/1, wait 9s")
	p.expect("false", p.inspect("t/web/1").n.isOnTrial())
	p.playHistory("wait 1s")
	p.expect("true", p.inspect("t/web/1").n.isOnTrial())
}
