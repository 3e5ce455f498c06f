package api_test

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/test/poll"
)

// closedWorld is a shopWorld whose API is closed. Who asks at addr of a member is on the same machine,
// who asks at web is on another one, in clear, and who asks at the address that tls gives encrypts.
func closedWorld(t *testing.T, n int, opts ...option) *world {
	t.Helper()
	w := shopWorld(t, n, opts...)
	w.createKeys()
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	w.isWebRemote.Store(true)
	return w
}

// grant gives somebody a credential that is their name.
func (w *world) grant(g access.Grant) func(*http.Request) {
	w.t.Helper()
	g.Hash = access.Hash(g.Name)
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &g}})
	return bearer(g.Name)
}

func bearer(credential string) func(*http.Request) {
	return header("Authorization", "Bearer "+credential)
}

// tls serves a member for callers on other machines that encrypt.
func (m *member) tls(t *testing.T) (ask func(method, path, body string, change ...func(*http.Request)) (int, string)) {
	t.Helper()
	web := httptest.NewTLSServer(m.server.Handler())
	t.Cleanup(web.Close)
	return func(method, path, body string, change ...func(*http.Request)) (int, string) {
		t.Helper()
		res := must(web.Client().Do(newRequest(t, method, web.URL+path, body, change...)))(t)
		return res.StatusCode, read(t, res)
	}
}

// values are for the parameters of routes.
var values = strings.NewReplacer("{name}", "shop", "{node}", "n1", "{path}", "shop/store")

// TestEveryRouteAsks who its caller is, but for those that need no role.
func TestEveryRouteAsks(t *testing.T) {
	w := closedWorld(t, 2)
	w.grant(access.Grant{Name: "late", Role: access.Admin, Until: 1})
	weak := w.grant(access.Grant{Name: "weak", Role: access.View})
	open := 0
	for _, m := range w.nodes {
		ask := m.tls(t)
		var doc document
		if err := json.Unmarshal([]byte(read(t, get(t, "GET", "http://"+m.addr+"/openapi.json", ""))), &doc); err != nil {
			t.Fatal(err)
		}
		for path, ops := range doc.Paths {
			for method, op := range ops {
				method, path := strings.ToUpper(method), values.Replace(path)
				if op.Role == "none" {
					open++
					continue
				}
				before := w.lastIndex()
				for who, header := range map[string]func(*http.Request){
					"nobody": func(*http.Request) {}, "empty": bearer(""), "unknown": bearer("x"), "ended": bearer("late"),
				} {
					code, body := ask(method, path, "", header)
					if code != 401 && code != 429 || strings.Contains(body, "redis") {
						t.Errorf("%s: %s %s (%s): %d %s", m.self.Name, method, path, who, code, body)
					}
				}
				if op.Role != "view" {
					if code, body := ask(method, path, "", weak); code != 403 || !strings.Contains(body, "weak has the role view") {
						t.Errorf("%s: %s %s with a weak credential: %d %s", m.self.Name, method, path, code, body)
					}
				}
				if now := w.lastIndex(); now != before {
					t.Errorf("%s %s has changed something", method, path)
				}
			}
		}
	}
	if open != 2*8 {
		t.Errorf("%d routes need no role on two nodes", open)
	}
}

// TestRootOnTheSameMachine may do everything over the socket, also through another node, and is recorded as it says.
func TestRootOnTheSameMachine(t *testing.T) {
	w := closedWorld(t, 2)
	for _, m := range w.nodes {
		res := m.getAsRoot(t, "POST", "/v1/pause", `{"path":"shop"}`, header(apitype.HeaderBy, "deploy"))
		if body := read(t, res); res.StatusCode != 200 || !strings.Contains(body, "deploy") {
			t.Errorf("%d %s", res.StatusCode, body)
		}
		res = m.getAsRoot(t, "POST", "/v1/resume", `{"path":"shop"}`)
		read(t, res)
		for _, name := range []string{"Forwarded", "X-Forwarded-For", "Via"} {
			res := get(t, "GET", "http://"+m.addr+"/v1/status", "", header(name, "10.0.0.9"))
			if body := read(t, res); res.StatusCode != 401 {
				t.Errorf("what a proxy of root's passes on (%s): %d %s", name, res.StatusCode, body)
			}
		}
	}
}

