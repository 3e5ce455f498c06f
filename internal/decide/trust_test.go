package decide

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const withSecret = "env: {KEY: {secret: shop/key}}"

var dmzLabels = map[string]string{"zone": "dmz"}

func shopFile(children string) string {
	return "edition: 2\nname: shop\nchildren: [" + children + "]\n"
}

// newClusterWithDMZ returns a cluster at a level with the secret shop/key, some full nodes, and the worker node dmz.
func newClusterWithDMZ(t *testing.T, level int, nodes ...string) *backupCluster {
	c := &backupCluster{testCluster: newTestCluster(t, nodes...)}
	c.raiseLevel(level)
	c.Apply(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/key", Data: []byte("x")}})
	c.Apply(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	c.joinWorkerNode("dmz", fsm.WorkerToken{Labels: dmzLabels})
	return c
}

func (c *testCluster) raiseLevel(level int) {
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: level}})
}

func (c *testCluster) joinWorkerNode(name string, token fsm.WorkerToken) {
	token.Hash = access.Hash(name)
	c.Apply(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{WorkerToken: &token}})
	c.Apply(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Enroll: &fsm.Enrollment{Token: token.Hash, ID: name, Name: name, Key: []byte(name)}}})
	c.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Worker: true, Node: link.Node{ID: name, Name: name, Boot: "b1", BootSeq: 1}}})
}

func (c *testCluster) setTrust(node string, isTrusted bool) {
	c.T.Helper()
	c.do(fsm.Command{Type: fsm.TypeTrust, Node: &fsm.NodeRef{ID: node, On: isTrusted}})
	c.wait(15 * time.Second)
}

func (c *testCluster) applyShop(children string) {
	c.T.Helper()
	c.applyFile(shopFile(children))
	c.finishTransfers()
	c.wait(15 * time.Second)
}

// expectExposed checks the names of what ListExposures finds of the tree shop.
func (c *testCluster) expectExposed(want string) {
	c.T.Helper()
	var got []string
	c.M.View(func(v fsm.View) {
		for _, e := range ListExposures(v, new(v.Tree("shop").Spec())) {
			name, _, _ := strings.Cut(e.Name, "@")
			got = append(got, []string{"worker", "volume", "standby", "backup"}[e.Kind]+":"+name)
		}
	})
	if strings.Join(got, " ") != want {
		c.T.Fatalf("exposed are %q, want %q", got, want)
	}
}

// expectCheck checks that the result of a check contains want, or is nil if want is empty.
func (c *testCluster) expectCheck(want string, check func(fsm.View) error) {
	c.T.Helper()
	var err error
	c.M.View(func(v fsm.View) { err = check(v) })
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		c.T.Errorf("got %v, want %q", err, want)
	}
}

func (c *testCluster) expectApplyCheck(children, want string) {
	c.T.Helper()
	next := c.applyCommand(shopFile(children)).Tree
	next.HasLevel9Rules = true
	c.expectCheck(want, func(v fsm.View) error { return CheckPlacement(v, next) })
}

func TestUntrustedNodeGetsWhatAsksForIt(t *testing.T) {
	c := newClusterWithDMZ(t, 9)
	c.applyShop(`{id: plain, run: x}, {id: key, run: x, ` + withSecret + `}, {id: data, run: x, volumes: [a]},
  {id: named, run: x, nodes: [dmz], ` + withSecret + `}, {id: other, run: x, nodes: [n1], ` + withSecret + `},
  {id: zone, run: x, needs: {zone: dmz}, volumes: [b]},
  {id: all, run: x, each_node: true, ` + withSecret + `}, {id: edge, run: x, each_node: true, needs: {zone: dmz}, ` + withSecret + `},
  {id: guest, run: x, volumes: {s: {shared: true}}, ` + withSecret + `}, {id: host, run: x, nodes: [dmz], volumes: {s: {shared: true}}}`)
	const asked = "shop/edge/dmz shop/named shop/plain shop/zone"
	c.expectOn("dmz", asked)
	c.expectWaitsFor("shop/key", "dmz: is an untrusted worker node")
	c.Node("n1", nil)
	c.settle()
	c.finishTransfers()
	c.expectOn("n1", "shop/all/n1 shop/data shop/guest shop/host shop/key shop/other")
	c.expectExposed("")
	c.expectCheck("dmz is an untrusted worker node", func(v fsm.View) error { return CheckMove(v, "shop/key", "dmz") })
	c.expectCheck("cannot get the volume shop/a", func(v fsm.View) error { return CheckNewHome(v, "shop/a", "dmz") })
	c.expectCheck("", func(v fsm.View) error { return CheckNewHome(v, "shop/b", "dmz") })
	c.do(lostCommand("n1"))
	c.expectOn("dmz", asked)
}

