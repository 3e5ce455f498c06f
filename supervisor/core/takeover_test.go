package core

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// webSpec returns a tree of edition 2 with one child, t/web, which changes can adjust.
func webSpec(replicas int, changes ...func(*tree.Spec)) tree.Spec {
	spec := tree.Spec{
		Name: "t", Edition: tree.EditionServices, Strategy: tree.OneForOne, RestartPolicy: tree.DefaultRestartPolicy(),
		Update: &tree.UpdatePolicy{Parallel: 1, MinReady: time.Second, Deadline: time.Minute, AutoRevert: true},
		Children: []tree.ChildSpec{{
			ID: "web", RestartType: tree.Permanent, Replicas: replicas,
			Program: &tree.Program{Argv: []string{"web"}, Ports: []tree.Port{{Name: "http", At: 8000}}},
		}},
	}
	for _, change := range changes {
		change(&spec)
	}
	return spec
}

// runSingleWeb returns a tree in which the single worker t/web serves.
func runSingleWeb(t *testing.T, level int, changes ...func(*tree.Spec)) *walk {
	w := newWalk(t, webSpec(0, changes...))
	w.level = level
	w.obeyAll()
	return w
}

func (w *walk) obeyAll() {
	w.Helper()
	for range 200 {
		if did, _ := w.obey(allNodes); !did {
			return
		}
	}
	w.Fatalf("the tree does not settle: %+v", w.tree.Children())
}

// expectOrder checks the order for a path. An empty action means that there is none.
func (w *walk) expectOrder(path string, want tree.Action) tree.Order {
	w.Helper()
	w.refresh()
	_, o, _ := w.tree.Order(path)
	if o.Action != want {
		w.Fatalf("%s has the order %q, want %q", path, o.Action, want)
	}
	return o
}

// placeInstance gives t/web/1 a node, and returns its run.
func (w *walk) placeInstance() tree.Ref {
	w.Helper()
	r, _ := w.tree.Request("t/web/1")
	w.must(tree.Assign{Path: r.Path, Epoch: r.Epoch, Node: "n2"})
	return r.Ref
}

func TestSingleWorkerServesUntilAnInstanceDoes(t *testing.T) {
	for _, in := range []tree.Input{tree.Edit{Spec: webSpec(3), By: "ann"}, tree.Edit{Spec: webSpec(1), By: "ann"}, tree.Scale{Path: "t/web", Size: 3, By: "ann"}} {
		w := runSingleWeb(t, takeoverLevel)
		w.must(in)
		instance := w.placeInstance()
		w.expectOrder(instance.Path, tree.Run)
		w.expectOrder("t/web", tree.Run)
		if backends, _ := w.tree.Backends("t/web"); len(backends) != 2 {
			t.Fatalf("the address leads to %v", backends)
		}
		w.must(tree.ChildEvent{Path: instance.Path, Epoch: instance.Epoch, Type: tree.EventStarted, PID: 7})
		w.now += time.Second
		w.must(tree.Advance{})
		w.expectOrder("t/web", tree.Halt)
		w.obeyAll()
		w.expectOrder("t/web", "")
	}
}

func TestRollbackKeepsTheSingleWorkerRunning(t *testing.T) {
	w := runSingleWeb(t, takeoverLevel)
	before := w.expectOrder("t/web", tree.Run)
	w.must(tree.Edit{Spec: webSpec(3), By: "ann"})
	instance := w.placeInstance()
	w.must(tree.ChildEvent{Path: instance.Path, Epoch: instance.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1})
	w.obeyAll()
	if after := w.expectOrder("t/web", tree.Run); after.Ref != before.Ref || len(w.tree.Children()) != 1 || w.tree.Status() != tree.TreeRunning {
		t.Fatalf("%v has become %+v", before.Ref, w.tree.Children())
	}
}

