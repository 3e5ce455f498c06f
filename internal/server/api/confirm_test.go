package api_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/view"
)

const (
	openWeb       = "{id: web, run: x, ports: {http: {at: 8000, url: 'http://a.test'}}}"
	restrictedWeb = "{id: web, run: x, ports: {http: {at: 8000, url: 'http://a.test', allow: [10.0.0.0/8]}}}"
	customers     = "{id: pool, pool: {named: true, template: {run: x, volumes: [data]}}}"
)

func shopOf(children ...string) string {
	return "name: shop\nchildren: [" + strings.Join(children, ", ") + "]"
}

// wantRisks returns the risks of a refusal, which must have these codes.
func wantRisks(t *testing.T, err error, codes ...string) []view.Risk {
	t.Helper()
	refusal, isRefusal := errors.AsType[*client.UnconfirmedError](err)
	if !isRefusal || !slices.EqualFunc(refusal.Risks, codes, func(r view.Risk, code string) bool { return r.Code == code }) {
		t.Fatalf("got %v, want the risks %v", err, codes)
	}
	return refusal.Risks
}

// riskyRequest is a request with one risk. prepare makes the state in which it has that risk.
type riskyRequest struct {
	code    string
	prepare func(*world, *client.Client)
	send    func(*client.Client) (apitype.Done, error)
}

// listRiskyRequests returns a request for each route that declares a side effect, by its id. A repair needs a mirror, so
// changeMirrors checks it.
func listRiskyRequests(t *testing.T) map[string]riskyRequest {
	ctx := t.Context()
	deploy := func(children ...string) func(*world, *client.Client) {
		return func(w *world, _ *client.Client) {
			for _, child := range children {
				w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopOf(child))})
			}
		}
	}
	return map[string]riskyRequest{
		"apply": {"url_opened", deploy(restrictedWeb),
			func(c *client.Client) (apitype.Done, error) { return c.Apply(ctx, "shop", shopOf(openWeb), "") }},
		"change-trees": {"user_lost", deploy("{id: a, run: x, user: www}"),
			func(c *client.Client) (apitype.Done, error) {
				return c.ApplyAll(ctx, []string{shopOf("{id: a, run: x}")})
			}},
		"rollout-revert": {"data_unreachable", func(w *world, c *client.Client) {
			deploy("{id: db, run: x}", "{id: db, run: x, volumes: [data]}")(w, c)
			w.addVolume("shop/data", "n1")
		}, func(c *client.Client) (apitype.Done, error) { return c.RevertTo(ctx, "shop", 1) }},
		"delete": {"names_deleted", func(w *world, c *client.Client) {
			deploy(customers)(w, c)
			must(c.AddInstances(ctx, "shop/pool", "acme"))(t)
		}, func(c *client.Client) (apitype.Done, error) { return c.Delete(ctx, "shop") }},
		"change-instances": {"name_has_data", func(w *world, c *client.Client) {
			deploy(customers)(w, c)
			w.addVolume("shop/data/bolt", "n1")
			must(c.AddInstances(ctx, "shop/pool", "acme"))(t)
		}, func(c *client.Client) (apitype.Done, error) { return c.AddInstances(ctx, "shop/pool", "acme", "bolt") }},
		"scale": {"volume_split", func(w *world, c *client.Client) {
			w.addVolume("shop/data", "n1")
			deploy("{id: db, run: x, replicas: 1, volumes: [data], ports: {sql: {at: 5432}}}")(w, c)
			must(c.Scale(ctx, "shop/db", 0))(t)
		}, func(c *client.Client) (apitype.Done, error) { return c.Scale(ctx, "shop/db", 2) }},
		"move": {"pin_lost", func(w *world, c *client.Client) {
			deploy("{id: db, run: x, move_after: never}")(w, c)
			w.start("shop/db", w.nodes[0], 42)
		}, func(c *client.Client) (apitype.Done, error) { return c.Verb(ctx, "move", "shop/db", "n2") }},
	}
}

