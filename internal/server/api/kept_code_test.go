package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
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