func TestSingleWorkerStopsIfNoInstanceCanTakeOver(t *testing.T) {
	exclusive := webSpec(3, func(s *tree.Spec) { s.Exclusive = true })
	for name, inputs := range map[string][]tree.Input{
		"no room":      {tree.Advance{}},
		"stop":         {tree.Stop{Path: "t/web", By: "ann"}, tree.Advance{}},
		"delete":       {tree.Delete{By: "ann"}},
		"forced drain": {tree.Drain{Node: "n1", Force: true}},
		"exclusive":    {tree.Edit{Spec: exclusive, By: "ann"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := runSingleWeb(t, takeoverLevel)
			w.must(tree.Scale{Path: "t/web", Size: 3, By: "ann"})
			if name == "no room" {
				w.now += placementWait
			}
			for _, in := range inputs {
				w.must(in)
			}
			w.expectOrder("t/web", tree.Halt)
		})
	}
}

func TestSingleWorkerStopsFirstIfItMustNotOverlap(t *testing.T) {
	for name, c := range map[string]struct {
		level  int
		change func(*tree.Spec)
	}{
		"level 2":   {admissionLevel, func(*tree.Spec) {}},
		"edition 1": {takeoverLevel, func(s *tree.Spec) { s.Edition = 0 }},
		"exclusive": {takeoverLevel, func(s *tree.Spec) { s.Children[0].Exclusive = true }},
		"volume":    {takeoverLevel, func(s *tree.Spec) { s.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}} }},
	} {
		t.Run(name, func(t *testing.T) {
			w := runSingleWeb(t, c.level, c.change)
			if name != "edition 1" {
				if _, err := w.step(tree.Scale{Path: "t/web", Size: 3}); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), "add replicas") {
					t.Fatalf("scale: %v", err)
				}
			}
			w.must(tree.Edit{Spec: webSpec(3, c.change), By: "ann"})
			w.expectOrder("t/web", tree.Halt)
			w.expectOrder(w.placeInstance().Path, "")
		})
	}
}

func TestScaledSingleWorkerKeepsItsInstances(t *testing.T) {
	w := runSingleWeb(t, takeoverLevel)
	w.must(tree.Scale{Path: "t/web", Size: 2, By: "ann"})
	w.obeyAll()
	first := w.expectOrder("t/web/1", tree.Run)
	for _, in := range []tree.Input{tree.Edit{Spec: webSpec(0), By: "ann"}, tree.Scale{Path: "t/web", Size: 1, By: "ann"}} {
		w.must(in)
		w.obeyAll()
		if now := w.expectOrder("t/web/1", tree.Run); now.Ref != first.Ref {
			t.Fatalf("%+v has restarted the instance", in)
		}
	}
	w.must(tree.Edit{Spec: webSpec(0, func(s *tree.Spec) { s.Children[0].Program.Argv = []string{"v2"} }), By: "ann"})
	if extra, _ := w.tree.Child("t/web/2"); !extra.Extra {
		t.Fatalf("the update does not start first: %+v", w.tree.Children())
	}
	w.obeyAll()
	w.must(tree.Edit{Spec: webSpec(0, func(s *tree.Spec) { s.Children[0].Exclusive = true }), By: "ann"})
	w.obeyAll()
	w.expectOrder("t/web", tree.Run)
	w.expectOrder("t/web/1", "")
}

func TestWhenASingleWorkerServesDuringAnEdit(t *testing.T) {
	type changes = []func(*tree.Spec)
	noPolicy := func(s *tree.Spec) { s.Update = nil }
	eachNode := func(s *tree.Spec) { s.Children[0].EachNode = true }
	for name, c := range map[string]struct {
		replicas int
		after    changes
		want     tree.Action
	}{
		"stop_first":                  {2, changes{stopFirst, newProgram}, tree.Run},
		"stop_first, one instance":    {1, changes{stopFirst}, tree.Halt},
		"no policy, the same program": {2, changes{noPolicy}, tree.Run},
		"no policy, a new program":    {2, changes{noPolicy, newProgram}, tree.Halt},
		"each_node":                   {0, changes{eachNode}, tree.Halt},
	} {
		t.Run(name, func(t *testing.T) {
			w := runSingleWeb(t, takeoverLevel)
			w.must(tree.Edit{Spec: webSpec(c.replicas, c.after...), By: "ann", Members: w.members})
			w.expectOrder("t/web", c.want)
			if status, _ := w.tree.Child("t/web"); (status.Phase == tree.PhaseStopping) != (c.want == tree.Halt) {
				t.Errorf("the child is %s", status.Phase)
			}
		})
	}
}

