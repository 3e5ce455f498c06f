package core

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// newFirstDeploy returns a Compose project at a level, none of whose services has started yet.
func newFirstDeploy(t *testing.T, level int) player {
	p := newPlayerAt(t, level, projectText("db", "migrate run=1", 1))
	p.markAsProject(level >= 5)
	p.play("start")
	return p
}

func (p player) markAsProject(isProject bool) {
	p.tree.SetCompose(isProject)
	p.twin.SetCompose(isProject)
}

func TestCorrectionStaysPendingUntilRestart(t *testing.T) {
	for _, c := range []struct{ db, migration, afterRestart string }{
		{"db", "migrate run=2", "db=v1 cache=2 migrate=2"},
		{"db", "migrate run=1", "db=v1 cache=2 migrate=1"},
		{"db run=2", "migrate run=1", "db=2 cache=2 migrate=1"},
		{"db", "migrate2", "db=v1 cache=2 migrate2=v1"},
	} {
		for level := 4; level <= 6; level++ {
			p := newFirstDeploy(t, level)
			p.play("settle", "level 6")
			p.markAsProject(true)
			for _, version := range []int{3, 2} {
				p.edit(projectText(c.db, c.migration, version))
				p.play("settle")
			}
			p.expectRunning("halted(t/migrate) db=v1 cache=2 migrate=1")
			p.play("at 1h", "restart t/migrate")
			p.expectRunning("updating() " + c.afterRestart)
			p.play("exit t/"+strings.Fields(c.migration)[0], "settle")
			web := p.tree.nodes.byPath["t/web"]
			p.expect("<nil> [2] running", p.tree.updates.rollout, web.spec.Program.Argv, web.life.Phase)
		}
	}
}

func TestLevelRisesAfterACorrection(t *testing.T) {
	for _, wait := range []string{"settle now", "settle"} { // the second lets level 5 roll the correction back
		p := newFirstDeploy(t, 5)
		p.play("settle")
		p.edit(projectText("db", "migrate run=2", 2))
		p.play(wait, "level 6")
		p.edit(projectText("db", "migrate run=2", 2))
		p.play("settle", "restart t/migrate", "settle now", "exit t/migrate", "settle")
		p.expectRunning("() db=v1 cache=2 web=2")
	}
}

func TestSlowMigrationOfACorrectionMayFinish(t *testing.T) {
	p := newFirstDeploy(t, 6)
	p.play("settle")
	p.edit(projectText("db", "migrate run=2", 2))
	p.play("crash t/migrate", "settle")
	p.expectRunning("halted(t/migrate) db=v1 cache=2 migrate=2")
	p.play("exit t/migrate", "settle")
	p.expectRunning("() db=v1 cache=2 web=2")
}

func TestFailedCorrection(t *testing.T) {
	for events, want := range map[string]string{
		"place t/db n1":                               "halted",
		"settle, crash t/migrate":                     "halted",
		"settle, stop t/migrate":                      "halted",
		"settle, stop t, settle, start":               "halted",
		"settle, exit t/migrate, crash t/web":         "halted",
		"settle, exit t/migrate, crash t/web, settle": "halted",

		"settle, exit t/migrate, settle":                     "reverting",
		"settle, exit t/migrate, settle, at 1h, crash t/web": "reverting",
	} {
		t.Run(events, func(t *testing.T) {
			p := newFirstDeploy(t, 6)
			p.play(strings.Split(events, ", ")...)
			p.edit(projectText("db", "migrate run=2", 2))
			p.play("settle now", "crash t/cache")
			p.expect(want, p.tree.updates.rollout.Phase)
		})
	}
}

func TestOnlyAnOperatorRollsBackACorrection(t *testing.T) {
	p := newFirstDeploy(t, 6)
	p.play("settle", "stop t/migrate")
	p.edit(projectText("db", "migrate run=2", 2))
	p.play("settle")
	r, _ := p.tree.Rollout()
	p.expect("halted true true", r.Phase, r.Correction, strings.Contains(r.Why, "`selfware-node start t/migrate`"))
	p.play("revert", "start t/migrate", "settle now", "exit t/migrate", "settle")
	p.expectRunning("reverted() db=v1 cache=1 web=1")
}

func TestUpdateAfterACorrectionIsRolledBack(t *testing.T) {
	p := newFirstDeploy(t, 6)
	p.edit(projectText("db", "migrate run=2", 2))
	p.play("settle now", "exit t/migrate", "settle")
	p.edit(projectText("db", "migrate run=3", 3))
	p.play("settle now", "crash t/migrate", "settle")
	p.expectRunning("reverted() db=v1 cache=2 web=2")
}

