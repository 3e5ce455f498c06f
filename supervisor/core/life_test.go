package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

// lifeAtPath returns the current life of the worker at a path.
func (p player) lifeAtPath(path string) *life { return &p.tree.nodes.byPath[path].life }

func TestOnlyAPendingInstanceWaitsForItsAbsentNode(t *testing.T) {
	p := newPlayerAt(t, failingLevel, "t\n  e each_node", "start", "nodes are=(n1,!n2)")
	p.expect("false true", p.lifeAtPath("t/e/n1").Away, p.lifeAtPath("t/e/n2").Away)
	p.play("stop t/e/n2")
	p.expect("false", p.lifeAtPath("t/e/n2").Away)
	p.play("start t/e/n2")
	p.expect("true", p.lifeAtPath("t/e/n2").Away)
}

func TestStoppingLifeKeepsWaitingForItsClient(t *testing.T) {
	p := newShop(t, failingLevel, "db port=5432; web starts_after=db:ready")
	p.play("stop t")
	db := p.tree.nodes.byPath["t/db"]
	p.expect("true", db.life.waitsForClient())
	p.tree.setLife(db, db.life)
	p.expect("true", db.life.waitsForClient())
}

func TestLaterLivesRememberUnreadinessUntilOneServes(t *testing.T) {
	p := newShop(t, failingLevel, "a")
	p.play("restart t/a")
	p.expect("false", p.lifeAtPath("t/a").WasUnready)
	p.playHistory("settle now, wait 1s, unready t/a, wait 10s, restart t/a, stopped t/a")
	p.expect("true", p.lifeAtPath("t/a").WasUnready)
	p.play("up t/a")
	p.expect("false", p.lifeAtPath("t/a").WasUnready)
}

func TestPausedWorkerKeepsItsPreviousSpecOnlyWhileItRuns(t *testing.T) {
	p := newPlayerAt(t, failingLevel, "t\n  a", "boot", "rest t/a")
	p.edit("t\n  a run=2")
	a := p.tree.nodes.byPath["t/a"]
	p.play("unready t/a")
	p.expect("[v1]", a.spec.Program.Argv)
	p.play("stop t/a")
	p.expect("[2]", a.spec.Program.Argv)
}

func TestNewLifeInTheSamePhaseEntersItAgainSinceLevel2(t *testing.T) {
	first := life{Phase: tree.PhaseStarting, Epoch: 1}
	second, running := life{Phase: tree.PhaseStarting, Epoch: 2}, life{Phase: tree.PhaseRunning, Epoch: 1}
	for level, want := range map[int][3]bool{admissionLevel - 1: {false, false, true}, admissionLevel: {false, true, true}} {
		env := stepEnv{level: level}
		got := [3]bool{env.entersPhase(&first, &first), env.entersPhase(&first, &second), env.entersPhase(&first, &running)}
		if got != want {
			t.Errorf("level %d: for the same life, a new life and a new phase got %v, want %v", level, got, want)
		}
	}
}

func TestLifeRemembersTheNodeOfThePreviousLife(t *testing.T) {
	for _, steps := range []string{"crash t/a", "stop t/a, stopped t/a", "lose n1, stop t/a"} {
		p := newShop(t, failingLevel, "a")
		p.playHistory(steps)
		p.expect(steps+": n1", steps+":", p.lifeAtPath("t/a").Last)
	}
}

func TestDeadlineOfAnUpdateStartsAgainWithANewLife(t *testing.T) {
	for _, steps := range []string{"settle now, wait 5s, restart t/a", "wait 5s, lose n1"} {
		p := newShop(t, failingLevel, "a")
		p.playHistory("apply a run=2, " + steps)
		p.expect(steps+": 2m5s", steps+":", p.tree.nodes.byPath["t/a"].watch.Since)
	}
}

