package supervisor

import (
	"strings"
	"testing"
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
			web := p.tree.byPath["t/web"]
			p.expect("<nil> [2] running", p.tree.rollout, web.spec.Program.Argv, web.life.Phase)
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
			p.expect(want, p.tree.rollout.Phase)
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
