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
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/supervisor/breaker"
)

// serve gives a client of a server that answers as told.
func serve(t *testing.T, h http.HandlerFunc) *Client {
	t.Helper()
	srv := fakeapi.NewServer(h)
	t.Cleanup(srv.Close)
	c, err := New(Config{API: srv.URL})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func say(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, text) }
}

const gone = `{"title":"Gone","status":410,"code":"gone","detail":"the history begins at index 9"}`

func TestAnswersThatAreNone(t *testing.T) {
	ctx := t.Context()
	var p *apitype.Problem
	_, err := serve(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "<html>", http.StatusBadGateway) }).Status(ctx)
	if !errors.As(err, &p) || p.Code != apitype.CodeInternal || p.Status != 502 || !strings.Contains(p.Detail, "is this a selfware API?") {
		t.Errorf("error %v", err)
	}
	if _, err = serve(t, say("<html>")).Status(ctx); err == nil || !strings.Contains(err.Error(), "cannot read the answer of the node at http://127.0.0.1") {
		t.Errorf("error %v", err)
	}
	err = serve(t, say("not a snapshot")).SaveSnapshot(ctx, io.Discard)
	if !errors.As(err, &p) || p.Code != apitype.CodeBadRequest {
		t.Errorf("error %v", err)
	}
}

func TestTimeout(t *testing.T) {
	over := make(chan struct{})
	c := serve(t, func(_ http.ResponseWriter, r *http.Request) { <-over })
	defer close(over)
	c.cfg.Timeout = time.Millisecond
	if _, err := c.Status(t.Context()); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("error %v", err)
	}
}

// TestAChangeWithoutAnAnswerIsUncertain: it was sent, so it may have been done.
func TestAChangeWithoutAnAnswerIsUncertain(t *testing.T) {
	breaks := func(w http.ResponseWriter, _ *http.Request) { panic(http.ErrAbortHandler) }
	for name, answer := range map[string]http.HandlerFunc{"none": breaks, "cut short": say(`{"index":`)} {
		c := serve(t, answer)
		if _, err := c.Drain(t.Context(), "n1"); !Uncertain(err) || !strings.Contains(err.Error(), "may or may not have been done") {
			t.Errorf("answer %s: a change: %v", name, err)
		}
		if _, err := c.Status(t.Context()); err == nil || Uncertain(err) {
			t.Errorf("answer %s: a read: %v", name, err)
		}
	}
	srv := httptest.NewServer(say(""))
	srv.Close()
	c, err := New(Config{API: srv.URL})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Drain(t.Context(), "n1"); err == nil || Uncertain(err) {
		t.Errorf("a change that was never sent: %v", err)
	}
}

// TestAKeyHoldsOverABreak: the transport repeats a change that has a key. An answer "nothing
// was done" then only concerns the last attempt.
func TestAKeyHoldsOverABreak(t *testing.T) {
	var mu sync.Mutex
	var keys []string
	sent := func() string {
		mu.Lock()
		defer mu.Unlock()
		text := fmt.Sprint(keys)
		keys = nil
		return text
	}
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		switch key := r.Header.Get(apitype.HeaderKey); {
		case r.Method == http.MethodGet:
			io.WriteString(w, "{}")
		case len(keys) == 0:
			keys = append(keys, key)
			panic(http.ErrAbortHandler)
		default:
			keys = append(keys, key)
			w.WriteHeader(http.StatusServiceUnavailable)
			io.WriteString(w, `{"status":503,"code":"busy","detail":"nothing was done"}`)
		}
	}).Once("k1")
	if _, err := c.Version(t.Context()); err != nil { // opens the connection
		t.Fatal(err)
	}
	_, err := c.Drain(t.Context(), "n1")
	if got := sent(); !Uncertain(err) || got != "[k1 k1]" {
		t.Errorf("keys %v, error %v", got, err)
	}
	_, err = c.Transfer(t.Context(), "")
	if got := sent(); !Uncertain(err) || got != "[]" {
		t.Errorf("a transfer was sent with the keys %q, error %v", got, err)
	}
}

func TestAProblemEndsAStream(t *testing.T) {
	ignore := func(apitype.Event) error { return nil }
	err := serve(t, say("id: 3\n\nevent: problem\ndata: "+gone+"\n\n")).Follow(t.Context(), "1", ignore)
	var p *apitype.Problem
	if !errors.As(err, &p) || p.Code != apitype.CodeGone {
		t.Errorf("error %v", err)
	}
	err = serve(t, say("{\"problem\":"+gone+"}\n")).Logs(t.Context(), "a/b", LogOptions{}, func(apitype.LogLine) error { return nil })
	if !errors.As(err, &p) || p.Code != apitype.CodeGone {
		t.Errorf("error %v", err)
	}
}

func TestStreamsOfNonsense(t *testing.T) {
	err := serve(t, say("nonsense\n")).Logs(t.Context(), "a/b", LogOptions{}, func(apitype.LogLine) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "cannot decode a log line") {
		t.Errorf("error %v", err)
	}
	err = serve(t, say("data: nonsense\n\n")).Follow(t.Context(), "", func(apitype.Event) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "cannot decode an event") {
		t.Errorf("error %v", err)
	}
	err = serve(t, say(strings.Repeat("x", maxLine+1))).Logs(t.Context(), "a/b", LogOptions{}, func(apitype.LogLine) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "a line has more than") {
		t.Errorf("error %v", err)
	}
	err = serve(t, func(w http.ResponseWriter, _ *http.Request) { // cut off in the middle
		io.WriteString(w, `{"stream":"stdout","text":"a"}`+"\n")
		http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}).Logs(t.Context(), "a/b", LogOptions{}, func(apitype.LogLine) error { return nil })
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a log that was cut off ends with %v", err)
	}
}

