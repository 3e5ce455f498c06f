package httpstest

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

const privateURL = "url: https://shop.test"

// TestPlannedOperationsFailNoRequest checks P31, for replicas and for a single instance.
func TestPlannedOperationsFailNoRequest(t *testing.T) {
	c := startCluster(t, 3)
	c.applyPrivateShop(c.shop("1", 3, privateURL))
	l := c.startLoad(sendNumbered)
	c.Apply(c.shop("2", 3, privateURL))
	c.do("drain", "n2")
	c.do("undrain", "n2")
	c.upgradeAll()
	c.Apply(strings.Replace(c.shop("2", 1, privateURL), "{min_ready", "{order: stop_first, min_ready", 1))
	for range 3 {
		before := lab.Workers(c.Settled())["shop/web/1"]
		c.do("move", "shop/web/1")
		c.Wait("the move", func(s apitype.Status) string {
			if now := lab.Workers(s)["shop/web/1"]; now.Node == before.Node || now.Status != "running" {
				return "it is " + string(now.Status) + " on " + now.Node
			}
			return ""
		})
		l.awaitMore(t, 50)
	}
	for _, n := range c.Nodes {
		poll.Until(t, "the exit of the previous relay of "+n.Name, func() bool { return len(n.RelayPIDs()) == 1 })
	}
	if failures := l.stop(); len(failures) > 0 {
		t.Errorf("P31: %d of %d requests failed, the first with: %v", len(failures), l.sent.Load(), failures[0])
	}
	t.Logf("%d requests", l.sent.Load())
	c.expectNoRepeatedPost()
}

func TestCrashesRepeatNoPost(t *testing.T) {
	c := startCluster(t, 3)
	c.applyPrivateShop(c.shop("1", 3, privateURL))
	l := c.startLoad(sendNumbered)
	for _, worker := range lab.Workers(c.Settled()) {
		l.awaitMore(t, 100)
		syscall.Kill(worker.PID, syscall.SIGKILL)
	}
	l.awaitMore(t, 100)
	for _, err := range l.stop() {
		if !strings.HasPrefix(err.Error(), "POST") {
			t.Errorf("a GET was not repeated on another instance: %v", err)
		}
	}
	c.expectNoRepeatedPost()

	for _, pid := range c.Nodes[1].RelayPIDs() {
		syscall.Kill(pid, syscall.SIGKILL)
	}
	c.awaitAnswer(c.Nodes[1], "https://shop.test/")
	c.Kill(c.Nodes[2])
	c.awaitAnswer(c.Nodes[0], "https://shop.test/")
	c.Start(c.Nodes[2])
	c.awaitAnswer(c.Nodes[2], "https://shop.test/")
}

// TestPageFindsItsScriptDuringUpdate uses a canary, so that both revisions serve for as long as the test needs.
func TestPageFindsItsScriptDuringUpdate(t *testing.T) {
	c := startCluster(t, 1)
	c.applyPrivateShop(c.shop("1", 2, privateURL))
	c.Submit(strings.Replace(c.shop("2", 2, privateURL), "{min_ready: 3s", "{canary: 1, min_ready: 0s", 1))
	c.Wait("the canary", func(s apitype.Status) string {
		if r := s.Trees[0].Rollout; r == nil || r.Status == "updating" {
			return "the update has not paused"
		}
		return ""
	})
	client, pages := c.clientVia(c.Nodes[0], true), make(map[string]int)
	poll.Until(t, "pages of both revisions", func() bool {
		revision, _, err := fetch(client, http.MethodGet, "https://shop.test/")
		if err == nil {
			_, _, err = fetch(client, http.MethodGet, "https://shop.test/app-"+revision+".js")
		}
		if err != nil {
			t.Fatal(err)
		}
		pages[revision]++
		return min(pages["1"], pages["2"]) >= 10
	})
	if _, answer, _ := fetch(client, http.MethodGet, "https://shop.test/app-3.js"); answer.StatusCode != http.StatusNotFound {
		t.Errorf("a script of no revision: %s", answer.Status)
	}
}

func TestRequestsAreCountedAndLogged(t *testing.T) {
	c := startCluster(t, 3)
	c.Apply(c.shop("1", 1, "url: http://shop.test"))
	for _, n := range c.Nodes {
		c.awaitAnswer(n, "http://shop.test/?password=hidden")
		fetch(c.clientVia(n, false), http.MethodGet, "http://shop.test/missing")
	}
	poll.Until(t, "the requests of all nodes", func() bool { return c.urls().URLs[0].Requests >= 6 })
	lines := c.do("logs", "--requests", "shop")
	c.expectText(lines, "GET shop.test/ 200 1B", "GET shop.test/missing 404", "shop/web/1 via n1", "via n2", "via n3")
	if strings.Contains(lines, "hidden") {
		t.Errorf("the log has a query:\n%s", lines)
	}
	if found := c.do("logs", "--requests", "--grep", " 404 ", "-n", "2", "shop/web"); strings.Count(found, "/missing") != 2 || strings.Count(found, "\n") != 2 {
		t.Errorf("--grep and -n found:\n%s", found)
	}
	page, _, _ := fetch(http.DefaultClient, http.MethodGet, c.Nodes[1].API()+"/metrics")
	c.expectText(page, `selfware_http_requests_total{tree="shop",url="shop.test",code="4xx"} 1`, `selfware_http_request_seconds_bucket{tree="shop",url="shop.test",le="+Inf"}`)
}

