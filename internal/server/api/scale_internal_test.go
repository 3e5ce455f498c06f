package api

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
)

func specWithReplicas(a, b int) *tree.Spec {
	file := statetest.Shop("a", "b")
	file.Children[0].Replicas, file.Children[1].Replicas = a, b
	return file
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
