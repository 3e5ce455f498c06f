package api_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// send opens a connection and sends text, which need not be a whole request.
func (p *pipes) send(t *testing.T, text string) net.Conn {
	t.Helper()
	client, server := net.Pipe()
	t.Cleanup(func() { client.Close() })
	p.conns <- asRoot(t, server)
	if text != "" {
		must(io.WriteString(client, text))(t)
	}
	synctest.Wait()
	return client
}

// stopDuring stops a server after clients has returned, and returns how long that took.
func stopDuring(t *testing.T, w *world, clients func(*pipes)) time.Duration {
	t.Helper()
	m := w.nodes[0]
	s := must(m.newServer())(t)
	p := &pipes{conns: make(chan net.Conn), over: make(chan struct{})}
	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan error, 1)
	go func() { stopped <- s.Run(ctx, p) }()
	clients(p)
	began := time.Now()
	cancel()
	if err := <-stopped; err != nil {
		t.Error(err)
	}
	return time.Since(began)
}

const deleteRequest = "DELETE /v1/trees/shop HTTP/1.1\r\nHost: localhost\r\n\r\n"

// TestNoClientDelaysTheStop: the lease of the node runs while its API stops for an upgrade.
func TestNoClientDelaysTheStop(t *testing.T) {
	for name, text := range map[string]string{
		"nothing sent":       "",
		"half a head":        "GET /v1/status HT",
		"half a handshake":   "\x16\x03\x01\x02\x00\x01",
		"half a body":        "PUT /v1/trees/shop HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\nname:",
		"an unread answer":   "GET /v1/status HTTP/1.1\r\nHost: localhost\r\n\r\n",
		"an unread stream":   "GET /v1/events/stream HTTP/1.1\r\nHost: localhost\r\n\r\n",
		"a write that waits": deleteRequest,
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, w *world, _ *pipes) {
				w.nodes[0].before = func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
				var conn net.Conn
				if took := stopDuring(t, w, func(p *pipes) { conn = p.send(t, text) }); took > 250*time.Millisecond {
					t.Errorf("the server stopped after %v", took)
				}
				if _, err := conn.Read(make([]byte, 1)); err != io.EOF {
					t.Errorf("the connection is not closed: %v", err)
				}
			})
		})
	}
}

// TestRequestsAreAnsweredDuringTheStop: a quick request finishes, and a slow one gets an error that says
// that its outcome is unknown.
func TestRequestsAreAnsweredDuringTheStop(t *testing.T) {
	for takes, want := range map[time.Duration]string{100 * time.Millisecond: "is being deleted", time.Minute: apitype.CodeUncertain} {
		inBubble(t, func(t *testing.T, w *world, _ *pipes) {
			w.must(applyShop(t))
			w.nodes[0].before = func(ctx context.Context) error {
				select {
				case <-time.After(takes):
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			}
			answer := make(chan string, 1)
			stopDuring(t, w, func(p *pipes) {
				conn := p.send(t, deleteRequest)
				go func() {
					res, err := http.ReadResponse(bufio.NewReader(conn), nil)
					if err != nil {
						answer <- err.Error()
						return
					}
					body, _ := io.ReadAll(res.Body)
					answer <- string(body)
				}()
			})
			if got := <-answer; !strings.Contains(got, want) {
				t.Errorf("a request that takes %v got %q, want %q", takes, got, want)
			}
		})
	}
}
