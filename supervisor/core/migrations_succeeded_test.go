package core

import "testing"

// These tests are about migrations that have succeeded, and that a rollback must not run again.

// newMigratedProject returns a project whose first deploy has finished.
func newMigratedProject(t *testing.T, level int) player {
	p := newFirstDeploy(t, level)
	p.play("settle", "exit t/migrate", "settle")
	return p
}

func TestRevisionStaysMigratedWhileItsMigrationRunsAgain(t *testing.T) {
	for level, want := range map[int]string{5: "[]", 6: "[t/migrate]"} {
		p := newMigratedProject(t, level)
		p.play("restart t/migrate", "settle now")
		p.edit(projectText("db", "migrate run=2", 2))
		p.play("restart t/migrate", "settle now", "crash t/migrate")
		p.expect(want, p.tree.Skipped())
	}
}

func TestSuccessOfARemovedMigrationIsForgotten(t *testing.T) {
	p := newMigratedProject(t, 6)
	p.edit(projectText("db", "", 2))
	p.play("settle")
	p.expect("map[]", p.tree.compose.Succeeded)
}

// The third revision has the migration of the first, which must not run again on the schema of the second.
func TestRollbackSkipsAMigrationThatAlreadyHasTheRestoredProgram(t *testing.T) {
	for level, want := range map[int]string{5: "[]", 6: "[t/migrate]"} {
		p := newMigratedProject(t, level)
		p.edit(projectText("db", "migrate run=2", 2))
		p.play("settle now", "exit t/migrate", "settle now")
		p.edit(projectText("db", "migrate run=1", 3))
		p.play("revert")
		p.expect(want, p.tree.Skipped())
	}
}

func TestRollbackSkipsAMigrationThatIsSlowToStop(t *testing.T) {
	p := newMigratedProject(t, 6)
	p.edit(projectText("db", "migrate run=2", 2))
	p.play("settle now", "revert", "settle now", "restart t/migrate", "at 30s", "advance")
	p.expectRunning("reverted() db=v1 cache=1 web=1")
}
