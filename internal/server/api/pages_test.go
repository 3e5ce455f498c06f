package api_test

import (
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/server/web"
)

var asForm = header("Content-Type", "application/x-www-form-urlencoded")

func wantPage(t *testing.T, res *http.Response, status int, text string) string {
	t.Helper()
	body := read(t, res)
	if policy := res.Header.Get("Content-Security-Policy"); res.StatusCode != status || !strings.Contains(body, text) || policy != web.Policy {
		_, main, _ := strings.Cut(body, "<main>")
		t.Errorf("%s: %s with the policy %q, want %d and %q: %.1500s", res.Request.URL, res.Status, policy, status, text, main)
	}
	return body
}

// confirmed opens a dialog as root, and returns its form as Yes sends it.
func (m *member) confirmed(t *testing.T, dialog string) string {
	t.Helper()
	form, page := url.Values{"answer": {"yes"}}, wantPage(t, m.getAsRoot(t, "GET", "/ui/do/"+dialog, ""), 200, "selfware-node")
	for _, f := range regexp.MustCompile(`<input [^>]*name="(\w+)"[^>]* value="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		form.Set(f[1], html.UnescapeString(f[2]))
	}
	form.Set("why", "a reason")
	return form.Encode()
}

func TestEveryActionOfThePagesReachesTheLeader(t *testing.T) {
	w := closedWorld(t, 2)
	const pool = "name: jobs\nupdate: {parallel: 1}\nchildren: [{id: a, run: v1}, {id: p, pool: {size: 1, max: 5, template: {run: x}}},\n" +
		"  {id: n, pool: {named: true, template: {run: x}}}]"
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, pool)})
	w.start("jobs/a", w.nodes[0], 7)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, strings.Replace(pool, "v1", "v2", 1))})
	ask, ann := w.nodes[1].tls(t), w.grant(access.Grant{Name: "ann", Role: access.Operate})
	for _, dialog := range []string{
		"move?target=shop/store", "restart?target=shop", "pause?target=shop", "resume?target=shop", "reset?target=shop", "stop?target=shop", "start?target=shop",
		"rollout-pause?target=jobs", "rollout-resume?target=jobs", "rollout-revert?target=jobs", "scale?target=jobs/p&size=3",
		"rollout-revert?target=jobs&version=2", "instances-add?target=jobs/n&instances=acme+bolt", "instances-remove?target=jobs/n&instances=bolt",
		"drain?target=n2", "undrain?target=n2", "pause-node?target=n2&for=5m", "resume-node?target=n2",
	} {
		before := w.lastIndex()
		if status, body := ask("POST", "/ui/do/"+dialog, w.nodes[1].confirmed(t, dialog), ann, asForm); status != 200 || w.lastIndex() != before+1 {
			t.Errorf("%s: %d, %d entries: %s", dialog, status, w.lastIndex()-before, body)
		}
	}
	wantPage(t, get(t, "GET", "http://"+w.nodes[0].addr+"/ui/time", ""), 200, "ann (dashboard: a reason)")
}

func TestPagesHaveTheRightsOfTheAPI(t *testing.T) {
	w := closedWorld(t, 2)
	w.nodes[1].logs.write("shop/store", "stdout", "its output")
	m := w.nodes[0]
	ask, stop := m.tls(t), m.confirmed(t, "stop?target=shop")
	for _, c := range []struct {
		who        func(*http.Request)
		look, stop int
	}{
		{header("X-Selfware-Here", "true"), 401, 401},
		{bearer("wrong"), 401, 401},
		{w.grant(access.Grant{Name: "viewer", Role: access.View}), 200, 403},
		{w.grant(access.Grant{Name: "other", Role: access.Operate, Tree: "sho"}), 404, 403},
		{w.grant(access.Grant{Name: "ann", Role: access.Operate, Tree: "shop"}), 200, 200},
	} {
		look, page := ask("GET", "/ui/c/shop/store", "", c.who)
		stopped, _ := ask("POST", "/ui/do/stop", stop, c.who, asForm)
		if output := strings.Contains(page, "its output"); look != c.look || stopped != c.stop || output != (c.stop == 200) {
			t.Errorf("look %d, stop %d, output %v; want %d and %d", look, stopped, output, c.look, c.stop)
		}
	}
	wantPage(t, get(t, "GET", m.web.URL+"/ui/", "", bearer("ann")), 401, "without encryption")
	wantPage(t, get(t, "GET", m.web.URL+"/ui/live?page=/ui/", ""), 401, "dashboard")
}

func TestPagesActOnlyOnRequestsOfTheirOwn(t *testing.T) {
	w := shopWorld(t, 1)
	ann := w.grant(access.Grant{Name: "ann", Role: access.Operate})
	m, before := w.nodes[0], w.lastIndex()
	stop, here := m.confirmed(t, "stop?target=shop"), "http://"+m.addr+"/ui/do/stop"
	wantPage(t, get(t, "POST", here, stop, asForm, header("X-Forwarded-For", "10.0.0.9")), 401, "requires a login")
	for _, h := range [][2]string{{"Origin", "http://other.example"}, {"Origin", "null"}, {"Sec-Fetch-Site", "same-site"}} {
		wantPage(t, get(t, "POST", here, stop, asForm, ann, header(h[0], h[1])), 403, "")
	}
	if wantPage(t, get(t, "GET", here+"?"+stop, "", ann), 200, "Stop shop"); w.lastIndex() != before {
		t.Error("something was done")
	}
	wantPage(t, get(t, "POST", here, stop, asForm, ann), 200, "Accepted")
}

func TestPageForAnUnknownHost(t *testing.T) {
	m := shopWorld(t, 1, func(c *setup) { c.MoreHosts = func() []string { return []string{"Known.lan"} } }).nodes[0]
	open := func(host string) *http.Response {
		return get(t, "GET", "http://"+m.addr+"/", "", header("Accept", "text/html"), func(r *http.Request) { r.Host = host })
	}
	wantPage(t, open("new.lan:7402"), 403, "--api-name</span> <span>new.lan<")
	wantPage(t, open("$(id)"), 403, "--api-name</span> <span>NAME<")
	wantPage(t, open("known.lan:7402"), 200, "shop")
}

func TestPagesOfANodeWithoutAReplicaComeFromTheLeader(t *testing.T) {
	w := closedWorld(t, 2, func(c *setup) {
		c.Peers = func() []api.RaftServer { return []api.RaftServer{{ID: "NODE1ID", Voter: true}} }
	})
	m := w.nodes[1]
	wantPage(t, get(t, "GET", m.web.URL+"/ui/", ""), 401, "requires a login")
	wantPage(t, m.getAsRoot(t, "POST", "/ui/do/stop", m.confirmed(t, "stop?target=shop"), asForm), 200, "Accepted")
	w.lead(nil)
	wantPage(t, get(t, "GET", "http://"+m.addr+"/ui/", ""), 503, "a node that votes")
	wantPage(t, w.nodes[0].getAsRoot(t, "GET", "/ui/t/shop", ""), 200, "Actions are off")
}

func TestPagesLeaveStreamsToTheCommandLine(t *testing.T) {
	base := shopWorld(t, 1, func(c *setup) { c.MaxStreams = 4 }).nodes[0].web.URL
	const live = "/ui/live?page=/ui/"
	for i, path := range []string{live, live, live, live, "/v1/events/stream"} {
		res := get(t, "GET", base+path, "")
		defer res.Body.Close()
		if (res.StatusCode == 200) == (i == 3) {
			t.Errorf("stream %d: %s", i, res.Status)
		}
	}
}

// invited returns the pages of the second node, and a form with which ann can log in there.
func (w *world) invited() (*httptest.Server, url.Values) {
	word := access.Login{Addresses: []string{"n1"}, Invitation: [32]byte{1}}
	ann := access.Grant{Name: "ann", Role: access.View, Invitation: access.Hash(word.InvitationText()), Invited: 100 * time.Hour}
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &ann}})
	site := httptest.NewTLSServer(w.nodes[1].server.Handler())
	w.t.Cleanup(site.Close)
	site.Client().Jar, site.Client().Timeout = must(cookiejar.New(nil))(w.t), time.Minute
	return site, url.Values{"word": {word.Encode()}}
}

func TestABrowserLogsInAtAFollowerThatIsBehind(t *testing.T) {
	w := closedWorld(t, 2)
	site, form := w.invited()
	defer time.AfterFunc(300*time.Millisecond, w.holdBack(w.nodes[1])).Stop()
	wantPage(t, must(site.Client().PostForm(site.URL+"/ui/login", form))(t), 200, "shop")
}

func TestABrowserLogsInToPagesOnce(t *testing.T) {
	w := closedWorld(t, 2)
	site, form := w.invited()
	browser := site.Client()
	wantPage(t, get(t, "POST", w.nodes[1].web.URL+"/ui/login", form.Encode(), asForm), 403, "https")
	wantPage(t, get(t, "GET", w.nodes[1].web.URL+"/ui/login", "", header("X-Forwarded-For", "10.0.0.9")), 200, "a proxy must also use HTTPS to the node")
	wantPage(t, must(browser.Get(site.URL+"/ui/"))(t), 401, "Log in")
	res := must(browser.PostForm(site.URL+"/ui/login", form))(t)
	wantPage(t, res, 200, "shop")
	if cookie := res.Request.Response.Header.Get("Set-Cookie"); !strings.HasSuffix(cookie, "HttpOnly; Secure; SameSite=Strict") {
		t.Errorf("the cookie is %s", cookie)
	}
	wantPage(t, must(browser.PostForm(site.URL+"/ui/login", form))(t), 403, "used once")
	if body := read(t, must(browser.Get(site.URL+"/v1/status"))(t)); !strings.Contains(body, apitype.CodeUnauthorized) {
		t.Errorf("the cookie counts for the API: %s", body)
	}
	stream := must(browser.Get(site.URL + "/ui/live?page=/ui/"))(t)
	defer stream.Body.Close()
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: "ann"}})
	if _, err := io.Copy(io.Discard, stream.Body); err != nil || stream.StatusCode != 200 {
		t.Errorf("the stream (%s) does not end with its grant: %v", stream.Status, err)
	}
}