func TestUpdateEndsASeriesOfRetries(t *testing.T) {
	const retried = "a max_restarts=0 on_exhausted=10s retry_max=1m"
	p := newShop(t, failingLevel, retried)
	a := p.tree.nodes.byPath["t/a"]
	p.play("crash t/a")
	p.expect("true", a.latestRetry() != nil)
	p.playHistory("apply " + retried + " run=2")
	p.expect("false", a.latestRetry() != nil)
}

func TestRestartEndsTheSkipOfAWorkerThatIsStillStopping(t *testing.T) {
	const web = "; web starts_after=m:finished"
	p := newShop(t, failingLevel, "m transient"+web)
	p.playHistory("exit t/m, settle now, apply m transient run=2" + web + ", settle now, revert")
	m := p.lifeAtPath("t/m")
	p.expect("stopping true", m.Phase, m.Skipped)
	p.play("restart t/m")
	p.expect("stopping false", m.Phase, m.Skipped)
}

func TestOnlyAnotherMoveChangesWhereAWorkerIsGoing(t *testing.T) {
	for command, want := range map[string]string{
		"restart t/a":    "only n2 avoid []",
		"move t/a to=n3": "only n3 avoid []",
		"move t/a":       "only  avoid [n1]",
	} {
		p := newShop(t, failingLevel, "a")
		p.play("move t/a to=n2", "stopped t/a", command)
		p.expect(want, "only", p.lifeAtPath("t/a").Only, "avoid", p.lifeAtPath("t/a").Avoid)
	}
}

func TestRemovedJobDoesNotWaitForItsLostNode(t *testing.T) {
	p := newShop(t, keptJobsLevel, "a; j transient schedule=@hourly")
	p.play("run-job t/j", "settle now", "lose n1 tied=(t/j)")
	p.expect("true", p.lifeAtPath("t/j").Stranded)
	p.playHistory("apply a")
	_, exists := p.tree.Find("t/j")
	p.expect("false", exists)
}

func TestWorkerStaysWithItsPausedNodeUnlessItIsStopped(t *testing.T) {
	for steps, want := range map[string]string{
		"rest-node n1, stop t/a":                 "stopping false",
		"restart t/a, rest-node n1":              "stopping true",
		"restart t/a, rest-node n1, stopped t/a": "paused true",
		"restart t/a, rest-node n1, stop t/a":    "stopping false",
	} {
		t.Run(steps, func(t *testing.T) {
			p := newShop(t, failingLevel, "a")
			p.playHistory(steps)
			p.expect(want, p.lifeAtPath("t/a").Phase, p.lifeAtPath("t/a").Bound != nil)
		})
	}
}

func TestInstancesStartOnlyAfterTheSingleWorkerHasExited(t *testing.T) {
	p := newPlayerAt(t, failingLevel, "t\n  a", "boot")
	p.edit("t\n  a replicas=2")
	p.play("place t/a/1 n1")
	p.expect("false", p.lifeAtPath("t/a/1").Released)
	p.play("stopped t/a")
	p.expect("true", p.lifeAtPath("t/a/1").Released)
}

func TestNewStrategyOrdersTheStartsAndStopsThatAreUnderWay(t *testing.T) {
	const children = "\n  a\n  b\n  c"
	t.Run("a start waits for the first child", func(t *testing.T) {
		p := newPlayerAt(t, failingLevel, "t one_for_one"+children, "boot", "stop t/c", "stopped t/c", "crash t/a")
		p.edit("t rest_for_one" + children)
		p.play("start t/c", "place t/c n1")
		p.expect("false", p.lifeAtPath("t/c").Released)
		p.play("up t/a")
		p.expect("true", p.lifeAtPath("t/c").Released)
	})
	t.Run("a stop waits for the last child", func(t *testing.T) {
		p := newPlayerAt(t, failingLevel, "t one_for_one"+children, "boot", "stop t/c")
		p.edit("t rest_for_one" + children)
		p.play("stop t/a")
		p.expect("false", p.lifeAtPath("t/a").Halted)
		p.play("stopped t/c")
		p.expect("true", p.lifeAtPath("t/a").Halted)
	})
}
