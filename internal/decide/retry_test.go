package decide

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const (
	storeFile  = "name: store\nchildren:\n  - {id: db, run: x, nodes: [n2], move_after: never, exclusive: true, ports: {db: 6379}}\n"
	workerFile = "name: shop\nrestart_policy: {max_restarts: 0}\nchildren:\n  - {id: worker, run: x, nodes: [n1], uses: {DB: store/db}}\n"
)

// crashWorker reports an exit of shop/worker, and returns the worker's status afterwards.
func (c *testCluster) crashWorker() tree.Status {
	c.T.Helper()
	crash := tree.ChildEvent{Path: "shop/worker", Epoch: c.workerStatus().Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1}
	c.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{crash}})
	return c.workerStatus()
}

func (c *testCluster) workerStatus() (status tree.Status) {
	c.M.View(func(v fsm.View) { status, _ = v.Tree("shop").Child("shop/worker") })
	return status
}

func (c *testCluster) loseStoreNode() {
	c.T.Helper()
	c.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "n2", Boot: "b1", Reason: "no session"}})
}

func TestLostNodeOfAUsedChildOnlyDelaysRestarts(t *testing.T) {
	for lost, want := range map[bool]tree.Phase{true: tree.PhaseBackoff, false: tree.PhaseFailed} {
		c := newTestCluster(t, "n1", "n2")
		c.applyFile(storeFile)
		c.applyFile(workerFile)
		if lost {
			c.loseStoreNode()
		}
		if got := c.crashWorker(); got.Phase != want {
			t.Errorf("with the node lost (%v), the worker is %s: %s", lost, got.Phase, got.Reason)
		}
	}
}

func TestRetryIsDueWhenAUsedChildIsUpAgain(t *testing.T) {
	c := newTestCluster(t, "n1", "n2")
	c.applyFile(storeFile)
	c.applyFile("edition: 2\n" + workerFile)
	c.Clock += time.Minute
	earlyRetries := func() (cmds []fsm.Command) {
		c.M.View(func(v fsm.View) { cmds = earlyRetryCommands(v, c.Clock) })
		return cmds
	}
	waiting := c.crashWorker()
	if cmds := earlyRetries(); waiting.Phase != tree.PhaseBackoff || len(cmds) > 0 {
		t.Fatalf("the store has been up all the time, and the worker is %s; proposed: %+v", waiting.Phase, cmds)
	}
	c.loseStoreNode()
	c.Clock += time.Second
	c.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: "n2", Name: "n2", Boot: "b2", BootSeq: 2}}})
	c.Apply(c.next(inputs{now: c.Clock})...)
	c.M.View(func(v fsm.View) { waiting, _ = v.Tree("store").Child("store/db") })
	c.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: "store/db", Epoch: waiting.Epoch, Type: tree.EventStarted, PID: 1}}})
	cmds := earlyRetries()
	if len(cmds) != 1 {
		t.Fatalf("with the store up again, the leader proposes %+v", cmds)
	}
	c.Apply(cmds...)
	c.settle()
	if got := c.workerStatus(); got.Phase != tree.PhaseRunning {
		t.Fatalf("with the store up again, the worker is %s: %s", got.Phase, got.Reason)
	}
	c.crashWorker()
	if cmds := earlyRetries(); len(cmds) > 0 {
		t.Errorf("the same start of the store is news twice: %+v", cmds)
	}
}
