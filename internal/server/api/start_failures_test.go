package api_test

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

func TestStatusHidesStartFailuresOfDeletedTrees(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren: [{id: db, run: x}]\n", "ann"))(t)
	failure := tree.ChildEvent{Path: "t/db", Epoch: w.assign("t/db", w.nodes[1]), Type: tree.EventCrashed, Unfit: true, Detail: "x is missing"}
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{failure}})
	n := must(c.Status(t.Context()))(t).Nodes[1]
	if len(n.Lacks) != 1 || n.Lacks[0] != (apitype.Lack{Path: "t/db", Why: "x is missing"}) || n.Reason != "t/db: x is missing" {
		t.Fatalf("while the tree exists, the node lacks %+v, and its reason is %q", n.Lacks, n.Reason)
	}

	w.must(fsm.Command{Type: fsm.TypeDeleteTree, Name: "t"})
	if stored := w.nodes[0].Machine().Roster().Node(n.ID).Lacks; len(stored) != 1 {
		t.Fatalf("the state no longer has the failure, so there is nothing to hide: %+v", stored)
	}
	if n := must(c.Status(t.Context()))(t).Nodes[1]; len(n.Lacks) > 0 || n.Reason != "" {
		t.Errorf("after the tree is deleted, the node lacks %+v, and its reason is %q", n.Lacks, n.Reason)
	}
}
