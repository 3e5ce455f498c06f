package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

func TestApplyNamesTheRevisionAndItsEffects(t *testing.T) {
	c := newWorld(t, 2).nodes[1].client(t)
	const rolling = "name: t\nupdate: {parallel: %d}\nchildren: [{id: web, run: %s, replicas: 3}]"
	for _, step := range []struct{ file, message, want string }{
		{"name: t\nupdate: none\nchildren: [{id: a, run: v1}, {id: b, run: v1}]", "", "Applied t (revision 1): 2 children will start"},
		{"name: t\nupdate: none\nchildren: [{id: a, run: v2}]", "", "Applied t (revision 2): 1 child will restart; 1 child will stop"},
		{"name: t\nupdate: none\nchildren: [{id: a, run: v2}]", "again", "Applied t (revision 2); the message was not stored, because the file has not changed"},
		{"name: t\nupdate: none\nchildren: [{id: web, run: v1, replicas: 3}]", "", "Applied t (revision 3): 3 children will start; 1 child will stop"},
		{fmt.Sprintf(rolling, 1, "v2"), "", "Applied t (revision 4): 3 instances will be updated, one at a time"},
		{fmt.Sprintf(rolling, 2, "v3"), "", "Applied t (revision 5): 3 instances will be updated, 2 at a time"},
		{fmt.Sprintf(rolling, 2, "v3"), "", "Applied t (revision 5): 3 instances will be updated, 2 at a time; an earlier change began this update"},
	} {
		if done := must(c.WithMessage(step.message).Apply(t.Context(), "t", step.file, ""))(t); done.Message != step.want {
			t.Errorf("got %q, want %q", done.Message, step.want)
		}
	}
	if got := must(c.Tree(t.Context(), "t"))(t).Revision; got != 5 {
		t.Errorf("the tree has revision %d", got)
	}
}

func TestHistoryTellsRevisionsApart(t *testing.T) {
	c := newWorld(t, 2).nodes[1].client(t)
	const file = "name: t\nupdate: none\nchildren: [{id: web, run: x, env: {KEPT: a, %s}}]"
	must(c.WithMessage("first & <best>").Apply(t.Context(), "t", fmt.Sprintf(file, "MODE: a, OLD: ''"), "ann"))(t)
	must(c.WithMessage("second").ApplyAll(t.Context(), []string{fmt.Sprintf(file, "MODE: b"), "name: u\nchildren: [{id: a, run: x}]"}))(t)
	done := must(c.Rollout(t.Context(), tree.RolloutRevert, "t"))(t)
	if want := "Rolling t back to revision 1 (as revision 3): 1 child will restart"; done.Message != want || done.Revision != 3 {
		t.Errorf("the revert answers %+v, want %q", done, want)
	}
	all := must(c.Versions(t.Context(), "t"))(t)
	if v := all[0]; !v.Rollback || v.Restores != 1 || v.AppliedBy != "tester" {
		t.Errorf("the rollback is %+v", v)
	}
	if v := all[2]; v.Message != "first & <best>" || v.AppliedBy != "ann" || v.Details[0] != "env (MODE, OLD)" || all[1].Message != "second" {
		t.Errorf("the history is %+v", all)
	}
	for _, message := range []string{"\xff", strings.Repeat("x", 513)} {
		if _, err := c.WithMessage(message).Apply(t.Context(), "t", fmt.Sprintf(file, "MODE: c"), ""); err == nil || !strings.Contains(err.Error(), "message") {
			t.Errorf("with a bad message, apply gets %v", err)
		}
	}
}

