package web_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/test/webtest"
	"github.com/selfware/selfware/spec"
)

func TestPagesShowTheApplication(t *testing.T) {
	base := webtest.Canary(t).Serve(webtest.Operator)
	for page, texts := range map[string][]string{
		"/ui/": {"blog independent db running on n1 rev 2 web 3 replicas web/1 running", "old rev 1", "no crashes in the last hour", "waits after its canary", "1.7 of 8 cores used 2.5 reserved"},
		"/ui/t/blog": {
			"1 of 3 done", "Resume the update…", "Roll back the update…", "!Pause the update", "!If the canaries work", "blog/web uses blog/db serving blog/backup uses",
			"blog/web http serving 127.0.0.1:8080 10.0.0.1:80 10.0.0.2:80", "succeeded 01:40:00, for 10 s 02:00:00", "blog/data blog/db ready n1 3.0 GiB",
		},
		"/ui/t/blog?tab=revisions": {"Revision 2 current applied 01:51:00 by ann", `env.THEME − "plain" + "winter"`, "Roll back to revision 1…"},
		"/ui/t/blog?tab=file":      {"name: blog", "web-2", "!web-1"},
		"/ui/c/blog/web/1":         {"Revision 2 (current) Command web-2", "Memory (MiB) now 170, peak 170", "blog, revision 2", "127.0.0.1:8080", "!Volumes"},
		"/ui/c/blog/web/3":         {"Revision 1 (the current revision is 2) Command web-1"},
		"/ui/n/n2":                 {"Processor (cores) now 1.3", "capacity 16", "blog, revision 2", "10.0.0.2:80", "!10.0.0.1:80", "!5432"},
	} {
		fetch(t, base+page, nil).says(http.StatusOK, texts...)
	}
	if !strings.Contains(fetch(t, base+"/ui/t/blog", nil).body, `href="http://10.0.0.1:80/"`) {
		t.Error("the published port is not a link")
	}
}

func TestPagesShowSites(t *testing.T) {
	base := webtest.New(t, nil, strings.Replace(webtest.Blog, "publish: 80", "url: [https://blog.test, 'http://*.blog.test']", 1)).Serve(webtest.Operator)
	home := fetch(t, base+"/ui/", nil)
	if home.says(http.StatusOK, "blog.test blog/web 600 2.0%", "being ordered", "none (HTTP)"); strings.Count(home.body, `rel="noreferrer"`) != 1 {
		t.Errorf("only the URL without a wildcard must be a link:\n%s", home.body)
	}
	fetch(t, base+"/ui/t/blog", nil).says(http.StatusOK, "Requests (per minute) peak 2,000", "Errors (% failed) peak 2", "Latency (p95, ms)",
		"127.0.0.1:8080 https://blog.test http://*.blog.test")
}

func TestTreeFilesNeedTheRoleOperate(t *testing.T) {
	base := webtest.Canary(t).Serve(web.Viewer{Rights: access.Rights{Role: access.View}})
	check := func(a answer) { a.says(http.StatusOK, "!web-2", "!THEME", "!winter", "!…") }
	crawl(t, base, check)
	check(fetch(t, base+"/ui/t/blog?tab=file", nil).says(http.StatusOK, "role operate to read tree files"))
	check(fetch(t, base+"/ui/t/blog?tab=revisions", nil).says(http.StatusOK, "blog/web changed"))
}

func TestDependenciesOnOtherTreesNeedRightsForThem(t *testing.T) {
	c := webtest.New(t, nil, webtest.Blog, "{name: mail, after: blog/db, children: [{id: send, run: x, uses: {DB: blog/db}}]}")
	fetch(t, c.Serve(webtest.Operator)+"/ui/t/mail", nil).says(http.StatusOK, "mail starts after blog/db running mail/send uses blog/db serving")
	base := c.Serve(web.Viewer{Rights: access.Rights{Role: access.View, Tree: "mail"}})
	fetch(t, base+"/ui/t/mail", nil).says(http.StatusOK, "!Dependencies")
	fetch(t, base+"/ui/n/n1", nil).says(http.StatusOK, "!blog/web", "!blog, revision")
}

