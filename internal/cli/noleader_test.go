package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

// leaderless is the API of the only one of three nodes that is left: it has an old state for those
// who want it, and nothing else.
func leaderless(w http.ResponseWriter, r *http.Request) {
	nodes := []apitype.NodeStatus{
		{Name: "n1", Status: "alive", Voter: true, Children: 1}, {Name: "n2", Status: "suspect", Voter: true, Children: 1}, {Name: "n3", Status: "suspect", Voter: true},
	}
	web := apitype.ChildStatus{Path: "shop/web", Node: "n2", PID: 42, Status: "running"}
	tree := apitype.TreeStatus{Name: "shop", Status: "running", Children: []apitype.ChildStatus{web, {Path: "shop/db", Node: "n1", PID: 43, Status: "running"}}}
	cluster := apitype.ClusterStatus{ID: "c", AsOf: time.Now().Add(-time.Minute)}
	answers := map[string]any{
		"/v1/status": apitype.Status{Cluster: cluster, Nodes: nodes, Trees: []apitype.TreeStatus{tree}},
		"/v1/nodes":  nodes, "/v1/trees": []apitype.TreeStatus{tree}, "/v1/trees/shop": tree, "/v1/why": apitype.Why{Child: web},
		"/v1/logs":   apitype.LogLine{Stream: "stdout", Text: "ready"},
		"/v1/events": []apitype.Event{{Index: 7, Path: "shop/web", Sentence: "shop/web runs"}},
	}
	var answer any
	switch {
	case r.URL.Path == "/v1/health":
		answer = apitype.Health{Status: "no_leader"}
	case r.URL.Query().Get("stale") != "true":
		w.WriteHeader(http.StatusServiceUnavailable)
		answer = apitype.Problem{Status: http.StatusServiceUnavailable, Code: apitype.CodeNoLeader, Detail: "no leader (waited 10s)"}
	case answers[r.URL.Path] == nil:
		w.WriteHeader(http.StatusNotFound)
		answer = apitype.Problem{Status: http.StatusNotFound, Code: apitype.CodeNotFound, Detail: "there is no such tree"}
	default:
		answer = answers[r.URL.Path]
	}
	_ = json.NewEncoder(w).Encode(answer)
}

// TestLooksWithoutALeader: commands that only look show the last known state, say so, and fail.
// Programs, which read JSON, get it only if they ask for it.
func TestLooksWithoutALeader(t *testing.T) {
	srv := fakeapi.NewServer(leaderless)
	defer srv.Close()
	for _, test := range []struct{ call, out, err string }{
		{"status", "shop/web  unknown  n2", "2 of its 3 voters do not answer (n2, n3)"},
		{"status", "shop/db   running  n1", "voters"},
		{"tree", "web  unknown  on n2", "voters"},
		{"tree shop", "web  unknown  on n2", "voters"},
		{"tree none", "last known state", "there is no such tree\n"},
		{"nodes", "n2    suspect", "voters"},
		{"events -f", "shop/web runs", "voters"},
		{"why shop/web", "shop/web: unknown on n2", "voters"},
	} {
		out, errs, err := inProcess(t, test.call, srv)
		if err == nil || !strings.Contains(err.Error(), test.err) || !strings.Contains(out, test.out) || errs != "" {
			t.Errorf("%s: %v, want %q; stderr %q; it prints no %q:\n%s", test.call, err, test.err, errs, test.out, out)
		}
		if !strings.Contains(out, "last known state") || !strings.Contains(out, "(1m00s ago)") {
			t.Errorf("%s does not say how old this is:\n%s", test.call, out)
		}
		if out, _, err := inProcess(t, test.call+" --json", srv); out != "" || err == nil || err.Error() != "no leader (waited 10s)" {
			t.Errorf("%s --json: %v\n%s", test.call, err, out)
		}
	}
	for _, call := range []string{"status", "tree", "nodes", "events", "why shop/web"} {
		out, errs, err := inProcess(t, call+" --stale", srv)
		if err != nil || strings.Contains(out, "last known") || !strings.Contains(errs, "last known state, as of") {
			t.Errorf("%s --stale: %v; stderr %q\n%s", call, err, errs, out)
		}
		if out, errs, err := inProcess(t, call+" --stale --json", srv); err != nil || errs != "" || strings.Contains(out, "unknown") {
			t.Errorf("%s --stale --json: %v; stderr %q\n%s", call, err, errs, out)
		}
	}
}

func TestLogsWithoutALeader(t *testing.T) {
	srv := fakeapi.NewServer(leaderless)
	defer srv.Close()
	for call, fails := range map[string]bool{"logs shop/db": true, "logs shop/db --node n1": true, "logs shop/db --stale": false} {
		out, errs, err := inProcess(t, call, srv)
		if out != "ready\n" || !strings.Contains(errs, "last known state") || (err != nil) != fails {
			t.Errorf("%s: %v; stderr %q; stdout %q", call, err, errs, out)
		}
	}
}

// signalingWriter sends each write to a channel.
type signalingWriter chan string

func (w signalingWriter) Write(p []byte) (int, error) {
	w <- string(p)
	return len(p), nil
}

func TestCommandSaysThatItWaitsForALeader(t *testing.T) {
	stderr := make(signalingWriter, 10)
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/health" {
			select {
			case text := <-stderr:
				if !strings.Contains(text, "no leader at the moment") {
					t.Errorf("the command printed %q", text)
				}
			case <-r.Context().Done():
			}
		}
		leaderless(w, r)
	})
	defer srv.Close()
	err := runAgainstServer(t, "secret list", srv, io.Discard, stderr)
	if err == nil || !strings.Contains(err.Error(), "no leader (waited 10s)") {
		t.Errorf("the command did not explain its wait: %v", err)
	}
}

// TestOldNodeWithoutALeaderIsRefusedSoon: such a node holds a read for as long as it waits for a leader.
func TestOldNodeWithoutALeaderIsRefusedSoon(t *testing.T) {
	t.Parallel()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/version":
			fmt.Fprint(w, `{"version":"0.7.0","go":"go1.26","schema":1,"level":6}`)
		case "/v1/health":
			leaderless(w, r)
		default:
			<-r.Context().Done()
		}
	}))
	defer srv.Close()
	r := runBinary(t, ".", "", "secret", "list", "--json", "--api", srv.URL)
	if r.code != exit.Failed || !strings.HasPrefix(r.err, "selfware-node: the node at "+srv.URL+" runs version 0.7, and version ") {
		t.Errorf("got %+v", r)
	}
}

// inProcess runs a command on a node's API.
func inProcess(t *testing.T, call string, srv *httptest.Server) (out, errs string, err error) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	err = runAgainstServer(t, call, srv, &stdout, &stderr)
	return stdout.String(), stderr.String(), err
}

func runAgainstServer(t *testing.T, call string, srv *httptest.Server, stdout, stderr io.Writer) error {
	t.Helper()
	root := newRoot(nil)
	line, err := parseCommandLine(root, append(strings.Fields(programName+" "+call), "--api", srv.Listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	app := newApp(root, line, sourceVersion)
	app.Writer, app.ErrWriter = stdout, stderr
	return app.RunContext(t.Context(), line.args)
}
