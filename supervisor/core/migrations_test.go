package core

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

func (r *rig) becomeComposeProject() {
	r.level = max(r.level, 5)
	r.tree.SetCompose(true)
	r.twin.SetCompose(true)
	r.must(tree.Edit{Spec: r.tree.Spec(), By: "ann", Members: r.members})
}

func (r *rig) isRunningMigration(o tree.Order, status tree.Status) bool {
	if _, isKnown := r.migrations.running[o.Ref]; isKnown && status.Phase != tree.PhaseStarting {
		return true
	}
	return status.Phase == tree.PhaseRunning && !status.Supervisor && r.tree.MustFinish(o.Path)
}

// migrationChecker reads only the orders of a Compose project. The ids of its migrations begin with "migrate", and those of
// their databases with "db".
type migrationChecker struct {
	// running has the migrations with an order, and the path of the database that each started after.
	running map[tree.Ref]string
	// isStrict is set by tests that plan no restarts, moves or scales, which may end a migration.
	isStrict bool
	before   map[string]view
}

func (c *migrationChecker) check(r *rig) {
	r.Helper()
	if !r.tree.compose.IsProject {
		return
	}
	if runs := r.tree.compose.Migrations; len(runs) > 1 && runs[0].Ref == runs[1].Ref {
		r.Fatalf("a migration is recorded twice: %+v", runs)
	}
	now, running := views(r.tree), make(map[tree.Ref]string)
	for path, v := range now {
		if db, isKnown := c.running[v.order.Ref]; isKnown {
			running[v.order.Ref] = db
		} else if v.ordered && strings.Contains(path, "/migrate") {
			running[v.order.Ref] = r.tree.Name() + "/" + r.tree.nodes.nodeWithLife(path).spec.StartsAfter[0].ID
		}
	}
	if c.isStrict && len(running) > 1 {
		r.Fatalf("two migrations run at once: %v", running)
	}
	_, isStop := r.last.(tree.Stop)
	_, isDrain := r.last.(tree.Drain)
	maps.DeleteFunc(c.before, func(_ string, v view) bool { return v.order.Action != tree.Run || v.status.Phase == tree.PhaseBackoff })
	for ref, db := range running {
		for _, path := range []string{ref.Path, db} {
			wasRunning := c.before[ref.Path].order.Ref == ref && c.before[path].ordered
			if c.isStrict && !isStop && !isDrain && wasRunning && now[path].order.Action == tree.Halt {
				r.Fatalf("%+v stops %s while the migration %v runs", r.last, path, ref)
			}
		}
	}
	c.running, c.before = running, now
}

// projectText returns a project with the given ids and settings of its database and migration, and the version of the rest.
func projectText(db, migration string, version int) string {
	text := fmt.Sprintf("t update=1:10s:revert:per_child:1m max=100\n  %s\n  cache run=%d\n  web run=%[2]d", db, version)
	if migration == "" {
		return text
	}
	return fmt.Sprintf("%s starts_after=%s:finished\n  %s transient starts_after=%s:ready", text, strings.Fields(migration)[0], migration, strings.Fields(db)[0])
}

// TestPropertiesOfMigrations changes, renames and removes a migration and its database, among rollbacks and faults.
func TestPropertiesOfMigrations(t *testing.T) {
	checks := flag.Lookup("rapid.checks").Value // a case takes long, so this test tries fewer than the others
	usual, _ := strconv.Atoi(checks.String())
	_ = checks.Set(strconv.Itoa(max(5, usual/6)))
	defer func() { _ = checks.Set(strconv.Itoa(usual)) }()
	ended := reach.NewCounter(t, "trees whose operations must all end")
	disturbed := reach.NewCounter(t, "deploys and faults during a migration")
	reach.Check(t, func(rt *rapid.T) {
		drawRevision := func() tree.Spec {
			db := rapid.SampledFrom([]string{"db", "db", "db run=2", "db2"}).Draw(rt, "database")
			migration := rapid.SampledFrom([]string{"migrate", "migrate run=2", "migrate run=3", "migrate2", ""}).Draw(rt, "migration")
			spec, _ := parseSpec(projectText(db, migration, rapid.IntRange(1, 2).Draw(rt, "version")))
			spec.Update.AutoRevert = rapid.IntRange(0, 3).Draw(rt, "auto_revert") < 3
			if rapid.IntRange(0, 9).Draw(rt, "policy") == 7 {
				spec.Update = nil
			}
			return spec
		}
		w := newWalk(rt, drawRevision())
		w.becomeComposeProject()
		w.level = drawLevel(rt, w.level)
		w.migrations.isStrict = true
		for range rapid.IntRange(1, 10).Draw(rt, "steps") {
			w.finishesMigrations = rapid.IntRange(0, 3).Draw(rt, "finishes") == 3
			for range 12 - rapid.IntRange(0, 12).Draw(rt, "orders left out") {
				w.obey(allNodes)
				w.checkGroups()
				w.checkStopped()
			}
			w.refresh()
			disturbed.CountIf(len(w.migrations.running) > 0)
			if rapid.Bool().Draw(rt, "deploys") {
				w.mustTry(tree.Edit{Spec: drawRevision(), By: "ann"})
			} else {
				_ = w.try(w.drawRollbackOrFault(rt))
			}
		}
		w.finishesMigrations = true
		w.mustTry(tree.Start{Path: "t", By: "ann"})
		ended.CountIf(w.checkNothingPlanned())
		if len(w.tree.compose.Migrations) > 0 || w.tree.updates.rollout.isProgressing() {
			rt.Fatalf("left: %+v, %+v", w.tree.compose, w.tree.updates.rollout)
		}
	}, ended, disturbed)
}

