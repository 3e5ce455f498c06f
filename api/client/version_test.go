package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

func versionAnswer(level int) string {
	if level == 0 {
		return `{"version":"dev","go":"go1.26","schema":1}`
	}
	return fmt.Sprintf(`{"version":"dev","go":"go1.26","schema":1,"level":%d}`, level)
}

// nodeOfLevel is a node of some release that records its requests.
type nodeOfLevel struct {
	level    int
	mu       sync.Mutex
	requests []string
}

func (n *nodeOfLevel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.requests = append(n.requests, strings.TrimPrefix(r.URL.Path, "/v1/"))
	if n.level >= release.PreviousLevel {
		w.Header().Set(apitype.HeaderLevel, fmt.Sprint(n.level))
	}
	if r.URL.Path == versionPath {
		io.WriteString(w, versionAnswer(n.level))
		return
	}
	io.WriteString(w, "{}")
}

func (n *nodeOfLevel) listRequests() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return strings.Join(n.requests, " ")
}

func startNodeOfLevel(t *testing.T, level int) (node *nodeOfLevel, url string) {
	node = &nodeOfLevel{level: level}
	srv := httptest.NewServer(node)
	t.Cleanup(srv.Close)
	return node, srv.URL
}

func errorOf[T any](_ T, err error) error { return err }

func TestOldNodeIsRefused(t *testing.T) {
	ctx := t.Context()
	for name, send := range map[string]func(*Client) error{
		"read":     func(c *Client) error { return errorOf(c.Status(ctx)) },
		"write":    func(c *Client) error { return errorOf(c.Drain(ctx, "n1")) },
		"events":   func(c *Client) error { return c.Follow(ctx, "", nil) },
		"logs":     func(c *Client) error { return c.Logs(ctx, "a/b", LogOptions{Follow: true}, nil) },
		"download": func(c *Client) error { return errorOf(c.Stream(ctx, http.MethodGet, "/v1/data", nil, "", nil)) },
		"snapshot": func(c *Client) error { return c.SaveSnapshot(ctx, io.Discard) },
		"exec":     func(c *Client) error { return errorOf(c.Exec(ctx, apitype.Exec{Path: "shop/web"})) },
		"tunnel":   func(c *Client) error { return errorOf(c.Connect(ctx, "a/b")) },
		"page":     func(c *Client) error { return errorOf(c.Page(httptest.NewRequest(http.MethodPost, "/ui/do", nil))) },
	} {
		for _, level := range []int{0, release.PreviousLevel - 1} {
			node, url := startNodeOfLevel(t, level)
			c := newClient(t, Config{API: url})
			err := send(c)
			cause, _ := errors.AsType[*release.TooOldError](err)
			p, _ := errors.AsType[*apitype.Problem](err)
			want := release.TooOldError{Who: "the node at " + url, Level: level}
			if cause == nil || *cause != want || p == nil || p.Code != apitype.CodeRefused || p.Detail != want.Error() || Uncertain(err) {
				t.Errorf("%s at level %d: %v", name, level, err)
			}
			reads := map[string]string{"read": "status version", "logs": "why version version"} // a short read needs no check first
			if got := node.listRequests(); got != "version" && got != reads[name] {
				t.Errorf("%s at level %d: the node got the requests %q", name, level, got)
			}
			if v, err := c.Version(ctx); err != nil || v.Level != level {
				t.Errorf("the version at level %d: %+v, %v", level, v, err)
			}
		}
	}
}

func TestVersionIsAskedAtMostOnce(t *testing.T) {
	for _, test := range []struct {
		level      int
		readsFirst bool
		want       string
	}{
		{release.Level + 1, true, "status rotate status"},
		{release.Level, true, "status rotate status"},
		{release.Level, false, "version rotate status"},
		{release.PreviousLevel, true, "status rotate status"},
		{release.PreviousLevel, false, "version rotate status"},
	} {
		ca, text := caOf(t)
		node := &nodeOfLevel{level: test.level}
		srv := serveEncrypted(t, ca, time.Now(), node)
		dials := 0
		c := newClient(t, Config{API: "root@n1", CA: text, Dial: func(context.Context, string) (net.Conn, error) {
			dials++
			return net.Dial("tcp", srv.Listener.Addr().String())
		}})
		var err error
		if test.readsFirst {
			_, err = c.Status(t.Context())
		}
		err = errors.Join(err, errorOf(c.As("ann").Rotate(t.Context())), errorOf(c.Stale().Status(t.Context())))
		if got := node.listRequests(); err != nil || got != test.want || dials != 1 {
			t.Errorf("%+v: requests %q on %d connections, error %v", test, got, dials, err)
		}
	}
}

func TestEachAddressIsChecked(t *testing.T) {
	first := fakeapi.NewServer(say("{}"))
	defer first.Close()
	old, oldURL := startNodeOfLevel(t, release.PreviousLevel-1)
	c := newClient(t, Config{API: first.URL, Addresses: []string{oldURL}})
	if _, err := c.Rotate(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.Close()
	first.Close()
	if _, err := c.Rotate(t.Context()); !errors.As(err, new(*release.TooOldError)) || old.listRequests() != "version" {
		t.Errorf("the second node got the requests %q, error %v", old.listRequests(), err)
	}
}

func TestNoWriteWithoutAVersion(t *testing.T) {
	for name, answer := range map[string]http.HandlerFunc{
		"broken": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"busy": func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"status":503,"code":"busy","detail":"nothing was done"}`, http.StatusServiceUnavailable)
		},
		"bad gateway": func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "<html>", http.StatusBadGateway) },
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != versionPath {
				t.Errorf("%s: the node got %s", name, r.URL.Path)
			}
			answer(w, r)
		}))
		_, err := newClient(t, Config{API: srv.URL}).Rotate(t.Context())
		if err == nil || name != "bad gateway" && Uncertain(err) { // Uncertain holds for every answer that is not a node's
			t.Errorf("%s: %v", name, err)
		}
		srv.Close()
	}
}
