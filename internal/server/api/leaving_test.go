package api_test

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestDrainExplainsAChildThatNeverMoves(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren: [{id: db, run: x, move_after: never}]\n", "ann"))(t)
	w.start("t/db", w.nodes[1], 42)
	want := apitype.Leaving{Path: "t/db", Nowhere: "it has move_after: never, so it waits for this node", Stays: true, Pinned: true}
	if all := must(c.Leaving(t.Context(), "n2"))(t); len(all) != 1 || all[0] != want {
		t.Errorf("got %+v, want %+v", all, want)
	}
}

func TestDrainExplainsThatTheNodeIsTheOnlyOne(t *testing.T) {
	w := newWorld(t, 1)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren: [{id: db, run: x}]\n", "ann"))(t)
	w.start("t/db", w.nodes[0], 42)
	want := apitype.Leaving{Path: "t/db", Nowhere: "this is the only node in the cluster", Stays: true}
	if all := must(c.Leaving(t.Context(), "n1"))(t); len(all) != 1 || all[0] != want {
		t.Errorf("got %+v, want %+v", all, want)
	}
}
