package api_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/test/poll"
)

// wantCounted fails the test unless the counter of a limit has risen by its end.
func wantCounted(t *testing.T, l *metrics.Limit) {
	before := l.Times()
	t.Cleanup(func() {
		if l.Times() == before && !t.Skipped() {
			t.Errorf("the limit %s was not counted", l.Name)
		}
	})
}

// rawRequest sends raw text to a node's API, at a TCP address or the path of a socket, and gives the connection.
func rawRequest(t *testing.T, addr, text string) net.Conn {
	t.Helper()
	network := "tcp"
	if filepath.IsAbs(addr) {
		network = "unix"
	}
	c, err := net.Dial(network, addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if _, err := c.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return c
}

// answered gives the status line that came within a moment; empty: none.
func answered(c net.Conn, within time.Duration) string {
	c.SetReadDeadline(time.Now().Add(within))
	line, _ := bufio.NewReader(c).ReadString('\n')
	return strings.TrimSpace(line)
}

// TestRequestsAreBounded: with 512 requests in progress, the next one is refused at once, and
// the waiting ones are still served.
func TestRequestsAreBounded(t *testing.T) {
	wantCounted(t, metrics.LimitRequests)
	m := newWorld(t, 1).nodes[0]
	addr := m.socket
	serveWithRetries := make(chan struct{})
	var waiting atomic.Int32
	m.before = func(ctx context.Context) error { waiting.Add(1); <-serveWithRetries; return nil }
	ask := "POST /v1/nodes/none/undrain HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
	var held []net.Conn
	for range 512 {
		held = append(held, rawRequest(t, addr, ask))
	}
	poll.Until(t, "512 requests that wait", func() bool { return waiting.Load() >= 512 })
	if line := answered(rawRequest(t, addr, ask), 20*time.Second); !strings.Contains(line, "503") {
		t.Errorf("the 513th got %q", line)
	}
	close(serveWithRetries)
	for i, c := range held {
		if line := answered(c, 20*time.Second); !strings.Contains(line, "404") {
			t.Fatalf("request %d got %q", i, line)
		}
	}
}

// TestRootGetsIn, however many requests come from elsewhere.
func TestRootGetsIn(t *testing.T) {
	w := closedWorld(t, 1)
	w.grant(access.Grant{Name: "ann", Role: access.Admin})
	m := w.nodes[0]
	done := make(chan struct{})
	defer close(done)
	var waiting atomic.Int32
	m.before = func(context.Context) error { waiting.Add(1); <-done; return nil }
	ann := bearer("ann")
	for range 512 {
		r := httptest.NewRequest("POST", "https://127.0.0.1/v1/nodes/none/undrain", nil)
		ann(r)
		go m.server.Handler().ServeHTTP(httptest.NewRecorder(), r)
	}
	until(t, "512 requests wait", func() bool { return waiting.Load() >= 512 })
	if code := askOverTLS(t.Context(), m.server, "/v1/status", ann); code != http.StatusServiceUnavailable {
		t.Errorf("the 513th got %d", code)
	}
	ask := "GET /v1/status HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"
	if line := answered(rawRequest(t, m.socket, ask), 20*time.Second); !strings.Contains(line, "200") {
		t.Errorf("root got %q", line)
	}
}

// TestBodiesTogetherAreBounded: requests that announce more than 512 MiB in total are refused
// before a byte of them is read.
func TestBodiesTogetherAreBounded(t *testing.T) {
	wantCounted(t, metrics.LimitBodies)
	addr := newWorld(t, 1).nodes[0].socket
	const size = 5 << 20
	ask := fmt.Sprintf("PUT /v1/trees/t HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n", size)
	for range 512<<20/size + 1 {
		rawRequest(t, addr, ask)
	}
	for range 50 { // those before may not all have been read yet
		if line := answered(rawRequest(t, addr, ask), 5*time.Second); strings.Contains(line, "503") {
			return
		}
	}
	t.Error("nothing was refused")
}

// TestHeadersAreBounded, and so is a key.
func TestHeadersAreBounded(t *testing.T) {
	m := newWorld(t, 1).nodes[0]
	for name, tt := range map[string]struct{ key, value, want string }{
		"all headers": {"X-Much", strings.Repeat("x", 80<<10), "431"},
		"the key":     {"Idempotency-Key", strings.Repeat("k", 129), "400"},
	} {
		res := m.getAsRoot(t, "PUT", "/v1/trees/t", "x", func(r *http.Request) { r.Header.Set(tt.key, tt.value) })
		if body := read(t, res); !strings.HasPrefix(res.Status, tt.want) {
			t.Errorf("%s: %s %s", name, res.Status, body)
		}
	}
}
