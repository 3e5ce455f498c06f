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

// TestRollout: an update is visible in the tree, halts when a child fails, and is reverted on
// request. The file and its tag are those of the target version.
func TestRollout(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	file := func(version string) string {
		return "name: roll\nupdate: {min_ready: 1h, auto_revert: false}\nchildren: [{id: a, run: ./" + version + "}, {id: b, run: ./" + version + "}]\n"
	}
	must(c.Apply(t.Context(), "roll", file("v1"), "ann"))(t)
	w.start("roll/a", w.nodes[1], 42)
	w.start("roll/b", w.nodes[1], 43)
	before := must(c.Plan(t.Context(), file("v1")))(t)
	_, err := c.Rollout(t.Context(), tree.RolloutResume, "roll")
	wantCode(t, err, apitype.CodeRefused, "no update of roll is under way")

	must(c.Apply(t.Context(), "roll", file("v2"), "ann"))(t)
	one := must(c.Tree(t.Context(), "roll"))(t)
	if r := one.Rollout; r == nil || r.Status != "updating" || r.Total != 2 || len(r.Trying) != 1 || r.Until == nil || r.By == "" {
		t.Fatalf("the rollout is %+v", one.Rollout)
	}
	for _, ch := range one.Children {
		if want := map[string]string{"roll/a": "tries", "roll/b": "waits"}[ch.Path]; string(ch.Turn) != want {
			t.Errorf("%s: turn %q, want %q", ch.Path, ch.Turn, want)
		}
	}
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
		{Path: "roll/a", Epoch: w.epoch("roll/a"), Type: tree.EventExited, Ordered: true},
	}})
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{
		{Path: "roll/a", Epoch: w.epoch("roll/a"), Type: tree.EventExited, Code: 3},
	}})
	if r := must(c.Tree(t.Context(), "roll"))(t).Rollout; r.Status != "halted" || !strings.Contains(r.Why, "exit code 3") {
		t.Errorf("after a failure the rollout is %+v", r)
	}
	done := must(c.Rollout(t.Context(), tree.RolloutRevert, "roll"))(t)
	if !strings.HasPrefix(done.Message, "Rolling roll back to revision 1") {
		t.Errorf("revert answers %q", done.Message)
	}
	after := must(c.Plan(t.Context(), file("v1")))(t)
	if after.Tag != before.Tag || len(after.Changes) > 0 {
		t.Errorf("the tree is not as before: %+v", after)
	}
	why := must(c.Why(t.Context(), "roll"))(t)
	if last := why.Decisions[len(why.Decisions)-1]; !strings.Contains(last.Sentence, "rolls back to the previous revision: asked by tester") {
		t.Errorf("the last decision is %+v", last)
	}
}

// TestFileVersions lists the files that a tree had, and goes back to one of them.
func TestFileVersions(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[1].client(t)
	file := func(n int) string {
		return fmt.Sprintf("name: t\nchildren: [{id: web, run: ./web %d}, {id: log, run: ./log}]", n)
	}
	for n := range 3 {
		must(c.Apply(t.Context(), "t", file(n+1), "ann"))(t)
	}
	all := must(c.Versions(t.Context(), "t"))(t)
	if len(all) != 3 || all[0].Number != 3 || all[0].Until != nil || all[2].Number != 1 || all[2].By != "ann" || all[2].Until == nil ||
		len(all[2].Changed) != 1 || all[2].Changed[0] != "t/web" || all[2].Changes != 1 {
		t.Errorf("the versions are %+v", all)
	}
	was := must(c.Spec(t.Context(), "t"))(t)
	must(c.RevertTo(t.Context(), "t", 2))(t)
	if must(c.Spec(t.Context(), "t"))(t) == was || must(c.Versions(t.Context(), "t"))(t)[1].By != "tester (version 2 again)" {
		t.Errorf("the versions are %+v", must(c.Versions(t.Context(), "t"))(t))
	}
	_, err := c.RevertTo(t.Context(), "t", 9)
	wantCode(t, err, apitype.CodeRefused, "the current revision is 4, and the earlier ones are 1, 2, 3")
	_, err = c.Versions(t.Context(), "nobody")
	wantCode(t, err, apitype.CodeNotFound, "nobody")
}

func TestOnlyReadersOfTreeFilesSeeWhatARevisionChanged(t *testing.T) {
	w := newWorld(t, 2)
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren: [{id: old, run: x}, {id: web, run: x, dir: /srv/v1}]", "ann"))(t)
	must(c.Apply(t.Context(), "t", "name: t\nchildren: [{id: web, run: x, dir: /srv/v2, env: {KEY: hunter2}}, {id: new, run: x}]", "ann"))(t)
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	operator, viewer := w.grant(access.Grant{Name: "op", Role: access.Operate}), w.grant(access.Grant{Name: "eye", Role: access.View})
	for _, m := range w.nodes {
		ask := m.tls(t)
		_, body := ask("GET", "/v1/trees/t/versions", "", operator)
		if !strings.Contains(body, `"details":["removed","`) || !strings.Contains(body, "dir /srv/v2") || strings.Contains(body, "hunter2") {
			t.Errorf("an operator gets %s", body)
		}
		_, body = ask("GET", "/v1/trees/t/versions", "", viewer)
		if !strings.Contains(body, "t/web") || strings.Contains(body, "details") {
			t.Errorf("a viewer gets %s", body)
		}
	}
}