// TestAnotherAccountOnTheSameMachine may look.
func TestAnotherAccountOnTheSameMachine(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can become somebody else")
	}
	w := closedWorld(t, 2)
	dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
		runtime.LockOSThread() // the thread that makes a socket says whose it is
		defer runtime.UnlockOSThread()
		syscall.Setfsuid(4711)
		defer syscall.Setfsuid(0)
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	transport := &http.Transport{DialContext: dial}
	defer transport.CloseIdleConnections()
	ask := func(m *member, method, path, body string) (int, string) {
		res := must(transport.RoundTrip(newRequest(t, method, "http://"+m.addr+path, body)))(t)
		return res.StatusCode, read(t, res)
	}
	for _, m := range w.nodes {
		if code, body := ask(m, "GET", "/v1/status", ""); code != 200 {
			t.Errorf("%d %s", code, body)
		}
		if code, body := ask(m, "POST", "/v1/stop", `{"path":"shop"}`); code != 403 || !strings.Contains(body, "add 4711 --role operate --local") {
			t.Errorf("%d %s", code, body)
		}
	}
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &access.Grant{Name: "4711", Role: access.Operate, Local: true}}})
	if code, body := ask(w.nodes[1], "POST", "/v1/pause", `{"path":"shop"}`); code != 200 || !strings.Contains(body, "4711") {
		t.Errorf("with a grant: %d %s", code, body)
	}
}

// TestAViewerThroughAFollower: another node has no rights of its own to lend, whatever the request says.
func TestAViewerThroughAFollower(t *testing.T) {
	w := closedWorld(t, 2)
	ask, viewer := w.nodes[1].tls(t), w.grant(access.Grant{Name: "viewer", Role: access.View})
	if code, body := ask("GET", "/v1/status", "", viewer); code != 200 {
		t.Errorf("%d %s", code, body)
	}
	before := w.lastIndex()
	for name, value := range map[string]string{
		"X-Selfware-Caller": `{"root":true}`, "X-Selfware-Here": `{"role":"admin"}`, "X-Selfware-Forwarded": "NODE1ID",
		"X-Selfware-Go-Rights": `{"role":"admin"}`, "Upgrade": "h2c", "Connection": "Authorization", "X-Http-Method-Override": "GET",
	} {
		if code, body := ask("PUT", "/v1/trees/shop", shop, viewer, header(name, value)); code != 403 {
			t.Errorf("%s: %d %s", name, code, body)
		}
	}
	second := "DELETE /v1/trees/shop HTTP/1.1\r\nHost: n1\r\n\r\n"
	if code, body := ask("POST", "/v1/plan", second+second, viewer); code != 403 {
		t.Errorf("a request in a body: %d %s", code, body)
	}
	if now := w.lastIndex(); now != before {
		t.Error("something has changed")
	}
}

// TestCraftedPaths: judged is the very request that is answered.
func TestCraftedPaths(t *testing.T) {
	w := closedWorld(t, 2)
	for _, m := range w.nodes {
		for _, line := range []string{
			"GET //v1/status", "GET /v1//status", "GET /v1/health/../status", "GET /v1/epoch/../status", "GET /v1/epoch/..%2Fstatus",
			"GET /v1/%73tatus", "GET /v1/status/", "GET /v1/status?stale=true", "GET /v1/status%3Fstale=true", "GET http://n1/v1/status", "GET /v1/health%2F..%2Fstatus",
			"GET /v1/health;/../status", "HEAD /v1/status", "CONNECT /v1/status", "OPTIONS *", "GET *", "get /v1/status", "PUT /v1/trees/shop",
			"DELETE /v1/epoch/../trees/shop", "DELETE /v1/trees/%73hop", "GET /v1/epoch/shop%2F..%2F..%2Fstatus",
		} {
			conn := must(net.Dial("tcp", m.web.Listener.Addr().String()))(t)
			fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: n1\r\nConnection: close\r\n\r\n", line)
			conn.SetReadDeadline(time.Now().Add(10 * time.Second))
			res := must(http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: strings.Fields(line)[0]}))(t)
			if body := read(t, res); res.StatusCode == 200 && !strings.HasPrefix(line, "OPTIONS") || strings.Contains(body, "NODE1ID") {
				t.Errorf("%s: %s: %d %s", m.self.Name, line, res.StatusCode, body)
			}
			conn.Close()
		}
	}
	if w.treesNamed("shop") != 1 {
		t.Error("the tree has changed")
	}
}

// TestAPageInABrowserOfAnAdmin: the request has an admin's rights, but who asks is another web site.
func TestAPageInABrowserOfAnAdmin(t *testing.T) {
	w := closedWorld(t, 1)
	url, admin := "http://"+w.nodes[0].addr, w.grant(access.Grant{Name: "ann", Role: access.Admin})
	for name, change := range map[string]func(*http.Request){
		"a rebound name": host("evil.example"), "a page": header("Origin", "http://evil.example"), "no page": header("Origin", "null"),
		"a form": header("Sec-Fetch-Site", "cross-site"),
	} {
		res := get(t, "POST", url+"/v1/stop", `{"path":"shop"}`, admin, change, header("Content-Type", "text/plain"))
		if body := read(t, res); res.StatusCode != 403 {
			t.Errorf("%s: %d %s", name, res.StatusCode, body)
		}
	}
}

