package api_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

// TestSeveralTrees: trees are changed together or not at all, and the notes know those that come
// with them.
func TestSeveralTrees(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	mill, bake := "name: mill\nchildren: [{id: wheel, run: ./w}]\n", "name: bake\nafter: [mill/wheel, mill/sieve]\nchildren: [{id: oven, run: ./o}]\n"
	plans := must(c.PlanAll(t.Context(), []string{bake, mill}))(t)
	if len(plans) != 2 || !plans[0].New || plans[1].Tree != "mill" || len(plans[0].Notes) != 1 || plans[0].Notes[0] != "it will wait for mill/sieve: tree mill has no mill/sieve" {
		t.Errorf("the plans are %+v", plans)
	}
	done := must(c.ApplyAll(t.Context(), []string{bake, mill}))(t)
	if want := "Applied bake (revision 1): 1 child will start; it will wait for mill/sieve: tree mill has no mill/sieve. Applied mill (revision 1): 1 child will start"; done.Message != want {
		t.Errorf("apply says %q, want %q", done.Message, want)
	}
	_, err := c.ApplyAll(t.Context(), []string{strings.Replace(mill, "wheel", "sail", 1), "name: bake\nchildren: [{id: oven, run: ./o, secrets: {KEY: bake/key}}]\n"})
	wantCode(t, err, apitype.CodeRefused, "bake/key")
	if text := must(c.Spec(t.Context(), "mill"))(t); !strings.Contains(text, "wheel") {
		t.Errorf("mill has changed: %s", text)
	}
	_, err = c.ApplyAll(t.Context(), []string{mill, "name: bake\n"})
	wantCode(t, err, apitype.CodeBadRequest, "apply[1]:1:1: the tree has no children")
	_, err = c.ApplyAll(t.Context(), nil)
	wantCode(t, err, apitype.CodeBadRequest, "there is no tree to change")
	_, err = c.DeleteAll(t.Context(), []string{"mill", "nobody"})
	wantCode(t, err, apitype.CodeNotFound, "nobody")
	if trees := must(c.Trees(t.Context()))(t); len(trees) != 2 || trees[1].Status == "stopped" {
		t.Errorf("the trees are %+v", trees)
	}
	if done := must(c.DeleteAll(t.Context(), []string{"mill", "bake"}))(t); !strings.HasPrefix(done.Message, "trees mill, bake are being deleted") {
		t.Errorf("delete says %q", done.Message)
	}
	if res, err := http.Post(w.nodes[0].web.URL+"/v1/plans", "application/json", strings.NewReader(`{"delete": ["mill"]}`)); err != nil || res.StatusCode != http.StatusBadRequest {
		t.Errorf("a plan of a delete: %v, %v", res, err)
	}
}

// TestTreeAfterAnother: apply and plan mention the trees that do not exist yet, tree and why
// show what is being waited for, and cycles are refused.
func TestTreeAfterAnother(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	web := "name: web\nafter: [base/db, base/cache]\nchildren: [{id: api, run: ./api}]\n"
	base := "name: base\nchildren: [{id: db, run: ./db}]\n"
	plan := must(c.Plan(t.Context(), web))(t)
	if want := "it will wait for base/db: there is no tree base yet"; !slices.Contains(plan.Notes, want) {
		t.Errorf("the plan's notes are %q, want %q", plan.Notes, want)
	}
	done := must(c.Apply(t.Context(), "web", web, "ann"))(t)
	if !strings.Contains(done.Message, "it will wait for base/cache: there is no tree base yet") {
		t.Errorf("apply says %q", done.Message)
	}
	must(c.Apply(t.Context(), "base", base, "ann"))(t)
	tree := must(c.Tree(t.Context(), "web"))(t)
	want := []apitype.Awaited{
		{Path: "base/db", Why: "base/db is pending"}, {Path: "base/cache", Why: "tree base has no base/cache", Missing: true},
	}
	if tree.Status != "degraded" || !slices.Equal(tree.WaitsFor, want) || len(tree.After) != 2 {
		t.Errorf("the tree is %+v", tree)
	}
	why := must(c.Why(t.Context(), "web/api"))(t)
	if !slices.Equal(why.WaitsFor, want) || !strings.HasSuffix(why.Child.Reason, "waits for base/db, base/cache") {
		t.Errorf("why says %+v", why)
	}
	if e := must(c.Explain(t.Context(), "web"))(t); !strings.Contains(e.Children[0].Note, "stops with what its tree comes after (base/db, base/cache)") {
		t.Errorf("explained is %+v", e)
	}
	circle := "name: base\nafter: web\nchildren: [{id: db, run: ./db}]\n"
	_, err := c.Apply(t.Context(), "base", circle, "ann")
	wantCode(t, err, apitype.CodeRefused, "base comes after web, web comes after base/db")
	if plan := must(c.Plan(t.Context(), circle))(t); len(plan.Notes) != 1 || !strings.Contains(plan.Notes[0], "base comes after web") {
		t.Errorf("the plan's notes are %q", plan.Notes)
	}
	must(c.Apply(t.Context(), "web", strings.Replace(web, ", base/cache", "", 1), "ann"))(t)
	w.start("base/db", w.nodes[1], 42)
	w.start("web/api", w.nodes[0], 43)
	if tree := must(c.Tree(t.Context(), "web"))(t); tree.Status != "running" || len(tree.WaitsFor) > 0 {
		t.Errorf("the tree is %+v", tree)
	}
	if why := must(c.Why(t.Context(), "web/api"))(t); len(why.WaitsFor) > 0 {
		t.Errorf("why says %+v", why)
	}
}

// TestPlanNamesWhatIsStillToMove: a file that changes nothing is planned, and a child runs on a node
// whose labels do not fit it.
func TestPlanNamesWhatIsStillToMove(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	const file = "name: shop\nchildren:\n  - {id: a, run: x, needs: {rack: \"2\"}}\n  - {id: b, run: x, needs: {rack: \"3\"}}\n  - {id: c, run: x, needs: {rack: \"1\"}}\n"
	must(c.Apply(t.Context(), "shop", file, "ann"))(t)
	for _, path := range []string{"shop/a", "shop/b", "shop/c"} {
		w.start(path, w.nodes[0], 7)
	}
	plan := must(c.Plan(t.Context(), file))(t)
	want := []string{
		"shop/a is to leave n1: needs rack=2, the node has rack=1",
		"shop/b is to leave n1: needs rack=3, the node has rack=1; it stays for now: none of 2 nodes fits (n1: needs rack=3, the node has rack=1; n2: needs rack=3, the node has rack=2)",
	}
	if len(plan.Changes) > 0 || !slices.Equal(plan.Notes, want) {
		t.Errorf("%d changes, and notes %q, want %q", len(plan.Changes), plan.Notes, want)
	}
}

func TestStatusSaysThatAChildWaitsForAnEarlierStage(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	must(c.Apply(t.Context(), "app", `name: app
strategy: rest_for_one
children:
  - {id: stage-1, supervisor: {}, children: [{id: db, run: ./db}]}
  - {id: stage-2, supervisor: {}, children: [{id: web, run: ./web}]}
`, "ann"))(t)
	w.assign("app/stage-1/db", w.nodes[0])
	w.assign("app/stage-2/web", w.nodes[1])
	for _, child := range must(c.Status(t.Context()))(t).Trees[0].Children {
		saysSo := strings.HasSuffix(child.Reason, "waits for other children to start or stop first")
		if child.Status != "starting" || saysSo != (child.Path == "app/stage-2/web") {
			t.Errorf("%s is %s, with the reason %q", child.Path, child.Status, child.Reason)
		}
	}
}
