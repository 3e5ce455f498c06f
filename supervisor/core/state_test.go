package core

import (
	"strings"
	"testing"
	"time"
	"unsafe"
)

// TestCopyHasWholeState checks that a Copy encodes like the State, including the histories.
func TestCopyHasWholeState(t *testing.T) {
	p := newPlayer(t, "shop\n  a\n  b", "start", "settle", "crash shop/a")
	c, want := p.tree.Copy(), p.tree.State()
	i := 0
	for ns := range c.Nodes() {
		if got, want := marshal(t, State{Nodes: []NodeState{*ns}}), marshal(t, State{Nodes: want.Nodes[i : i+1]}); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		i++
	}
	p.expect("2 2", i, c.Len())
	for ns := range c.Nodes() { // a caller may stop early
		p.expect("shop/a", ns.Path)
		break
	}
}

// TestRestoreSavesMemory checks that a restored tree stores the name of a node once, not for each child,
// and allocates no restartState for a child that never restarted.
func TestRestoreSavesMemory(t *testing.T) {
	p := newPlayer(t, "shop\n  a\n  b", "start", "settle nodes=(a-node-with-a-long-name)")
	s := p.tree.State()
	s.Nodes[1].Life.Node = strings.Clone(s.Nodes[1].Life.Node)
	restored, err := FromState(s)
	if err != nil {
		t.Fatal(err)
	}
	if a, b := restored.nodes.byPath["shop/a"].life.Node, restored.nodes.byPath["shop/b"].life.Node; unsafe.StringData(a) != unsafe.StringData(b) {
		t.Errorf("%q is stored twice", a)
	}
	if r := restored.nodes.byPath["shop/a"].restarts; r != nil {
		t.Errorf("shop/a has %+v", r)
	}
}

// TestUproot checks that an uprooted state names no node of the old cluster, and that the original is
// unchanged.
func TestUproot(t *testing.T) {
	const children = "shop update=1:10s\n  lost\n  moves\n  paused\n  done transient\n  logs each_node needs=on-n3\n"
	p := newPlayer(t, children+"  updated\n  leaves", "start",
		"place shop/lost n3", "place shop/paused n2", "place shop/logs/n3 n3", "settle")
	p.play("exit shop/done", "rest-node n2", "lose n3 apart", "nodes are=(n1,n2,!n3)", "move shop/moves to=n4")
	p.edit(children + "  updated run=v2")
	original := p.tree.State()
	before := marshal(t, original)
	s := original.Uproot("old", time.Hour)
	if marshal(t, original) != before {
		t.Error("the original has changed")
	}
	nodes := make(map[string]NodeState)
	for _, ns := range append(s.Nodes, s.Leaving...) {
		nodes[ns.Path] = ns
		if l := ns.Life; l.Last != "" || l.Only != "" || l.Avoid != nil || l.Away || ns.Loans != nil || ns.Tallies != nil {
			t.Errorf("%s still has %+v, %+v and %+v", ns.Path, l, ns.Loans, ns.Tallies)
		}
	}
	p.expect("old old old", nodes["shop/paused"].Life.Node, nodes["shop/paused"].Life.Bound.Node, nodes["shop/leaves"].Life.Node)
	p.expect("", nodes["shop/done"].Life.Node)
	p.expect("1h0m0s", nodes["shop/updated"].Watch.Since)
}

func TestFromStateRefusesExtraOfSingleWorker(t *testing.T) {
	s := newPlayerAt(t, 2, "shop\n  a", "boot").tree.State()
	s.Extra = map[string]int{"shop/a": 1}
	if _, err := FromState(s); err == nil || !strings.Contains(err.Error(), "extra instances") {
		t.Errorf("got %v", err)
	}
}

func TestFromStateDropsPlansOfLeavingWorkers(t *testing.T) {
	s := newPlayerAt(t, 2, "shop\n  web replicas=2", "boot", "scale shop/web 1").tree.State()
	s.Leaving[0].Restart = &plannedRestart{}
	if planned := restore(t, marshal(t, s)).plans.plannedWorkers(); len(planned) > 0 {
		t.Errorf("%s still has a plan", planned[0].path)
	}
}

func TestRestoredTreeHasTheSameState(t *testing.T) {
	for name, c := range map[string]struct{ spec, steps string }{
		"a failed tree waits for its retry": {"t max=0 retry_after=10s retry_max=1m\n  a", "boot, at 1s, crash t/a"},
		"a worker waits for its retry":      {"t\n  a max_restarts=0 on_exhausted=10s retry_max=1m", "boot, crash t/a"},
		"the tree is being deleted":         {"t\n  a", "boot, delete"},
		"a pool has named instances":        {"t\n  users named=5", "start, names t/users add=(ann,bob)"},
		"another tree has gone down":        {"t after=base\n  a", "dependency base up, boot, dependency base"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, 8, c.spec, strings.Split(c.steps, ", ")...)
			saved := encode(t, p.tree)
			p.expect(saved, encode(t, restore(t, saved)))
		})
	}
}

func TestRestoreKeepsCheckedAnswersClosedPortsAndDepartures(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  a", "start")
	s := p.tree.State()
	s.CheckedAnswers, s.ClosesListen, s.Nodes[0].Departure = new(3), true, &departure{Node: "n2"}
	saved := marshal(t, s)
	p.expect(saved, encode(t, restore(t, saved)))
}

func TestRestoredTreeStartsIfItsDependencyIsUp(t *testing.T) {
	p := newPlayerAt(t, 8, "t after=base\n  a", "dependency base up", "restore", "start", "settle")
	p.expect("running", p.child("t/a").Phase)
}

func TestRestoredTreeHoldsALeaseUntilItsExclusiveWorkerHasStopped(t *testing.T) {
	p := newPlayerAt(t, 8, "t\n  a exclusive", "boot", "restore")
	p.expect("true", p.tree.Leased("n1"))
	p.play("stop t/a", "stopped t/a")
	p.expect("false", p.tree.Leased("n1"))
}
