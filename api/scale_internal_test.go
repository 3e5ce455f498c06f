package api

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
)

func specWithReplicas(a, b int) *tree.Spec {
	file := statetest.Shop("a", "b")
	file.Children[0].Replicas, file.Children[1].Replicas = a, b
	return file
}

func TestScaledReplicasCountForScopedCallers(t *testing.T) {
	s := statetest.New(t)
	s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 2}}, fsm.Command{Type: fsm.TypeApplyTree, Tree: specWithReplicas(1, 1)})
	s.Apply(fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: "shop/a", Size: 400}})
	for name, test := range map[string]struct {
		next    *tree.Spec
		scale   *Scale
		refused bool
	}{
		"a scale to the limit":         {nil, &Scale{Path: "shop/b", Size: 100}, false},
		"a scale beyond it":            {nil, &Scale{Path: "shop/b", Size: 101}, true},
		"a file beyond it":             {specWithReplicas(1, 101), nil, true},
		"a file that undoes the scale": {specWithReplicas(2, 101), nil, false},
	} {
		s.M.View(func(v fsm.View) {
			if err := checkScaledWorkers(v.Tree("shop"), test.next, test.scale); (err != nil) != test.refused {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}

func TestNotesAboutScaledReplicas(t *testing.T) {
	scaled := []tree.Scaled{{Path: "shop/a", Size: 5, File: 2, By: "ann", Replicas: true}}
	for replicas, want := range map[int]string{
		2: "shop/a keeps 5 replicas (scaled by ann); the file still says 2",
		3: "shop/a goes from 5 replicas (scaled by ann) to 3, as the file says",
	} {
		if got := scaleNotes(scaled, specWithReplicas(replicas, 1)); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