func TestRollbackDoesNotReviveAStoppedChild(t *testing.T) {
	w := runSingleWeb(t, takeoverLevel)
	w.must(tree.Edit{Spec: webSpec(3), By: "ann"})
	w.must(tree.Stop{Path: "t/web", By: "ann"})
	w.must(tree.Edit{Spec: webSpec(0), By: "ann"})
	w.obeyAll()
	w.expectOrder("t/web", "")
}

func TestSingleWorkerStopsWhenItsSharedVolumeMoves(t *testing.T) {
	w := runSingleWeb(t, takeoverLevel, withVolumes(sharedVolume))
	w.must(tree.Scale{Path: "t/web", Size: 2, By: "ann"})
	instance := w.placeInstance()
	if at, isDue := w.tree.NextAt(); isDue {
		t.Fatalf("the single worker stops at %v, before any move", at)
	}
	w.must(tree.Evict{Node: "n2", Lives: []tree.Ref{instance}, Cause: tree.CauseDrain, To: "n3"})
	w.expectOrder("t/web", tree.Halt)
}

func TestScaleRefusesAWorkerThatCannotHaveReplicas(t *testing.T) {
	w := runSingleWeb(t, takeoverLevel, func(s *tree.Spec) {
		s.AutoShutdown, s.Children[0].Significant, s.Children[0].RestartType = "any", true, tree.Transient
	})
	if _, err := w.step(tree.Scale{Path: "t/web", Size: 2}); !errors.Is(err, tree.ErrRefused) || !strings.Contains(err.Error(), "significant") {
		t.Errorf("got %v", err)
	}
}

func TestScalingUpKeepsTheExtraInstanceOfAnUpdate(t *testing.T) {
	w := runWeb(t, 2)
	w.must(tree.Edit{Spec: webSpec(2, newProgram), By: "ann"})
	w.must(tree.Scale{Path: "t/web", Size: 3, By: "ann"}) // the rig checks that Changed names t/web/3
	if kept, _ := w.tree.Child("t/web/3"); kept.Extra || kept.Path == "" {
		t.Errorf("the children are %+v", w.tree.Children())
	}
}

func TestOnlyAGentleDrainLetsTheSingleWorkerServe(t *testing.T) {
	for drain, want := range map[tree.Drain]tree.Action{{Node: "n1"}: tree.Run, {Node: "n1", Why: "it is shutting down"}: tree.Halt} {
		w := runSingleWeb(t, takeoverLevel)
		w.must(tree.Scale{Path: "t/web", Size: 3, By: "ann"})
		w.must(drain)
		w.expectOrder("t/web", want)
	}
}

func TestLeaseOfAMirrorDoesNotPreventATakeover(t *testing.T) {
	w := runSingleWeb(t, takeoverLevel, withMirror(tree.MinMirror), withVolumes(sharedVolume))
	w.must(tree.Scale{Path: "t/web", Size: 2, By: "ann"})
	w.expectOrder("t/web", tree.Run)
}

func TestScalingToTheSizeInTheFileIsForgottenOnlyForReplicas(t *testing.T) {
	for replicas, want := range map[int]int{0: 1, 2: 0} {
		w := runWeb(t, replicas)
		w.must(tree.Scale{Path: "t/web", Size: 3, By: "ann"})
		w.must(tree.Scale{Path: "t/web", Size: replicas, By: "ann"})
		if scaled := w.tree.Scaled(); len(scaled) != want {
			t.Errorf("with %d replicas in the file, the tree keeps %+v", replicas, scaled)
		}
	}
}