func TestFirstDeployStaysUnfinishedAfterARollbackToIt(t *testing.T) {
	p := newFirstDeploy(t, 6)
	p.play("settle")
	p.edit(projectText("db", "migrate run=2", 2))
	p.play("restart t/migrate", "settle now", "exit t/migrate", "settle now")
	p.edit(projectText("db", "migrate run=3", 3))
	p.play("settle now", "revert", "settle", "exit t/migrate", "settle")
	p.expect("unfinished", p.tree.compose.FirstDeploy)
}

func TestFirstDeployWithASiteNeedsOnlySitesAndMigrations(t *testing.T) {
	const site = "\n  site port=8080 url=http://a.test"
	for events, want := range map[string]string{
		"exit t/migrate, stop t/web":  "reverting",
		"exit t/migrate, stop t/site": "halted",
		"stop t/migrate":              "halted",
	} {
		t.Run(events, func(t *testing.T) {
			p := newPlayerAt(t, 6, projectText("db", "migrate", 1)+site)
			p.markAsProject(true)
			p.play(strings.Split("boot, "+events+", settle", ", ")...)
			p.edit(projectText("db", "migrate", 2) + site)
			p.play("settle now", "crash t/cache")
			p.expect(want, p.tree.updates.rollout.Phase)
		})
	}
}

func TestLevelRisesDuringAnUpdateThatAddsAService(t *testing.T) {
	p := newFirstDeploy(t, 5)
	p.play("settle", "exit t/migrate", "settle")
	p.edit(projectText("db", "migrate run=2", 2) + "\n  mail starts_after=migrate:finished")
	p.play("settle now", "level 6", "crash t/migrate", "settle")
	p.expectRunning("reverted() db=v1 cache=1 web=1")
}

func TestPendingCorrectionNamesItsMigrationAndHasNoDeadline(t *testing.T) {
	const project = "t update=1:10s:revert:per_child:1m\n  schema transient\n  web starts_after=schema:finished"
	p := newPlayerAt(t, 6, project, "compose", "boot")
	p.edit(project + " run=2")
	p.play("settle now", "at 1m", "advance")
	_, hasDeadline := p.tree.NextAt()
	p.expect("false", hasDeadline)
	p.expectRunning("halted(t/schema) schema=v1")
}

func TestMigrationDoesNotWaitForAPausedUpdateOfItsDatabase(t *testing.T) {
	p := newRunningMigration(t)
	p.edit(projectText("db run=2", "migrate run=1", 1))
	p.play("pause", "restart t/migrate")
	p.expectRunning("halted() db=v1 cache=1 migrate=1")
}

func TestStaleInputDoesNotFinishTheFirstDeploy(t *testing.T) {
	p := newMigratedProject(t, 6)
	p.play("at 1h")
	_, err := p.step(tree.Advance{})
	p.expect("stale unfinished", err, p.tree.compose.FirstDeploy)
}

func TestEditDuringTheFirstDeployIsACorrectionFromLevel6(t *testing.T) {
	for level, want := range map[int]string{deployLevel - 1: "false", deployLevel: "true"} {
		p := newProjectWith(t, level, "a")
		p.playHistory("crash t/a, apply a run=2")
		r, _ := p.tree.Rollout()
		p.expect(want, r.Correction)
	}
}

func TestRollbackOfACorrectionFinishesTheFirstDeployOnlyOnceItWorks(t *testing.T) {
	p := newProjectWith(t, deployLevel, "a")
	p.playHistory("crash t/a, apply a run=2, settle now, revert, settle now")
	p.expect("unfinished", p.tree.compose.FirstDeploy)
	p.playHistory("wait 10s")
	p.expect("finished", p.tree.compose.FirstDeploy)
}

func TestMigrationsAreFoundAtAnyDepth(t *testing.T) {
	p := newPlayerAt(t, deployLevel, `t
  schema transient
  g supervisor
    db
    seed transient starts_after=db:ready
    api starts_after=seed:finished
  web starts_after=schema:finished`)
	p.expect("[t/g/seed t/schema]", appendMigrationPaths(nil, "t", p.tree.Spec().Children))
}

func TestServiceIsUnstartedUntilOneOfItsInstancesStarts(t *testing.T) {
	p := newPlayerAt(t, deployLevel, "t\n  db\n  web replicas=2 starts_after=db:ready", "start", "place t/db n1", "up t/db")
	second := p.inspect("t/web/2").n
	p.expect("true", second.isServiceUnstarted())
	p.play("place t/web/1 n1")
	p.expect("false", second.isServiceUnstarted())
}
