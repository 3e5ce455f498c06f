package web_test

import (
	"context"
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/webtest"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/tree"
)

const (
	tenantsPage = "/ui/c/saas/tenants"
	addDialog   = "/ui/do/instances-add?target=saas/tenants"
)

// newTenants returns a cluster with a named pool that has the names n0, n1 and so on. The first broken names have failed.
func newTenants(t testing.TB, names, most, broken int) *webtest.Cluster {
	c := webtest.New(t, nil, "{name: saas, children: [{id: api, run: x}]}")
	c.Apply(fmt.Sprintf("{name: saas, children: [{id: api, run: x}, {id: tenants, pool: {named: true, max: %d, template: {run: x, max_restarts: 0}}}]}", most))
	change := &fsm.Names{Path: "saas/tenants"}
	for i := range names {
		change.Add = append(change.Add, fmt.Sprint("n", i))
	}
	if err := c.Submit(fsm.Command{Type: fsm.TypeNames, Names: change}); err != nil {
		t.Fatal(err)
	}
	c.Pass(time.Minute)
	for _, name := range change.Add[:broken] {
		crash := webtest.Exit3
		crash.Path, crash.Epoch = "saas/tenants/"+name, c.Status("saas/tenants/"+name).Epoch
		if err := c.Submit(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{crash}}); err != nil {
			t.Fatal(err)
		}
	}
	c.Pass(time.Minute)
	return c
}

func TestAddAndRemoveNames(t *testing.T) {
	c := newTenants(t, 1, 3, 0)
	base := c.Serve(webtest.Operator)
	fetch(t, base+"/ui/t/saas", nil).says(http.StatusOK, "1 name, max 3")
	fetch(t, c.Serve(web.Viewer{Rights: access.Rights{Role: access.View}})+tenantsPage, nil).says(http.StatusOK, "1 name, max 3", "!Add names")
	empty := fetch(t, base+addDialog, nil).says(http.StatusOK, "Add instances to saas/tenants", "Enter one or more names")
	empty.confirm().says(http.StatusConflict, "Enter one or more names")
	empty.confirm("instances", "a b c").says(http.StatusConflict, "would have 4 names, and its max is 3")
	bad := empty.confirm("instances", `acme "><b>x`).says(http.StatusConflict, `><b>x" cannot be the name of an instance`)
	if strings.Contains(bad.body, "<b>x") {
		t.Errorf("a name has become markup: %s", bad.body)
	}
	shown := empty.confirm("instances", " acme bolt").says(http.StatusConflict, "Add 2 instances to saas/tenants?", "instances add saas/tenants acme bolt")
	shown.confirm().says(http.StatusOK, "Accepted")
	c.Pass(time.Minute)
	fetch(t, base+tenantsPage, nil).says(http.StatusOK, "3 names, max 3", "raise max", "!Add names", "Remove names")

	remove := fetch(t, base+listButtons(fetch(t, base+tenantsPage+"/bolt", nil), "instances-remove")[0], nil)
	remove.says(http.StatusOK, "Remove bolt from saas/tenants, which stops 1 child?")
	remove.confirm("instances", "acme").says(http.StatusConflict, "has changed since it was shown")
	remove.confirm("answer", "no").says(http.StatusOK, "3 names")
	remove.confirm().says(http.StatusOK, "Accepted")
	c.View(func(v fsm.View) {
		if names, _ := v.Tree("saas").Names("saas/tenants"); !slices.Equal(names, []string{"acme", "n0"}) {
			t.Errorf("the pool has %q", names)
		}
	})
}

// listButtons returns the addresses of a page's dialogs for the operations with a prefix.
func listButtons(page answer, prefix string) (addresses []string) {
	for _, m := range regexp.MustCompile(`href="(/ui/do/`+prefix+`[^"]*)`).FindAllStringSubmatch(page.body, -1) {
		addresses = append(addresses, html.UnescapeString(m[1]))
	}
	return addresses
}

