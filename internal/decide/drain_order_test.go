package decide

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// drainNodeWith runs a tree of edition 2 on n1, adds n2, and drains n1.
func drainNodeWith(t *testing.T, file string) *testCluster {
	c := newTestCluster(t, "n1")
	c.applyFile("edition: 2\nname: s\n" + file)
	c.finishTransfers()
	c.Node("n2", nil)
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	return c
}

func TestDrainMovesWhatIsUsedFirst(t *testing.T) {
	c := drainNodeWith(t, `children:
  - {id: web, run: x, uses: {APP: app}}
  - {id: app, run: x, uses: {DB: "db:sql"}, ports: {http: 8080}}
  - {id: db, run: x, volumes: [data], ports: {sql: 5432}}
  - {id: other, run: x}
`)
	c.wait(5 * time.Second)
	c.expectOn("n1", "s/app s/db s/web")
	c.reportCopied()
	c.wait(5 * time.Second)
	c.expectOn("n1", "s/app s/web")
	c.reportReady()
	c.decider = NewDecider(TimesOf(gossip.LAN)) // a new leader continues
	c.wait(catchUpTime - time.Second)
	c.expectOn("n1", "s/app s/web")
	c.wait(time.Second)
	c.expectOn("n1", "s/web")
	c.wait(catchUpTime)
	c.expectOn("n1", "")
}

func TestDrainFollowsTheStartOrder(t *testing.T) {
	c := drainNodeWith(t, `strategy: rest_for_one
children:
  - {id: one, supervisor: {strategy: one_for_one}, children: [{id: db, run: x, volumes: [data]}]}
  - {id: two, supervisor: {strategy: one_for_one}, children: [{id: web, run: x, volumes: [uploads]}]}
`)
	c.reportCopied()
	c.expectOn("n1", "s/two/web")
	c.reportReady()
	c.expectOn("n1", "s/two/web")
	c.wait(catchUpTime)
	c.finishTransfers()
	c.expectOn("n2", "s/one/db s/two/web")
}

func TestDrainMovesAGroupThatRestartsTogetherAtOnce(t *testing.T) {
	c := drainNodeWith(t, "strategy: rest_for_one\nchildren: [{id: db, run: x}, {id: web, run: x}]\n")
	c.expectOn("n2", "s/db s/web")
}

func TestChildrenThatUseEachOtherMoveOneAtATime(t *testing.T) {
	c := drainNodeWith(t, `children:
  - {id: a, run: x, volumes: [data], uses: {B: b}, ports: {p: 8001}}
  - {id: b, run: x, uses: {A: a, SELF: b}, ports: {p: 8002}}
`)
	c.finishTransfers()
	c.expectOn("n1", "s/b")
	c.wait(catchUpTime)
	c.expectOn("n1", "")
}

const clientFile = "  - {id: web, run: x, uses: {DB: db}}\n"

func TestClientDoesNotWaitForChildThatCannotMove(t *testing.T) {
	for _, keys := range []string{"move_after: never", "each_node: true"} {
		c := drainNodeWith(t, "children:\n  - {id: db, run: x, ports: {sql: 5432}, "+keys+"}\n"+clientFile)
		c.M.View(func(v fsm.View) {
			if node := v.Where()["s/web"]; node != "n2" {
				t.Errorf("with %s, the client is on %q", keys, node)
			}
		})
	}
}

func TestClientDoesNotWaitForFailedMove(t *testing.T) {
	c := drainNodeWith(t, "children:\n  - {id: db, run: x, ports: {sql: 5432}, volumes: [data]}\n"+clientFile)
	c.slow["s/web"] = true
	c.report(tree.TransferCopying, fsm.VolumeChange{Op: fsm.VolumeAbort, Why: "the disk is full"})
	c.wait(2 * firstMoveRetry)
	c.reportCopied()
	c.expectOn("n1", "s/db s/web!") // the next attempt waits for the client that is stopping
	clear(c.slow)
	c.settle()
	c.finishTransfers()
	c.expectOn("n1", "")
}

func TestClientWaitsOnlySoLongForChildThatIsNotReady(t *testing.T) {
	c := drainNodeWith(t, "children:\n  - {id: db, run: x, ports: {sql: 5432}}\n"+clientFile)
	c.do(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: "s/db", Epoch: c.order("s/db").Epoch, Type: tree.EventStarted, NotReady: "status 503"}}})
	c.wait(maxArrivalWait - time.Second)
	c.expectOn("n1", "s/web")
	c.wait(time.Second)
	c.expectOn("n1", "")
}
