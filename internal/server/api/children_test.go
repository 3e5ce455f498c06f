package api_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
)

func TestPageOfChildren(t *testing.T) {
	w := shopWorld(t, 1, func(c *setup) {
		c.Usage = func() *nodereport.Sample {
			return &nodereport.Sample{Children: []nodereport.ChildUsage{{Path: "pay/b", CPU: 1, Memory: 5}, {Path: "shop/store", CPU: 0.5, Memory: 7}}}
		}
	})
	cl := w.nodes[0].client(t)
	must(cl.Apply(t.Context(), "pay", "name: pay\nchildren: [{id: a, run: x}, {id: b, run: x}]", "ann"))(t)
	w.start("pay/a", w.nodes[0], 43)
	w.start("pay/b", w.nodes[0], 44)
	poll.Until(t, "the usage of the children", func() bool { return len(must(cl.Usage(t.Context(), ""))(t)[0].Children) > 0 })
	for q, want := range map[apitype.ChildQuery]string{
		{}:                                  "4 shop/web/api pay/a pay/b shop/store",
		{Sort: "tree", Offset: 1, Limit: 2}: "4 pay/b shop/store",
		{Sort: "cpu"}:                       "4 pay/b shop/store pay/a shop/web/api",
		{Sort: "memory", Supervisors: true}: "3 shop pay shop/web",
		{Offset: math.MaxInt}:               "4",
		{Filter: "SHOP n1 runn"}:            "1 shop/store",
		{Filter: "pending"}:                 "1 shop/web/api",
		{Path: "shop", Node: "n1"}:          "1 shop/store",
	} {
		page := must(cl.Children(t.Context(), q))(t)
		got := fmt.Sprint(page.Total)
		for _, r := range page.Rows {
			got += " " + r.Child.Path
		}
		if got != want {
			t.Errorf("%+v: %s, want %s", q, got, want)
		}
	}
	for _, q := range []apitype.ChildQuery{{Sort: "size"}, {Offset: -1}, {Limit: 1001}, {Path: "shop/none"}, {Node: "n9"}} {
		if _, err := cl.Children(t.Context(), q); err == nil {
			t.Errorf("%+v is accepted", q)
		}
	}
	w.crashStore(false)
	page := must(cl.Children(t.Context(), apitype.ChildQuery{Path: "shop", Sort: "restarts"}))(t)
	if r := page.Rows[0]; r.Child.Path != "shop/store" || r.Restarts != 1 || page.Of.Wanted != 2 || page.Of.Running != 0 {
		t.Errorf("after a crash: %+v of %+v", r, page.Of)
	}
}

func TestPageOfChildrenKeepsToTheRights(t *testing.T) {
	w := closedWorld(t, 2)
	w.crashStore(true)
	ask, viewer := w.nodes[1].tls(t), w.grant(access.Grant{Name: "eye", Role: access.View})
	if _, body := ask("GET", "/v1/children?stale=true", "", viewer); !strings.Contains(body, `"severity":"act"`) || strings.Contains(body, "hunter2") {
		t.Errorf("a viewer gets %s", body)
	}
	stranger := w.grant(access.Grant{Name: "other", Role: access.Operate, Tree: "other"})
	for query, want := range map[string]int{"": 200, "node=n2": 200, "supervisors=true": 200, "path=shop": 403} {
		if code, body := ask("GET", "/v1/children?"+query, "", stranger); code != want || code == 200 && !strings.Contains(body, `"total":0`) {
			t.Errorf("%q with another tree: %d %s", query, code, body)
		}
	}
}

func TestStatusSaysWhoseSupervisorGaveUp(t *testing.T) {
	w := newWorld(t, 1)
	cl := w.nodes[0].client(t)
	const file = "{name: pay, on_exhausted: stop, children: [{id: a, run: x}, {id: b, run: x, on_exhausted: escalate}]}"
	must(cl.Apply(t.Context(), "pay", file, "ann"))(t)
	w.start("pay/a", w.nodes[0], 43)
	w.start("pay/b", w.nodes[0], 44)
	running := w.epoch("pay/a")
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: "pay/b", Epoch: w.epoch("pay/b"), Type: tree.EventCrashed, Fatal: true}}})
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: "pay/a", Epoch: running, Type: tree.EventExited}}})
	var marked []string
	for _, child := range must(cl.Tree(t.Context(), "pay"))(t).Children {
		if child.SupervisorGaveUp {
			marked = append(marked, child.Path+": "+child.Reason)
		}
	}
	if len(marked) != 1 || !strings.HasPrefix(marked[0], "pay/a: ") || !strings.Contains(marked[0], "stopped since pay gave up") {
		t.Errorf("got %q", marked)
	}
}
