package api_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
)

// storeAndSite returns a tree file in which db has a volume. keys are further keys of db.
func storeAndSite(version, keys string) string {
	return "name: mill\nupdate: {per_child: true}\nchildren:\n" +
		"  - {id: db, run: db-" + version + ", volumes: [data], " + keys + "}\n" +
		"  - {id: web, run: web-" + version + ", user: shop}\n" +
		"  - {id: job, run: job, user: shop, schedule: manual}\n"
}

// keepNewerStore rolls an update back, in which db keeps the code of the file newer.
func (w *world) keepNewerStore(older, newer string) {
	apply := func(c fsm.Command) { w.must(c) }
	statetest.RollBackBesideStore(w.nodes[0].machine, apply, w.nodes[0].self.ID, parsed(w.t, older), parsed(w.t, newer))
}

func TestPlanAndStatusShowKeptCode(t *testing.T) {
	w := newWorld(t, 1)
	w.keepNewerStore(storeAndSite("1", ""), storeAndSite("2", ""))
	cl := w.nodes[0].client(t)
	if db := must(cl.Tree(t.Context(), "mill"))(t).Children[0]; db.KeptRevision != 2 || db.Revision != 2 {
		t.Errorf("the status of db is %+v", db)
	}
	plan := must(cl.Plan(t.Context(), storeAndSite("1", "")))(t)
	if len(plan.Changes) != 1 || plan.Changes[0].Path != "mill/db" || !strings.Contains(plan.Changes[0].String(), "[db-2] -> [db-1]") {
		t.Errorf("the plan of the current file has the changes %+v", plan.Changes)
	}
}

func TestKeptCodeCountsInTheRightsOfALimitedToken(t *testing.T) {
	w := closedWorld(t, 1)
	ask, ann := w.nodes[0].tls(t), w.grant(access.Grant{Name: "ann", Tree: "mill", Role: access.Admin, As: "shop"})
	w.keepNewerStore(storeAndSite("1", "user: shop"), storeAndSite("2", "user: root"))
	if code, body := ask("POST", "/v1/runs", `{"path":"mill/job","args":["x"]}`, ann); code != 403 || !strings.Contains(body, "mill/db") {
		t.Errorf("arguments for a job beside a program that runs as root: %d %s", code, body)
	}
}

func TestOlderCodeForAVolumeNeedsAConfirmation(t *testing.T) {
	apply := func(version, keys string) func(*client.Client) (apitype.Done, error) {
		return func(cl *client.Client) (apitype.Done, error) {
			return cl.Apply(t.Context(), "mill", storeAndSite(version, keys), "")
		}
	}
	revert := func(cl *client.Client) (apitype.Done, error) {
		return cl.Rollout(t.Context(), tree.RolloutRevert, "mill")
	}
	for name, c := range map[string]struct {
		request func(*client.Client) (apitype.Done, error)
		asks    bool
	}{
		"the old file":                    {apply("1", ""), true},
		"the old code with a new setting": {apply("1", "env: {A: a}"), true},
		"a revert":                        {revert, true},
		"the kept code":                   {apply("2", "env: {A: a}"), false},
		"new code":                        {apply("3", ""), false},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.addVolume("mill/data", w.nodes[0].self.ID)
			w.keepNewerStore(storeAndSite("1", ""), storeAndSite("2", ""))
			cl := w.nodes[0].client(t)
			_, err := c.request(cl)
			refusal, asks := errors.AsType[*client.UnconfirmedError](err)
			if asks != c.asks || !asks && err != nil {
				t.Fatalf("the answer is %v", err)
			}
			if !asks {
				return
			}
			planned := must(cl.Plan(t.Context(), storeAndSite("1", "")))(t).Risks
			if r := refusal.Risks[0]; r.Code != "older_code" || !strings.Contains(r.Change, "mill/db") || !slices.Equal(planned, refusal.Risks) {
				t.Errorf("the risks are %+v, and the plan has %+v", refusal.Risks, planned)
			}
			must(c.request(cl.Confirm(refusal.Risks)))(t)
			if db := must(cl.Tree(t.Context(), "mill"))(t).Children[0]; db.KeptRevision != 0 {
				t.Errorf("after the confirmation, the status of db is %+v", db)
			}
		})
	}
}
