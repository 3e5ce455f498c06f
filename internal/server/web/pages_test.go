package web_test

import (
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/webtest"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

type answer struct {
	t      *testing.T
	url    string
	status int
	body   string
}

// fetch gets a page, or posts a form to it. header has pairs of names and values.
func fetch(t *testing.T, address string, form url.Values, header ...string) answer {
	t.Helper()
	r, err := http.NewRequest(http.MethodGet, address, strings.NewReader(form.Encode()))
	if err != nil {
		t.Fatal(err)
	}
	if form != nil {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	r.Host = r.Header.Get("Host")
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	if got := res.Header.Get("Content-Security-Policy"); got != web.Policy {
		t.Errorf("%s has the policy %q", address, got)
	}
	return answer{t, address, res.StatusCode, string(body)}
}

var (
	inline = regexp.MustCompile(`(?s)</?(a|time)\b[^>]*>|<head>.*</head>|<template.*</template>|<p id="cut".*?</p>`)
	tags   = regexp.MustCompile(`(<[^>]*>|\s)+`)
	hrefs  = regexp.MustCompile(`(?:href|src)="(/[^"#]*)`)
)

func (a answer) text() string {
	return html.UnescapeString(tags.ReplaceAllString(inline.ReplaceAllString(a.body, ""), " "))
}

// says checks the status, and that the page has some texts; one that begins with ! it must not have.
func (a answer) says(status int, texts ...string) answer {
	a.t.Helper()
	text := a.text()
	if a.status != status {
		a.t.Errorf("%s: status %d, want %d: %.2000s", a.url, a.status, status, text)
	}
	for _, want := range texts {
		if words, not := strings.CutPrefix(want, "!"); strings.Contains(text, words) == not {
			a.t.Errorf("%s: want %q in %.2000s", a.url, want, text)
		}
	}
	return a
}

// crawl visits all pages that links lead to; of those that differ only in their parameters' values, one.
func crawl(t *testing.T, base string, visit func(answer)) {
	seen, values := map[string]bool{}, regexp.MustCompile(`=[^&]*|/\d+`)
	for todo := []string{"/ui/"}; len(todo) > 0; todo = todo[1:] {
		a := fetch(t, base+todo[0], nil).says(http.StatusOK)
		visit(a)
		for _, m := range hrefs.FindAllStringSubmatch(a.body, -1) {
			next := html.UnescapeString(m[1])
			if kind := values.ReplaceAllString(next, ""); !seen[kind] && !strings.HasPrefix(next, "/ui/app.") {
				seen[kind], todo = true, append(todo, next)
			}
		}
	}
	if len(seen) < 12 {
		t.Errorf("only %d pages were found", len(seen))
	}
}

func TestWhatThePagesSay(t *testing.T) {
	base := webtest.Night(t).Serve(webtest.Operator)
	for page, texts := range map[string][]string{
		"/":          {"1 critical", "pay has stopped", "permission denied", "selfware-node start pay", "n3 lost", "pay 0 of 3 running", "shop 12 of 12 running"},
		"/ui/trees":  {"pay 0 of 3 1 3 shop 12 of 12 1 4"},
		"/ui/nodes":  {"n3 0 is unreachable", "1.7 of 8 cores used"},
		"/ui/t/shop": {"shop runs 12 of 12 children", "204 of 256", "3 of 5 in 1 min", "!pay"},
		"/ui/t/pay":  {"stopped since pay gave up: pay/worker", "gateway stopped rev 1 worker failed"},
		"/ui/c/shop/web/api": {
			"out of memory", "node lost", "At the next crash, shop/web/api restarts after", "11 children in all",
			"shop stops, and starts again after 30 s", "limits: {memory: 384MiB}", "listening on :8080",
		},
		"/ui/c/shop/web/mail":                    {"There are no lines", "peaked at 221 MiB", "limits: {memory: 336MiB}"},
		"/ui/c/shop/web/mail?log=siblings&q=0.4": {"api | cache: 0.4", "!listening"},
		"/ui/c/pay/worker":                       {"pay/worker has failed", "Start…", "!At the next crash"},
		"/ui/n/n3":                               {"n3 is unreachable", "node n3 is lost", "ago: it was declared lost after"},
		"/ui/n/n1":                               {"n1 leads, and has", "voter", "Drain…"},
		"/ui/time?path=pay":                      {"pay gives up", "tree pay is new", "!shop"},
		"/ui/time?at=1":                          {"node n1 joined", "The newest", "!gives up"},
		"/ui/find?q=WEB+ap":                      {"shop/web/api", "!mail"},
		"/ui/find?q=pay&open":                    {"pay runs 0 of 3"},
	} {
		fetch(t, base+page, nil).says(http.StatusOK, texts...)
	}
	for _, page := range []string{"/ui/x", "/ui/t/", "/ui/t/none", "/ui/c/shop/none", "/ui/n/", "/ui/n/n9", "/ui/time?at=x", "/ui/do/delete?target=shop", "/ui/do/stop"} {
		fetch(t, base+page, nil).says(http.StatusNotFound)
	}
	fetch(t, base+"/ui/n/n1?page=-99999999999999999999", nil).says(http.StatusOK)
}

func TestWithoutAQuorumPagesTellTheirAgeAndOfferNothing(t *testing.T) {
	c := webtest.New(t, []spec.Fault{{At: 2 * time.Minute, Node: "n2"}, {At: 2 * time.Minute, Node: "n3"}}, webtest.Shop)
	base := c.Serve(webtest.Operator)
	fetch(t, base+"/ui/", nil).says(http.StatusOK, "All right. 12 of 12", "live at")
	c.Pass(100 * time.Second)
	fetch(t, base+"/ui/t/shop", nil).says(http.StatusOK, "no quorum", "01:22:00 UTC, 40 s ago", "Actions are off", "last seen on n3", "!live at", "!Restart…")
	fetch(t, base+"/ui/do/stop?target=shop", nil).says(http.StatusForbidden, "Actions are off")
}

func TestTextStaysText(t *testing.T) {
	base, shown := webtest.Hostile(t).Serve(webtest.Operator), 0
	check := func(a answer) {
		for _, bad := range []string{"<img", "<script>", "\x1b", "\u202e", "ZgotmplZ", " style="} {
			if strings.Contains(a.body, bad) {
				t.Errorf("%s has %q", a.url, bad)
			}
		}
		shown += strings.Count(a.text(), `</script>\x1b[31m\u202e`)
	}
	crawl(t, base, check)
	for _, page := range []string{"/ui/t/", "/ui/n/", "/ui/find?q=", "/ui/time?path=", "/ui/c/pay/worker?q=", "/ui/do/stop?target=", "/ui/do/move?target=shop&to="} {
		check(fetch(t, base+page+url.QueryEscape(webtest.Markup), nil))
	}
	if shown < 10 {
		t.Errorf("the text is shown %d times", shown)
	}
}

func TestNoPageShowsMoreThanTheRightsAllow(t *testing.T) {
	c := webtest.Night(t)
	c.End("shop/web/mail", tree.ChildEvent{Type: tree.EventCrashed, Detail: `before_start failed, and wrote "the \"password\" is swordfish"`})
	fetch(t, c.Serve(webtest.Operator)+"/ui/time", nil).says(http.StatusOK, "swordfish")
	crawl(t, c.Serve(web.Viewer{Rights: access.Rights{Role: access.View}}), func(a answer) {
		a.says(http.StatusOK, "!swordfish", "!permission denied", "!cache:", "!…")
	})
	base := c.Serve(web.Viewer{Rights: access.Rights{Role: access.Operate, Tree: "shop"}})
	crawl(t, base, func(a answer) { a.says(http.StatusOK, "!pay", "!Drain…") })
	fetch(t, base+"/ui/c/pay/worker", nil).says(http.StatusNotFound, "!denied")
	fetch(t, base+"/ui/time?path=pay", nil).says(http.StatusOK, "!worker")
	fetch(t, base+"/ui/find?q=worker", nil).says(http.StatusOK, "!pay")
	fetch(t, base+"/ui/do/start?target=pay", nil).says(http.StatusForbidden)
	fetch(t, base+"/ui/do/drain?target=n1", nil).says(http.StatusForbidden)
}

// weigh checks a page with all that it loads, compressed.
func weigh(t *testing.T, base, page string, most int) {
	t.Helper()
	parts, size := []string{page}, 0
	for _, m := range regexp.MustCompile(`(?:<link [^>]*href|src)="([^"]*)`).FindAllStringSubmatch(fetch(t, base+page, nil).body, -1) {
		parts = append(parts, m[1])
	}
	for _, part := range parts {
		size += len(fetch(t, base+part, nil, "Accept-Encoding", "gzip").says(http.StatusOK).body)
	}
	if t.Logf("%s: %d requests, %d bytes", page, len(parts), size); len(parts) != 3 || size > most {
		t.Errorf("want 3 requests and at most %d bytes", most)
	}
}

func TestSizeOfTheFirstScreen(t *testing.T) {
	weigh(t, webtest.Night(t).Serve(webtest.Operator), "/ui/", 40<<10)
}

func TestTenThousandChildren(t *testing.T) {
	need.NotShort(t)
	c := webtest.New(t, nil, webtest.Crawl(10000))
	c.Verb("stop", "crawl/eu/12", "")
	c.Pass(time.Minute)
	base := c.Serve(webtest.Operator)
	for _, page := range []string{"/ui/", "/ui/t/crawl", "/ui/t/crawl?show=nodes", "/ui/t/crawl?show=all", "/ui/n/n1", "/ui/time"} {
		weigh(t, base, page, 60<<10)
	}
	if a := fetch(t, base+"/ui/t/crawl", nil).says(http.StatusOK, "crawl/eu 3,999 3,999"); !strings.Contains(a.body, `data-cells="11u1s3988u"`) {
		t.Errorf("the strips are %q", regexp.MustCompile(`data-cells="\w*`).FindAllString(a.body, -1))
	}
	fetch(t, base+"/ui/c/crawl/us?show=all&page=3", nil).says(http.StatusOK, "201 to 300 of 3,000", "crawl/us/250", "!crawl/us/150")
}

func TestLimitsOfTheLog(t *testing.T) {
	c := webtest.New(t, nil, webtest.Shop)
	for range 600 {
		c.Write("shop/store", "a line")
	}
	c.Write("shop/store", strings.Repeat("x", 2005))
	a := fetch(t, c.Serve(webtest.Operator)+"/ui/c/shop/store?log=siblings&more", nil).says(http.StatusOK, "[and 5 more bytes]", "lines of 10 children")
	if got := strings.Count(a.body, "| a line"); got != 499 {
		t.Errorf("%d short lines, want 499", got)
	}
}

func TestNodesWithoutACapacityHaveRoom(t *testing.T) {
	c := webtest.New(t, []spec.Fault{{At: 2 * time.Minute, Leader: "down", For: time.Minute}}, "name: shop\nchildren:\n  - {id: web, run: ./web, memory: 1GiB}\n")
	c.Pass(time.Hour) // in their new sessions the nodes are those of any simulation
	fetch(t, c.Serve(webtest.Operator)+"/ui/", nil).says(http.StatusOK, "the cluster can lose any one node")
}

// TestNarrowAxisHasOneLabelForTheWindow: on a phone, "last 10 min" and "now" would overlap.
func TestNarrowAxisHasOneLabelForTheWindow(t *testing.T) {
	a := fetch(t, webtest.Night(t).Serve(webtest.Operator)+"/ui/c/shop/web/api", nil).says(http.StatusOK)
	if !strings.Contains(a.body, `class="wide">now</text>`) {
		t.Error(`the label "now" is also shown on narrow screens`)
	}
}

func TestPageOfAWorkerShowsItsImage(t *testing.T) {
	c := webtest.New(t, nil, `{name: shop, children: [{id: db, image: "redis:7", dir: /data}, {id: sh, image: app, entrypoint: sh, run: a.sh}]}`)
	base := c.Serve(webtest.Operator)
	fetch(t, base+"/ui/c/shop/db", nil).says(http.StatusOK, "Image redis:7", "Folder /data", "!Command")
	fetch(t, base+"/ui/c/shop/sh", nil).says(http.StatusOK, "Image app", "Command sh a.sh")
	fetch(t, c.Serve(web.Viewer{Rights: access.Rights{Role: access.View}})+"/ui/c/shop/sh", nil).says(http.StatusOK, "Image app", "!a.sh")
}
