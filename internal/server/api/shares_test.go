package api_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// requestHead returns the head of a request that announces a body. The credential decides alone what the caller
// may do; without one, the request looks as if a proxy had passed it on.
func requestHead(line, credential string, bodySize int) string {
	who := "Via: proxy"
	if credential != "" {
		who = "Authorization: Bearer " + credential
	}
	return fmt.Sprintf("%s HTTP/1.1\r\nHost: 127.0.0.1\r\n%s\r\nContent-Length: %d\r\n\r\n", line, who, bodySize)
}

// worldOfRoles has a leader, a follower, a node without a replica, and a credential for each kind of caller.
func worldOfRoles(t *testing.T, opts ...option) *world {
	t.Helper()
	w := closedWorld(t, 3, append(opts, func(c *setup) {
		c.HasKeys = func() bool { return true }
		peers := c.Peers
		c.Peers = func() []api.RaftServer { return slices.Delete(peers(), 2, 3) }
	})...)
	w.holdBack(w.nodes[2])
	w.grant(access.Grant{Name: "admin", Role: access.Admin})
	w.grant(access.Grant{Name: "operator", Role: access.Operate})
	w.grant(access.Grant{Name: "viewer", Role: access.View})
	w.grant(access.Grant{Name: "tenant", Role: access.Admin, Tree: "shop", As: "shop"})
	return w
}

// wantAdminServed checks that an administrator can write and open a stream at each node.
func wantAdminServed(t *testing.T, w *world) {
	t.Helper()
	for _, m := range w.nodes {
		res := get(t, "POST", "http://"+m.addr+"/v1/reset", `{"path":"shop"}`, bearer("admin"))
		if body := read(t, res); res.StatusCode != http.StatusOK {
			t.Errorf("a write at %s: %s %s", m.self.Name, res.Status, body)
		}
		for _, path := range []string{"/v1/events/stream", "/ui/live?page=/ui/"} {
			res := get(t, "GET", "http://"+m.addr+path, "", bearer("admin"))
			defer res.Body.Close()
			if res.StatusCode != http.StatusOK {
				t.Errorf("%s at %s: %s", path, m.self.Name, res.Status)
			}
		}
	}
}

// TestRightsComeBeforeTheBody: a caller without the rights for a route is refused before it has sent its body.
func TestRightsComeBeforeTheBody(t *testing.T) {
	w := worldOfRoles(t)
	for _, m := range w.nodes {
		for credential, want := range map[string]string{"": "401", "unknown": "401", "viewer": "403", "operator": "403", "tenant": "403"} {
			conn := rawRequest(t, m.addr, requestHead("PUT /v1/raft/snapshot", credential, apitype.MaxSnapshot))
			if line := answered(conn, 20*time.Second); !strings.Contains(line, want) {
				t.Errorf("%q at %s got %q, want %s", credential, m.self.Name, line, want)
			}
		}
		conn := rawRequest(t, m.addr, requestHead("POST /v1/login", "", 1<<20))
		if line := answered(conn, 20*time.Second); !strings.Contains(line, "413") {
			t.Errorf("a large login at %s got %q", m.self.Name, line)
		}
	}
	wantAdminServed(t, w)
}

// TestARefusedUploadGetsItsAnswer, even if the client reads only after it has sent everything.
func TestARefusedUploadGetsItsAnswer(t *testing.T) {
	const size = 5 << 20
	conn := rawRequest(t, worldOfRoles(t).nodes[0].addr, requestHead("PUT /v1/trees/shop", "viewer", size)+strings.Repeat("x", size))
	if line := answered(conn, 20*time.Second); !strings.Contains(line, "403") {
		t.Errorf("got %q", line)
	}
}

// TestANewGrantCountsAtAFollowerThatIsBehind: only the leader can refuse a request that the leader answers.
func TestANewGrantCountsAtAFollowerThatIsBehind(t *testing.T) {
	w := closedWorld(t, 2)
	w.holdBack(w.nodes[1])
	res := get(t, "POST", "http://"+w.nodes[1].addr+"/v1/pause", `{"path":"shop"}`, w.grant(access.Grant{Name: "ann", Role: access.Operate}))
	if body := read(t, res); res.StatusCode != http.StatusOK {
		t.Errorf("%s %s", res.Status, body)
	}
}

// TestOthersLeaveAdminsTheirShare: each kind of caller sends more than a node takes, directly and through the
// other nodes.
func TestOthersLeaveAdminsTheirShare(t *testing.T) {
	for name, load := range map[string]struct {
		head  string
		count int
		limit *metrics.Limit
	}{
		"bodies of a tenant":    {requestHead("PUT /v1/trees/shop", "tenant", 5<<20), 105, metrics.LimitBodies},
		"bodies of a viewer":    {requestHead("GET /v1/status", "viewer", 5<<20), 105, metrics.LimitBodies},
		"slots of an operator":  {requestHead("POST /v1/stop", "operator", 10), 520, metrics.LimitRequests},
		"slots of no role":      {requestHead("POST /v1/login", "", 10), 520, metrics.LimitRequests},
		"streams of a viewer":   {requestHead("GET /v1/events/stream", "viewer", 0), 9, metrics.LimitStreams},
		"dashboard of a viewer": {requestHead("GET /ui/live?page=/ui/", "viewer", 0), 9, metrics.LimitStreams},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOfRoles(t, func(c *setup) { c.MaxStreams = 8 })
			for _, m := range slices.Backward(w.nodes) {
				refused := load.limit.Times()
				for range load.count {
					rawRequest(t, m.addr, load.head)
				}
				until(t, "the share is full", func() bool { return load.limit.Times() > refused })
			}
			wantAdminServed(t, w)
		})
	}
}