func TestEveryRouteDeclaresItsRisk(t *testing.T) {
	var doc struct {
		Paths map[string]map[string]struct {
			OperationID string
			Risk        string `json:"x-risk"`
		}
	}
	res := newWorld(t, 1).nodes[0].getAsRoot(t, "GET", "/openapi.json", "")
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(&doc); err != nil {
		t.Fatal(err)
	}
	var asking []string
	for path, operations := range doc.Paths {
		for method, op := range operations {
			if (op.Risk == "") != (method == "get") {
				t.Errorf("%s %s has the risk %q: in routes.go, give a risk to exactly the routes that are no GET", method, path, op.Risk)
			}
			if op.Risk == "side_effect" && op.OperationID != "repair-volume" {
				asking = append(asking, op.OperationID)
			}
		}
	}
	slices.Sort(asking)
	if tested := slices.Sorted(maps.Keys(listRiskyRequests(t))); !slices.Equal(asking, tested) {
		t.Errorf("the routes with side effects are %v, and those with a test are %v", asking, tested)
	}
}

func TestRiskyRequestsNeedAConfirmation(t *testing.T) {
	for id := range listRiskyRequests(t) {
		t.Run(id, func(t *testing.T) {
			r := listRiskyRequests(t)[id]
			w := newWorld(t, 2)
			c := w.nodes[1].client(t) // a node that forwards
			r.prepare(w, c)
			before := w.lastIndex()
			_, err := r.send(c)
			risks := wantRisks(t, err, r.code)
			if p, _ := errors.AsType[*apitype.Problem](err); p.Status != 409 || !strings.Contains(p.Detail, risks[0].String()) || p.Confirm != risks[0].ID {
				t.Errorf("a client that knows no risks gets %+v", p)
			}
			_, err = r.send(c.Confirm([]view.Risk{{ID: "other"}}))
			wantRisks(t, err, r.code)
			if w.lastIndex() != before {
				t.Error("a refused request has reached the log")
			}
			must(r.send(c.Confirm(risks)))(t)
		})
	}
}

func TestConfirmationCoversOnlyWhatWasShown(t *testing.T) {
	w := newWorld(t, 1)
	c, ctx := w.nodes[0].client(t), t.Context()
	must(c.Apply(ctx, "shop", shopOf(restrictedWeb, "{id: a, run: x}"), ""))(t)
	next := shopOf(openWeb, "{id: a, run: x}")
	shown := must(c.Plan(ctx, next))(t).Risks
	must(c.Apply(ctx, "shop", shopOf(restrictedWeb, "{id: a, run: x, user: www}"), ""))(t)
	_, err := c.Confirm(shown).Apply(ctx, "shop", next, "")
	risks := wantRisks(t, err, "url_opened", "user_lost")
	if len(shown) != 1 || shown[0] != risks[0] {
		t.Errorf("the plan has %v, and the refusal has %v", shown, risks)
	}
	must(c.Confirm(risks).Apply(ctx, "shop", next, ""))(t)
	must(c.Apply(ctx, "shop", next, ""))(t)
}

func TestRiskIsCheckedAfterAChangeThatIsStillBeingCommitted(t *testing.T) {
	w := newWorld(t, 1)
	m, c := w.nodes[0], w.nodes[0].client(t)
	must(c.Apply(t.Context(), "shop", shopOf(openWeb), ""))(t)
	isCommitting, commit := make(chan struct{}), make(chan struct{})
	m.set(func() {
		hold := sync.OnceFunc(func() { close(isCommitting); <-commit })
		m.before = func(context.Context) error { hold(); return nil }
	})
	first, giveUp := context.WithCancel(t.Context())
	go func() { <-isCommitting; giveUp() }()
	if _, err := c.Apply(first, "shop", shopOf(restrictedWeb), ""); !client.Uncertain(err) {
		t.Fatalf("the first apply got %v", err)
	}
	second := make(chan error)
	go func() {
		_, err := c.Apply(t.Context(), "shop", shopOf(openWeb, "{id: a, run: x}"), "")
		second <- err
	}()
	must(c.Plan(t.Context(), shopOf(openWeb)))(t) // gives the second apply time to arrive
	close(commit)
	wantRisks(t, <-second, "url_opened")
}

