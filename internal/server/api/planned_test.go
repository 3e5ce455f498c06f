package api_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// newCrowdedWorld returns a cluster of two nodes, in which both instances of t/w run on n1.
func newCrowdedWorld(t *testing.T) *world {
	w := newWorld(t, 2)
	must(w.nodes[0].client(t).Apply(t.Context(), "t", "name: t\nchildren: [{id: w, run: x, replicas: 2}]\n", "ann"))(t)
	w.start("t/w/1", w.nodes[0], 41)
	w.start("t/w/2", w.nodes[0], 42)
	return w
}

func TestRollingRestartShowsWhoWaits(t *testing.T) {
	c := newCrowdedWorld(t).nodes[0].client(t)
	if _, err := c.Restart(t.Context(), apitype.Ask{Path: "t/w", Rolling: true, AtOnce: true}); err == nil {
		t.Error("a restart can be both rolling and all at once")
	}
	if done := must(c.Restart(t.Context(), apitype.Ask{Path: "t/w", Rolling: true}))(t); !strings.HasPrefix(done.Message, "rolling restart of t/w") {
		t.Errorf("the answer is %q", done.Message)
	}
	children := must(c.Tree(t.Context(), "t"))(t).Children
	if last := children[len(children)-1]; last.Status != "running" || last.Planned != "operator" || last.WaitsFor != "t/w/1 is not ready" {
		t.Errorf("got %+v", last)
	}
}

func TestRebalanceOnRequest(t *testing.T) {
	c := newCrowdedWorld(t).nodes[0].client(t)
	want := []apitype.Move{{Path: "t/w/2", From: "n1", To: "n2"}}
	for _, ask := range []apitype.Rebalance{{DryRun: true}, {Path: "t/w/1"}} {
		if got := must(c.Rebalance(t.Context(), ask))(t); !slices.Equal(got.Moves, want) {
			t.Errorf("%+v: got %+v", ask, got)
		}
	}
	if again := must(c.Rebalance(t.Context(), apitype.Rebalance{}))(t); len(again.Moves) > 0 {
		t.Errorf("while the move is under way: %+v", again)
	}
	if _, err := c.Rebalance(t.Context(), apitype.Rebalance{Path: "t/x"}); err == nil || !strings.Contains(err.Error(), `no child "t/x"`) {
		t.Errorf("for an unknown path: %v", err)
	}
}

func TestSingleWorkersMoveOnlyWithAll(t *testing.T) {
	w := newCrowdedWorld(t)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "u", "name: u\nchildren: [{id: a, run: x}, {id: b, run: x}]\n", "ann"))(t)
	w.start("u/a", w.nodes[0], 43)
	w.start("u/b", w.nodes[0], 44)
	for _, step := range []struct {
		ask   apitype.Rebalance
		moves int
		want  string
	}{
		{apitype.Rebalance{Path: "u"}, 0, "add --all to move 2 single workers"},
		{apitype.Rebalance{All: true, DryRun: true}, 2, "1 instance and 1 single worker would move"},
		{apitype.Rebalance{}, 1, "1 instance will move; add --all to move 1 single worker"},
		{apitype.Rebalance{All: true}, 1, "a single worker stops first"},
		{apitype.Rebalance{All: true}, 0, "nothing to rebalance"},
	} {
		if got := must(c.Rebalance(t.Context(), step.ask))(t); len(got.Moves) != step.moves || !strings.Contains(got.Message, step.want) {
			t.Errorf("%+v: got %+v", step, got)
		}
	}
}
