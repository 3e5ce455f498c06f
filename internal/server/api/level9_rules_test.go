package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
)

func TestFirstApplyAtLevel9GivesTheRules(t *testing.T) {
	w := newEmptyWorld(t, 2)
	w.createCluster(8)
	c := w.nodes[1].client(t)
	const withoutPorts = "name: plain\nchildren: [{id: a, run: ./a}]\n"
	must(c.Apply(t.Context(), "shop", minimalShop, ""))(t)
	must(c.Apply(t.Context(), "plain", withoutPorts, ""))(t)
	if plan := must(c.Plan(t.Context(), minimalShop))(t); len(plan.Changes)+len(plan.Notes) > 0 {
		t.Errorf("the plan at level 8 is %+v", plan)
	}
	w.start("shop/a", w.nodes[0], 42)
	epoch := w.epoch("shop/a")

	w.must(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 9}})
	plan := must(c.Plan(t.Context(), minimalShop))(t)
	if len(plan.Changes) != 1 || spec.ChangesFile(plan.Changes) || !strings.Contains(strings.Join(plan.Notes, "\n"), "of shop/b:http directly") {
		t.Errorf("the first plan is %+v", plan)
	}
	if plan := must(c.Plan(t.Context(), withoutPorts))(t); len(plan.Changes) != 1 || len(plan.Notes) > 0 {
		t.Errorf("the plan of a tree that no rule affects is %+v", plan)
	}
	if done := must(c.Apply(t.Context(), "shop", minimalShop, ""))(t); done.Revision != 2 || w.epoch("shop/a") != epoch {
		t.Errorf("the apply answered %+v, and the epoch went from %v to %v", done, epoch, w.epoch("shop/a"))
	}
	if plan := must(c.Plan(t.Context(), minimalShop))(t); len(plan.Changes)+len(plan.Notes) > 0 {
		t.Errorf("the second plan is %+v", plan)
	}
}
