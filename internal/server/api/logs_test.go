package api_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/process/runner/logs"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/wire/logstream"
	"github.com/selfware/selfware/tree"
)

var errEnough = errors.New("enough")

func linesOf(t *testing.T, c *client.Client, path string, opt client.LogOptions) ([]string, error) {
	t.Helper()
	var lines []string
	err := c.Logs(t.Context(), path, opt, func(l apitype.LogLine) error {
		lines = append(lines, l.Stream+" "+l.Text)
		return nil
	})
	return lines, err
}

func TestLogsComeFromTheNodeThatHasThem(t *testing.T) {
	w := shopWorld(t, 3) // the store runs on n2
	w.nodes[1].logs.write("shop/store", "stderr", "a \"quoted\" line\twith \x01 bytes")
	w.nodes[1].logs.write("shop/store", "stdout", "ready")
	want := []string{"stderr a \"quoted\" line\twith \x01 bytes", "stdout ready"}
	for i, m := range w.nodes {
		lines, err := linesOf(t, m.client(t), "shop/store", client.LogOptions{Tail: 7, Stream: "both"})
		if err != nil || !slices.Equal(lines, want) {
			t.Errorf("asked at n%d: %q, %v", i+1, lines, err)
		}
	}
	if opt := w.nodes[1].logs.opts[0]; opt.Tail != 7 || opt.Stream != "both" || opt.Follow {
		t.Errorf("options %+v", opt)
	}
	must(linesOf(t, w.nodes[0].client(t), "shop/store", client.LogOptions{}))(t)
	must(linesOf(t, w.nodes[0].client(t), "shop/store", client.LogOptions{Tail: -1}))(t)
	opts := w.nodes[1].logs.opts
	if opts[3].Tail != 100 || opts[4].Tail != -1 {
		t.Errorf("tails %d and %d, want 100 and -1", opts[3].Tail, opts[4].Tail)
	}
}

func TestLogsOfAChildThatRanElsewhere(t *testing.T) {
	w := shopWorld(t, 3)
	w.nodes[1].logs.write("shop/store", "stdout", "on n2")
	w.nodes[2].logs.write("shop/store", "stdout", "on n3")
	c := w.nodes[0].client(t)
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{
		Path: "shop/store", Epoch: w.epoch("shop/store"), Type: tree.EventExited, Reason: tree.ExitError, Code: 1,
	}}})
	if lines, err := linesOf(t, c, "shop/store", client.LogOptions{}); err != nil || !slices.Equal(lines, []string{"stdout on n2"}) {
		t.Errorf("where it last ran: %q, %v", lines, err)
	}
	if lines, err := linesOf(t, c, "shop/store", client.LogOptions{Node: "n3"}); err != nil || !slices.Equal(lines, []string{"stdout on n3"}) {
		t.Errorf("of n3: %q, %v", lines, err)
	}
	w.must(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "NODE3ID", Boot: "b3", Reason: "silent"}})
	_, err := linesOf(t, c, "shop/store", client.LogOptions{Node: "n3"})
	wantCode(t, err, apitype.CodeUnreachable, "n3", "lost")
}

func TestLogsThatAreNot(t *testing.T) {
	w := shopWorld(t, 2)
	for _, c := range []struct {
		path, node, code, say string
	}{
		{"shop/store", "", apitype.CodeNotFound, "no logs"}, // it wrote nothing that is left
		{"shop/web/api", "", apitype.CodeNotFound, "has not run yet"},
		{"shop/web", "", apitype.CodeBadRequest, "shop/web/api"},
		{"shop", "", apitype.CodeBadRequest, "shop/store, shop/web/api"},
		{"shop/none", "", apitype.CodeNotFound, "shop/none"},
		{"none/none", "", apitype.CodeNotFound, "none"},
		{"shop/store", "n9", apitype.CodeNotFound, "n9"},
	} {
		for _, follow := range []bool{false, true} {
			_, err := linesOf(t, w.nodes[0].client(t), c.path, client.LogOptions{Follow: follow, Node: c.node})
			wantCode(t, err, c.code, c.say)
		}
	}
}