// TestForwardedWritesLeaveAdminsTheirShare: requests that wait at the leader hold slots on both nodes.
func TestForwardedWritesLeaveAdminsTheirShare(t *testing.T) {
	w := worldOfRoles(t)
	const body, share = `{"path":"shop"}`, 256
	var waiting atomic.Int32
	w.nodes[0].before = func(ctx context.Context) error {
		if waiting.Add(1) <= share {
			<-ctx.Done()
		}
		return ctx.Err()
	}
	stop := requestHead("POST /v1/stop", "operator", len(body)) + body
	for range share {
		rawRequest(t, w.nodes[1].addr, stop)
	}
	until(t, "the requests wait at the leader", func() bool { return waiting.Load() == share })
	if line := answered(rawRequest(t, w.nodes[2].addr, stop), 20*time.Second); !strings.Contains(line, "503") {
		t.Errorf("one more request of the operator got %q", line)
	}
	wantAdminServed(t, w)
}

// TestOthersLeaveAdminsFollowersOfLogs checks that an operator cannot take all 256 followers that the store
// of logs allows. It may be served more than its 192, because a stream ends if a slow machine cannot
// confirm the caller's rights in time.
func TestOthersLeaveAdminsFollowersOfLogs(t *testing.T) {
	need.NotShort(t) // keeps 192 streams open, which takes minutes under the race detector
	m := worldOfRoles(t).nodes[1]
	m.logs.write("shop/store", "stdout", "hello")
	follow := func(credential string) (statusLine string) {
		conn := rawRequest(t, m.addr, requestHead("GET /v1/logs?follow=true&path=shop/store", credential, 0))
		return answered(conn, poll.Deadline)
	}
	served, refusal := 0, ""
	for served < 256 && refusal == "" {
		if line := follow("operator"); strings.Contains(line, "200") {
			served++
		} else {
			refusal = line
		}
	}
	if open := m.logs.readers.Load(); refusal == "" && open <= 192 {
		t.Skipf("needs a machine that is less busy: only %d of the streams were still open", open)
	}
	if served < 192 || !strings.Contains(refusal, "503") {
		t.Errorf("the operator got %d followers, and then %q", served, refusal)
	}
	if line := follow("admin"); !strings.Contains(line, "200") {
		t.Errorf("the administrator got %q", line)
	}
}

// TestConnectionsAreBounded: beyond 4,096 connections the oldest spare one is closed. A new client gets in, and
// open streams and the connections of administrators stay.
func TestConnectionsAreBounded(t *testing.T) {
	need.NotShort(t) // opens 4,100 connections
	wantCounted(t, metrics.LimitAPIConns)
	w := worldOfRoles(t)
	addr := w.nodes[0].addr
	ask := func(conn net.Conn, credential string) {
		t.Helper()
		must(conn.Write([]byte(requestHead("GET /v1/health", credential, 0))))(t)
		read(t, must(http.ReadResponse(bufio.NewReader(conn), nil))(t))
	}
	stream := get(t, "GET", "http://"+addr+"/v1/events/stream", "", bearer("viewer"))
	defer stream.Body.Close()
	admin := rawRequest(t, addr, "")
	ask(admin, "admin")
	var spare []net.Conn
	began := time.Now()
	for i := range 4096 {
		if time.Since(began) > 40*time.Second {
			t.Skipf("needs a machine that is less busy: only %d connections were open before the first ones would time out", i)
		}
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Skipf("only %d connections can be opened here: %v", i, err)
		}
		defer conn.Close()
		ask(conn, "") // a connection that has asked may be idle for a minute
		spare = append(spare, conn)
	}
	// The server notes that a connection is idle after it has answered, so the first need not be the longest idle.
	oldest := spare[:64]
	ended := make(chan error, len(oldest))
	for _, conn := range oldest {
		conn.SetReadDeadline(time.Now().Add(20 * time.Second))
		go func() {
			_, err := conn.Read(make([]byte, 1))
			ended <- err
		}()
	}
	if err := <-ended; err != io.EOF {
		t.Errorf("none of the oldest spare connections is closed: %v", err)
	}
	ask(admin, "admin")
	wantAdminServed(t, w)
	for lines, line := bufio.NewReader(stream.Body), ""; !strings.HasPrefix(line, "data:"); {
		line = must(lines.ReadString('\n'))(t) // the event of the administrator's write
	}
}
