package core

import (
	"fmt"
	"maps"
	"slices"
	"testing"
)

const servicesWithMigration = "db; m transient starts_after=db:ready; web starts_after=m:finished"

func TestMigrationProtectsWhatItStartsAfterThroughOthers(t *testing.T) {
	p := newProjectWith(t, failingLevel, "db; proxy starts_after=db:ready; m transient starts_after=proxy:ready; web starts_after=m:finished")
	p.expect("[t/proxy t/db]", p.tree.compose.Migrations[0].Needs)
}

func TestTreeFileRecordsNoMigrations(t *testing.T) {
	p := newShop(t, failingLevel, servicesWithMigration)
	p.expect("[]", p.tree.compose.Migrations)
	p.play("exit t/m", "settle now")
	p.expect("map[]", p.tree.compose.Succeeded)
}

func TestSuccessOfAMigrationIsKeptWhileItIsInTheProject(t *testing.T) {
	p := newProjectWith(t, failingLevel, servicesWithMigration)
	for _, c := range []struct{ steps, want string }{
		{"restart t/m, settle now", "[]"},
		{"exit t/m, settle now", "[t/m]"},
		{"restart t/m, settle now", "[t/m]"},
		{"exit t/m, apply db; web, restart t/web", "[]"},
	} {
		p.playHistory(c.steps)
		p.expect(c.want, slices.Sorted(maps.Keys(p.tree.compose.Succeeded)))
	}
}

func TestMigrationProtectsADatabaseOnALostNodeSinceLevel6(t *testing.T) {
	for level, want := range map[int]string{5: "true false", 6: "true true"} {
		p := newFirstDeploy(t, level)
		p.play("place t/db n2", "settle now", "lose n2 tied=(t/db)")
		db := p.tree.nodes.byPath["t/db"]
		p.expect(want, db.life.Kept != nil, p.tree.compose.isProtected(db))
	}
}

func TestMigrationWaitsForTheUpdateOfItsDatabaseSinceLevel6(t *testing.T) {
	const project = "t update=1:10s\n  cache run=%d\n  db run=%[1]d\n  m transient starts_after=db:ready\n  web starts_after=m:finished"
	for level, want := range map[int]string{5: "running", 6: "starting"} {
		p := newPlayerAt(t, level, fmt.Sprintf(project, 1), "compose", "boot", "exit t/m", "settle")
		p.edit(fmt.Sprintf(project, 2)) // cache has the first turn, so db still serves
		p.play("restart t/m", "settle now")
		p.expect(want, p.tree.nodes.byPath["t/m"].life.Phase)
	}
}

func TestRollbackIsHaltedAtOnceIfTheMigrationHasMissedItsOwnDeadline(t *testing.T) {
	p := newProjectWith(t, failingLevel, "web")
	p.playHistory("apply m transient; web starts_after=m:finished, settle now, wait 1m")
	r, _ := p.tree.Rollout()
	p.expect("reverting halted t/m", p.tree.updates.rollout.Phase, r.Phase, r.Migration)
}

func TestReplacedRevisionIsMarkedWhenItsMigrationFinishes(t *testing.T) {
	p := newProjectWith(t, failingLevel, "m transient; web starts_after=m:finished")
	p.playHistory("apply m transient run=2; web starts_after=m:finished")
	p.expect("map[t/m:false]", p.tree.Versions()[0].Finished)
	p.play("exit t/m")
	p.expect("map[t/m:true]", p.tree.Versions()[0].Finished)
}