func TestNobodyIsAskedInVain(t *testing.T) {
	w := newWorld(t, 1)
	c, ctx := w.nodes[0].client(t), t.Context()
	must(c.Once("first").Apply(ctx, "shop", shopOf(openWeb), ""))(t)
	must(c.Apply(ctx, "shop", shopOf(restrictedWeb), ""))(t)
	must(c.Once("first").Apply(ctx, "shop", shopOf(openWeb), ""))(t) // it only gets its earlier answer
	if text := must(c.Spec(ctx, "shop"))(t); !strings.Contains(text, "10.0.0.0/8") {
		t.Errorf("the repeated request has opened the site:\n%s", text)
	}
	_, err := c.If("0815").Apply(ctx, "shop", shopOf(openWeb), "")
	if p, _ := errors.AsType[*apitype.Problem](err); p == nil || p.Code != apitype.CodeConflict {
		t.Errorf("an apply with a wrong tag got %v", err)
	}
}

func TestManyRisksFitIntoOneConfirmation(t *testing.T) {
	w := newWorld(t, 1)
	c, ctx := w.nodes[0].client(t), t.Context()
	var children []string
	for i := range 80 {
		children = append(children, fmt.Sprintf("{id: a%d, run: x, user: www}", i))
	}
	must(c.Apply(ctx, "shop", shopOf(children...), ""))(t)
	next := strings.ReplaceAll(shopOf(children...), ", user: www", "")
	_, err := c.Apply(ctx, "shop", next, "")
	risks := wantRisks(t, err, append(slices.Repeat([]string{"user_lost"}, 49), "more")...)
	must(c.Confirm(risks).Apply(ctx, "shop", next, ""))(t)
}

func TestDashboardShowsAndConfirmsRisks(t *testing.T) {
	w := newWorld(t, 1)
	m := w.nodes[0]
	listRiskyRequests(t)["rollout-revert"].prepare(w, m.client(t))
	const dialog = "rollout-revert?target=shop&version=1"
	wantPage(t, m.getAsRoot(t, "GET", "/ui/do/"+dialog, ""), 200, "db no longer has the volume data")
	form := m.confirmed(t, dialog)
	wantPage(t, m.getAsRoot(t, "POST", "/ui/do/rollout-revert", strings.Replace(form, "risks=", "risks=0", 1), asForm), 409, "the effect has changed")
	wantPage(t, m.getAsRoot(t, "POST", "/ui/do/rollout-revert", form, asForm), 200, "Rolling shop back")
}

func TestWhatNoConfirmationAllows(t *testing.T) {
	w := newWorld(t, 3, func(c *setup) {
		c.Notices = []notice.Notice{{Kind: notice.StrandedDataKept, Subject: "shop/data", Detail: "/store/kept"}}
	})
	c, ctx := w.nodes[0].client(t), t.Context()
	_, err := c.Leave(ctx, "n3")
	p, _ := errors.AsType[*apitype.Problem](err)
	if p == nil || p.Code != apitype.CodeRefused || !strings.Contains(p.Detail, "shop/data in /store/kept") {
		t.Fatalf("leave got %v", err)
	}
	if _, err := c.Confirm(p.Risks).Leave(ctx, "n3"); err == nil {
		t.Error("a confirmation lets the node leave")
	}
	must(c.LeaveStolen(ctx, "n3", nil))(t)

	twice := shopOf("{id: db, image: 'postgres:17', replicas: 2, volumes: {data: {path: /var/lib/postgresql/data, shared: true}}}")
	_, one := c.Apply(ctx, "shop", twice, "")
	_, several := c.ApplyAll(ctx, []string{twice})
	for _, err := range []error{one, several} {
		if err == nil || !strings.Contains(err.Error(), "corrupts a database") {
			t.Errorf("two servers of a database got %v", err)
		}
	}
}
