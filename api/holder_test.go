package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/fsm"
)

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
		res := get(t, "GET", "http://"+w.nodes[0].addr+"/v1/logs?path=shop/store", "")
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
		res := get(t, "GET", "http://"+m.addr+path, "", header("Accept", "text/html,*/*"))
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
	w := closedWorld(t, 2, func(c *api.Config) {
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
