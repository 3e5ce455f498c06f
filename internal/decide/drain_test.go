package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
)

// testCluster is a state at level 2 with a leader and with nodes that carry out their orders. Each node has 8 GiB.
type testCluster struct {
	*state
	decider *Decider
	// slow has the paths whose processes do not exit when they are stopped.
	slow map[string]bool
}

func newTestCluster(t *testing.T, nodes ...string) *testCluster {
	return newTestClusterWithID(t, "c", nodes...)
}

func newTestClusterWithID(t *testing.T, id string, nodes ...string) *testCluster {
	c := &testCluster{state: &state{statetest.NewCluster(t, id)}, decider: NewDecider(TimesOf(gossip.LAN)), slow: make(map[string]bool)}
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 2}})
	for _, name := range nodes {
		c.Node(name, nil)
	}
	return c
}

func (c *testCluster) applyFile(text string) {
	c.T.Helper()
	c.do(c.applyCommand(text))
}

func (c *testCluster) applyCommand(text string) fsm.Command {
	c.T.Helper()
	parsed, err := oldspec.Parse("tree.yaml", []byte(text))
	if err != nil {
		c.T.Fatal(err)
	}
	return fsm.Command{Type: fsm.TypeApplyTree, Tree: &parsed}
}

// settle applies what the leader and the nodes propose, until they propose nothing. No time passes.
func (c *testCluster) settle() {
	c.T.Helper()
	for range 200 {
		cmds := c.ask(c.decider)
		if len(cmds) == 0 {
			cmds = c.nodeEvents()
		}
		if len(cmds) == 0 {
			return
		}
		c.Apply(cmds...)
	}
	c.T.Fatalf("the leader does not stop proposing: %+v", c.ask(c.decider))
}

func (c *testCluster) wait(d time.Duration) {
	c.T.Helper()
	for end := c.Clock + d; c.Clock < end; {
		c.Clock += time.Second
		c.settle()
	}
}

// nodeEvents returns the next start or exit that a node reports.
func (c *testCluster) nodeEvents() (cmds []fsm.Command) {
	c.M.View(func(v fsm.View) {
		for _, n := range v.Nodes() {
			for _, o := range v.Orders(n.ID) {
				e := tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventStarted, PID: 1}
				switch status, _ := v.Tree(tree.TreeName(o.Path)).Child(o.Path); {
				case o.Action == tree.Halt && !c.slow[o.Path]:
					e.Type, e.Ordered = tree.EventExited, true
				case o.Action == tree.Halt || status.Phase == tree.PhaseRunning || status.Phase == tree.PhaseStopping || status.Supervisor:
					continue
				}
				cmds = []fsm.Command{{Type: fsm.TypeEvents, Events: []tree.ChildEvent{e}}}
				return
			}
		}
	})
	return cmds
}

func (c *testCluster) drain(ref fsm.NodeRef) {
	c.T.Helper()
	c.Apply(fsm.Command{Type: fsm.TypeDrain, Node: &ref})
	c.settle()
}

// expectOn checks which workers a node has. A stopping worker is followed by "!".
func (c *testCluster) expectOn(node, want string) {
	c.T.Helper()
	var got []string
	c.M.View(func(v fsm.View) {
		for _, o := range v.Orders(node) {
			got = append(got, o.Path+map[tree.Action]string{tree.Halt: "!"}[o.Action])
		}
	})
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		c.T.Fatalf("%s has %q, want %q", node, got, want)
	}
}

const shipperFile = "name: logs\nchildren:\n  - {id: ship, run: x, each_node: true}\n"

func TestDrainStopsEachNodeInstancesLast(t *testing.T) {
	c := newTestCluster(t, "n1", "n2")
	c.applyFile(shipperFile)
	c.applyFile("name: shop\nchildren:\n  - {id: app, run: x, nodes: [n2]}\n")
	c.slow["shop/app"] = true
	c.drain(fsm.NodeRef{ID: "n2", On: true})
	c.wait(3 * time.Second)
	c.expectOn("n2", "logs/ship/n2 shop/app!")
	clear(c.slow)
	c.settle()
	c.expectOn("n2", "")
	c.expectOn("n1", "logs/ship/n1 shop/app")
}

func TestDrainInEdition2MovesOnlyWhatFitsElsewhere(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile(shipperFile)
	c.applyFile(`edition: 2
name: shop
children:
  - {id: db, run: x, move_after: never}
  - {id: web, run: x, replicas: 3, memory: 2GiB}
`)
	c.Node("n2", nil)
	c.applyFile("name: big\nchildren:\n  - {id: cache, run: x, memory: 4GiB}\n")
	c.slow["shop/web/1"] = true // the move of the second instance waits meanwhile, and keeps its room
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.wait(3 * time.Second)
	c.M.View(func(v fsm.View) {
		var staying []string
		for _, l := range Leavers(v, "n1") {
			if l.Stays {
				staying = append(staying, l.Path)
			}
		}
		if !slices.Equal(staying, []string{"shop/db", "shop/web/3"}) {
			t.Errorf("these stay: %q", staying)
		}
	})
	clear(c.slow)
	c.wait(3 * time.Second)
	c.expectOn("n1", "logs/ship/n1 shop/db shop/web/3")
	c.Node("n3", nil)
	c.settle()
	c.expectOn("n1", "logs/ship/n1 shop/db")
	c.drain(fsm.NodeRef{ID: "n1", On: true, Force: true})
	c.expectOn("n1", "")
}

func TestDrainLeavesPausedWorkersAlone(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile(shipperFile)
	c.applyFile("edition: 2\nname: shop\nchildren:\n  - {id: app, run: x}\n")
	c.Node("n2", nil)
	c.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "pause", Path: "shop/app"}, By: "ann"})
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.expectOn("n1", "shop/app")
	c.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "resume", Path: "shop/app"}, By: "ann"})
	c.settle()
	c.expectOn("n1", "")
}

func TestExtraInstanceDoesNotTakeTheRoomOfAMove(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile("edition: 2\nname: shop\nchildren:\n  - {id: web, run: x, replicas: 1, memory: 5GiB, ports: {http: 8080}}\n")
	c.Node("n2", nil)
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.wait(5 * time.Second)
	c.expectOn("n2", "shop/web/1")
}

func TestEachNodeInstancesArePlacedFirst(t *testing.T) {
	c := newTestCluster(t, "n1")
	c.applyFile("name: app\nchildren:\n  - {id: w, run: x, replicas: 5, memory: 4GiB}\n")
	c.applyFile("name: watch\nchildren:\n  - {id: agent, run: x, each_node: true, memory: 3GiB}\n")
	c.Node("n2", nil)
	c.settle()
	c.expectOn("n2", "app/w/3 watch/agent/n2")
}

func TestWaitingEachNodeInstanceKeepsItsRoom(t *testing.T) {
	for memory, want := range map[string]string{"4GiB": "app/big", "9GiB": "app/big small/w"} {
		c := newTestCluster(t, "n1")
		c.applyFile("name: app\nchildren:\n  - {id: big, run: x, memory: 6GiB}\n")
		c.applyFile("name: watch\nchildren:\n  - {id: agent, run: x, each_node: true, memory: " + memory + "}\n")
		c.applyFile("name: small\nchildren:\n  - {id: w, run: x, memory: 1GiB}\n")
		c.expectOn("n1", want)
		c.M.View(func(v fsm.View) {
			if r, waits := Explain(v, "small/w"); waits && !strings.Contains(r.Why, "kept for each_node") {
				t.Errorf("small/w waits because %q", r.Why)
			}
		})
	}
}