// A stream says where it begins, so that a client that got no event yet misses
// none when it must connect again.
func TestFollowResumesWhereItBegan(t *testing.T) {
	var asked []string
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.URL.RawQuery)
		if len(asked) < 3 {
			fmt.Fprintf(w, "id: 7\n\n: alive\n\n")
			return
		}
		fmt.Fprintf(w, "id: 7\n\nid: 8.1\ndata: {\"index\":8,\"n\":1}\n\n")
	})
	enough := errors.New("enough")
	err := c.Follow(t.Context(), "", func(ev apitype.Event) error {
		if ev.Index != 8 || ev.N != 1 {
			t.Errorf("event %+v", ev)
		}
		return enough
	})
	if !errors.Is(err, enough) || strings.Join(asked, " ") != " since=7 since=7" {
		t.Errorf("asked %q, ended with %v", asked, err)
	}
}

// A stream that is silent for too long counts as broken, and is opened again
// with growing waits.
func TestSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := New(Config{Socket: "unused"})
		if err != nil {
			t.Fatal(err)
		}
		c.nodes.isChecked[0].Store(true)
		var opened []time.Duration
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		c.http.Transport.(*http.Transport).DialContext = func(context.Context, string, string) (net.Conn, error) {
			here, there := net.Pipe()
			opened = append(opened, time.Since(began))
			go func() { // answers once, and no more
				defer there.Close()
				buf := make([]byte, 4096)
				there.Read(buf)
				io.WriteString(there, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\nid: 1\n\n")
				io.Copy(io.Discard, there)
			}()
			return here, nil
		}
		err = c.Follow(ctx, "", func(apitype.Event) error { return nil })
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("error %v", err)
		}
		if len(opened) < 6 || len(opened) > 7 {
			t.Errorf("opened at %v, want each %v", opened, maxSilence)
		}
		c.Close()
	})
}

// A client with a breaker asks a node that is not there five times, then fails at once,
// and tries again after 30 s. Callers that give up, and answers of any kind, are no
// failures. Other clients made from it share the breaker.
func TestBreaker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := breaker.New(breaker.DefaultConfig())
		if err != nil {
			t.Fatal(err)
		}
		c, err := New(Config{API: "10.0.0.9:7402", Breaker: b})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		refuses := errors.New("connection refused")
		dials := 0
		c.http.Transport.(*http.Transport).DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			dials++
			return nil, refuses
		}
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		for range 10 {
			if _, err := c.Status(gone); !errors.Is(err, context.Canceled) {
				t.Fatalf("given up: %v", err)
			}
		}
		dials = 0
		for i := range 10 {
			want := refuses
			if i >= 5 {
				want = breaker.ErrCircuitOpen
			}
			if _, err := c.Stale().Status(t.Context()); !errors.Is(err, want) {
				t.Fatalf("request %d: %v, want %v", i, err, want)
			}
		}
		if m := b.Metrics(); dials != 5 || m.Closed.Failure != 5 || m.Closed.Abandoned != 10 || m.Open.Refused != 5 {
			t.Errorf("%d connections were tried, metrics %+v", dials, m)
		}
		time.Sleep(30 * time.Second)
		c.http.Transport.(*http.Transport).DialContext = func(context.Context, string, string) (net.Conn, error) {
			here, there := net.Pipe()
			go func() {
				defer there.Close()
				there.Read(make([]byte, 4096))
				io.WriteString(there, "HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
			}()
			return here, nil
		}
		for range 3 {
			var p *apitype.Problem
			if _, err := c.Status(t.Context()); !errors.As(err, &p) {
				t.Errorf("an answer that is an error: %v", err)
			}
		}
		if b.State() != breaker.Closed {
			t.Errorf("after three answers it is %v", b.State())
		}
	})
}

// TestAddresses: without a scheme, the port may be left out, and IPv6 needs no brackets.
func TestAddresses(t *testing.T) {
	for addr, want := range map[string]string{
		"10.0.0.1": "http://10.0.0.1:7402", "10.0.0.1:80": "http://10.0.0.1:80", "n1": "http://n1:7402", "n1:": "http://n1:7402",
		"::1": "http://[::1]:7402", "[::1]": "http://[::1]:7402", "[::1]:7412": "http://[::1]:7412", "fe80::1%eth0": "http://[fe80::1%25eth0]:7402",
		"http://n1": "http://n1", "http://[::1]:7402/": "http://[::1]:7402",
		"n1/v1": "", "https://n1": "", "n1:7402/": "", "a b": "",
	} {
		c, err := New(Config{API: addr})
		if want == "" {
			if err == nil {
				t.Errorf("%s: accepted as %s", addr, c.nodes.urls)
			}
			continue
		}
		if err != nil || c.nodes.urls[0] != want {
			t.Errorf("%s: got %v, %v", addr, c, err)
		}
	}
}