func TestTreeFilesStayTextAndAreLimited(t *testing.T) {
	c := webtest.New(t, nil, "{name: big, children: [{id: a, run: x}]}")
	file := "name: big\nchildren:\n  - {id: a, run: [x, " + strconv.Quote(webtest.Markup) + "]}\n"
	for i := range 100 {
		file += fmt.Sprintf("  - {id: c%d, run: %s}\n", i, strings.Repeat("x", 3000))
	}
	c.Apply(file)
	for tab, text := range map[string]string{"file": "only its beginning", "revisions": "selfware-node rollout diff big 1 2"} {
		a := fetch(t, c.Serve(webtest.Operator)+"/ui/t/big?tab="+tab, nil).says(http.StatusOK, text, "<img src=x", "!c99 added", "!id: c99")
		if strings.Contains(a.body, "<img") {
			t.Errorf("the tab %s has markup from the tree file", tab)
		}
	}
}

func TestRollingBackToAChosenRevision(t *testing.T) {
	c := webtest.New(t, nil, webtest.Pay)
	for _, program := range []string{"worker-2", "worker-3"} {
		c.Apply(strings.Replace(webtest.Pay, "worker-1", program, 1))
		c.Pass(time.Minute)
	}
	base := c.Serve(webtest.Operator)
	fetch(t, base+"/ui/do/rollout-revert?target=pay&version=x", nil).says(http.StatusOK, "a revision must be a whole number")
	fetch(t, base+"/ui/do/rollout-revert?target=pay&version=1", nil).says(http.StatusOK, "Roll back pay to revision 1").confirm().says(http.StatusOK, "Accepted")
	c.Pass(time.Minute)
	fetch(t, base+"/ui/c/pay/worker", nil).says(http.StatusOK, "Revision 4 (current) Command worker-1")
	fetch(t, base+"/ui/t/pay?tab=revisions", nil).says(http.StatusOK, "It is a rollback to revision 1")
}

func TestHomePageShowsMoves(t *testing.T) {
	const file = "{edition: 2, name: app, strategy: rest_for_one, children: [{id: plain, run: x, nodes: [n3, n2]}, " +
		"{id: single, run: x, nodes: [n3, n2], exclusive: true}, {id: later, run: x, nodes: [n3, n2]}]}"
	for name, faults := range map[string][]spec.Fault{"lost": {{At: 70 * time.Second, Node: "n3"}}, "drained": nil} {
		t.Run(name, func(t *testing.T) {
			c := webtest.New(t, faults, file)
			if faults == nil {
				if err := c.Submit(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n3", On: true}}); err != nil {
					t.Fatal(err)
				}
			}
			c.Pass(100 * time.Second)
			base := c.Serve(webtest.Operator)
			fetch(t, base+"/ui/", nil).says(http.StatusOK, "app/plain from n3", "app/single from n3", "app/plain to n2", "app/single to n2", "app/later from n3")
			c.Pass(3 * time.Minute)
			fetch(t, base+"/ui/", nil).says(http.StatusOK, "app/plain app/single", "!from n3", "!to n2")
		})
	}
}

func TestPortsAndVolumesOfALostNode(t *testing.T) {
	c := webtest.New(t, []spec.Fault{{At: 2 * time.Minute, Node: "n1"}}, webtest.Blog)
	c.Pass(5 * time.Minute)
	fetch(t, c.Serve(webtest.Operator)+"/ui/t/blog", nil).says(http.StatusOK, "unavailable: its node is lost", "uses blog/db holding", "!10.0.0.1:80")
}

func TestLostNodeComesBeforeItsConsequences(t *testing.T) {
	base := webtest.LostDatabase(t).Serve(webtest.Operator)
	cards := regexp.MustCompile(`( consequence)?" data-key="([^"]+)" data-problem`)
	const group = "node_lost:n1, volume_unavailable:blog/data consequence, not_ready:blog/web consequence"
	for page, want := range map[string]string{
		"/ui/":             group + ", tree_failed:pay",
		"/ui/n/n1":         group,
		"/ui/t/blog":       group,
		"/ui/c/blog/web/1": "node_lost:n1, not_ready:blog/web consequence",
		"/ui/t/pay":        "tree_failed:pay",
	} {
		var got []string
		for _, card := range cards.FindAllStringSubmatch(fetch(t, base+page, nil).body, -1) {
			got = append(got, card[2]+card[1])
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s has %q, want %s", page, got, want)
		}
	}
}