func TestTrustIsGivenAndTakenAway(t *testing.T) {
	c := newClusterWithDMZ(t, 9)
	c.applyShop(`{id: key, run: x, ` + withSecret + `}, {id: db, run: x, volumes: [a], ` + withSecret + `},
  {id: all, run: x, each_node: true, ` + withSecret + `}, {id: stays, run: x, move_after: never, ` + withSecret + `}`)
	c.setTrust("dmz", true)
	c.finishTransfers()
	c.expectOn("dmz", "shop/all/dmz shop/db shop/key shop/stays")
	c.setTrust("dmz", false)
	c.expectOn("dmz", "shop/db shop/key shop/stays") // no other node can take shop/key
	c.Node("n1", nil)
	c.wait(15 * time.Second)
	c.expectOn("dmz", "shop/db shop/stays")
	c.expectExposed("volume:shop/a worker:shop/db worker:shop/stays")
	for _, verb := range []string{"stop", "start"} {
		c.do(verbCommand(verb, "shop", ""))
	}
	c.expectOn("dmz", "shop/db shop/stays")
	c.do(verbCommand("move", "shop/db", ""))
	c.finishTransfers()
	c.expectExposed("worker:shop/stays")
}

func TestRuleForWorkerNodesBeginsAtTheNextApply(t *testing.T) {
	c := newClusterWithDMZ(t, 8)
	const children = `{id: key, run: x, ` + withSecret + `}, {id: db, run: x, volumes: [a]}, {id: all, run: x, each_node: true, ` + withSecret + `}`
	c.applyShop(children)
	c.joinWorkerNode("old", fsm.WorkerToken{})
	c.raiseLevel(9)
	c.joinWorkerNode("new", fsm.WorkerToken{})
	c.joinWorkerNode("sure", fsm.WorkerToken{Labels: dmzLabels, Trusted: true})
	c.wait(15 * time.Second)
	c.expectOn("dmz", "shop/all/dmz shop/db shop/key")
	c.expectOn("new", "shop/all/new")
	c.expectExposed("")

	epoch := c.order("shop/db").Epoch
	c.drain(fsm.NodeRef{ID: "sure", On: true})
	c.expectApplyCheck(children, "")
	c.applyShop(children)
	c.expectOn("dmz", "shop/db")
	c.expectOn("new", "")
	c.expectOn("old", "shop/all/old shop/key")
	c.drain(fsm.NodeRef{ID: "sure"})
	c.expectOn("sure", "shop/all/sure")
	c.expectExposed("volume:shop/a worker:shop/db")
	if c.order("shop/db").Epoch != epoch {
		t.Error("shop/db has restarted")
	}
}

func TestApplyThatWouldBringSecretsToAnUntrustedNodeIsRefused(t *testing.T) {
	c := newClusterWithDMZ(t, 9)
	c.applyShop("{id: api, run: x}, {id: stays, run: x, move_after: never}, {id: db, run: x, nodes: [dmz], volumes: {a: {shared: true}}}")
	const db = "{id: db, run: x, nodes: [dmz], volumes: {a: {shared: true}, b: {shared: true}}}"
	for children, want := range map[string]string{
		"{id: api, run: x, " + withSecret + "}":                                      "could not start again",
		"{id: api, run: x, nodes: [dmz], " + withSecret + "}":                        "",
		"{id: stays, run: x, move_after: never, " + withSecret + "}":                 "because it has move_after: never",
		"{id: stays, run: x, move_after: never, volumes: [c]}":                       "because it has move_after: never",
		"{id: db, run: x, volumes: [a], " + withSecret + "}":                         "the volume shop/a is there",
		"{id: db, run: x, volumes: [a]}":                                             "",
		db + ", {id: new, run: x, volumes: {b: {shared: true}}, " + withSecret + "}": "the volume shop/a is there",
	} {
		c.expectApplyCheck(children, want)
	}
	c.do(verbCommand("stop", "shop/api", ""))
	c.applyShop("{id: api, run: x, " + withSecret + "}") // it has never had the secret on its last node
	c.expectApplyCheck("{id: api, run: x, move_after: never, "+withSecret+"}", "because it has move_after: never")
}