func (w *walk) drawRollbackOrFault(rt *rapid.T) tree.Input {
	c := rapid.SampledFrom(w.tree.Children()).Draw(rt, "child")
	inputs := []tree.Input{
		tree.ChildEvent{Path: c.Path, Epoch: c.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1},
		tree.Rollout{Path: "t", Verb: tree.RolloutRevert, By: "ann"},
		tree.Rollout{Path: "t", Verb: tree.RolloutPause, By: "ann"},
		tree.NodeLost{Node: anyNode.Draw(rt, "lost"), Reason: "it is unreachable"},
		tree.Drain{Node: anyNode.Draw(rt, "drained"), Force: true},
		tree.Stop{Path: c.Path, By: "ann"},
	}
	for _, v := range w.tree.Versions() {
		inputs = append(inputs, tree.Edit{Spec: v.Spec, By: "ann", Restores: v.Number})
	}
	return rapid.SampledFrom(inputs).Draw(rt, "input")
}

// newMigratingProject returns a project whose second revision is running its migration.
func newMigratingProject(t *testing.T, db string) player {
	p := newPlayerAt(t, 5, projectText("db", "migrate run=1", 1), "start")
	p.becomeComposeProject()
	p.play("settle", "exit t/migrate", "settle")
	p.edit(projectText(db, "migrate run=2", 2))
	p.play("settle now")
	return p
}

// expectRunning compares the phase of the rollout, the migration that it waits for, and the programs that run.
func (p player) expectRunning(want string) {
	p.t.Helper()
	p.play("settle now")
	r, _ := p.tree.Rollout()
	got := fmt.Sprintf("%s(%s)", r.Phase, r.Migration)
	for _, o := range p.tree.Orders("n1") {
		got += fmt.Sprintf(" %s=%s", o.Path[2:], o.Program.Argv[0])
	}
	p.expect(want, got)
}

func TestRollbackWaitsForMigration(t *testing.T) {
	for rollback, phase := range map[string]string{"crash t/cache": "reverting", "revert": "reverting", "revert-to 1": "updating"} {
		for _, end := range []string{"exit t/migrate", "crash t/migrate", "stop t/migrate", "restart t/migrate", "lose n1"} {
			p := newMigratingProject(t, "db run=2")
			p.play(rollback)
			p.expectRunning(phase + "(t/migrate) db=2 cache=1 web=1 migrate=2")
			p.play("settle")
			p.expectRunning("halted(t/migrate) db=2 cache=1 web=1 migrate=2")
			p.play(end, "settle")
			p.expect("[t/migrate] [v1] false", p.tree.Skipped(), p.tree.Program("t/db").Argv, p.tree.updates.rollout.isActive())
			p.expect("false", p.tree.nodes.byPath["t/migrate"].exclusive)
		}
	}
}

func TestDeployWaitsForMigration(t *testing.T) {
	p := newMigratingProject(t, "db")
	p.edit(projectText("db run=3", "migrate run=3", 3))
	p.expectRunning("updating(t/migrate) db=v1 cache=3 web=1 migrate=2")
	p.edit(projectText("db run=3", "migrate2 run=4", 4))
	p.expectRunning("updating(t/migrate) db=v1 cache=4 web=1 migrate=2")
	p.play("at 50s", "exit t/migrate", "settle now", "at 100s")
	p.expectRunning("updating() db=3 cache=4 web=1 migrate2=4")
}

func TestDeadlineLeavesMigrationRunning(t *testing.T) {
	for _, migration := range []string{"migrate run=2", "migrate run=3", "migrate2", ""} {
		p := newMigratingProject(t, "db")
		p.edit(projectText("db", migration, 3))
		p.play("settle")
		p.expectRunning("halted(t/migrate) db=v1 cache=1 web=1 migrate=2")
		p.expect("true", p.now < 2*time.Minute)
		p.play("exit t/migrate")
		p.expectRunning("reverted() db=v1 cache=1 web=1")
	}
}