func TestChildOnALostNodeIsNotShownAsRunning(t *testing.T) {
	c := webtest.New(t, nil, webtest.Shop)
	lost := fsm.NodeRef{ID: "n3", Leased: true}
	c.View(func(v fsm.View) { lost.Boot = v.Roster().Node(lost.ID).Boot })
	if err := c.Submit(fsm.Command{Type: fsm.TypeNodeLost, Node: &lost}); err != nil {
		t.Fatal(err)
	}
	base := c.Serve(webtest.Operator)
	fetch(t, base+"/ui/t/shop", nil).says(http.StatusOK, "api last seen on n3", "runs 8 of 12")
	fetch(t, base+"/ui/c/shop/web/api", nil).says(http.StatusOK, "api was last seen on n3")
}

func TestHomePageFoldsButKeepsProblemsVisible(t *testing.T) {
	var files []string
	for i := range 14 {
		files = append(files, fmt.Sprintf("{name: t%02d, children: [{id: w, run: x, replicas: 20}]}", i))
	}
	c := webtest.New(t, nil, files...)
	c.End("t13/w/17", webtest.OutOfMemory)
	fetch(t, c.Serve(webtest.Operator)+"/ui/", nil).says(http.StatusOK, "20 replicas w/17 running", "19 more 19 running", "20 children 20 running", "t13 × ", "All trees, with 2 more")
}

func TestAFailedRevisionIsMarked(t *testing.T) {
	file := strings.Replace(webtest.Pay, "auto_revert: false", "auto_revert: true", 1)
	c := webtest.New(t, nil, file)
	c.Apply(strings.Replace(file, "worker-1", "worker-2", 1))
	c.Pass(5 * time.Second)
	c.End("pay/worker", webtest.Exit3)
	c.Pass(time.Minute)
	base := c.Serve(webtest.Operator)
	for _, page := range []string{"/ui/t/pay?tab=revisions", "/ui/do/rollout-revert?target=pay&version=2"} {
		fetch(t, base+page, nil).says(http.StatusOK, "Revision 2 failed, and was rolled back: pay/worker", "!Revision 1 failed")
	}
	fetch(t, base+"/ui/c/pay/worker", nil).says(http.StatusOK, "pay, revision 2 pay, revision 3")
}

func TestStageWithoutRunningChildren(t *testing.T) {
	c := webtest.New(t, nil, `name: app
strategy: rest_for_one
children:
  - {id: stage-1, supervisor: {}, children: [{id: db, run: x}, {id: cache, run: x}]}
  - {id: stage-2, supervisor: {}, children: [{id: web, run: x}]}
`)
	page := c.Serve(webtest.Operator) + "/ui/t/app"
	c.Verb("stop", "app/stage-1/db", "")
	c.Pass(time.Second)
	fetch(t, page, nil).says(http.StatusOK, "starts after app/stage-1 running")
	c.Verb("stop", "app/stage-1/cache", "")
	c.Pass(time.Second)
	fetch(t, page, nil).says(http.StatusOK, "starts after app/stage-1 no child runs")
}

func TestPagesSayWhatAStartWaitsFor(t *testing.T) {
	c := webtest.New(t, nil, `name: app
strategy: rest_for_one
children:
  - {id: stage-1, supervisor: {}, children: [{id: db, run: x, min_uptime: 5m}]}
  - {id: stage-2, supervisor: {}, children: [{id: web, run: x}]}
`)
	base := c.Serve(webtest.Operator)
	fetch(t, base+"/ui/t/app", nil).says(http.StatusOK, "app/stage-2 starts after app/stage-1 starting", "waits for the children that start before it", "!If a child crashes")
	fetch(t, base+"/ui/c/app/stage-1/db", nil).says(http.StatusOK, "Its start waits: its startup check has not passed: 503.")
}
