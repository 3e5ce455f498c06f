package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/oldspec"
)

const minimalShop = "name: shop\nchildren: [{id: a, run: ./a $(A), env: {A: b}}, {id: b, run: ./b, replicas: 2, ports: {http: 8080}}]\n"

func newWorldWithEarlierDefaults(t *testing.T) *world {
	w := newWorld(t, 2)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: new(must(oldspec.Parse("", []byte(minimalShop)))(t))})
	return w
}

func TestFileOfTreeWithEarlierDefaultsRestartsNothing(t *testing.T) {
	w := newWorldWithEarlierDefaults(t)
	c := w.nodes[1].client(t)
	w.start("shop/a", w.nodes[0], 42)
	epoch, text := w.epoch("shop/a"), must(c.Spec(t.Context(), "shop"))(t)
	plan := must(c.Plan(t.Context(), text))(t)
	if len(plan.Changes) != 1 || plan.Changes[0].Path != "shop" || !strings.Contains(strings.Join(plan.Notes, "\n"), "tree --file shop") || strings.Contains(text, "edition") {
		t.Errorf("the plan of\n%sis %+v", text, plan)
	}
	if done := must(c.Apply(t.Context(), "shop", text, ""))(t); done.Message != "Applied shop (revision 2)" || w.epoch("shop/a") != epoch {
		t.Errorf("got %+v", done)
	}
	if plan := must(c.Plan(t.Context(), text))(t); len(plan.Changes)+len(plan.Notes) > 0 {
		t.Errorf("the second plan is %+v", plan)
	}
}