func TestRevisionDiff(t *testing.T) {
	c := newWorld(t, 2).nodes[1].client(t)
	const file = "name: t\nchildren: [{id: web, pool: {size: 1, max: 2, template: {run: x, env: {KEPT: a, N: v%d}}}}]"
	must(c.Apply(t.Context(), "t", fmt.Sprintf(file, 1), ""))(t)
	_, err := c.Diff(t.Context(), "t", 0, 0)
	wantCode(t, err, apitype.CodeNotFound, "no earlier revision")
	must(c.Apply(t.Context(), "t", fmt.Sprintf(file, 2), ""))(t)
	must(c.Apply(t.Context(), "t", fmt.Sprintf(file, 3), ""))(t)
	for asked, want := range map[[2]int]string{{0, 0}: `"v2" -> "v3"`, {1, 0}: `"v1" -> "v3"`, {2, 1}: `"v2" -> "v1"`} {
		d := must(c.Diff(t.Context(), "t", asked[0], asked[1]))(t)
		if len(d.Changes) != 1 || fmt.Sprint(d.Changes[0].Fields) != "[pool.template.env.N: "+want+"]" {
			t.Errorf("the diff of %v is %+v", asked, d)
		}
	}
	_, err = c.Diff(t.Context(), "t", 9, 0)
	wantCode(t, err, apitype.CodeNotFound, "no revision 9 of t")
}

func TestViewersSeeNeitherDiffsNorCommands(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren: [{id: web, run: x}]", "ann"))(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren: [{id: web, run: x hunter2, dir: /srv/hunter2}]", "ann"))(t)
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	operator, viewer := w.grant(access.Grant{Name: "op", Role: access.Operate}), w.grant(access.Grant{Name: "eye", Role: access.View})
	ask := w.nodes[1].tls(t)
	for _, path := range []string{"/v1/trees/t/diff", "/v1/why?path=t/web"} {
		if _, body := ask("GET", path, "", operator); strings.Count(body, "hunter2") != 2 {
			t.Errorf("from %s, an operator gets %s", path, body)
		}
		if _, body := ask("GET", path, "", viewer); strings.Contains(body, "hunter2") {
			t.Errorf("from %s, a viewer gets %s", path, body)
		}
	}
}

func TestPlanHasTheRefusal(t *testing.T) {
	c := newWorld(t, 2).nodes[0].client(t)
	p := must(c.Plan(t.Context(), "name: t\nchildren: [{id: a, run: x, secrets: {db: t/db}}]"))(t)
	if !strings.Contains(p.Refusal, "t/db") || p.Notes[0] != "an apply will be "+p.Refusal {
		t.Errorf("the plan is %+v", p)
	}
}

func TestPlanSaysThatAnApplyWithAForeignURLIsRefused(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[0].client(t)
	const rest = "\nchildren: [{id: web, run: x, ports: {http: {at: 8080, url: 'http://shop.test'}}}]"
	must(c.Apply(t.Context(), "shop", "name: shop"+rest, ""))(t)
	if p := must(c.Plan(t.Context(), "name: staging"+strings.Replace(rest, "8080", "8081", 1)))(t); !strings.HasPrefix(p.Notes[0], "an apply will be refused: staging/web") {
		t.Errorf("the plan is %+v", p)
	}
}

func TestExtraInstanceIsMarkedAndNotCounted(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[0].client(t)
	const file = "name: t\nupdate: {order: start_first}\nchildren: [{id: web, run: %s, replicas: 1}]"
	must(c.Apply(t.Context(), "t", fmt.Sprintf(file, "v1"), ""))(t)
	w.start("t/web/1", w.nodes[0], 42)
	must(c.Apply(t.Context(), "t", fmt.Sprintf(file, "v2"), ""))(t)
	old, extra := must(c.Why(t.Context(), "t/web/1"))(t), must(c.Why(t.Context(), "t/web/2"))(t)
	if old.Child.Extra || old.Child.Revision != 1 || old.Command[0] != "v1" || !extra.Child.Extra || extra.Child.Revision != 2 {
		t.Errorf("the instances are %+v and %+v", old, extra)
	}
	row := must(c.Children(t.Context(), apitype.ChildQuery{Path: "t", Limit: 1}))(t).Of
	problems := must(c.Problems(t.Context()))(t)
	if row.Running != 1 || row.Wanted != 1 || problems.Running != 1 || problems.Children != 1 {
		t.Errorf("the tree runs %d of %d, and the cluster %d of %d", row.Running, row.Wanted, problems.Running, problems.Children)
	}
}