func TestSettingsChooseNodesAndPorts(t *testing.T) {
	c := startCluster(t, 1)
	c.applyPrivateShop(c.shop("1", 1, privateURL))
	n, before := c.Nodes[0], lab.Workers(c.Settled())["shop/web/1"].PID
	awaitHealth := func(want int) {
		poll.Until(t, fmt.Sprint("the health ", want), func() bool {
			_, answer, _ := fetch(http.DefaultClient, http.MethodGet, n.API()+"/v1/ports/shop/web/health")
			return answer != nil && answer.StatusCode == want
		})
	}
	awaitHealth(http.StatusOK)
	c.Apply(c.shop("1", 1, "url: [https://shop.test, https://second.test/], redirect_from: www.shop.test"))
	c.awaitAnswer(n, "https://second.test/")
	c.do("urls", "set", "--ports", "7080,7443")
	c.awaitAnswer(n, "https://shop.test:7443/")
	if _, answer, _ := fetch(c.clientVia(n, false), http.MethodGet, "http://www.shop.test:7080/a?b"); answer.Header.Get("Location") != "https://shop.test:7443/a?b" {
		t.Errorf("redirect_from: %s to %q", answer.Status, answer.Header.Get("Location"))
	}
	c.do("urls", "set", "--nodes", "role=edge")
	awaitHealth(http.StatusServiceUnavailable)
	poll.Until(t, "the problem", func() bool { return c.findProblem("sites_unserved") != nil })
	c.do("urls", "set", "--nodes", "", "--ports", "")
	c.awaitAnswer(n, "https://shop.test/")
	if now := lab.Workers(c.Settled())["shop/web/1"].PID; now != before {
		t.Errorf("the program was restarted: pid %d, then %d", before, now)
	}
}

// TestLocalNameIsServedOnLocalhost has nodes on other loopback addresses, as dev has.
func TestLocalNameIsServedOnLocalhost(t *testing.T) {
	c := startCluster(t, 2)
	c.Apply(c.shop("1", 1, "url: http://shop.localhost"))
	c.awaitAnswer(&lab.Node{Name: "any node", IP: "127.0.0.1"}, "http://shop.localhost/")
}

// TestContainerOnPort80 uses the port inside the container that the nodes listen on outside.
func TestContainerOnPort80(t *testing.T) {
	c := startCluster(t, 1)
	imagetest.NeedContainers(t)
	imagetest.LetContainersPass(t)
	image := imagetest.Nginx(t).Archive(t, "nginx:test")
	c.applyPrivateShop(fmt.Sprintf("edition: 2\nname: shop\nchildren: [{id: web, image: 'docker-archive:%s', ports: {http: {listen: 80, %s}}}]", image, privateURL))
	if server := c.awaitAnswer(c.Nodes[0], "https://shop.test/").Header.Get("Server"); !strings.HasPrefix(server, "nginx") {
		t.Errorf("the server is %q", server)
	}
}

func TestChromiumKeepsWebSocketAcrossUpgrade(t *testing.T) {
	c := startCluster(t, 2)
	need.Program(t, "chromium")
	c.applyPrivateShop(c.shop("1", 1, privateURL))
	entry := c.Nodes[0]
	if lab.Workers(c.Settled())["shop/web/1"].Node == entry.Name { // the WebSocket must pass through both relays
		entry = c.Nodes[1]
	}
	key := sha256.Sum256(c.awaitAnswer(entry, "https://shop.test/").TLS.PeerCertificates[0].RawSubjectPublicKeyInfo)
	browser := exec.Command("chromium", "--headless", "--no-sandbox", "--disable-gpu", "--remote-debugging-port=0", "--user-data-dir="+t.TempDir(),
		"--host-resolver-rules=MAP shop.test "+entry.IP, "--ignore-certificate-errors-spki-list="+base64.StdEncoding.EncodeToString(key[:]), "https://shop.test/page")
	browser.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := browser.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { syscall.Kill(-browser.Process.Pid, syscall.SIGKILL); browser.Wait() })
	awaitMessages := func() {
		goal := len(c.readNotes()) + 10
		poll.Until(t, "messages in the browser", func() bool { return len(c.readNotes()) >= goal || slices.Contains(c.readNotes(), "closed") })
	}
	awaitMessages()
	c.upgradeAll()
	awaitMessages()
	if notes := slices.Compact(c.readNotes()); !slices.Equal(notes, []string{"message-over-h2"}) {
		t.Errorf("the page has reported %q", notes)
	}
}
