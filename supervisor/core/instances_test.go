package core

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestSizes: a pool counts with as many as it may have, instances on each node with the nodes.
func TestSizes(t *testing.T) {
	spec, err := parseSpec("shop\n  web replicas=3\n  jobs pool=2:9\n  s supervisor\n    agent each_node")
	if err != nil {
		t.Fatal(err)
	}
	if a, b := spec.Size(), spec.SizeOn(5); a != 16 || b != 21 {
		t.Errorf("%d in a cluster without nodes, %d on 5", a, b)
	}
	sup, err := NewTreeOn(spec, cluster("n1", "n2"))
	if err != nil {
		t.Fatal(err)
	}
	if size, leaving := sup.Size(); size != 11 || leaving != 0 || sup.Most() != 18 || sup.EachNode() != 1 {
		t.Errorf("%d children and %d that leave, at most %d; %d on each node", size, leaving, sup.Most(), sup.EachNode())
	}
	if a, b := sup.Kin("shop/jobs/2"), sup.Kin("shop/jobs"); a != "shop/jobs" || b != "" || sup.Kin("shop/nobody") != "" {
		t.Errorf("kin: %q, %q", a, b)
	}
	web := sup.Shape().Children[0].Children
	if len(web) != 3 || slices.ContainsFunc(web, func(c tree.ChildSpec) bool { return c.Many() }) {
		t.Errorf("the instances of web: %+v", web)
	}
}

// TestFollowsNodes: only a tree that wants an instance on each node is told of them.
func TestFollowsNodes(t *testing.T) {
	r := started(t, "shop\n  a")
	if r.tree.FollowsNodes() {
		t.Error("it wants no node")
	}
	spec, err := parseSpec("shop\n  a\n  agent each_node")
	if err != nil {
		t.Fatal(err)
	}
	sup, err := NewTree(spec)
	if err != nil || !sup.FollowsNodes() {
		t.Errorf("it wants each node, and was told of none yet (%v)", err)
	}
	r = started(t, "shop\n  a\n  agent each_node")
	plain := r.tree.Spec()
	plain.Children = plain.Children[:1]
	r.must(tree.Edit{Spec: plain})
	if r.must(tree.Edit{Spec: plain}); r.tree.FollowsNodes() { // the edit before could have been taken back
		t.Error("it does not want them any more")
	}
}

// TestNamesOfNodes: instances are in the order of their nodes' names, whatever the ids; a
// placement may prefer a node by either.
func TestNamesOfNodes(t *testing.T) {
	spec, err := parseSpec("shop\n  agent each_node")
	if err != nil {
		t.Fatal(err)
	}
	members := []tree.Member{{ID: "3", Name: "eve", Here: true}, {ID: "1", Name: "zoe", Here: true}, {ID: "2", Name: "ann", Here: true}}
	for _, tt := range []struct{ prefers, want []string }{
		{nil, []string{"shop/agent", "shop/agent/ann", "shop/agent/eve", "shop/agent/zoe"}},
		{[]string{"1", "ann"}, []string{"shop/agent", "shop/agent/ann", "shop/agent/zoe"}},
	} {
		spec.Children[0].Placement.Nodes = tt.prefers
		sup, err := NewTreeOn(spec, members)
		if err != nil {
			t.Fatal(err)
		}
		var paths []string
		if _, err := sup.Step(tree.Start{Path: "shop"}, tree.Stamp{Index: 1}); err != nil || members[0].ID != "3" {
			t.Fatalf("%v; the members are the caller's: %v", err, members)
		}
		for _, c := range sup.Children() {
			if paths = append(paths, c.Path); c.Phase == tree.PhaseAway {
				t.Errorf("%s waits for its node", c.Path)
			}
		}
		if !slices.Equal(paths, tt.want) {
			t.Errorf("%v: %v", tt.prefers, paths)
		}
	}
}

// TestFunctionsMoveWithTheirName: a worker that becomes another function is placed again, since
// its node may not have that one.
func TestFunctionsMoveWithTheirName(t *testing.T) {
	spec := good()
	spec.Children = spec.Children[:1]
	spec.Children[0].Program = &tree.Program{Func: "mailer"}
	sup, err := NewTree(spec)
	if err != nil {
		t.Fatal(err)
	}
	step := func(in tree.Input) {
		t.Helper()
		if _, err := sup.Step(in, tree.Stamp{Index: uint64(len(sup.History("shop/a")) + 1)}); err != nil {
			t.Fatal(err)
		}
	}
	step(tree.Start{Path: "shop"})
	req, ok := sup.Request("shop/a")
	if !ok || req.Func != "mailer" {
		t.Fatalf("the request: %+v", req)
	}
	step(tree.Assign{Path: "shop/a", Epoch: req.Epoch, Node: "n1"})
	_, o, _ := sup.Order("shop/a")
	edited := spec
	edited.Children = []tree.ChildSpec{spec.Children[0]}
	edited.Children[0].Program = &tree.Program{Func: "printer"}
	step(tree.Edit{Spec: edited})
	step(tree.ChildEvent{Path: "shop/a", Epoch: o.Epoch, Type: tree.EventExited, Ordered: true})
	if req, ok := sup.Request("shop/a"); !ok || req.Func != "printer" {
		t.Errorf("after the edit: %+v", req)
	}
}