func TestLogsThatBreakOff(t *testing.T) {
	w := shopWorld(t, 2)
	w.nodes[1].logs.write("shop/store", "stdout", "one")
	w.nodes[1].logs.fail = errors.New("cannot read log: bad disk")
	lines, err := linesOf(t, w.nodes[0].client(t), "shop/store", client.LogOptions{})
	wantCode(t, err, apitype.CodeInternal, "bad disk")
	if !slices.Equal(lines, []string{"stdout one"}) {
		t.Errorf("lines %q", lines)
	}
	w.nodes[1].logs.fail = logs.ErrTooManyFollowers
	_, err = linesOf(t, w.nodes[0].client(t), "shop/store", client.LogOptions{})
	wantCode(t, err, apitype.CodeBusy)
}

func TestManyLines(t *testing.T) {
	w := shopWorld(t, 2)
	var want []string
	for range 3000 {
		text := strings.Repeat("x", 50)
		w.nodes[1].logs.write("shop/store", "stdout", text)
		want = append(want, "stdout "+text)
	}
	lines, err := linesOf(t, w.nodes[0].client(t), "shop/store", client.LogOptions{})
	if err != nil || !slices.Equal(lines, want) {
		t.Errorf("%d lines of %d, %v", len(lines), len(want), err)
	}
}

func TestFollowLogs(t *testing.T) {
	w := shopWorld(t, 2)
	logs := &w.nodes[1].logs
	logs.write("shop/store", "stdout", "1")
	var lines []string
	steps := []func(){
		func() { logs.write("shop/store", "stderr", "2") },
		func() { logs.write("shop/store", "stdout", "3") },
	}
	err := w.nodes[0].client(t).Logs(t.Context(), "shop/store", client.LogOptions{Follow: true}, func(l apitype.LogLine) error {
		lines = append(lines, l.Text)
		if len(steps) == 0 {
			return errEnough
		}
		steps[0]()
		steps = steps[1:]
		return nil
	})
	if !errors.Is(err, errEnough) || !slices.Equal(lines, []string{"1", "2", "3"}) {
		t.Errorf("lines %q, %v", lines, err)
	}
}

func TestFollowLogsOverABreak(t *testing.T) {
	w := shopWorld(t, 2)
	write := func(text string) {
		w.nodes[1].logs.writeLine("shop/store", logs.Line{Stream: "stdout", Source: "stdout", Text: text, Time: time.Now()})
	}
	write("before")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var lines []string
	err := w.nodes[0].client(t).Logs(ctx, "shop/store", client.LogOptions{Follow: true}, func(l apitype.LogLine) error {
		lines = append(lines, l.Text)
		if len(lines) == 2 {
			cancel()
			return nil
		}
		w.nodes[0].web.CloseClientConnections()
		write("after")
		return nil
	})
	if !errors.Is(err, context.Canceled) || !slices.Equal(lines, []string{"before", "after"}) {
		t.Errorf("lines %q, %v", lines, err)
	}
}

// A follower goes with the child. It gets the last lines of the previous node and the first lines of the next, and each only once.
func TestFollowLogsOfAChildThatMoves(t *testing.T) {
	w := shopWorld(t, 3)
	write := func(node int, text string, age time.Duration) {
		w.nodes[node].logs.writeLine("shop/store", logs.Line{Stream: "stdout", Source: "stdout", Text: text, Time: time.Now().Add(-age)})
	}
	moveTo := func(node int) {
		must(w.nodes[0].client(t).Verb(t.Context(), "move", "shop/store", w.nodes[node].self.Name))(t)
		w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{
			Path: "shop/store", Epoch: w.epoch("shop/store"), Type: tree.EventExited, Reason: tree.ExitNormal,
		}}})
		w.start("shop/store", w.nodes[node], 43)
	}
	write(2, "of an earlier run", time.Hour)
	write(1, "first on n2", time.Minute)
	var lines []string
	err := w.nodes[0].client(t).Logs(t.Context(), "shop/store", client.LogOptions{Follow: true}, func(l apitype.LogLine) error {
		lines = append(lines, l.Text)
		switch len(lines) {
		case 1:
			w.nodes[0].web.CloseClientConnections()
			write(1, "last on n2", 0)
			write(2, "on n3", 0)
			moveTo(2)
		case 3:
			moveTo(1)
			write(1, "back on n2", 0)
		case 4:
			w.must(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: "NODE2ID", Boot: "b2", Reason: "silent"}})
			write(2, "back on n3", 0)
			w.start("shop/store", w.nodes[2], 44)
		case 5:
			return errEnough
		}
		return nil
	})
	if !errors.Is(err, errEnough) || !slices.Equal(lines, []string{"first on n2", "last on n2", "on n3", "back on n2", "back on n3"}) {
		t.Errorf("lines %q, %v", lines, err)
	}
}

