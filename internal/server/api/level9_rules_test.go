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

func TestWrittenParallelIsAcceptedAtLevel8AndKeptAtLevel9(t *testing.T) {
	w := newEmptyWorld(t, 2)
	w.createCluster(8)
	c := w.nodes[1].client(t)
	const file = "name: saas\nchildren: [{id: tenants, pool: {named: true, template: {run: ./a}}}]\n"
	const limited = file + "update: {parallel: 1}\n"
	must(c.Apply(t.Context(), "saas", limited, ""))(t)
	if plan := must(c.Plan(t.Context(), limited))(t); len(plan.Changes) > 0 {
		t.Errorf("the plan at level 8 is %+v", plan)
	}
	w.must(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 9}})
	for text, want := range map[string]bool{file: true, limited: false} {
		plan := must(c.Plan(t.Context(), text))(t)
		if strings.Contains(strings.Join(plan.Notes, "\n"), "saas/tenants will be updated in waves") != want {
			t.Errorf("the plan of\n%sis %+v", text, plan)
		}
	}
	must(c.Apply(t.Context(), "saas", limited, ""))(t)
	if plan := must(c.Plan(t.Context(), file))(t); !spec.ChangesFile(plan.Changes) {
		t.Errorf("the plan without parallel is %+v", plan)
	}
}
