package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const keptFile = `edition: 2
name: shop
strategy: rest_for_one
children:
  - {id: db, run: first, volumes: [pg], nodes: [n1]}
  - {id: web, run: x, nodes: [n2]}
`

func (c *testCluster) raiseToKeepLevel() {
	c.do(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 5}})
}

func newKeptCluster(t *testing.T, file string) *testCluster {
	c := newTestCluster(t, "n1", "n2", "n3")
	c.raiseToKeepLevel()
	c.applyFile(file)
	c.finishTransfers()
	return c
}

func (c *testCluster) expectKept(want string) {
	c.T.Helper()
	var got []string
	c.M.View(func(v fsm.View) {
		for _, run := range v.KeptRuns() {
			got = append(got, run.Path)
		}
	})
	if strings.Join(got, " ") != want {
		c.T.Fatalf("the kept runs are %q, want %q", got, want)
	}
}

// returnCommand brings n1 back with the given start of its agent.
func returnCommand(boot uint64, lives ...tree.Ref) fsm.Command {
	node := link.Node{ID: "n1", Name: "n1", Boot: fmt.Sprint("b", boot), BootSeq: boot, CPU: 4000, Memory: 8 << 30}
	return fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: node, Lives: lives}}
}

func doAll(cmds ...fsm.Command) func(*testCluster) {
	return func(c *testCluster) {
		for _, cmd := range cmds {
			c.do(cmd)
		}
	}
}

func TestKeptRunContinues(t *testing.T) {
	for name, meanwhile := range map[string]func(*testCluster){
		"an hour":        func(c *testCluster) { c.Clock += time.Hour },
		"the same file":  func(c *testCluster) { c.applyFile(keptFile) },
		"start":          doAll(verbCommand("start", "shop", "")),
		"pause":          doAll(verbCommand("pause", "shop", "")),
		"pause, resume":  doAll(verbCommand("pause", "shop/db", ""), verbCommand("resume", "shop/db", "")),
		"pause the node": doAll(fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: "n1", For: time.Hour}}),
		"drain":          doAll(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n1", On: true}}),
		"snapshot": func(c *testCluster) {
			data, err := c.M.Snapshot()
			if err != nil || c.Restore(data) != nil {
				c.T.Fatal("cannot load a snapshot", err)
			}
		},
	} {
		for _, boot := range []uint64{1, 2} {
			t.Run(fmt.Sprintf("%s, agent %d", name, boot), func(t *testing.T) {
				c := newKeptCluster(t, keptFile)
				c.applyFile("name: later\nafter: [shop/db]\nchildren:\n  - {id: app, run: x, nodes: [n3]}\n")
				runs := []tree.Ref{c.order("shop/db").Ref, c.order("shop/web").Ref, c.order("later/app").Ref}
				c.do(lostCommand("n1"))
				c.expectWaitsFor("shop/db", "is on n1, which is lost")
				meanwhile(c)
				c.wait(2 * time.Second)
				c.expectKept("shop/db")
				c.do(returnCommand(boot, runs[0]))
				c.expectKept("")
				for _, run := range runs {
					if o := c.order(run.Path); o.Ref != run || o.Action != tree.Run {
						t.Errorf("%v has the order %+v", run, o)
					}
				}
			})
		}
	}
}

func TestKeptRunEndsWithoutItsNode(t *testing.T) {
	for name, end := range map[string]func(*testCluster){
		"update":        func(c *testCluster) { c.applyFile(strings.Replace(keptFile, "first", "second", 1)) },
		"rename":        func(c *testCluster) { c.applyFile(strings.Replace(keptFile, "id: db", "id: sql", 1)) },
		"stop":          doAll(verbCommand("stop", "shop/db", "")),
		"restart":       doAll(verbCommand("restart", "shop/db", "")),
		"group restart": doAll(verbCommand("restart", "shop", "")),
		"delete":        doAll(fsm.Command{Type: fsm.TypeDeleteTree, Name: "shop"}),
		"leave":         doAll(leaveCommand("n1", "shop/pg")),
		"same name":     doAll(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "new", Name: "n1", Boot: "b1"}}}),
		"remove":        doAll(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{"shop/pg"}})),
		"import":        doAll(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{"shop/pg"}, Node: "n3", Replace: true})),
	} {
		t.Run(name, func(t *testing.T) {
			c := newKeptCluster(t, keptFile)
			c.do(lostCommand("n1"))
			c.expectKept("shop/db")
			end(c)
			c.expectKept("")
			c.expectOn("n1", "")
		})
	}
}

func TestRollbackEndsKeptRun(t *testing.T) {
	c := newKeptCluster(t, keptFile)
	c.applyFile(strings.Replace(keptFile, "first", "second", 1))
	c.do(lostCommand("n1"))
	c.expectKept("shop/db")
	c.do(verbCommand(fsm.VerbRollout+string(tree.RolloutRevert), "shop", ""))
	c.expectKept("")
}

func TestScalingEndsOnlyTheKeptRunsThatItRemoves(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.raiseToKeepLevel()
	c.applyFile("edition: 2\nname: shop\nchildren: [{id: db, run: x, volumes: [pg], replicas: 2}]")
	c.finishTransfers()
	c.do(lostCommand("n1"))
	c.expectKept("shop/db/1 shop/db/2")
	c.do(fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: "shop/db", Size: 1}})
	c.expectKept("shop/db/1")
}

func TestRestoreEndsKeptRunOnceTheDataIsThere(t *testing.T) {
	c := newBackedUpCluster(t)
	c.raiseToKeepLevel()
	c.do(lostCommand("n1"))
	c.do(restoreCommand(c.copies(), c.copies()[0].Number))
	c.expectKept("shop/db")
	c.reportCopied()
	c.expectKept("")
	c.finishTransfers()
	c.expectOn("n2", "shop/db")
}

func TestRebootRestartsKeptRunWithItsGroup(t *testing.T) {
	c := newKeptCluster(t, keptFile)
	before := c.order("shop/db").Epoch
	c.do(lostCommand("n1"))
	c.do(returnCommand(2))
	if db, web := c.order("shop/db"), c.order("shop/web"); db.Epoch <= before || web.Epoch != db.Epoch || db.StartReason != "failover:n1" {
		t.Errorf("the orders are %+v and %+v", db, web)
	}
}

func TestWhichRunsAreKept(t *testing.T) {
	c := newKeptCluster(t, `edition: 2
name: shop
children:
  - {id: plain, run: x, nodes: [n1]}
  - {id: leased, run: x, volumes: [a], exclusive: true, nodes: [n1]}
  - {id: stopping, run: x, volumes: [b], nodes: [n1]}
  - {id: each, run: x, volumes: [c], each_node: true}
`)
	c.slow["shop/stopping"] = true
	c.do(verbCommand("restart", "shop/stopping", ""))
	c.do(lostCommand("n1"))
	c.expectKept("shop/each/n1")
	c.do(verbCommand("restart", "shop/each", ""))
	c.expectKept("")

	c = newDatabaseCluster(t)
	before := c.order("shop/db").Epoch
	c.do(lostCommand("n1"))
	c.raiseToKeepLevel()
	c.do(returnCommand(1))
	if c.order("shop/db").Epoch <= before {
		t.Error("a run that had ended below level 5 was not replaced")
	}
}