func TestStaleLogsNeedNoLeader(t *testing.T) {
	w := shopWorld(t, 2)
	w.nodes[1].logs.write("shop/store", "stdout", "here")
	w.lead(nil)
	for _, m := range w.nodes {
		lines, err := linesOf(t, m.client(t).Stale(), "shop/store", client.LogOptions{})
		if err != nil || !slices.Equal(lines, []string{"stdout here"}) {
			t.Errorf("%s: %q, %v", m.self.Name, lines, err)
		}
	}
}

func TestLogsAreNDJSON(t *testing.T) {
	w := shopWorld(t, 2)
	w.nodes[1].logs.write("shop/store", "stdout", "<a>")
	res := get(t, http.MethodGet, w.nodes[0].web.URL+"/v1/logs?path=shop/store", "")
	if body := read(t, res); strings.TrimSpace(body) != `{"stream":"stdout","text":"\u003ca\u003e"}` {
		t.Errorf("body %q", body)
	}
	if ct := res.Header.Get("Content-Type"); ct != "application/x-ndjson" || res.Header.Get(apitype.HeaderNode) != "n2" {
		t.Errorf("header %v", res.Header)
	}
}

// TestLongLinesArriveWhole: also those whose JSON is longer than a client takes at once.
func TestLongLinesArriveWhole(t *testing.T) {
	w := shopWorld(t, 2)
	var want []string
	for _, text := range []string{strings.Repeat("€", 500_000), strings.Repeat("\x01", 200_000), ""} {
		w.nodes[1].logs.write("shop/store", "stdout", text)
		want = append(want, "stdout "+text)
	}
	if lines, err := linesOf(t, w.nodes[0].client(t), "shop/store", client.LogOptions{}); err != nil || !slices.Equal(lines, want) {
		t.Errorf("%d lines, %v", len(lines), err)
	}
	_, err := linesOf(t, w.nodes[0].client(t), "shop/store", client.LogOptions{Grep: "("})
	wantCode(t, err, apitype.CodeBadRequest, "grep", "missing closing )")
}

// playedBy has a handler answer in the place of a member, on the cluster port.
func (m *member) playedBy(t *testing.T, h http.HandlerFunc) {
	other := httptest.NewServer(h)
	t.Cleanup(other.Close)
	m.set(func() { m.self.Address = other.Listener.Addr().String() })
	m.w.must(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: m.self}})
}

// TestOnlyTheLeaderRefersToAnotherNode: the node that has a log can send neither the node that asks nor its
// client elsewhere.
func TestOnlyTheLeaderRefersToAnotherNode(t *testing.T) {
	for name, value := range map[string]string{"X-Selfware-Go-Id": "NODE3ID", "Location": "/v1/raft/snapshot"} {
		w := closedWorld(t, 3) // the store runs on n2
		w.nodes[1].playedBy(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(name, value)
			w.WriteHeader(http.StatusTemporaryRedirect)
		})
		res := w.nodes[0].getAsRoot(t, "GET", "/v1/logs?path=shop/store", "")
		if body := read(t, res); res.StatusCode != 502 || !strings.Contains(body, "only the leader") || w.nodes[2].dials.Load() > 0 {
			t.Errorf("%s: %d %s", name, res.StatusCode, body)
		}
	}
}

// TestNoAnswerIsAPage for a browser, whatever a program has written, and whatever its node calls that.
func TestNoAnswerIsAPage(t *testing.T) {
	w := closedWorld(t, 3)
	w.nodes[1].logs.write("shop/store", "stdout", "<script>alert(1)</script>")
	check := func(m *member, path string) http.Header {
		res := m.getAsRoot(t, "GET", path, "", header("Accept", "text/html,*/*"))
		read(t, res)
		if h := res.Header; res.StatusCode != 200 || h.Get("X-Content-Type-Options") != "nosniff" || h.Get("Content-Security-Policy") != "sandbox" {
			t.Errorf("%s: %d %v", path, res.StatusCode, h)
		}
		return res.Header
	}
	for _, path := range []string{"/v1/logs?path=shop/store", "/v1/trees/shop/spec"} {
		if kind := check(w.nodes[0], path).Get("Content-Type"); kind == "" || strings.Contains(kind, "html") {
			t.Errorf("%s is %q", path, kind)
		}
	}
	w.nodes[1].playedBy(t, func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("<html><script>")) })
	check(w.nodes[2], "/v1/logs?path=shop/store")
}

