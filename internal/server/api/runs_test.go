package api_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
)

const jobFile = "name: shop\nchildren: [{id: job, run: ./job, user: shop, schedule: '0 3 * * *', time_zone: Asia/Tokyo, overlap: queue, keep: 6}]"

func TestRunRoutes(t *testing.T) {
	w := newWorld(t, 2)
	c, base := w.nodes[1].client(t), w.nodes[1].web.URL
	if plan := read(t, get(t, "POST", base+"/v1/plan", jobFile)); !strings.Contains(plan, "03:00:00 JST, then") {
		t.Errorf("plan: %s", plan)
	}
	must(c.Apply(t.Context(), "shop", jobFile, "ann"))(t)
	sameKey := func(r *http.Request) { r.Header.Set(apitype.HeaderKey, "same") }
	for range 2 {
		if run := read(t, get(t, "POST", base+"/v1/runs", `{"path":"shop/job"}`, sameKey)); !strings.Contains(run, `"number":1,`) {
			t.Errorf("a request that is sent again: %s", run)
		}
	}
	for range 7 {
		must(c.RunJob(t.Context(), "shop/job", "-v"))(t)
	}
	if run := must(c.JobRun(t.Context(), "shop/job", 8))(t); run.Status != "queued" || len(run.Args) != 1 {
		t.Errorf("%+v", run)
	}
	_, err := c.JobRun(t.Context(), "shop/job", 9)
	wantCode(t, err, apitype.CodeNotFound, "no such run")
	must(c.Verb(t.Context(), "stop", "shop", ""))(t)
	kept, listed := must(c.Why(t.Context(), "shop/job"))(t).Child.Job.Runs, must(c.Trees(t.Context()))(t)[0].Children[0].Job.Runs
	if len(kept) != 6 || len(listed) != 5 || kept[0].Number != 8 || kept[0].Status != "cancelled" || kept[0].Args != nil {
		t.Errorf("why has %+v, the list %d", kept, len(listed))
	}
}

// TestWhoMayRunAJob: arguments take the right to apply the tree.
func TestWhoMayRunAJob(t *testing.T) {
	for _, c := range []struct {
		grant       access.Grant
		plain, args int
	}{
		{access.Grant{Role: access.View}, 403, 403},
		{access.Grant{Role: access.Operate}, 200, 403},
		{access.Grant{Role: access.Admin, As: "other"}, 200, 403},
		{access.Grant{Role: access.Admin, As: "shop"}, 200, 200},
	} {
		w, ask := twoTrees(t, c.grant)
		w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, jobFile), By: "root"})
		for body, want := range map[string]int{`{"path":"shop/job"}`: c.plain, `{"path":"shop/job","args":["-v"]}`: c.args, `{"path":"secret/store"}`: 403} {
			if code, answer := ask("POST", "/v1/runs", body); code != want {
				t.Errorf("%+v, %s: %d %s", c.grant, body, code, answer)
			}
		}
		if code, answer := ask("GET", "/v1/runs/1?path=secret/store", ""); code != 403 {
			t.Errorf("%+v, another tree: %d %s", c.grant, code, answer)
		}
	}
}

func TestJobIsNotScaled(t *testing.T) {
	w := newWorld(t, 1)
	w.commit(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "shop", jobFile, "ann"))(t)
	_, err := c.Scale(t.Context(), "shop/job", 2)
	wantCode(t, err, apitype.CodeRefused, "shop/job is a job")
}

func TestRunSaysThatItWaitsForLeasesAfterARestore(t *testing.T) {
	w := newWorld(t, 1)
	n := w.nodes[0]
	c := n.client(t)
	must(c.Apply(t.Context(), "shop", "name: shop\nchildren: [{id: job, run: ./job, schedule: manual, exclusive: true}]", "ann"))(t)
	restored := must(n.machine.Successor(fsm.Resealed{}, "", must(n.machine.Snapshot())(t), 0, time.Hour))(t)
	if err := n.machine.Restore(restored); err != nil {
		t.Fatal(err)
	}
	must(c.RunJob(t.Context(), "shop/job"))(t)
	w.assign("shop/job", n)
	wantWords(t, must(c.JobRun(t.Context(), "shop/job", 1))(t).Reason, "leases have expired")
}