func TestWaitForMigrationOfFirstDeployEnds(t *testing.T) {
	for _, migration := range []string{"migrate run=1", "migrate run=2", "migrate2"} {
		p := newPlayerAt(t, 5, projectText("db", "migrate run=1", 1), "boot")
		p.becomeComposeProject()
		p.edit(projectText("db", migration, 2))
		p.play("settle")
		p.expectRunning("halted(t/migrate) db=v1 cache=1 migrate=1")
		p.expect("true", p.now < 2*time.Minute)
		p.play("exit t/migrate", "settle")
		p.expectRunning("reverted() db=v1 cache=1 web=1")
	}
}

func TestOperatorEndsRemovedMigration(t *testing.T) {
	for _, command := range []string{"stop t/migrate", "stop t", "delete", "drain n1 force"} {
		p := newMigratingProject(t, "db")
		p.edit(projectText("db2", "", 3))
		p.play(command, "settle now")
		p.expect("<nil> <nil>", p.tree.Program("t/migrate"), p.tree.Program("t/db"))
	}
}

func TestRollbackSkipsMigrationThatFinishedLate(t *testing.T) {
	p := newPlayerAt(t, 5, projectText("db", "migrate run=1", 1), "boot")
	p.becomeComposeProject()
	p.edit(projectText("db", "migrate run=2", 2))
	p.play("exit t/migrate", "settle now", "crash t/migrate", "settle")
	p.expectRunning("reverted() db=v1 cache=1 web=1")
}

func TestCrashAfterTrial(t *testing.T) {
	const project = "t update=1:10s:revert:per_child\n  db\n  web replicas=5 run=%d\n  worker run=%[1]d starts_after=db:ready %s"
	for name, c := range map[string]struct {
		keys, events string
		isTreeFile   bool
		want         tree.RolloutPhase
	}{
		"crash":               {events: "crash t/worker", want: tree.RolloutReverting},
		"tree file":           {events: "crash t/worker", isTreeFile: true, want: tree.RolloutUpdating},
		"own volume":          {keys: "volume", events: "crash t/worker, settle now, resume, crash t/worker", want: tree.RolloutHalted},
		"shared volume":       {keys: "shared=files", events: "crash t/worker", want: tree.RolloutReverting},
		"exit code 0":         {events: "exit t/worker", want: tree.RolloutUpdating},
		"unchanged service":   {events: "crash t/db", want: tree.RolloutUpdating},
		"previous version":    {events: "crash t/web/5", want: tree.RolloutUpdating},
		"dependency is down":  {events: "crash t/db, crash t/worker", want: tree.RolloutUpdating},
		"dependency is back":  {events: "restart t/db, settle now, at 16s, crash t/worker", want: tree.RolloutUpdating},
		"dependency unready":  {events: "unready t/db, at 20s, crash t/worker", want: tree.RolloutUpdating},
		"started together":    {events: "restart t/db, settle now, restart t/worker, settle now, crash t/worker", want: tree.RolloutReverting},
		"end of the grace":    {events: "restart t/db, settle now, at 19s, crash t/worker", want: tree.RolloutReverting},
		"dependency was down": {events: "restart t/db, settle now, at 21s, crash t/worker", want: tree.RolloutReverting},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, 5, fmt.Sprintf(project, 1, c.keys), "boot")
			if !c.isTreeFile {
				p.becomeComposeProject()
			}
			p.edit(fmt.Sprintf(project, 2, c.keys))
			p.play("settle now", "at 14s", "settle now")
			p.play(strings.Split(c.events, ", ")...)
			p.expect(string(c.want), p.tree.updates.rollout.Phase)
		})
	}
}

// The rig sets Edit.Compose itself, so this test steps the tree directly.
func TestFirstComposeDeployProtectsARunningMigration(t *testing.T) {
	for isCompose, want := range map[bool]string{true: "t/migrate", false: ""} {
		p := newPlayerAt(t, 5, projectText("db", "migrate", 1), "boot")
		spec, _ := parseSpec(projectText("db run=2", "migrate", 1))
		if _, err := p.tree.Step(tree.Edit{Spec: spec, Compose: isCompose}, tree.Stamp{Index: p.index + 1, Time: p.now}); err != nil {
			t.Fatal(err)
		}
		r, _ := p.tree.Rollout()
		p.expect(want, r.Migration)
	}
}

func TestRemovedDatabaseKeepsItsAddressForTheMigration(t *testing.T) {
	p := newPlayerAt(t, 5, projectText("db port=5432", "migrate", 1)+"\n  mail port=25", "boot")
	p.becomeComposeProject()
	p.edit(projectText("other", "", 1))
	p.expect("t/db:p5432 5432 0 tcp", describeAddresses(p.tree.LingeringAddresses()))
}