// TestANodeWithoutACopyIsClosed also for what it answers itself.
func TestANodeWithoutACopyIsClosed(t *testing.T) {
	w := closedWorld(t, 2, func(c *setup) {
		c.HasKeys, c.Peers = func() bool { return true }, func() []api.RaftServer { return nil }
	})
	ann, m := w.grant(access.Grant{Name: "ann", Role: access.View}), w.nodes[1]
	if err := m.machine.Restore(must(fsm.New().Snapshot())(t)); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/v1/hash", "/openapi.json"} {
		stranger, _ := m.tls(t)("GET", path, "")
		known, _ := m.tls(t)("GET", path, "", ann)
		if stranger != 401 || known != 200 {
			t.Errorf("%s: %d without a credential, %d with one", path, stranger, known)
		}
	}
}

// TestALogThatIsCutOffIsAnError, whether the node with the log stops or the node that passes it on.
func TestALogThatIsCutOffIsAnError(t *testing.T) {
	for stopped := range 2 {
		w := shopWorld(t, 2)
		w.nodes[1].logs.slow = true
		w.nodes[1].logs.write("shop/store", "stdout", "one")
		err := w.nodes[0].client(t).Logs(t.Context(), "shop/store", client.LogOptions{}, func(apitype.LogLine) error {
			w.nodes[stopped].stop()
			return nil
		})
		if err == nil {
			t.Errorf("n%d has stopped, and the client takes the log for complete", stopped+1)
		}
	}
}

// TestBothFormatsOfLogsHaveTheSameLines: the client gets JSON from a node that ignores its header Accept.
func TestBothFormatsOfLogsHaveTheSameLines(t *testing.T) {
	w := shopWorld(t, 2)
	at := time.Date(2026, 11, 4, 3, 0, 0, 123456789, time.UTC)
	w.nodes[1].logs.lines = map[string][]logs.Line{"shop/store": {
		{Stream: "selfware", Source: "selfware", Text: "run 2 started", Event: "start", Time: at, Run: 2, Epoch: 7},
		{Stream: "stdout", Source: "before_start", Text: "größe \xff\x00<\r", Time: at, Partial: true},
		{Stream: "stderr", Source: "stderr", Text: strings.Repeat("€\x01\xff", 800_000)},
		{Stream: "stdout"},
		{Stream: "stdout", Text: "no details \xff\xfe"},
	}}
	var want []apitype.LogLine
	for _, l := range w.nodes[1].logs.lines["shop/store"] {
		want = append(want, apitype.LogLine{Stream: l.Stream, Text: l.Text, Time: l.Time, Source: l.Source, Run: l.Run, Epoch: l.Epoch, Event: l.Event, Partial: l.Partial})
	}
	want[4].Text = "no details \ufffd\ufffd"
	w.nodes[1].logs.fail = errors.New("bad disk")
	for _, format := range []string{logstream.ContentType, "application/x-ndjson"} {
		node := httptest.NewServer(http.HandlerFunc(func(answer http.ResponseWriter, r *http.Request) {
			if format != logstream.ContentType {
				r.Header.Del("Accept")
			}
			w.nodes[0].server.Handler().ServeHTTP(answer, api.AsLocalRoot(r))
			if got := answer.Header().Get("Content-Type"); r.URL.Path == "/v1/logs" && got != format {
				t.Errorf("the answer is %s instead of %s", got, format)
			}
		}))
		defer node.Close()
		c := must(client.New(client.Config{API: node.URL}))(t)
		defer c.Close()
		var got []apitype.LogLine
		err := c.Logs(t.Context(), "shop/store", client.LogOptions{}, func(l apitype.LogLine) error {
			got = append(got, l)
			return nil
		})
		wantCode(t, err, apitype.CodeInternal, "bad disk")
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %.40v, want %.40v", format, got, want)
		}
	}
}