func TestBackupLeavesAnUntrustedNode(t *testing.T) {
	c := newClusterWithDMZ(t, 9, "n1")
	c.applyShop("{id: db, run: x, volumes: [pg], nodes: [n1], backup: {schedule: manual}}")
	c.schedule()
	c.request(backupPath)
	c.complete("n1") // as in a cluster of one node
	c.setTrust("dmz", true)
	c.schedule()
	c.complete("dmz")
	c.Node("n2", nil)
	c.setTrust("dmz", false)
	c.expectExposed("backup:shop/pg")
	c.schedule()
	c.complete("n2")
	c.expectExposed("")
}

func TestStandbyLeavesAnUntrustedNode(t *testing.T) {
	c := newClusterWithDMZ(t, 9, "n1", "n2")
	c.registerHosts("n1", "dmz")
	c.applyFile(mirroredFile)
	c.finishTransfers()
	c.proposeForDatabase(record.Converted)
	c.wait(2 * time.Second)
	c.expectStandby("", record.Behind)
	c.setTrust("dmz", true)
	c.expectStandby("dmz", record.Behind)
	c.setTrust("dmz", false)
	c.expectExposed("standby:shop/pg standby:shop/wal")
	c.registerHosts("n2")
	c.wait(2 * time.Second)
	c.expectStandby("n2", record.Behind)
}

// trustRevisions add secrets and volumes to children that may run on the node dmz, and change the forms of these children.
var trustRevisions = []string{
	"{id: db, run: x}, {id: api, run: x, replicas: 3}, {id: all, run: x, each_node: true}",
	"{id: db, run: x, volumes: [a], backup: {schedule: every 30s}}, {id: api, run: x, replicas: 3, " + withSecret + "}",
	"{id: db, run: x, " + withSecret + "}, {id: api, run: x, " + withSecret + "}, {id: all, run: x, each_node: true, " + withSecret + "}",
	"{id: db, run: x, replicas: 2, " + withSecret + "}, {id: api, run: y}, {id: all, run: x, each_node: true, volumes: [e]}",
	"{id: db, run: y}, {id: api, run: y, replicas: 2, update: {order: start_first}, volumes: {s: {shared: true}}}",
}

// TestUntrustedNodeUnderRandomSteps adds an untrusted node that never fails to the steps of TestBackupsUnderRandomSteps.
func TestUntrustedNodeUnderRandomSteps(t *testing.T) {
	rng, ordersOnNode := seed.Rand(t), 0
	for range 40 {
		c := newClusterWithDMZ(t, fsm.MaxLevel, volumeNodes...)
		w := &volumeWorld{testCluster: c.testCluster, rng: rng, header: "edition: 2\nname: shop\n", revisions: trustRevisions}
		w.applyRevision(0)
		for range 300 {
			if rng.IntN(4) > 0 {
				w.takeRandomStep()
			} else {
				c.takeRandomStep(rng)
			}
			c.M.View(func(v fsm.View) {
				ordersOnNode += len(v.Orders("dmz"))
				checkNoPrivateDataOn(t, v, "dmz")
			})
		}
	}
	if ordersOnNode == 0 {
		t.Error("the node has run nothing")
	}
}

func checkNoPrivateDataOn(t *testing.T, v fsm.View, node string) {
	for _, o := range v.Orders(node) {
		if o.Action == tree.Run && o.Program.HasPrivateData() {
			t.Fatalf("P40: %s runs %s, which has secrets or volumes", node, o.Path)
		}
	}
	if slices.ContainsFunc(v.Transfers(), func(t fsm.Transfer) bool { return t.To == node }) {
		t.Fatalf("P40: %s gets a volume: %+v", node, v.Transfers())
	}
	if slices.ContainsFunc(v.BackupCopies(), func(c fsm.BackupCopy) bool { return c.Node == node }) {
		t.Fatalf("P40: %s has a backup: %+v", node, v.BackupCopies())
	}
}
