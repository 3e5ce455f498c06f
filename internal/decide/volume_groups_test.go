package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// groupFile links php and cron through nginx. The volume logs is not shared, but moves with the group.
const groupFile = `edition: 2
name: shop
update: {min_ready: 1s}
children:
  - {id: php, run: v1, replicas: 2, ports: {fcgi: 9000}, nodes: [n1], volumes: {html: {shared: true}}}
  - {id: nginx, run: x, volumes: {html: {shared: true}, cache: {shared: true}, logs: {}}}
  - {id: cron, run: x, schedule: manual, volumes: {cache: {shared: true}}}
`

const groupWorkers = "shop/nginx shop/php/1 shop/php/2"

func newSharingCluster(t *testing.T) *testCluster {
	c := newTestCluster(t, "n1", "n2", "n3")
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 3}})
	return c
}

// newGroupCluster returns three nodes, with groupFile running on n1.
func newGroupCluster(t *testing.T) *testCluster {
	c := newSharingCluster(t)
	c.applyFile(groupFile)
	c.finishTransfers()
	c.expectGroupOn("n1")
	return c
}

func (c *testCluster) expectGroupOn(node string) {
	c.T.Helper()
	c.expectOn(node, groupWorkers)
	c.expectVolumes(strings.ReplaceAll("shop/cache@N shop/html@N shop/logs@N", "N", node))
}

func TestGroupIsPlacedWhereAllItsWorkersFit(t *testing.T) {
	c := newSharingCluster(t)
	const file = `name: shop
children:
  - {id: a, run: x, nodes: [n1], volumes: {data: {shared: true}}}
  - {id: b, run: x, schedule: manual, needs: {disk: ssd}, volumes: {data: {shared: true}}}
`
	c.applyFile(file)
	c.expectWaitsFor("shop/a", "shop/b, which must run on the same node: needs disk=ssd")
	c.Node("n4", map[string]string{"disk": "ssd"})
	c.wait(2 * time.Second)
	c.finishTransfers()
	c.expectOn("n4", "shop/a")
}

func TestGroupNeedsRoomForAllItsWorkers(t *testing.T) {
	c := newSharingCluster(t)
	c.applyFile("name: shop\nchildren: [{id: a, run: x, replicas: 2, memory: 5GiB, volumes: {data: {shared: true}}}]")
	c.expectWaitsFor("shop/a/1", "shop/a/2, which must run on the same node: asks 5 GiB memory")
	c.expectVolumes("")
}

func TestLastPassWaitsForAllWorkersOfAGroup(t *testing.T) {
	c := newGroupCluster(t)
	c.do(verbCommand("move", "shop/php/1", "n2"))
	if all := c.transfers(); len(all) != 1 || len(all[0].Volumes) != 3 {
		t.Fatalf("the transfers are %+v", all)
	}
	c.slow["shop/php/1"] = true
	c.reportCopied()
	c.expectOn("n1", "shop/php/1!")
	_ = c.Try(volumeCommand(fsm.VolumeChange{Op: fsm.VolumeFreeze, Transfer: c.transfers()[0].Generation}))
	if c.reportReady() {
		t.Fatal("P23: the last pass began while a writer was stopping")
	}
	clear(c.slow)
	c.settle()
	c.finishTransfers()
	c.expectGroupOn("n2")
}

func TestGroupStopsInTheOrderThatCutsNoRequest(t *testing.T) {
	const file = `edition: 2
name: shop
strategy: STRATEGY
children:
  - {id: cron, run: x, volumes: {html: {shared: true}}}
  - {id: php, run: x, nodes: [n1], ports: PORTS, volumes: {html: {shared: true}}}
  - {id: web, run: x, ports: {http: {at: 8080, publish: 80}}, volumes: {html: {shared: true}}}
`
	for _, test := range []struct {
		strategy, portsOfPHP string
		stages               []string // what is on the old node after each round of stops
	}{
		{"one_for_one", "{fcgi: 9000}", []string{"shop/cron! shop/php shop/web", "shop/php shop/web!", "shop/php!"}},
		{"one_for_one", "{}", []string{"shop/cron shop/php shop/web!", "shop/cron! shop/php!"}},
		{"rest_for_one", "{fcgi: 9000}", nil}, // the strategy orders the stops, and the move must still finish
		{"one_for_all", "{}", nil},
	} {
		c := newSharingCluster(t)
		c.applyFile(strings.NewReplacer("STRATEGY", test.strategy, "PORTS", test.portsOfPHP).Replace(file))
		c.finishTransfers()
		c.do(verbCommand("move", "shop/php", "n2"))
		c.slow["shop/cron"], c.slow["shop/php"], c.slow["shop/web"] = true, true, true
		c.reportCopied()
		for _, stage := range test.stages {
			c.expectOn("n1", stage)
			for worker := range strings.FieldsSeq(stage) {
				if path, isStopping := strings.CutSuffix(worker, "!"); isStopping {
					delete(c.slow, path)
				}
			}
			c.settle()
		}
		clear(c.slow)
		c.settle()
		c.finishTransfers()
		c.expectOn("n2", "shop/cron shop/php shop/web")
	}
}