// TestACredentialInClear is refused, since others have seen it. The answer says what to do.
func TestACredentialInClear(t *testing.T) {
	w := closedWorld(t, 2)
	ann := w.grant(access.Grant{Name: "ann", Role: access.Admin})
	for _, m := range w.nodes {
		res := get(t, "GET", m.web.URL+"/v1/status", "", ann)
		if body := read(t, res); res.StatusCode != 401 || !strings.Contains(body, "without encryption") || !strings.Contains(body, "https") {
			t.Errorf("%d %s", res.StatusCode, body)
		}
		if code, body := m.tls(t)("GET", "/v1/status", "", ann); code != 200 {
			t.Errorf("%d %s", code, body)
		}
	}
}

// TestWrongCredentialsAreCounted by address, and never hold up one that counts.
func TestWrongCredentialsAreCounted(t *testing.T) {
	w := closedWorld(t, 1)
	ask, ann := w.nodes[0].tls(t), w.grant(access.Grant{Name: "ann", Role: access.View})
	codes := map[int]int{}
	for range 20 {
		code, _ := ask("GET", "/v1/status", "", bearer("guess"))
		codes[code]++
		if code, body := ask("GET", "/v1/status", "", ann); code != 200 {
			t.Errorf("%d %s", code, body)
		}
	}
	if codes[401] < 10 || codes[429] == 0 || codes[401]+codes[429] != 20 {
		t.Errorf("%v", codes)
	}
}

// TestStreamsEndWithTheirGrant, also those that another node passes on, and when its time has come.
func TestStreamsEndWithTheirGrant(t *testing.T) {
	w := closedWorld(t, 3) // the store runs on n2
	w.nodes[1].logs.write("shop/store", "stdout", "hello")
	for name, end := range map[string]func(*access.Grant){
		"removed": func(*access.Grant) {
			w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: "ann"}})
		},
		"less": func(g *access.Grant) {
			g.Tree = "other"
			w.grant(*g)
		},
		"over": func(g *access.Grant) {
			g.Until = 1
			w.grant(*g)
		},
	} {
		for _, path := range []string{"/v1/events/stream", "/v1/logs?follow=true&path=shop/store"} {
			for _, m := range w.nodes {
				g := access.Grant{Name: "ann", Role: access.Operate}
				res := get(t, "GET", "http://"+m.addr+path, "", w.grant(g))
				lines := bufio.NewReader(res.Body)
				if first := must(lines.ReadString('\n'))(t); res.StatusCode != 200 {
					t.Fatalf("%d %s", res.StatusCode, first)
				}
				end(&g)
				if !endsWithin(res.Body, poll.Deadline) {
					t.Fatalf("%s at %s, %s: the stream goes on", path, m.self.Name, name)
				}
			}
		}
	}
}

func TestStreamsEndWithinASecondOfARevocation(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world, _ *pipes) {
		w.must(applyShop(t))
		w.start("shop/store", w.nodes[0], 1)
		w.nodes[0].logs.write("shop/store", "stdout", "hello")
		w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
		for _, path := range []string{"/v1/events/stream", "/v1/logs?follow=true&path=shop/store"} {
			ann, ended := w.grant(access.Grant{Name: "ann", Role: access.Operate}), make(chan int, 1)
			go func() { ended <- askOverTLS(t.Context(), w.nodes[0].server, path, ann) }()
			time.Sleep(time.Minute)
			synctest.Wait()
			if len(ended) > 0 {
				t.Fatalf("%s ended before the revocation, with status %d", path, <-ended)
			}
			w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: "ann"}})
			time.Sleep(time.Second)
			if len(ended) == 0 {
				t.Fatalf("%s goes on a second after the revocation", path)
			}
		}
	})
}

// endsWithin reads and closes a stream, and reports whether the server ended it within limit.
func endsWithin(stream io.ReadCloser, limit time.Duration) bool {
	defer stream.Close()
	timeout := time.AfterFunc(limit, func() { stream.Close() })
	_, _ = io.Copy(io.Discard, stream) // a broken connection is an end too
	return timeout.Stop()
}

