package core

import (
	"fmt"
	"slices"
	"testing"

	"github.com/selfware/selfware/tree"
)

// TestTroubled: of a host are the workers that ran there last and do not run although they should.
func TestTroubled(t *testing.T) {
	spec, err := parseSpec("shop one_for_one backoff=fixed:3s\n  web run=web\n  once run=once temporary\n  api run=api")
	if err != nil {
		t.Fatal(err)
	}
	r, err := newRig(t, spec)
	if err != nil {
		t.Fatal(err)
	}
	troubled := func(host string, want ...string) {
		t.Helper()
		var got []string
		for _, s := range r.tree.Troubled(host) {
			got = append(got, s.Path+" "+string(s.Phase))
		}
		if !slices.Equal(got, want) {
			t.Errorf("on %q: %q, want %q", host, got, want)
		}
	}
	r.must(tree.Start{Path: "shop"})
	troubled("", "shop/web pending", "shop/once pending", "shop/api pending")
	for did := true; did; {
		did, _ = r.obey([]string{"n1"})
	}
	troubled("")
	troubled("n1")
	for _, path := range []string{"shop/once", "shop/api"} {
		c, _ := r.tree.Child(path)
		r.must(tree.ChildEvent{Path: path, Epoch: c.Epoch, Type: tree.EventCrashed})
	}
	troubled("n1", "shop/once failed", "shop/api backoff")
	troubled("n2")
	r.must(tree.Stop{Path: "shop"})
	for did := true; did; {
		did, _ = r.obey([]string{"n1"})
	}
	troubled("n1")
}

// TestDisplaced checks which children would leave a node, and what they would ask for.
func TestDisplaced(t *testing.T) {
	p := newPlayer(t, "shop\n  web\n  db stays\n  paused\n  logs each_node needs=on-n1\n  job schedule=manual", "start", "run-job shop/job", "settle",
		"rest shop/paused", "move shop/web to=n2")
	var got []string
	for _, r := range p.tree.Displaced("n1") {
		got = append(got, fmt.Sprintf("%s last=%s only=%s stays=%v", r.Path, r.Last, r.Only, r.Stays))
	}
	p.expect("[shop/web last= only= stays=false shop/db last=n1 only= stays=true]", got)
}

// TestUnfit checks that a child is unfit if its node is known to lack a label, and it could move.
func TestUnfit(t *testing.T) {
	p := newPlayer(t, "shop\n  ssd needs=ssd\n  hdd needs=hdd\n  plain\n  job schedule=manual needs=ssd", "start", "run-job shop/job", "settle")
	p.expect("[]", p.tree.Unfit(nil))
	var got []string
	for _, u := range p.tree.Unfit(map[string]tree.Member{"n1": {Labels: map[string]string{"label": "hdd"}}}) {
		got = append(got, fmt.Sprintf("%s node=%s last=%s", u.Path, u.Node, u.Last))
	}
	p.expect("[shop/ssd node=n1 last=n1]", got)
}

// TestEachPlaced checks the visitors that list children and nodes in no particular order.
func TestEachPlaced(t *testing.T) {
	p := newPlayer(t, "shop\n  a exclusive\n  b\n  waits", "start", "place shop/a n1", "place shop/b n2")
	placed := make(map[string]string)
	p.tree.EachPlaced(func(path, host string) { placed[path] = host })
	var leased []string
	p.tree.EachLeased(func(host string) { leased = append(leased, host) })
	p.expect("map[shop/a:n1 shop/b:n2] [n1]", placed, leased)
}

// TestRequestHasPorts checks that placement learns which ports a program listens on and uses.
func TestRequestHasPorts(t *testing.T) {
	sup, o := placedWorker(t, nil, tree.ChildSpec{Program: &tree.Program{
		Argv: []string{"x"}, Ports: []tree.Port{{Name: "web", At: 80, Listen: 3000}}, Uses: map[string]string{"DB": "t/db"},
	}})
	if r, _ := sup.Asks(o.Path); !slices.Equal(r.Listens, []string{"3000/tcp"}) || !slices.Equal(r.Uses, []string{"t/db"}) {
		t.Errorf("%+v", r)
	}
}

// TestOutOfMemoryOnlyForMoves checks that a child which restarts on its node after a lack of memory does
// not ask for the node with the most free memory.
func TestOutOfMemoryOnlyForMoves(t *testing.T) {
	p := newPlayer(t, "shop\n  a memory=1000", "start", "settle", "crash shop/a oom=limit")
	r, _ := p.tree.Asks("shop/a")
	p.expect("false", r.OutOfMemory)
}

// TestChildrenHaveReasons checks that Children renders the last decision, whichever way it is stored.
func TestChildrenHaveReasons(t *testing.T) {
	for level := range 2 {
		p := newPlayer(t, "shop\n  a")
		p.rig.level = level
		p.play("start", "stop shop/a")
		p.expect("shop/a stops (asked by ann)", p.tree.Children()[0].Reason)
	}
}

// TestLevel0ReasonIsInTheLife checks that at level 0 the reason does not depend on the history.
func TestLevel0ReasonIsInTheLife(t *testing.T) {
	s := started(t, "shop\n  a").tree.State()
	s.Nodes[0].History = nil
	restored, err := FromState(s)
	if err != nil {
		t.Fatal(err)
	}
	if c, _ := restored.Child("shop/a"); c.Reason == "" || c.Reason != s.Nodes[0].Life.Reason {
		t.Errorf("got %q, want %q", c.Reason, s.Nodes[0].Life.Reason)
	}
}