func TestDrainOfAGroupWaitsForItsJobWithoutDowntime(t *testing.T) {
	c := newGroupCluster(t)
	c.do(fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/cron"}})
	var run tree.Request // the leader places a job only on a node with a session, and these nodes have none
	c.M.View(func(v fsm.View) { run, _ = v.Request("shop/cron") })
	c.do(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: run.Path, Epoch: run.Epoch, Node: run.Last}}})
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.reportCopied()
	c.do(verbCommand("stop", "shop/nginx", ""))
	c.do(verbCommand("start", "shop/nginx", ""))
	c.expectOn("n1", "shop/cron "+groupWorkers)
	target := c.transfers()[0].To
	c.do(verbCommand("stop", "shop/cron", ""))
	c.finishTransfers()
	c.expectGroupOn(target)
}

func TestPausedWorkerKeepsItsGroupRunning(t *testing.T) {
	c := newGroupCluster(t)
	c.do(verbCommand("move", "shop/php", "n2"))
	before := c.order("shop/php/1").Ref
	c.do(verbCommand("pause", "shop/nginx", ""))
	c.finishTransfers()
	if failure := c.volume("shop/html").Failure; failure == nil || failure.Why != "shop/nginx is paused" || c.order("shop/php/1").Ref != before {
		t.Fatalf("the move ended with %+v, and the order is %+v", failure, c.order("shop/php/1"))
	}
	c.expectRefusal(verbCommand("move", "shop/php", "n2"), "shop/nginx or its node is paused")
}

func TestWorkerWithSharedVolumesStartsFirst(t *testing.T) {
	c := newGroupCluster(t)
	c.slow["shop/php/1"] = true
	c.applyFile(strings.Replace(groupFile, "v1", "v2", 1))
	c.wait(3 * time.Second)
	c.expectOn("n1", "shop/nginx shop/php/1! shop/php/2 shop/php/3")
	clear(c.slow)
	c.wait(10 * time.Second)
	c.expectGroupOn("n1")
}

const apartFile = `edition: 2
name: shop
update: {min_ready: 1s}
children:
  - {id: a, run: x, nodes: [n1], volumes: A}
  - {id: b, run: x, nodes: [n2], volumes: B}
`

func fileWithVolumes(a, b string) string {
	return strings.NewReplacer("A", a, "B", b).Replace(apartFile)
}

func TestUpdateCreatesLinkedVolumesOnOneNode(t *testing.T) {
	c := newSharingCluster(t)
	c.applyFile(fileWithVolumes("[]", "[logs]"))
	c.finishTransfers()
	c.applyFile(fileWithVolumes("{html: {shared: true}}", "{html: {shared: true}, logs: {}}"))
	for range 3 {
		c.finishTransfers()
		c.wait(2 * time.Second)
	}
	c.expectVolumes("shop/html@n2 shop/logs@n2")
	c.expectOn("n2", "shop/a shop/b")
}

func TestApplyRefusesToLinkVolumesOnDifferentNodes(t *testing.T) {
	c := newSharingCluster(t)
	c.applyFile(fileWithVolumes("[html]", "[logs]"))
	c.finishTransfers()
	linked := fileWithVolumes("{html: {shared: true}}", "{html: {shared: true}, logs: {}}")
	parsed, err := spec.Parse("tree.yaml", []byte(linked))
	if err != nil {
		t.Fatal(err)
	}
	c.expectRefusal(fsm.Command{Type: fsm.TypeApplyTree, Tree: &parsed}, "first run: selfware-node move shop/b --to n1")
	c.do(verbCommand("move", "shop/b", "n1"))
	c.finishTransfers()
	c.applyFile(linked)
	c.wait(5 * time.Second)
	c.expectOn("n1", "shop/a shop/b")
}

// The node starts a worker on a volume that is not shared only when no other process uses that volume.
func TestVolumeIsSharedInOrdersUntilItsLastSharerIsUpdated(t *testing.T) {
	c := newSharingCluster(t)
	c.applyFile(fileWithVolumes("{html: {shared: true}}", "{html: {shared: true}}"))
	c.finishTransfers()
	c.applyFile(fileWithVolumes("[html]", "[]"))
	if !c.order("shop/a").Program.Volumes[0].Shared {
		t.Error("shop/a would wait for shop/b, whose update waits for shop/a")
	}
	c.wait(5 * time.Second)
	if c.order("shop/a").Program.Volumes[0].Shared {
		t.Error("the volume is still shared after the update")
	}
}
