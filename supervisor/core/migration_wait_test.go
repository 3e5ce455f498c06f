package core

import "testing"

// newDeployBehindMigration returns a project whose third revision replaces the running migration m by m2, which has no node yet.
func newDeployBehindMigration(t *testing.T) player {
	p := newProjectWith(t, failingLevel, "web")
	p.playHistory("apply m transient; web starts_after=m:finished, settle now, apply m2 transient; web starts_after=m2:finished")
	return p
}

func TestNewMigrationWaitsForTheMigrationOfAnEarlierRevision(t *testing.T) {
	p := newDeployBehindMigration(t)
	p.play("settle now")
	awaited, _ := p.tree.AwaitedSibling("t/m2")
	r, _ := p.tree.Rollout()
	p.expect("t/m t/m [t/m2 t/m]", awaited, r.Migration, r.Trying)
}

func TestWaitForAMigrationDoesNotCountAgainstADeadline(t *testing.T) {
	p := newDeployBehindMigration(t)
	p.playHistory("wait 50s, exit t/m")
	p.expect("50s", p.tree.nodes.byPath["t/m2"].watch.Since)
}

func TestRevertToAFirstDeployWaitsForItsMigration(t *testing.T) {
	const migrating = "; m transient; web starts_after=m:finished"
	p := newProjectWith(t, 5, "cache"+migrating)
	p.playHistory("apply cache run=2" + migrating + ", revert")
	r, _ := p.tree.Rollout()
	p.expect("reverting t/m", r.Phase, r.Migration)
}

func TestOnlyARollbackOvertakesTheDatabaseOfAMigration(t *testing.T) {
	p := newMigratingProject(t, "db")
	db := p.tree.nodes.byPath["t/db"]
	p.expect("false", p.tree.compose.isOvertakenByRollback(db))
	p.play("revert-to 1")
	p.expect("true", p.tree.compose.isOvertakenByRollback(db))
}