func TestRevisionOfAPostponedSkipCountsAsMigrated(t *testing.T) {
	p := newMigratingProject(t, "db")
	p.play("revert-to 1")
	p.edit(projectText("db", "migrate run=3", 3))
	versions := p.tree.Versions()
	p.expect("map[t/migrate:true]", versions[len(versions)-1].Finished)
}

// The database lingers for its new replicas, and is spared for the migration too.
func TestReinstatedDatabaseIsNoLongerSpared(t *testing.T) {
	p := newPlayerAt(t, 5, "t edition=2"+projectText("db port=5432", "migrate", 1)[1:], "boot")
	p.becomeComposeProject()
	db := p.tree.nodes.byPath["t/db"]
	p.edit("t edition=2" + projectText("db port=5432 replicas=2", "migrate", 1)[1:])
	p.expect("true true", db.life.Lingers, db.life.Spared)
	p.play("exit t/migrate", "revert")
	p.expect("running false", db.life.Phase, db.life.Spared)
}

func TestReinstatedMigrationRunsOnlyOnce(t *testing.T) {
	for _, c := range []struct{ root, migration string }{{"t", "migrate"}, {"t", "migrate exclusive"}, {"t exclusive", "migrate"}} {
		whole := c.root + projectText("db", c.migration, 1)[1:]
		p := newPlayerAt(t, 5, whole, "boot")
		p.becomeComposeProject()
		p.edit(c.root + projectText("db", "", 1)[1:])
		p.play("restore")
		p.refresh()
		p.edit(whole)
		p.play("exit t/migrate", "settle")
		p.expect("finished", p.tree.nodes.byPath["t/migrate"].life.Phase)
	}
}

// The failed database would restart at once, and the same rollback removes the migration that protects it.
func TestRollbackLeavesAFailedDatabaseToItsMigration(t *testing.T) {
	p := newPlayerAt(t, 5, projectText("db run=1", "", 1), "boot")
	p.becomeComposeProject()
	p.edit(projectText("db run=2", "migrate", 1))
	p.play("settle now", "at 10s", "settle now")
	db := p.tree.nodes.byPath["t/db"]
	p.tree.revertRollout(db, tree.Cause{Kind: tree.CauseUpdate}, "")
	p.expect("running true", db.life.Phase, p.tree.compose.isProtected(db))
}

func TestSparingChangesTheWorker(t *testing.T) {
	p := newMigratingProject(t, "db")
	p.tree.compose.setSpared(p.tree.nodes.byPath["t/db"], true)
	p.expect("true", slices.Contains(p.tree.Changed(), "t/db"))
}

func TestStalledUpdateThatWaitsForAMigrationWakesAtTheEarlierTime(t *testing.T) {
	p := newMigratingProject(t, "db")
	p.edit(projectText("db", "migrate run=3", 2))
	p.play("at 30s", "settle now")
	r := p.tree.updates.rollout
	for _, offset := range []time.Duration{-time.Second, time.Second} {
		r.StalledUntil = r.Migration.Until + offset
		next, _ := p.tree.nextRolloutCheck()
		p.expect(min(r.StalledUntil, r.Migration.Until).String(), next)
	}
}

func TestLateFinishLeavesOtherFinishedWorkers(t *testing.T) {
	const seed = "\n  seed transient"
	p := newPlayerAt(t, 5, projectText("db", "migrate run=1", 1)+seed, "boot", "exit t/seed")
	p.becomeComposeProject()
	p.edit(projectText("db", "migrate run=2", 2) + seed)
	p.play("exit t/migrate")
	p.expect("map[t/migrate:true t/seed:true]", p.tree.Versions()[0].Finished)
}

func TestMoveOfAVolumeEndsItsRemovedMigration(t *testing.T) {
	for level, want := range map[int]tree.Action{5: tree.Run, 6: tree.Halt} {
		const site = "\n  site shared=files"
		p := newPlayerAt(t, level, projectText("db", "migrate shared=files", 1)+site)
		p.markAsProject(true)
		p.play("boot")
		p.edit(projectText("db", "", 1) + site)
		p.must(tree.Evict{Node: "n1", Lives: []tree.Ref{{Path: "t/site", Epoch: p.epoch("t/site")}}})
		_, order, _ := p.tree.Order("t/migrate")
		p.expect(string(want), order.Action)
	}
}

func TestRestartEndsAMigrationThatIsUpdatedWithoutAPolicy(t *testing.T) {
	for level, want := range map[int]tree.Action{5: tree.Run, 6: tree.Halt} {
		p := newFirstDeploy(t, level)
		p.play("settle")
		p.edit(strings.Replace(projectText("db", "migrate run=2", 1), "update=1:10s:revert:per_child:1m", "", 1))
		p.play("restart t/migrate")
		_, order, _ := p.tree.Order("t/migrate")
		p.expect(string(want), order.Action)
	}
}