// TestPace: who steps the tree may change the wait before a restart, and say why.
func TestPace(t *testing.T) {
	r := started(t, "shop backoff=fixed:1s\n  a")
	r.tree.SetPace(func(path string, _ tree.Epoch, delay time.Duration) (time.Duration, string) {
		return 3 * delay, path + " is slow"
	})
	a, _ := r.tree.Child("shop/a")
	ds, err := r.tree.Step(tree.ChildEvent{Path: "shop/a", Epoch: a.Epoch, Type: tree.EventCrashed}, tree.Stamp{Index: r.index + 1})
	if err != nil || len(ds) != 1 || ds[0].Delay != 3*time.Second || !strings.HasSuffix(ds[0].Sentence, "; shop/a is slow") {
		t.Errorf("%+v, %v", ds, err)
	}
}

// TestFunctionsInRollout: this also holds if the worker gets the other function by a rolling
// update, or on resume.
func TestFunctionsInRollout(t *testing.T) {
	for name, hold := range map[string]func(r *rig, s *tree.Spec){
		"update": func(_ *rig, s *tree.Spec) { s.Update = &tree.UpdatePolicy{Parallel: 1, Deadline: time.Minute} },
		"pause":  func(r *rig, _ *tree.Spec) { r.must(tree.Pause{Path: "shop"}) },
	} {
		t.Run(name, func(t *testing.T) {
			r := started(t, "shop\n  a")
			spec := r.tree.Spec()
			for _, fn := range []string{"mailer", "printer"} {
				spec.Children = []tree.ChildSpec{spec.Children[0]}
				spec.Children[0].Program = &tree.Program{Func: fn}
				if fn == "printer" {
					hold(r, &spec)
				}
				r.must(tree.Edit{Spec: spec})
				if fn == "printer" && name == "pause" {
					r.must(tree.Resume{Path: "shop"})
				}
				_, o, _ := r.tree.Order("shop/a")
				r.must(tree.ChildEvent{Path: "shop/a", Epoch: o.Epoch, Type: tree.EventExited, Ordered: true})
				if req, ok := r.tree.Request("shop/a"); !ok || req.Func != fn {
					t.Fatalf("%s needs a node that has it: %+v", fn, req)
				}
				for did := true; did; {
					did, _ = r.obey([]string{"n1"})
				}
			}
		})
	}
}

// TestScaledHolds: an operator's word on a pool holds until the file's changes, and as long as
// there is such a pool.
func TestScaledHolds(t *testing.T) {
	word := tree.Scaled{Path: "shop/s/jobs", Size: 7, File: 2}
	for text, want := range map[string]struct {
		size  int
		holds bool
	}{
		"shop\n  s supervisor\n    jobs pool=2:9": {7, true},
		"shop\n  s supervisor\n    jobs pool=2:4": {4, true},
		"shop\n  s supervisor\n    jobs pool=3:9": {3, false},
		"shop\n  s supervisor\n    jobs":          {0, false},
	} {
		spec, err := parseSpec(text)
		if err != nil {
			t.Fatal(err)
		}
		if size, holds := word.Holds(&spec); size != want.size || holds != want.holds {
			t.Errorf("%q: %d, %v", text, size, holds)
		}
	}
}

// TestInstancesShareOneSpec checks that instances share a spec without an ID, also after a Scale, and that
// the State has a spec with an ID for each instance that is leaving.
func TestInstancesShareOneSpec(t *testing.T) {
	p := newPlayer(t, "shop\n  jobs pool=1:5", "start", "scale shop/jobs 3", "settle")
	first, third := p.tree.nodes.byPath["shop/jobs/1"], p.tree.nodes.byPath["shop/jobs/3"]
	if first.spec != third.spec || first.spec.ID != "" {
		t.Errorf("the specs are %+v at %[1]p and %+v at %[2]p", first.spec, third.spec)
	}
	p.play("scale shop/jobs 1")
	leaving := p.tree.State().Leaving
	p.expect("2 3", leaving[0].Spec.ID, leaving[1].Spec.ID)
}

func TestOrderMarksTheOnlyReplicaOfAContainer(t *testing.T) {
	withImage := func(s *tree.Spec) {
		s.Children[0].Program = &tree.Program{Container: &tree.Container{Image: "web"}}
	}
	for _, c := range []struct {
		replicas, scale int
		path            string
		want            bool
	}{{0, 0, "t/web", false}, {1, 0, "t/web/1", true}, {2, 0, "t/web/1", false}, {1, 2, "t/web/1", false}, {1, 1, "t/web/1", true}, {0, 1, "t/web/1", true}} {
		w := runWeb(t, c.replicas, withImage)
		if c.scale > 0 {
			w.must(tree.Scale{Path: "t/web", Size: 3})
			w.must(tree.Scale{Path: "t/web", Size: c.scale})
			w.obeyAll()
		}
		if got := w.expectOrder(c.path, tree.Run).OnlyReplica; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
