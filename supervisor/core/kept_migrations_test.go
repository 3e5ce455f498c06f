package core

import (
	"strings"
	"testing"
	"time"
)

// testdata/level6_kept_migrations.txt has the decisions about a migration on a lost node.

const loseMigration = "lose n1 tied=(t/db,t/migrate)"

// newRunningMigration returns a project at level 6 whose first migration runs on n1.
func newRunningMigration(t *testing.T) player {
	p := newFirstDeploy(t, 6)
	p.play("settle")
	return p
}

// describeMigration returns "kept", "gone", or else the phase of t/migrate.
func (p player) describeMigration() string {
	switch c, found := p.tree.Find("t/migrate"); {
	case !found:
		return "gone"
	case c.IsKept():
		return "kept"
	default:
		return string(c.n.life.Phase)
	}
}

func TestOperatorEndsAKeptMigration(t *testing.T) {
	for command, want := range map[string]string{
		"stop t/migrate": "stopped",
		"move t/migrate": "pending",
		"restart t":      "pending",
		"delete":         "stopped",
		"stop t/db":      "kept",
		"drain n1 force": "kept",
	} {
		t.Run(command, func(t *testing.T) {
			p := newRunningMigration(t)
			p.play(loseMigration, command)
			p.expect(want, p.describeMigration())
		})
	}
}

func TestRemovedMigrationIsKeptUntilItIsEnded(t *testing.T) {
	for command, want := range map[string]string{
		"stop t/migrate":               "gone",
		"restart t/migrate":            "gone",
		"delete":                       "gone",
		"kept n1 end=(t/migrate)":      "gone",
		"kept n1 continue=(t/migrate)": "stopping",
		"stop t/cache":                 "kept",
		"restart t/cache":              "kept",
		"move t/cache":                 "kept",
	} {
		t.Run(command, func(t *testing.T) {
			p := newRunningMigration(t)
			p.edit(projectText("db", "", 1))
			p.play(loseMigration, "settle now nodes=(n2)", command)
			p.expect(want, p.describeMigration())
		})
	}
}

// The node may not have received the order to stop.
func TestDrainedMigrationIsKept(t *testing.T) {
	p := newRunningMigration(t)
	p.play("drain n1 force", loseMigration)
	p.expect("kept", p.describeMigration())
	p.edit(projectText("db", "", 1))
	p.play("restart t/migrate")
	p.expect("gone", p.describeMigration())
}

func TestKeptMigrationHasNoOrderAndNoProcess(t *testing.T) {
	p := newRunningMigration(t)
	p.play(loseMigration)
	status, _ := p.tree.Child("t/migrate")
	_, _, hasOrder := p.tree.Order("t/migrate")
	p.expect("pending 0 false", status.Phase, status.PID, hasOrder)
}

func TestKeptMigrationProtectsItsKeptDatabase(t *testing.T) {
	p := newRunningMigration(t)
	p.play(loseMigration)
	p.edit(projectText("db run=2", "migrate run=2", 1))
	p.play("settle now", "kept n1 continue=(t/db,t/migrate)")
	p.expectRunning("updating(t/migrate) db=v1 cache=1 migrate=1")
}

func TestKeptMigrationGivesUpItsMove(t *testing.T) {
	p := newPlayerAt(t, 6, projectText("db", "migrate replicas=2", 1), "compose", "boot", "drain n1")
	waiting := p.tree.nodes.byPath["t/migrate/2"]
	p.expect("true", waiting.waitsToMove())
	p.play("lose n1 tied=(t/migrate/2)")
	p.expect("true running <nil>", waiting.life.Stranded, waiting.life.Phase, waiting.plannedMove())
}

func TestUprootedTreeHasNoKeptMigration(t *testing.T) {
	p := newRunningMigration(t)
	p.play(loseMigration)
	state := marshal(t, p.tree.State().Uproot("elsewhere", time.Minute))
	p.expect("[t/db t/migrate] false", restore(t, state).On("elsewhere"), strings.Contains(state, "stranded"))
}

// A lost node ends the back-off by itself.
func TestMigrationInItsBackoffProtectsOnlyWhileItIsKept(t *testing.T) {
	p := newPlayerAt(t, 6, "t backoff=fixed:5s"+projectText("db", "migrate", 1)[1:], "compose", "boot", "crash t/migrate")
	db := p.tree.nodes.byPath["t/db"]
	p.expect("false", p.tree.compose.isProtected(db))
	p.play(loseMigration)
	p.expect("true", p.tree.compose.isProtected(db))
}

func TestLevel5SetsALostMigrationAsideLikeOtherWorkers(t *testing.T) {
	for level, want := range map[int]string{deployLevel - 1: "true false", deployLevel: "false true"} {
		p := newProjectWith(t, level, "m transient; web starts_after=m:finished")
		p.play("lose n1 tied=(t/m)")
		l := p.inspect("t/m").n.life
		p.expect(want, l.Kept != nil, l.Stranded)
	}
}