// TestUseIsNotedOnceADay: it is a write, so not for every request.
func TestUseIsNotedOnceADay(t *testing.T) {
	var now atomic.Int64
	w := closedWorld(t, 1, func(c *setup) { c.Now = func() time.Duration { return time.Duration(now.Load()) } })
	ask, ann := w.nodes[0].tls(t), w.grant(access.Grant{Name: "ann", Role: access.View})
	before := w.lastIndex()
	ask("GET", "/v1/status", "", ann)
	now.Store(int64(25 * time.Hour))
	ask("GET", "/v1/status", "", ann)
	until(t, "it is noted", func() bool { return w.lastIndex() == before+1 })
	if n := w.nodes[0].submits; n != 2 { // the tree, and this
		t.Errorf("%d writes", n)
	}
}

// TestNoStandInIsACredential: neither a mask, nor the hash that the state has.
func TestNoStandInIsACredential(t *testing.T) {
	w := closedWorld(t, 1)
	w.grant(access.Grant{Name: "ann", Role: access.Admin})
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &access.Grant{Name: "bob", Role: access.Admin, Local: true}}}) // it has no hash
	ask, hash := w.nodes[0].tls(t), access.Hash("ann")
	for word, want := range map[string]int{"ann": 200, "": 401, "<hidden>": 401, "…": 401, fmt.Sprintf("%x", hash): 401, base64.StdEncoding.EncodeToString(hash): 401} {
		if code, body := ask("GET", "/v1/status", "", bearer(word)); code != want {
			t.Errorf("%q: %d %s", word, code, body)
		}
	}
}

// closeAPI closes the API of a world and returns the credential of an operator.
func (w *world) closeAPI() func(*http.Request) {
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	return w.grant(access.Grant{Name: "eve", Role: access.Operate})
}

// askOverTLS serves a request as if it came encrypted from another machine. It returns the status when the
// answer has ended.
func askOverTLS(ctx context.Context, s *api.Server, path string, credential func(*http.Request)) int {
	r, answer := httptest.NewRequestWithContext(ctx, http.MethodGet, "https://localhost"+path, nil), httptest.NewRecorder()
	credential(r)
	s.Handler().ServeHTTP(answer, r)
	return answer.Code
}

// wantOnlyLeaderKnown checks that the node's metrics say that there is no leader, and nothing else.
func wantOnlyLeaderKnown(t *testing.T, s *api.Server, credential func(*http.Request)) {
	t.Helper()
	r, answer := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://localhost/metrics", nil), httptest.NewRecorder()
	credential(r)
	s.Handler().ServeHTTP(answer, r)
	series := regexp.MustCompile(`(?m)^#.*\n`).ReplaceAllString(answer.Body.String(), "")
	if answer.Code != http.StatusOK || series != "selfware_leader_known 0\n" {
		t.Errorf("/metrics without a leader: %d %q", answer.Code, series)
	}
}

// TestRemoteAccessEndsWithoutALeader: a voter serves credentials during an election, but not for long.
func TestRemoteAccessEndsWithoutALeader(t *testing.T) {
	inBubble(t, func(t *testing.T, w *world, _ *pipes) {
		m, eve := w.nodes[0], w.closeAPI()
		w.must(applyShop(t))
		w.start("shop/store", m, 1)
		m.logs.write("shop/store", "stdout", "hello")
		var lost time.Time
		s := must(m.newServer(func(c *setup) {
			c.Ages = func() (_, leader time.Duration) { return 0, time.Since(lost) }
		}))(t)
		<-time.After(time.Minute)
		lost = time.Now()
		w.lead(nil)
		<-time.After(4 * time.Second)
		reads := []string{"/v1/trees/shop/spec?stale=true", "/v1/problems", "/metrics/cluster", "/ui/"}
		wantAll := func(want int) {
			t.Helper()
			for _, path := range reads {
				if code := askOverTLS(t.Context(), s, path, eve); code != want {
					t.Errorf("%s after %v: %d, want %d", path, time.Since(lost), code, want)
				}
			}
		}
		wantAll(http.StatusOK)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for _, path := range []string{"/v1/events/stream?stale=true", "/v1/logs?path=shop/store&follow=true&stale=true", "/ui/live?page=/ui/"} {
			go func() {
				code := askOverTLS(ctx, s, path, eve)
				if after := time.Since(lost); code != http.StatusOK || after < 7*time.Second || after > 8*time.Second {
					t.Errorf("%s: %d, ended after %v", path, code, after)
				}
			}()
		}
		<-ctx.Done()
		synctest.Wait()
		wantAll(http.StatusServiceUnavailable)
		wantOnlyLeaderKnown(t, s, eve)
		w.lead(m)
		wantAll(http.StatusOK)
	})
}