func TestNamedPoolAcceptsEachOfferedAction(t *testing.T) {
	for _, pool := range []struct{ names, broken int }{{0, 0}, {2, 0}, {2, 2}, {3, 1}} {
		base := newTenants(t, pool.names, 3, pool.broken).Serve(webtest.Operator)
		var buttons []string
		for _, page := range []string{"/ui/", tenantsPage, tenantsPage + "/n0"} {
			buttons = append(buttons, listButtons(fetch(t, base+page, nil), "")...)
		}
		if len(buttons) < 3 {
			t.Errorf("%+v: only the buttons %q", pool, buttons)
		}
		for _, button := range buttons {
			if strings.Contains(button, "/instances-") {
				button += "&instances=acme"
			}
			fetch(t, base+button, nil).says(http.StatusOK, "selfware-node", "!Cannot", "!Check again")
		}
	}
}

// pagesOfTenants are the pages that show a named pool or many of its instances.
var pagesOfTenants = []string{
	"/ui/", "/ui/trees", "/ui/t/saas", tenantsPage, tenantsPage + "?show=all&page=70", tenantsPage + "/n7", "/ui/n/n1", "/ui/time", "/ui/find?q=n99",
	addDialog + "&instances=acme",
}

func TestTenThousandNames(t *testing.T) {
	need.NotShort(t)
	base := newTenants(t, 10_000, 20_000, 1000).Serve(webtest.Operator)
	for _, page := range pagesOfTenants {
		weigh(t, base, page, 60<<10)
	}
	for _, page := range []string{"/ui/", "/ui/t/saas", tenantsPage} {
		a := fetch(t, base+page, nil).says(http.StatusOK, "1 critical", "1,000 children of saas/tenants have failed")
		if cards := strings.Count(a.body, "data-problem="); cards != 1 {
			t.Errorf("%s has %d problems", page, cards)
		}
	}
	fetch(t, base+tenantsPage, nil).says(http.StatusOK, "10,000 names, max 20,000", "1 to 100 of 1,000")
}

func BenchmarkPagesWithTenThousandNames(b *testing.B) {
	c := newTenants(b, 10_000, 20_000, 1000)
	for _, page := range pagesOfTenants {
		b.Run(url.PathEscape(page), func(b *testing.B) {
			for b.Loop() { // a new dashboard has no cached page
				web.New(c).Serve(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, page, nil), webtest.Operator)
			}
		})
	}
}

// sleepyCluster reports all workers but saas/tenants/n0 as asleep.
type sleepyCluster struct{ *webtest.Cluster }

func (c sleepyCluster) Usage(context.Context, bool) map[string]nodereport.Sample {
	all := make(map[string]nodereport.Sample)
	c.View(func(v fsm.View) {
		for _, path := range slices.Sorted(maps.Keys(v.Where())) {
			if st, _ := v.Tree("saas").Child(path); path != "saas/tenants/n0" {
				sample := all[st.Node]
				sample.Sleep = append(sample.Sleep, nodereport.Sleep{Path: path, Epoch: uint64(st.Epoch), AsleepSince: time.Unix(1, 0)})
				all[st.Node] = sample
			}
		}
	})
	return all
}

func TestSleepersAreNotCountedAsRunning(t *testing.T) {
	serve := func(names int) string {
		server := httptest.NewServer(web.New(sleepyCluster{newTenants(t, names, names, 0)}).For(webtest.Operator))
		t.Cleanup(server.Close)
		return server.URL
	}
	base := serve(8)
	fetch(t, base+"/ui/", nil).says(http.StatusOK, "1 of 9 running, 8 asleep", "1 running, 7 asleep", "!running on")
	fetch(t, base+"/ui/trees", nil).says(http.StatusOK, "1 of 9, 8 asleep")
	fetch(t, base+"/ui/t/saas", nil).says(http.StatusOK, "saas runs 1 of 9 children, and 8 are asleep", "1 running, 7 asleep")
	fetch(t, serve(201)+"/ui/t/saas", nil).says(http.StatusOK, "1, 200 asleep")
}
