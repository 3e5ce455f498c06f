package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

const migrationFile = `edition: 2
name: shop
children:
  - {id: migrate, run: first, restart_type: transient, nodes: [n1]}
  - {id: web, run: x, nodes: [n2], starts_after: {migrate: finished}}
`

// applyProject applies migrationFile as a Compose project, with pairs of old and new text replaced.
func (c *testCluster) applyProject(replacements ...string) {
	file, err := spec.Parse("shop.yaml", []byte(strings.NewReplacer(replacements...).Replace(migrationFile)))
	if err != nil {
		c.T.Fatal(err)
	}
	c.do(fsm.Command{Type: fsm.TypeApplyTree, Tree: &file, Compose: true})
	c.finishTransfers()
}

// loseMigration returns a cluster that has lost n1 during a migration, and the run of that migration.
func loseMigration(t *testing.T, replacements ...string) (*testCluster, tree.Ref) {
	c := newTestCluster(t, "n1", "n2", "n3")
	c.do(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 6}})
	c.applyProject(replacements...)
	run := c.order("shop/migrate").Ref
	c.do(lostCommand("n1"))
	return c, run
}

// changesDuringOutage do not end a kept migration. The changed migrations would run on n3.
var changesDuringOutage = map[string]func(*testCluster){
	"an hour":  func(c *testCluster) { c.Clock += time.Hour },
	"update":   func(c *testCluster) { c.applyProject("n1", "n3") },
	"rename":   func(c *testCluster) { c.applyProject("n1", "n3", "migrate", "upgrade") },
	"replicas": func(c *testCluster) { c.applyProject("[n1]", "[n3], replicas: 1") },
	"pause":    doAll(verbCommand("pause", "shop", ""), verbCommand("resume", "shop", "")),
	"start":    doAll(verbCommand("start", "shop", "")),
	"snapshot": func(c *testCluster) {
		data, err := c.M.Snapshot()
		if err != nil || c.Restore(data) != nil {
			c.T.Fatal("cannot load a snapshot", err)
		}
	},
}

func TestKeptMigrationContinues(t *testing.T) {
	for name, change := range changesDuringOutage {
		t.Run(name, func(t *testing.T) {
			for _, boot := range []uint64{1, 2} {
				c, run := loseMigration(t)
				change(c)
				c.wait(2 * time.Second)
				c.expectKept("shop/migrate")
				c.do(returnCommand(boot, run))
				c.expectKept("")
				if o := c.order(run.Path); o.Ref != run || o.Action != tree.Run {
					t.Errorf("%v has the order %+v", run, o)
				}
				c.M.View(func(v fsm.View) {
					if n := len(v.Tree("shop").RunningMigrations()); n != 1 {
						t.Errorf("%d migrations run", n)
					}
				})
			}
		})
	}
}

func TestKeptMigrationEnds(t *testing.T) {
	for how, end := range map[string]fsm.Command{
		"stop":    verbCommand("stop", "shop/migrate", ""),
		"restart": verbCommand("restart", "shop/migrate", ""),
		"delete":  {Type: fsm.TypeDeleteTree, Name: "shop"},
		"leave":   leaveCommand("n1"),
		"reboot":  returnCommand(2),
	} {
		for name, change := range changesDuringOutage {
			t.Run(name+", "+how, func(t *testing.T) {
				c, run := loseMigration(t)
				change(c)
				c.do(end)
				c.expectKept("")
				c.M.View(func(v fsm.View) {
					if _, o, _ := v.Order(run.Path); o.Ref == run {
						t.Errorf("the run still has the order %+v", o)
					}
				})
			})
		}
	}
}

func TestKeptMigrationEndsWithItsVolume(t *testing.T) {
	c, _ := loseMigration(t, "first", "first, volumes: [pg]")
	c.applyProject("first", "second, volumes: [pg]")
	c.expectKept("shop/migrate")
	c.do(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{"shop/pg"}}))
	c.expectKept("")
}

func TestMigrationWithLeaseIsNotKept(t *testing.T) {
	c, _ := loseMigration(t, "first", "first, exclusive: true")
	c.expectKept("")
}