// TestARestartedVoterWaitsForItsReplica: old state counts for nothing, even once a leader is known. Root on the
// machine is served all the time.
func TestARestartedVoterWaitsForItsReplica(t *testing.T) {
	w := closedWorld(t, 2, func(c *setup) {
		c.Ages = func() (_, leader time.Duration) { return 0, time.Millisecond }
	})
	eve, ann := w.grant(access.Grant{Name: "eve", Role: access.Operate}), w.grant(access.Grant{Name: "ann", Role: access.Operate})
	m := w.nodes[1]
	catchUp := w.holdBack(m)
	w.must(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Remove: "eve"}})
	const path = "/v1/trees/shop/spec?stale=true"
	for _, blind := range []bool{true, false} {
		m.set(func() { m.blind = blind })
		if code := askOverTLS(t.Context(), m.server, path, eve); code != http.StatusServiceUnavailable {
			t.Errorf("without a leader: %v; the removed credential got %d", blind, code)
		}
		res := m.getAsRoot(t, "GET", path, "")
		if body := read(t, res); res.StatusCode != http.StatusOK {
			t.Errorf("root got %s %s", res.Status, body)
		}
	}
	catchUp()
	until(t, "a valid credential is served", func() bool { return askOverTLS(t.Context(), m.server, path, ann) == http.StatusOK })
	if code := askOverTLS(t.Context(), m.server, path, eve); code != http.StatusUnauthorized {
		t.Errorf("the removed credential got %d", code)
	}
}

// TestAnEmptyReplicaDoesNotOpenTheAPI: a voter with keys has such a replica until it has replayed its log.
func TestAnEmptyReplicaDoesNotOpenTheAPI(t *testing.T) {
	w := newEmptyWorld(t, 2, func(c *setup) { c.HasKeys = func() bool { return true } })
	w.holdBack(w.nodes[1])
	w.createCluster(fsm.MaxLevel)
	w.closeAPI()
	for path, want := range map[string]int{"/v1/trees/shop/spec?stale=true": http.StatusServiceUnavailable, "/v1/trees/shop/spec": http.StatusUnauthorized} {
		if code := askOverTLS(t.Context(), w.nodes[1].server, path, func(*http.Request) {}); code != want {
			t.Errorf("%s: %d, want %d", path, code, want)
		}
	}
}

// TestStateOfAnOpenClusterAdmitsNobody: the state of version 0.1 does not say that the API is closed. Another machine needs a
// credential all the same, with or without a leader, and root on the node does not.
func TestStateOfAnOpenClusterAdmitsNobody(t *testing.T) {
	w := newEmptyWorld(t, 2)
	w.createCluster(0)
	must(w.nodes[0].client(t).Apply(t.Context(), "shop", shop, "ann"))(t)
	for _, isBlind := range []bool{false, true} {
		w.nodes[1].set(func() { w.nodes[1].blind = isBlind })
		for _, m := range w.nodes {
			for _, path := range []string{"/v1/trees/shop/spec?stale=true", "/metrics/cluster", "/ui/"} {
				if code := askOverTLS(t.Context(), m.server, path, func(*http.Request) {}); code != http.StatusUnauthorized {
					t.Errorf("%s, without a leader: %t: %s got %d", m.self.Name, isBlind, path, code)
				}
			}
			res := m.getAsRoot(t, "GET", "/v1/trees/shop/spec?stale=true", "")
			if body := read(t, res); res.StatusCode != http.StatusOK {
				t.Errorf("root on %s got %s %s", m.self.Name, res.Status, body)
			}
		}
	}
}

// TestAStreamEndsAtANodeWithoutAVote when that node has lost the leader, although the log is on another node.
func TestAStreamEndsAtANodeWithoutAVote(t *testing.T) {
	t.Parallel() // it takes 7 s
	w := worldOfRoles(t)
	w.nodes[1].logs.write("shop/store", "stdout", "hello")
	m := w.nodes[2]
	conn := rawRequest(t, m.addr, requestHead("GET /v1/logs?follow=true&path=shop/store", "operator", 0))
	res := must(http.ReadResponse(bufio.NewReader(conn), nil))(t)
	defer res.Body.Close()
	m.set(func() { m.blind = true })
	conn.SetReadDeadline(time.Now().Add(30 * time.Second))
	_, err := io.Copy(io.Discard, res.Body)
	if timeout, ok := err.(net.Error); res.StatusCode != http.StatusOK || ok && timeout.Timeout() {
		t.Errorf("%s, ended with %v", res.Status, err)
	}
}
