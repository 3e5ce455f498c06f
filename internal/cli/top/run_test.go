package top

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/process/pty"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/view"
)

// mockNode has the routes that the first screen may read, and records changes.
type mockNode struct {
	Config
	stops   atomic.Int32
	gone    atomic.Bool
	changes chan string
	exec    http.HandlerFunc
}

func newMockNode(t *testing.T) *mockNode {
	n, s := &mockNode{changes: make(chan string, 10)}, newScene("no such file")
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		answer, known := map[string]any{"/v1/problems": s.list, "/v1/children": s.currentScreen().page, "/v1/dry-run": view.Preview{Question: "Really?", Stops: int(n.stops.Load())}}[r.URL.Path]
		switch body, _ := io.ReadAll(r.Body); {
		case n.gone.Load():
			panic(http.ErrAbortHandler)
		case r.URL.Path == "/v1/exec":
			n.exec(w, r)
			return
		case !known && r.Header.Get(apitype.HeaderKey) == "":
			t.Errorf("top asks %s %s", r.Method, r.URL)
		case !known:
			n.changes <- r.URL.Path + " " + r.Header.Get(apitype.HeaderBy) + " " + string(body)
			answer = apitype.Done{Message: "Accepted"}
		}
		_ = json.NewEncoder(w).Encode(answer)
	})
	t.Cleanup(srv.Close)
	cl, err := client.New(client.Config{API: srv.URL})
	if err != nil {
		t.Fatal(err)
	}
	n.Config = Config{Client: cl, By: "ann"}
	return n
}

// atTerminal plays a story that ends Run. Each step types something, and waits for a text.
func (n *mockNode) atTerminal(ctx context.Context, t *testing.T, story func(step func(keys, want string))) (err error) {
	person, program, err := pty.Open(80, 24)
	if err != nil {
		t.Skip("needs a pseudo-terminal: ", err)
	}
	defer person.Close()
	modes := func() unix.Termios { m, _ := unix.IoctlGetTermios(int(person.Fd()), unix.TCGETS); return *m }
	before, ended := modes(), make(chan error, 1)
	n.In, n.Out = program, program
	go func() { defer program.Close(); ended <- Run(ctx, n.Config) }()
	step := func(keys, want string) {
		_, _ = person.WriteString(keys)
		for got, b := "", make([]byte, 1); !strings.HasSuffix(got, want); got += string(b) {
			if _, err := person.Read(b); err != nil {
				t.Fatalf("no %q in %q", want, got)
			}
		}
	}
	step("", "pay has stopped")
	story(step)
	step("", leaveModes)
	if err = <-ended; modes() != before {
		t.Error("the terminal is not as it was")
	}
	return err
}

func TestActionIsAskedAgainIfItHasGrown(t *testing.T) {
	n := newMockNode(t)
	err := n.atTerminal(t.Context(), t, func(step func(keys, want string)) {
		step(".\r", "Really?")
		n.stops.Store(12)
		step("\tmended\r\r", "has changed since it was shown")
		step("\t\t12\r\r", "Accepted")
		step("q", "")
	})
	if got := <-n.changes; err != nil || len(n.changes) > 0 || got != `/v1/start ann, top: mended {"path":"pay"}` {
		t.Errorf("%s, %d more, %v", got, len(n.changes), err)
	}
}

func TestNodeGoesAwayAndASignalEndsIt(t *testing.T) {
	n := newMockNode(t)
	ctx, cancel := context.WithCancel(t.Context())
	if n.atTerminal(ctx, t, func(step func(keys, want string)) {
		n.gone.Store(true)
		step("s", "NOT LIVE")
		n.gone.Store(false)
		step("", "\x1b[3H\x1b[K>✖ pay")
		cancel()
	}) == nil {
		t.Error("no error")
	}
}

func TestEachOperationHasItsRouteAndKeepsTheReason(t *testing.T) {
	n := newMockNode(t)
	for _, operation := range view.Operations {
		a, route := view.Action{Operation: operation, Target: "x"}, strings.Replace(operation, "-", "/", 1)
		if strings.HasPrefix(operation, "instances-") {
			route = "instances"
		}
		if a.OnNode() {
			route = "nodes/x/" + strings.TrimSuffix(operation, "-node")
		}
		if o := runDialogRequest(t.Context(), n.Config, dialog{stage: sending, action: a, key: "k", why: "mended"}); o.done == nil {
			t.Fatal(o.err)
		}
		if got := <-n.changes; !strings.HasPrefix(got, "/v1/"+route+" ") || strings.Count(got, "mended") != 1 {
			t.Errorf("%s: %s", operation, got)
		}
	}
}

func TestOnce(t *testing.T) {
	var b strings.Builder
	err := Once(t.Context(), newMockNode(t).Config, &b)
	for _, want := range []string{"2026-03-01 03:16:04 +00:00", "output: no such file", "selfware-node start pay", "children 1 to 40 of 469", "api-38 "} {
		if err != nil || !strings.Contains(b.String(), want) || strings.ContainsAny(b.String(), "\x1b>") {
			t.Fatalf("%v; want %q in\n%s", err, want, &b)
		}
	}
}

func TestChildOnALostNodeIsNotShownAsRunning(t *testing.T) {
	answers := map[string]string{
		"/v1/problems": `{"leader": "n1", "problems": [{"id": "node_lost:n3", "severity": "watch"}]}`,
		"/v1/nodes":    `[{"name": "n1", "leader": true}, {"name": "n3", "status": "lost"}]`,
		"/v1/children": `{"rows": [{"child": {"node": "n3", "status": "running", "pid": 7}}]}`,
	}
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, answers[r.URL.Path]) })
	defer srv.Close()
	cl, err := client.New(client.Config{API: srv.URL})
	if err != nil {
		t.Fatal(err)
	}
	_, c, err := fetchContent(t.Context(), cl, query{children: apitype.ChildQuery{Limit: 1}}, nil)
	if err != nil || c.page.Rows[0].Child.Status != "unknown" {
		t.Errorf("%+v, %v", c.page.Rows, err)
	}
}
